//! Properties: small state machines that judge observations.
//!
//! A monitor sees [`Observation`](crate::world::observation::Observation)s and the books that are kept
//! from them, never a variable of a program. So the audit is independent of the decisions it audits,
//! and shares no code with them. What monitors remember is a region of small numbers, so that whoever
//! carries it, an interpreter beside its states or a compiled world in its slots, uses the same ones.
//!
//! Properties of infinite executions have no monitor: they say which loops the search has to look for
//! in the graph that it explored.

mod attempts;
mod belief_overlap;

mod beliefs;
mod books;
mod count;
mod double_grant;
mod duplicate_effect;
mod facts;
mod false_rejection;
mod flow;
mod foreign_release;
mod grant_overlap;
mod jobs;
mod late_calls;
mod layout;
mod ledger;
mod liveness;
mod lost_update;
mod marked;
pub mod marks;
mod moment;
mod monitors;
mod name;
mod not_asked;
#[cfg(test)]
pub(crate) mod small;
mod snapshots;
mod stale_overwrite;
mod stale_read;

#[cfg(test)]
mod tests;
mod token_order;
mod unlocked_write;
mod uses;

pub use facts::MOST_FACTS;
pub use flow::can_come_twice;
pub use layout::Touched;
pub use monitors::{Judged, Monitors};
pub use name::{Level, Property, PropertySet};

use std::fmt::Debug;
use std::ops::Range;

use books::Books;

use layout::At;
use moment::Moment;

/// Judges one observation after another.
trait Monitor: Debug + Send + Sync {
    /// What the property says of this moment. The books are as they were before it. What the monitor
    /// itself remembers is brought up to date.
    fn judge(&self, books: &Books, memory: &mut [u16], moment: &Moment<'_>) -> Ruling;

    /// Says what [`Monitor::judge`] can touch at such a moment.
    fn touches(&self, books: &Books, moment: &Moment<'_>, touched: &mut Touched);

    /// Lists in its memory that have to be sorted anew once what stands in them was renamed.
    fn lists(&self) -> Vec<Range<At>> {
        Vec::new()
    }
}

/// What a monitor says of a moment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Ruling {
    /// Nothing is violated.
    Holds,
    /// The property is violated.
    Violated,
    /// There is more to remember than there is room for.
    Full,
}

impl From<bool> for Ruling {
    fn from(is_violated: bool) -> Ruling {
        if is_violated {
            Ruling::Violated
        } else {
            Ruling::Holds
        }
    }
}
