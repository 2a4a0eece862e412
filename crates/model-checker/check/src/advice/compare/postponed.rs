//! Finds the outcome of a step that the other configuration only postpones, as when a read moves behind the lock.

use fencepost_semantics::interpreter::Event;

use super::actor::Actor;
use super::difference::{Difference, Kind};
use super::facts::{self, Fact};
use super::rerun::{Move, Rerun};
use super::schedule::Schedule;

/// The replay goes on for at most this many steps after its schedule.
const MAX_FURTHER_STEPS: usize = 40;

/// If the `difference` is the refusal of a call that the schedule makes later, the client only waits for its turn. Returns
/// the step that it takes afterwards, if that has another outcome. The run may grow up to that step.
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

/// The next step that does what the schedule does `at` this position, if its outcome differs.
fn find(run: &mut Rerun, schedule: &Schedule, at: usize, from: usize) -> Option<usize> {
    let needed = facts::needed(&schedule.at(at).facts);
    let mut actors = Vec::new();
    for position in from..run.len() + MAX_FURTHER_STEPS {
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

/// A step of the thread or message that has waited longest, so that the holder can finish while another client retries.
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
