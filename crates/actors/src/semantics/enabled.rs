//! Lists the steps that are possible in a *world*, a state of the whole system of actors, and finds the steps that a search can skip.
//!
//! - A *move* is one actor's handling of one input, such as a message, a timeout or a fault. A *step* is usually one move. Servers in
//!   *lockstep* make their matching moves in a single step.
//! - A *link* holds the messages in flight from one actor to another. If the network *is a set*, as in stateright by default, a
//!   delivery leaves its message in flight, so that it can be delivered again.
//! - A *hold* is a pause that begins after a handler has run and before its messages leave. These messages are *held*.
//! - A message or timer is *due* if it must be handled before more time can pass.
//! - A *deadline* is a timer that fires on time even while its actor is paused.

use std::borrow::Cow;
use std::slice;

use super::countdown::Countdown;
use super::hold::{can_pause_first, with_holds};
use super::network::Message;
use super::settings::{FaultKind, Settings};
use super::step::{CrashInHandler, Envelope, Input, Move, Step};
use super::transition::{Machine, handlers_of};
use super::world::World;
use crate::limit::Limit;

/// The search may leave a message that its recipient would ignore in flight only if the link has at most this many messages. A longer
/// link delivers such messages, so that they do not fill the link.
pub(crate) const SHORT_LINK: usize = 8;

/// The first steps, from `Machine::before_start`. There are several if `on_start` can have a fault.
pub(crate) fn starts(machine: &Machine) -> Vec<Step> {
    let world = machine.before_start();
    let mut starts = vec![Vec::<Move>::new()];
    for actor in (0..world.actors.len()).filter(|actor| !world.actors[*actor].is_unstarted) {
        let start = Move::new(actor, Input::Start);
        let mut faulty = Vec::new();
        for moves in &mut starts {
            let mut world = world.clone();
            for crash in moves.iter().filter_map(|earlier| earlier.crash) {
                world.faults_left[crash.fault].count_down();
            }
            for crash in crashes_within(machine, &world, &start) {
                faulty.push([moves.as_slice(), &[crash]].concat());
            }
            for pause in moves.iter().filter_map(|earlier| earlier.fault) {
                world.faults_left[pause].count_down();
            }
            for held in with_holds(machine, &world, slice::from_ref(&start)) {
                faulty.push([moves.as_slice(), &held].concat());
            }
            moves.push(start.clone());
        }
        starts.extend(faulty);
    }
    starts.into_iter().map(Step::Moves).collect()
}

/// Returns every possible step except waiting, including the steps with faults.
pub(crate) fn enabled(machine: &Machine, world: &World) -> Vec<Step> {
    if world.failure.is_some() {
        return Vec::new();
    }
    let settings = &machine.settings;
    let mut moves = ordinary_moves(settings, world);
    moves.extend(faults(settings, world, &moves));
    // An actor must start before it receives anything, but its message can be lost before that.
    moves.retain(|made| {
        !world.actors[made.actor].is_unstarted
            || matches!(made.input, Input::Start | Input::Lose(_))
    });
    let mut groups = group(settings, moves);
    let crashed = groups
        .iter()
        .flat_map(|moves| with_crashes(machine, world, moves));
    groups.extend(Vec::from_iter(crashed));
    let held = groups
        .iter()
        .flat_map(|moves| with_holds(machine, world, moves));
    groups.extend(Vec::from_iter(held));
    groups.into_iter().map(Step::Moves).collect()
}

/// Joins the matching moves of the actors in lockstep.
fn group(settings: &Settings, moves: Vec<Move>) -> Vec<Vec<Move>> {
    if settings.lockstep.is_empty() {
        return moves.into_iter().map(|only| vec![only]).collect();
    }
    let mut groups: Vec<Vec<Move>> = Vec::new();
    for next in moves {
        // A duplicate arrives alone, and a network that is a set cannot distinguish a duplicate from its original.
        let is_alone = settings.network_is_set() && next.input.envelope().is_some();
        let matches = |member: &Move| !is_alone && member.matches(&next, &settings.lockstep);
        match groups.iter_mut().find(|group| group.iter().all(matches)) {
            Some(group) => group.push(next),
            None => groups.push(vec![next]),
        }
    }
    groups
}

