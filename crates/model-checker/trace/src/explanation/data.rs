//! Finds the assignments, races and unreplicated messages that explain a violation.
//!
//! Each function proposes *facts*, which are candidate sentences for the explanation. The *witness* is the evidence for the
//! violation, and a *party* is a client that the violation involves. The *slice* is the set of steps on which the violation depends.
//! A *position* is the index of a step. A *plain* variable is declared by the model's author, and is not a lease, a timer or
//! protected data. In a liveness counterexample, the *loop* is the final part of the trace, which repeats forever.

use std::cmp::Reverse;

use fencepost_language::program::{Machine, Type};
use fencepost_oracle::Witness;
use fencepost_semantics::interpreter::Response;
use fencepost_semantics::interpreter::journal::{Entry, Location, Scope};

use super::assignment::Assignment;
use super::context::Context;
use super::facts::{Fact, Rank, Subject};
use super::parties::Party;
use crate::calls::Stage;
use crate::changes;
use crate::narrate::grouped;
use crate::phrase::plain;
use crate::slice::{Race, is_plain};

/// Further assignments are rarely related to the violation.
const MAX_ORIGINS: usize = 2;

/// Returns the nearest assignments to the values that a property is about. For a property of a lock, only yes/no variables count:
/// the flags that a party sets before it loses the lock, and the flags that stay set in a loop.
pub(super) fn origins(context: &Context<'_>, witness: &Witness, parties: &[Party]) -> Vec<Fact> {
    let (trace, program) = (context.trace, context.program);
    let is_relevant = |(position, location): &&(usize, Location)| {
        let ty = changes::part(program, location).1;
        let is_state = matches!(location.scope, Scope::State(_));
        let is_last = |end| context.last_store(location, end) == Some(*position);
        is_plain(program, location)
            && match witness {
                Witness::StaleRead(_) => is_state && !matches!(ty, Type::Id | Type::Counter(_)),
                Witness::UserProperty => is_state && *ty != Type::Id,
                Witness::TokenOrder(_) => {
                    is_state
                        && trace.before(*position).holders != trace.steps[*position].after.holders
                        && matches!(ty, Type::Counter(_))
                }
                _ if *ty != Type::YesNo => false,
                _ if parties.is_empty() => is_state && is_last(context.slice.length),
                _ => {
                    !changes::is_of_service(location)
                        && parties.iter().any(|it| {
                            trace.steps[*position].client(program) == Some(it.client)
                                && it.acquired < Some(*position)
                                && it.lost.is_some_and(is_last)
                        })
                }
            }
    };
    let origins = context.slice.origins.iter().filter(is_relevant).cloned();
    grouped(origins)
        .into_iter()
        .filter_map(|(position, all)| {
            all.iter()
                .find_map(|it| Assignment::in_step(context, position, it))
        })
        .take(MAX_ORIGINS)
        .map(|it| it.fact(context, Rank::Background))
        .collect()
}

/// The last assignment to the variables of a user property's condition, if the violating step makes it.
pub(super) fn harmful_write(context: &Context<'_>, variables: &[Location]) -> Option<Fact> {
    let last = context.slice.length.checked_sub(1)?;
    let plain = variables.iter().filter(|it| is_plain(context.program, it));
    let write = plain
        .rev()
        .find_map(|it| Assignment::in_step(context, last, it))?;
    Some(
        write
            .fact(context, Rank::Reason)
            .about(Some(Subject::HarmfulWrite)),
    )
}

