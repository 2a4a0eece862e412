//! Explains a counterexample in which the lock fails, and suggests a repair: two leases overlap, two clients are in their critical
//! sections at the same time, or the fencing tokens do not increase.
//!
//! A *lease* is one server's promise to one client. A *tenure* is a period in which a client has leases from a quorum of the
//! servers. The *ledger* is the part of the final state that lists the leases. `Story::events` and `Story::tokens` yield the newest
//! item first.

use super::{Explanation, Occurrence, Story};
use crate::event::Kind;
use crate::semantics::ledger::Lease;
use crate::semantics::step::Input;

impl Story<'_> {
    /// Explains `grant-overlap` or `double-grant`. Either one server has given leases to two clients, or the quorums share no
    /// server.
    pub(super) fn overlap(&self) -> Option<Explanation> {
        let leases = &self.timeline.world.ledger.leases;
        let grant_of = |lease: &Lease| {
            self.events().find(|Occurrence { event, .. }| {
                event.kind.is_lease() && (event.actor, event.client) == (lease.server, lease.client)
            })
        };
        let grants = Vec::from_iter(leases.iter().filter_map(grant_of));
        let pairs = grants
            .iter()
            .flat_map(|new| grants.iter().map(move |old| (old, new)));
        let on_one_server = pairs.filter(|(old, new)| {
            old.event.actor == new.event.actor
                && old.event.client != new.event.client
                && old.index <= new.index
        });
        match on_one_server.max_by_key(|(_, new)| new.index) {
            Some((old, new)) => Some(self.second_lease(old, new)),
            None => Some(self.separate_quorums()),
        }
    }

    /// Explains why one server granted the lease `new` while its lease `old` was still running.
    fn second_lease(&self, old: &Occurrence, new: &Occurrence) -> Explanation {
        let server = new.event.actor;
        let [name, client, holder] =
            [server, new.event.client, old.event.client].map(|actor| &self.names[actor]);
        let between = self.timeline.history[..new.index]
            .iter()
            .skip(old.index + 1);
        let mut changes =
            between.filter(|record| record.made.actor == server && record.changes_state);
        let release = changes.clone().rfind(|record| {
            record
                .events
                .iter()
                .any(|event| event.kind == Kind::Release)
        });
        let is_renewal = matches!(new.event.kind, Kind::Renew(_));
        let mut causes = Vec::new();
        let repair = if self.restarts_after(server, old.index) {
            Some("After a restart, do not grant the lock until the earlier leases have ended")
        } else if let Some(record) = release {
            let owner = if record.predates_lease {
                "an earlier"
            } else {
                "another client's"
            };
            causes.push(format!(
                "{}, the release of {owner} lease",
                self.step(record)
            ));
            // A release may name its grant already, with a number that starts again after a restart.
            let has_restart = (0..self.names.len()).any(|actor| self.restarts_after(actor, 0));
            (!has_restart).then_some(
                "Send the id of the grant with each release, and ignore the release unless that \
                 grant still holds the lock",
            )
        } else if changes.clone().next().is_none() {
            Some(if is_renewal {
                "Reject a renewal while another client's lease is valid"
            } else {
                "Reject other clients while a lease is valid"
            })
        } else {
            let timeout = changes.rfind(|record| matches!(record.made.input, Input::Timeout(_)));
            causes.extend(timeout.map(|record| self.step(record)));
            None
        };
        let action = if is_renewal {
            format!("renews {client}'s lease")
        } else {
            format!("grants {client} a lease")
        };
        causes.push(format!(
            "{name} {action}{}, while {holder}'s lease is still valid",
            self.at(new.time)
        ));
        Explanation {
            causes,
            repair: repair.map(str::to_owned),
        }
    }

    fn separate_quorums(&self) -> Explanation {
        let settings = &self.timeline.plan.machine.settings;
        let holders = Vec::from_iter(self.timeline.world.ledger.holders(settings.quorum));
        let (holders, now) = (settings.list(&holders), self.at(self.timeline.now));
        Explanation {
            causes: vec![format!(
                "{holders} each have a quorum{now}, with no server in common"
            )],
            repair: Some("Require a majority of the servers, and set `quorum` to it".to_owned()),
        }
    }

    /// Explains `belief-overlap`, in which two clients are in their critical sections at the same time.
    pub(super) fn belief(&self) -> Option<Explanation> {
        // Finds the first `StartWork` of the client that no `EndWork` and no restart has followed.
        let start_of = |client| {
            let own = self
                .events()
                .filter(|seen| seen.event.client == client && seen.event.kind.is_work());
            own.take_while(|seen| {
                seen.event.kind == Kind::StartWork && !self.restarts_after(client, seen.index + 1)
            })
            .last()
        };
        let mut starts = Vec::from_iter(self.timeline.world.ledger.workers().filter_map(start_of));
        starts.sort_by_key(|start| start.index);
        let (first, second) = (starts.first()?, starts.last()?);
        let tenures = starts
            .iter()
            .filter_map(|start| self.tenure(start.event.client, usize::MAX));
        let mut causes = Vec::from_iter(tenures.filter_map(|tenure| self.loss(tenure)));
        let [earlier, later] = [first, second].map(|start| &self.names[start.event.client]);
        causes.push(format!(
            "{later} starts work{}, and {earlier} has not ended the work that it started{}",
            self.at(second.time),
            self.at(first.time)
        ));
        Some(Explanation {
            causes,
            repair: None,
        })
    }

    /// Explains `token-order`, by naming the last token that contradicts an earlier token.
    pub(super) fn token(&self) -> Option<Explanation> {
        let tokens = Vec::from_iter(self.tokens());
        let tenure = |seen: &Occurrence| {
            self.tenure(seen.event.client, seen.index)
                .map(|tenure| tenure.start)
        };
        let mut pairs = tokens
            .iter()
            .enumerate()
            .flat_map(|(position, new)| tokens[position + 1..].iter().map(move |old| (old, new)));
        // Two tokens conflict if different clients have the same token, or if the later tenure has the lower token.
        let conflict = pairs.clone().find(|((old, old_token), (new, new_token))| {
            if old_token == new_token {
                old.event.client != new.event.client
            } else {
                tenure(old).cmp(&tenure(new)) == new_token.cmp(old_token)
            }
        });
        let ((old, old_token), (new, new_token)) = conflict.or_else(|| pairs.next())?;
        let [first, second] = [old, new].map(|seen| &self.names[seen.event.client]);
        let outcome = if old_token == new_token {
            "two grants have the same token"
        } else {
            "the tokens do not increase with each grant"
        };
        let cause = format!(
            "{first} takes token {old_token}{}, and {second} token {new_token}{}, so {outcome}",
            self.at(old.time),
            self.at(new.time)
        );
        let grants = Vec::from_iter(self.events().filter(|seen| seen.event.kind.is_lease()));
        let is_reused = tokens.iter().any(|(earlier, token)| {
            (earlier.event.client, token) == (new.event.client, new_token)
                && tenure(earlier) != tenure(new)
        });
        let restart = grants.iter().find_map(|grant| {
            let mut later = self.timeline.history[grant.index..].iter();
            later.rfind(|record| {
                record.made.actor == grant.event.actor && record.made.input == Input::Restart
            })
        });
        let repair = if is_reused {
            // The client may have been sent a higher token.
            None
        } else if let Some(restart) = restart {
            (!restart.has_storage).then_some(
                "Make the tokens keep increasing after a restart: save each token before it is \
                 sent",
            )
        } else if grants
            .iter()
            .any(|grant| grant.event.actor != grants[0].event.actor)
        {
            Some(
                "Take all tokens from one counter, or store each token on a majority of the \
                 servers before it is used",
            )
        } else {
            (old_token == new_token)
                .then_some("Give each new holder a higher token than the previous holder")
        };
        Some(Explanation {
            causes: vec![cause],
            repair: repair.map(str::to_owned),
        })
    }
}
