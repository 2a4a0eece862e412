//! Merges each wake-up of a thread with its next step or pause.
//!
//! That saves the location between the two, for each thread independently. `completion` separates them again in
//! counterexamples.
//!
//! Suppose that a thread runs `wait 5s`, and that `step` is 10 ms. There are two events: the wait ends at 5 s, and
//! the thread takes its step by 5.01 s. Nobody can observe the first, so the search has one transition between 5 s
//! and 5.01 s.
//!
//! A *wake-up* is the end of a `wait`. Without crashes and partitions, the timeout or deciding reply of two kinds of
//! call is a wake-up too: a call to one server, and a yes-or-no quorum call that touches no protected data.
//!
//! A wake-up makes a thread ready, and no other thread, rule or monitor can see it. Within `step` of true time, that
//! thread takes its step, is paused or is stopped. So the wake-up can be postponed to just before that step or pause,
//! or left out if the thread is stopped. All other events keep their times and effects.
//!
//! - If both the timeout and the reply precede the step, the one that decides the call is postponed, and the other is
//!   left out.
//! - A lost reply and the wake-up of a paused thread stay events of their own.
//! - Merging preserves what liveness conditions observe, so it can prove progress.
//! - User properties are searched without merging.

use fencepost_language::program::ThreadId;
use fencepost_semantics::interpreter::cutoff::Cutoffs;
use fencepost_semantics::interpreter::timed::{Site, Timer};
use fencepost_semantics::interpreter::{Event, ModelError, ObservedStep, Product, Workspace};

use super::timer_tags::origin_of;

/// Whether an event with these faults, whose target has these timers, has made a thread ready.
pub(super) fn has_woken(faults: u32, timers: &[Timer], thread: ThreadId) -> bool {
    let is_new_deadline = |it: &Timer| it.site == Site::Step(thread) && origin_of(it).is_none();
    faults == 0 && timers.iter().any(is_new_deadline)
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
