//! Ghost state: the leases that servers have promised, and the order of grants.
//!
//! A *lease* is one server's promise to one client. It is live until it expires in true time, its
//! owner releases it or the service revokes it, even if the server has forgotten it. A *grant*
//! begins when a client's live leases reach the quorum.
//!
//! - *Ghost state* is what the checker remembers about an execution, in the numbered *slots* of `memory`. It never affects the model.
//!   The *footprint* of an update is the set of slots that it can read and write, in any state. The methods named `add_…` declare the
//!   footprints, and must be kept consistent with the updates.
//! - *True time* is the time of a perfect clock, which can differ from the time on a server's clock.
//! - A lease *runs* while it is live. A server *joins* a lease when it copies that lease from another server.
//! - A release is *late* if it was meant for an earlier lease than the client now has. It does not end the newer lease.
//! - A client's *belief* is that it holds the lock, from its `hold` to its `drop`.

use fencepost_language::program::{ClientId, LockId, Program, ServerId, ThreadId, TiVec, Ticks};

use super::beliefs::{Beliefs, belief_change};
use super::context::Input;
use super::count::count;
use super::grant_order::{GrantOrder, GrantTracking};
use super::late_calls::LateCalls;
use super::layout::{Footprint, Layout, SlotIndex, get, of_lock, server_name, set};
use super::uses::Uses;
use super::{CheckId, CheckSet};
use crate::interpreter::observation::{ClearedBy, Observation};
use crate::slots::{Owner, TickPart};

/// The leases and grant order of every lock.
#[derive(Clone, Debug, Default)]
pub(crate) struct Ledger {
    /// One per lock; empty if no checked property reads the ledger.
    locks: TiVec<LockId, LockLedger>,
    clients: u8,

    /// In a model without a `grant`, the beliefs that stand for quorums.
    pub(super) implicit: Option<Beliefs>,
}

#[derive(Clone, Debug)]
struct LockLedger {
    quorum: u8,
    servers: u8,
    /// Whether leases are replicated, so that ending a lease at one server ends it at all servers.
    joins: bool,
    /// Indexed by server, then client; `None` for clients that are never granted the lock.
    leases: Vec<Option<Lease>>,
    order: Option<GrantOrder>,
    /// The in-flight releases.
    late: LateCalls,
}

/// The slots of one lease.
#[derive(Clone, Debug)]
struct Lease {
    name: String,
    /// The slot that is 1 while the lease is live.
    runs: SlotIndex,
    /// The remaining ticks; 0 if unlimited or not live. No slot if leases never expire.
    left: Option<SlotIndex>,
    /// Whether every lease expires, so that `runs` can be derived from `left`.
    has_an_end: bool,
}

impl Ledger {
    /// Allocates the slots that the checked properties need.
    pub(crate) fn new(
        layout: &mut Layout,
        program: &Program,
        uses: &Uses,
        asked: CheckSet,
    ) -> Ledger {
        if !asked.iter().any(CheckId::reads_ledger) {
            return Ledger::default();
        }
        let locks = (0..program.locks.len())
            .filter_map(|lock| u8::try_from(lock).map(LockId).ok())
            .map(|lock| LockLedger::new(layout, program, uses, lock, asked))
            .collect();
        Ledger {
            locks,
            clients: count(program.clients.len()),
            implicit: None,
        }
    }

    /// The grant that an observation begins: the client's live leases reach the quorum, or it
    /// reacquires the lock (`is_new`) while leases that the servers have forgotten are still live.
    pub(crate) fn begins(
        &self,
        memory: &[u16],
        seen: &Observation,
        is_new: bool,
    ) -> Option<(LockId, ClientId)> {
        if self.implicit.is_some() {
            let (client, lock, believes) = belief_change(seen)?;
            return (believes && !self.holds_quorum(memory, lock, client))
                .then_some((lock, client));
        }
        let (lock, server, client) = self.may_begin(seen)?;
        let entry = self.entry(lock)?;
        // Neither a copy of a lease that is no longer live nor a lease of length 0 adds a live lease.
        let is_joined_to_nothing =
            matches!(seen, Observation::Joined { .. }) && self.running(memory, lock, client) == 0;
        let is_empty = matches!(seen, Observation::Granted { lease: Some(0), .. });
        if is_new && !is_empty && self.holds_quorum(memory, lock, client) {
            return Some((lock, client));
        }
        if is_joined_to_nothing || is_empty || self.runs(memory, lock, server, client) {
            return None;
        }
        (self.running(memory, lock, client) + 1 == entry.quorum).then_some((lock, client))
    }

