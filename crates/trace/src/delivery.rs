//! Text for the delivery or loss of a message.

use fencepost_language::program::{Program, ServerId, ServiceId};

use super::phrase;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Delivery {
    /// The sender, if it is a server.
    pub from: Option<(ServiceId, ServerId)>,
    pub service: ServiceId,
    /// Sender and operation: "A's write".
    pub what: String,
    pub servers: Vec<ServerId>,
    /// The effect at the receiver.
    pub outcome: String,
    pub is_fault: bool,
    /// Whether a reply was lost, rather than a request.
    pub is_reply: bool,
}

impl Delivery {
    /// "A's write arrives: 'A'", "A's write is lost".
    pub(super) fn sentence(&self, program: &Program) -> String {
        let text = self.text(program);
        let verb = if self.is_fault { "" } else { " arrives" };
        match text.split_once(": ") {
            Some((what, _)) if self.is_fault => format!("{what} is lost"),
            Some((what, outcome)) => format!("{what}{verb}: {outcome}"),
            None => format!("{text}{verb}"),
        }
    }

    /// Whether two deliveries differ only in their server.
    pub(super) fn is_like(&self, other: &Delivery) -> bool {
        (self.service, &self.what, &self.outcome, self.is_fault)
            == (other.service, &other.what, &other.outcome, other.is_fault)
    }

    /// "A's write: 'A'", "A's set on 1-2: refused".
    pub(super) fn text(&self, program: &Program) -> String {
        let all = usize::from(program.services[usize::from(self.service)].servers);
        let on = match self.servers.len() {
            len if len == all => String::new(),
            _ => format!(" on {}", phrase::numbers(&self.servers)),
        };
        match self.outcome.as_str() {
            "" => format!("{}{on}", self.what),
            outcome => format!("{}{on}: {outcome}", self.what),
        }
    }
}
