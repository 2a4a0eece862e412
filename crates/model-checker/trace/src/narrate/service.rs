//! Narrates what a step does at the services: leases, protected values, variables, notices and results.
//!
//! A *lease* is given by one server, and a *grant* begins when a client has leases from enough servers to hold the lock. A *protected
//! value* is the data that the lock guards. A *notice* is a notification from a service to a client. The texts go into the step's
//! *row* of the timeline, or into its one-line *summary*.

use fencepost_language::program::initial_state::VariableOwner;
use fencepost_language::program::operands::Operand;
use fencepost_language::program::{
    Base, ClientId, DataId, Instruction, LockId, ReplyMode, ServerId, ServiceId, Type, Variable,
};
use fencepost_semantics::interpreter::{ClearedBy, Event, Observation, Value};

use super::{Narration, Narrator, grouped};
use crate::calls::{Call, Stage};
use crate::leases::lease_of;
use crate::phrase::{self, bracketed, on_some, plain, prefixed};
use crate::timeline::cell::{assignment, non_breaking};
use crate::{Grant, changes, time, variables};

/// What happens to a client's lease at one server.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum LeaseChange {
    /// The lease is granted or renewed until this instant. `None` means that the lease does not expire.
    Until(Option<u64>),
    /// The lease is copied or ends, as this verb phrase says.
    Other(&'static str),
}

/// A change with its lock and client.
type LeaseEvent = (LockId, ClientId, LeaseChange);

