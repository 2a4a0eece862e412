//! The ghost state that the monitors share. A *monitor* follows an execution in order to decide a property, and *ghost state* is what
//! it remembers, in the numbered *slots* of `memory`. The ghost state is computed from the *observations* and *signals* that the
//! interpreter emits, and never affects the model.
//!
//! | Component | What it remembers |
//! |---|---|
//! | `ledger` | The leases that the servers have promised, and the order of the grants |
//! | `beliefs` | Which clients believe that they hold a lock |
//! | `attempts` | Who has asked for a lock with `want`, and is still trying to get it |
//! | `bases` | The version of each value from which each thread and request computes |
//! | `decisions` | Whether a value that a holder has read has been replaced since |
//! | `rivals` | Which of the competing threads of one client believe that they hold a lock |
//! | `workers` | Which threads are in a lock's critical section |
//!
//! Most components are updated without branches on a [`Store`], so the same code changes a state and computes its
//! [`Footprint`], the set of slots that it reads and writes. The ledger and its grant orders branch on the state, so they declare
//! their footprints separately.

use fencepost_language::program::{ClientId, DataId, IdRange, LockId, Program, Sharing, ThreadId};

use super::attempts::Attempts;
use super::basis::{Bases, Store, Term};
use super::beliefs::Beliefs;
use super::context::Input;
use super::count::count;
use super::decisions::Decisions;
use super::layout::{Footprint, Layout};
use super::ledger::Ledger;
use super::rivals::Rivals;
use super::uses::Uses;
use super::{CheckId, CheckSet, Workers};
use crate::interpreter::observation::Observation;
use crate::interpreter::signal::{Agent, Signal};

/// A component that no checked property reads has no slots.
#[derive(Clone, Debug)]
pub(crate) struct GhostState {
    /// The client of each thread and message.
    clients: Vec<ClientId>,
    /// The threads of each client.
    threads: Vec<IdRange<ThreadId>>,
    /// Which lock guards each protected value.
    guards: Vec<Option<LockId>>,
    pub(crate) sharing: Sharing,
    pub(crate) ledger: Ledger,
    pub(crate) beliefs: Beliefs,
    pub(crate) attempts: Attempts,
    pub(crate) bases: Bases,
    pub(crate) decisions: Decisions,
    pub(crate) rivals: Rivals,
    pub(crate) workers: Workers,
}

impl GhostState {
    pub(crate) fn new(
        layout: &mut Layout,
        program: &Program,
        uses: &Uses<'_>,
        asked: CheckSet,
    ) -> GhostState {
        let mut ledger = Ledger::new(layout, program, uses, asked);
        let beliefs = Beliefs::new(layout, program, uses, asked);
        ledger.implicit = program.sharing.is_implicit().then(|| beliefs.clone());
        let checks_progress = asked.iter().any(CheckId::is_progress);
        let mut attempts = Attempts::new(layout, program, uses, |client, lock| {
            checks_progress
                || ledger
                    .order(lock)
                    .is_some_and(|it| it.reads_attempts(client))
        });
        if checks_progress {
            attempts.watch_requests(program);
        }
        let allocate = &mut |name, max, owner| layout.plain(name, max, owner);
        GhostState {
            clients: ThreadId(0)
                .onwards()
                .take(program.threads_and_messages())
                .map(|thread| program.client_of(thread))
                .collect(),
            threads: program
                .clients
                .iter()
                .map(|it| it.threads.clone())
                .collect(),
            guards: program.data.iter().map(|data| data.guard).collect(),
            sharing: program.sharing.clone(),
            ledger,
            beliefs,
            attempts,
            rivals: Rivals::new(program, uses, asked, allocate),
            bases: Bases::new(program, uses, asked, allocate),
            workers: Workers::new(program, uses, asked, allocate),
            decisions: Decisions::new(program, asked, allocate),
        }
    }

    pub(crate) fn threads(&self, client: ClientId) -> IdRange<ThreadId> {
        self.threads[usize::from(client)].clone()
    }

    pub(crate) fn client(&self, thread: ThreadId) -> ClientId {
        self.clients[usize::from(thread)]
    }

    pub(crate) fn client_of(&self, agent: Agent) -> ClientId {
        match agent {
            Agent::Thread(thread) => self.client(thread),
            Agent::Handler(client) => client,
        }
    }

    pub(crate) fn guard(&self, data: DataId) -> Option<LockId> {
        self.guards[usize::from(data)]
    }

    /// Whether other clients exclude this client from a lock: they have all permits of the lock, or one of them has a conflicting
    /// lock. `has` says whether a client has a lock.
    pub(crate) fn is_excluded(
        &self,
        client: ClientId,
        lock: LockId,
        has: impl Fn(ClientId, LockId) -> bool,
    ) -> bool {
        let holders = |lock| self.others(client).filter(|it| has(*it, lock)).count();
        holders(lock) >= self.sharing.permits(lock)
            || self.sharing.conflicts(lock).any(|it| holders(it) > 0)
    }

