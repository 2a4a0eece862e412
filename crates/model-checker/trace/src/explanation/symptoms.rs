//! What an execution shows about the design. A report advises a repair only for a symptom that it has seen.
//!
//! A *symptom* is a known design defect, recognised from a counterexample. The *witness* is the evidence for the violation, and
//! the *facts* are the candidate sentences of its explanation. A *party* is a client that the violation involves, with the step in
//! which it has `lost` the lock, if any. A party `is_promised` if the violation is about the leases that the servers have given it,
//! and not about what it does. A counterexample to a liveness property ends in a *loop* that repeats forever.

use fencepost_language::program::{ClientId, Instruction, LockId, Ticks};
use fencepost_oracle::{Action, Contention, Witness};
use fencepost_semantics::interpreter::{ClearedBy, Observation};

use super::conditions::Test;
use super::context::Context;
use super::deadlock::Deadlock;
use super::facts::{Fact, Subject};
use super::parties::Party;
use super::tokens;
use crate::leases::lease_of;
use crate::rule::timers;

/// A defect that has one usual repair.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Symptom {
    /// The token of a later grant is not higher than the token of an earlier grant.
    UnorderedTokens,
    /// A client frees the lock before it sends its write.
    EarlyRelease,
    /// The store tests nothing before a write, and one of the writers has lost the lock.
    UncheckedWrite,
    /// A client writes although it has not obtained the lock.
    NoGrant,
    /// The store tests nothing before a read, and then accepts a write with a lower token.
    UncheckedRead,
    /// Nothing is tested when an effect is repeated.
    UncheckedEffect,
    /// The store accepts a write without checking that an earlier read is still current.
    WriteAfterOldRead,
    /// An effect happens before the decision that leads to it is committed.
    EffectAfterOldRead,
    /// A server grants a lock that it records as held.
    ReplacedLease,
    /// A restart makes a server forget a grant.
    ForgottenGrant,
    /// A restart makes a server forget a grant that would have expired.
    ForgottenLease,
    /// A lease expires early on a wrong clock.
    EarlyExpiry,
    /// Two clients have a quorum, and neither has lost a lease.
    DisjointQuorums,
    /// A call releases a grant other than the caller's own.
    ForeignRelease,
    /// A holder is paused until its lease has expired, and the model has no data to fence.
    LongPause,
    /// A holder outlasts its lease, without a pause or a wrong clock.
    LongHold,
    /// A holder without a quorum never stops, although the lock has leases.
    EndlessHold,
    /// A grant that never ends has no expiry.
    NoExpiry,
    /// A grant that never ends is renewed again and again.
    EndlessRenewal,
    /// Each client of a cycle waits for a lock that the next one holds.
    Deadlock,
    /// The clients of that cycle take the locks in different orders.
    OppositeOrder,
    /// Attempts keep splitting the servers.
    SplitVote,
    /// A client polls, and others always come first.
    Polling,
}

/// A deadlock has no other symptom. Its grants never end or outlast their leases, but an expiry or a fence does not remove it.
pub(super) fn of_deadlock(context: &Context<'_>, deadlock: &Deadlock) -> Vec<Symptom> {
    let order = (deadlock.is_about_order(context.program)).then_some(Symptom::OppositeOrder);
    [Symptom::Deadlock].into_iter().chain(order).collect()
}

