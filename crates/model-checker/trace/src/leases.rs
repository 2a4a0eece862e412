//! Reconstructs the leases of a trace, as half-open intervals of absolute time, from the observations that the interpreter emits in
//! each step.
//!
//! A *promise* is one server's guarantee that a client has the lock until a certain time. An interval describes the promise, which can
//! outlast the server's own record of the lease, for example if the server restarts and forgets the lease.
//!
//! The *monitor* of `grant-overlap` is the code that checks this property during a search. It also decides here which releases end a
//! promise, so that traces agree with verdicts.
//!
//! Times are in *ticks*, the model's unit of time. In a *timed* model, which has real durations, a tick is a nanosecond.

use fencepost_language::program::{ClientId, LockId, Program, ServerId, Sharing};
use fencepost_semantics::interpreter::{ClearedBy, Observation, ObservedValue, Response};
use fencepost_semantics::property::{Monitors, Property};

use crate::frame::LeaseKey;
use crate::time;

/// One server's promise of a lock to a client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LeaseInterval {
    /// The lock.
    pub lock: LockId,
    /// The server that granted the lease, counted from 0.
    pub server: ServerId,
    /// The client to which the lease was granted.
    pub client: ClientId,
    /// The token in the server's reply, if any.
    pub token: Option<u16>,
    /// The tick of the grant.
    pub start: u64,
    /// The exclusive end; `None` if the lease never expires. Only its own client's release or a
    /// revocation shortens it.
    pub end: Option<u64>,
    /// The `end` that was promised when the lease was granted.
    pub at_first: Option<u64>,
    /// The `end` that was promised when the lease was granted, or last renewed.
    pub promised: Option<u64>,
    /// How the server ended the lease, if that happened within the trace.
    pub ended: Option<LeaseEnd>,
    /// Whether the server replicated an existing promise instead of making a new promise.
    pub is_copy: bool,
}

/// How a server ended a lease.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LeaseEnd {
    /// The lease expired.
    Expired,
    /// The server's clock expired the lease early, at this tick. The promise remains in force.
    TooEarly(u64),
    /// The lease's own client released it.
    Released,
    /// The service revoked the lease within its contract, as on session expiry.
    Revoked,
    /// Another client released it at this tick. The promise remains in force.
    FreedFor(ClientId, u64),
    /// A release sent before this lease was requested arrived at this tick. The promise remains in
    /// force.
    FreedLate(u64),
    /// The server granted the lock again at this tick. The promise remains in force.
    GrantedOver(ClientId, u64),
    /// The server lost the lease at this tick. The promise remains in force.
    Forgotten(u64),
}

/// The lease that an observation begins, renews or ends.
pub(crate) fn lease_of(seen: &Observation) -> Option<LeaseKey> {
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
        }
        | Observation::Expired {
            lock,
            server,
            client,
        }
        | Observation::Cleared {
            lock,
            server,
            client,
            ..
        }
        | Observation::GivenBack {
            lock,
            server,
            client,
            ..
        } => Some((lock, server, client)),
        _ => None,
    }
}

/// Whether an observation grants, renews or copies the lease.
pub(crate) fn grants(seen: &Observation, key: LeaseKey) -> bool {
    use Observation::{Granted, Joined};
    matches!(seen, Granted { .. } | Joined { .. }) && lease_of(seen) == Some(key)
}

impl LeaseInterval {
    pub(crate) fn key(&self) -> LeaseKey {
        (self.lock, self.server, self.client)
    }

    /// Whether the promise covers this tick.
    #[must_use]
    pub fn covers(&self, tick: u64) -> bool {
        self.start <= tick && self.end.is_none_or(|end| tick < end)
    }

    /// Whether both are for the same lock and server, and each starts before the other ends.
    #[must_use]
    pub fn overlaps(&self, other: &LeaseInterval) -> bool {
        let ends_after = |end: Option<u64>, start| end.is_none_or(|end| start < end);
        (self.lock, self.server) == (other.lock, other.server)
            && ends_after(other.end, self.start)
            && ends_after(self.end, other.start)
    }
}

/// Builds the list of leases while a trace is replayed.
#[derive(Debug)]
pub(super) struct LeaseTracker {
    sharing: Sharing,
    /// The monitor of `grant-overlap`, which decides which calls end a promise.
    ledger: Monitors,
    /// The state of `ledger`. For each promise, one slot is 1 while the promise is in force, and another slot has its remaining ticks.
    memory: Vec<u16>,
    /// The time of the last call of `end_promises`.
    checked_at: u64,
    pub(super) intervals: Vec<LeaseInterval>,
}

impl LeaseTracker {
    pub(super) fn of(program: &Program) -> LeaseTracker {
        let ledger = Monitors::new(program, [Property::GrantOverlap].into_iter().collect());
        LeaseTracker {
            memory: ledger.initial(),
            checked_at: 0,
            ledger,
            sharing: program.sharing.clone(),
            intervals: Vec::new(),
        }
    }

    /// Records the observations of one event.
    pub(super) fn record_all(&mut self, program: &Program, tick: u64, seen: &[Observation]) {
        if program.timing.is_some() && !seen.is_empty() {
            self.end_promises(tick);
        }
        let first = self.intervals.len();
        for observation in seen {
            self.record(program, tick, first, observation);
        }
    }

