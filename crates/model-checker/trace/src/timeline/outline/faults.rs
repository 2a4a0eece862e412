//! Adds the rows of an outline for pauses, crashes, partitions, wrong clocks, declared faults and lost messages.
//!
//! An *outline* is the short timeline of a model with a storage. It is built from *notes*, each of which is one text in the column
//! of a client or service. A *position* is the index of a step. A *stretch* is a range of steps between two of a client's own rows.

use fencepost_language::program::PauseTarget;
use fencepost_semantics::interpreter::{Event, Observation};

use super::{Column, Moment, Outline};
use crate::calls::{self, Stage, Tracked};
use crate::narrate::{Narration, grouped};
use crate::rule::{Rule, RuleKind};
use crate::timeline::cell::TextStyle;
use crate::{phrase, queries, time};

/// What the lost messages of one row have in common.
#[derive(PartialEq)]
struct Losses {
    column: Column,
    noun: &'static str,
    is_answer: bool,
    /// See [`Outline::stretch`].
    stretch: usize,
}

impl Outline<'_> {
    pub(super) fn add_faults(&mut self) {
        let (trace, program) = (self.trace, self.program);
        for (position, step) in trace.steps.iter().enumerate() {
            let (start, row) = (
                Moment::start(position),
                Narration::of_machines(trace, position).row,
            );
            for (client, text, style) in row.actions {
                self.add(start, Column::Client(client), text).style = style;
            }
            for (service, cell) in row.services.into_iter_enumerated() {
                for (text, style) in cell.0 {
                    self.add(start, Column::Service(service), text).style = style;
                }
            }
            if let Some(fault) =
                Rule::of(program, &step.event).filter(|rule| rule.kind == RuleKind::Fault)
            {
                let name = phrase::plain(fault.name.unwrap_or_default()).replace('-', " ");
                let server = fault
                    .server
                    .map(|server| phrase::which(program, fault.service, server));
                let text = format!("{}fault: {name}", server.unwrap_or_default());
                self.add(start, Column::Service(fault.service), text).style = TextStyle::Refused;
            }
            for (index, seen) in step.seen.iter().enumerate() {
                let at = Moment { position, index };
                match *seen {
                    Observation::Paused(target) => {
                        let resumes = |seen: &Observation| *seen == Observation::Resumed(target);
                        let end = trace.steps[position..]
                            .iter()
                            .find(|later| later.observes(resumes));
                        let length = end
                            .map(|end| end.seen_at() - step.seen_at())
                            .filter(|length| *length > 0);
                        let length =
                            length.map(|length| format!(" for {}", time::roughly(program, length)));
                        let text = format!("pauses{}", length.unwrap_or_default());
                        self.add_pause(at, target, &text, true);
                    }
                    Observation::Resumed(target) => self.add_pause(at, target, "resumes", false),
                    Observation::Doubled { message, .. } => {
                        let column = Column::Client(program.client_of(message));
                        self.add(at, column, "its request is duplicated").style =
                            TextStyle::Refused;
                    }
                    _ => {}
                }
            }
            for (client, _) in calls::lost_notices(trace, position) {
                self.add(start, Column::Client(client), "misses a notification")
                    .style = TextStyle::Refused;
            }
        }
    }

    fn add_pause(&mut self, at: Moment, target: PauseTarget, verb: &str, begins: bool) {
        let thread =
            phrase::part_of(self.program, target).map(|name| format!("its {name} thread "));
        let is_pause = begins && thread.is_none();
        let text = thread.unwrap_or_default() + verb;
        for client in queries::paused_by(self.program, target) {
            self.add(at, Column::Client(client), &text).is_pause = is_pause;
        }
    }

    /// Adds one row for each run of similar lost messages, at the first loss of the run.
    pub(super) fn add_lost_messages(&mut self) {
        let (trace, program) = (self.trace, self.program);
        let is_lost = |request: &&Tracked| {
            let (before, event) = (
                trace.before(request.position),
                &trace.steps[request.position].event,
            );
            let is_late = matches!(event, Event::Deliver { .. })
                && before.node.state.ignores_reply(program, event);
            self.is_lost(request) && !is_late
        };
        let lost = self.calls.iter().filter(is_lost);
        for (losses, run) in grouped(lost.map(|request| (self.losses(request), request.clone()))) {
            let (first, last) = (&run[0], &run[run.len() - 1]);
            let mut issued = Vec::from_iter(run.iter().map(|request| self.issued(request)));
            let mut servers = Vec::from_iter(run.iter().map(|request| request.call.server));
            issued.sort_unstable();
            issued.dedup();
            servers.sort_unstable();
            servers.dedup();
            let to = phrase::prefixed(
                " to ",
                &phrase::some_servers(program, first.call.service, &servers),
            );
            let (noun, until) = (
                losses.noun,
                time::instant(program, self.time(last.position)),
            );
            let has_request = to.is_empty()
                && (self.notes.iter())
                    .any(|note| (note.at.position, note.column) == (first.position, losses.column));
            let text = match (trace.occurrences(&issued), losses.is_answer) {
                (1, false) => format!("a {noun}{to} is lost"),
                (1, true) if has_request => "the response is lost".to_owned(),
                (1, true) => format!("response to its {noun}{to} is lost"),
                (count, false) => format!("{count} {noun}s{to} lost until {until}"),
                (count, true) => format!("{count} {noun}s{to} unanswered until {until}"),
            };
            // The highest index puts this note after the other notes of the step.
            let at = Moment {
                position: first.position,
                index: usize::MAX,
            };
            let note = self.add(at, losses.column, text);
            (note.style, note.is_background) = (TextStyle::Refused, true);
        }
    }

    fn losses(&self, request: &Tracked) -> Losses {
        let (program, call) = (self.program, &request.call);
        let (client, callee) = (program.client_of(call.thread), call.callee(program));
        let from_server = program.sent_by(call.thread).server;
        let noun = if from_server.is_some() {
            "message"
        } else if !callee.can_write.is_empty() {
            "write"
        } else if !callee.can_read.is_empty() {
            "read"
        } else if call.service == self.store {
            match callee.name.as_str() {
                "read" => "read",
                "record" => "record",
                _ => "call",
            }
        } else if self.is_renewal(call, self.issued(request)) {
            "renewal"
        } else {
            "lock request"
        };
        Losses {
            column: from_server.map_or(Column::Client(client), |(service, _)| {
                Column::Service(service)
            }),
            is_answer: call.stage == Stage::ReplyLost,
            stretch: self.stretch(client, request.position),
            noun,
        }
    }
}
