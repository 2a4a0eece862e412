//! Lets the clock move for a thread that reads it and waits with a zero timeout, again and again.
//!
//! Python's `multiprocessing` does that until the time is later than its deadline. Some of these waits get a timer, so the
//! clock still moves only while all threads are at rest. `preload/clock.c` has the same rule.

use super::page::MILLISECOND;

/// An event loop that has work makes a few such waits in a row.
const REPEATS_PER_BLOCK: u32 = 64;
/// The first timers are due at once, and each expiry adds a nanosecond. A wall time in a `double` changes after 239 of them.
const NANOSECOND_BLOCKS: u32 = 256;
/// A thread that goes on after these too is in a busy wait.
const MILLISECOND_BLOCKS: u32 = 5000;

#[derive(Default)]
pub(super) struct ZeroWaits {
    /// Since its last wait with a zero timeout.
    pub(super) has_read_clock: bool,
    /// Since its last wait that could block.
    pub(super) repeats: u32,
    blocks: u32,
    /// The end of the last timer. If the clock is past it, the thread has rested for another reason.
    until: i64,
}

impl ZeroWaits {
    /// Counts a wait, and returns the duration of its timer if it gets one.
    pub(super) fn count(&mut self, now: i64) -> Option<i64> {
        if !std::mem::take(&mut self.has_read_clock) {
            return None;
        }
        if now > self.until {
            (self.repeats, self.blocks, self.until) = (0, 0, now);
        }
        if self.blocks == NANOSECOND_BLOCKS + MILLISECOND_BLOCKS {
            return None;
        }
        self.repeats += 1;
        if self.repeats < REPEATS_PER_BLOCK {
            return None;
        }
        let duration = if self.blocks < NANOSECOND_BLOCKS {
            0
        } else {
            MILLISECOND
        };
        (self.repeats, self.blocks, self.until) = (0, self.blocks + 1, now + duration);
        Some(duration)
    }
}