    /// Ends the expired promises in the monitor's state. A timed model has no tick events, so the monitor cannot count its promises
    /// down.
    fn end_promises(&mut self, now: u64) {
        for lease in self
            .intervals
            .iter()
            .filter(|it| it.covers(self.checked_at) && !it.covers(now))
        {
            if let Some((runs, Some(left))) =
                self.ledger.promise(lease.lock, lease.server, lease.client)
            {
                self.memory[usize::from(runs)] = 0;
                self.memory[usize::from(left)] = 0;
            }
        }
        self.checked_at = now;
    }

    /// Records one observation. `first` is the index of the first lease that was created by the current event. A successful reply can
    /// give its token only to a lease from that index on.
    fn record(&mut self, program: &Program, tick: u64, first: usize, observation: &Observation) {
        self.ledger.observe(&mut self.memory, observation);
        if let Some(key) = lease_of(observation) {
            self.change(program, tick, key, observation);
        } else if let Observation::Called {
            thread,
            service,
            server,
            answer: Response::Yes,
            values,
            ..
        } = observation
        {
            let client = program.client_of(*thread);
            let token = values.iter().find_map(|value| match value {
                // A counter that has never been incremented is not a token.
                ObservedValue::Counter(token @ 1..) => Some(*token),
                _ => None,
            });
            let lease = self.intervals[first..].iter_mut().rev().find(|lease| {
                (lease.server, lease.client) == (*server, client)
                    && program.locks[lease.lock].service == *service
            });
            if let Some(lease) = lease {
                lease.token = lease.token.or(token);
            }
        }
    }

    fn change(&mut self, program: &Program, tick: u64, key: LeaseKey, observation: &Observation) {
        match *observation {
            Observation::Granted { lease, .. } => {
                let end = lease.map(|ticks| tick + time::length(program, ticks));
                self.granted(tick, key, end);
            }
            Observation::Joined { .. } => self.joined(tick, key),
            Observation::Expired { .. } => {
                if let Some(outstanding) = self.outstanding(key) {
                    outstanding.ended = Some(if outstanding.covers(tick) {
                        LeaseEnd::TooEarly(tick)
                    } else {
                        LeaseEnd::Expired
                    });
                }
            }
            Observation::Cleared { by, .. } => self.cleared(tick, key, by),
            Observation::GivenBack { .. } => self.truncate(tick, key),
            _ => {}
        }
    }

    fn granted(&mut self, tick: u64, key: LeaseKey, end: Option<u64>) {
        let (lock, server, client) = key;
        if self.renewed(tick, key, end) {
            return;
        }
        if let Some(outstanding) = self.outstanding(key) {
            outstanding.ended = Some(LeaseEnd::GrantedOver(client, tick));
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

    /// Extends the client's unexpired lease at this server. Returns whether the client had such a lease.
    fn renewed(&mut self, tick: u64, key: LeaseKey, end: Option<u64>) -> bool {
        let renewed = self
            .intervals
            .iter_mut()
            .find(|lease| lease.key() == key && lease.covers(tick));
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

    /// Replicates the client's longest unexpired lease to a server. The copy replaces that server's current lease.
    fn joined(&mut self, tick: u64, key: LeaseKey) {
        let (lock, server, client) = key;
        let last = self.live(lock, client, tick);
        let last = last.max_by_key(|lease| (lease.end.is_none(), lease.end));
        let Some(last) = last.cloned() else {
            return;
        };
        if self.renewed(tick, key, last.end) {
            return;
        }
        if let Some(outstanding) = self.outstanding(key) {
            outstanding.ended = Some(LeaseEnd::Forgotten(tick));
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

    /// The client's leases on all servers whose promises cover this tick.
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

    /// The lease that the server currently records. A lock that several clients can share has a separate lease for each client.
    fn outstanding(&mut self, (lock, server, client): LeaseKey) -> Option<&mut LeaseInterval> {
        self.intervals
            .iter_mut()
            .rev()
            .filter(|lease| lease.client == client || !self.sharing.is_shared(lock))
            .find(|lease| (lease.lock, lease.server) == (lock, server))
            .filter(|lease| lease.ended.is_none())
    }

    /// Records that a server has removed a client's lease before the lease expired.
    fn cleared(&mut self, tick: u64, key: LeaseKey, by: ClearedBy) {
        let (_, _, client) = key;
        // If the monitor keeps the promise in force after the client's own release, that release was sent for an earlier lease.
        let runs_on = self.is_promised(key);
        if let Some(outstanding) = self.outstanding(key) {
            outstanding.ended = Some(match by {
                ClearedBy::Client(own) if own == client && runs_on => LeaseEnd::FreedLate(tick),
                ClearedBy::Client(own) if own == client => LeaseEnd::Released,
                ClearedBy::Client(other) => LeaseEnd::FreedFor(other, tick),
                ClearedBy::Contract => LeaseEnd::Revoked,
                ClearedBy::Nobody => LeaseEnd::Forgotten(tick),
            });
        }
        self.truncate(tick, key);
    }

    fn is_promised(&self, (lock, server, client): LeaseKey) -> bool {
        let place = self.ledger.promise(lock, server, client);
        place.is_some_and(|(runs, _)| self.memory[usize::from(runs)] == 1)
    }

    /// Ends the lease at `tick` if the monitor considers its promise over.
    fn truncate(&mut self, tick: u64, key: LeaseKey) {
        if self.is_promised(key) {
            return;
        }
        for lease in &mut self.intervals {
            if lease.key() == key && lease.covers(tick) {
                lease.end = Some(tick);
            }
        }
    }
}
