//! Says what one line did in one step.

use fencepost_language::program::initial_state::VariableOwner;
use fencepost_language::program::{
    Base, Call, CodeId, DataId, DataPlace, Expr, Instruction, Pc, ServerId, ServiceId,
};
use fencepost_loader::Source;
use fencepost_semantics::interpreter::journal::{Entry, Location, Scope};
use fencepost_semantics::interpreter::{Event, Observation, Value};

use super::execution::{Executed, Execution, LineId};
use crate::details::Binding;
use crate::narrate::grouped;
use crate::phrase::{self, plain};
use crate::{Trace, calls, changes, time, variables};

/// A text, and the server that it is about.
type Effect = (String, Option<(ServiceId, ServerId)>);

/// Equal effects on several servers are joined: "refused on servers 1, 2".
pub(super) fn of(
    trace: &Trace,
    execution: &Execution,
    line: LineId,
    sources: &[Source],
) -> Vec<String> {
    let step = Step {
        trace,
        execution,
        sources,
    };
    let mut effects = Vec::new();
    if execution.header == Some(line) {
        effects.extend(step.guard());
    }
    for it in execution.instructions.iter().filter(|it| it.line == line) {
        effects.extend(step.instruction(it));
        effects.extend(step.stores(it.at));
    }
    let join = |(text, servers): (String, Vec<Option<(ServiceId, ServerId)>>)| {
        let is_one_of_several = |it: &_| {
            let (service, _): (ServiceId, ServerId) = *it;
            trace.program().services[usize::from(service)].servers > 1
        };
        let servers = servers.into_iter().flatten().filter(is_one_of_several);
        let mut servers: Vec<_> = servers.map(|it| it.1).collect();
        servers.sort_unstable();
        servers.dedup();
        match servers.len() {
            0 => text,
            1 => format!("{text} on server {}", phrase::numbers(&servers)),
            _ => format!("{text} on servers {}", phrase::numbers(&servers)),
        }
    };
    grouped(effects.into_iter()).into_iter().map(join).collect()
}

struct Step<'a> {
    trace: &'a Trace,
    execution: &'a Execution,
    sources: &'a [Source],
}

