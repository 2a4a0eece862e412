//! What a step executed, in the model's own terms: source lines, calls and changed variables.
//!
//! Texts from the model are escaped for terminals, but not for markup.
//!
//! A *trace* is an execution that has been replayed for a report, and a *position* is the index of one of its steps. A *rule* is code
//! that a service runs by itself, and a *declared fault* is a `fault` block of the model.

use std::fmt::{self, Display, Formatter};

use fencepost_language::program::initial_state::VariableOwner;
use fencepost_language::program::{CodeId, Instruction, Machine, Pc, ServiceId};
use fencepost_language::syntax::ast::Span;
use fencepost_loader::Source;
use fencepost_semantics::interpreter::journal::Scope;
use fencepost_semantics::interpreter::{Event, Observation, Response};
use serde::Serialize;

use super::rule::Rule;
use crate::calls::{self, Call, Stage};
use crate::narrate::grouped;
use crate::phrase::{self, plain, prefixed};
use crate::{Trace, changes, variables};

/// The code and data of one step.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct StepDetails {
    /// The line that stands for the step: its call, or else its first effect. `None` if it executes no code.
    pub line: Option<SourceLine>,
    /// The lines that the step executes, each once, in order.
    pub lines: Vec<SourceLine>,
    /// The step's requests and responses, in order.
    pub calls: Vec<CallDetails>,
    /// The variables that the step changes, by full name: `lock[2].owner`, `A.token`.
    pub changes: Vec<Binding>,
}

/// A line of a model's code.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct SourceLine {
    /// An index into the model's sources.
    pub source: u16,
    /// Where the user finds the line: a path, or the output of a command.
    pub file: String,
    /// The line number in that file, from 1.
    pub line: usize,
    /// The line number in [`Source::code`], from 1.
    pub line_in_code: usize,
    /// The line, without its indentation.
    pub text: String,
}

/// A request at the servers where it has the same outcome. Displays as `lock.acquire(s = 0) on 1, 2: refused`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct CallDetails {
    /// `lock.acquire`.
    pub operation: String,
    /// The arguments of the request. The list is empty if the request has been executed in an earlier step.
    pub arguments: Vec<Binding>,
    /// The servers, as in `1-3, 5`; empty if the service has only one.
    pub servers: String,
    /// `sent`, `yes`, `returns 2`, `refused`, `request lost`.
    pub outcome: String,
}

/// A name and its value. Displays as `name = value`, or as `name: old → value`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Binding {
    /// The name.
    pub name: String,
    /// The value before a change. `None` for an argument, and for a client's value that nothing could read any more,
    /// which states do not keep.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub old: Option<String>,
    /// The value.
    pub value: String,
}

impl Display for Binding {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match &self.old {
            None => write!(f, "{} = {}", self.name, self.value),
            Some(old) if *old == self.value => write!(f, "{} stays {old}", self.name),
            Some(old) => write!(f, "{}: {old} → {}", self.name, self.value),
        }
    }
}

impl Display for CallDetails {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let arguments: Vec<_> = self.arguments.iter().map(Binding::to_string).collect();
        let arguments = phrase::bracketed(&arguments);
        let (arguments, on) = (arguments.trim_start(), prefixed(" on ", &self.servers));
        write!(f, "{}{arguments}{on}: {}", self.operation, self.outcome)
    }
}

impl Trace {
    /// The details of the step at this position. `sources` are those of the model; without them there are no lines.
    #[must_use]
    pub fn details(&self, position: usize, sources: &[Source]) -> StepDetails {
        fencepost_memory::checkpoint();
        let mut lines: Vec<_> = self.header(position, sources).into_iter().collect();
        for (code, pc) in self.executed(position) {
            let line = self.instruction_line(code, pc, sources);
            lines.extend(line.filter(|it| !lines.contains(it)));
        }
        StepDetails {
            line: self.main_line(position, sources),
            lines,
            calls: self.call_details(position, &calls::of_step(self, position)),
            changes: self.changed_variables(position),
        }
    }

    /// The instructions of a step that stand in the source, without jumps and the label at which it ends.
    fn executed(&self, position: usize) -> impl Iterator<Item = (CodeId, Pc)> {
        let lines = &self.steps[position].lines;
        let written = lines.iter().enumerate().filter(move |&(at, &(code, pc))| {
            let code = &self.program().codes[code];
            let is_executed = match code.lines.get(usize::from(pc)) {
                Some(Instruction::Step) => at + 1 < lines.len(),
                None | Some(Instruction::Jump(_) | Instruction::End) => false,
                Some(_) => true,
            };
            is_executed && !code.spans[usize::from(pc)].is_empty()
        });
        written.map(|it| *it.1)
    }

    /// The one line that best represents a step. That is the header of its rule or fault, or else the first executed instruction with
    /// the lowest rank. In order, the ranks are a client's new call, any other effect, the receipt of a reply, a test, and a wait or
    /// label.
    pub(crate) fn main_line(&self, position: usize, sources: &[Source]) -> Option<SourceLine> {
        use Instruction::{
            Await, Branch, Call, Either, NextTick, Send, Step, Under, Wait, WaitAny, WaitUntil,
            Want,
        };
        let step = &self.steps[position];
        let is_client = matches!(step.event, Event::Act { .. } | Event::Handle { .. });
        let rank = |at: &(CodeId, Pc)| {
            match self.program().codes[at.0].lines[usize::from(at.1)] {
                // The step takes the answer of this call.
                Call(_) if step.thread().is_some() && step.lines.first() == Some(at) => 2,
                Call(_) | Send(_) if is_client => 0,
                Branch(..) | Either(_) | Want(_) | Under(_) | Await { .. } => 3,
                Step | Wait { .. } | WaitUntil(_) | WaitAny | NextTick => 4,
                _ => 1,
            }
        };
        self.header(position, sources).or_else(|| {
            let (code, pc) = self.executed(position).min_by_key(rank)?;
            self.instruction_line(code, pc, sources)
        })
    }

