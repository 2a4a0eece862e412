//! Stops a search before a failed allocation or the OOM killer would end the process.

use std::sync::atomic::{AtomicUsize, Ordering};

use fencepost_memory::{can_allocate, resident};

use super::{Limit, Limits};

/// Returns the limit that an allocation of `bytes` more would exceed, if there is such a limit.
pub fn lacks(limits: &Limits, bytes: usize) -> Option<Limit> {
    let needed = || resident().unwrap_or(0).saturating_add(bytes);
    match limits.memory {
        Some(max) if needed() > max => Some(Limit::Memory(max)),
        _ => (!can_allocate(bytes.saturating_mul(2))).then_some(Limit::NoMemory),
    }
}

/// A periodic free-memory check for searches that do not track their allocations.
#[derive(Debug, Default)]
pub struct MemoryGuard {
    calls: AtomicUsize,
}

/// The number of states between two checks of the memory. This many states take a few megabytes.
const PROBE_INTERVAL: usize = 256;

impl MemoryGuard {
    /// Call once per explored state. `at_once` gives the largest single allocation to expect.
    pub fn limit(&self, at_once: impl FnOnce() -> usize) -> Option<Limit> {
        let calls = self.calls.fetch_add(1, Ordering::Relaxed) + 1;
        let is_due = calls.is_multiple_of(PROBE_INTERVAL);
        (is_due && !can_allocate(at_once())).then_some(Limit::NoMemory)
    }
}
