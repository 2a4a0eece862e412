//! Properties: small state machines that judge observations.
//!
//! A monitor sees [`Observation`](crate::interpreter::observation::Observation)s and the books that are kept
//! from them, never a variable of a program. So the audit is independent of the decisions it audits,
//! and shares no code with them. What monitors remember is a region of small numbers, so that whoever
//! carries it, an interpreter beside its states or a compiled world in its slots, uses the same ones.
//!
//! Properties of infinite executions have no monitor: they say which loops the search has to look for
//! in the graph that it explored.

mod attempts;
mod belief_overlap;

mod applicability;
mod beliefs;
mod client_flags;
mod context;
mod control_flow;
mod count;
mod double_grant;
mod duplicate_effect;
mod facts;
mod false_rejection;
#[cfg(test)]
pub(crate) mod fixtures;
mod foreign_release;
mod ghost_state;
mod grant_overlap;
mod jobs;
mod late_calls;
mod layout;
mod ledger;
mod liveness;
mod lost_update;
pub mod marks;
mod monitors;
mod name;
mod snapshots;
mod stale_overwrite;
mod stale_read;

#[cfg(test)]
mod tests;
mod token_order;
mod unlocked_write;
mod uses;

pub use control_flow::can_come_twice;
pub use facts::MOST_FACTS;
pub use jobs::Jobs;
pub use late_calls::can_be_late;
pub use layout::Footprint;
pub use monitors::{MonitorOutput, Monitors};
pub use name::{Level, Property, PropertySet};
pub use uses::Uses;

use std::fmt::Debug;
use std::ops::Range;

use ghost_state::GhostState;

use context::Moment;
use layout::At;

/// Judges one observation after another.
trait Monitor: Debug + Send + Sync {
    /// What the property says of this moment. The books are as they were before it. What the monitor
    /// itself remembers is brought up to date.
    fn judge(&self, books: &GhostState, memory: &mut [u16], moment: &Moment<'_>) -> Ruling;

    /// Says what [`Monitor::judge`] can touch at such a moment.
    fn touches(&self, books: &GhostState, moment: &Moment<'_>, touched: &mut Footprint);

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
