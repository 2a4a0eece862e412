//! Narrates deliveries, resumed operations and lost messages.

use fencepost_language::program::{Machine, Program, ServerId, ServiceId};
use fencepost_semantics::interpreter::signal::Signal;
use fencepost_semantics::interpreter::{DeliveryStage, Event, Observation, Response};

use super::{Narration, Narrator, grouped, refusal};
use crate::calls::{self, Call, Stage};
use crate::phrase::{self, prefixed};
use crate::time;
use crate::timeline::cell::TextStyle;

/// A message that arrives or is lost.
#[derive(Clone, Debug)]
pub(crate) struct Delivery {
    /// The sender, if it is a server.
    pub from: Option<(ServiceId, ServerId)>,
    pub service: ServiceId,
    pub servers: Vec<ServerId>,
    /// "A's write".
    pub what: String,
    /// The effect at the receiver; `None` if the message is lost.
    pub outcome: Option<String>,
    pub is_reply: bool,
    /// Whether it is a reply that is lost because its call is over.
    is_late: bool,
}

impl Delivery {
    /// "A's set on 1, 2".
    fn subject(&self, program: &Program) -> String {
        self.what.clone() + &phrase::some(program, " on ", self.service, &self.servers)
    }

    /// "A's write arrives: 'A'", "A's write is lost".
    pub(crate) fn sentence(&self, program: &Program) -> String {
        match &self.outcome {
            Some(outcome) => self.subject(program) + " arrives" + &prefixed(": ", outcome),
            None => self.subject(program) + " " + self.outcome_text(),
        }
    }

    /// "A's write: 'A'".
    pub(crate) fn text(&self, program: &Program) -> String {
        let lost = if self.is_late { "too late" } else { "lost" };
        self.subject(program) + &prefixed(": ", self.outcome.as_deref().unwrap_or(lost))
    }

    fn outcome_text(&self) -> &'static str {
        if self.is_late {
            "comes too late"
        } else {
            "is lost"
        }
    }
}

