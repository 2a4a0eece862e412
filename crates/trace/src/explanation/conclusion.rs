//! States why the events of a witness violate its property.

use std::collections::BTreeMap;

use fencepost_language::program::{ClientId, Machine, ThreadId};
use fencepost_oracle::{Action, Claim, Conflict, Contention, OutdatedUse, Starvation, Witness};
use fencepost_semantics::interpreter::Observation;

use crate::phrase::{self, listed, plain};
use crate::{Trace, time, variables};

pub(super) fn of(trace: &Trace, witness: &Witness) -> String {
    let (program, words) = (trace.program(), Words(trace));
    match witness {
        Witness::GrantOverlap(server, it) => {
            words.overlap(it, "lease")
                + &phrase::on_some(program, it.new.lock, &[*server])
                + &words.permits(it)
                + &words.shortened(it)
        }
        Witness::DoubleGrant(it) => {
            words.overlap(it, "grant") + &words.permits(it) + &words.shortened(it)
        }
        Witness::BeliefOverlap(it) if it.others[0].lock != it.new.lock => {
            let acts = |it: &Claim| {
                format!(
                    "{} acts as holder{}",
                    words.party(it.client, it.rival),
                    phrase::of_lock(program, it.lock)
                )
            };
            let holders: Vec<_> = witness.claims().iter().map(acts).collect();
            format!("Now {}{}", listed(&holders), words.permits(it))
        }
        Witness::BeliefOverlap(it) => {
            let since = |it: &Claim| {
                format!(
                    "{} since {}",
                    words.party(it.client, it.rival),
                    words.time(it.step)
                )
            };
            let holders: Vec<_> = witness.claims().iter().map(since).collect();
            format!(
                "Now {} {} act as holder of {}: {}{}",
                holders.len(),
                if witness.claims().iter().any(|it| it.rival.is_some()) {
                    "threads"
                } else {
                    "clients"
                },
                phrase::lock(program, it.new.lock),
                listed(&holders),
                words.permits(it)
            )
        }
        Witness::TokenOrder([(older, high), (newer, low)]) => format!(
            "{} uses token {low} {}, which is not higher than the token {high} that {} uses {}.",
            words.name(newer.client),
            words.under(newer, "newer "),
            words.name(older.client),
            words.under(older, "")
        ),
        Witness::ForeignRelease(call, lease) => {
            let (call, lease) = (words.action(call, "call"), words.claim(lease, "lease"));
            format!("{call} has ended {lease}, which was still valid.")
        }
        Witness::StaleOverwrite(_, [newer, stale]) => format!(
            "{}'s write {} has overwritten {}'s write {}.",
            words.name(stale.client),
            words.under(stale, ""),
            words.name(newer.client),
            words.under(newer, "newer ")
        ),
        Witness::LostUpdate(it) => {
            let (write, version) = (words.action(&it.used, "write"), words.version(it));
            let advice = if it.has_no_basis {
                " Nothing was read for it, so it starts from the initial value. If that is not meant, write `blind`, or `from` a snapshot."
            } else {
                ""
            };
            format!("{write} is based on {version}, so that update is lost.{advice}")
        }
        Witness::StaleRead(it) => format!(
            "{} has served {}.{}",
            words.name(it.used.client),
            words.version(it),
            if it.has_no_basis {
                " Its thread has read nothing, so that is the initial value. If that is not meant, `serve` a snapshot."
            } else {
                ""
            }
        ),
        Witness::DuplicateEffect(effect, both) => {
            let [first, second] =
                both.map(|it| format!("{} at {}", words.name(it.client), words.time(it.step)));
            let effect = plain(&program.effects[usize::from(*effect)]);
            format!(
                "The effect {effect} was performed twice for one job: by {first} and by {second}."
            )
        }
        Witness::FalseRejection(_, write) => {
            let (name, under) = (words.name(write.client), words.under(write, ""));
            format!(
                "{name}'s write {under} was not applied, although that grant is the newest and still valid."
            )
        }
        Witness::UnlockedWrite(_, write) => {
            let (write, name) = (words.action(write, "write"), words.name(write.client));
            format!("{write} was accepted while {name} had no valid grant.")
        }
        Witness::BeliefWithoutEnd(it) => {
            let (name, lock) = (words.name(it.client), phrase::lock(program, it.lock));
            format!(
                "{} {name} acts as holder of {lock} for ever, without a quorum of valid leases.",
                words.loop_start()
            )
        }
        Witness::RivalRelease(thread, call, lease) => format!(
            "{}'s call at {} has ended {}, which was still valid.",
            phrase::thread(program, *thread),
            words.time(call.issued),
            words.claim(lease, "lease")
        ),
        Witness::Diverged(_, [first, second]) => format!(
            "{} and {} were both acknowledged, but neither is based on the other, so the replicas have lost an update.",
            words.action(first, "write"),
            words.action(second, "write")
        ),
        Witness::FailingLeader(it) => format!(
            "{} {} stays holder of {}, but its writes fail or hang for ever.",
            words.loop_start(),
            words.name(it.client),
            phrase::lock(program, it.lock)
        ),
        Witness::LeakedLock(it) => format!(
            "{} {} keeps {} without being a healthy holder.{}",
            words.loop_start(),
            words.name(it.holders[0].client),
            phrase::lock(program, it.lock),
            words.keepers(it)
        ),
        Witness::LeakedMinorities(it) => format!(
            "{} no quorum of {} is free: clients that have no quorum and no longer ask keep too many servers.{}",
            words.loop_start(),
            phrase::lock(program, it.lock),
            words.keepers(it)
        ),
        Witness::UserProperty => "This decides the property.".to_string(),
        Witness::StuckLock(it) => words.contention(it, "nobody gets it again"),
        Witness::Starvation(it) => words.starvation(it),
        Witness::NoWorkDone(it) => words.contention(it, "no write is accepted"),
    }
}

