//! A model execution as a list of things to do and to expect. [`crate::translate`] builds it.
//!
//! A replay runs this *script* on real servers, and compares their responses and their state with those of the model. A *tick* is
//! the model's unit of time. A server's `Mapping` says which of the model's operations and faults can be replayed on it.

use std::collections::BTreeMap;

use crate::driver::{Mapping, Request, Snapshot};
use crate::timers::Timers;
use crate::value::Answer;

/// An index into [`Script::servers`].
pub(crate) type ServerIndex = usize;

pub(crate) struct Script {
    /// The name and mapping of each server.
    pub(crate) servers: Vec<(String, &'static Mapping)>,
    pub(crate) steps: Vec<Step>,
}

pub(crate) struct Step {
    pub(crate) tick: u32,
    pub(crate) actions: Vec<Action>,
    /// The timers that the step starts, with their lengths in ticks. A timer that the step stops has zero ticks.
    pub(crate) timers: Timers,
    /// The state of each running server after the step.
    pub(crate) expected: BTreeMap<ServerIndex, Snapshot>,
    /// Whether a lease has run out, but the model's server has yet to revoke it.
    pub(crate) has_overdue_lease: bool,
}

pub(crate) enum Action {
    /// An event that involves no server, such as a pause.
    Note(String),
    /// A blocking operation starts to wait.
    Begin(ServerIndex, Request),
    /// An operation takes effect, with the response that the model expects. There is no response if the execution ends, or the
    /// caller stops, before the operation returns.
    Call(ServerIndex, Request, Option<Answer>),
    /// The lease of the client with this name ends.
    Expire(ServerIndex, String),
    /// `crash`, `restart`, or a fault that the model declares.
    Fault(ServerIndex, String),
}

impl Step {
    pub(crate) fn has_expiry(&self) -> bool {
        self.actions
            .iter()
            .any(|it| matches!(it, Action::Expire(..)))
    }
}

impl Script {
    pub(crate) fn count_calls(&self) -> usize {
        let actions = self.steps.iter().flat_map(|step| &step.actions);
        actions.filter(|it| matches!(it, Action::Call(..))).count()
    }

    pub(crate) fn describe(&self, action: &Action) -> String {
        let name = |server: &ServerIndex| &self.servers[*server].0;
        let call = |server, request: &Request| {
            let arguments: Vec<_> = request.arguments.iter().map(ToString::to_string).collect();
            format!(
                "{}: {}.{}({})",
                request.client,
                name(server),
                request.operation,
                arguments.join(", ")
            )
        };
        match action {
            Action::Note(text) => text.clone(),
            Action::Begin(server, request) => format!("{} begins", call(server, request)),
            Action::Call(server, request, None) => call(server, request),
            Action::Call(server, request, Some(answer)) => {
                format!("{} → {answer}", call(server, request))
            }
            Action::Expire(server, client) => format!("{}: {client}'s lease expires", name(server)),
            Action::Fault(server, fault) => format!("{}: {fault} (fault)", name(server)),
        }
    }
}