    /// The first line of the rule or declared fault that a step runs.
    pub(crate) fn header(&self, position: usize, sources: &[Source]) -> Option<SourceLine> {
        let program = self.program();
        let Rule { code, span, .. } = Rule::of(program, &self.steps[position].event)?;
        source_line(sources, program.codes[code].source, span)
    }

    fn instruction_line(&self, code: CodeId, pc: Pc, sources: &[Source]) -> Option<SourceLine> {
        let code = &self.program().codes[code];
        source_line(sources, code.source, &code.spans[usize::from(pc)])
    }

    /// Describes some of a step's calls.
    pub(crate) fn call_details(&self, position: usize, calls: &[Call]) -> Vec<CallDetails> {
        let (program, before) = (self.program(), self.before(position));
        let of_call = |call: &Call| {
            let (service, callee) = (&program.services[call.service], call.callee(program));
            let arguments = call.bindings(program).map(|(variable, value)| Binding {
                name: plain(&variable.name),
                old: None,
                value: variables::describe(self, before, &variable.ty, value, 0),
            });
            let results = callee.answers.iter().zip(&call.results);
            let results: Vec<_> = results
                .map(|(ty, value)| variables::describe(self, before, ty, value, 0))
                .collect();
            let outcome = match call.stage {
                Stage::Sent => "sent",
                Stage::RequestLost => "request lost",
                Stage::Executed(Response::Yes) if results.is_empty() => "yes",
                Stage::Executed(Response::Yes) => &format!("returns {}", results.join(", ")),
                Stage::Executed(Response::No) => "refused",
                Stage::Executed(Response::Silence) => "no answer",
                Stage::Executed(Response::Later) => "blocks",
                Stage::ReplyLost => "answer lost",
                Stage::ReplyDelivered => "answer arrives",
            };
            let details = CallDetails {
                operation: plain(&format!("{}.{}", service.name, callee.name)),
                arguments: arguments.collect(),
                servers: String::new(),
                outcome: outcome.to_string(),
            };
            (details, (service.servers > 1).then_some(call.server))
        };
        let calls = grouped(calls.iter().map(of_call));
        let with_servers = |(call, servers): (_, Vec<_>)| CallDetails {
            servers: phrase::numbers(&servers.into_iter().flatten().collect::<Vec<_>>()),
            ..call
        };
        calls.into_iter().map(with_servers).collect()
    }

    fn changed_variables(&self, position: usize) -> Vec<Binding> {
        let (program, step) = (self.program(), &self.steps[position]);
        let services = program.services.keys();
        let mut all: Vec<_> = services
            .flat_map(|it| self.service_changes(position, it))
            .collect();
        for seen in &step.seen {
            if let Observation::Wrote { data, .. } = *seen {
                all.push(Binding {
                    name: plain(&program.data[data].name),
                    old: Some(self.show(self.value_before(position, data))),
                    value: self.show(&step.after.values[usize::from(data)]),
                });
            }
        }
        for store in changes::stores(self, position) {
            let owner = match store.location.scope {
                Scope::State(VariableOwner::Node(it)) => program.machine_name(Machine::Node(it)),
                Scope::State(VariableOwner::Client(it)) => phrase::name(program, it),
                Scope::Thread(thread) => program.thread_name(thread),
                _ => String::new(),
            };
            let name = plain(&owner) + if owner.is_empty() { "" } else { "." } + &store.name;
            let (old, value) = (store.old, store.value);
            all.push(Binding { name, old, value });
        }
        all
    }

    /// The variables of a service that a step changes. Equal changes of several servers are joined: `lock[1-3].owner`.
    fn service_changes(&self, position: usize, service: ServiceId) -> Vec<Binding> {
        let declared = &self.program().services[service];
        let changes = changes::of_service(self, position, service).into_iter();
        let changes = grouped(changes.map(|it| match it.owner {
            VariableOwner::Server(_, server) if declared.servers > 1 => {
                ((it.name, Some(it.old), it.value), Some(server))
            }
            _ => ((it.name, Some(it.old), it.value), None),
        }));
        let binding = |((name, old, value), servers): ((String, _, _), Vec<_>)| {
            let servers = match &servers.into_iter().flatten().collect::<Vec<_>>()[..] {
                [] => String::new(),
                servers => format!("[{}]", phrase::numbers(servers)),
            };
            let name = format!("{}{servers}.{name}", plain(&declared.name));
            Binding { name, old, value }
        };
        changes.into_iter().map(binding).collect()
    }
}

pub(crate) fn source_line(sources: &[Source], source: u16, span: &Span) -> Option<SourceLine> {
    let text = sources.get(usize::from(source))?;
    let index = text.code().get(..span.start)?.matches('\n').count();
    Some(SourceLine {
        source,
        file: plain(&text.file_to_open()),
        line: text.line_and_column(span).0,
        line_in_code: index + 1,
        text: plain(text.code().lines().nth(index)?.trim()),
    })
}
