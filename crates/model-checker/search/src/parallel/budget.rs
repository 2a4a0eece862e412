//! Limit checks and memory accounting, shared by the workers of one process.
//!
//! Workers claim large allocations in advance. Claims underestimate real use, so the resident size
//! is also probed, more often as the limit gets closer.
//!
//! To *probe* is to ask the operating system how much memory the process uses. Each probe *grants* a number of bytes that can be
//! claimed without another probe: a quarter of the memory that is left, within fixed bounds.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use web_time::Instant;

use crate::cancel::Deadline;
use crate::{Limit, Limits, Progress};

#[derive(Debug)]
pub(super) struct Budget {
    limits: Limits,
    /// The number of bytes that are claimed now.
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

    /// The budget's limits as a deadline, which cancellation checkpoints can test.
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

    /// Counts memory that is already allocated. If it exceeds the limit, the next claim fails.
    pub(super) fn record(&self, bytes: usize) {
        self.used.fetch_add(bytes, Ordering::Relaxed);
    }

    #[cold]
    fn probe(&self, used: usize, bytes: usize) -> Result<(), Limit> {
        let max = self.limits.memory.unwrap_or(usize::MAX);
        let taken = fencepost_memory::resident().unwrap_or(used - bytes);
        let Some(left) = max.checked_sub(taken.saturating_add(bytes)) else {
            return Err(Limit::Memory(max));
        };
        if !fencepost_memory::can_allocate(bytes) {
            return Err(Limit::NoMemory);
        }
        let granted = used.saturating_add((left / 4).clamp(MIN_GRANT, MAX_GRANT));
        self.granted.store(granted, Ordering::Relaxed);
        Ok(())
    }

    /// Bytes that can still be claimed.
    pub(super) fn spare(&self) -> usize {
        let left = |max: usize| max.saturating_sub(fencepost_memory::resident().unwrap_or(0));
        let limits = self.limits.memory.map(left).into_iter();
        limits
            .chain(fencepost_memory::available())
            .min()
            .unwrap_or(usize::MAX)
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

    /// Fails once the search [is over](Budget::is_over).
    pub(super) fn check_time(&self) -> Result<(), Limit> {
        self.is_over().map_or(Ok(()), Err)
    }
}

/// A claim on the memory budget, released on drop.
#[derive(Debug)]
pub(super) struct Claim {
    budget: Arc<Budget>,
    bytes: usize,
}

impl Claim {
    pub(super) fn new(budget: &Arc<Budget>) -> Claim {
        Claim {
            budget: Arc::clone(budget),
            bytes: 0,
        }
    }

    /// Call before allocating.
    pub(super) fn add(&mut self, bytes: usize) -> Result<(), Limit> {
        self.budget.claim(bytes)?;
        self.bytes += bytes;
        Ok(())
    }

    /// Increases the claim to a total of `bytes`, unless it is already that large.
    pub(super) fn raise_to(&mut self, bytes: usize) -> Result<(), Limit> {
        self.add(bytes.saturating_sub(self.bytes))
    }

    pub(super) fn remove(&mut self, bytes: usize) {
        let bytes = bytes.min(self.bytes);
        self.budget.release(bytes);
        self.bytes -= bytes;
    }
}

impl Drop for Claim {
    fn drop(&mut self) {
        self.budget.release(self.bytes);
    }
}