impl Step<'_> {
    fn instruction(&self, it: &Executed) -> Vec<Effect> {
        let (trace, position) = (self.trace, self.execution.position);
        let (program, step) = (trace.program(), &trace.steps[position]);
        let values = |expr| self.values(it.at.0, expr, it.server).into_iter();
        let only = |text: &str| vec![(text.to_string(), None)];
        match it.instruction(program) {
            Instruction::Branch(condition, _) => {
                let values: Vec<_> = values(condition).map(|it| it.0).collect();
                let text = match (self.result(it), values.join(", ")) {
                    (Some(result), values) => {
                        format!("{result}{}", phrase::prefixed(": ", &values))
                    }
                    (None, values) => values,
                };
                Vec::from_iter((!text.is_empty()).then_some((text, it.server)))
            }
            // After a test on the same line, the test says it.
            Instruction::Refuse if !self.line_has(it, is_branch) => only("refused"),
            Instruction::Return(results) => results.iter().flat_map(values).collect(),
            Instruction::WaitUntil(condition) if it.is_first => values(condition).collect(),
            Instruction::WaitUntil(_) | Instruction::Await { .. } if it.next.is_none() => {
                only("blocks")
            }
            Instruction::Wait { .. } if it.next.is_none() => Vec::from_iter(self.wait()),
            Instruction::Call(call) | Instruction::Send(call) => self.call(it, call),
            Instruction::Read(place) | Instruction::Write(place, _) => {
                let is_write = matches!(it.instruction(program), Instruction::Write(..));
                self.accesses(place, is_write)
            }
            Instruction::Hold { lock, .. } => {
                let held = step.seen.iter().filter_map(|seen| match *seen {
                    Observation::Held {
                        lock: it,
                        now,
                        token,
                        ..
                    } if it == *lock => Some(match (now, token) {
                        (false, _) => "its timer is over".to_string(),
                        (true, None) => "acts as holder".to_string(),
                        (true, Some(token)) => format!("acts as holder with token {token}"),
                    }),
                    _ => None,
                });
                held.map(|it| (it, None)).collect()
            }
            _ => Vec::new(),
        }
    }

    /// The result of a test in the words of its statement. Other branches, such as those of a `retry` or of a
    /// condition with a call, need not have the sense of their text.
    fn result(&self, it: &Executed) -> Option<&'static str> {
        let program = self.trace.program();
        let code = &program.codes[usize::from(it.at.0)];
        if self.line_has(it, |it| *it == Instruction::Refuse) {
            let next = it.next.filter(|next| next.0 == it.at.0);
            let refuses = next.is_some_and(|next| {
                code.lines[usize::from(next.1)] == Instruction::Refuse
                    && LineId::of(program, next, self.sources) == Some(it.line)
            });
            return Some(if refuses { "refused" } else { "not refused" });
        }
        let text = self.sources[usize::from(code.source)].code();
        let before = &text[..code.spans[usize::from(it.at.1)].start];
        let keyword = before
            .trim_end_matches([' ', '('])
            .rsplit([' ', '\n'])
            .next();
        let is_if = keyword == Some("if") && !self.line_has(it, |it| it.request().is_some());
        let is_true = it.next == Some((it.at.0, it.at.1 + 1));
        is_if.then_some(if is_true { "true" } else { "false" })
    }

    /// Whether the line of an instruction has another one of some kind, executed or not.
    fn line_has(&self, it: &Executed, is_it: impl Fn(&Instruction) -> bool) -> bool {
        let program = self.trace.program();
        let mut all = (0..).zip(&program.codes[usize::from(it.at.0)].lines);
        all.any(|(pc, other)| {
            is_it(other) && LineId::of(program, (it.at.0, pc), self.sources) == Some(it.line)
        })
    }

    /// The values that enable a rule or declared fault.
    fn guard(&self) -> Vec<Effect> {
        let services = &self.trace.program().services;
        let (code, condition) = match self.trace.steps[self.execution.position].event {
            Event::Serve { service, act, .. } => {
                let it = &services[usize::from(service)].acts[usize::from(act)];
                (it.code, Some(&it.condition))
            }
            Event::Fault { service, fault, .. } => {
                let it = &services[usize::from(service)].faults[usize::from(fault)];
                (it.code, it.condition.as_ref())
            }
            _ => return Vec::new(),
        };
        condition.map_or(Vec::new(), |it| self.values(code, it, None))
    }

    /// The variables of an expression as "name = value", of one server if it is given. The journal does not say which
    /// instruction reads, so a location is left out if the step reads different values from it.
    fn values(
        &self,
        code: CodeId,
        expr: &Expr,
        server: Option<(ServiceId, ServerId)>,
    ) -> Vec<Effect> {
        let (program, journal) = (self.trace.program(), &self.execution.journal);
        let mut effects = Vec::new();
        for place in expr.places() {
            let loads = journal
                .iter()
                .enumerate()
                .filter_map(|(index, entry)| match entry {
                    Entry::Load(it) if self.is_in(it, code, place.base) => Some((it, index)),
                    _ => None,
                });
            for (location, indices) in grouped(loads) {
                let own = server_of(location);
                if !variables::is_declared(changes::declaration(program, location))
                    || own.is_some() && server.is_some_and(|it| Some(it) != own)
                    || location.path.len() != place.path.len()
                {
                    continue;
                }
                let mut values: Vec<_> = indices
                    .iter()
                    .map(|it| self.loaded(location, *it))
                    .collect();
                values.dedup();
                if let [Some(value)] = &values[..] {
                    let effect = (
                        format!("{} = {value}", changes::part(program, location).0),
                        own,
                    );
                    effects.extend(Some(effect).filter(|it| !effects.contains(it)));
                }
            }
        }
        effects
    }

    /// Whether a location is in the variable that a routine calls `base`.
    fn is_in(&self, location: &Location, code: CodeId, base: Base) -> bool {
        let program = self.trace.program();
        let runs = |service: ServiceId| {
            let it = &program.services[usize::from(service)];
            it.operations.iter().any(|it| it.code == code)
                || it.acts.iter().any(|it| it.code == code)
                || it.faults.iter().any(|it| it.code == code)
                || it.on_restart == Some(code)
        };
        let variable = match (location.scope, base) {
            (Scope::State(VariableOwner::Server(service, _)), Base::Server(it))
            | (Scope::State(VariableOwner::Service(service)), Base::Shared(it))
                if runs(service) =>
            {
                it
            }
            (Scope::State(VariableOwner::Client(_)), Base::Client(it))
            | (Scope::State(VariableOwner::Node(_)), Base::Node(it)) => it,
            (Scope::Thread(thread), Base::Local(it))
                if program.threads[usize::from(thread)].code == code =>
            {
                it
            }
            (Scope::Routine(own), Base::Local(it)) if own == code => it,
            _ => return false,
        };
        variable == location.variable
    }

    /// The value that the journal's entry at `index` reads, if that is known.
    fn loaded(&self, location: &Location, index: usize) -> Option<String> {
        let (trace, position) = (self.trace, self.execution.position);
        let (program, before) = (trace.program(), trace.before(position));
        let mut earlier = self.execution.journal[..index].iter().rev();
        let stored = earlier.find_map(|entry| match entry {
            Entry::Store {
                location: it, new, ..
            } if it.overlaps(location) => Some((it, new)),
            _ => None,
        });
        match (stored, location.scope) {
            (Some((it, new)), _) => (it == location).then(|| self.describe(location, new)),
            (None, Scope::Routine(code)) => {
                let calls = calls::of_step(trace, position);
                let calls = calls.iter().filter(|it| it.callee(program).code == code);
                let mut values: Vec<_> = calls
                    .map(|it| it.arguments.get(usize::from(location.variable)))
                    .collect();
                values.dedup();
                match values[..] {
                    [Some(value)] if location.path.is_empty() => {
                        Some(self.describe(location, value))
                    }
                    _ => None,
                }
            }
            (None, _) => Some(changes::binding(trace, before, location)?.1),
        }
    }

    fn describe(&self, location: &Location, value: &Value) -> String {
        let (_, ty) = changes::part(self.trace.program(), location);
        let before = self.trace.before(self.execution.position);
        variables::describe(self.trace, before, ty, value, 0)
    }

    /// What an instruction assigns, with the first old and the last new value of each location.
    fn stores(&self, instruction: (CodeId, Pc)) -> Vec<Effect> {
        let (program, journal) = (self.trace.program(), &self.execution.journal);
        let stores = journal
            .iter()
            .enumerate()
            .filter_map(|(index, entry)| match entry {
                Entry::Store {
                    location,
                    old,
                    new,
                    at,
                } if *at == Some(instruction) => Some((location, (index, old, new))),
                _ => None,
            });
        let mut effects = Vec::new();
        for (location, values) in grouped(stores) {
            if !variables::is_declared(changes::declaration(program, location)) {
                continue;
            }
            let ((first, old, _), (_, _, new)) = (values[0], values[values.len() - 1]);
            let writes =
                |it: &Entry| matches!(it, Entry::Store { location: it, .. } if it == location);
            let is_known = match location.scope {
                // Another server may have written its own local.
                Scope::Routine(_) => false,
                _ => {
                    journal[..first].iter().any(writes)
                        || !changes::is_forgotten(
                            program,
                            self.trace.before(self.execution.position),
                            location,
                        )
                }
            };
            let change = Binding {
                name: changes::part(program, location).0,
                old: is_known.then(|| self.describe(location, old)),
                value: self.describe(location, new),
            };
            effects.push((change.to_string(), server_of(location)));
        }
        effects
    }

    /// The requests of a call with their outcomes, or else the answer that the step takes.
    fn call(&self, it: &Executed, call: &Call) -> Vec<Effect> {
        let program = self.trace.program();
        let service = &program.services[usize::from(call.service)];
        let name = plain(&format!("{}.{}", service.name, program.callee(call).name));
        let mut requests = self.trace.call_details(self.execution.position);
        let takes_answer = it.is_first && self.takes_answer(it.at);
        requests.retain(|it| it.operation == name && !takes_answer);
        let answer = self.execution.journal.iter().find_map(|entry| match entry {
            Entry::Store {
                location, new, at, ..
            } if takes_answer
                && *at == Some(it.at)
                && !variables::is_declared(changes::declaration(program, location)) =>
            {
                Some(format!("{name}: result {}", self.describe(location, new)))
            }
            _ => None,
        });
        let texts = requests.iter().map(ToString::to_string).chain(answer);
        texts.map(|it| (it, None)).collect()
    }

    /// Whether the thread's previous step has ended in this call.
    fn takes_answer(&self, call: (CodeId, Pc)) -> bool {
        let (trace, position) = (self.trace, self.execution.position);
        let Event::Act { thread, .. } = trace.steps[position].event else {
            return false;
        };
        let earlier = trace.steps[..position].iter().rev();
        let mut running = earlier.take_while(|it| !variables::is_stopped(&it.after, thread));
        let previous =
            running.find(|it| matches!(it.event, Event::Act { thread: it, .. } if it == thread));
        previous.and_then(|it| it.lines.iter().rfind(|it| it.0 == call.0)) == Some(&call)
    }

    /// The reads or writes of a protected value.
    fn accesses(&self, place: &DataPlace, is_write: bool) -> Vec<Effect> {
        let (trace, position) = (self.trace, self.execution.position);
        let (program, step) = (trace.program(), &trace.steps[position]);
        let first = &program.data[usize::from(place.first)];
        let servers = match place.of_each_server {
            true => program.services[usize::from(first.service)].servers,
            false => 1,
        };
        let count = usize::from(place.count) * usize::from(servers);
        let is_here = |data: DataId| data >= place.first && usize::from(data - place.first) < count;
        let effect = |(at, seen): (usize, &Observation)| {
            let (data, text) = match *seen {
                Observation::Read(_, data) if !is_write => (
                    data,
                    format!("reads {}", trace.show(trace.accessed(position, at, data))),
                ),
                Observation::Wrote { data, .. } if is_write => {
                    let [old, new] =
                        [position, position + 1].map(|it| trace.show(trace.value_before(it, data)));
                    (data, format!("{old} → {new}"))
                }
                _ => return None,
            };
            let server = program.data[usize::from(data)].server;
            is_here(data).then(|| (text, server.map(|it| (first.service, it))))
        };
        step.seen.iter().enumerate().filter_map(effect).collect()
    }

    /// How long it takes until the thread goes on, if it does.
    fn wait(&self) -> Option<Effect> {
        let (trace, position) = (self.trace, self.execution.position);
        let Event::Act { thread, .. } = trace.steps[position].event else {
            return None;
        };
        let mut later = trace.steps[position + 1..].iter();
        let next = later
            .find(|it| it.thread() == Some(thread) || variables::is_stopped(&it.after, thread));
        let next = next.filter(|it| it.thread() == Some(thread))?;
        let length = time::duration(trace.program(), next.tick - trace.steps[position].tick);
        Some((format!("goes on after {length}"), None))
    }
}

fn is_branch(instruction: &Instruction) -> bool {
    matches!(instruction, Instruction::Branch(..))
}

fn server_of(location: &Location) -> Option<(ServiceId, ServerId)> {
    match location.scope {
        Scope::State(VariableOwner::Server(service, server)) => Some((service, server)),
        _ => None,
    }
}
