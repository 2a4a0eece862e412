//! Looks for further steps of a client that lead to the facts of one step of the schedule, as a check before a write does.

use fencepost_semantics::interpreter::Event;

use super::actor::Actor;
use super::facts::{self, Fact, Topic};
use super::rerun::{Move, Rerun};
use super::schedule::Schedule;
use super::surplus::Surplus;

/// A detour has at most this many steps, and this many of them are those of the wanted actor.
const MAX_STEPS: usize = 60;
const MAX_OWN_STEPS: usize = 4;

pub(super) enum Detour {
    Arrives(Vec<Move>),
    /// The last of these steps keeps the client from arriving.
    IsRefused(Vec<Move>),
    /// The client waits, or does something else.
    Fails,
}

/// Leaves the run as it was.
pub(super) fn search(run: &mut Rerun, schedule: &Schedule, at: usize, surplus: &Surplus) -> Detour {
    let (start, wanted) = (run.len(), schedule.at(at));
    let mut needed = facts::needed(&wanted.facts);
    let (mut moves, mut refusal) = (Vec::<Move>::new(), None);
    let (mut own_steps, mut has_called, mut arrives) = (0, false, false);
    while !arrives && moves.len() < MAX_STEPS && own_steps < MAX_OWN_STEPS {
        let Some(next) = next_step(run, schedule, at, &moves) else {
            break;
        };
        run.trace.steps.push(next.step.clone());
        own_steps += usize::from(next.actor == wanted.actor);
        moves.push(next);
        let next = &moves[moves.len() - 1];
        if !is_related(&next.actor, wanted) {
            continue;
        }
        let new = facts::missing(&next.facts, &wanted.facts);
        let is_contradicted = facts::contradict(&wanted.facts, &next.facts);
        // A refusal after the wanted call is too late to explain its outcome.
        let is_refused = new.iter().any(Fact::is_refusal) && is_on_the_way(next, wanted);
        if (is_contradicted || is_refused) && !has_called {
            refusal.get_or_insert(moves.len());
        }
        // A client that held the lock without acquiring it, and now acquires it, has another outcome.
        let has = |all: &[Fact], topic| all.iter().any(|it| it.topic == topic);
        if has(&new, Topic::Quorum)
            && has(&needed, Topic::Hold)
            && !has(&wanted.facts, Topic::Lease)
        {
            break;
        }
        needed = facts::missing(&needed, &next.facts);
        arrives = !is_contradicted && surplus.has_all(&needed);
        has_called |= next
            .facts
            .iter()
            .any(|it| matches!(it.topic, Topic::Call(..)) && wanted.facts.contains(it));
        if is_contradicted || new.iter().any(Fact::is_major) {
            break;
        }
    }
    run.trace.steps.truncate(start);
    match refusal {
        _ if arrives => Detour::Arrives(moves),
        Some(length) => {
            moves.truncate(length);
            Detour::IsRefused(moves)
        }
        None => Detour::Fails,
    }
}

fn is_related(actor: &Actor, wanted: &Move) -> bool {
    *actor == wanted.actor || actor.client.is_some() && actor.client == wanted.actor.client
}

/// Whether it is no step of another thread than the wanted one.
fn is_on_the_way(step: &Move, wanted: &Move) -> bool {
    step.actor == wanted.actor || !(step.actor.is_thread && wanted.actor.is_thread)
}

fn next_step(run: &Rerun, schedule: &Schedule, at: usize, taken: &[Move]) -> Option<Move> {
    let wanted = schedule.at(at);
    if wanted.actor.client.is_none() && taken.iter().any(|it| it.actor == wanted.actor) {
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
