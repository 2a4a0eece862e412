//! Fairness for *handlers*, the client code that runs when a notification arrives.
//!
//! A counterexample to a liveness property ends in a cycle that repeats forever. If handlers may be arbitrarily slow, such a
//! cycle could simply never run a handler that is ready. A cycle therefore counts as *fair* only if it has a state in which no
//! handler is ready. A *fact* is a bit that describes a state, and this module defines the fact for such states.

use fencepost_language::program::Program;

/// The index of the bit of [`idle_handlers_fact`]. The facts about threads use lower bits.
pub const IDLE_HANDLERS_BIT: usize = 63;

/// The mask of the fact that no handler is ready. Returns `None` unless the program has handlers, counts time in ticks, and lets
/// a tick end while a handler is ready.
#[must_use]
pub fn idle_handlers_fact(program: &Program) -> Option<u64> {
    let is_needed = program.mode.has_slow_handlers
        && program.timing.is_none()
        && program.kinds.iter().any(|kind| !kind.handlers.is_empty());
    is_needed.then_some(1 << IDLE_HANDLERS_BIT)
}
