//! Says what one line of a model's code did in one step of a counterexample. The code listing of a report shows these texts, such as
//! "refused" or "returns 2", beside the line.
//!
//! An `Execution` has the instructions that the step has executed, and its *journal* of the variables that it has read and written. An
//! `Effect` is a text, with the server that the text is about, if any. The address of an instruction, such as `it.at`, is a pair of
//! its routine (`.0`) and its index in that routine (`.1`).

use fencepost_language::program::{
    Call, CodeId, DataId, DataPlace, Instruction, Pc, ServerId, ServiceId, Snapshot,
};
use fencepost_semantics::interpreter::journal::Entry;
use fencepost_semantics::interpreter::{Event, Observation, Response};

use super::execution::{Executed, Execution, LineId};
use super::values::Effect;
use crate::calls::{self, Stage};
use crate::narrate::grouped;
use crate::rule::Rule;
use crate::{changes, phrase, time, variables};

/// The texts for one line. Equal effects on several servers are joined: "refused on servers 1, 2".
pub(super) fn of(execution: &Execution<'_>, line: LineId) -> Vec<String> {
    let mut effects = Vec::new();
    if execution.header == Some(line) {
        effects.extend(execution.guard());
    }
    for it in execution.instructions.iter().filter(|it| it.line == line) {
        effects.extend(execution.instruction(it));
        effects.extend(execution.stores(it.at));
    }
    let services = &execution.trace.program().services;
    let join = |(text, servers): (String, Vec<Option<(ServiceId, ServerId)>>)| {
        let servers = servers.into_iter().flatten();
        let servers = servers.filter(|it| services[it.0].servers > 1);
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

impl Execution<'_> {
    fn instruction(&self, it: &Executed) -> Vec<Effect> {
        let (trace, position) = (self.trace, self.position);
        let (program, step) = (trace.program(), &trace.steps[position]);
        let values = |expr| self.values(it.at.0, expr, Some(it)).into_iter();
        let only = |text: &str| vec![(text.to_string(), None)];
        match it.instruction(program) {
            Instruction::Branch(condition, _) => {
                let values: Vec<_> = values(condition).map(|it| it.0).collect();
                let values = values.join(", ");
                let text = match self.result(it) {
                    Some(result) => format!("{result}{}", phrase::prefixed(": ", &values)),
                    None => values,
                };
                Vec::from_iter((!text.is_empty()).then_some((text, it.server)))
            }
            // If the same line has a test, the text of that test already says "refused".
            Instruction::Refuse if !self.line_has(it, is_branch) => only("refused"),
            Instruction::Return(results) if !results.is_empty() => self.results(it.at.0),
            Instruction::Serve(Snapshot::Copy(copy)) => values(copy).collect(),
            Instruction::WaitUntil(condition) if it.is_first => values(condition).collect(),
            Instruction::WaitUntil(_) | Instruction::Await { .. } if it.next.is_none() => {
                only("blocks")
            }
            Instruction::Wait { .. } if it.next.is_none() => Vec::from_iter(self.wait()),
            Instruction::Call(call) | Instruction::Send(call) => self.call(it, call),
            Instruction::Read(place) => self.accesses(place, false),
            Instruction::Write(place, _) => self.accesses(place, true),
            Instruction::Hold { lock, .. } => {
                let held = step.seen.iter().filter_map(|seen| match *seen {
                    Observation::Held {
                        lock: it,
                        now,
                        token,
                        ..
                    } if it == *lock => Some(match (now, token) {
                        (false, _) => "its timer has expired".to_string(),
                        (true, None) => "believes it holds the lock".to_string(),
                        (true, Some(token)) => {
                            format!("believes it holds the lock with token {token}")
                        }
                    }),
                    _ => None,
                });
                held.map(|it| (it, None)).collect()
            }
            _ => Vec::new(),
        }
    }

    /// The result of a test in the words of its statement: "refused" or "not refused" for a `refuse`, and "true" or "false" for an
    /// `if`. Other branches, such as the branches of a `retry` or of a condition with a call, get no result, because the compiled
    /// condition need not have the same sense as the source text.
    fn result(&self, it: &Executed) -> Option<&'static str> {
        let program = self.trace.program();
        let code = &program.codes[it.at.0];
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
            .rsplit(char::is_whitespace)
            .next();
        let is_if = keyword == Some("if") && !self.line_has(it, |it| it.request().is_some());
        // A branch continues with the next instruction if its condition is true.
        let is_true = it.next == Some((it.at.0, it.at.1 + 1));
        is_if.then_some(if is_true { "true" } else { "false" })
    }

    /// Whether the source line of an instruction has any instruction that passes a test, whether or not that instruction was executed.
    fn line_has(&self, it: &Executed, is_it: impl Fn(&Instruction) -> bool) -> bool {
        let program = self.trace.program();
        let mut all = (0..).zip(&program.codes[it.at.0].lines);
        all.any(|(pc, other)| {
            is_it(other) && LineId::of(program, (it.at.0, pc), self.sources) == Some(it.line)
        })
    }

    /// The values that enable a rule or declared fault.
    fn guard(&self) -> Vec<Effect> {
        let rule = Rule::of(self.trace.program(), &self.trace.steps[self.position].event);
        let values = rule.and_then(|it| Some(self.values(it.code, it.condition?, None)));
        values.unwrap_or_default()
    }

    /// What an operation returns.
    fn results(&self, code: CodeId) -> Vec<Effect> {
        let (program, before) = (self.trace.program(), self.trace.before(self.position));
        let mut calls = calls::of_step(self.trace, self.position);
        calls.retain(|it| {
            it.callee(program).code == code && it.stage == Stage::Executed(Response::Yes)
        });
        let effect = |call: &calls::Call| {
            let results = call.callee(program).answers.iter().zip(&call.results);
            let results =
                results.map(|(ty, it)| variables::describe(self.trace, before, ty, it, 0));
            let text = format!("returns {}", results.collect::<Vec<_>>().join(", "));
            (text, Some((call.service, call.server)))
        };
        calls.iter().map(effect).collect()
    }

    /// The requests of a call with their outcomes, or else the answer that the step takes.
    fn call(&self, it: &Executed, call: &Call) -> Vec<Effect> {
        if self.takes_answer(it) {
            return Vec::from_iter(self.answer(it.at).map(|it| (it, None)));
        }
        let program = self.trace.program();
        let callee = (call.service, call.operation);
        let mut requests = calls::of_step(self.trace, self.position);
        requests.retain(|it| (it.service, it.operation) == callee);
        // Several lines can call one operation. Each call asks its servers in ascending order.
        let runs = requests.chunk_by(|one, next| !next.is_new || one.server < next.server);
        let runs: Vec<_> = runs.collect();
        let callers = self.instructions.iter().filter(|it| {
            let request = it.instruction(program).request();
            request.is_some_and(|it| (it.service, it.operation) == callee) && !self.takes_answer(it)
        });
        let callers: Vec<_> = callers.collect();
        // The requests can be attributed to their lines only if there is one run of requests for each calling instruction.
        let own = match callers.iter().position(|other| std::ptr::eq(*other, it)) {
            Some(index) if runs.len() == callers.len() => runs[index],
            _ => &requests,
        };
        let details = self.trace.call_details(self.position, own);
        details.iter().map(|it| (it.to_string(), None)).collect()
    }

    /// The result of a call that the code tests without assigning it.
    fn answer(&self, call: (CodeId, Pc)) -> Option<String> {
        self.journal.iter().find_map(|entry| match entry {
            Entry::Store {
                location, new, at, ..
            } if *at == Some(call) => {
                let variable = changes::declaration(self.trace.program(), location);
                let text = format!("the result is {}", self.describe(location, new));
                (!variables::is_declared(variable)).then_some(text)
            }
            _ => None,
        })
    }

    /// Whether the step begins at a call in which the thread's previous step has ended.
    fn takes_answer(&self, it: &Executed) -> bool {
        let (trace, position, call) = (self.trace, self.position, it.at);
        if !it.is_first {
            return false;
        }
        let Event::Act { thread, .. } = trace.steps[position].event else {
            return false;
        };
        let earlier = trace.steps[..position].iter().rev();
        let mut running = earlier.take_while(|it| !variables::is_stopped(&it.after, thread));
        let previous = running.find(|it| it.runs(thread));
        previous.and_then(|it| it.lines.iter().rfind(|it| it.0 == call.0)) == Some(&call)
    }

    /// The step's writes of the stored values that `place` can name if `is_write` is true, and otherwise its reads of them.
    fn accesses(&self, place: &DataPlace, is_write: bool) -> Vec<Effect> {
        let (trace, position) = (self.trace, self.position);
        let (program, step) = (trace.program(), &trace.steps[position]);
        let first = &program.data[place.first];
        let servers = if place.of_each_server {
            program.services[first.service].servers
        } else {
            1
        };
        let count = usize::from(place.count) * usize::from(servers);
        let is_here = |data: DataId| {
            data >= place.first && usize::from(data) - usize::from(place.first) < count
        };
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
            let server = program.data[data].server;
            is_here(data).then(|| (text, server.map(|it| (first.service, it))))
        };
        step.seen.iter().enumerate().filter_map(effect).collect()
    }

    /// How long it takes until the thread goes on, if it does.
    fn wait(&self) -> Option<Effect> {
        let (trace, position) = (self.trace, self.position);
        let Event::Act { thread, .. } = trace.steps[position].event else {
            return None;
        };
        let mut later = trace.steps[position + 1..].iter();
        let next = later
            .find(|it| it.thread() == Some(thread) || variables::is_stopped(&it.after, thread));
        let Some(next) = next else {
            let is_past = position + 1 < trace.steps.len() && trace.loop_from.is_none();
            return is_past.then(|| ("is still waiting at the last step".to_string(), None));
        };
        let length = time::duration(trace.program(), next.tick - trace.steps[position].tick);
        (next.thread() == Some(thread)).then(|| (format!("continues after {length}"), None))
    }
}

fn is_branch(instruction: &Instruction) -> bool {
    matches!(instruction, Instruction::Branch(..))
}
