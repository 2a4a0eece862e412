//! Ghost state: which threads and handlers have an open attempt for which lock.
//!
//! `want` opens an attempt. It lasts until its [`Party`] gets the lock or crashes, or the thread drops it or gives up.
//!
//! *Ghost state* is what the checker remembers about an execution, in numbered *slots* that never affect the model. An *agent* is a
//! thread, or the notification handlers of a client. A thread has *rivals* if other threads of its client also ask for the lock. A
//! *footprint* lists the slots that a function reads and writes.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_document::collections::IntoTree;
use fencepost_language::program::{
    ClientId, CodeId, Instruction, LockId, Machine, Program, ServiceId, ThreadId,
};

use super::basis::{Store, Term};
use super::layout::{Footprint, Layout, SlotIndex, get, of_lock};
use super::uses::Uses;
use crate::interpreter::observation::Observation;
use crate::interpreter::signal::{Agent, Signal};
use crate::slots::Owner;

/// Who asks for a lock and holds it: a thread with rivals, or else its client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Party {
    pub(crate) client: ClientId,
    pub(crate) rival: Option<ThreadId>,
}

impl From<ClientId> for Party {
    fn from(client: ClientId) -> Party {
        Party {
            client,
            rival: None,
        }
    }
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Attempts {
    all: Vec<Attempt>,
    /// The parties and locks that have attempts.
    pub(super) askers: Vec<Asker>,
    /// The locks that an agent asks for by calling an operation, if it may do so without an attempt.
    requests: BTreeMap<(Agent, ServiceId, u8), Vec<LockId>>,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Attempt {
    pub(crate) agent: Agent,
    pub(crate) party: Party,
    pub(crate) lock: LockId,
    node: u8,
    /// The slot that is 1 while the attempt is open.
    pub(super) slot: SlotIndex,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Asker {
    pub(super) party: Party,
    pub(super) lock: LockId,
    /// Whether the client's code has a `hold` for the lock.
    pub(super) has_hold: bool,
}

impl Attempt {
    pub(crate) fn is_open(&self, memory: &[u16]) -> bool {
        get(memory, self.slot) == 1
    }
}

impl Attempts {
    /// Tracks the clients and locks that `is_read` admits.
    pub(crate) fn new(
        layout: &mut Layout,
        program: &Program,
        uses: &Uses<'_>,
        is_read: impl Fn(ClientId, LockId) -> bool,
    ) -> Attempts {
        let mut attempts = Attempts::default();
        for (client, known) in program.clients.iter_enumerated() {
            for lock in program.locks.keys().filter(|it| is_read(client, *it)) {
                for agent in Agent::all_of(program, client) {
                    let wants =
                        |code: CodeId| program.codes[code].lines.contains(&Instruction::Want(lock));
                    if agent.codes(program).into_iter().any(wants) {
                        let name = format!(
                            "{} wants the lock{}",
                            agent.name(program),
                            of_lock(program, lock)
                        );
                        let slot = layout.plain(name, 1, Owner::Client(client));
                        attempts.all.push(Attempt {
                            agent,
                            party: Party {
                                client,
                                rival: agent.rival(program, lock),
                            },
                            lock,
                            node: known.node,
                            slot,
                        });
                    }
                }
                let parties = attempts.of(client, lock).map(|it| it.party);
                let parties: BTreeSet<Party> = parties.into_set();
                attempts
                    .askers
                    .extend(parties.into_iter().map(|party| Asker {
                        party,
                        lock,
                        has_hold: uses.can_hold(client, lock),
                    }));
            }
        }
        attempts
    }

    /// Watches for the requests that a client makes outside its attempts.
    pub(crate) fn watch_requests(&mut self, program: &Program) {
        let sites = program.requests_without_want();
        let clients = program.clients.keys();
        for agent in clients.flat_map(|it| Agent::all_of(program, it)) {
            let codes = agent.codes(program);
            for &(code, pc, _) in sites.iter().filter(|it| codes.contains(&it.0)) {
                if let Some(call) = program.codes[code].lines[usize::from(pc)].request() {
                    let locks = program.granted_by(program.callee(call).code);
                    self.requests.insert(
                        (agent, call.service, call.operation),
                        locks.into_iter().collect(),
                    );
                }
            }
        }
    }

    /// If a signal is a request that `watch_requests` has listed, returns its agent and the locks that it asks for.
    pub(crate) fn request(&self, signal: &Signal) -> Option<(Agent, &[LockId])> {
        let Signal::Calls(agent, service, operation) = *signal else {
            return None;
        };
        Some((agent, self.requests.get(&(agent, service, operation))?))
    }

    /// The clients and the locks that they can ask for.
    pub(crate) fn askers(&self) -> BTreeSet<(Party, LockId)> {
        self.askers.iter().map(|it| (it.party, it.lock)).into_set()
    }

    pub(crate) fn of(&self, client: ClientId, lock: LockId) -> impl Iterator<Item = &Attempt> {
        self.all
            .iter()
            .filter(move |it| (it.party.client, it.lock) == (client, lock))
    }

    pub(crate) fn of_agent(&self, agent: Agent) -> impl Iterator<Item = &Attempt> {
        self.all.iter().filter(move |it| it.agent == agent)
    }

    pub(crate) fn add_reads(&self, client: ClientId, lock: LockId, footprint: &mut Footprint) {
        self.of(client, lock).for_each(|it| footprint.read(it.slot));
    }

    pub(crate) fn add_agent_reads(&self, agent: Agent, footprint: &mut Footprint) {
        self.of_agent(agent).for_each(|it| footprint.read(it.slot));
    }

    /// A crash ends the attempts on its node.
    pub(crate) fn record<S: Store + ?Sized>(&self, store: &mut S, seen: &Observation) {
        if let Observation::Crashed(machine) | Observation::Restarted(machine) = *seen {
            let ended = self
                .all
                .iter()
                .filter(|it| Machine::Node(it.node) == machine);
            ended.for_each(|it| store.set(it.slot, Term::number(0)));
        }
    }

    pub(crate) fn signal<S: Store + ?Sized>(&self, store: &mut S, signal: &Signal) {
        for it in &self.all {
            let is_open = match *signal {
                Signal::Wants(agent, lock) if (agent, lock) == (it.agent, it.lock) => true,
                Signal::Drops(agent, lock) if (agent, lock) == (it.agent, it.lock) => false,
                Signal::GivesUp(thread) if Agent::Thread(thread) == it.agent => false,
                _ => continue,
            };
            store.set(it.slot, Term::number(is_open.into()));
        }
    }
}
