//! Transition marks: the fixed bits from which liveness acceptance conditions are built.

use fencepost_language::program::{LockId, ThreadId};

/// A tick ends.
pub const TICK: u32 = 1;
/// A write is accepted.
pub const WROTE: u32 = 1 << 1;
/// A client executes `want`.
pub const WANTED: u32 = 1 << 2;

/// How many locks have a mark.
pub const LOCKS: u8 = 9;
/// How many threads have a mark.
pub const THREADS: u8 = 20;

/// A grant of this lock begins; `None` for locks from [`LOCKS`] on.
#[must_use]
pub fn granted(lock: LockId) -> Option<u32> {
    let lock = u8::from(lock);
    (lock < LOCKS).then(|| 1 << (3 + lock))
}

/// This thread takes a step; used for fairness under `pace = "any"`. `None` from [`THREADS`] on.
#[must_use]
pub fn acted(thread: ThreadId) -> Option<u32> {
    let thread = u8::from(thread);
    (thread < THREADS).then(|| 1 << (3 + LOCKS + thread))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn marks_have_distinct_bits() {
        let locks = (0..=LOCKS).map(LockId).filter_map(granted);
        let threads = (0..=THREADS).map(ThreadId).filter_map(acted);
        let all: Vec<u32> = [TICK, WROTE, WANTED]
            .into_iter()
            .chain(locks)
            .chain(threads)
            .collect();
        assert_eq!(all.len(), 32);
        assert_eq!(
            all.iter().fold(0, |sum: u32, mark| sum | mark).count_ones(),
            32
        );
    }
}