pub(crate) fn can_wait(settings: &Settings, world: &World, ticks: u32) -> bool {
    settings.tick.is_some()
        && world.failure.is_none()
        && world.longest_wait().is_none_or(|longest| ticks <= longest)
}

/// Whether a search can leave out the step, and still reach the same states of the actors.
pub(crate) fn is_redundant(machine: &Machine, world: &World, step: &Step) -> bool {
    let settings = &machine.settings;
    if let [moves @ .., last] = step.moves()
        && last.is_hold()
    {
        return can_pause_first(machine, world, moves);
    }
    let [Move { actor, input, .. }] = step.moves() else {
        return false;
    };
    match input {
        Input::Pause(_) => can_postpone_pause(settings, world, *actor),
        // An ignored message can stay in flight, if it holds up neither time nor other messages.
        Input::Receive(sent) | Input::ReceiveCopy(sent)
            if settings.reordering
                && settings.delay == Limit::Unlimited
                && settings.lockstep.is_empty()
                && world.network.link(sent.src, *actor).len() <= SHORT_LINK =>
        {
            let state = world.actors[*actor].state.as_ref();
            handlers_of(world, *actor, input).into_iter().all(|call| {
                machine
                    .call(*actor, call)
                    .is_ok_and(|reaction| reaction.is_idle(state))
            })
        }
        _ => false,
    }
}

/// A pause matters only if a deadline fires in it, or time passes while its actor has a step due.
/// So it can be postponed until then. All actors with a due step then pause, in a fixed order.
fn can_postpone_pause(settings: &Settings, world: &World, actor: usize) -> bool {
    let mut timers = world.timers.iter().filter(|timer| timer.actor == actor);
    if timers.any(|timer| timer.is_deadline && timer.window.earliest.is_zero()) {
        return false;
    }
    match world.due_actors().min() {
        Some(first) => {
            first != actor
                || !world
                    .due_actors()
                    .all(|due| can_pause(settings, world, due))
        }
        // Only the zone knows whether a clock is due.
        None => !world
            .pending()
            .any(|input| input.actor == actor && matches!(input.latest, Countdown::Clock(_))),
    }
}

pub(crate) fn can_pause(settings: &Settings, world: &World, actor: usize) -> bool {
    let mut faults = settings.faults.iter().zip(&world.faults_left);
    settings.tick.is_some()
        && world.actors[actor].is_up()
        && !world.is_paused(actor)
        && faults.any(|(fault, left)| !left.is_zero() && fault.pauses(actor))
}

/// Returns the moves that use no fault, with the deliveries first.
fn ordinary_moves(settings: &Settings, world: &World) -> Vec<Move> {
    let mut moves = Vec::with_capacity(world.network.messages.len() + world.timers.len());
    for link in world
        .network
        .links()
        .filter(|link| !world.is_paused(link[0].dst))
    {
        let deliverable = if settings.reordering {
            link
        } else {
            &link[..1]
        };
        for (position, message) in deliverable
            .iter()
            .take_while(|sent| !sent.is_held)
            .enumerate()
        {
            let Message { src, dst, .. } = *message;
            let envelope = || Envelope {
                src,
                position,
                msg: message.msg.clone(),
            };
            if world.actors[dst].state.is_none() {
                if !settings.network_is_set() {
                    moves.push(Move::new(dst, Input::Lose(envelope())));
                }
                continue;
            }
            moves.push(Move::new(dst, Input::Receive(envelope())));
            // A repeated message stands for one or more copies, so it can be received and stay in flight. With unlimited duplicates,
            // `faults` adds this move instead: the copies that a fault allows are real, so they replay.
            if message.is_repeated && settings.unlimited_duplicates().is_none() {
                moves.push(Move::new(dst, Input::ReceiveCopy(envelope())));
            }
        }
    }
    for timer in &world.timers {
        if timer.window.earliest.is_zero() && (timer.is_deadline || !world.is_paused(timer.actor)) {
            moves.push(Move::new(timer.actor, Input::Timeout(timer.timer.clone())));
        }
    }
    for choice in world
        .choices
        .iter()
        .filter(|choice| !world.is_paused(choice.actor))
    {
        for option in &choice.options {
            let input = Input::Choose(choice.key.clone(), option.clone());
            moves.push(Move::new(choice.actor, input));
        }
    }
    for (actor, process) in world.actors.iter().enumerate() {
        if process.pause.is_some_and(|pause| pause.earliest.is_zero()) {
            moves.push(Move::new(actor, Input::Resume));
        } else if process.is_unstarted {
            moves.push(Move::new(actor, Input::Start));
        } else if process.state.is_none() {
            moves.push(Move::new(actor, Input::Restart));
        }
    }
    moves
}