    /// The lock, the server and the client of an observation at which a grant can begin.
    fn may_begin(&self, seen: &Observation) -> Option<(LockId, ServerId, ClientId)> {
        match *seen {
            Observation::Granted {
                lock,
                server,
                client,
                ..
            }
            | Observation::Joined {
                lock,
                server,
                client,
            } => self.entry(lock).map(|_| (lock, server, client)),
            _ => None,
        }
    }

    /// The grant that [`Ledger::begins`] can return in some state.
    pub(crate) fn could_begin(&self, seen: &Observation) -> Option<(LockId, ClientId)> {
        match self.implicit {
            Some(_) => belief_change(seen).map(|(client, lock, _)| (lock, client)),
            None => self.may_begin(seen).map(|(lock, _, client)| (lock, client)),
        }
    }

    /// Whether a client has a live lease at one server.
    pub(crate) fn runs(
        &self,
        memory: &[u16],
        lock: LockId,
        server: ServerId,
        client: ClientId,
    ) -> bool {
        self.lease(lock, server, client)
            .is_some_and(|lease| get(memory, lease.runs) == 1)
    }

    /// The number of servers at which a client has a live lease.
    pub(crate) fn running(&self, memory: &[u16], lock: LockId, client: ClientId) -> u8 {
        count(
            self.leases_of(lock, client)
                .filter(|lease| get(memory, lease.runs) == 1)
                .count(),
        )
    }

    pub(crate) fn holds_quorum(&self, memory: &[u16], lock: LockId, client: ClientId) -> bool {
        if let Some(beliefs) = &self.implicit {
            return beliefs.believes(memory, client, lock);
        }
        self.entry(lock)
            .is_some_and(|entry| self.running(memory, lock, client) >= entry.quorum)
    }

    /// Whether a quorum of the lock's servers satisfies a condition.
    pub(crate) fn is_quorum(&self, lock: LockId, counts: impl Fn(ServerId) -> bool) -> bool {
        self.entry(lock).is_some_and(|entry| {
            (0..entry.servers).filter(|it| counts(*it)).count() >= entry.quorum.into()
        })
    }

    /// Whether a call targets a superseded lease, or is made under an older grant than its client's newest.
    pub(crate) fn is_late(&self, memory: &[u16], lock: LockId, thread: Option<ThreadId>) -> bool {
        self.entry(lock)
            .is_some_and(|it| it.late.is_late(memory, thread))
            || self
                .order(lock)
                .zip(thread)
                .is_some_and(|(it, thread)| it.has_missed_grant(memory, thread))
    }

    pub(crate) fn can_be_late(&self, lock: LockId, thread: Option<ThreadId>) -> bool {
        let mut footprint = Footprint::default();
        self.add_call_reads(lock, thread, &mut footprint);
        !footprint.reads.is_empty()
    }

    /// Adds the slots that [`Ledger::is_late`] reads.
    fn add_call_reads(&self, lock: LockId, thread: Option<ThreadId>, footprint: &mut Footprint) {
        let at = self.entry(lock).and_then(|entry| entry.late.at(thread));
        at.into_iter().for_each(|at| footprint.read(at));
        if let Some((order, thread)) = self
            .order(lock)
            .zip(thread)
            .filter(|it| it.0.can_miss_grant(it.1))
        {
            order.add_reads(thread, footprint);
        }
    }

    pub(crate) fn add_reads(
        &self,
        lock: LockId,
        server: ServerId,
        client: ClientId,
        footprint: &mut Footprint,
    ) {
        self.lease(lock, server, client)
            .into_iter()
            .for_each(|lease| footprint.read(lease.runs));
    }

    pub(crate) fn add_quorum_reads(
        &self,
        lock: LockId,
        client: ClientId,
        footprint: &mut Footprint,
    ) {
        if let Some(beliefs) = &self.implicit {
            beliefs.add_reads(client, lock, footprint);
        }
        self.leases_of(lock, client)
            .for_each(|lease| footprint.read(lease.runs));
    }

