//! The leases of a trace as intervals of absolute time.

use fencepost_language::program::{ClientId, LockId, Program, ServerId};
use fencepost_semantics::interpreter::{ClearedBy, Observation, ObservedValue, Response};
use fencepost_semantics::property::{Monitors, Property};

/// One lease that one server granted: a promise of the lock to a client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LeaseInterval {
    /// The lock that is promised.
    pub lock: LockId,
    /// The server that granted it, from 0.
    pub server: ServerId,
    /// The client it was granted to.
    pub client: ClientId,
    /// The token that the server answered with, if it did.
    pub token: Option<u16>,
    /// The tick of the grant.
    pub start: u64,
    /// The tick at which the promise is over: the lease is the half-open interval `[start, end)`.
    /// `None` if it has no end. Its own client's release or the contract of the service truncates it,
    /// and nothing else does.
    pub end: Option<u64>,
    /// The `end` that was promised when it was granted.
    pub at_first: Option<u64>,
    /// The `end` that was promised when it was granted, or last renewed.
    pub promised: Option<u64>,
    /// What the server did to end it, if it did so within the trace.
    pub ended: Option<LeaseEnd>,
    /// Whether it is a copy: the server joined a promise that ran already, and made none of its own.
    pub is_copy: bool,
}

/// How a server ended a lease.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LeaseEnd {
    /// Its time was up.
    Expired,
    /// Its time was up by the server's clock, at this tick, and not in truth. The promise still counts.
    TooEarly(u64),
    /// Its own client gave it back.
    Released,
    /// The service ended it, as its contract says (a session has expired).
    Revoked,
    /// The server freed it because another client asked for it, at this tick. The promise still
    /// counts.
    FreedFor(ClientId, u64),
    /// The server freed it, at this tick, because of a call that its client had sent before it asked for
    /// this lease. The promise still counts.
    FreedLate(u64),
    /// The server granted the lock anew, at this tick, although the lease was out. The promise still
    /// counts.
    GrantedOver(ClientId, u64),
    /// The server forgot it at this tick. The promise still counts.
    Forgotten(u64),
}

impl LeaseInterval {
    /// Whether the promise covers this tick.
    #[must_use]
    pub fn covers(&self, tick: u64) -> bool {
        self.start <= tick && self.end.is_none_or(|end| tick < end)
    }

    /// Whether two leases are of one server and overlap, by the comparison of the study guide (5.5): each
    /// starts before the other ends.
    #[must_use]
    pub fn overlaps(&self, other: &LeaseInterval) -> bool {
        let ends_after = |end: Option<u64>, start| end.is_none_or(|end| start < end);
        (self.lock, self.server) == (other.lock, other.server)
            && ends_after(other.end, self.start)
            && ends_after(self.end, other.start)
    }
}

/// The leases that were granted so far.
#[derive(Debug)]
pub(super) struct Registry {
    /// For each thread, and each message, its client.
    clients: Vec<ClientId>,
    /// For each lock the number of the service that promises it.
    services: Vec<u8>,
    /// Who knows which calls end a promise, and what is remembered for that.
    ledger: Monitors,
    memory: Vec<u16>,
    pub(super) intervals: Vec<LeaseInterval>,
}

impl Registry {
    /// Before anything was granted.
    pub(super) fn of(program: &Program) -> Registry {
        let ledger = Monitors::new(program, [Property::GrantOverlap].into_iter().collect());
        Registry {
            memory: ledger.initial(),
            ledger,
            clients: (0..)
                .take(program.threads_and_letters())
                .map(|thread| program.client_of(thread))
                .collect(),
            services: program.locks.iter().map(|lock| lock.service).collect(),
            intervals: Vec::new(),
        }
    }

    /// Writes down what was observed in one event, of which the last observation was made at this
    /// tick.
    pub(super) fn note_all(&mut self, tick: u64, seen: &[Observation]) {
        let first = self.intervals.len();
        for observation in seen {
            self.note(tick, first, observation);
        }
    }

    fn note(&mut self, tick: u64, first: usize, observation: &Observation) {
        self.ledger.observe(&mut self.memory, observation);
        match observation {
            Observation::Granted {
                lock,
                server,
                client,
                lease,
                ..
            } => {
                let end = lease.map(|ticks| tick + u64::from(ticks));
                self.granted(tick, *lock, *server, *client, end);
            }
            Observation::Joined {
                lock,
                server,
                client,
            } => self.joined(tick, *lock, *server, *client),
            Observation::Called {
                thread,
                service,
                server,
                answer: Response::Yes,
                values,
                ..
            } => {
                let client = self.clients[usize::from(*thread)];
                let token = values.iter().find_map(|value| match value {
                    ObservedValue::Counter(token) => Some(*token),
                    _ => None,
                });
                let services = &self.services;
                let lease = self.intervals[first..].iter_mut().rev().find(|lease| {
                    (lease.server, lease.client) == (*server, client)
                        && services[usize::from(lease.lock)] == *service
                });
                if let Some(lease) = lease {
                    lease.token = lease.token.or(token);
                }
            }
            Observation::Expired { lock, server, .. } => {
                if let Some(out) = self.out(*lock, *server) {
                    out.ended = Some(match out.covers(tick) {
                        true => LeaseEnd::TooEarly(tick),
                        false => LeaseEnd::Expired,
                    });
                }
            }
            Observation::Cleared {
                lock,
                server,
                client,
                by,
                ..
            } => {
                self.cleared(tick, *lock, *server, *client, *by);
            }
            Observation::GivenBack {
                lock,
                server,
                client,
                ..
            } => {
                self.truncate(tick, *lock, *server, *client);
            }
            _ => {}
        }
    }

