//! Adds the rows of an outline for reads, writes and calls to the storage.
//!
//! An *outline* is the short timeline of a model with a storage. It is built from *notes*, each of which is one text in the column
//! of a client or service. A *job* is one unit of a client's work. An *observation* is something that the interpreter reports about
//! a step, and a *position* is the index of a step.

use fencepost_document::collections::OrderBy;
use fencepost_language::program::operands::Operand;
use fencepost_language::program::{Base, Instruction};
use fencepost_semantics::interpreter::{Observation, Response, Value};

use super::{Column, Moment, Outline};
use crate::calls::{Stage, Tracked};
use crate::phrase;
use crate::timeline::cell::TextStyle;

/// What a request does, in the client's column and in that of its service.
struct Access {
    noun: &'static str,
    action: String,
    result: String,
}

impl Outline<'_> {
    pub(super) fn add_accesses(&mut self) {
        let mut since = Moment::start(0);
        for request in self.executed() {
            // An operation's observations come before the observation of its call, so they begin after the previous call of the
            // step.
            let at = Moment::of(&request);
            let first = if since.position == at.position {
                since.index
            } else {
                0
            };
            since = at;
            let Some(access) = self.access(&request, first) else {
                continue;
            };
            let client = self.program.client_of(request.call.thread);
            let style = TextStyle::refused_if(request.call.stage == Stage::Executed(Response::No));
            let note = self.add(at, Column::Client(client), access.action);
            (note.style, note.request) = (style, Some(access.noun));
            if !access.result.is_empty() {
                self.add(at, Column::Service(request.call.service), access.result)
                    .style = style;
            }
            if access.noun == "write" || access.noun == "call" {
                self.add_other_holders(at, client);
            }
        }
    }

    /// Replaces the rows of several jobs, which one client finishes while nothing else happens, with a single row.
    pub(super) fn fold_jobs(&mut self) {
        self.notes.order_by(|note| note.at);
        let (end, mut folded) = (
            self.trace.violation(self.property).unwrap_or(usize::MAX),
            Vec::new(),
        );
        let steps = self
            .notes
            .chunk_by(|one, next| one.at.position == next.at.position);
        let steps = steps.filter(|notes| !notes[0].is_background).map(|notes| {
            let (note, position) = (&notes[0], notes[0].at.position);
            let is_ordinary = note.style == TextStyle::Plain
                && position < end
                && self.trace.loop_from.is_none_or(|from| position < from);
            let noun = note
                .request
                .filter(|noun| is_ordinary && *noun != "release");
            (position, noun.map(|noun| (note.column, noun)))
        });
        let client = |access: Option<(Column, &str)>| access.map(|(column, _)| column);
        let steps = Vec::from_iter(steps);
        for run in steps.chunk_by(|(_, one), (_, next)| client(*one) == client(*next)) {
            let changes = run.iter().filter_map(|(position, access)| {
                access
                    .filter(|(_, noun)| ["write", "call"].contains(noun))
                    .map(|(_, noun)| (*position, noun))
            });
            // The pattern matches a run with at least three writes or calls.
            if let changes @ [_, _, .., (last, noun)] = &Vec::from_iter(changes)[..] {
                let positions = Vec::from_iter(changes.iter().map(|(position, _)| *position));
                let text = format!("last of {} {noun}s", self.trace.occurrences(&positions));
                folded.push((run[0].0..*last, text));
            }
        }
        for (earlier, text) in folded {
            self.notes
                .retain(|note| note.is_background || !earlier.contains(&note.at.position));
            if let Some(last) = self
                .notes
                .iter_mut()
                .find(|note| note.at.position == earlier.end)
            {
                (last.text, last.request) = (text, None);
            }
        }
    }

    /// Describes a request that goes to the storage or concerns protected data. The request's observations begin at index `first`.
    fn access(&self, request: &Tracked, first: usize) -> Option<Access> {
        let (trace, position, call) = (self.trace, request.position, &request.call);
        let own = trace.steps[position]
            .seen
            .get(first..call.at)
            .unwrap_or_default();
        let access = |noun, action: &str, result: &str| {
            Some(Access {
                noun,
                action: action.to_owned(),
                result: result.to_owned(),
            })
        };
        let is_refused = call.stage == Stage::Executed(Response::No);
        let effect = own
            .iter()
            .find(|seen| matches!(seen, Observation::Effect { .. }));
        let is_repeated = effect.is_some_and(|effect| self.has_happened(effect, position));
        for (index, seen) in own.iter().enumerate().rev() {
            let value = |data| trace.show(trace.accessed(position, first + index, data));
            match *seen {
                Observation::Wrote { data, .. } => {
                    let again = if is_repeated { " for the same job" } else { "" };
                    return access(
                        "write",
                        &format!("writes {}{again}", value(data)),
                        &value(data),
                    );
                }
                Observation::Read(_, data) if !is_refused => {
                    let is_done =
                        call.service == self.store && matches!(call.results[..], [Value::None]);
                    let done = if is_done { ": its job is done" } else { "" };
                    return access(
                        "read",
                        &format!("reads {}{done}", value(data)),
                        &value(data),
                    );
                }
                Observation::WriteRefused(..) => {
                    return access("write", "tries to write", "refuses the write");
                }
                Observation::ReadRefused(..) => {
                    return access("read", "tries to read", "refuses the read");
                }
                _ => {}
            }
        }
        (call.service == self.store).then_some(())?;
        match phrase::operation(self.program, call.service, call.operation).as_str() {
            "read" => access("read", "finds an open job", ""),
            "record" => access("record", "records the job as done", ""),
            _ if is_repeated => access("call", "calls the service again", ""),
            _ if effect.is_some() => access("call", "calls the service", ""),
            _ => access("call", "calls the service", "ignores the repeated key"),
        }
    }

    /// Whether an earlier step has this effect for the same job.
    fn has_happened(&self, effect: &Observation, position: usize) -> bool {
        let key = |seen: &Observation| match *seen {
            Observation::Effect { effect, job, .. } => Some((effect, job)),
            _ => None,
        };
        let earlier = &self.trace.steps[..position];
        earlier
            .iter()
            .any(|step| step.observes(|seen| key(seen) == key(effect)))
    }

    /// Whether the storage's rule uses the lock's token.
    pub(super) fn uses_tokens(&self) -> bool {
        let operations = &self.program.services[self.store].operations;
        operations.iter().any(|operation| {
            let code = &self.program.codes[operation.code];
            let mut operands = code.lines.iter().flat_map(Instruction::operands);
            code.locals.first().is_some_and(|first| first.name == "token")
                && operands.any(|operand| matches!(operand, Operand::Place(place, _) if place.base == Base::Local(0)))
        })
    }
}