    pub(crate) fn record(&self, memory: &mut [u16], input: &Input<'_>) {
        match *input.seen {
            Observation::Granted {
                lock,
                server,
                client,
                lease: length,
                thread,
            } => {
                if let Some(lease) = self.lease(lock, server, client) {
                    if length != Some(0) && !self.has_lease(memory, lock, Some(server), client) {
                        self.locks[lock].late.begins(memory, server, client, thread);
                    }
                    lease.begin(memory, length);
                }
            }
            Observation::Joined {
                lock,
                server,
                client,
            } => self.join(memory, lock, server, client),
            Observation::Sent {
                message,
                thread,
                operation,
                ..
            } => {
                for (lock, server, client) in self.released_by(message, operation) {
                    let has_lease = self.has_lease(memory, lock, server, client);
                    let late = &self.locks[lock].late;
                    let is_late = self.is_late(memory, lock, Some(thread));
                    late.sent(memory, message, thread, has_lease, is_late);
                }
            }
            Observation::Gone(message) => {
                self.locks
                    .iter()
                    .for_each(|entry| entry.late.remove_message(memory, message));
            }
            Observation::Doubled { message, copy } => {
                self.locks
                    .iter()
                    .for_each(|entry| entry.late.duplicated(memory, message, copy));
            }
            Observation::Renumbered { from, to } => {
                self.locks
                    .iter()
                    .for_each(|entry| entry.late.renumbered(memory, from, to));
            }
            Observation::Wanted(client, lock) => {
                if let Some(entry) = self.entry(lock) {
                    entry.late.wanted(memory, client);
                }
            }
            Observation::Ticked => self.all_leases().for_each(|lease| lease.tick(memory)),
            _ => {
                if let Some((lock, server, client, thread)) = ended(input.seen)
                    && !self.is_late(memory, lock, thread)
                {
                    self.ended_by(lock, Some(server), client)
                        .for_each(|lease| lease.end(memory));
                }
            }
        }
    }

    pub(crate) fn add_footprint(&self, input: &Input<'_>, footprint: &mut Footprint) {
        match *input.seen {
            Observation::Granted {
                lock,
                server,
                client,
                ..
            } => {
                if let Some(lease) = self.lease(lock, server, client) {
                    lease.add_changes(footprint);
                    self.locks[lock]
                        .late
                        .add_footprint(server, client, footprint);
                }
            }
            Observation::Joined {
                lock,
                server,
                client,
            } => {
                self.leases_of(lock, client)
                    .for_each(|lease| lease.add_reads(footprint));
                self.lease(lock, server, client)
                    .into_iter()
                    .for_each(|lease| lease.add_changes(footprint));
            }
            Observation::Sent {
                message,
                thread,
                operation,
                ..
            } => {
                for (lock, server, client) in self.released_by(message, operation) {
                    self.ended_by(lock, server, client)
                        .for_each(|lease| footprint.read(lease.runs));
                    let late = &self.locks[lock].late;
                    let at = late.at(Some(message));
                    at.into_iter().for_each(|at| footprint.write(at));
                    self.add_call_reads(lock, Some(thread), footprint);
                }
            }
            Observation::Gone(message) => {
                let all = self.locks.iter();
                all.filter_map(|entry| entry.late.at(Some(message)))
                    .for_each(|at| footprint.write(at));
            }
            Observation::Doubled {
                message: from,
                copy: to,
            }
            | Observation::Renumbered { from, to } => {
                for entry in &self.locks {
                    let all = [from, to].into_iter();
                    all.filter_map(|message| entry.late.at(Some(message)))
                        .for_each(|at| footprint.change(at));
                }
            }
            Observation::Wanted(client, lock) => {
                let entry = self.entry(lock).into_iter();
                entry
                    .flat_map(|it| it.late.cancellations(client))
                    .for_each(|at| footprint.change(at));
            }
            Observation::Ticked => self
                .all_leases()
                .for_each(|lease| lease.add_tick_changes(footprint)),
            _ => {
                if let Some((lock, server, client, thread)) = ended(input.seen) {
                    self.add_call_reads(lock, thread, footprint);
                    let can_be_late = self.can_be_late(lock, thread);
                    for lease in self.ended_by(lock, Some(server), client) {
                        if can_be_late {
                            lease.add_changes(footprint);
                        } else {
                            lease.add_writes(footprint);
                        }
                    }
                }
            }
        }
        if let Some((lock, client)) = input.grant {
            self.add_quorum_reads(lock, client, footprint);
        }
    }

