//! The tests that let a violation happen, and the writes that gave them their values or came too late.

use fencepost_language::program::{Instruction, Type};
use fencepost_oracle::{OutdatedUse, Witness};
use fencepost_semantics::interpreter::journal::{Entry, Location, Scope};
use fencepost_semantics::interpreter::{Event, Response};

use super::conditions::{client_test, grant_test, last_test, server_test, without_lease};
use super::context::Context;
use super::facts::{Fact, Rank};
use super::parties::Party;
use crate::calls::Stage;
use crate::narrate::grouped;
use crate::phrase::{self, plain};
use crate::slice::{Race, is_plain};
use crate::{changes, variables};

// Further races and assignments are rarely related to the violation.
const MAX_RACES: usize = 2;
const MAX_ORIGINS: usize = 3;

pub(super) fn facts(context: &Context<'_>, witness: &Witness, parties: &[Party]) -> Vec<Fact> {
    // The servers have done what the client asked, so their state explains nothing.
    if witness.claims().iter().any(|it| it.at_work.is_some()) {
        return Vec::new();
    }
    let has_loss = parties.iter().any(|it| it.lost.is_some());
    let mut facts = Vec::from_iter(unreplicated(context));
    let mut races = relevant_races(context, parties);
    if let Witness::TokenOrder(_) = witness {
        races.retain(|it| {
            matches!(
                changes::part(context.program, &it.location).1,
                Type::Counter(_)
            )
        });
    }
    facts.extend(races.iter().filter_map(|it| race(context, it, has_loss)));
    for party in parties {
        // A delay that the loss has started can be too short.
        let follows_loss = |acquired: &usize| {
            parties
                .iter()
                .filter_map(|it| it.lost)
                .any(|lost| lost < *acquired && starts_timer(context, lost))
        };
        facts.extend(
            party
                .acquired
                .filter(follows_loss)
                .and_then(|it| grant_test(context, it)),
        );
        let is_foreign =
            |it: &usize| context.trace.steps[*it].client(context.program) != Some(party.client);
        let taken = party.lost.filter(is_foreign);
        facts.extend(
            party
                .lost
                .and_then(|it| client_test(context, it, Rank::Reason)),
        );
        facts.extend(taken.and_then(|it| server_test(context, it, Rank::Reason)));
    }
    let last = context.slice.length.saturating_sub(1);
    match witness {
        Witness::ForeignRelease(..) | Witness::RivalRelease(..) | Witness::FalseRejection(..) => {
            facts.extend(server_test(context, last, Rank::Cause));
        }
        Witness::StaleOverwrite(..) | Witness::UnlockedWrite(..) => {
            facts.extend(server_test(context, last, Rank::Reason));
        }
        Witness::DuplicateEffect(..) => {
            let performs = context.executed(last).first().is_some_and(|it| {
                let code =
                    &context.program.codes[usize::from(it.call.callee(context.program).code)];
                code.lines
                    .iter()
                    .any(|it| matches!(it, Instruction::Effect(..)))
                    && (parties.iter().all(|it| it.client == parties[0].client)
                        || last_test(context, last).is_some())
            });
            facts.extend(server_test(context, last, Rank::Reason).filter(|_| performs));
        }
        Witness::LostUpdate(it) => {
            let is_unlocked = |it: &&Party| {
                it.lost
                    .and(it.lock)
                    .is_some_and(|lock| !context.trace.has_quorum(it.until, it.client, lock))
            };
            let write = parties
                .iter()
                .find(is_unlocked)
                .map(|it| it.until)
                .or(parties[0].lock.is_none().then_some(last));
            facts.extend(write.and_then(|it| server_test(context, it, Rank::Background)));
            facts.extend(outdated_read(context, it, &parties[0]));
        }
        Witness::StaleRead(it) => {
            facts.extend(outdated_read(context, it, &parties[0]));
        }
        Witness::UserProperty if context.trace.loop_from.is_none() && context.slice.length > 0 => {
            facts.extend(client_test(context, last, Rank::Background));
            facts.extend(last_refusal(context));
        }
        _ => {}
    }
    if !has_loss
        && matches!(
            witness,
            Witness::GrantOverlap(..) | Witness::DoubleGrant(_) | Witness::BeliefOverlap(_)
        )
    {
        let second_grant = parties.last().and_then(|it| it.acquired);
        facts.extend(server_test(
            context,
            second_grant.unwrap_or(last),
            Rank::Reason,
        ));
        facts.extend(client_test(context, last, Rank::Background));
    }
    let origins = context.slice.origins.iter().filter(|(position, location)| {
        let is_relevant = match has_loss && *witness != Witness::UserProperty {
            true => parties
                .iter()
                .any(|it| bears_on_loss(context, it, *position, location)),
            false => matches!(location.scope, Scope::State(_)),
        };
        is_relevant && races.iter().all(|it| it.write != *position)
    });
    let by_step = grouped(origins.map(|it| (it.0, &it.1))).into_iter();
    facts.extend(
        by_step
            .filter_map(|(position, all)| all.iter().find_map(|it| origin(context, position, it)))
            .take(MAX_ORIGINS),
    );
    facts
}

