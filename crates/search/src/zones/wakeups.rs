//! Merges each wake-up of a thread with its next step or pause.
//!
//! That saves the location between the two, for each thread independently. `docs/internals/soundness.md` has the
//! argument, and `completion` separates them again in counterexamples.

use fencepost_language::program::ThreadId;
use fencepost_semantics::interpreter::cutoff::Cutoffs;
use fencepost_semantics::interpreter::timed::Site;
use fencepost_semantics::interpreter::{Event, ModelError, ObservedStep, Product, Workspace};

use super::timer_tags::origin_of;

/// Whether an event has made a thread ready.
pub(super) fn has_woken(step: &ObservedStep, thread: ThreadId) -> bool {
    let mut timers = step.node.state.timers.iter();
    step.faults == 0 && timers.any(|it| it.site == Site::Step(thread) && origin_of(it).is_none())
}

/// The steps and pauses that can follow the wake-up of a thread, each combined with it.
pub(super) fn continuations(
    product: &Product,
    workspace: &mut Workspace,
    wakeup: &ObservedStep,
    thread: ThreadId,
    highest: &[u16],
    cutoffs: &Cutoffs,
) -> Vec<(Event, Result<ObservedStep, ModelError>)> {
    let events = product.world.steps_and_pauses(&wakeup.node.state, thread);
    let outcomes = events
        .iter()
        .flat_map(|it| product.outcomes_in(workspace, &wakeup.node, highest, it, cutoffs));
    outcomes.collect()
}
