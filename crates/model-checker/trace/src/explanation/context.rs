//! The lookups and phrases that all parts of an explanation share. An *explanation* is the paragraph that states the cause of a
//! counterexample, and a *fact* is a candidate sentence for it.
//!
//! - The *trace* is the replayed counterexample, and a *position* is the index of one of its steps. An *observation* is something that
//!   happened in a step, such as a write.
//! - The *slice* says which steps matter for the violation. Its `length` is the number of steps up to the violation.
//! - The *timeline* is the table of steps that the report prints above the explanation. A sentence should use only the names and times
//!   that the reader can find there.
//! - In a model with a *storage*, the library supplies the clients' work, and the timeline is an *outline* that omits some steps.
//! - To *quote* a statement is to repeat its text, and to *cite* it is to give its line number.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use fencepost_language::program::{
    ClientId, CodeId, DataId, IdRange, Instruction, Machine, Operation, Pc, Program, ThreadId,
};
use fencepost_language::syntax::ast::Span;
use fencepost_semantics::interpreter::journal::{Entry, Location};
use fencepost_semantics::interpreter::{Event, Observation, Response};
use fencepost_semantics::property::CheckId;

use crate::calls::{self, Call, Stage, Tracked};
use crate::details::source_line;
use crate::phrase::{self, plain};
use crate::rule::Rule;
use crate::slice::Slice;
use crate::timeline::{View, outline_times};
use crate::{Trace, changes, time};

/// A quoted statement that is longer than this many bytes is abbreviated, provided that it is cited with a line number at which the
/// reader can look it up.
const MAX_QUOTE: usize = 40;

pub(super) struct Context<'a> {
    pub trace: &'a Trace,
    pub program: &'a Program,
    pub slice: Slice,
    /// The calls up to the violation.
    pub calls: Vec<Tracked>,
    view: View<'a>,
    /// The lines of the model file that any fact has cited, by number.
    cited: RefCell<BTreeMap<usize, String>>,
    /// The times that have a row, if the timeline is the outline of a storage.
    shown_times: Option<BTreeSet<u64>>,
    /// The statements that any fact has quoted.
    quoted: RefCell<BTreeSet<String>>,
}