/// Whether a party sets a flag of its own before it loses the lock, or gets a token afterwards.
fn bears_on_loss(
    context: &Context<'_>,
    party: &Party,
    position: usize,
    location: &Location,
) -> bool {
    let is_own = context.trace.steps[position].client(context.program) == Some(party.client);
    is_own
        && party
            .lost
            .is_some_and(|lost| match changes::part(context.program, location).1 {
                _ if changes::is_of_service(location) => false,
                Type::YesNo => position < lost,
                Type::Counter(_) => lost < position,
                _ => false,
            })
}

/// The last races. After a loss, only a holder's checks count, and the reads of whoever takes the lock from it.
fn relevant_races<'a>(context: &'a Context<'_>, parties: &[Party]) -> Vec<&'a Race> {
    let client = |position: usize| context.trace.steps[position].client(context.program);
    let losses: Vec<_> = parties
        .iter()
        .filter_map(|it| Some((it, it.lost?)))
        .collect();
    let concerns =
        |race: &Race, party: &Party, lost: usize| match client(race.read) == Some(party.client) {
            true => {
                !party.is_promised
                    && party.acquired < Some(race.read)
                    && race.read < lost
                    && lost <= race.write
                    && changes_nothing(context, race.read)
            }
            false => client(race.read) == client(lost) && race.write < lost,
        };
    let races = context
        .slice
        .races
        .iter()
        .filter(|race| losses.is_empty() || losses.iter().any(|it| concerns(race, it.0, it.1)));
    let by_read = grouped(races.map(|it| (it.read, it))).into_iter();
    let mut races: Vec<_> = by_read.rev().map(|it| it.1[0]).collect();
    races.sort_by_key(|it| it.is_read_again);
    races.truncate(MAX_RACES);
    races
}

/// The last request in the slice that all its servers refuse.
fn last_refusal(context: &Context<'_>) -> Option<Fact> {
    let position = *context.slice.steps.iter().rfind(|it| {
        let requests = context.executed(**it);
        !requests.is_empty()
            && requests
                .iter()
                .all(|it| it.call.stage == Stage::Executed(Response::No))
    })?;
    let text = format!(
        "{} is refused at {} after {}",
        context.actor(position),
        context.time(position),
        last_test(context, position)?
    );
    Some(Fact::new(Rank::Background, position, text))
}

/// The last read of a party that uses an outdated version, if it precedes the grant or the conclusion does not name it.
fn outdated_read(context: &Context<'_>, outdated: &OutdatedUse, party: &Party) -> Option<Fact> {
    let read = context.last_read(party.client, outdated.used.issued)?;
    let text = format!(
        "{} at {} is {}'s last read",
        context.actor(read),
        context.time(read),
        context.name(party.client)
    );
    let text = match party.acquired.filter(|it| read < *it) {
        Some(_) => text + ", and comes before it acquires the lock",
        None if outdated.basis.is_none() => text,
        None => return None,
    };
    let rank = party.lost.map_or(Rank::Reason, |_| Rank::Background);
    Some(Fact::new(rank, read, text))
}

