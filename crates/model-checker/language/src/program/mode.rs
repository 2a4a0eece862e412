//! The switches with which a search changes the meaning of a model.
//!
//! The checker often searches a *derived* program instead of the program that it has loaded, for example a program that allows
//! more executions but has fewer states. A proof for such a program also holds for the original.
//!
//! A *tick* is the model's unit of time. In *lockstep*, each thread that is ready takes exactly one step in each tick, whereas
//! at *any pace* it can be arbitrarily fast or slow. A *handler* is the code that a client runs when it gets a notification.
//! A *grant* is one acquisition of a lock. On the *instant network*, messages have no delay.

use std::collections::BTreeMap;

use super::ClassId;

/// The switches of a derived program. All are off in a program as it is loaded.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SearchMode {
    /// Whether a thread can take several steps in one tick. See [`without_lockstep`](super::Program::without_lockstep).
    pub has_fast_steps: bool,
    /// Whether time may pass while a handler is ready. See [`at_any_pace`](super::Program::at_any_pace).
    pub has_slow_handlers: bool,
    /// Whether the search remembers a client's old grant even where it normally assumes that the grant is no longer used. See
    /// [`with_kept_grants`](super::Program::with_kept_grants).
    pub keeps_grants: bool,
    /// Whether a call that the instant network has lost times out immediately. This is for proofs in which pauses, or
    /// clients at any pace, can delay the caller for as long as the timeout would.
    pub forgets_timeouts: bool,
    /// Which writes the search counts as violations of the property `unlocked-write`.
    pub unlocked_writes: UnlockedWrites,
    /// The number of [keys](crate::transform::counter_keys) of each class of counters that has keys. A class is a group of
    /// counters that are compared with each other, and its keys let the search treat the entries of a table of counters
    /// separately.
    pub(crate) counter_keys: BTreeMap<ClassId, u16>,
}

/// The writes that violate `unlocked-write`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum UnlockedWrites {
    /// A write without the lock is reported only as an example, and not as a violation, because fencing can make it harmless.
    #[default]
    Tolerated,
    /// Every write without the lock is a violation.
    Forbidden,
    /// A write is a violation only if it is blind (not computed from a read), its client has never had a grant, and another client
    /// has the lock. Fencing cannot order such a write.
    ForbiddenWithoutGrant,
}
