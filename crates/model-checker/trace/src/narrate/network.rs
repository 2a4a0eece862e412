//! Narrates deliveries, resumed operations and lost messages.
//!
//! Each of these events gets a cell in its service's column of the timeline, and a part of the step's one-line summary. A *notice*
//! is a notification from a service to a client. A *protected value* is data that the lock guards. An *alias* is an older wording by
//! which a stored schedule can still select the step.

use fencepost_language::program::{Program, ServerId, ServiceId};
use fencepost_semantics::interpreter::{Event, Observation, Response};

use super::{Narration, Narrator, grouped, refusal};
use crate::calls::{self, Call, Stage};
use crate::phrase;
use crate::timeline::cell::TextStyle;

/// What becomes of a message.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Outcome {
    /// The receiver executes the message, with these effects.
    Arrives(Vec<String>),
    Lost,
    /// The message is a reply that arrives after its call has ended.
    TooLate,
}

/// A message that arrives or is lost.
#[derive(Clone, Debug)]
pub(crate) struct Delivery {
    /// The sender, if it is a server.
    pub from: Option<(ServiceId, ServerId)>,
    pub service: ServiceId,
    pub servers: Vec<ServerId>,
    /// "A's write".
    pub what: String,
    pub outcome: Outcome,
    pub is_reply: bool,
}

impl Delivery {
    pub(crate) fn arrives(&self) -> bool {
        matches!(self.outcome, Outcome::Arrives(_))
    }

    /// "A's set on 1, 2".
    fn subject(&self, program: &Program) -> String {
        self.what.clone() + &phrase::some(program, " on ", self.service, &self.servers)
    }

    /// Words the delivery for a step's summary: "A's write arrives: 'A'", "A's write is lost".
    pub(crate) fn sentence(&self, program: &Program) -> String {
        let subject = self.subject(program);
        match &self.outcome {
            Outcome::Arrives(effects) => with_effects(&format!("{subject} arrives"), effects),
            Outcome::Lost => format!("{subject} is lost"),
            Outcome::TooLate => format!("{subject} comes too late"),
        }
    }

    /// Words the delivery for a cell of the timeline: "A's write: 'A'", "A's write: lost".
    pub(crate) fn text(&self, program: &Program) -> String {
        let subject = self.subject(program);
        match &self.outcome {
            Outcome::Arrives(effects) => with_effects(&subject, effects),
            Outcome::Lost => format!("{subject}: lost"),
            Outcome::TooLate => format!("{subject}: too late"),
        }
    }
}

fn with_effects(subject: &str, effects: &[String]) -> String {
    match effects {
        [] => subject.to_owned(),
        _ => format!("{subject}: {}", effects.join(", ")),
    }
}

