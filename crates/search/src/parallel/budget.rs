//! Limits, looked at while there is still time to stop.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use crate::cancel::Deadline;
use crate::{Limit, Limits, Progress, memory};

/// What all workers of one process may use together.
///
/// Who needs much memory claims it before. What the process really has is more than that, so it is looked
/// up, the oftener the less is left.
#[derive(Debug)]
pub(super) struct Budget {
    limits: Limits,
    used: AtomicUsize,
    /// Up to so much may be claimed before it is looked up again.
    granted: AtomicUsize,
    begin: Instant,
}

/// Searches that take less are not worth a look, unless there is a limit.
const LITTLE: usize = 16 << 20;

/// How much is granted at a time.
const LEAST: usize = 1 << 18;
const MOST: usize = 16 << 20;

impl Budget {
    /// The budget that these limits leave, counted from now.
    pub(super) fn new(limits: &Limits) -> Budget {
        let granted = match limits.memory {
            Some(_) => 0,
            None => LITTLE,
        };
        Budget {
            limits: limits.clone(),
            used: AtomicUsize::new(0),
            granted: AtomicUsize::new(granted),
            begin: Instant::now(),
        }
    }

    /// The same limits, for checkpoints.
    pub(super) fn deadline(&self) -> Deadline {
        Deadline::new(&self.limits, self.begin)
    }

    /// How long the search has run.
    pub(super) fn elapsed(&self) -> Duration {
        self.begin.elapsed()
    }

    /// Asks for memory before it is taken.
    pub(super) fn claim(&self, bytes: usize) -> Result<(), Limit> {
        let used = self.used.fetch_add(bytes, Ordering::Relaxed) + bytes;
        if used <= self.granted.load(Ordering::Relaxed) {
            return Ok(());
        }
        let looked = self.look(used, bytes);
        looked.inspect_err(|_| self.release(bytes))
    }

    /// Looks whether there are so many bytes more.
    #[cold]
    fn look(&self, used: usize, bytes: usize) -> Result<(), Limit> {
        let most = self.limits.memory.unwrap_or(usize::MAX);
        let taken = memory::resident().unwrap_or(used - bytes);
        let Some(left) = most.checked_sub(taken.saturating_add(bytes)) else {
            return Err(Limit::Memory(most));
        };
        if !memory::has_room_for(bytes) {
            return Err(Limit::NoMemory);
        }
        let granted = used.saturating_add((left / 4).clamp(LEAST, MOST));
        self.granted.store(granted, Ordering::Relaxed);
        Ok(())
    }

    /// Hands memory back.
    pub(super) fn release(&self, bytes: usize) {
        self.used.fetch_sub(bytes, Ordering::Relaxed);
    }

    /// The limit that has been reached by a search that is so far, if there is one.
    pub(super) fn exceeded(&self, extent: Progress) -> Option<Limit> {
        self.limits.exceeded(self.begin, extent)
    }

    /// Whether there are more states than there may be.
    pub(super) fn too_many(&self, states: usize) -> Option<Limit> {
        self.limits.too_many(states)
    }

    /// Whether the time is up, or somebody has asked to stop.
    pub(super) fn is_over(&self) -> Option<Limit> {
        self.limits.is_over(self.begin)
    }
}