    /// Copies the client's longest live lease, if any, to a server.
    fn join(&self, memory: &mut [u16], lock: LockId, server: ServerId, client: ClientId) {
        let remaining_times = self
            .leases_of(lock, client)
            .filter_map(|lease| lease.length(memory));
        let last = remaining_times.reduce(later);
        if let (Some(length), Some(lease)) = (last, self.lease(lock, server, client)) {
            lease.begin(memory, length);
        }
    }

    /// Whether a client has a lease that this server could end.
    pub(super) fn has_lease(
        &self,
        memory: &[u16],
        lock: LockId,
        server: Option<ServerId>,
        client: ClientId,
    ) -> bool {
        self.ended_by(lock, server, client)
            .any(|lease| get(memory, lease.runs) == 1)
    }

    /// The leases that a message for this operation can release.
    fn released_by(
        &self,
        message: ThreadId,
        operation: u8,
    ) -> impl Iterator<Item = (LockId, Option<ServerId>, ClientId)> {
        let locks = self.locks.iter_enumerated();
        locks.filter_map(move |(lock, entry)| {
            let (server, client) = entry.late.target(message, operation)?;
            Some((lock, server, client))
        })
    }

    /// The leases that a release at this server (`None`: any) ends.
    fn ended_by(
        &self,
        lock: LockId,
        server: Option<ServerId>,
        client: ClientId,
    ) -> impl Iterator<Item = &Lease> {
        let all = self.entry(lock).is_some_and(|entry| entry.joins);
        let servers = self.entry(lock).map_or(0, |entry| entry.servers);
        (0..servers)
            .filter(move |other| all || server.is_none_or(|server| *other == server))
            .filter_map(move |server| self.lease(lock, server, client))
    }

    /// For each lease that can expire, the slots that a tick updates independently of all other slots.
    pub(crate) fn parts(&self) -> Vec<TickPart> {
        let part = |lease: &Lease| {
            let slots = vec![lease.runs, lease.left?];
            Some(TickPart {
                label: lease.name.clone(),
                slots,
            })
        };
        self.all_leases().filter_map(part).collect()
    }

    /// Pairs `(runs, left)` where `runs` is 1 exactly if `left` is non-zero.
    pub(crate) fn derived(&self) -> Vec<(SlotIndex, SlotIndex)> {
        let pair = |lease: &Lease| Some((lease.runs, lease.left.filter(|_| lease.has_an_end)?));
        self.all_leases().filter_map(pair).collect()
    }

    /// The `runs` and `left` slots of a lease.
    pub(crate) fn place(
        &self,
        lock: LockId,
        server: ServerId,
        client: ClientId,
    ) -> Option<(SlotIndex, Option<SlotIndex>)> {
        self.lease(lock, server, client)
            .map(|lease| (lease.runs, lease.left))
    }

    fn entry(&self, lock: LockId) -> Option<&LockLedger> {
        self.locks.get(lock)
    }

    pub(crate) fn orders(&self) -> impl Iterator<Item = &GrantOrder> {
        self.locks.iter().filter_map(|entry| entry.order.as_ref())
    }

    pub(crate) fn order(&self, lock: LockId) -> Option<&GrantOrder> {
        self.entry(lock)?.order.as_ref()
    }

    fn lease(&self, lock: LockId, server: ServerId, client: ClientId) -> Option<&Lease> {
        let at = usize::from(server) * usize::from(self.clients) + usize::from(client);
        self.entry(lock)?.leases.get(at)?.as_ref()
    }

    fn leases_of(&self, lock: LockId, client: ClientId) -> impl Iterator<Item = &Lease> {
        let leases = self.entry(lock).map_or(&[][..], |entry| &entry.leases);
        leases
            .iter()
            .skip(usize::from(client))
            .step_by(usize::from(self.clients).max(1))
            .flatten()
    }

    fn all_leases(&self) -> impl Iterator<Item = &Lease> {
        self.locks.iter().flat_map(|entry| &entry.leases).flatten()
    }
}

/// The lock, server and client of the lease that an observation releases or revokes, and the releasing thread or message, if any. The
/// caller must still check whether that release is late.
pub(super) fn ended(seen: &Observation) -> Option<(LockId, ServerId, ClientId, Option<ThreadId>)> {
    match *seen {
        Observation::GivenBack {
            lock,
            server,
            client,
            thread,
        } => Some((lock, server, client, Some(thread))),
        Observation::Cleared {
            lock,
            server,
            client,
            by: ClearedBy::Contract,
            ..
        } => Some((lock, server, client, None)),
        Observation::Cleared {
            lock,
            server,
            client,
            by: ClearedBy::Client(by),
            thread,
        } if by == client => Some((lock, server, client, thread)),
        _ => None,
    }
}

