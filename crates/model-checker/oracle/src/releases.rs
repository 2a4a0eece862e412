//! Decides when a client violates `foreign-release` by releasing its own lease.
//!
//! The release can be *late*: meant for an earlier lease. Or one thread can release what another relies on. Threads of one
//! client that compete for the lock are *rivals*.
//!
//! A *position* is an index into the records of the execution. A *promise* is a grant or a renewal of a lease by one server. A
//! *link* is the connection from one sender to one server. A thread is *at work* while it is in the critical section, and it says
//! `under` to rely on a lock that another thread of its client has acquired.

use fencepost_language::program::{ClientId, LockId, ServerId, ThreadId};
use fencepost_semantics::interpreter::Observation;
use fencepost_semantics::interpreter::signal::{Agent, Signal};

use super::agents::Agents;
use super::history::{History, Position};
use super::leases::Leases;
use super::witness::Witness;

/// A server executes a client's release at position `at`. The `leases` are those up to then.
pub(super) struct Release<'a> {
    pub(super) history: &'a History<'a>,
    pub(super) leases: &'a Leases<'a>,
    pub(super) lock: LockId,
    pub(super) server: ServerId,
    pub(super) client: ClientId,
    pub(super) at: Position,
}

impl Release<'_> {
    /// Returns a violation if the released lease has not expired, and either belongs to a rival or has another thread at work under
    /// it.
    pub(super) fn harm_to_own_client(&self) -> Option<Witness> {
        let (history, lock, client, at) = (self.history, self.lock, self.client, self.at);
        let mut lease = self.leases.lease(lock, self.server, client, at)?;
        let action = history.action(client, at);
        if let Some(caller) = history.calling_rival(lock, at)
            && history.program.can_miss_grants(client, lock)
            && let Some(owner) = self.owner_other_than(caller)
        {
            lease.rival = Some(owner);
            return Some(Witness::RivalRelease(caller, action, lease));
        }
        let work = history.work_by(|it| Some(it) != history.issuer(at), client, lock, at)?;
        Some(Witness::ReleaseDuringWork(action, work))
    }

    /// A rival that has a better claim to the lease than the releasing thread. There are two cases:
    ///
    /// - The rival has obtained or used the lease, and the caller has done neither.
    /// - The rival has obtained the lease and still acts as holder, and the caller has not said `under`.
    fn owner_other_than(&self, caller: ThreadId) -> Option<ThreadId> {
        let (history, lock, at) = (self.history, self.lock, self.at);
        // What happened before this lease, or before a crash of the client, gives no claim.
        let start = self.lease_starts().next_back().max(self.last_clearing());
        let since = start.unwrap_or(0).max(history.last_boot(caller, at));
        let has_obtained = |thread| {
            let mut promises = self.promises().filter(|it| *it >= since);
            promises.any(|it| history.calling_rival(lock, it) == Some(thread))
        };
        let has_claim = |thread| {
            let uses = Signal::TakesGrant(Agent::Thread(thread), lock);
            let mut signals = history.signals().filter(|(it, _)| (since..at).contains(it));
            has_obtained(thread) || signals.any(|(_, signal)| *signal == uses)
        };
        let holds = |thread| history.role(thread, lock, at).since.is_some();
        let rivals = history.program.rivals(self.client, lock);
        rivals.filter(|it| *it != caller).find(|&rival| {
            has_claim(rival) && !has_claim(caller)
                || has_obtained(rival) && holds(rival) && !history.role(caller, lock, at).shares
        })
    }

    /// Whether the release was meant for an earlier lease than the one that it meets.
    pub(super) fn is_late(&self, agents: &Agents<'_>) -> bool {
        let (history, lock, client, at) = (self.history, self.lock, self.client, self.at);
        let (sender, sent) = (history.issuer(at), history.issued(at));
        let grant = sender.and_then(|it| agents.grant(it, lock, sent));
        let was_late_when_sent = grant.is_some()
            && grant < self.leases.latest(lock, client, sent)
            && !history.program.uses_lock_in_one_thread(client, lock);
        let mut begun_in_flight = self.lease_starts().filter(|it| *it > sent);
        let Some((message, newest)) = history.records[at].message.zip(begun_in_flight.next_back())
        else {
            return was_late_when_sent;
        };
        // A lease has begun while the release was in flight. If its request took the same link, their order decides.
        self.precedes_request(message, newest).unwrap_or_else(|| {
            // Otherwise the release is in time only if it was meant for no other lease, and cancels that request.
            was_late_when_sent
                || self.is_leased(sent)
                || begun_in_flight.any(|it| self.precedes_request(message, it).is_some())
                || !self.can_cancel_request(message, newest)
        })
    }

    /// Whether the request for a lease must be the sender's own, from the attempt that the release ends.
    fn can_cancel_request(&self, release: Position, lease: Position) -> bool {
        let (history, program) = (self.history, self.history.program);
        let (link, _) = history.route(release);
        let sender = link.map(|it| program.network.links[it].from.thread);
        let in_flight = history.issued(release)..lease;
        let mut meanwhile = history.seen().filter(|(at, _)| in_flight.contains(at));
        sender.is_none_or(|it| program.is_only_asker(it, self.lock))
            && !meanwhile.any(|(_, seen)| *seen == Observation::Wanted(self.client, self.lock))
    }

    /// Whether a release was sent before the request that began a lease. `None` unless both were on the same link then.
    fn precedes_request(&self, release: Position, lease: Position) -> Option<bool> {
        let history = self.history;
        let mut hops = std::iter::successors(Some(release), |it| history.records[*it].message);
        let (release_link, release_order) = history.route(hops.find(|it| *it < lease)?);
        let (request_link, request_order) = history.route(history.records[lease].message?);
        (release_link == request_link).then_some(release_order < request_order)
    }

    /// Whether a lease is of the released lock and client, on the same server or a replica of it.
    fn concerns(&self, lock: LockId, server: ServerId, client: ClientId) -> bool {
        (lock, client) == (self.lock, self.client)
            && self.leases.are_shared(lock, server, self.server)
    }

    fn is_leased(&self, at: Position) -> bool {
        let mut running = self.leases.running(self.lock, self.client, at);
        running.any(|it| self.concerns(it.lock, it.server, it.client))
    }

    /// Where the server has granted or renewed the client's lease, oldest first.
    fn promises(&self) -> impl DoubleEndedIterator<Item = Position> {
        let all = self.leases.all.iter();
        all.filter(|it| !it.is_copy && self.concerns(it.lock, it.server, it.client))
            .map(|it| it.from)
    }

    /// The positions of the promises that began a lease, as opposed to renewing it.
    fn lease_starts(&self) -> impl DoubleEndedIterator<Item = Position> {
        self.promises().filter(|it| !self.is_leased(*it))
    }

    /// Where the server last cleared a lease of the client, before this release.
    fn last_clearing(&self) -> Option<Position> {
        let mut earlier = self.history.seen().filter(|(at, _)| *at < self.at);
        let (at, _) = earlier.rfind(|(_, seen)| {
            matches!(**seen, Observation::Cleared { lock, server, client, .. } if self.concerns(lock, server, client))
        })?;
        Some(at)
    }
}
