//! Fairness for handlers that run at any pace: in a fair cycle, they catch up again and again.

use fencepost_language::program::Program;

/// The bit of [`idle_handlers_fact`]. The facts about threads stay below it.
pub const IDLE_HANDLERS_BIT: usize = 63;

/// The fact that no handler is ready, if a tick does not wait for that.
#[must_use]
pub fn idle_handlers_fact(program: &Program) -> Option<u64> {
    let is_needed = program.mode.has_slow_handlers
        && program.timing.is_none()
        && program.kinds.iter().any(|kind| !kind.handlers.is_empty());
    is_needed.then_some(1 << IDLE_HANDLERS_BIT)
}
