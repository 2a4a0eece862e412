//! Stops work that has no partial result, such as rendering a report, before it exceeds a memory limit or exhausts the system's
//! memory.
//!
//! The work runs inside `within`, and calls `checkpoint` or `reserve` from time to time. If memory is short, these functions
//! unwind the stack as a panic would, and `within` turns that into an error. The *resident* size is the physical memory that the
//! process uses.

use std::cell::Cell;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};

use crate::system::{can_allocate, resident};

/// Work may always grow by this many bytes, so that a search that has used all memory still gets its report.
const ALLOWANCE: usize = 16 << 20;

/// Only one checkpoint in this many measures the memory, because asking the system takes as long as processing several steps of a
/// counterexample.
const CHECKPOINTS_PER_PROBE: usize = 64;

thread_local! {
    static CURRENT: Cell<Option<Scope>> = const { Cell::new(None) };
    static CHECKPOINTS: Cell<usize> = const { Cell::new(0) };
}

#[derive(Clone, Copy)]
struct Scope {
    limit: Option<usize>,
    /// The resident size up to which the work is never stopped.
    allowed: usize,
}

/// Why work was stopped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Exhausted {
    /// The process would exceed this limit, in bytes.
    Limit(usize),
    /// The machine, a cgroup or `ulimit -v` leaves too little memory.
    System,
}

/// Runs `work`, whose calls of [`checkpoint`] and [`reserve`] on this thread unwind if memory is short.
///
/// # Errors
/// If the process would hold more than `limit` bytes, or more than the system allows.
pub fn within<T>(limit: Option<usize>, work: impl FnOnce() -> T) -> Result<T, Exhausted> {
    let allowed = resident().unwrap_or(0) + ALLOWANCE;
    let enclosing = CURRENT.replace(Some(Scope { limit, allowed }));
    let result = catch_unwind(AssertUnwindSafe(work));
    CURRENT.set(enclosing);
    result.map_err(|payload| match payload.downcast::<Exhausted>() {
        Ok(exhausted) => *exhausted,
        Err(panic) => resume_unwind(panic),
    })
}

/// Stops the work if memory is short. Call this in each iteration of a loop whose memory use grows. Outside [`within`], it does
/// nothing.
pub fn checkpoint() {
    let count = CHECKPOINTS.replace(CHECKPOINTS.get().wrapping_add(1));
    if count.is_multiple_of(CHECKPOINTS_PER_PROBE) {
        reserve(0);
    }
}

/// Stops the work if `bytes` more bytes are not available. Call this before a large allocation. Outside [`within`], it does
/// nothing.
pub fn reserve(bytes: usize) {
    let Some(Scope { limit, allowed }) = CURRENT.get() else {
        return;
    };
    let needed = resident().unwrap_or(0).saturating_add(bytes);
    let exhausted = match limit {
        _ if needed <= allowed => return,
        Some(limit) if needed > limit => Exhausted::Limit(limit),
        _ if can_allocate(bytes) => return,
        _ => Exhausted::System,
    };
    resume_unwind(Box::new(exhausted));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn work_is_stopped_only_inside_its_scope() {
        let limit = 1 << 30;
        assert_eq!(within(Some(limit), || reserve(1)), Ok(()));
        assert_eq!(
            within(Some(limit), || reserve(2 * limit)),
            Err(Exhausted::Limit(limit))
        );
        assert_eq!(within(None, || reserve(1 << 60)), Err(Exhausted::System));
        assert!(catch_unwind(|| reserve(1 << 60)).is_ok());
    }

    #[test]
    fn a_panic_is_not_taken_for_a_lack_of_memory() {
        assert!(catch_unwind(|| within(None, || panic!("a defect"))).is_err());
    }
}