/// The symptoms that a counterexample shows. `facts` are the candidate sentences for the explanation of the witness.
pub(super) fn of(
    context: &Context<'_>,
    witness: &Witness,
    parties: &[Party],
    facts: &[Fact],
) -> Vec<Symptom> {
    let mut symptoms = Vec::new();
    if shows(facts, Subject::SameToken) {
        symptoms.push(Symptom::UnorderedTokens);
    }
    let has_loss = parties.iter().any(|party| party.lost.is_some());
    symptoms.extend(match witness {
        Witness::TokenOrder(_) => Some(Symptom::UnorderedTokens),
        Witness::StaleOverwrite(..)
        | Witness::UnlockedWrite(..)
        | Witness::LostUpdate(_)
        | Witness::StaleDecision(_, None)
            if parties.iter().any(|party| releases_early(context, party)) =>
        {
            Some(Symptom::EarlyRelease)
        }
        Witness::UnlockedWrite(..) if !has_loss => Some(Symptom::NoGrant),
        Witness::LostUpdate(_) if shows(facts, Subject::NoGrant) => Some(Symptom::NoGrant),
        Witness::StaleOverwrite(_, [_, write]) | Witness::UnlockedWrite(_, write) => {
            (has_loss && is_unchecked(context, write)).then_some(Symptom::UncheckedWrite)
        }
        Witness::LostUpdate(outdated) if has_loss => {
            if is_unchecked(context, &outdated.used) {
                Some(Symptom::UncheckedWrite)
            } else {
                tokens::overtaken_read(context, outdated)
                    .filter(|read| is_unchecked(context, read))
                    .map(|_| Symptom::UncheckedRead)
            }
        }
        Witness::StaleDecision(_, None) => Some(Symptom::WriteAfterOldRead),
        Witness::StaleDecision(_, Some(_)) => Some(Symptom::EffectAfterOldRead),
        Witness::DuplicateEffect(_, [_, second]) => Test::of_request(context, second.step)
            .is_none()
            .then_some(Symptom::UncheckedEffect),
        Witness::DoubleGrant(_) if !has_loss => Some(Symptom::DisjointQuorums),
        Witness::GrantOverlap(..) | Witness::DoubleGrant(_) | Witness::BeliefOverlap(_) => parties
            .iter()
            .find_map(|party| of_loss(context, party, facts)),
        Witness::ForeignRelease(call, _) | Witness::RivalRelease(_, call, _) => {
            let is_cleared = |seen: &Observation| matches!(seen, Observation::Cleared { .. });
            let is_granted = |seen: &Observation| matches!(seen, Observation::Granted { .. });
            let step = &context.trace.steps[call.step];
            (step.observes(is_cleared) && !step.observes(is_granted))
                .then_some(Symptom::ForeignRelease)
        }
        Witness::BeliefWithoutEnd(claim) => {
            has_leases(context, claim.lock).then_some(Symptom::EndlessHold)
        }
        _ if shows(facts, Subject::SplitVote) => Some(Symptom::SplitVote),
        Witness::LeakedLock(leak) if is_renewed_in_loop(context, leak) => {
            Some(Symptom::EndlessRenewal)
        }
        Witness::StuckLock(stuck) | Witness::LeakedLock(stuck) | Witness::NoWorkDone(stuck)
            if lacks_expiry(context, stuck) =>
        {
            Some(Symptom::NoExpiry)
        }
        Witness::NoWorkDone(stalled) => {
            let is_too_slow =
                expires_in_loop(context, stalled.lock) && !shows(facts, Subject::Pause);
            is_too_slow.then_some(Symptom::LongHold)
        }
        Witness::Starvation(starved) => {
            (starved.is_ever_free && starved.polls).then_some(Symptom::Polling)
        }
        _ => None,
    });
    let mut locks = parties.iter().filter_map(|party| party.lock);
    if symptoms.contains(&Symptom::ForgottenGrant) && locks.any(|lock| has_leases(context, lock)) {
        symptoms.push(Symptom::ForgottenLease);
    }
    symptoms
}

/// Whether time can end a grant: the trace has a grant with an expiry, or the service has a rule that waits for a timer.
fn has_leases(context: &Context<'_>, of: LockId) -> bool {
    let program = context.program;
    let service = &program.services[program.locks[of].service];
    let mut seen = context.trace.steps.iter().flat_map(|step| &step.seen);
    seen.any(
        |seen| matches!(*seen, Observation::Granted { lock, lease: Some(_), .. } if lock == of),
    ) || (service.acts.iter()).any(|rule| timers(&rule.condition).next().is_some())
}

/// Whether any fact is about this subject, such as a pause.
fn shows(facts: &[Fact], subject: Subject) -> bool {
    facts.iter().any(|fact| fact.is_about(subject))
}

/// Whether an operation executes the action at once, and tests nothing.
fn is_unchecked(context: &Context<'_>, action: &Action) -> bool {
    let operation = context.operation(action.step);
    operation.is_some_and(|operation| !operation.waits)
        && Test::of_request(context, action.step).is_none()
}

