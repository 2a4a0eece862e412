//! Writes the last sentence of a counterexample's explanation, which states why its events violate the property.
//!
//! - The *witness* is the evidence for the violation, as the independent replay of the counterexample (the *oracle*) has found it.
//! - A *claim* is a client's lease, grant or belief that it holds a lock, with the step in which it began. A *lease* comes from one
//!   server, and a *grant* is a quorum of leases. A *conflict* is a new claim together with the claims that it overlaps.
//! - An *action* is a write, a read, a call or an effect. It is `issued` in one step, and executed in the same or a later `step`.
//! - A *rival* is a thread that competes for the lock with other threads of its client, and is therefore named itself.
//! - In a model with a *storage*, the library supplies the clients' work, so the sentences avoid the names in that code.
//! - A counterexample to a liveness property ends in a *loop* that repeats forever.

use std::collections::BTreeMap;

use fencepost_language::program::{ClientId, Machine, ThreadId};
use fencepost_oracle::{Action, Claim, Conflict, Contention, OutdatedUse, Starvation, Witness};
use fencepost_semantics::interpreter::Observation;

use super::context::Context;
use super::work;
use crate::phrase::{self, listed, plain, prefixed};
use crate::{Step, time, variables};

/// Hints for a violation that may come from a mistake in the model. Each hint says what the author should write instead.
pub(super) fn notes(context: &Context<'_>, witness: &Witness) -> Vec<String> {
    match witness {
        Witness::GrantOverlap(_, it) | Witness::DoubleGrant(it) => context.shortened(it),
        Witness::LostUpdate(it) if it.has_no_basis => vec![
            "The client has not read anything, so its write counts as computed from the initial \
             value. If you did not intend that, mark the write as `blind`, or name the snapshot \
             that it is computed from with `from`."
                .to_owned(),
        ],
        Witness::StaleRead(it) if it.has_no_basis => vec![
            "The thread has read nothing, so it serves the initial value. If you did not intend \
             that, name a snapshot after `serve`."
                .to_owned(),
        ],
        _ => Vec::new(),
    }
}