/// Describes the last check-then-act race: a client reads a value, and another write changes the value before the client acts.
pub(super) fn race(context: &Context<'_>, parties: &[Party]) -> Option<Fact> {
    let (trace, program) = (context.trace, context.program);
    let client = |position: usize| trace.steps[position].client(program);
    let changes = |it: &Entry| matches!(it, Entry::Store { location, .. } if changes::is_of_service(location));
    // A read counts as a check if its step does not write any variable of a service.
    let is_check = |race: &Race| !trace.journal(race.read).iter().any(changes);
    // After a loss, only the holder's checks count, and the reads of whoever takes the lock from it.
    let concerns = |race: &Race, party: &Party, lost: usize| {
        if client(race.read) == Some(party.client) {
            !party.is_promised
                && party.acquired < Some(race.read)
                && (race.read + 1..=race.write).contains(&lost)
                && is_check(race)
        } else {
            client(race.read) == client(lost) && race.write < lost
        }
    };
    let losses: Vec<_> = parties
        .iter()
        .filter_map(|it| Some((it, it.lost?)))
        .collect();
    let is_relevant = |race: &&Race| match (&losses[..], trace.loop_from) {
        // A missed wake-up: the writer takes no step in the loop.
        ([], Some(from)) => {
            is_plain(program, &race.location)
                && (from..context.slice.length)
                    .all(|it| client(it).is_none() || client(it) != client(race.write))
        }
        ([], None) if race.is_read_again && parties.iter().any(|it| it.is_promised) => false,
        ([], None) => is_check(race) || client(race.write).is_none(),
        _ => losses
            .iter()
            .any(|&(party, lost)| concerns(race, party, lost)),
    };
    let races = context.slice.races.iter().filter(is_relevant);
    let race = races.min_by_key(|it| (it.is_read_again, Reverse(it.read)))?;
    let (name, value) = Assignment::in_step(context, race.write, &race.location)?.binding(context);
    let text = format!(
        "{} reads `{name}` at {}, before {} sets it to {value}",
        context.accessor(race.read, &race.location),
        context.time(race.read),
        context.accessor(race.write, &race.location),
    );
    Some(
        Fact::new(Rank::Reason, race.read, text)
            .naming_times([race.read])
            .of_access(context.reaches_storage(race.read)),
    )
}

/// Describes the last message between servers that was rejected or has not arrived, if its receiver later serves a client.
pub(super) fn unreplicated(
    context: &Context<'_>,
    witness: &Witness,
    parties: &[Party],
) -> Option<Fact> {
    let program = context.program;
    // With a storage, the servers replicate only the lock, so a message cannot matter once the lock is lost.
    let losses = parties.iter().filter_map(|party| party.lost);
    let lost = losses.min().filter(|_| context.has_storage());
    let end = lost.unwrap_or(context.slice.length.saturating_sub(1));
    let sent = context
        .calls
        .iter()
        .filter(|it| it.call.stage == Stage::Sent && it.position < end);
    sent.rev().find_map(|sent| {
        let (service, server) = program.sent_by(sent.call.thread).server?;
        let receiver = (sent.call.service, sent.call.server);
        let is_asked = context.calls.iter().any(|later| {
            later.position > sent.position
                && program.sent_by(later.call.thread).server.is_none()
                && (later.call.service, later.call.server) == receiver
                && matches!(
                    later.call.stage,
                    Stage::Executed(Response::Yes | Response::No | Response::Later)
                )
        });
        // A user's property can read the receiver's state, and a loop can wait for it.
        let is_watched = *witness == Witness::UserProperty || context.trace.loop_from.is_some();
        (is_asked || is_watched).then_some(())?;
        let last = context.calls.iter().rfind(|it| it.id == sent.id)?;
        let fate = match last.call.stage {
            Stage::Sent => "has not arrived".to_owned(),
            Stage::Executed(Response::No) => {
                format!("is rejected{}", context.at(last.position))
            }
            _ => return None,
        };
        let text = format!(
            "The `{}` that {} sends to {}{} {fate}",
            plain(&sent.call.callee(program).name),
            context.machine(Machine::Server(service, server)),
            context.machine(Machine::Server(sent.call.service, sent.call.server)),
            context.at(sent.position)
        );
        Some(Fact::new(Rank::Reason, sent.position, text))
    })
}