impl LockLedger {
    fn new(
        layout: &mut Layout,
        program: &Program,
        uses: &Uses,
        id: LockId,
        asked: CheckSet,
    ) -> LockLedger {
        let lock = &program.locks[id];
        let servers = if lock.shared {
            1
        } else {
            program.services[lock.service].servers
        };
        let clients = program.clients.keys();
        let clients: Vec<_> = clients
            .map(|client| uses.can_be_granted(client, id).then_some(client))
            .collect();
        let leases = (0..servers)
            .flat_map(|server| {
                clients
                    .iter()
                    .map(move |client| Some((id, server, (*client)?)))
            })
            .map(|lease| Some(Lease::new(layout, program, uses, lease?)))
            .collect();
        let order = GrantTracking::of(program, uses, id, asked)
            .map(|it| GrantOrder::new(layout, program, id, it));
        LockLedger {
            quorum: lock.quorum.max(1),
            servers,
            joins: uses.joins(id),
            leases,
            order,
            late: LateCalls::new(layout, program, uses, id),
        }
    }
}

impl Lease {
    fn new(
        layout: &mut Layout,
        program: &Program,
        uses: &Uses,
        (lock, server, client): (LockId, ServerId, ClientId),
    ) -> Lease {
        let of = &program.locks[lock];
        let owner = if of.shared {
            Owner::Client(client)
        } else {
            Owner::ServerOfClient(of.service, server, client)
        };
        let name = format!(
            "promise{} {} to {}",
            of_lock(program, lock),
            server_name(program, lock, server),
            program.clients[client].name
        );
        let longest = uses.longest_promise(program, lock);
        Lease {
            runs: layout.plain(name.clone(), 1, owner),
            left: (longest > 0).then(|| layout.plain(format!("{name}: left"), longest, owner)),
            has_an_end: of.longest.is_some(),
            name,
        }
    }

    /// Starts or extends the lease, never shortening it. A length of 0 has no effect.
    fn begin(&self, memory: &mut [u16], length: Option<Ticks>) {
        if length == Some(0) {
            return;
        }
        let length = self.length(memory).map_or(length, |old| later(old, length));
        set(memory, self.runs, 1);
        if let Some(left) = self.left {
            set(memory, left, length.unwrap_or(0));
        }
    }

    fn end(&self, memory: &mut [u16]) {
        set(memory, self.runs, 0);
        self.left.into_iter().for_each(|left| set(memory, left, 0));
    }

    fn tick(&self, memory: &mut [u16]) {
        if let Some(left) = self.left {
            tick(memory, self.runs, left);
        }
    }

    /// The remaining ticks: `Some(None)` if unlimited, `None` if not live.
    fn length(&self, memory: &[u16]) -> Option<Option<Ticks>> {
        let left = self.left.map_or(0, |left| get(memory, left));
        (get(memory, self.runs) == 1).then_some((left > 0).then_some(left))
    }

    fn add_changes(&self, footprint: &mut Footprint) {
        footprint.change(self.runs);
        self.left
            .into_iter()
            .for_each(|left| footprint.change(left));
    }

    fn add_writes(&self, footprint: &mut Footprint) {
        footprint.write(self.runs);
        self.left.into_iter().for_each(|left| footprint.write(left));
    }

    fn add_reads(&self, footprint: &mut Footprint) {
        footprint.read(self.runs);
        self.left.into_iter().for_each(|left| footprint.read(left));
    }

    fn add_tick_changes(&self, footprint: &mut Footprint) {
        if self.left.is_some() {
            self.add_changes(footprint);
        }
    }
}

/// Counts a lease down by one tick, and ends the lease when its time is up.
pub(crate) fn tick(memory: &mut [u16], runs: SlotIndex, left: SlotIndex) {
    match get(memory, left) {
        0 => {}
        1 => {
            set(memory, runs, 0);
            set(memory, left, 0);
        }
        ticks => set(memory, left, ticks - 1),
    }
}

/// The later of two expiries; `None` is unlimited.
fn later(one: Option<Ticks>, other: Option<Ticks>) -> Option<Ticks> {
    Some(one?.max(other?))
}
