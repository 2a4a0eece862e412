//! Describes the faults of a counterexample, such as pauses, crashes, lost messages and wrong clocks, for its explanation.
//!
//! The *explanation* is the paragraph that states the cause of the counterexample, and a *fact* is a candidate sentence for it. Faults
//! with the same description share one fact, such as "A restarts 3 times". The *rank* of a fact is its priority when there is not room
//! for all facts, and its *subject* is the kind of fault that it is about.
//!
//! A *position* is the index of a step of the trace, and a *party* is a client that the violation involves. In a model with
//! a *storage*, the library supplies the clients' work, so the sentences avoid the names in that code.

use fencepost_language::program::clocks::Rate;
use fencepost_language::program::{Machine, Type};
use fencepost_semantics::interpreter::{Event, Observation};

use super::context::Context;
use super::facts::{Fact, Rank, Subject};
use super::parties::Party;
use crate::calls::{self, Stage, Tracked};
use crate::narrate::{Narration, grouped};
use crate::phrase::{self, plain, prefixed};
use crate::{changes, clocks, describe_event, time};

pub(super) fn facts(context: &Context<'_>, parties: &[Party]) -> Vec<Fact> {
    let mut facts = lost_messages(context);
    let positions = 0..context.slice.length;
    // A fault that ends a party's lease is left out here, because the sentence about the end of that lease names it.
    let others = positions.clone().filter(|it| {
        named_by_actor(context, *it).is_none()
            || parties.iter().all(|party| party.lost != Some(*it))
    });
    for (text, all) in grouped(others.filter_map(|it| Some((event(context, it)?, it)))) {
        let (first, last) = (all[0], all[all.len() - 1]);
        let text = match all.len() {
            1 => format!(
                "{text} {}{}",
                context.period(first, end(context, first)),
                effects(context, first)
            ),
            count => format!(
                "{text} {count} times {}",
                context.period(first, end(context, last))
            ),
        };
        facts.push(Fact::new(Rank::Cause, first, text).about(kind(context, first)));
    }
    for position in positions {
        for (client, notice) in calls::lost_notices(context.trace, position) {
            let notice = plain(&context.program.notices[usize::from(notice)].name);
            let text = format!(
                "The notification `{notice}` to {} is lost",
                context.name(client)
            );
            facts.push(Fact::new(Rank::Cause, position, text));
        }
    }
    facts.extend(skew(context));
    facts
}

/// The kind of a step's [`event`].
fn kind(context: &Context<'_>, position: usize) -> Option<Subject> {
    named_by_actor(context, position).or(match context.trace.steps[position].event {
        Event::Pause(_) => Some(Subject::Pause),
        Event::Part { .. } => Some(Subject::Partition),
        Event::Jump { .. } => Some(Subject::ClockJump),
        _ => Some(Subject::Duplicate),
    })
}

/// The kind of a step's fault, if [`Context::actor`] names it.
pub(super) fn named_by_actor(context: &Context<'_>, position: usize) -> Option<Subject> {
    let service = |machine| match machine {
        Machine::Server(service, _) => Some(service),
        Machine::Node(_) => None,
    };
    match context.trace.steps[position].event {
        Event::Crash(machine) => Some(Subject::Crash(service(machine))),
        Event::Restart { machine, .. } | Event::Recover { machine, .. } => {
            Some(Subject::Restart(service(machine)))
        }
        Event::Fault { ref instance, .. } => {
            Some(Subject::Declared(instance.service, instance.number))
        }
        _ => None,
    }
}

/// Describes a step's fault or recovery, without its time. Lost messages are described by `lost_messages` instead.
fn event(context: &Context<'_>, position: usize) -> Option<String> {
    let step = &context.trace.steps[position];
    let name = |machine| context.machine(machine);
    match step.event {
        Event::Recover { machine, .. } => Some(format!("{} comes back", name(machine))),
        _ if step.faults == 0 => None,
        Event::Pause(target) => {
            if context.has_storage() {
                // The timeline's row, which is used below, names labels of the library's code. The user has not seen those labels.
                return describe_event(context.trace, position)
                    .split("; ")
                    .next()
                    .map(String::from);
            }
            let row = Narration::of(context.trace, position).row;
            let (client, text, _) = row.actions.first()?;
            let possessive = phrase::part_of(context.program, target).map_or("", |_| "'s");
            Some(format!("{}{possessive} {text}", context.name(*client)))
        }
        Event::Crash(machine) => Some(format!("{} crashes", name(machine))),
        Event::Restart { machine, .. } => Some(format!("{} restarts", name(machine))),
        Event::Part { .. } | Event::Jump { .. } => describe_event(context.trace, position)
            .split("; ")
            .next()
            .map(String::from),
        Event::Fault { .. } => Some(format!("{} occurs", context.initiator(position))),
        _ if step.observes(|it| matches!(it, Observation::Doubled { .. })) => Some(format!(
            "The network duplicates {}",
            context.actor(position)
        )),
        _ => None,
    }
}

