//! Recognises the locations that stand for an error of the model.

use fencepost_semantics::interpreter::may_stop_time;
use fencepost_semantics::trap::Traps;

use super::automaton::Automaton;
use super::edge::LocationId;

/// The most locations in the quick test for passing time.
const LOOKAHEAD: usize = 8;

/// Whether a location follows a model error, or stops time.
pub(super) fn is_error(automaton: &Automaton, at: LocationId) -> bool {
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

/// Whether a few known edges lead to a delay, which saves executing them again.
fn lets_time_pass(automaton: &Automaton, at: LocationId) -> bool {
    let next = |at: &LocationId| {
        let action = automaton
            .actions(*at)
            .iter()
            .position(|it| it.guard.is_none())?;
        let mut edges = automaton.edges[automaton.taken_edges(*at, action)?].iter();
        edges.find(|it| it.faults == 0).map(|it| it.to)
    };
    let has_time = |at: &LocationId| {
        automaton
            .timers(*at)
            .iter()
            .all(|it| it.most + it.back > it.ahead)
    };
    let path = std::iter::successors(Some(at), next).take(LOOKAHEAD);
    path.take_while(has_time).any(|it| automaton.may_wait(it))
}
