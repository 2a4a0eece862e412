//! Defines the *marks*, which are bits that say what happens in a transition.
//!
//! A counterexample to a liveness property ends in a cycle that repeats forever. An *acceptance condition* describes such cycles
//! by the marks that they must or must not contain. All marks share one `u32`: three fixed bits, then one bit for each of the
//! first `LOCKS` locks, and then one bit for each of the first `THREADS` threads.

use fencepost_language::program::{LockId, ThreadId};

/// A tick, the model's unit of time, ends.
pub const TICK: u32 = 1;
/// A write is accepted.
pub const WROTE: u32 = 1 << 1;
/// A client executes `want`, which says that it asks for a lock.
pub const WANTED: u32 = 1 << 2;

/// How many locks have a mark.
pub const LOCKS: u8 = 9;
/// How many threads have a mark.
pub const THREADS: u8 = 20;

/// The mark that says that a client gets this lock. Returns `None` if the lock's index is [`LOCKS`] or higher.
#[must_use]
pub fn granted(lock: LockId) -> Option<u32> {
    let lock = u8::from(lock);
    (lock < LOCKS).then(|| 1 << (3 + lock))
}

/// The mark that says that this thread takes a step. It is used to rule out cycles in which a thread with `pace = "any"` could
/// run but never does. Returns `None` if the thread's index is [`THREADS`] or higher.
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
