//! Pauses that begin after an actor's handler has run, but before the messages that it sends have left. Such a pause is called a
//! *hold* here, because it holds the messages back. The name has nothing to do with holding a lock.
//!
//! A *move* is one thing that happens to one actor, and a step is a list of moves. A *reaction* is the result of running one
//! handler: the actor's new state, its commands, and its *events*, which say what it means for the lock. A *deadline* is a timer
//! that fires even while its actor is paused.

use std::sync::Arc;

use smallvec::SmallVec;
use stateright::actor::model_timeout;

use super::reaction::{Call, Effects, Reaction};
use super::settings::FaultKind;
use super::step::{Input, Move};
use super::transition::{Machine, handlers_of};
use super::world::World;
use crate::event::{Event, Kind};

/// Returns the variants of a step that end in a hold. There is one variant for each pause fault that applies to the actor and can
/// still happen, provided that the step sends a message.
pub(super) fn with_holds(machine: &Machine, world: &World, moves: &[Move]) -> Vec<Vec<Move>> {
    let Move {
        actor, ref input, ..
    } = moves[0];
    let mut steps = Vec::new();
    // The actor stays paused in this step, so its commands already wait for the end of that pause.
    let is_deferred = world.is_paused(actor) && *input != Input::Resume;
    let has_crash = moves.iter().any(|made| made.crash.is_some());
    if machine.settings.tick.is_none() || is_deferred || has_crash || world.failure.is_some() {
        return steps;
    }
    // Whether the step releases the messages of an earlier hold, or its handlers send new messages.
    let sends = || {
        (*input == Input::Resume && world.network.held_by(actor).next().is_some())
            || reactions(machine, world, moves)
                .iter()
                .any(|reaction| !reaction.effects.commands.sends.is_empty())
    };
    for (index, fault) in machine.settings.faults.iter().enumerate() {
        if let FaultKind::Pause(_, length) = fault.kind
            && fault.pauses(actor)
            && !world.faults_left[index].is_zero()
            && sends()
        {
            let hold = Move {
                fault: Some(index),
                ..Move::new(actor, Input::Hold(length))
            };
            steps.push([moves, &[hold]].concat());
        }
    }
    steps
}

/// Whether a pause before these moves has the same effect as a hold after them. That is the case if no timer, lease, crash or
/// condition depends on the time at which their handlers ran.
pub(super) fn can_pause_first(machine: &Machine, world: &World, moves: &[Move]) -> bool {
    let Move {
        actor, ref input, ..
    } = moves[0];
    // Whether it does not matter when this reaction happens. A `model_timeout()` timer can fire at any time anyway.
    let is_timeless = |reaction: &Arc<Reaction>| {
        let Effects { commands, events } = &reaction.effects;
        let mut ranges = commands.timers.values().flat_map(|(_, range)| range);
        // Tokens are judged in the order of their grants, regardless of when they are taken. A critical section that ends after
        // the pause overlaps everything that it would have overlapped otherwise.
        let can_be_late = |event: &Event| matches!(event.kind, Kind::Token(_) | Kind::EndWork);
        let is_unchanged = world.actors[actor].state.as_ref() == Some(&reaction.state);
        ranges.all(|range| *range == model_timeout())
            && commands.save.is_none()
            && events.iter().all(can_be_late)
            && (is_unchanged || !machine.has_conditions)
    };
    !matches!(input, Input::Start | Input::Restart | Input::Resume)
        && !machine.settings.can_crash(actor)
        && !world
            .timers
            .iter()
            .any(|timer| timer.actor == actor && timer.is_deadline)
        && reactions(machine, world, moves).iter().all(is_timeless)
}

/// The reactions of the handlers that these moves run, in order. A handler that fails is skipped here, because the same step
/// without a pause reports the failure.
fn reactions(machine: &Machine, world: &World, moves: &[Move]) -> SmallVec<Arc<Reaction>, 1> {
    let mut reactions = SmallVec::<Arc<Reaction>, 1>::new();
    for made in moves {
        for mut call in handlers_of(world, made.actor, &made.input) {
            // A handler for a message starts from the state that the previous handler has left.
            if let (Call::Message { state, .. }, Some(last)) = (&mut call, reactions.last()) {
                state.clone_from(&last.state);
            }
            reactions.extend(machine.call(made.actor, call));
        }
    }
    reactions
}