    /// The clients and locks that [`GhostState::is_excluded`] asks about.
    pub(crate) fn conflicting(
        &self,
        client: ClientId,
        lock: LockId,
    ) -> impl Iterator<Item = (ClientId, LockId)> {
        self.others(client)
            .flat_map(move |other| self.sharing.family(lock).map(move |it| (other, it)))
    }

    fn others(&self, client: ClientId) -> impl Iterator<Item = ClientId> + use<> {
        (0..count(self.threads.len()))
            .map(ClientId)
            .filter(move |it| *it != client)
    }

    /// Updates the ghost state after an observation. Each component writes only its own slots. A component that reads the slots of
    /// another component needs their old values, so it is updated first: the rivals read the ledger's promise, and the grant orders
    /// read the attempts.
    pub(crate) fn record(&self, memory: &mut [u16], input: &Input<'_>) {
        if let Observation::Granted {
            lock,
            server,
            client,
            lease: None | Some(1..),
            thread,
        } = *input.seen
        {
            let runs = self.ledger.has_lease(memory, lock, Some(server), client);
            self.rivals
                .promise(memory, (lock, server, client), thread, &runs.into());
        }
        self.ledger.record(memory, input);
        self.ledger
            .orders()
            .for_each(|it| it.record(&self.attempts, &self.rivals, memory, input));
        self.bases.record(memory, input.seen);
        self.record_branch_free(memory, input);
    }

    /// Adds the footprint of [`GhostState::record`] for any lease length, and of detecting a grant or a release during work.
    pub(crate) fn add_footprint(&self, input: &Input<'_>, footprint: &mut Footprint) {
        if let Observation::Granted {
            lock,
            server,
            client,
            thread,
            ..
        } = *input.seen
        {
            // The ledger reads whether the promise runs.
            self.rivals
                .promise(footprint, (lock, server, client), thread, &Term::number(0));
            self.rivals.add_reads(client, lock, footprint);
        }
        self.ledger.add_footprint(input, footprint);
        self.ledger
            .orders()
            .for_each(|it| it.add_footprint(&self.attempts, input, footprint));
        self.bases.add_footprint(input.seen, footprint);
        let interrupts = self.workers.interrupts(footprint, input.seen);
        footprint.reads.extend(interrupts.0);
        self.record_branch_free(footprint, input);
    }

    fn record_branch_free<S: Store + ?Sized>(&self, store: &mut S, input: &Input<'_>) {
        self.rivals.record(store, input.seen);
        self.beliefs.record(store, input.seen);
        self.attempts.record(store, input.seen);
        self.workers.record(store, input.seen);
        self.decisions.record(store, input.seen);
    }

    pub(crate) fn signal(&self, memory: &mut [u16], signal: &Signal) {
        self.ledger
            .orders()
            .for_each(|it| it.signal(memory, signal));
        self.signal_branch_free(memory, signal);
    }

    /// Adds the footprint of [`GhostState::signal`] and [`GhostState::lacks_want`].
    pub(crate) fn add_signal_footprint(&self, signal: &Signal, footprint: &mut Footprint) {
        self.ledger
            .orders()
            .for_each(|it| it.add_signal_footprint(signal, footprint));
        self.signal_branch_free(footprint, signal);
        if let Some((agent, locks)) = self.attempts.request(signal) {
            let client = self.client_of(agent);
            for lock in locks {
                self.attempts.add_reads(client, *lock, footprint);
                self.beliefs.add_reads(client, *lock, footprint);
                self.ledger.add_quorum_reads(*lock, client, footprint);
            }
        }
    }

    fn signal_branch_free<S: Store + ?Sized>(&self, store: &mut S, signal: &Signal) {
        self.attempts.signal(store, signal);
        self.bases.signal(store, signal);
        self.decisions.signal(store, signal);
        self.rivals.signal(store, signal);
        // The workers read the updated rivals.
        let believes = |store: &S, client, lock| self.beliefs.term(store, client, lock);
        let is_separate = |store: &S, rival, lock| self.rivals.is_separate(store, rival, lock);
        self.workers.signal(store, signal, is_separate, believes);
    }

    /// Whether a signal is a request for a lock by a client that has no open attempt and is not its holder.
    pub(crate) fn lacks_want(&self, memory: &[u16], signal: &Signal) -> bool {
        self.attempts.request(signal).is_some_and(|(agent, locks)| {
            let client = self.client_of(agent);
            !locks.iter().any(|lock| {
                self.attempts.of(client, *lock).any(|it| it.is_open(memory))
                    || self.beliefs.believes(memory, client, *lock)
                        && self.ledger.holds_quorum(memory, *lock, client)
            })
        })
    }
}
