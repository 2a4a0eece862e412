//! Searches for a *detour*: extra steps that a client needs in another configuration before it can repeat a step of a
//! counterexample. For example, a fix may add a check before a write.
//!
//! The *schedule* is the original counterexample, the *run* is its replay in the other configuration, and the *wanted* step is the
//! step at position `at` of the schedule. A *fact* is one outcome of a step, such as "A's write is accepted". The *surplus* holds
//! the facts that the replay has produced before the schedule asked for them. An *actor* is whoever takes a step.

use fencepost_semantics::interpreter::Event;

use super::actor::Actor;
use super::facts::{self, Fact, Topic};
use super::rerun::{Move, Rerun};
use super::schedule::Schedule;
use super::surplus::Surplus;

/// The most steps in a detour.
const MAX_STEPS: usize = 60;
/// The most steps in a detour that the wanted step's actor takes itself.
const MAX_OWN_STEPS: usize = 4;

pub(super) enum Detour {
    /// These steps produce the facts of the wanted step.
    Arrives(Vec<Move>),
    /// The last of these steps prevents the wanted outcome.
    IsRefused(Vec<Move>),
    /// The client waits, or does something else.
    Fails,
}

/// Searches for a detour, and leaves the run as it was.
pub(super) fn search(run: &mut Rerun, schedule: &Schedule, at: usize, surplus: &Surplus) -> Detour {
    let start = run.len();
    let detour = walk(run, schedule, at, surplus);
    run.trace.steps.truncate(start);
    detour
}

/// Adds steps to the run until they have the needed facts, or the client has done something else.
fn walk(run: &mut Rerun, schedule: &Schedule, at: usize, surplus: &Surplus) -> Detour {
    let wanted = schedule.at(at);
    let mut needed = facts::needed(&wanted.facts);
    let (mut moves, mut refused, mut has_called) = (Vec::new(), None, false);
    while let Some(next) = next_step(run, schedule, at, &moves) {
        run.trace.steps.push(next.step.clone());
        moves.push(next.clone());
        if !is_related(&next.actor, wanted) {
            continue;
        }
        let new = facts::missing(&next.facts, &wanted.facts);
        let is_contradicted = facts::contradict(&wanted.facts, &next.facts);
        let is_refused = new.iter().any(Fact::is_refusal) && is_on_the_way(&next, wanted);
        // A refusal after the wanted call is too late to explain its outcome.
        if (is_contradicted || is_refused) && !has_called {
            refused.get_or_insert_with(|| moves.clone());
        }
        has_called |= shares_call(&next, wanted);
        if is_contradicted || acquires_instead(&new, &needed, wanted) {
            break;
        }
        needed = facts::missing(&needed, &next.facts);
        if surplus.has_all(&needed) {
            return Detour::Arrives(moves);
        }
        if new.iter().any(Fact::is_major) {
            break;
        }
    }
    refused.map_or(Detour::Fails, Detour::IsRefused)
}

/// Whether both steps have the same call, with the same outcome.
fn shares_call(step: &Move, wanted: &Move) -> bool {
    let mut shared = step.facts.iter().filter(|it| wanted.facts.contains(it));
    shared.any(|it| matches!(it.topic, Topic::Call(..)))
}

/// Whether the client now acquires a lock that the wanted step holds without acquiring it.
fn acquires_instead(new: &[Fact], needed: &[Fact], wanted: &Move) -> bool {
    let has = |all: &[Fact], topic| all.iter().any(|it| it.topic == topic);
    has(new, Topic::Quorum) && has(needed, Topic::Hold) && !has(&wanted.facts, Topic::Lease)
}

fn is_related(actor: &Actor, wanted: &Move) -> bool {
    *actor == wanted.actor || actor.client.is_some() && actor.client == wanted.actor.client
}

/// Returns false only if the two steps belong to different threads.
fn is_on_the_way(step: &Move, wanted: &Move) -> bool {
    step.actor == wanted.actor || !(step.actor.is_thread && wanted.actor.is_thread)
}

/// Chooses the next step of a detour. It prefers the wanted actor, then a step that moves a message of the same client along, and
/// then a step that is due or the passing of time.
fn next_step(run: &Rerun, schedule: &Schedule, at: usize, taken: &[Move]) -> Option<Move> {
    let wanted = schedule.at(at);
    let own_steps = taken.iter().filter(|it| it.actor == wanted.actor).count();
    let is_at_limit = taken.len() >= MAX_STEPS || own_steps >= MAX_OWN_STEPS;
    if is_at_limit || wanted.actor.client.is_none() && own_steps > 0 {
        return None;
    }
    if let Some(own) = run.best(&wanted.actor, Some(wanted)) {
        return Some(own);
    }
    let is_message = |it: &Event| matches!(it, Event::Deliver { .. } | Event::Proceed { .. });
    let helps = |it: &&Event| match **it {
        Event::Act { thread, .. } => is_message(&wanted.step.event) && run.is_busy(thread),
        _ => is_message(it),
    };
    let enabled = run.enabled();
    let mut actors = enabled.iter().filter(helps).map(|it| run.actor(it));
    if let Some(actor) = actors.find(|it| is_related(it, wanted)) {
        return run.best(&actor, None);
    }
    // Time passes only for a thread that the detour has set in motion.
    let own = taken.iter().rev();
    let mut own = own.filter(|it| is_related(&it.actor, wanted) && is_on_the_way(it, wanted));
    let thread = own.find_map(|it| it.step.thread());
    let may_wait = thread.is_some_and(|it| run.is_busy(it));
    match run.due() {
        Some(actor) if may_wait || !actor.is_thread => schedule.due_step(at, run),
        None if may_wait => run.try_event(enabled.iter().find(|it| it.duration() > 0)?),
        _ => None,
    }
}