fn starts_timer(context: &Context<'_>, position: usize) -> bool {
    let mut lines = context.trace.steps[position].lines.iter();
    lines.any(|it| matches!(context.instruction(*it), Some(Instruction::StartTimer(..))))
}

fn changes_nothing(context: &Context<'_>, position: usize) -> bool {
    let changes = |it: &Entry| matches!(it, Entry::Store { location, .. } if changes::is_of_service(location));
    !context.trace.journal(position).iter().any(changes)
}

/// Who accesses a location in a step: an operation or rule for that of a service, and otherwise a thread.
fn accessor(context: &Context<'_>, position: usize, location: &Location) -> String {
    match changes::is_of_service(location) {
        true => context.actor(position),
        false => context.initiator(position),
    }
}

/// The name and new value of the part of a location that a step writes last.
fn stored(context: &Context<'_>, position: usize, target: &Location) -> Option<(String, String)> {
    let trace = context.trace;
    trace
        .journal(position)
        .iter()
        .rev()
        .find_map(|entry| match entry {
            Entry::Store { location, new, .. } if location.overlaps(target) => {
                let (name, ty) = changes::part(context.program, location);
                let value = variables::describe(trace, trace.before(position), ty, new, 0);
                Some((name, without_lease(ty, value)))
            }
            _ => None,
        })
}

fn race(context: &Context<'_>, race: &Race, has_loss: bool) -> Option<Fact> {
    let (name, new) = stored(context, race.write, &race.location)?;
    let text = format!(
        "{} reads `{name}` at {}, before {} sets it to {new}",
        accessor(context, race.read, &race.location),
        context.time(race.read),
        accessor(context, race.write, &race.location),
    );
    let rank = if race.is_read_again && !has_loss {
        Rank::Background
    } else {
        Rank::Reason
    };
    Some(Fact::new(rank, race.read, text))
}

/// The step that gave a variable its value.
fn origin(context: &Context<'_>, position: usize, location: &Location) -> Option<Fact> {
    match changes::part(context.program, location).1 {
        Type::Timer(_)
            if variables::is_declared(changes::declaration(context.program, location)) => {}
        ty if *ty != Type::Id && is_plain(context.program, location) => {}
        _ => return None,
    }
    let (name, value) = stored(context, position, location)?;
    let text = match context.trace.steps[position].event {
        Event::Begin { .. } => format!("`{name}` starts as {value}"),
        _ => format!(
            "{} sets `{name}` to {value} at {}",
            accessor(context, position, location),
            context.time(position)
        ),
    };
    Some(Fact::new(Rank::Detail, position, text))
}

/// The last message between servers that is refused or has not arrived.
fn unreplicated(context: &Context<'_>) -> Option<Fact> {
    let program = context.program;
    let sent = context
        .calls
        .iter()
        .filter(|it| it.call.stage == Stage::Sent && it.position + 1 < context.slice.length);
    sent.rev().find_map(|sent| {
        let (service, server) = program.sent_by(sent.call.thread).server?;
        let last = context.calls.iter().rfind(|it| it.id == sent.id)?;
        let fate = match last.call.stage {
            Stage::Sent => "has not arrived".to_owned(),
            Stage::Executed(Response::No) => {
                format!("is refused at {}", context.time(last.position))
            }
            _ => return None,
        };
        let text = format!(
            "The `{}` that {} sends to {} at {} {fate}",
            plain(&sent.call.callee(program).name),
            phrase::server(program, service, server),
            phrase::server(program, sent.call.service, sent.call.server),
            context.time(sent.position)
        );
        Some(Fact::new(Rank::Reason, sent.position, text))
    })
}
