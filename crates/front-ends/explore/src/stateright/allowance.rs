//! Limits the number of states that stateright's Explorer searches before the user asks for a full
//! search.
//!
//! That search starts by itself, and the number of states in Fencepost's own check is only an
//! estimate of its size. The search therefore gets an *allowance*, a number of states that it may
//! still generate, and waits when the allowance is used up. "Run to completion" lifts the limit.
//! Pausing a search sets its allowance to zero.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use fencepost_search::memory::MemoryGuard;

use super::failure::Failure;

/// The states that stateright may generate before the user has asked for its search.
const STATES: usize = 200_000;

/// The number of states that the search may still generate. All clones share this number.
#[derive(Clone, Debug)]
pub(super) struct Allowance(Arc<AtomicUsize>);

impl Default for Allowance {
    fn default() -> Allowance {
        Allowance(Arc::new(AtomicUsize::new(STATES)))
    }
}

impl Allowance {
    /// Counts a state as [`Allowance::spend`] does, and also makes the search fail if the memory
    /// runs out.
    pub(super) fn spend_within(&self, memory: &MemoryGuard, failure: &Failure) {
        self.spend(failure);
        // The closure gives the largest single allocation to expect, which is estimated as half of
        // the memory in use.
        if memory
            .limit(|| fencepost_memory::resident().unwrap_or(0) / 2)
            .is_some()
        {
            failure.raise(
                "\"Run to completion\" ran out of memory\n  run the command again and open the \
                 links that it prints, which work without \"Run to completion\"",
            );
        }
    }

    /// Counts a state. If none is left, blocks until the limit is lifted or the server stops.
    fn spend(&self, failure: &Failure) {
        let take = |left: usize| left.checked_sub(1);
        let spend = || {
            self.0
                .try_update(Ordering::Relaxed, Ordering::Relaxed, take)
        };
        while spend().is_err() {
            // `guard` unwinds this thread once the server has stopped, which ends the loop.
            failure.guard(|| std::thread::sleep(Duration::from_millis(50)));
        }
    }

    /// Removes the limit.
    pub(super) fn lift(&self) {
        self.0.store(usize::MAX, Ordering::Relaxed);
    }

    /// Makes the search wait for [`Allowance::lift`].
    pub(super) fn withdraw(&self) {
        self.0.store(0, Ordering::Relaxed);
    }

    /// Whether the user has asked for the whole search, and has not paused it.
    pub(super) fn is_lifted(&self) -> bool {
        self.0.load(Ordering::Relaxed) > STATES
    }

    pub(super) fn is_spent(&self) -> bool {
        self.0.load(Ordering::Relaxed) == 0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_search_goes_beyond_the_limit_only_once_it_is_lifted() {
        let (allowance, stopped) = (Allowance::default(), Failure::default());
        stopped.stop();
        let spend = || std::panic::catch_unwind(|| allowance.spend(&stopped));
        assert!((0..STATES).all(|_| spend().is_ok()));
        assert!(
            spend().is_err(),
            "it waits, and so finds the server stopped"
        );
        allowance.lift();
        assert!(spend().is_ok());
        allowance.withdraw();
        assert!(spend().is_err());
    }
}
