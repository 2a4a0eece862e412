//! The timers of a timed program that have reached their deadline, and so keep time from passing.

use fencepost_language::program::Program;
use fencepost_semantics::interpreter::timed::Site;
use fencepost_semantics::interpreter::{Event, State};

/// What the timers at their deadline measure.
pub fn due_sites(program: &Program, state: &State) -> Vec<Site> {
    let rates = state.rates(program);
    let due = state
        .timers
        .iter()
        .filter(|it| it.age >= it.bounds(&rates).1);
    due.map(|it| it.site).collect()
}

/// Whether the timer that an event awaits is at its deadline. `None` if it awaits none.
pub fn awaits_due_timer(program: &Program, state: &State, event: &Event) -> Option<bool> {
    let timer = &state.timers[state.awaited_timer(program, event)?];
    Some(timer.age >= timer.bounds(&state.rates(program)).1)
}
