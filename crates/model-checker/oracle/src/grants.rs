//! Goes through a recorded execution, the *history*, to find its leases and who acts under them. Also checks `foreign-release` and
//! the order of fencing tokens.
//!
//! A *lease* is one server's promise of a lock to a client. A *grant* is a period in which a client has leases from a quorum, and
//! is identified by the position in the history at which it began. An *agent* is a thread of a client, or the client's handlers. A
//! release is *late* if it was meant for an earlier lease of the same client.

use std::collections::BTreeMap;

use fencepost_language::program::{ClientId, LockId, ServerId};
use fencepost_semantics::interpreter::{ClearedBy, Observation};

use super::agents::Agents;
use super::history::{History, Position, What};
use super::leases::{Lease, Leases};
use super::releases::Release;
use super::witness::{Action, Witness};

/// The client that each server's `grant` variable currently names. This is tracked apart from the leases, because a server may
/// forget a lease that has not expired. The key is the lock, the server and, for a lock that allows several holders, the client.
type Fields = BTreeMap<(LockId, ServerId, Option<ClientId>), ClientId>;

pub(super) struct Grants<'a> {
    history: &'a History<'a>,
    pub(super) leases: Leases<'a>,
    /// The first violation of `foreign-release`, such as an unexpired lease that is cleared by another client or by a late release.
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
            history
                .program
                .locks
                .keys()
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
        let lease_until = |lock, server, client, expires| Lease {
            lock,
            server,
            client,
            from: at,
            expires,
            released: None,
            is_copy: matches!(seen, Observation::Joined { .. }),
        };
        let release = |lock, server, client| Release {
            history,
            leases: &self.leases,
            lock,
            server,
            client,
            at,
        };
        match *seen {
            Observation::Granted {
                lock,
                server,
                client,
                lease,
                ..
            } => {
                // The client gets a new grant if this server did not name it yet, and is the server that completes its quorum.
                let is_renewal = fields.insert(field(lock, server, client), client) == Some(client);
                let named = fields
                    .iter()
                    .filter(|(key, to)| key.0 == lock && **to == client)
                    .count();
                let expires =
                    lease.map_or(u64::MAX, |ticks| history.tick(at) + history.duration(ticks));
                let lease = lease_until(lock, server, client, expires);
                self.leases
                    .add(lease, !is_renewal && named == self.leases.quorum(lock));
            }
            Observation::Joined {
                lock,
                server,
                client,
            } => {
                fields.insert(field(lock, server, client), client);
                let running = self.leases.running(lock, client, at);
                let expires = running.map(|it| it.expires).max().unwrap_or(0);
                let copy = lease_until(lock, server, client, expires);
                self.leases.add(copy, false);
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
                let release = release(lock, server, client);
                let is_own = by == ClearedBy::Client(client) && !release.is_late(agents);
                if is_own && self.foreign_release.is_none() {
                    self.foreign_release = release.harm_to_own_client();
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
            } if !release(lock, server, client).is_late(agents) => {
                self.leases.release(lock, server, client, at);
            }
            _ => {}
        }
    }

    /// The grant under which the request that causes a record was issued.
    pub(super) fn under(&self, lock: LockId, at: Position) -> Option<Position> {
        self.agents
            .grant(self.history.issuer(at)?, lock, self.history.issued(at))
    }

    /// Finds a violation of `token-order`: the first token of a grant is not higher than the first token of an earlier grant, or
    /// than any token that was shown before it under an earlier grant or without a grant. A client *shows* a token with `hold …
    /// with`.
    pub(super) fn tokens_out_of_order(&self) -> Option<Witness> {
        // Each entry has the lock, the grant, the `hold` with its token, and whether that was the first token of the grant.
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
            let conflict = earlier().find_map(|&(_, other, its, was_first)| {
                if other < grant {
                    (token <= its.1).then_some([its, hold])
                } else {
                    (was_first && its.1 <= token).then_some([hold, its])
                }
            });
            if is_first && let Some(holds) = conflict {
                return Some(Witness::TokenOrder(holds));
            }
            shown.push((lock, grant, hold, is_first));
        }
        None
    }
}