struct Words<'a>(&'a Trace);

impl Words<'_> {
    fn name(&self, client: ClientId) -> String {
        phrase::name(self.0.program(), client)
    }

    fn party(&self, client: ClientId, rival: Option<ThreadId>) -> String {
        rival.map_or_else(
            || self.name(client),
            |it| phrase::thread(self.0.program(), it),
        )
    }

    fn time(&self, step: usize) -> String {
        time::instant(self.0.program(), self.0.steps[step].seen_at())
    }

    /// "A's lease from tick 0".
    fn claim(&self, claim: &Claim, noun: &str) -> String {
        let of = phrase::of_lock(self.0.program(), claim.lock);
        format!(
            "{}'s {noun}{of} from {}",
            self.party(claim.client, claim.rival),
            self.time(claim.step)
        )
    }

    /// "A's write at tick 3", "A's write sent at tick 2".
    fn action(&self, action: &Action, noun: &str) -> String {
        let sent = if action.issued == action.step {
            ""
        } else {
            " sent"
        };
        format!(
            "{}'s {noun}{sent} at {}",
            self.name(action.client),
            self.time(action.issued)
        )
    }

    fn under(&self, action: &Action, adjective: &str) -> String {
        match action.grant {
            Some(grant) => format!("under the {adjective}grant from {}", self.time(grant.step)),
            None => "without a grant".to_string(),
        }
    }

    fn overlap(&self, conflict: &Conflict, noun: &str) -> String {
        let others: Vec<_> = conflict
            .others
            .iter()
            .map(|it| self.claim(it, noun))
            .collect();
        let is = if others.len() == 1 { "is" } else { "are" };
        format!(
            "{} begins while {} {is} still valid",
            self.claim(&conflict.new, noun),
            listed(&others)
        )
    }

    /// Names the renewal after which a server ended an earlier lease of a conflict before its promise.
    fn shortened(&self, conflict: &Conflict) -> String {
        let (trace, program) = (self.0, self.0.program());
        let of_claim = |claim: &Claim| {
            let (mut ends, mut shortened) = (BTreeMap::new(), None);
            for (position, step) in trace
                .steps
                .iter()
                .enumerate()
                .take(conflict.new.step)
                .skip(claim.step)
            {
                for seen in &step.seen {
                    if let Observation::Granted {
                        client,
                        lock,
                        server,
                        lease,
                        ..
                    } = *seen
                        && (client, lock) == (claim.client, claim.lock)
                    {
                        let end =
                            lease.map_or(u64::MAX, |it| step.seen_at() + time::length(program, it));
                        let promised = ends.entry(server).or_insert(end);
                        *promised = end.max(*promised);
                        shortened = (end < *promised).then_some((position, end));
                    }
                }
            }
            let (position, end) =
                shortened.filter(|it| it.1 <= trace.steps[conflict.new.step].seen_at())?;
            let lock = &program.locks[usize::from(claim.lock)].name;
            Some(format!(
                " {}'s renewal at {} made its lease end at {}, but a renewal never shortens a promise. \
                 If the holder gives up the rest, write `revoke {}` before the assignment.",
                self.name(claim.client),
                self.time(position),
                time::instant(program, end),
                plain(lock.split_once('.').map_or(lock, |it| it.1)),
            ))
        };
        conflict.others.iter().filter_map(of_claim).collect()
    }

    /// "a version of the value that lacks B's write at tick 3".
    fn version(&self, outdated: &OutdatedUse) -> String {
        let data = phrase::data(self.0.program(), outdated.data);
        match outdated.missed.first() {
            Some(write) => format!(
                "a version of {data} that lacks {}",
                self.action(write, "write")
            ),
            None => format!("an outdated version of {data}"),
        }
    }

    /// Ends the sentence about a conflict with the declaration that it breaks, if that is a shared grant's.
    fn permits(&self, conflict: &Conflict) -> String {
        match self.0.program().sharing.permits(conflict.new.lock) {
            _ if conflict.others[0].lock != conflict.new.lock => {
                "; these locks exclude each other.".to_string()
            }
            1 => ".".to_string(),
            permits => format!("; there are only {permits} permits."),
        }
    }

    fn starvation(&self, starved: &Starvation) -> String {
        let (program, name) = (self.0.program(), self.party(starved.client, starved.rival));
        let gets = |&(client, lock): &(ClientId, _)| match lock == starved.lock {
            true => format!("{} gets it", self.name(client)),
            false => format!("{} gets {}", self.name(client), phrase::lock(program, lock)),
        };
        let winners: Vec<_> = starved.winners.iter().map(gets).collect();
        let detail = match (starved.is_ever_free, starved.polls) {
            (false, _) => format!("The lock is never free for {name}."),
            (true, false) => {
                format!("The lock is free at times, but {name} waits and does not ask again.")
            }
            (true, true) => {
                format!("The lock is free at times, but no attempt of {name} succeeds.")
            }
        };
        format!(
            "{} {name} asks for {} for ever and never gets it, while {} again and again. {detail}",
            self.loop_start(),
            phrase::lock(program, starved.lock),
            listed(&winners)
        )
    }

    fn loop_start(&self) -> String {
        let start = self.0.loop_from.map_or(0, |from| self.0.steps[from].tick);
        format!(
            "In the loop that starts at {},",
            time::instant(self.0.program(), start)
        )
    }

    fn contention(&self, contention: &Contention, result: &str) -> String {
        let program = self.0.program();
        let (waiters, lock) = (
            phrase::names(program, &contention.waiters),
            phrase::lock(program, contention.lock),
        );
        let ask = if contention.waiters.len() == 1 {
            "asks"
        } else {
            "ask"
        };
        format!(
            "{} {waiters} {ask} for {lock} for ever, and {result}.{}",
            self.loop_start(),
            self.keepers(contention)
        )
    }

    /// A sentence for each grant that never ends, after a space.
    fn keepers(&self, contention: &Contention) -> String {
        let (program, end) = (self.0.program(), self.0.before(self.0.steps.len()));
        let mut text = String::new();
        for holder in &contention.holders {
            let client = &program.clients[usize::from(holder.client)];
            let state = if !end.node.state.is_up(Machine::Node(client.node)) {
                Some("stays down")
            } else if end.is_paused(program, holder.client) {
                Some("stays paused")
            } else {
                client
                    .threads
                    .clone()
                    .all(|it| variables::is_stopped(end, it))
                    .then_some("has stopped")
            };
            let state = state.map(|it| format!(", and {} {it}", self.name(holder.client)));
            text += &format!(
                " {} never ends{}.",
                self.claim(
                    holder,
                    if program.sharing.is_implicit() {
                        "hold"
                    } else {
                        "grant"
                    }
                ),
                state.unwrap_or_default()
            );
        }
        text
    }
}