/// Returns the moves that use a fault. A message is lost only at a point where it could be received instead, because no actor can
/// distinguish that from an earlier loss.
fn faults(settings: &Settings, world: &World, moves: &[Move]) -> Vec<Move> {
    let deliveries = || {
        moves.iter().filter_map(|ordinary| match &ordinary.input {
            Input::Receive(envelope) => Some((ordinary.actor, envelope.clone())),
            _ => None,
        })
    };
    let mut faults = Vec::new();
    for (index, fault) in settings.faults.iter().enumerate() {
        let mut add = |actor, input| {
            faults.push(Move {
                fault: Some(index),
                ..Move::new(actor, input)
            });
        };
        match &fault.kind {
            _ if world.faults_left[index].is_zero() => {}
            FaultKind::Loss | FaultKind::Duplicate if settings.network_is_set() => {}
            FaultKind::Loss => deliveries().for_each(|(dst, lost)| add(dst, Input::Lose(lost))),
            FaultKind::Duplicate => {
                deliveries().for_each(|(dst, copy)| add(dst, Input::ReceiveCopy(copy)));
            }
            FaultKind::Crash(actors) => {
                for &actor in actors {
                    if world.actors[actor].is_up() {
                        add(actor, Input::Crash);
                    }
                }
            }
            FaultKind::Pause(actors, length) => {
                for &actor in actors {
                    if fault.pauses(actor) && can_pause(settings, world, actor) {
                        add(actor, Input::Pause(*length));
                    }
                }
            }
        }
    }
    faults
}

/// Returns each way in which a crash inside a handler can cut this step short: the moves before the crash, and the move that crashes.
fn with_crashes(machine: &Machine, world: &World, moves: &[Move]) -> Vec<Vec<Move>> {
    let mut steps = Vec::new();
    if !machine.settings.can_crash(moves[0].actor) {
        return steps;
    }
    for (index, whole) in moves.iter().enumerate() {
        let earlier = &moves[..index];
        let world = if earlier.is_empty() {
            Cow::Borrowed(world)
        } else {
            Cow::Owned(machine.next(world, &Step::Moves(earlier.to_vec())))
        };
        for crash in crashes_within(machine, &world, whole) {
            steps.push([earlier, &[crash]].concat());
        }
    }
    steps
}

/// Returns the variants of a move in which the actor crashes between a `send` and a `save` of its handler, in either order.
fn crashes_within(machine: &Machine, world: &World, whole: &Move) -> Vec<Move> {
    let (settings, actor) = (&machine.settings, whole.actor);
    let mut moves = Vec::new();
    let is_deferred = world.is_paused(actor) && whole.input != Input::Resume;
    if is_deferred || world.failure.is_some() {
        return moves;
    }
    for (fault, left) in world.faults_left.iter().enumerate() {
        if left.is_zero() || !settings.faults[fault].crashes(actor) {
            continue;
        }
        for (handler, call) in handlers_of(world, actor, &whole.input)
            .into_iter()
            .enumerate()
        {
            // The whole move reports a failure.
            let Ok(reaction) = machine.call(actor, call) else {
                continue;
            };
            for (index, point) in reaction.crash_points.iter().enumerate() {
                let crash = Some(CrashInHandler {
                    fault,
                    handler,
                    point: index,
                    is_before_save: point.is_before_save,
                });
                moves.push(Move {
                    crash,
                    ..whole.clone()
                });
            }
        }
    }
    moves
}
