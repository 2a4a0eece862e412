//! The sizes at which the driver changes its plan. They count states, so every choice is deterministic.

/// A search with more states may be split by monitor. Smaller in the crate's tests.
pub(super) const LARGE: usize = if cfg!(test) { 1 << 8 } else { 1 << 19 };
/// It is split if the model without monitors has at most this many.
pub(super) const SMALL_MODEL: usize = LARGE / 4;
/// A probe before a shortcut.
pub(super) const PROBE: usize = LARGE / 32;
/// A proof without pauses can be as small as that, so its probe gets only this much per property.
pub(super) const PROBE_PER_PROPERTY: usize = PROBE / 8;
/// A smaller proof goes on after an [urgent](crate::Pass::urgent) violation.
pub(super) const CHEAP_PROOF: usize = LARGE / 2;
/// A search is first suspended here, for its [alternatives](super::alternatives).
pub(super) const FIRST_SUSPENSION: usize = LARGE / 8;
/// A larger proof of progress waits for a probe that looks for a loop.
pub(super) const BEFORE_LOOPS: usize = LARGE / 2;
/// The first turn of a shortcut. After each, the narrowest program gets a quarter as much.
pub(super) const FIRST_TURN: usize = 8 * LARGE;
/// The ratio of one turn to the last.
pub(super) const GROWTH: usize = 32;
/// Each search for a property that a bound has made unprovable.
pub(super) const UNPROVABLE: usize = LARGE;
/// All that follows a violation, if [one is enough](crate::Demand::decisive) for a report.
pub const AFTER_FAILURE: usize = LARGE;
