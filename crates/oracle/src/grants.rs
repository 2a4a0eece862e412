//! Follows a history to find its leases and who acts under them, and checks releases and tokens.

use std::collections::BTreeMap;

use fencepost_language::program::{ClientId, LockId, ServerId};
use fencepost_semantics::interpreter::signal::{Agent, Signal};
use fencepost_semantics::interpreter::{ClearedBy, Observation};

use super::agents::Agents;
use super::history::{History, Position, What};
use super::leases::{Lease, Leases};
use super::witness::{Action, Claim, Witness};

/// Whom the `grant` fields name. A server may forget a lease that still runs.
type Fields = BTreeMap<(LockId, ServerId, Option<ClientId>), ClientId>;

pub(super) struct Grants<'a> {
    history: &'a History<'a>,
    pub(super) leases: Leases<'a>,
    /// A running lease is cleared by another client's call, or by a late one of its own.
    pub(super) foreign_release: Option<Witness>,
    pub(super) agents: Agents<'a>,
}

impl<'a> Grants<'a> {
    pub(super) fn of(history: &'a History<'a>) -> Grants<'a> {
        let mut grants = Grants {
            history,
            leases: Leases::new(history),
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
                .for_each(|lock| agents.follow(&grants.leases, lock, at));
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
                self.leases
                    .add(lease, !is_renewal && named == self.leases.quorum(lock));
            }
            Observation::Joined {
                lock,
                server,
                client,
            } => {
                fields.insert(field(lock, server, client), client);
                let expires = self
                    .leases
                    .running(lock, client, at)
                    .map(|it| it.expires)
                    .max()
                    .unwrap_or(0);
                self.leases.add(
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
                self.leases.begun.push((at, lock, client));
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
                    self.foreign_release =
                        self.rival_release(lock, server, client, at).or_else(|| {
                            self.leases.lease(lock, server, client, at)?;
                            let work = history.work_by(
                                |it| Some(it) != history.issuer(at),
                                client,
                                lock,
                                at,
                            )?;
                            Some(Witness::ReleaseDuringWork(history.action(client, at), work))
                        });
                }
                if is_own || by == ClearedBy::Contract {
                    self.leases.release(lock, server, client, at);
                } else if let ClearedBy::Client(by) = by
                    && let Some(lease) = self.leases.lease(lock, server, client, at)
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
                self.leases.release(lock, server, client, at);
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
        let lease = self.leases.lease(lock, server, client, at)?;
        let is_here = |l, s, c| (l, c) == (lock, client) && self.leases.are_shared(lock, s, server);
        let promises = || self.promises(lock, server, client);
        let began = promises().rfind(|at| !self.is_leased(lock, server, client, *at));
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

    /// Whether a release was meant for an earlier lease than the one that it meets.
    fn is_late(
        &self,
        agents: &Agents<'_>,
        lock: LockId,
        server: ServerId,
        client: ClientId,
        at: Position,
    ) -> bool {
        let (history, sent) = (self.history, self.history.issued(at));
        let grant = history
            .issuer(at)
            .and_then(|it| agents.grant(it, lock, sent));
        let is_under_older_grant = grant.is_some()
            && grant < self.leases.latest(lock, client, sent)
            && !history.program.uses_lock_in_one_thread(client, lock);
        let mut begun_in_flight = self
            .promises(lock, server, client)
            .filter(|it| *it > sent && !self.is_leased(lock, server, client, *it));
        let (Some(release), Some(newest)) =
            (history.records[at].message, begun_in_flight.next_back())
        else {
            return is_under_older_grant;
        };
        if let Some(precedes) = self.precedes_request(release, newest) {
            return precedes;
        }
        // The release and the request came by different links. The release is in time only if it cancels that request.
        let had_another_lease = is_under_older_grant
            || self.is_leased(lock, server, client, sent)
            || begun_in_flight.any(|it| self.precedes_request(release, it).is_some());
        let (link, _) = history.route(release);
        let sender = link.map(|it| history.program.network.links[it].from.thread);
        let has_another_asker = sender.is_some_and(|it| !history.program.is_only_asker(it, lock));
        let is_wanted_again = history.seen().any(|(at, seen)| {
            (sent..newest).contains(&at) && *seen == Observation::Wanted(client, lock)
        });
        had_another_lease || has_another_asker || is_wanted_again
    }

    /// Whether a release was sent before the request that began a lease. `None` unless both were on the same link then.
    fn precedes_request(&self, release: Position, lease: Position) -> Option<bool> {
        let history = self.history;
        let mut hops = std::iter::successors(Some(release), |it| history.records[*it].message);
        let (release_link, release_order) = history.route(hops.find(|it| *it < lease)?);
        let (request_link, request_order) = history.route(history.records[lease].message?);
        (release_link == request_link).then_some(release_order < request_order)
    }

    fn is_leased(&self, lock: LockId, server: ServerId, client: ClientId, at: Position) -> bool {
        let mut running = self.leases.running(lock, client, at);
        running.any(|it| self.leases.are_shared(lock, it.server, server))
    }

    /// Where a server has granted or renewed a client's lease, oldest first.
    fn promises(
        &self,
        lock: LockId,
        server: ServerId,
        client: ClientId,
    ) -> impl DoubleEndedIterator<Item = Position> {
        let all = self.leases.all.iter();
        all.filter(move |it| (it.lock, it.client) == (lock, client) && !it.is_copy)
            .filter(move |it| self.leases.are_shared(lock, it.server, server))
            .map(|it| it.from)
    }

    /// The grant under which the request that causes a record was issued.
    pub(super) fn under(&self, lock: LockId, at: Position) -> Option<Position> {
        self.agents
            .grant(self.history.issuer(at)?, lock, self.history.issued(at))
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
            let grant = self.leases.latest(lock, client, at);
            let earlier = || shown.iter().filter(|it| it.0 == lock);
            let is_first = grant.is_some() && earlier().all(|it| it.1 != grant);
            let hold = (self.leases.action(lock, client, at, grant), token);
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
