//! Leases as intervals in absolute time, the sequence of grants that they form, and their overlaps.
//!
//! A *lease* is one server's promise of a lock to a client, and it *runs* until it expires or is released. A *grant* begins when a
//! client has running leases from a quorum of the servers, and is *live* for as long as that is true. A *position* is an index into
//! the records of the execution. A client's *belief* that it holds the lock lasts from its `hold` to its `drop`.

use fencepost_language::program::{ClientId, Instruction, LockId, Program, ServerId, Type};

use super::history::{History, Position};
use super::witness::{Action, Claim, Witness};

/// One promise of one server. A renewal is another lease.
pub(super) struct Lease {
    pub(super) lock: LockId,
    pub(super) server: ServerId,
    pub(super) client: ClientId,
    pub(super) from: Position,
    /// The first tick in which the lease no longer runs.
    pub(super) expires: u64,
    pub(super) released: Option<Position>,
    /// Whether it only copies the promise of another server.
    pub(super) is_copy: bool,
}

pub(super) struct Leases<'a> {
    history: &'a History<'a>,
    /// For each lock, whether its servers copy each other's leases.
    is_replicated: Vec<bool>,
    pub(super) all: Vec<Lease>,
    /// The grants in order, each with the position at which the client gained a quorum.
    pub(super) begun: Vec<(Position, LockId, ClientId)>,
}

