//! Follows each timer from a location to its successors.
//!
//! The zones have the ages of the timers, so a location uses the field `age` for a *tag*: the timer's position plus 1.
//! The interpreter keeps the age of a running timer, and starts a new one at 0. So the tags of a successor show
//! where each of its timers came from.

use fencepost_semantics::interpreter::timed::Timer;

pub(super) fn tag_timers(timers: &mut [Timer]) {
    for (tag, timer) in (1..).zip(timers) {
        timer.age = tag;
    }
}

pub(super) fn tag_of(timer: &Timer) -> u16 {
    u16::try_from(timer.age).expect("the timer has a tag")
}

/// The position that a timer had when it was tagged, or `None` if the timer has started since then.
pub(super) fn origin_of(timer: &Timer) -> Option<usize> {
    usize::try_from(timer.age - 1).ok()
}