/// The concluding sentence for a witness.
pub(super) fn of(context: &Context<'_>, witness: &Witness) -> String {
    let program = context.program;
    match witness {
        Witness::GrantOverlap(server, it) => {
            context.overlap(it, "lease")
                + &phrase::on_some(program, it.new.lock, &[*server])
                + &context.permits(it)
        }
        Witness::DoubleGrant(it) => context.overlap(it, "grant") + &context.permits(it),
        // The holders have different locks that exclude each other, so each holder is named with its lock.
        Witness::BeliefOverlap(it) if it.others[0].lock != it.new.lock => {
            let believes = |it: &Claim| {
                format!(
                    "{} believes that it holds {}",
                    context.party(it.client, it.rival),
                    phrase::lock(program, it.lock)
                )
            };
            let holders: Vec<_> = witness.claims().iter().map(believes).collect();
            format!(
                "{}Now {}{}",
                work::sentences(context, witness),
                listed(&holders),
                context.permits(it)
            )
        }
        Witness::BeliefOverlap(it) => {
            let since = |it: &Claim| {
                format!(
                    "{} since {}",
                    context.party(it.client, it.rival),
                    context.time(it.step)
                )
            };
            let holders: Vec<_> = witness.claims().iter().map(since).collect();
            format!(
                "{}Now {} {} believe that they hold {}: {}{}",
                work::sentences(context, witness),
                holders.len(),
                if witness.claims().iter().any(|it| it.rival.is_some()) {
                    "threads"
                } else {
                    "clients"
                },
                phrase::lock(program, it.new.lock),
                listed(&holders),
                context.permits(it)
            )
        }
        Witness::TokenOrder([(older, high), (newer, low)]) => format!(
            "{} uses token {low} {}, which is not higher than the token {high} that {} uses {}.",
            context.name(newer.client),
            context.under(newer, "newer "),
            context.name(older.client),
            context.under(older, "")
        ),
        Witness::ForeignRelease(call, lease) => {
            let (call, lease) = (context.action(call, "call"), context.claim(lease, "lease"));
            format!("{call} has ended {lease}, which was still valid.")
        }
        Witness::StaleOverwrite(data, [newer, stale]) => format!(
            "{}, under an older lease, overwrites {}'s write{}.",
            context.action(stale, "write"),
            context.author(newer),
            prefixed(" of ", &context.value_name(*data).unwrap_or_default())
        ),
        Witness::LostUpdate(it) => context.lost_update(it),
        Witness::StaleRead(it) => {
            let earlier = it.request_began.filter(|began| *began < it.used.step);
            let request =
                earlier.map(|began| format!(" The request began at {}.", context.time(began)));
            format!(
                "At {}, {} serves {}.{}",
                context.time(it.used.step),
                context.author(&it.used),
                context.version(it),
                request.unwrap_or_default(),
            )
        }
        Witness::DuplicateEffect(effect, both) => {
            let [first, second] =
                both.map(|it| format!("{} at {}", context.author(&it), context.time(it.step)));
            let effect = plain(&program.effects[usize::from(*effect)]);
            if context.has_storage() {
                return format!("The same job is done twice: by {first} and by {second}.");
            }
            format!(
                "The effect {effect} was performed twice for the same job: by {first} and by \
                 {second}."
            )
        }
        Witness::StaleDecision(it, effect) => context.stale_decision(it, *effect),
        Witness::FalseRejection(_, write) => {
            let (name, under) = (context.name(write.client), context.under(write, ""));
            format!(
                "{name}'s write {under} was not applied, although that grant is the newest and still valid."
            )
        }
        Witness::UnlockedWrite(data, write) => {
            let guard = program.data[*data].guard;
            let lock =
                guard.map_or_else(|| "the lock".to_owned(), |lock| phrase::lock(program, lock));
            let (write, name) = (context.action(write, "write"), context.name(write.client));
            format!("{write} was accepted while {name} did not hold {lock}.")
        }
        Witness::BeliefWithoutEnd(it) => {
            let (name, lock) = (context.name(it.client), phrase::lock(program, it.lock));
            format!(
                "{}{} {name} believes forever that it holds {lock}, although it does not have a \
                 quorum of valid leases.",
                work::sentences(context, witness),
                context.loop_start()
            )
        }
        Witness::ReleaseDuringWork(call, claim) => format!(
            "{} frees {} at {} while {}.",
            context.initiator(call.issued),
            phrase::lock(program, claim.lock),
            context.time(call.step),
            work::clause(context, claim).unwrap_or_default()
        ),
        Witness::RivalRelease(thread, call, lease) => format!(
            "{}'s call at {} has ended {}, which was still valid.",
            phrase::thread(program, *thread),
            context.time(call.issued),
            context.claim(lease, "lease")
        ),
        Witness::Diverged(_, [first, second]) => format!(
            "{} and {} were both acknowledged, but neither is based on the other, so the replicas have lost an update.",
            context.action(first, "write"),
            context.action(second, "write")
        ),
        Witness::FailingLeader(it) => format!(
            "{} {} keeps holding {}, but its calls to the data fail or hang forever.",
            context.loop_start(),
            context.name(it.client),
            phrase::lock(program, it.lock)
        ),
        Witness::FailingWrite(client, service, operation) => format!(
            "{} {} calls `{}` again and again, and that write always fails.",
            context.loop_start(),
            context.name(*client),
            plain(&program.services[*service].operations[usize::from(*operation)].name)
        ),
        Witness::LeakedLock(it) => format!(
            "{} {} keeps {} forever, although it is not a running leader that keeps it on \
             purpose.{}",
            context.loop_start(),
            context.name(it.holders[0].client),
            phrase::lock(program, it.lock),
            context.keepers(it)
        ),
        Witness::LeakedMinorities(it) => format!(
            "{} too few servers of {} are free to form a quorum. Clients that have stopped asking \
             for the lock still keep leases on the other servers.",
            context.loop_start(),
            phrase::lock(program, it.lock)
        ),
        Witness::UserProperty => "These steps decide the property.".to_string(),
        Witness::StuckLock(it) => context.contention(it, "nobody gets it again"),
        Witness::Starvation(it) => context.starvation(it),
        Witness::NoWorkDone(it) => context.contention(it, "no write is accepted"),
    }
}

