//! Selects the states whose successors are *cross-checked*: computed a second time without the
//! cache of transitions, and compared with the cached result.
//!
//! This is a test of the cache. Unit tests check every state, other builds with debug assertions
//! check one state in 64, and a release build normally does not check any state.

use std::cell::Cell;

thread_local! {
    static EVERY_STATE: Cell<bool> = const { Cell::new(cfg!(test)) };
}

/// Runs `search` with every state cross-checked instead of a sample. Meant for differential tests: it
/// applies to searches started on this thread.
#[doc(hidden)]
pub fn cross_checked<T>(search: impl FnOnce() -> T) -> T {
    let before = EVERY_STATE.replace(true);
    let result = search();
    EVERY_STATE.set(before);
    result
}

/// Selects the states that one worker cross-checks.
#[derive(Clone, Copy, Debug)]
pub(super) struct CrossCheck {
    /// One state in this many is checked.
    period: u8,
    position: u8,
}

impl CrossCheck {
    pub(super) fn for_this_thread() -> CrossCheck {
        CrossCheck {
            period: if EVERY_STATE.get() { 1 } else { 64 },
            position: 0,
        }
    }

    /// With debug assertions, every search checks a sample.
    #[inline]
    pub(super) fn is_enabled(self) -> bool {
        cfg!(debug_assertions) || self.is_complete()
    }

    pub(super) fn is_complete(self) -> bool {
        self.period == 1
    }

    /// Counts one state and returns whether to check it.
    pub(super) fn selects_next(&mut self) -> bool {
        self.position = (self.position + 1) % self.period;
        self.position == 0
    }
}