impl Narrator<'_> {
    /// A message without an outcome.
    fn message(&self, call: &Call, servers: Vec<ServerId>) -> Delivery {
        let program = self.program;
        let name = self.name(program.client_of(call.thread));
        let operation = phrase::operation(program, call.service, call.operation);
        let message = calls::message(program, self.before, call.thread);
        let from = message.and_then(|(link, _)| link.from.server);
        let is_reply = call.stage == Stage::ReplyLost;
        let which = match message {
            _ if is_reply => "the answer to ",
            Some((_, message)) if message.is_copy => "the second copy of ",
            _ if self.is_duplicated() => "the first copy of ",
            _ => "",
        };
        let what = match from {
            Some(_) => format!("{which}{operation} for {name}"),
            None => format!("{which}{name}'s {operation}"),
        };
        Delivery {
            from,
            service: call.service,
            servers,
            what,
            outcome: None,
            is_reply,
            is_late: self
                .before
                .node
                .state
                .ignores_reply(program, &self.step.event),
        }
    }

    fn is_duplicated(&self) -> bool {
        self.step
            .seen
            .iter()
            .any(|it| matches!(it, Observation::Doubled { .. }))
    }

    /// Whether the adversary or a partition drops the message, or a server sent it to one that is down.
    fn is_lost(&self, call: &Call) -> bool {
        let (state, to) = (
            &self.before.node.state,
            Machine::Server(call.service, call.server),
        );
        let message = calls::message(self.program, self.before, call.thread);
        let request =
            message.filter(|it| !call.is_new && matches!(it.1.way, DeliveryStage::Asks { .. }));
        matches!(call.stage, Stage::RequestLost | Stage::ReplyLost)
            || request.is_some_and(|(link, _)| {
                !state.reaches(self.program, self.program.origin(link.from), to)
                    || link.from.server.is_some() && !state.is_up(to)
            })
    }

    pub(super) fn losses(&self, out: &mut Narration) {
        let lost = self.calls.iter().filter(|it| self.is_lost(it));
        for (_, calls) in grouped(lost.map(|it| ((it.service, it.operation, it.stage), it))) {
            let lost = self.message(calls[0], calls.iter().map(|it| it.server).collect());
            out.cell(lost.service, lost.text(self.program), TextStyle::Refused);
            out.summary.push(lost.sentence(self.program));
            out.clauses.push(format!(
                "{} {}",
                self.detailed_subject(&lost),
                lost.outcome_text()
            ));
            out.has_loss = true;
            if let Event::Deliver { .. } = self.step.event {
                out.row.delivery = Some(lost);
            }
        }
        self.lost_notices(out);
    }

    /// The notices that a partition drops.
    fn lost_notices(&self, out: &mut Narration) {
        let node = &self.before.node;
        if node.state.partition.is_none() {
            return;
        }
        let signals = self.trace.model.signals(node, &self.step.event);
        for (_, signal) in signals.expect("the step has been replayed before") {
            if let Signal::NoticeLost(client, notice) = signal {
                let (notice, name) = (self.notice(notice), self.name(client));
                out.row
                    .act(client, &format!("misses: {notice}"), TextStyle::Refused);
                out.clauses
                    .push(format!("the notice {notice} to {name} is lost"));
                out.has_loss = true;
            }
        }
    }

    /// "A's set (servers 1, 2)".
    fn detailed_subject(&self, message: &Delivery) -> String {
        let mut details = Vec::new();
        if self.program.services[usize::from(message.service)].servers > 1 {
            details.push(crate::variables::servers(
                self.program,
                message.service,
                &message.servers,
            ));
        }
        if let (
            Event::Deliver {
                letter: message_id, ..
            },
            None,
            false,
        ) = (&self.step.event, message.from, message.is_reply)
        {
            let sent = &self.trace.steps[self.trace.sent_at(self.position, *message_id)];
            details.push(format!(
                "sent at {}",
                time::instant(self.program, sent.tick)
            ));
        }
        message.what.clone() + &phrase::bracketed(&details)
    }

    /// A message arrives, or a blocked operation resumes.
    pub(super) fn delivery(&self, out: &mut Narration) {
        let program = self.program;
        let Some(call) = self
            .calls
            .iter()
            .find(|it| !it.is_new)
            .filter(|it| !self.is_lost(it))
        else {
            return;
        };
        let Stage::Executed(response) = call.stage else {
            // The caller's next step shows the reply.
            return out.add_clause(format!(
                "an answer reaches {}",
                self.name(program.client_of(call.thread))
            ));
        };
        let mut message = self.message(call, vec![call.server]);
        if self.is_duplicated() {
            out.clauses
                .push("the network duplicates a request".to_string());
        }
        let did = self.step.seen.iter().rev().find_map(|seen| match *seen {
            _ if response == Response::No => Some("is refused".to_string()),
            Observation::Wrote { data, .. } => Some(format!("stores {}", self.value(data))),
            Observation::Read(_, data) => Some(format!("returns {}", self.value(data))),
            _ => None,
        });
        let leases = self.lease_events(&self.step.seen);
        if did.is_some() || self.step.began.is_empty() || self.is_duplicated() {
            let did = did.as_deref().unwrap_or("is executed");
            out.clauses
                .push(format!("{} {did}", self.detailed_subject(&message)));
        }
        let (texts, clauses): (Vec<_>, Vec<_>) =
            leases.iter().map(|it| self.lease_text(it.0, "")).unzip();
        out.clauses.extend(clauses);
        let has_copy = |it: &Observation| matches!(it, Observation::Joined { .. });
        let has_access =
            |it: &Observation| matches!(it, Observation::Read(..) | Observation::Wrote { .. });
        let is_plain = texts.is_empty() && !self.step.seen.iter().any(has_access);
        let changes = match is_plain || self.step.seen.iter().any(has_copy) {
            true => self.changes(call.service, true),
            false => Vec::new(),
        };
        let outcome = self.outcome(call, response, texts.clone(), changes);
        message.outcome =
            Some(self.outcome(call, response, texts, self.assignments(out, call.service)));
        let mut text = message.text(program);
        if matches!(self.step.event, Event::Proceed { .. })
            && message.outcome.as_deref() == Some("")
        {
            text += ": succeeds without a change";
        }
        out.cell(call.service, text, self.style());
        for grant in self.step.began.iter().filter(|it| it.servers.len() > 1) {
            out.cell(
                call.service,
                format!("{} has a quorum", self.name(grant.client)),
                TextStyle::Plain,
            );
        }
        out.row.service = Some(call.service);
        if let Event::Proceed { thread, .. } = self.step.event {
            let (name, operation) = (
                phrase::thread(program, thread),
                phrase::plain(&call.callee(program).name),
            );
            let head = match response {
                Response::Later => format!("{name}'s call goes on"),
                _ => format!("{name}'s {operation} takes effect"),
            };
            let changes = [self.notices(), self.changes(call.service, true)].concat();
            out.aliases.push(format!("{head}: {}", changes.join(", ")));
            out.summary.push(head + &prefixed(": ", &outcome));
        } else {
            let outcome = Some(outcome);
            out.summary.push(
                Delivery {
                    outcome,
                    ..message.clone()
                }
                .sentence(program),
            );
            out.row.delivery = Some(message);
        }
        self.outputs(out);
    }

    /// What an executed request did. `parts` starts with its lease events.
    fn outcome(
        &self,
        call: &Call,
        response: Response,
        mut parts: Vec<String>,
        changes: Vec<String>,
    ) -> String {
        for seen in &self.step.seen {
            if let Observation::Read(_, data) | Observation::Wrote { data, .. } = *seen {
                parts.push(self.value(data));
            }
        }
        let is_plain = parts.is_empty();
        let skips_write = self
            .step
            .seen
            .iter()
            .any(|it| matches!(it, Observation::WriteRefused(..)));
        parts.extend(self.notices());
        parts.extend(changes);
        parts.extend(self.forwarded(call.service));
        match response {
            Response::Yes if is_plain && skips_write => parts.push("writes nothing".to_string()),
            Response::Yes if is_plain => parts.push(self.results(call)),
            Response::Yes => parts.push(self.other_results(call)),
            Response::No => parts.extend([
                "refused".to_string(),
                refusal::reason(self.trace, self.position, call.service),
            ]),
            Response::Silence => parts.push("no answer".to_string()),
            Response::Later => parts.push("blocks".to_string()),
        }
        parts.retain(|it| !it.is_empty());
        parts.dedup();
        parts.join(", ")
    }
}
