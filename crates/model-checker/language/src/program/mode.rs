//! How a search varies the program that the model states.

use std::collections::BTreeMap;

use super::ClassId;

/// The switches of a derived program. All are off in a program as it is loaded.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SearchMode {
    /// Whether a thread can take several steps in one tick. See [`without_lockstep`](super::Program::without_lockstep).
    pub has_fast_steps: bool,
    /// Whether time may pass while a handler is ready. See [`at_any_pace`](super::Program::at_any_pace).
    pub has_slow_handlers: bool,
    /// See [`with_kept_grants`](super::Program::with_kept_grants).
    pub keeps_grants: bool,
    /// Whether a call that the instant network has lost times out at once. This is for proofs in which pauses, or
    /// clients at any pace, can delay the caller for as long as the timeout would.
    pub forgets_timeouts: bool,
    /// What a search takes for a violation of `unlocked-write`.
    pub unlocked_writes: UnlockedWrites,
    /// The number of [keys](crate::transform::counter_keys) of each class of counters that has any.
    pub(crate) counter_keys: BTreeMap<ClassId, u16>,
}

/// The writes that violate `unlocked-write`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum UnlockedWrites {
    /// Every write without the lock is an example, because a fence can make it harmless.
    #[default]
    Tolerated,
    /// Every write without the lock is a violation.
    Forbidden,
    /// Only a blind write is, if its client has never had a grant and another has the lock. No fence orders such a write.
    ForbiddenWithoutGrant,
}
