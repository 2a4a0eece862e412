//! Continuous time, for programs that set `time.step`.
//!
//! Statements run as in tick programs, and start a countdown by storing the index of a duration in it. After each
//! event, `settle` replaces such indexes by handles to the state's [`Timer`]s, so copying a `timer` variable shares
//! its timer. [`TimeEvent`](super::TimeEvent)s take the place of the tick.
//!
//! Only the enabling of events depends on the ages of the timers. Without the ages, a state is therefore a location
//! of a timed automaton, which is how the zone engine sees it.

mod countdowns;
mod dead_timers;
mod early_replies;
mod empty_waits;
mod events;
mod instants;
mod pause_gaps;
pub(super) mod promises;
mod remainders;
mod repetition;
mod responses;
mod settle;
mod signature;
mod skew;
pub(super) mod stamp;
mod symmetry;
pub(super) mod timer;
mod transposition;
mod wakeups;

pub use countdowns::{Countdown, Countdowns, waits_for_timer};
pub use early_replies::has_plain_replies;
pub use empty_waits::after_empty_wait;
pub use events::{end_timer, expiries, shift_timers};
pub use settle::{Deadline, Settlement, remove_timer};
pub use signature::Signatures;
pub use symmetry::{Interchangeable, Permutation, Symmetry};
pub use timer::{FIRST_HANDLE, RADIX, Site, Timer, handle, interval, timer_of, true_time};
pub use transposition::SlotExchange;
pub use wakeups::{has_wakeups, reply_only_wakes};