impl Context<'_> {
    /// The name of the client that performs an action, or the name of its thread if the violation involves another thread of that client.
    fn author(&self, action: &Action) -> String {
        let own = self.trace.steps[action.issued].thread();
        let accesses = |it: &Observation| {
            matches!(
                it,
                Observation::Wrote { .. } | Observation::Effect { .. } | Observation::Sent { .. }
            )
        };
        let steps = self.slice.witness.iter().map(|it| &self.trace.steps[*it]);
        let mut threads = steps
            .filter(|it| it.observes(accesses))
            .filter_map(Step::thread);
        let has_sibling =
            threads.any(|it| Some(it) != own && self.program.client_of(it) == action.client);
        self.party(action.client, own.filter(|_| has_sibling))
    }

    fn party(&self, client: ClientId, rival: Option<ThreadId>) -> String {
        rival.map_or_else(|| self.name(client), |it| phrase::thread(self.program, it))
    }

    /// "A's lease from tick 0".
    fn claim(&self, claim: &Claim, noun: &str) -> String {
        let of = phrase::of_lock(self.program, claim.lock);
        format!(
            "{}'s {noun}{of} from {}",
            self.party(claim.client, claim.rival),
            self.time(claim.step)
        )
    }

    /// "A's write at tick 3".
    fn action(&self, action: &Action, noun: &str) -> String {
        format!(
            "{}'s {noun} at {}",
            self.author(action),
            self.time(action.step)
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

    /// A hint for each earlier lease of a conflict that a renewal has shortened, so that the server ended the lease before the time
    /// that it had first promised.
    fn shortened(&self, conflict: &Conflict) -> Vec<String> {
        let (trace, program) = (self.trace, self.program);
        let of_claim = |claim: &Claim| {
            // `ends` has the latest end that each server has promised. `shortened` has the step and the new end of the last
            // renewal, if that renewal ends earlier.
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
            let lock = &program.locks[claim.lock].name;
            Some(format!(
                "{}'s renewal at {} made its lease end at {}, but the lease still counts as valid \
                 until the time that the server first promised. If the holder means to give up \
                 the remaining time, write `revoke {}` before the assignment.",
                self.name(claim.client),
                self.time(position),
                time::instant(program, end),
                plain(lock.split_once('.').map_or(lock, |it| it.1)),
            ))
        };
        conflict.others.iter().filter_map(of_claim).collect()
    }

    /// The read from which an outdated version comes, if it is known.
    fn read(&self, outdated: &OutdatedUse) -> Option<Action> {
        let is_read = |it: &Observation| matches!(it, Observation::Read(..));
        outdated
            .basis
            .filter(|it| self.trace.steps[it.step].observes(is_read))
    }

    fn lost_update(&self, it: &OutdatedUse) -> String {
        let holds = |action: &Action| {
            let mut locks = self.program.locks.keys();
            locks.any(|lock| self.trace.has_quorum(action.step, action.client, lock))
        };
        match self.read(it).zip(it.missed.first()) {
            Some((read, missed))
                if self.has_storage()
                    && read.step < missed.step
                    && holds(&it.used)
                    && !holds(missed)
                    && missed.client != it.used.client =>
            {
                format!(
                    "{}, without the lock, arrives between the read at {} and the write of the \
                     holder {}, and is lost.",
                    self.action(missed, "write"),
                    self.time(read.step),
                    self.name(it.used.client),
                )
            }
            Some((read, missed)) if read.step < missed.step && read.client == it.used.client => {
                format!(
                    "{} reads{} at {}, does not see {}, and overwrites it.",
                    self.author(&it.used),
                    prefixed(" ", &self.value_name(it.data).unwrap_or_default()),
                    self.time(read.step),
                    self.action(missed, "write")
                )
            }
            _ => format!(
                "{} is based on {}, so that update is lost.",
                self.action(&it.used, "write"),
                self.version(it)
            ),
        }
    }

    fn stale_decision(&self, it: &OutdatedUse, effect: Option<u8>) -> String {
        let (reader, value) = (self.author(&it.used), phrase::value(self.program, it.data));
        let read = it.basis.map(|read| self.at(read.step)).unwrap_or_default();
        let action = effect.map_or("writes".to_owned(), |effect| {
            format!(
                "performs the effect {}",
                plain(&self.program.effects[usize::from(effect)])
            )
        });
        format!(
            "{reader} reads {value}{read}, and {} replaces that value. At {}, {reader} still \
             {action} based on the old value.",
            self.action(&it.missed[0], "write"),
            self.time(it.used.step),
        )
    }

    /// "a value read at tick 1 that does not include B's write at tick 3".
    fn version(&self, outdated: &OutdatedUse) -> String {
        // The witness names the first replica of a replicated value, whichever was used.
        let data = phrase::value(self.program, outdated.data);
        let version = match self.read(outdated) {
            Some(read) if self.program.data.len() == 1 => {
                format!("a value read at {}", self.time(read.step))
            }
            Some(read) => format!("a version of {data} read at {}", self.time(read.step)),
            None => format!("a version of {data}"),
        };
        match outdated.missed.first() {
            Some(write) => format!(
                "{version} that does not include {}",
                self.action(write, "write")
            ),
            None => format!("an outdated version of {data}"),
        }
    }

    /// Ends the sentence about a conflict with the declaration that it breaks, if that is a shared grant's.
    fn permits(&self, conflict: &Conflict) -> String {
        match self.program.sharing.permits(conflict.new.lock) {
            _ if conflict.others[0].lock != conflict.new.lock => {
                "; these locks exclude each other.".to_string()
            }
            1 => ".".to_string(),
            permits => format!("; there are only {permits} permits."),
        }
    }

    fn starvation(&self, starved: &Starvation) -> String {
        let (program, name) = (self.program, self.party(starved.client, starved.rival));
        let gets = |&(client, lock): &(ClientId, _)| {
            if lock == starved.lock {
                format!("{} gets it", self.name(client))
            } else {
                format!("{} gets {}", self.name(client), phrase::lock(program, lock))
            }
        };
        let winners: Vec<_> = starved.winners.iter().map(gets).collect();
        let detail = match (starved.is_ever_free, starved.polls) {
            (false, _) => format!("The lock is never free for {name}."),
            (true, false) => {
                format!("The lock is free sometimes, but {name} waits and does not ask again.")
            }
            (true, true) => {
                format!("The lock is free sometimes, but every attempt of {name} fails.")
            }
        };
        format!(
            "{} {name} never gets {}, while {} again and again. {detail}",
            self.loop_start(),
            phrase::lock(program, starved.lock),
            listed(&winners)
        )
    }

    fn loop_start(&self) -> String {
        let start = self
            .trace
            .loop_from
            .map_or(0, |from| self.trace.steps[from].tick);
        format!("From {} on,", time::instant(self.program, start))
    }

    fn contention(&self, contention: &Contention, result: &str) -> String {
        let program = self.program;
        let (waiters, lock) = (
            phrase::names(program, &contention.waiters),
            phrase::lock(program, contention.lock),
        );
        let want = if contention.waiters.len() == 1 {
            "wants"
        } else {
            "want"
        };
        format!(
            "{} {waiters} {want} {lock}, but {result}.{}",
            self.loop_start(),
            self.keepers(contention)
        )
    }

    /// A sentence for each grant that never ends. Each sentence begins with a space.
    fn keepers(&self, contention: &Contention) -> String {
        let (program, end) = (self.program, self.trace.before(self.trace.steps.len()));
        let mut text = String::new();
        for holder in &contention.holders {
            let client = &program.clients[holder.client];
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