impl Narrator<'_> {
    /// The changes to leases among these observations, each with the servers at which it happens.
    pub(super) fn lease_events(&self, seen: &[Observation]) -> Vec<(LeaseEvent, Vec<ServerId>)> {
        grouped(seen.iter().filter_map(|seen| {
            let (lock, server, client) = lease_of(seen)?;
            let change = match *seen {
                Observation::Granted { lease, .. } => {
                    let length = lease.map(|it| time::length(self.program, it));
                    LeaseChange::Until(length.map(|it| self.step.seen_at() + it))
                }
                Observation::Joined { .. } => LeaseChange::Other("is copied"),
                Observation::Expired { .. } => LeaseChange::Other("expires"),
                Observation::Cleared { by, .. } => LeaseChange::Other(match by {
                    ClearedBy::Client(_) => "ends",
                    ClearedBy::Contract => "is revoked",
                    ClearedBy::Nobody => "is forgotten",
                }),
                _ => return None,
            };
            Some(((lock, client, change), server))
        }))
    }

    /// The grant that begins in this step.
    pub(super) fn grant(&self, lock: LockId, client: ClientId) -> Option<&Grant> {
        self.step
            .began
            .iter()
            .find(|it| (it.lock, it.client) == (lock, client))
    }

    /// The text of a lease event. It names the `servers` if they are given and are not all.
    pub(super) fn lease_text(
        &self,
        (lock, client, change): LeaseEvent,
        servers: Option<&[ServerId]>,
    ) -> String {
        let on = servers.map_or_else(String::new, |it| on_some(self.program, lock, it));
        let (name, of) = (self.name(client), phrase::of_lock(self.program, lock));
        let end = match change {
            LeaseChange::Until(end) => end,
            LeaseChange::Other(verb) => return format!("{name}'s lease{of} {verb}{on}"),
        };
        let lease = non_breaking(&time::interval(self.program, self.step.seen_at(), end));
        let grant = self.grant(lock, client);
        let token = grant
            .and_then(|it| it.token)
            .map(|it| non_breaking(&format!("token {it}")));
        let token = prefixed(", ", &token.unwrap_or_default());
        format!("{name} {lease}{of}{on}{token}")
    }

    /// Shows the lease events of the step, and returns their texts.
    pub(super) fn leases(&self, out: &mut Narration) -> Vec<String> {
        let mut texts = Vec::new();
        for (event @ (lock, client, _), servers) in self.lease_events(&self.step.seen) {
            let service = self.program.locks[lock].service;
            let text = self.lease_text(event, Some(&servers));
            out.cell(service, text.clone());
            texts.push(text);
            let Some(grant) = self.grant(lock, client) else {
                continue;
            };
            // Show each server that has returned another token than the token that the client uses.
            for (server, token) in grant.servers.iter().filter(|it| it.1 != grant.token) {
                let which = phrase::which(self.program, service, *server);
                let text = token.map(|token| format!("{which}returns {token}"));
                out.cell(service, text.unwrap_or_default());
            }
        }
        texts
    }

    /// A protected value after the step.
    pub(super) fn value(&self, data: DataId) -> String {
        self.trace.show(&self.step.after.values[usize::from(data)])
    }

    /// "tells A: lost", for each notice sent.
    pub(super) fn notices(&self) -> Vec<String> {
        let text = |seen: &Observation| match *seen {
            Observation::Notified(client, notice) => Some(format!(
                "tells {}: {}",
                self.name(client),
                self.notice(notice)
            )),
            _ => None,
        };
        self.step.seen.iter().filter_map(text).collect()
    }

    /// The new values of a service's variables, for summaries. If `scalars` is true, these are the scalar variables, as in "last 2".
    /// Otherwise they are the other variables, as in "line `[B]`".
    pub(super) fn changes(&self, service: ServiceId, scalars: bool) -> Vec<String> {
        let changes = changes::of_service(self.trace, self.position, service);
        let texts = changes.iter().filter_map(|it| {
            let is_scalar = match it.ty {
                Type::Grant(_) => return None,
                Type::YesNo
                | Type::Number { .. }
                | Type::Duration { .. }
                | Type::Client
                | Type::Server(_)
                | Type::Counter(_) => true,
                _ => false,
            };
            let value = if it.value == "nobody" {
                "none"
            } else {
                &it.value
            };
            (is_scalar == scalars).then(|| (format!("{} {value}", it.name), ()))
        });
        grouped(texts).into_iter().map(|it| it.0).collect()
    }

    /// For rows, the changes at a service that are not shown as a lease, token or counter: "line = [B]".
    pub(super) fn assignments(&self, out: &Narration, service: ServiceId) -> Vec<String> {
        let began = self.step.began.iter();
        let tokens = began.filter(|it| self.program.locks[it.lock].service == service);
        // A grant lists pairs of a server and the token that the server has returned.
        let tokens: Vec<_> = tokens
            .flat_map(|it| &it.servers)
            .filter_map(|it| Some(it.1?.to_string()))
            .collect();
        let changes = changes::of_service(self.trace, self.position, service);
        let changes = changes.iter().filter(|it| match it.ty {
            Type::Counter(_) => {
                !tokens.contains(&it.value)
                    && !out.counters.contains(&format!("{} {}", it.name, it.value))
            }
            ty => !matches!(ty, Type::Grant(_)),
        });
        // The rows of other events name their server.
        let is_call = matches!(self.step.event, Event::Act { .. } | Event::Handle { .. });
        let changes = changes.map(|it| match it.owner {
            VariableOwner::Server(_, server) if is_call => {
                (assignment(&it.name, &it.value), Some(server))
            }
            _ => (assignment(&it.name, &it.value), None),
        });
        let text = |(text, servers): (String, Vec<_>)| {
            let servers: Vec<_> = servers.into_iter().flatten().collect();
            text + &phrase::some(self.program, " on ", service, &servers)
        };
        grouped(changes).into_iter().map(text).collect()
    }

    /// Shows the changes at each service, except where they are part of a delivery.
    pub(super) fn variables(&self, out: &mut Narration) {
        let delivered = match &self.step.event {
            event if event.moves_clocks() => return,
            Event::Begin { .. } => return,
            Event::Deliver { .. } | Event::Proceed { .. } => out.row.service,
            _ => None,
        };
        for service in self
            .program
            .services
            .keys()
            .filter(|it| Some(*it) != delivered)
        {
            out.cell(service, self.assignments(out, service).join(", "));
        }
    }

    /// The messages that a service's servers send: "sends copy to 2, 3".
    pub(super) fn forwarded(&self, service: ServiceId) -> Vec<String> {
        let program = self.program;
        let is_its = |call: &&Call| {
            call.stage == Stage::Sent
                && program
                    .sent_by(call.thread)
                    .server
                    .is_some_and(|it| it.0 == service)
        };
        let sends = self
            .calls
            .iter()
            .filter(is_its)
            .map(|it| ((it.service, it.operation), it.server));
        let text = |((to, operation), mut servers): (_, Vec<_>)| {
            servers.sort_unstable();
            servers.dedup();
            let recipient = if to == service {
                phrase::numbers(&servers)
            } else {
                phrase::service(program, to) + &phrase::some(program, " ", to, &servers)
            };
            format!(
                "sends {} to {recipient}",
                phrase::operation(program, to, operation)
            )
        };
        grouped(sends).into_iter().map(text).collect()
    }

    /// A variable with its value, as in "c = A".
    pub(super) fn binding(&self, variable: &Variable, value: &Value) -> String {
        let value = variables::describe(self.trace, self.before, &variable.ty, value, 0);
        assignment(&plain(&variable.name), &value)
    }

    /// The arguments that a request's operation reads: "job = 1".
    pub(super) fn arguments(&self, call: &Call) -> Vec<String> {
        if self.is_of_library(call) {
            return Vec::new();
        }
        let code = &self.program.codes[call.callee(self.program).code];
        let is_read = |local: u16| {
            let mut operands = code.lines.iter().flat_map(Instruction::operands);
            operands.any(
                |it| matches!(it, Operand::Place(place, _) if place.base == Base::Local(local)),
            )
        };
        let bindings = (0..).zip(call.bindings(self.program));
        bindings
            .filter(|it| is_read(it.0))
            .map(|(_, (name, value))| self.binding(name, value))
            .collect()
    }

    /// For summaries, a request's plain arguments and its servers.
    pub(super) fn details(&self, call: &Call, servers: &[ServerId]) -> String {
        if self.is_of_library(call) {
            return String::new();
        }
        let is_plain = |(_, value): &(_, &Value)| {
            matches!(
                value,
                Value::YesNo(_)
                    | Value::Number(_)
                    | Value::Choice(_)
                    | Value::Client(_)
                    | Value::Server(_)
                    | Value::Counter(_)
            )
        };
        let arguments = call.bindings(self.program).filter(is_plain);
        self.with_servers(
            arguments
                .map(|(name, value)| self.binding(name, value))
                .collect(),
            call,
            servers,
        )
    }

    /// Adds the servers, unless the request goes to all: " (job = 1, server 2)".
    pub(super) fn with_servers(
        &self,
        mut details: Vec<String>,
        call: &Call,
        servers: &[ServerId],
    ) -> String {
        details.push(phrase::some_servers(self.program, call.service, servers));
        details.retain(|it| !it.is_empty());
        bracketed(&details)
    }

    /// Whether the call goes to a built-in storage, whose arguments and results have names that the user has not seen.
    fn is_of_library(&self, call: &Call) -> bool {
        self.program.storage == Some(call.service)
    }

    /// "returns left = 3". A result is named after the variable that receives it.
    pub(super) fn results(&self, call: &Call) -> Option<String> {
        let types = &call.callee(self.program).answers;
        let text = |(index, (ty, value))| match self.receiver(call, index) {
            Some(variable) => self.binding(variable, value),
            None => variables::describe(self.trace, self.before, ty, value, 0),
        };
        let results: Vec<_> = types
            .iter()
            .zip(&call.results)
            .enumerate()
            .map(text)
            .collect();
        (!results.is_empty() && !self.is_of_library(call))
            .then(|| format!("returns {}", results.join(", ")))
    }

    /// Like [`Narrator::results`], for a call that is already shown as a lease, a read or a write. Returns `None` if the results are
    /// only counters and snapshots, which add nothing to those texts.
    pub(super) fn other_results(&self, call: &Call) -> Option<String> {
        let is_shown = |it: &Value| matches!(it, Value::Counter(_) | Value::Snapshot { .. });
        if call.results.iter().all(is_shown) {
            None
        } else {
            self.results(call)
        }
    }

    /// The caller's variable that receives the result with this index, if the model's author has named that variable.
    fn receiver(&self, call: &Call, index: usize) -> Option<&Variable> {
        let (program, thread) = (self.program, self.program.sender(call.thread));
        let line = self.call_site(call).map(|it| it.1).or_else(|| {
            match variables::line(program, self.before, thread)? {
                Instruction::Call(line)
                    if (line.service, line.operation) == (call.service, call.operation) =>
                {
                    Some(line)
                }
                _ => None,
            }
        })?;
        let place = line
            .results
            .get(index)
            .filter(|it| it.path.is_empty() && line.answer == ReplyMode::Value)?;
        let (variables, index) = match place.base {
            Base::Local(index) => (&program.thread_code(thread).locals[..], index),
            Base::Client(index) => (
                program.variables_of(VariableOwner::Client(program.client_of(thread))),
                index,
            ),
            _ => return None,
        };
        variables
            .get(usize::from(index))
            .filter(|it| variables::is_declared(it))
    }
}
