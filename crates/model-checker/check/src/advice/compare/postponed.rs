//! Finds the outcome of a step that happens later in a replay than in the original counterexample.
//!
//! A report replays the steps of a counterexample, its *schedule*, in another configuration of the
//! model, for example with a fix. If the fix moves a read behind the lock, the client may first
//! have to wait for the lock. That wait is not the difference that matters, so the replay goes on
//! until the client takes the postponed step.
//!
//! A *fact* is one outcome of a step. Two facts have the same *topic* if they are about the same
//! kind of event of the same client. An *actor* is the thread, message or timer that takes a step.

use fencepost_semantics::interpreter::Event;

use super::actor::Actor;
use super::difference::{Difference, Kind};
use super::facts::{self, Fact};
use super::rerun::{Move, Rerun};
use super::schedule::Schedule;

/// The replay goes on for at most this many steps after its schedule.
const MAX_FURTHER_STEPS: usize = 40;

/// If the `difference` is the rejection of a call that succeeds later in the schedule, the client
/// only waits for its turn. This function then returns the step that the client takes afterwards,
/// if that step has another outcome than in the schedule. `run` may be extended up to that step.
/// Otherwise it keeps its length.
pub(super) fn outcome(
    run: &mut Rerun,
    schedule: &Schedule,
    difference: &Difference,
) -> Option<Difference> {
    let (original, refused) = (difference.original, difference.kind.position()?);
    let is_moved = |it: &Fact| it.is_refusal() && schedule.succeeds_only_after(original, it);
    if !facts::of_step(&run.trace, refused).iter().any(is_moved) {
        return None;
    }
    let length = run.len();
    let position = find(run, schedule, original, refused + 1);
    if position.is_none() {
        run.trace.steps.truncate(length);
    }
    let kind = Kind::Changed(position?);
    Some(Difference { original, kind })
}

/// Finds the first step of the replay, starting at `from`, that is about the same thing as the
/// schedule's step `at`. Returns its position only if its outcome differs.
fn find(run: &mut Rerun, schedule: &Schedule, at: usize, from: usize) -> Option<usize> {
    let needed = facts::needed(&schedule.at(at).facts);
    let mut actors = Vec::new();
    for position in from..run.len() + MAX_FURTHER_STEPS {
        // At the end of the replay so far, add a step. Time passes only if no other step is found.
        if position == run.len() {
            let next = next_in_turn(run, &actors)
                .or_else(|| schedule.due_step(at, run))
                .or_else(|| run.try_event(&run.delay(u64::MAX)?))?;
            actors.push(next.actor);
            run.trace.steps.push(next.step);
        }
        let actual = facts::of_step(&run.trace, position);
        if actual
            .iter()
            .any(|fact| needed.iter().any(|it| it.has_topic_of(fact)))
        {
            return facts::contradict(&needed, &actual).then_some(position);
        }
    }
    None
}

/// Returns a step of the thread or message that has waited longest, so that the holder can finish
/// while another client retries. `earlier` has the actors of the steps that were added so far.
fn next_in_turn(run: &Rerun, earlier: &[Actor]) -> Option<Move> {
    let is_step = |it: &Event| {
        matches!(
            it,
            Event::Act { .. } | Event::Deliver { .. } | Event::Proceed { .. }
        )
    };
    let actors = run
        .enabled()
        .into_iter()
        .filter(is_step)
        .map(|it| run.actor(&it));
    let actor = actors.min_by_key(|actor| earlier.iter().rposition(|it| it == actor))?;
    run.best(&actor, None)
}
