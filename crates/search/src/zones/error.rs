//! Recognises the locations that stand for an error of the model.

use fencepost_semantics::interpreter::may_stop_time;
use fencepost_semantics::trap::Traps;

use super::automaton::{Automaton, LocationId};

/// Whether a location follows a model error, or stops time.
pub(super) fn is_error(automaton: &Automaton, at: LocationId) -> bool {
    automaton.states.remainder(at).is_mistake
        || !automaton.may_wait(at) && may_stop_time(automaton.program()) && {
            let mut state = automaton.state(at);
            state.state.timers.iter_mut().for_each(|it| it.age = 0);
            automaton.product.is_trapped(&state, &Traps::default())
        }
}