/// Whether a party frees the lock itself, and only then sends its write.
fn releases_early(context: &Context<'_>, party: &Party) -> bool {
    let is_own = |seen: &Observation| {
        matches!(*seen, Observation::Cleared { client, by, .. }
            if client == party.client && by == ClearedBy::Client(client))
    };
    (party.lost.zip(party.action)).is_some_and(|(lost, write)| {
        lost <= write.issued && context.trace.steps[lost].observes(is_own)
    })
}

/// Whether a client starts a timer, with which it may already try to stop in time.
fn starts_timer(context: &Context<'_>, client: ClientId) -> bool {
    let is_start = |line: &Instruction| matches!(line, Instruction::StartTimer(..));
    (0..context.slice.length).any(|position| {
        context.trace.steps[position].is_step_of(context.program, client)
            && context.last_run(position, is_start).is_some()
    })
}

/// The symptom that explains why a party of an overlap has lost its lease.
fn of_loss(context: &Context<'_>, party: &Party, facts: &[Fact]) -> Option<Symptom> {
    let (lock, step) = (party.lock?, &context.trace.steps[party.lost?]);
    let service = Some(context.program.locks[lock].service);
    let end = step.seen.iter().find(|seen| {
        lease_of(seen).is_some_and(|(of, _, client)| (of, client) == (lock, party.client))
    });
    match end {
        Some(Observation::Expired { .. }) => {
            if shows(facts, Subject::ClockJump) || shows(facts, Subject::ClockSkew) {
                party.is_promised.then_some(Symptom::EarlyExpiry)
            } else if party.is_promised {
                None
            } else if shows(facts, Subject::Pause) {
                let has_data = !context.program.data.is_empty();
                (!has_data).then_some(Symptom::LongPause)
            } else {
                (!starts_timer(context, party.client)).then_some(Symptom::LongHold)
            }
        }
        Some(Observation::Cleared { by, .. }) => {
            let has_restarted =
                shows(facts, Subject::Crash(service)) || shows(facts, Subject::Restart(service));
            (*by == ClearedBy::Nobody && has_restarted).then_some(Symptom::ForgottenGrant)
        }
        Some(_) => None,
        // Nothing has ended the lease, so a new grant has overwritten it.
        None => Test::of_request(context, party.lost?)
            .is_none()
            .then_some(Symptom::ReplacedLease),
    }
}

/// The observations of the loop.
fn in_loop<'a>(context: &Context<'a>) -> impl Iterator<Item = &'a Observation> {
    let steps = &context.trace.steps;
    let repeated = &steps[context.trace.loop_from.unwrap_or(steps.len())..];
    repeated.iter().flat_map(|step| &step.seen)
}

/// The duration of the lease, if the observation grants this lock to this client. `Some(None)` is a grant that never expires.
fn granted(seen: &Observation, of: LockId, to: ClientId) -> Option<Option<Ticks>> {
    match *seen {
        Observation::Granted {
            lock,
            client,
            lease,
            ..
        } if (lock, client) == (of, to) => Some(lease),
        _ => None,
    }
}

fn is_renewed_in_loop(context: &Context<'_>, leak: &Contention) -> bool {
    leak.holders.iter().any(|holder| {
        in_loop(context)
            .any(|seen| matches!(granted(seen, leak.lock, holder.client), Some(Some(_))))
    })
}

fn lacks_expiry(context: &Context<'_>, stuck: &Contention) -> bool {
    let program = context.program;
    let Some(lock) = program.locks.get(stuck.lock) else {
        return false;
    };
    // A rule can end a grant that has no expiry of its own, as with a session.
    let has_rules = !program.services[lock.service].acts.is_empty();
    !has_rules
        && stuck.holders.iter().any(|holder| {
            let seen = context.trace.steps.iter().flat_map(|step| &step.seen);
            let mut grants = seen.filter_map(|seen| granted(seen, stuck.lock, holder.client));
            matches!(grants.next_back(), Some(None))
        })
}

/// Whether the loop has both a rejected write and an expiry of this lock.
fn expires_in_loop(context: &Context<'_>, of: LockId) -> bool {
    let is_refused = |seen: &Observation| matches!(seen, Observation::WriteRefused(..));
    in_loop(context).any(is_refused)
        && in_loop(context)
            .any(|seen| matches!(*seen, Observation::Expired { lock, .. } if lock == of))
}
