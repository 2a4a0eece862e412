//! Recognises the locations that stand for an error of the model.
//!
//! A model with real durations is searched as a *timed automaton*. Its nodes are *locations*, which
//! are states without the ages of their timers, and its *edges* are the steps between them. There
//! are two kinds of errors. A *mistake* is a run-time error of the model, such as a value out of
//! range. A location *stops time*, or is *trapped*, if the model cannot get from there to a state
//! in which time passes.

use fencepost_semantics::interpreter::may_stop_time;
use fencepost_semantics::trap::Traps;

use super::automaton::Automaton;
use super::edge::LocationId;

/// The largest number of locations that `lets_time_pass` follows.
const LOOKAHEAD: usize = 8;

/// Whether a location follows a model error, or stops time.
pub(super) fn is_error(automaton: &Automaton, at: LocationId) -> bool {
    // The quick tests come first, because `is_trapped` needs a search. The field `age` of a
    // location's timers holds tags, which are reset for that search.
    automaton.is_mistake(at)
        || !automaton.may_wait(at)
            && may_stop_time(automaton.program())
            && !lets_time_pass(automaton, at)
            && {
                let mut state = automaton.state(at);
                state.state.timers.iter_mut().for_each(|it| it.age = 0);
                automaton.product.is_trapped(&state, &Traps::default())
            }
}

/// Whether a few edges that are already known, and need neither a timer nor a fault, lead to a
/// location in which time can pass. This saves executing them again.
fn lets_time_pass(automaton: &Automaton, at: LocationId) -> bool {
    let next = |at: &LocationId| {
        let action = automaton
            .actions(*at)
            .iter()
            .position(|it| it.guard.is_none())?;
        let mut edges = automaton.edges[automaton.taken_edges(*at, action)?].iter();
        edges.find(|it| it.faults == 0).map(|it| it.to)
    };
    // Whether every timer has a positive longest duration, after allowing for the jumps of its
    // clock.
    let has_time = |at: &LocationId| {
        automaton
            .timers(*at)
            .iter()
            .all(|it| it.most + it.back > it.ahead)
    };
    let path = std::iter::successors(Some(at), next).take(LOOKAHEAD);
    path.take_while(has_time).any(|it| automaton.may_wait(it))
}
