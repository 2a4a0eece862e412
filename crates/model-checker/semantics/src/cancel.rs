//! Lets a search cancel a long computation, such as a step with millions of outcomes.
//!
//! The computation calls a *checkpoint* function in its loops. A search installs a handler for its thread, which the checkpoints
//! call, and which cancels the computation by unwinding the stack. If no handler is installed, the checkpoints do nothing.

use std::cell::Cell;

/// Only one in this many checkpoints asks the handler to read the clock.
pub const CLOCK_STRIDE: u32 = 64;
/// A growing collection asks the handler to check the memory once for this many items.
pub const MEMORY_STRIDE: usize = 4096;

/// What a checkpoint asks the handler to check.
#[derive(Clone, Copy, Debug)]
pub enum Poll {
    /// Whether the search has timed out or was interrupted.
    Time,
    /// Whether this many more bytes may be allocated.
    Memory(usize),
}

thread_local! {
    static HANDLER: Cell<fn(Poll)> = const { Cell::new(|_| ()) };
    static CALLS: Cell<u32> = const { Cell::new(0) };
}

/// Sets this thread's handler and restarts its count of checkpoints.
pub fn set_handler(handler: fn(Poll)) {
    HANDLER.set(handler);
    CALLS.set(0);
}

/// Cancels the current work after a timeout or an interrupt.
#[inline]
pub fn checkpoint() {
    let calls = CALLS.get().wrapping_add(1);
    CALLS.set(calls);
    if calls.is_multiple_of(CLOCK_STRIDE) {
        checkpoint_now();
    }
}

/// A [`checkpoint`] that always reads the clock, for loops with slow iterations.
pub fn checkpoint_now() {
    HANDLER.get()(Poll::Time);
}

/// A [`checkpoint`] for a loop that has collected `count` items of `size` bytes. It also cancels when the
/// collection has no room to double.
#[inline]
pub fn checkpoint_growing(count: usize, size: usize) {
    checkpoint();
    if count > 0 && count.is_multiple_of(MEMORY_STRIDE) {
        HANDLER.get()(Poll::Memory(count.saturating_mul(size)));
    }
}
