//! The built-in properties: safety monitors and liveness acceptance conditions.
//!
//! A monitor is a state machine over [`Observation`](crate::interpreter::Observation)s and the
//! ghost state derived from them. It never reads a model's variables, so it is independent of the
//! protocol that it checks. Its state is a slice of slots, which lets the interpreter and the
//! compiled model use the same monitors.
//!
//! A liveness property has no monitor; it describes cycles for the search to find.

pub(crate) mod acceptance;
mod acquisition;
mod attempts;
mod belief_overlap;

mod applicability;
pub mod basis;
mod beliefs;

mod check;
mod context;
mod control_flow;
mod count;
mod decisions;
mod double_grant;
mod duplicate_effect;
mod facts;
mod false_rejection;
#[cfg(test)]
pub(crate) mod fixtures;
mod foreign_release;
mod ghost_state;
mod grant_order;
mod grant_overlap;
mod id;
mod info;
mod jobs;
mod late_calls;
mod layout;
mod ledger;
mod liveness;
mod lost_update;
pub mod marks;
mod monitor;
mod monitors;
pub(crate) mod name;
mod release_tags;

mod rivals;
mod stale_decision;
mod stale_overwrite;
mod stale_read;
mod subjects;

#[cfg(test)]
mod tests;
mod token_order;
mod turnover;
mod unlocked_write;
mod uses;
mod workers;

pub use applicability::has_blind_write;
pub use beliefs::{belief_change, reads_beliefs};
pub use check::{CheckId, CheckSet};
pub use control_flow::can_execute_twice;
pub use decisions::Decisions;
pub use facts::MOST_FACTS;
pub use grant_order::{DeadGrant, GrantOrderSlots, GrantTracking, TrackedAgent, TrackedClient};
pub use id::PropertyId;
pub use info::PropertyInfo;
pub use jobs::Jobs;
pub use late_calls::can_be_late;
pub use layout::Footprint;
pub use liveness::response_conditions;
pub use monitors::{MonitorOutput, Monitors, SignalOutput, check_size};
pub use name::{Level, Property};
pub use rivals::Rivals;
pub use subjects::Subjects;
pub use unlocked_write::holders_for;
pub use uses::Uses;
pub use workers::Workers;
