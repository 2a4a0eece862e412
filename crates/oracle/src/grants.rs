//! Leases as intervals in absolute time, the sequence of grants, and the properties of the lock service.

use std::collections::BTreeMap;

use fencepost_language::program::{ClientId, Instruction, LockId, ServerId, Type};
use fencepost_semantics::interpreter::signal::{Agent, Signal};
use fencepost_semantics::interpreter::{ClearedBy, Observation};

use super::agents::Agents;
use super::history::{History, Position, What};
use super::witness::{Action, Claim, Witness};

/// One promise of one server. A renewal is another lease.
struct Lease {
    lock: LockId,
    server: ServerId,
    client: ClientId,
    from: Position,
    /// The first tick in which it does not run.
    expires: u64,
    released: Option<Position>,
    /// Whether it only copies the promise of another server.
    is_copy: bool,
}

/// Whom the `grant` fields name. A server may forget a lease that still runs.
type Fields = BTreeMap<(LockId, ServerId, Option<ClientId>), ClientId>;

pub(super) struct Grants<'a> {
    history: &'a History<'a>,
    leases: Vec<Lease>,
    /// Where a client gains a quorum, in order.
    pub(super) begun: Vec<(Position, LockId, ClientId)>,
    /// A running lease is cleared by another client's call, or by a late one of its own.
    pub(super) foreign_release: Option<Witness>,
    pub(super) agents: Agents<'a>,
}

