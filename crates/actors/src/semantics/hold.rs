//! Pauses that begin after a handler has run, before its messages leave.

use std::sync::Arc;

use smallvec::SmallVec;
use stateright::actor::model_timeout;

use super::reaction::{Call, Effects, Reaction};
use super::settings::FaultKind;
use super::step::{Input, Move};
use super::transition::{Machine, handlers_of};
use super::world::World;
use crate::event::{Event, Kind};

/// The moves of one step, followed by each pause that can keep their messages back.
pub(super) fn with_holds(machine: &Machine, world: &World, moves: &[Move]) -> Vec<Vec<Move>> {
    let Move {
        actor, ref input, ..
    } = moves[0];
    let mut steps = Vec::new();
    let is_deferred = world.is_paused(actor) && *input != Input::Resume;
    let has_crash = moves.iter().any(|made| made.crash.is_some());
    if machine.settings.tick.is_none() || is_deferred || has_crash || world.failure.is_some() {
        return steps;
    }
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

/// Whether a pause before these moves does the same as one that keeps their messages back. It does
/// if no timer, lease, crash or condition can tell when their handlers ran.
pub(super) fn can_pause_first(machine: &Machine, world: &World, moves: &[Move]) -> bool {
    let Move {
        actor, ref input, ..
    } = moves[0];
    let is_timeless = |reaction: &Arc<Reaction>| {
        let Effects { commands, events } = &reaction.effects;
        let mut ranges = commands.timers.values().flat_map(|(_, range)| range);
        // Tokens are judged in the order of their grants, whenever they are taken. Work that ends
        // after the pause overlaps all that it would have overlapped otherwise.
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

/// What one actor does in these moves. The step without a pause reports a handler that fails.
fn reactions(machine: &Machine, world: &World, moves: &[Move]) -> SmallVec<Arc<Reaction>, 1> {
    let mut reactions = SmallVec::<Arc<Reaction>, 1>::new();
    for made in moves {
        for mut call in handlers_of(world, made.actor, &made.input) {
            if let (Call::Message { state, .. }, Some(last)) = (&mut call, reactions.last()) {
                state.clone_from(&last.state);
            }
            reactions.extend(machine.call(made.actor, call));
        }
    }
    reactions
}