impl Narrator<'_> {
    fn message(&self, call: &Call, servers: Vec<ServerId>, outcome: Outcome) -> Delivery {
        let program = self.program;
        let name = self.name(program.client_of(call.thread));
        let operation = phrase::operation(program, call.service, call.operation);
        let message = calls::message(program, self.before, call.thread);
        let from = message.and_then(|(link, _)| link.from.server);
        let is_reply = call.stage == Stage::ReplyLost;
        let request = match from {
            Some(_) => format!("{operation} for {name}"),
            None => format!("{name}'s {operation}"),
        };
        let what = match message {
            _ if is_reply => format!("the answer to {request}"),
            Some((_, message)) if message.is_copy => format!("the second copy of {request}"),
            _ if self
                .step
                .observes(|it| matches!(it, Observation::Doubled { .. })) =>
            {
                format!("the first copy of {request}")
            }
            _ => request,
        };
        Delivery {
            from,
            service: call.service,
            servers,
            what,
            outcome,
            is_reply,
        }
    }

    /// Shows the requests, replies and notices that the step loses.
    pub(super) fn losses(&self, out: &mut Narration) {
        let lost = self
            .calls
            .iter()
            .filter(|it| it.is_lost(self.program, self.before));
        for (_, calls) in grouped(lost.map(|it| ((it.service, it.operation, it.stage), it))) {
            let state = &self.before.node.state;
            let outcome = if state.ignores_reply(self.program, &self.step.event) {
                Outcome::TooLate
            } else {
                Outcome::Lost
            };
            let servers = calls.iter().map(|it| it.server).collect();
            let lost = self.message(calls[0], servers, outcome);
            out.styled_cell(lost.service, lost.text(self.program), TextStyle::Refused);
            out.summary.push(lost.sentence(self.program));
            out.has_loss = true;
            if let Event::Deliver { .. } = self.step.event {
                out.row.delivery = Some(lost);
            }
        }
        for (client, notice) in calls::lost_notices(self.trace, self.position) {
            let text = format!("misses: {}", self.notice(notice));
            out.row.act(client, &text, TextStyle::Refused);
            out.has_loss = true;
        }
    }

    /// Shows a message that arrives, or a blocked operation that resumes.
    pub(super) fn delivery(&self, out: &mut Narration) {
        let resumed = self.calls.iter().find(|it| !it.is_new);
        let Some(call) = resumed.filter(|it| !it.is_lost(self.program, self.before)) else {
            return;
        };
        if let Stage::Executed(response) = call.stage {
            self.execution_row(out, call, response);
            self.execution_summary(out, call, response);
            self.outputs(out);
        } else {
            // A reply needs no row, because the caller's next step shows it.
            let caller = self.name(self.program.client_of(call.thread));
            out.summary.push(format!("an answer reaches {caller}"));
        }
    }

    fn execution_row(&self, out: &mut Narration, call: &Call, response: Response) {
        let resumes = matches!(self.step.event, Event::Proceed { .. });
        let mut effects = self.effects(call, response, self.assignments(out, call.service));
        if resumes && effects.is_empty() {
            effects.push("succeeds without a change".to_owned());
        }
        let message = self.message(call, vec![call.server], Outcome::Arrives(effects));
        out.styled_cell(call.service, message.text(self.program), self.style());
        for grant in self.step.began.iter().filter(|it| it.servers.len() > 1) {
            let text = format!("{} has a quorum", self.name(grant.client));
            out.cell(call.service, text);
        }
        out.row.service = Some(call.service);
        out.row.delivery = (!resumes).then_some(message);
    }

    /// Unlike the row, the summary leaves out the variables that change with a new lease or a protected value.
    fn execution_summary(&self, out: &mut Narration, call: &Call, response: Response) {
        let changes = self.changes(call.service, true);
        let copies_lease = self
            .step
            .observes(|it| matches!(it, Observation::Joined { .. }));
        let effects = if copies_lease || self.leases_and_values().is_empty() {
            self.effects(call, response, changes.clone())
        } else {
            self.effects(call, response, Vec::new())
        };
        let Event::Proceed { thread, .. } = self.step.event else {
            let message = self.message(call, vec![call.server], Outcome::Arrives(effects));
            return out.summary.push(message.sentence(self.program));
        };
        let name = phrase::thread(self.program, thread);
        let operation = phrase::plain(&call.callee(self.program).name);
        let head = match response {
            Response::Later => format!("{name}'s call goes on"),
            _ => format!("{name}'s {operation} takes effect"),
        };
        let changes = [self.notices(), changes].concat();
        out.aliases.push(format!("{head}: {}", changes.join(", ")));
        out.summary.push(with_effects(&head, &effects));
    }

    /// The leases that the step changes, and the protected values that it reads or writes.
    fn leases_and_values(&self) -> Vec<String> {
        let leases = self.lease_events(&self.step.seen).into_iter();
        let values = self.step.seen.iter().filter_map(|seen| match *seen {
            Observation::Read(_, data) | Observation::Wrote { data, .. } => Some(self.value(data)),
            _ => None,
        });
        leases
            .map(|it| self.lease_text(it.0, None))
            .chain(values)
            .collect()
    }

    /// Lists what an executed request does, including the given `changes` of variables. The response comes last.
    fn effects(&self, call: &Call, response: Response, changes: Vec<String>) -> Vec<String> {
        let mut effects = self.leases_and_values();
        let has_lease_or_value = !effects.is_empty();
        let skips_write = self
            .step
            .observes(|it| matches!(it, Observation::WriteRefused(..)));
        effects.extend(self.notices());
        effects.extend(changes);
        effects.extend(self.forwarded(call.service));
        match response {
            Response::Yes if has_lease_or_value => effects.extend(self.other_results(call)),
            Response::Yes if skips_write => effects.push("writes nothing".to_owned()),
            Response::Yes => effects.extend(self.results(call)),
            Response::No => {
                effects.push("refused".to_owned());
                effects.extend(refusal::reason(self.trace, self.position, call.service));
            }
            Response::Silence => effects.push("no answer".to_owned()),
            Response::Later => effects.push("blocks".to_owned()),
        }
        effects.dedup();
        effects
    }
}
