//! The checks that let a violation happen, each with the assignment that decided it.
//!
//! A *check* is a test in the model's code, such as the comparison of a fencing token. Each result is a `Fact`, one sentence of the
//! explanation of a counterexample, and its `Rank` says what part it plays there. The *witness* names the steps that form the
//! violation, and a *party* is a client that is involved in it. The *slice* is the set of steps on which the violation depends. The
//! *library* is the built-in code of a storage.

use fencepost_language::program::Instruction;
use fencepost_oracle::{OutdatedUse, Witness};
use fencepost_semantics::interpreter::Response;

use super::conditions::Test;
use super::context::Context;
use super::facts::{Fact, Rank};
use super::parties::Party;

pub(super) fn facts(context: &Context<'_>, witness: &Witness, parties: &[Party]) -> Vec<Fact> {
    let Some(last) = context.slice.length.checked_sub(1) else {
        return Vec::new();
    };
    let mut facts: Vec<_> = parties
        .iter()
        .filter_map(|it| takeover(context, it, parties))
        .collect();
    let loser = parties.iter().find(|it| it.lost.is_some());
    let early_read = match witness {
        Witness::LostUpdate(it) | Witness::StaleRead(it) => outdated_read(context, it, &parties[0]),
        _ => None,
    };
    // Adds how the request at `position` was decided, and the last write since `since` to what its test reads.
    let mut passes = |position, since| {
        let write = Test::of_request(context, position).and_then(|it| it.last_write(since));
        facts.extend(
            write
                .into_iter()
                .chain(decision(context, position, Rank::Background)),
        );
    };
    match witness {
        Witness::ForeignRelease(..) | Witness::RivalRelease(..) | Witness::FalseRejection(..) => {
            facts.extend(decision(context, last, Rank::Cause));
        }
        Witness::StaleOverwrite(..)
        | Witness::UnlockedWrite(..)
        | Witness::LostUpdate(_)
        | Witness::StaleDecision(_, None) => {
            // A write without the lock can make the holder lose an update, but it makes no other write stale.
            let writer = match witness {
                Witness::LostUpdate(_) | Witness::StaleDecision(..) => loser,
                _ => parties.first(),
            };
            match writer.and_then(|it| Some((it.until, it.lost?))) {
                Some((write, lost)) => passes(write, lost),
                None if early_read.is_some() || parties[0].lock.is_none() => {
                    passes(last, parties[0].acquired.unwrap_or(0));
                }
                None => {}
            }
        }
        Witness::DuplicateEffect(_, [first, second])
            if first.client == second.client || Test::of_request(context, last).is_some() =>
        {
            let effect = context.last_run(last, |it| matches!(it, Instruction::Effect(..)));
            if effect.map(|(code, _)| code) == context.operation(last).map(|it| it.code) {
                passes(last, first.step);
            }
        }
        Witness::GrantOverlap(..) | Witness::DoubleGrant(_) | Witness::BeliefOverlap(_)
            if loser.is_none() =>
        {
            if let Some(second) = parties.last().and_then(|it| it.acquired) {
                passes(second, parties[0].acquired.unwrap_or(0));
            }
            facts.extend(time_test(context, last));
        }
        Witness::UserProperty if context.trace.loop_from.is_none() => {
            facts.extend(time_test(context, last));
        }
        _ => {}
    }
    facts.extend(early_read);
    facts
}

/// Describes the check after which a client takes the lock from a party, or gets the lock when a delay after the loss is over.
fn takeover(context: &Context<'_>, party: &Party, all: &[Party]) -> Option<Fact> {
    let lost = party.lost.filter(|_| !context.has_storage())?;
    let is_foreign = context.trace.steps[lost].client(context.program) != Some(party.client);
    time_test(context, lost)
        .or_else(|| decision(context, lost, Rank::Reason).filter(|_| is_foreign))
        .or_else(|| {
            context.last_run(lost, |it| matches!(it, Instruction::StartTimer(..)))?;
            let next = all
                .iter()
                .filter_map(|it| it.acquired)
                .find(|it| lost < *it)?;
            let test = Test::of_time(context, next, context.operation(next)?.code)?;
            Some(Fact::new(Rank::Reason, next, answer(context, test)?))
        })
}

/// Describes how the operation that a step executes decides, or says that the operation has no test.
fn decision(context: &Context<'_>, position: usize, rank: Rank) -> Option<Fact> {
    // The library's other tests only keep track of jobs.
    let is_of_library = context.reaches_storage(position);
    let test = Test::of_request(context, position);
    let text = match test.filter(|test| test.can_refuse() || !is_of_library) {
        Some(test) => answer(context, test)?,
        None if context.operation(position)?.waits
            || !context.all_answer(position, Response::Yes) =>
        {
            return None;
        }
        None => format!("{} is executed without a check", context.actor(position)),
    };
    Some(Fact::new(rank, position, text).of_access(is_of_library))
}

/// Describes the response of an operation and the test before it. Returns `None` if the operation's servers disagree.
fn answer(context: &Context<'_>, test: Test<'_>) -> Option<String> {
    let result = match context.all_answer(test.position, Response::Yes) {
        true if test.can_refuse() => "passes",
        true => "tests",
        false if context.all_answer(test.position, Response::No) => "is rejected after",
        false => return None,
    };
    Some(format!(
        "{} {result} {}",
        context.actor(test.position),
        test.describe()?
    ))
}

/// The last test of a timer or time stamp that a client makes before a step or the request that it executes.
fn time_test(context: &Context<'_>, position: usize) -> Option<Fact> {
    let issued = context
        .executed(position)
        .first()
        .map_or(position, |it| context.issued(it));
    let client = context.trace.steps[issued].client(context.program)?;
    let mut earlier = context.slice.steps.range(..=issued).rev();
    earlier.find_map(|&position| {
        let step = &context.trace.steps[position];
        let &(code, _) = step
            .lines
            .first()
            .filter(|_| step.is_step_of(context.program, client))?;
        let test = Test::of_time(context, position, code)?.describe()?;
        let text = format!(
            "At {}, {} tests {test}",
            context.time(position),
            context.initiator(position)
        );
        // The test comes before what the step does.
        Some(Fact::new(Rank::Reason, position.saturating_sub(1), text).naming_times([position]))
    })
}

/// The read from which a party has an outdated version, if it precedes the grant or the conclusion does not name it.
fn outdated_read(context: &Context<'_>, outdated: &OutdatedUse, party: &Party) -> Option<Fact> {
    let read = context.used_read(party.client, outdated.used.issued)?;
    let is_last = context.last_read(party.client, outdated.used.issued) == Some(read);
    let reads = if is_last {
        "last reads"
    } else {
        "reads the value for its write"
    };
    let request = *context.executed(read).first()?;
    let acquired = party.acquired.filter(|it| read < *it);
    let when = match acquired {
        Some(acquired) => format!(
            "before {} acquires the lock at {}",
            context.name(party.client),
            context.time(acquired)
        ),
        None if outdated.basis.is_none() => format!("at {}", context.time(read)),
        None => return None,
    };
    let (reader, line) = (
        context.initiator(context.issued(request)),
        context.cite(context.call_site(request)),
    );
    let text = format!("{reader} {reads}{line} {when}");
    Some(
        Fact::new(Rank::Reason, read, text)
            .naming_times([acquired.unwrap_or(read)])
            .of_access(true),
    )
}