impl<'a> Grants<'a> {
    pub(super) fn of(history: &'a History<'a>) -> Grants<'a> {
        let mut grants = Grants {
            history,
            leases: Vec::new(),
            begun: Vec::new(),
            foreign_release: None,
            agents: Agents::new(history),
        };
        let mut agents = Agents::new(history);
        let mut fields = Fields::new();
        for (at, record) in history.records.iter().enumerate() {
            if let What::Seen(seen) = record.what {
                grants.follow(&agents, &mut fields, at, seen);
            }
            (0..)
                .take(history.program.locks.len())
                .for_each(|lock| agents.follow(&grants, lock, at));
        }
        Grants { agents, ..grants }
    }

    fn follow(
        &mut self,
        agents: &Agents<'_>,
        fields: &mut Fields,
        at: Position,
        seen: &Observation,
    ) {
        let (history, sharing) = (self.history, &self.history.program.sharing);
        let field =
            |lock, server, client| (lock, server, sharing.is_shared(lock).then_some(client));
        match *seen {
            Observation::Granted {
                lock,
                server,
                client,
                lease,
                ..
            } => {
                let is_renewal = fields.insert(field(lock, server, client), client) == Some(client);
                let named = fields
                    .iter()
                    .filter(|(key, to)| key.0 == lock && **to == client)
                    .count();
                let expires =
                    lease.map_or(u64::MAX, |ticks| history.tick(at) + history.duration(ticks));
                let lease = Lease {
                    lock,
                    server,
                    client,
                    from: at,
                    expires,
                    released: None,
                    is_copy: false,
                };
                self.add(lease, !is_renewal && named == self.quorum(lock));
            }
            Observation::Joined {
                lock,
                server,
                client,
            } => {
                fields.insert(field(lock, server, client), client);
                let expires = self
                    .running(lock, client, at)
                    .map(|it| it.expires)
                    .max()
                    .unwrap_or(0);
                self.add(
                    Lease {
                        lock,
                        server,
                        client,
                        from: at,
                        expires,
                        released: None,
                        is_copy: true,
                    },
                    false,
                );
            }
            Observation::Held {
                client,
                lock,
                now: true,
                ..
            }
            | Observation::Believes {
                client,
                lock,
                now: true,
            } if sharing.is_implicit() && !history.believes(client, lock, at) => {
                self.begun.push((at, lock, client));
            }
            Observation::Expired {
                lock,
                server,
                client,
            } => {
                fields.remove(&field(lock, server, client));
            }
            Observation::Cleared {
                lock,
                server,
                client,
                by,
                ..
            } => {
                fields.remove(&field(lock, server, client));
                let is_own = by == ClearedBy::Client(client)
                    && !self.is_late(agents, lock, server, client, at);
                if is_own && self.foreign_release.is_none() {
                    self.foreign_release = self.rival_release(lock, server, client, at);
                }
                if is_own || by == ClearedBy::Contract {
                    self.release(lock, server, client, at);
                } else if let ClearedBy::Client(by) = by
                    && let Some(lease) = self.lease(lock, server, client, at)
                {
                    let witness = Witness::ForeignRelease(history.action(by, at), lease);
                    self.foreign_release.get_or_insert(witness);
                }
            }
            Observation::GivenBack {
                lock,
                server,
                client,
                ..
            } if !self.is_late(agents, lock, server, client, at) => {
                self.release(lock, server, client, at);
            }
            _ => {}
        }
    }

    /// A thread clears a promise that its rival has obtained or used, although it has done neither. Or that rival has
    /// obtained it, and still acts as holder.
    fn rival_release(
        &self,
        lock: LockId,
        server: ServerId,
        client: ClientId,
        at: Position,
    ) -> Option<Witness> {
        let (history, program) = (self.history, self.history.program);
        let caller = history
            .calling_rival(lock, at)
            .filter(|_| program.can_miss_grants(client, lock))?;
        let lease = self.lease(lock, server, client, at)?;
        let everywhere = self.is_replicated(lock);
        let is_here = |l, s, c| (l, c) == (lock, client) && (everywhere || s == server);
        let promises = || {
            self.leases
                .iter()
                .filter(|it| is_here(it.lock, it.server, it.client) && !it.is_copy)
                .map(|it| it.from)
        };
        let began = promises().rfind(|at| {
            !self
                .running(lock, client, *at)
                .any(|it| is_here(lock, it.server, client))
        });
        let cleared = history.seen().rfind(|it| it.0 < at && matches!(*it.1, Observation::Cleared { lock, server, client, .. } if is_here(lock, server, client)));
        let since = began
            .max(cleared.map(|it| it.0))
            .unwrap_or(0)
            .max(history.last_boot(caller, at));
        let has_obtained = |thread| {
            promises().any(|it| it >= since && history.calling_rival(lock, it) == Some(thread))
        };
        let has_part = |thread| {
            let takes = Signal::TakesGrant(Agent::Thread(thread), lock);
            has_obtained(thread)
                || history
                    .signals()
                    .any(|it| (since..at).contains(&it.0) && *it.1 == takes)
        };
        let role = |thread| history.role(thread, lock, at);
        let rival = program
            .rivals(client, lock)
            .filter(|it| *it != caller)
            .find(|it| {
                has_part(*it) && !has_part(caller)
                    || has_obtained(*it) && role(*it).since.is_some() && !role(caller).shares
            })?;
        Some(Witness::RivalRelease(
            caller,
            history.action(client, at),
            Claim {
                rival: Some(rival),
                ..lease
            },
        ))
    }

    fn add(&mut self, lease: Lease, is_new: bool) {
        let Lease {
            lock, client, from, ..
        } = lease;
        if lease.expires > self.history.tick(from) {
            self.leases.push(lease);
            if self.holds(lock, client, from + 1) && (is_new || !self.holds(lock, client, from)) {
                self.begun.push((from, lock, client));
            }
        }
    }

    fn release(&mut self, lock: LockId, server: ServerId, client: ClientId, at: Position) {
        let everywhere = self.is_replicated(lock);
        for lease in &mut self.leases {
            if (lease.lock, lease.client) == (lock, client)
                && (everywhere || lease.server == server)
            {
                lease.released.get_or_insert(at);
            }
        }
    }

    /// Whether servers copy one another's promises. A release at one of them then ends all.
    fn is_replicated(&self, lock: LockId) -> bool {
        let program = self.history.program;
        let field = |lock: LockId| program.locks[usize::from(lock)].name.split('[').next();
        program.reachable_lines().any(|line| {
            matches!(line, Instruction::Grant { place, joins: true, .. } if matches!(place.ty, Type::Grant(first) if field(first) == field(lock)))
        })
    }

    /// Whether a release was meant for an earlier lease: it precedes the acquiring request on their connection,
    /// or it came another way and does not cancel that request, or its thread was under an older grant.
    fn is_late(
        &self,
        agents: &Agents<'_>,
        lock: LockId,
        server: ServerId,
        client: ClientId,
        at: Position,
    ) -> bool {
        let history = self.history;
        let sent = history.issued(at);
        let under = history
            .issuer(at)
            .and_then(|it| agents.grant(it, lock, sent));
        let has_missed_grant = under.is_some()
            && under < self.latest(lock, client, sent)
            && !history.program.uses_lock_in_one_thread(client, lock);
        let Some(release) = history.records[at].message else {
            return has_missed_grant;
        };
        let everywhere = self.is_replicated(lock);
        let is_here = |it: &Lease| {
            (it.lock, it.client) == (lock, client) && (everywhere || it.server == server)
        };
        let is_leased = |at| self.running(lock, client, at).any(is_here);
        let links = &history.program.network.links;
        let sender = history.route(release).0.map(|it| links[it].from.thread);
        let can_cancel = sender.is_none_or(|it| history.program.is_only_asker(it, lock));
        let is_wanted_again = |until: Position| {
            history.seen().any(|it| {
                (sent..until).contains(&it.0) && *it.1 == Observation::Wanted(client, lock)
            })
        };
        let (mut means_a_lease, mut is_late) = (
            is_leased(sent) || has_missed_grant || !can_cancel,
            has_missed_grant,
        );
        for lease in self
            .leases
            .iter()
            .filter(|it| is_here(it) && !it.is_copy && it.from > sent && !is_leased(it.from))
        {
            let mut hops = std::iter::successors(Some(release), |it| history.records[*it].message);
            let (link, order) = history.route(hops.find(|hop| *hop < lease.from).unwrap_or(sent));
            let request = history.records[lease.from]
                .message
                .map(|it| history.route(it));
            match request.filter(|(other, _)| *other == link) {
                Some((_, request)) => (means_a_lease, is_late) = (true, order < request),
                None => is_late = means_a_lease || is_wanted_again(lease.from),
            }
        }
        is_late
    }

    fn quorum(&self, lock: LockId) -> usize {
        self.history.program.locks[usize::from(lock)]
            .quorum
            .max(1)
            .into()
    }

    /// The leases of a client that run just before a position.
    fn running(
        &self,
        lock: LockId,
        client: ClientId,
        at: Position,
    ) -> impl Iterator<Item = &Lease> {
        let tick = self.history.tick(at);
        self.leases.iter().filter(move |it| {
            (it.lock, it.client) == (lock, client)
                && it.from < at
                && tick < it.expires
                && it.released.is_none_or(|end| at <= end)
        })
    }

    /// On how many servers a client has a lease just before a position.
    fn servers(&self, lock: LockId, client: ClientId, at: Position) -> usize {
        let servers = self.running(lock, client, at).map(|it| it.server);
        servers.collect::<std::collections::BTreeSet<_>>().len()
    }

    /// Whether a client has a live quorum just before a position. Without a `grant`, its belief stands for one.
    pub(super) fn holds(&self, lock: LockId, client: ClientId, at: Position) -> bool {
        match self.history.program.sharing.is_implicit() {
            true => self.history.believes(client, lock, at),
            false => self.servers(lock, client, at) >= self.quorum(lock),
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

    /// The grant under which the request that causes a record was issued.
    pub(super) fn under(&self, lock: LockId, at: Position) -> Option<Position> {
        self.agents
            .grant(self.history.issuer(at)?, lock, self.history.issued(at))
    }

    /// The client that a grant was made to.
    pub(super) fn grantee(&self, grant: Position) -> Option<ClientId> {
        self.begun.iter().find(|it| it.0 == grant).map(|it| it.2)
    }

    /// A client's latest lease at one server that runs just before a position.
    fn lease(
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
        let (new, known) = (
            history.claim(client, lock, at),
            &program.locks[usize::from(lock)],
        );
        let servers = if known.shared {
            1
        } else {
            program.services[usize::from(known.service)].servers
        };
        let is_free = |server: &ServerId| {
            let claim = |client, lock| match program.sharing.is_implicit() {
                true => history.belief(client, lock, at),
                false => self.lease(lock, *server, client, at),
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

    /// Conflicting leases of one server overlap.
    pub(super) fn leases_overlap(&self) -> Option<Witness> {
        self.leases
            .iter()
            .filter(|new| !new.is_copy)
            .find_map(|new| {
                let lease = |client, lock| self.lease(lock, new.server, client, new.from);
                let claim = self.history.claim(new.client, new.lock, new.from);
                self.history
                    .conflict(claim, lease)
                    .map(|it| Witness::GrantOverlap(new.server, it))
            })
    }

    /// Clients that exclude each other hold a live quorum at the same instant.
    pub(super) fn quorums_overlap(&self) -> Option<Witness> {
        self.begun.iter().find_map(|&(at, lock, client)| {
            let new = self.history.claim(client, lock, at);
            self.history
                .conflict(new, |client, lock| self.live(lock, client, at + 1))
                .map(Witness::DoubleGrant)
        })
    }

    /// The first token of a grant is not higher than the first token of an earlier grant, or than any token shown
    /// before it under an earlier grant or under none.
    pub(super) fn tokens_out_of_order(&self) -> Option<Witness> {
        let mut shown: Vec<(_, _, (Action, u16), _)> = Vec::new();
        for (at, seen) in self.history.seen() {
            let Observation::Held {
                client,
                lock,
                token: Some(token),
                ..
            } = *seen
            else {
                continue;
            };
            let grant = self.latest(lock, client, at);
            let earlier = || shown.iter().filter(|it| it.0 == lock);
            let is_first = grant.is_some() && earlier().all(|it| it.1 != grant);
            let hold = (self.action(lock, client, at, grant), token);
            let conflict = earlier().find_map(|&(_, other, its, was_first)| match other < grant {
                true => (token <= its.1).then_some([its, hold]),
                false => (was_first && its.1 <= token).then_some([hold, its]),
            });
            if is_first && let Some(holds) = conflict {
                return Some(Witness::TokenOrder(holds));
            }
            shown.push((lock, grant, hold, is_first));
        }
        None
    }
}
