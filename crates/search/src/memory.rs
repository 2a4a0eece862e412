//! Stops a search before a failed allocation or the OOM killer would end the process.

use std::sync::atomic::{AtomicUsize, Ordering};

use fencepost_memory::can_allocate;

use super::Limit;

/// A periodic free-memory check for searches that do not track their allocations.
#[derive(Debug, Default)]
pub struct MemoryGuard {
    calls: AtomicUsize,
}

/// States between checks; they take a few megabytes.
const PROBE_INTERVAL: usize = 256;

impl MemoryGuard {
    /// Call once per explored state. `at_once` gives the largest single allocation to expect.
    pub fn limit(&self, at_once: impl FnOnce() -> usize) -> Option<Limit> {
        let calls = self.calls.fetch_add(1, Ordering::Relaxed) + 1;
        let is_due = calls.is_multiple_of(PROBE_INTERVAL);
        (is_due && !can_allocate(at_once())).then_some(Limit::NoMemory)
    }
}