/// The step in which a fault ends, or `None` if the fault is still going on at the violation.
fn end(context: &Context<'_>, position: usize) -> Option<usize> {
    let later = position..context.slice.length;
    match context.trace.steps[position].event {
        Event::Pause(target) => {
            context.first_observing(later, |it| *it == Observation::Resumed(target))
        }
        Event::Part { .. } => {
            context.first_observing(later, |it| matches!(it, Observation::Rejoined(_)))
        }
        _ => Some(position),
    }
}

/// A clause with the first few variables of services that a fault changes, such as ", which leaves bar = 0".
fn effects(context: &Context<'_>, position: usize) -> String {
    const MAX_CHANGES: usize = 2;
    // The timeline of a storage shows no variables.
    if context.has_storage() {
        return String::new();
    }
    let services = context.program.services.keys();
    let changes = services.flat_map(|it| changes::of_service(context.trace, position, it));
    let changes = changes.filter(|it| !matches!(it.ty, Type::Grant(_)));
    let changes: Vec<_> = changes
        .take(MAX_CHANGES)
        .map(|it| format!("{} = {}", it.name, it.value))
        .collect();
    prefixed(", which leaves ", &changes.join(", "))
}

/// The lost requests and the lost answers, grouped by client and operation.
fn losses<'a>(context: &'a Context<'_>) -> impl Iterator<Item = Vec<&'a Tracked>> {
    let lost = context.calls.iter().filter(|it| context.is_lost(it));
    let key = |it: &Tracked| {
        (
            context.request(&it.call),
            it.call.service,
            it.call.stage == Stage::ReplyLost,
            is_late(context, it),
        )
    };
    grouped(lost.map(|it| (key(it), it)))
        .into_iter()
        .map(|it| it.1)
}

/// Whether a reply is discarded because its call is already over, rather than lost in the network.
fn is_late(context: &Context<'_>, reply: &Tracked) -> bool {
    let state = &context.trace.before(reply.position).node.state;
    state.ignores_reply(context.program, &context.trace.steps[reply.position].event)
}

fn lost_messages(context: &Context<'_>) -> Vec<Fact> {
    /// Further kinds of lost messages would leave no room for what follows from the losses.
    const MAX_CAUSES: usize = 2;
    let mut causes = 0;
    let fact = |all: Vec<&Tracked>| {
        let (first, last) = (all[0], all[all.len() - 1]);
        let mut subject = context.request(&first.call) + &context.on_servers(&all);
        if first.call.stage == Stage::ReplyLost {
            subject = format!("The response to {subject}");
        }
        let fate = if is_late(context, first) {
            "comes too late"
        } else {
            "is lost"
        };
        let mut attempts: Vec<_> = all.iter().map(|it| context.issued(it)).collect();
        attempts.sort_unstable();
        attempts.dedup();
        let period = context.period(first.position, Some(last.position));
        let text = match context.trace.occurrences(&attempts) {
            1 => format!("{subject} {fate} {period}"),
            count => format!("{subject} {fate} {count} times {period}"),
        };
        // A partition has a fact of its own.
        let is_fault = all
            .iter()
            .any(|it| context.trace.steps[it.position].faults > 0);
        causes += usize::from(is_fault);
        let rank = if is_fault && causes <= MAX_CAUSES {
            Rank::Cause
        } else {
            Rank::Background
        };
        let kind = match first.call.stage {
            Stage::ReplyLost => Subject::LostAnswer,
            _ => Subject::LostRequest,
        };
        Fact::new(rank, first.position, text)
            .naming_times([first.position, last.position])
            .about(is_fault.then_some(kind))
    };
    losses(context).map(fact).collect()
}

/// The fact that names the clocks that have an offset or a wrong rate from the start.
fn skew(context: &Context<'_>) -> Option<Fact> {
    let (program, mut errors) = (context.program, Vec::new());
    for seen in &context.trace.steps.first()?.seen {
        let Observation::ClockSet { clock, rate, ahead } = *seen else {
            continue;
        };
        let clock = plain(&clocks::clock(program, clock));
        if ahead != 0 {
            let distance = time::duration(program, time::signed(program, ahead).unsigned_abs());
            let direction = if ahead > 0 { "ahead" } else { "behind" };
            errors.push((format!("{distance} {direction}"), clock.clone()));
        }
        if rate != Rate::TRUE {
            let speed = if rate.own > rate.of { "fast" } else { "slow" };
            errors.push((format!("running {speed}"), clock));
        }
    }
    let clause = |(error, clocks): (String, Vec<String>)| {
        let is = if clocks.len() == 1 { "is" } else { "are" };
        format!("{} {is} {error}", phrase::listed(&clocks))
    };
    let clauses: Vec<_> = grouped(errors.into_iter())
        .into_iter()
        .map(clause)
        .collect();
    let rank = match clauses.len() {
        0 => return None,
        1 => Rank::Reason,
        _ => Rank::Background,
    };
    let text = clauses.join(", and ");
    Some(Fact::new(rank, 0, text).about(Some(Subject::ClockSkew)))
}
