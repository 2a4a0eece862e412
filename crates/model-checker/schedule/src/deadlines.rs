//! Finds the timers that have reached their deadline, in a model with real durations.
//!
//! A timer has an earliest and a latest age at which it ends, which `bounds` returns in that order.
//! The latest age is its *deadline*. A timer at its deadline is *due*, and time cannot pass until
//! that timer has ended.

use fencepost_language::program::Program;
use fencepost_semantics::interpreter::timed::Site;
use fencepost_semantics::interpreter::{Event, State};

/// Returns what each due timer measures, which is called its `Site`.
pub fn due_sites(program: &Program, state: &State) -> Vec<Site> {
    let rates = state.rates(program);
    let due = state
        .timers
        .iter()
        .filter(|it| it.age >= it.bounds(&rates).1);
    due.map(|it| it.site).collect()
}

/// Whether the timer that an event waits for is at its deadline. `None` if the event does not wait
/// for a timer.
pub fn awaits_due_timer(program: &Program, state: &State, event: &Event) -> Option<bool> {
    let timer = &state.timers[state.awaited_timer(program, event)?];
    Some(timer.age >= timer.bounds(&state.rates(program)).1)
}