impl<'a> Context<'a> {
    pub(super) fn new(
        trace: &'a Trace,
        property: CheckId,
        view: View<'a>,
        slice: Slice,
    ) -> Context<'a> {
        let mut calls = calls::tracked(trace);
        calls.retain(|it| it.position < slice.length);
        Context {
            trace,
            program: trace.program(),
            slice,
            calls,
            view,
            cited: RefCell::default(),
            shown_times: outline_times(trace, property),
            quoted: RefCell::default(),
        }
    }

    /// Whether the work comes from the library, so that the user has not seen the code.
    pub(super) fn has_storage(&self) -> bool {
        self.program.storage.is_some()
    }

    /// Whether the storage executes a request in this step.
    pub(super) fn reaches_storage(&self, position: usize) -> bool {
        (self.executed(position).iter())
            .any(|known| Some(known.call.service) == self.program.storage)
    }

    pub(super) fn name(&self, client: ClientId) -> String {
        phrase::name(self.program, client)
    }

    /// The name of a machine. A server has the name that the timeline gives it. That is "server 2" if only one service has several
    /// servers and the trace has no partition, and otherwise a name such as "redis 2".
    pub(super) fn machine(&self, machine: Machine) -> String {
        let program = self.program;
        let Machine::Server(service, server) = machine else {
            return plain(&program.machine_name(machine));
        };
        let replicated = program.services.iter().filter(|known| known.servers > 1);
        let mut events = self.trace.steps.iter().map(|step| &step.event);
        let needs_service =
            replicated.count() > 1 || events.any(|event| matches!(event, Event::Part { .. }));
        match phrase::which(program, service, server).trim_end() {
            which if which.is_empty() || needs_service => phrase::server(program, service, server),
            which => which.to_owned(),
        }
    }

    /// The name of a stored value, or `None` if the timeline shows no other value or the model has a storage. The replicas of a value
    /// count as one value.
    pub(super) fn value_name(&self, data: DataId) -> Option<String> {
        let name = phrase::value(self.program, data);
        let mut seen = self.trace.steps.iter().flat_map(|step| &step.seen);
        let has_others = seen.any(|seen| match *seen {
            Observation::Read(_, data) | Observation::Wrote { data, .. } => {
                phrase::value(self.program, data) != name
            }
            _ => false,
        });
        (has_others && !self.has_storage()).then_some(name)
    }

    pub(super) fn threads(&self, client: ClientId) -> IdRange<ThreadId> {
        self.program.clients[client].threads.clone()
    }

    pub(super) fn tick(&self, position: usize) -> u64 {
        self.trace.steps[position].seen_at()
    }

    pub(super) fn time(&self, position: usize) -> String {
        time::instant(self.program, self.tick(position))
    }

    /// Whether the timeline shows the time of a step.
    pub(super) fn shows(&self, position: usize) -> bool {
        (self.shown_times.as_ref()).is_none_or(|times| times.contains(&self.tick(position)))
    }

    /// " at tick 2", or nothing if the timeline does not show that time.
    pub(super) fn at(&self, position: usize) -> String {
        if self.shows(position) {
            format!(" at {}", self.time(position))
        } else {
            String::new()
        }
    }

    /// "at tick 2", "from tick 2 to 5", or without an end "from tick 2 on".
    pub(super) fn period(&self, from: usize, to: Option<usize>) -> String {
        match to {
            Some(to) if self.tick(to) == self.tick(from) => format!("at {}", self.time(from)),
            Some(to) if self.program.timing.is_none() => {
                format!("from {} to {}", self.time(from), self.tick(to))
            }
            Some(to) => format!("from {} to {}", self.time(from), self.time(to)),
            None => format!("from {} on", self.time(from)),
        }
    }

    /// The first step in a range that has an observation which satisfies `is_it`.
    pub(super) fn first_observing(
        &self,
        mut range: Range<usize>,
        is_it: impl Fn(&Observation) -> bool,
    ) -> Option<usize> {
        range.find(|it| self.trace.steps[*it].observes(&is_it))
    }

    pub(super) fn last_observing(
        &self,
        mut range: Range<usize>,
        is_it: impl Fn(&Observation) -> bool,
    ) -> Option<usize> {
        range.rfind(|it| self.trace.steps[*it].observes(&is_it))
    }

    /// The steps in a range in which a thread runs its own code.
    pub(super) fn steps_of(
        &self,
        thread: ThreadId,
        range: Range<usize>,
    ) -> impl DoubleEndedIterator<Item = usize> {
        range.filter(move |it| self.trace.steps[*it].runs(thread))
    }

    pub(super) fn is_lost(&self, it: &Tracked) -> bool {
        it.call
            .is_lost(self.program, self.trace.before(it.position))
    }

    /// The requests that servers execute in a step. Empty if they are for different operations.
    pub(super) fn executed(&self, position: usize) -> Vec<&Tracked> {
        let from = self.calls.partition_point(|it| it.position < position);
        let own = self.calls[from..]
            .iter()
            .take_while(|it| it.position == position);
        let own: Vec<_> = own
            .filter(|it| matches!(it.call.stage, Stage::Executed(_)) && !self.is_lost(it))
            .collect();
        if own.iter().all(|it| it.call.has_callee_of(&own[0].call)) {
            own
        } else {
            Vec::new()
        }
    }

    /// The operation that a step executes.
    pub(super) fn operation(&self, position: usize) -> Option<&'a Operation> {
        Some(self.executed(position).first()?.call.callee(self.program))
    }

    /// Whether a step executes a request, and each of its servers gives this answer.
    pub(super) fn all_answer(&self, position: usize, answer: Response) -> bool {
        let requests = self.executed(position);
        !requests.is_empty()
            && requests
                .iter()
                .all(|it| it.call.stage == Stage::Executed(answer))
    }

    /// The step in which a request was made.
    pub(super) fn issued(&self, request: &Tracked) -> usize {
        let first = self.calls.iter().find(|it| it.id == request.id);
        first.unwrap_or(request).position
    }

    /// "A's `write`".
    pub(super) fn request(&self, call: &Call) -> String {
        let client = self.name(self.program.client_of(call.thread));
        format!("{client}'s `{}`", plain(&call.callee(self.program).name))
    }

    /// " on server 2", " on servers 1-3", or nothing if the requests go to all servers.
    pub(super) fn on_servers(&self, requests: &[&Tracked]) -> String {
        let mut servers: Vec<_> = requests.iter().map(|it| it.call.server).collect();
        servers.sort_unstable();
        servers.dedup();
        let some = phrase::some_servers(self.program, requests[0].call.service, &servers);
        phrase::prefixed(" on ", &some)
    }

    /// What runs in a step: "A's `write`", "etcd's rule `expire`", "A's heart".
    pub(super) fn actor(&self, position: usize) -> String {
        match &self.executed(position)[..] {
            requests @ [first, ..] => self.request(&first.call) + &self.on_servers(requests),
            [] => self.initiator(position),
        }
    }

    /// Who accesses a variable in a step: an operation or a rule if the variable belongs to a service, and otherwise a thread.
    pub(super) fn accessor(&self, position: usize, location: &Location) -> String {
        if changes::is_of_service(location) {
            self.actor(position)
        } else {
            self.initiator(position)
        }
    }

    /// The thread, handler, rule or fault that takes a step.
    pub(super) fn initiator(&self, position: usize) -> String {
        let (program, step) = (self.program, &self.trace.steps[position]);
        if let Some(rule) = Rule::of(program, &step.event) {
            let owner = match rule.server {
                Some(server) => self.machine(Machine::Server(rule.service, server)),
                None => phrase::service(program, rule.service),
            };
            let kind = rule.kind.keyword();
            let name = plain(rule.name.or(rule.trigger).unwrap_or_default());
            return format!("{owner}'s {kind} `{name}`");
        }
        match (&step.event, step.client(program)) {
            (Event::Act { thread, .. }, _) => phrase::thread(program, *thread),
            (Event::Handle { client, .. }, _) => format!("{}'s handler", self.name(*client)),
            (Event::Crash(machine), _) => {
                format!("{}'s crash", self.machine(*machine))
            }
            (Event::Restart { machine, .. } | Event::Recover { machine, .. }, _) => {
                format!("{}'s restart", self.machine(*machine))
            }
            (_, Some(client)) => self.name(client),
            (_, None) => "The environment".to_owned(),
        }
    }

    /// Where a thread stands before a step, unless it is stopped.
    pub(super) fn place(&self, thread: ThreadId, position: usize) -> Option<(CodeId, Pc)> {
        let state = &self.trace.before(position).node.state.threads[thread];
        state
            .running
            .then_some((self.program.threads[thread].code, state.pc))
    }

    /// Quotes a statement, as in "`wait 5s` (line 36)". The result is `None` for generated code, and if the sources are not available.
    pub(super) fn quote(&self, (code, pc): (CodeId, Pc)) -> Option<String> {
        let code = &self.program.codes[code];
        self.quote_span(code.source, code.spans.get(usize::from(pc))?)
    }

    /// The names in a statement.
    pub(super) fn names_in(&self, (code, pc): (CodeId, Pc)) -> Option<Vec<String>> {
        let code = &self.program.codes[code];
        let span = code.spans.get(usize::from(pc))?;
        let line = source_line(self.view.sources, code.source, span)?;
        Some(words(line.text.split('#').next()?).collect())
    }

    /// The last instruction that a step runs and that satisfies `is_it`.
    pub(super) fn last_run(
        &self,
        position: usize,
        is_it: impl Fn(&Instruction) -> bool,
    ) -> Option<(CodeId, Pc)> {
        let mut lines = self.trace.steps[position].lines.iter().copied();
        lines.rfind(|it| self.trace.instruction(*it).is_some_and(&is_it))
    }

    /// The statement that made a request.
    pub(super) fn call_site(&self, request: &Tracked) -> Option<(CodeId, Pc)> {
        let callee = (request.call.service, request.call.operation);
        self.last_run(self.issued(request), |it| {
            it.request()
                .is_some_and(|it| (it.service, it.operation) == callee)
        })
    }

    /// The last step before `end` in which a client's request reads a protected value.
    pub(super) fn last_read(&self, client: ClientId, end: usize) -> Option<usize> {
        let reads = |it: &Observation| matches!(*it, Observation::Read(thread, _) if self.program.client_of(thread) == client);
        self.last_observing(0..end, reads)
    }

    /// The step in which the client has read the copy that it sends with a write at `position`. If there is no such copy, the result
    /// is the client's last read before `position`.
    pub(super) fn used_read(&self, client: ClientId, position: usize) -> Option<usize> {
        let (before, lines) = (
            &self.trace.steps[..position],
            &self.trace.steps[position].lines,
        );
        let source = crate::copies::source_of_write(self.program, before, client, lines);
        source
            .map(|(read, _)| read)
            .or_else(|| self.last_read(client, position))
    }

    pub(super) fn quote_span(&self, source: u16, span: &Span) -> Option<String> {
        let line = source_line(self.view.sources, source, span).filter(|_| !span.is_empty())?;
        let text = line.text.split('#').next()?.trim();
        // The quotation leaves out the line's comment and its label, such as `save:`.
        let labelled = text.split_once(": ").filter(|it| !it.0.contains(' '));
        let text = labelled.map_or(text, |it| it.1.trim());
        self.quoted.borrow_mut().insert(text.to_owned());
        let Some(number) = self.cite_span(source, span) else {
            return Some(format!("`{text}`"));
        };
        let spaces = text.match_indices(' ').map(|(at, _)| at);
        Some(match spaces.take_while(|it| *it < MAX_QUOTE).last() {
            Some(end) if text.len() > MAX_QUOTE => format!("`{} …`{number}", &text[..end]),
            _ => format!("`{text}`{number}"),
        })
    }

    /// " (line 36)", or nothing if the statement is not in the model file.
    pub(super) fn cite(&self, at: Option<(CodeId, Pc)>) -> String {
        let number = at.and_then(|(code, pc)| {
            let code = &self.program.codes[code];
            self.cite_span(code.source, code.spans.get(usize::from(pc))?)
        });
        number.unwrap_or_default()
    }

    pub(super) fn cite_span(&self, source: u16, span: &Span) -> Option<String> {
        let line = source_line(self.view.sources, source, span).filter(|_| !span.is_empty())?;
        (self.view.sources[usize::from(source)].origin() == self.view.file).then(|| {
            self.cited.borrow_mut().insert(line.line, line.text);
            citation(line.line)
        })
    }

    /// The lines that a text cites.
    pub(super) fn lines_in(&self, text: &str) -> BTreeMap<usize, String> {
        let mut lines = self.cited.borrow().clone();
        lines.retain(|number, _| text.contains(&citation(*number)));
        lines
    }

    /// The names in the statements that a text quotes in full.
    pub(super) fn quoted_names(&self, text: &str) -> BTreeSet<String> {
        let quoted = self.quoted.borrow();
        let statements = quoted
            .iter()
            .filter(|statement| text.contains(&format!("`{statement}`")));
        statements.flat_map(|statement| words(statement)).collect()
    }

    /// The last step before `end` that writes a location.
    pub(super) fn last_store(&self, target: &Location, end: usize) -> Option<usize> {
        let writes =
            |it: &Entry| matches!(it, Entry::Store { location, .. } if location.overlaps(target));
        (0..end).rfind(|it| self.trace.journal(*it).iter().any(writes))
    }
}

fn words(statement: &str) -> impl Iterator<Item = String> {
    let is_separator = |char: char| !char.is_alphanumeric() && !"-_".contains(char);
    statement.split(is_separator).map(String::from)
}

fn citation(line: usize) -> String {
    format!(" (line {line})")
}
