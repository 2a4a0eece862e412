//! The slots that [`GrantOrder`] reads and writes for each observation and signal.
//!
//! `GrantOrder` tracks which grant each client, thread, handler and message relies on. A *grant* is a period in which the lock
//! service has given the lock to a client. Its state is in numbered *slots*, and a grant is stored as a *rank*, its position among
//! the grants still in use. *Observations* and *signals* are what a step reports to the properties. An *agent* is a thread or a
//! client's handlers, and a *principal* is an agent, a client or a message.
//!
//! The search caches transitions by the slots that they read, so these *footprints* must cover everything that the updates of
//! `GrantOrder` access. `write` adds a slot that is always overwritten, and `change` adds a slot that is both read and written.

use fencepost_language::program::{ClientId, Machine, ThreadId};

use super::{GrantOrder, Principal};
use crate::interpreter::observation::Observation;
use crate::interpreter::signal::{Agent, Signal};
use crate::property::attempts::Attempts;
use crate::property::context::Input;
use crate::property::layout::Footprint;

impl GrantOrder {
    /// Adds what the queries about a thread or message read.
    pub(crate) fn add_reads(&self, id: ThreadId, footprint: &mut Footprint) {
        self.add_rank_reads(footprint);
        self.add_principal_reads(id, footprint);
    }

    fn add_rank_reads(&self, footprint: &mut Footprint) {
        self.ranks.slots().for_each(|it| footprint.read(it));
    }

    fn add_principal_reads(&self, id: ThreadId, footprint: &mut Footprint) {
        let in_handler = self.client(self.origins[usize::from(id)].0).in_handler;
        in_handler
            .iter()
            .chain(self.of_handler.get(&id))
            .for_each(|it| footprint.read(*it));
    }

    /// Adds the slots that a change of a client's grants can affect.
    fn add_changes(&self, id: ClientId, footprint: &mut Footprint) {
        let client = self.client(id);
        let flags = client.dropped.into_iter().chain(client.in_handler);
        let obtained = client
            .agents
            .iter()
            .filter_map(|it| self.obtained.get(&it.agent).copied());
        self.ranks
            .slots()
            .chain(flags)
            .chain(obtained)
            .for_each(|it| footprint.change(it));
    }

    pub(crate) fn add_footprint(
        &self,
        attempts: &Attempts,
        input: &Input<'_>,
        footprint: &mut Footprint,
    ) {
        let message = Principal::Message;
        match *input.seen {
            Observation::Idle(id, lock) if lock == self.lock => self.add_changes(id, footprint),
            Observation::Dropped(id, lock) if lock == self.lock => {
                if let Some(dropped) = self.client(id).dropped {
                    footprint.write(dropped);
                    self.ranks
                        .slot(Principal::Client(id))
                        .into_iter()
                        .for_each(|it| footprint.read(it));
                }
            }
            Observation::Stopped(thread) if self.is_tracked(Agent::Thread(thread)) => {
                self.add_changes(self.client_of(Agent::Thread(thread)), footprint);
            }
            Observation::Crashed(Machine::Node(node))
            | Observation::Restarted(Machine::Node(node)) => {
                self.on_node(node)
                    .for_each(|it| self.add_changes(it, footprint));
            }
            Observation::Wrote { thread, data, .. } => {
                if let Some(overtaken) = self.ranks.overtaken_slot(data) {
                    self.add_reads(thread, footprint);
                    footprint.change(overtaken);
                }
            }
            Observation::Sent {
                message: to,
                thread: from,
                ..
            }
            | Observation::Doubled {
                message: from,
                copy: to,
            } => {
                for slot in self
                    .ranks
                    .slot(message(to))
                    .iter()
                    .chain(self.of_handler.get(&to))
                {
                    footprint.write(*slot);
                    self.add_principal_reads(from, footprint);
                    let agents = [
                        Agent::Thread(from),
                        Agent::Handler(self.origins[usize::from(from)].0),
                    ];
                    let senders = agents
                        .map(Principal::Agent)
                        .into_iter()
                        .chain([message(from)]);
                    senders
                        .filter_map(|it| self.ranks.slot(it))
                        .for_each(|it| footprint.read(it));
                }
            }
            Observation::Renumbered { from, to } => {
                let flags = [from, to].map(|it| self.of_handler.get(&it).copied());
                let ranks = [from, to].map(|it| self.ranks.slot(message(it)));
                ranks
                    .into_iter()
                    .chain(flags)
                    .flatten()
                    .for_each(|it| footprint.change(it));
            }
            Observation::Gone(id) => {
                if self.ranks.slot(message(id)).is_some() {
                    self.ranks.slots().for_each(|it| footprint.change(it));
                }
                self.of_handler
                    .get(&id)
                    .into_iter()
                    .for_each(|it| footprint.write(*it));
            }
            _ => {}
        }
        if let Some((lock, client)) = input.grant.filter(|it| it.0 == self.lock) {
            self.add_changes(client, footprint);
            if self.reads_attempts(client) {
                attempts.add_reads(client, lock, footprint);
            }
            if let Observation::Granted {
                thread: Some(id), ..
            } = *input.seen
            {
                self.add_principal_reads(id, footprint);
            }
        }
    }

    fn is_tracked(&self, agent: Agent) -> bool {
        self.ranks.slot(Principal::Agent(agent)).is_some()
    }

    pub(crate) fn add_signal_footprint(&self, signal: &Signal, footprint: &mut Footprint) {
        let agent = signal.ends_own_grant(self.lock);
        if let Some(flag) = agent.and_then(|it| self.obtained.get(&it)) {
            footprint.write(*flag);
        }
        let changed = match *signal {
            Signal::TakesGrant(agent, lock)
                if lock == self.lock && (self.is_tracked(agent) || self.checks_token(agent)) =>
            {
                agent
            }
            Signal::Starts(_, thread) | Signal::Shares(thread, _)
                if self.is_tracked(Agent::Thread(thread)) =>
            {
                Agent::Thread(thread)
            }
            Signal::HandlerBegins(id) | Signal::HandlerEnds(id)
                if self.client(id).in_handler.is_some() =>
            {
                Agent::Handler(id)
            }
            Signal::Calls(agent, service, operation)
                if self.writes.contains(&(service, operation)) =>
            {
                let neighbours = self
                    .neighbours(self.client_of(agent))
                    .map(Principal::Client);
                neighbours
                    .chain([Principal::Agent(agent)])
                    .filter_map(|it| self.ranks.slot(it))
                    .for_each(|it| footprint.read(it));
                return;
            }
            _ => return,
        };
        self.add_changes(self.client_of(changed), footprint);
    }
}