impl<'a> Leases<'a> {
    pub(super) fn new(history: &'a History<'a>) -> Leases<'a> {
        let locks = history.program.locks.keys();
        Leases {
            history,
            is_replicated: locks.map(|it| is_replicated(history.program, it)).collect(),
            all: Vec::new(),
            begun: Vec::new(),
        }
    }

    /// Records a lease, unless it has expired already. The lease begins a grant if it gives the client a quorum. With `is_new`, it
    /// does so even if the client's earlier leases still formed a quorum, as when a server has forgotten them.
    pub(super) fn add(&mut self, lease: Lease, is_new: bool) {
        let Lease {
            lock, client, from, ..
        } = lease;
        if lease.expires > self.history.tick(from) {
            self.all.push(lease);
            if self.holds(lock, client, from + 1) && (is_new || !self.holds(lock, client, from)) {
                self.begun.push((from, lock, client));
            }
        }
    }

    pub(super) fn release(
        &mut self,
        lock: LockId,
        server: ServerId,
        client: ClientId,
        at: Position,
    ) {
        let everywhere = self.is_replicated[usize::from(lock)];
        for lease in &mut self.all {
            if (lease.lock, lease.client) == (lock, client)
                && (everywhere || lease.server == server)
            {
                lease.released.get_or_insert(at);
            }
        }
    }

    /// Whether two servers keep the same leases: they are one server, or the lock is replicated.
    pub(super) fn are_shared(&self, lock: LockId, a: ServerId, b: ServerId) -> bool {
        a == b || self.is_replicated[usize::from(lock)]
    }

    pub(super) fn quorum(&self, lock: LockId) -> usize {
        self.history.program.locks[lock].quorum.max(1).into()
    }

    /// The leases of a client that run just before a position.
    pub(super) fn running(
        &self,
        lock: LockId,
        client: ClientId,
        at: Position,
    ) -> impl Iterator<Item = &Lease> {
        let tick = self.history.tick(at);
        self.all.iter().filter(move |it| {
            (it.lock, it.client) == (lock, client)
                && it.from < at
                && tick < it.expires
                && it.released.is_none_or(|end| at <= end)
        })
    }

    /// On how many servers a client has a lease just before a position.
    pub(super) fn servers(&self, lock: LockId, client: ClientId, at: Position) -> usize {
        let servers = self.running(lock, client, at).map(|it| it.server);
        servers.collect::<std::collections::BTreeSet<_>>().len()
    }

    /// Whether a client has running leases from a quorum just before a position. In a model without a `grant` variable, the
    /// client's belief counts instead.
    pub(super) fn holds(&self, lock: LockId, client: ClientId, at: Position) -> bool {
        if self.history.program.sharing.is_implicit() {
            self.history.believes(client, lock, at)
        } else {
            self.servers(lock, client, at) >= self.quorum(lock)
        }
    }

    /// The client's latest grant before a position, identified by where it began.
    pub(super) fn latest(&self, lock: LockId, client: ClientId, at: Position) -> Option<Position> {
        let latest = self
            .begun
            .iter()
            .rfind(|it| it.0 < at && (it.1, it.2) == (lock, client));
        latest.map(|it| it.0)
    }

    /// The client that a grant was made to.
    pub(super) fn grantee(&self, grant: Position) -> Option<ClientId> {
        self.begun.iter().find(|it| it.0 == grant).map(|it| it.2)
    }

    /// A client's latest lease at one server that runs just before a position.
    pub(super) fn lease(
        &self,
        lock: LockId,
        server: ServerId,
        client: ClientId,
        at: Position,
    ) -> Option<Claim> {
        let here = self
            .running(lock, client, at)
            .filter(|it| it.server == server);
        Some(self.history.claim(client, lock, here.last()?.from))
    }

    /// A client's grant, if it is live just before a position.
    pub(super) fn live(&self, lock: LockId, client: ClientId, at: Position) -> Option<Claim> {
        let began = self.latest(lock, client, at)?;
        self.holds(lock, client, at)
            .then(|| self.history.claim(client, lock, began))
    }

    /// Whether a quorum of servers could promise the lock to a client just before a position, without an overlap.
    pub(super) fn is_free(&self, lock: LockId, client: ClientId, at: Position) -> bool {
        let (history, program) = (self.history, self.history.program);
        let (new, known) = (history.claim(client, lock, at), &program.locks[lock]);
        let servers = if known.shared {
            1
        } else {
            program.services[known.service].servers
        };
        let is_free = |server: &ServerId| {
            let claim = |client, lock| {
                if program.sharing.is_implicit() {
                    history.belief(client, lock, at)
                } else {
                    self.lease(lock, *server, client, at)
                }
            };
            history.conflict(new, claim).is_none()
        };
        (0..servers).filter(is_free).count() >= self.quorum(lock)
    }

    /// The action at a position, with the grant under which it was issued.
    pub(super) fn action(
        &self,
        lock: LockId,
        client: ClientId,
        at: Position,
        grant: Option<Position>,
    ) -> Action {
        Action {
            grant: grant.and_then(|it| Some(self.history.claim(self.grantee(it)?, lock, it))),
            ..self.history.action(client, at)
        }
    }

    /// Finds a violation of `grant-overlap`: one server has two conflicting leases at the same time.
    pub(super) fn leases_overlap(&self) -> Option<Witness> {
        self.all.iter().filter(|new| !new.is_copy).find_map(|new| {
            let lease = |client, lock| self.lease(lock, new.server, client, new.from);
            let claim = self.history.claim(new.client, new.lock, new.from);
            self.history
                .conflict(claim, lease)
                .map(|it| Witness::GrantOverlap(new.server, it))
        })
    }

    /// Finds a violation of `double-grant`: clients that exclude each other have live grants at the same time.
    pub(super) fn quorums_overlap(&self) -> Option<Witness> {
        self.begun.iter().find_map(|&(at, lock, client)| {
            let new = self.history.claim(client, lock, at);
            self.history
                .conflict(new, |client, lock| self.live(lock, client, at + 1))
                .map(Witness::DoubleGrant)
        })
    }
}

/// Whether servers copy one another's promises. A release at one of them then ends all.
fn is_replicated(program: &Program, lock: LockId) -> bool {
    let field = |lock: LockId| program.locks[lock].name.split('[').next();
    program.reachable_lines().any(|line| {
            matches!(line, Instruction::Grant { place, joins: true, .. } if matches!(place.ty, Type::Grant(first) if field(first) == field(lock)))
        })
}
