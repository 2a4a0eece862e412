//! Static analyses, which answer questions about a model's code without running it.
//!
//! They work on a [`Program`](crate::program::Program), in which names have been resolved and the code is a list of instructions.
//! Most of the analyses are methods of that type.

mod assumptions;
pub(crate) mod capacity;
mod comparisons;
pub mod constants;
pub mod contenders;
pub mod decisions;
mod grants;
mod holding;
mod infallible;
pub(crate) mod instant_flow;
pub mod live_variables;
pub mod missing_annotations;
mod protected_values;
pub mod queries;
mod reachable;
pub mod repeated_writes;
pub mod requests;
mod rule_cycles;
mod sections;
pub mod shared_data;
pub mod steps;
mod stopped_time;
mod threads;
mod timer_uses;
pub mod types;
pub mod unassigned;
mod unclear_work;
mod unread;
pub mod work;
mod work_changes;
