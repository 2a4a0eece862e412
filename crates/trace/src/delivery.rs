//! A message that arrives, or is lost on its way.

use fencepost_language::program::{Program, ServerId, ServiceId};

use super::phrase;

/// What came of a message that arrived, or was lost.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Arrival {
    /// The server that has sent it, with its service, if one did.
    pub from: Option<(ServiceId, ServerId)>,
    pub service: ServiceId,
    /// Whose message, and what it asks for.
    pub what: String,
    /// At which servers.
    pub servers: Vec<ServerId>,
    /// What it brought about there.
    pub outcome: String,
    pub is_fault: bool,
    /// Whether it is the answer that was lost.
    pub is_answer: bool,
}

impl Arrival {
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

    /// Whether another arrival differs in nothing but its server.
    pub(super) fn is_like(&self, other: &Arrival) -> bool {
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