    fn granted(
        &mut self,
        tick: u64,
        lock: LockId,
        server: ServerId,
        client: ClientId,
        end: Option<u64>,
    ) {
        if self.renewed(tick, lock, server, client, end) {
            return;
        }
        if let Some(out) = self.out(lock, server) {
            out.ended = Some(LeaseEnd::GrantedOver(client, tick));
        }
        self.intervals.push(LeaseInterval {
            lock,
            server,
            client,
            token: None,
            start: tick,
            end,
            at_first: end,
            promised: end,
            ended: None,
            is_copy: false,
        });
    }

    /// Prolongs the lease that the server has promised to this client, if there is one.
    fn renewed(
        &mut self,
        tick: u64,
        lock: LockId,
        server: ServerId,
        client: ClientId,
        end: Option<u64>,
    ) -> bool {
        let renewed = self.intervals.iter_mut().find(|lease| {
            (lease.lock, lease.server, lease.client) == (lock, server, client) && lease.covers(tick)
        });
        let Some(lease) = renewed else {
            return false;
        };
        let later = match (lease.end, end) {
            (Some(old), Some(new)) => Some(old.max(new)),
            _ => None,
        };
        (lease.end, lease.promised, lease.ended) = (later, later, None);
        true
    }

    /// A server joins the promise of others that ends last, if there is one. Whom it had there before it forgets.
    fn joined(&mut self, tick: u64, lock: LockId, server: ServerId, client: ClientId) {
        let last = self.live(lock, client, tick);
        let last = last.max_by_key(|lease| (lease.end.is_none(), lease.end));
        let Some(last) = last.cloned() else {
            return;
        };
        if self.renewed(tick, lock, server, client, last.end) {
            return;
        }
        if let Some(out) = self.out(lock, server) {
            out.ended = Some(LeaseEnd::Forgotten(tick));
        }
        self.intervals.push(LeaseInterval {
            server,
            start: tick,
            at_first: last.end,
            promised: last.end,
            ended: None,
            is_copy: true,
            ..last
        });
    }

    /// The leases of this lock that the client has at this tick, one for each server.
    pub(super) fn live(
        &self,
        lock: LockId,
        client: ClientId,
        tick: u64,
    ) -> impl Iterator<Item = &LeaseInterval> {
        self.intervals
            .iter()
            .filter(move |lease| (lease.lock, lease.client) == (lock, client) && lease.covers(tick))
    }

    /// The lease that this server has out.
    fn out(&mut self, lock: LockId, server: ServerId) -> Option<&mut LeaseInterval> {
        self.intervals
            .iter_mut()
            .rev()
            .find(|lease| (lease.lock, lease.server) == (lock, server))
            .filter(|lease| lease.ended.is_none())
    }

    fn cleared(
        &mut self,
        tick: u64,
        lock: LockId,
        server: ServerId,
        client: ClientId,
        by: ClearedBy,
    ) {
        let runs_on = self.is_promised(lock, server, client);
        if let Some(out) = self.out(lock, server) {
            out.ended = Some(match by {
                ClearedBy::Client(own) if own == client && runs_on => LeaseEnd::FreedLate(tick),
                ClearedBy::Client(own) if own == client => LeaseEnd::Released,
                ClearedBy::Client(other) => LeaseEnd::FreedFor(other, tick),
                ClearedBy::Contract => LeaseEnd::Revoked,
                ClearedBy::Nobody => LeaseEnd::Forgotten(tick),
            });
        }
        self.truncate(tick, lock, server, client);
    }

    /// Whether the promise runs, as far as an onlooker is concerned.
    fn is_promised(&self, lock: LockId, server: ServerId, client: ClientId) -> bool {
        let place = self.ledger.promise(lock, server, client);
        place.is_some_and(|(runs, _)| self.memory[usize::from(runs)] == 1)
    }

    /// A lease is over if its promise does not run any more.
    fn truncate(&mut self, tick: u64, lock: LockId, server: ServerId, client: ClientId) {
        if self.is_promised(lock, server, client) {
            return;
        }
        for lease in &mut self.intervals {
            if (lease.lock, lease.server, lease.client) == (lock, server, client)
                && lease.covers(tick)
            {
                lease.end = Some(tick);
            }
        }
    }
}
