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
mod promises;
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

pub use symmetry::{Interchangeable, Permutation, Symmetry};
pub(super) use timer::interval;
pub use timer::{Site, Timer, true_time};
