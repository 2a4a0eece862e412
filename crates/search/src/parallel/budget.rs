//! Limit checks and memory accounting, shared by the workers of one process.
//!
//! Workers claim large allocations in advance. Claims underestimate real use, so the resident size
//! is also probed, more often as the limit gets closer.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use crate::cancel::Deadline;
use crate::{Limit, Limits, Progress, memory};

#[derive(Debug)]
pub(super) struct Budget {
    limits: Limits,
    used: AtomicUsize,
    /// Total claims allowed before the next probe.
    granted: AtomicUsize,
    begin: Instant,
}

/// Without a memory limit, smaller searches are not probed.
const UNPROBED_BYTES: usize = 16 << 20;

/// Bounds on the bytes granted between probes.
const MIN_GRANT: usize = 1 << 18;
const MAX_GRANT: usize = 16 << 20;

impl Budget {
    pub(super) fn new(limits: &Limits) -> Budget {
        let granted = match limits.memory {
            Some(_) => 0,
            None => UNPROBED_BYTES,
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

    pub(super) fn elapsed(&self) -> Duration {
        self.begin.elapsed()
    }

    /// Call before allocating.
    pub(super) fn claim(&self, bytes: usize) -> Result<(), Limit> {
        let used = self.used.fetch_add(bytes, Ordering::Relaxed) + bytes;
        if used <= self.granted.load(Ordering::Relaxed) {
            return Ok(());
        }
        let probed = self.probe(used, bytes);
        probed.inspect_err(|_| self.release(bytes))
    }

    #[cold]
    fn probe(&self, used: usize, bytes: usize) -> Result<(), Limit> {
        let max = self.limits.memory.unwrap_or(usize::MAX);
        let taken = memory::resident().unwrap_or(used - bytes);
        let Some(left) = max.checked_sub(taken.saturating_add(bytes)) else {
            return Err(Limit::Memory(max));
        };
        if !memory::can_allocate(bytes) {
            return Err(Limit::NoMemory);
        }
        let granted = used.saturating_add((left / 4).clamp(MIN_GRANT, MAX_GRANT));
        self.granted.store(granted, Ordering::Relaxed);
        Ok(())
    }

    pub(super) fn release(&self, bytes: usize) {
        self.used.fetch_sub(bytes, Ordering::Relaxed);
    }

    pub(super) fn exceeded(&self, progress: Progress) -> Option<Limit> {
        self.limits.exceeded(self.begin, progress)
    }

    pub(super) fn too_many(&self, states: usize) -> Option<Limit> {
        self.limits.too_many(states)
    }

    pub(super) fn is_over(&self) -> Option<Limit> {
        self.limits.is_over(self.begin)
    }
}
