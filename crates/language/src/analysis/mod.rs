//! Static analyses of a resolved [`Program`](crate::program::Program). Most are methods of it.

mod assumptions;
pub(crate) mod capacity;
mod comparisons;
pub mod constants;
pub mod contenders;
mod grants;
mod holding;
pub(crate) mod instant_flow;
pub mod live_variables;
pub mod missing_annotations;
mod protected_values;
pub mod queries;
mod reachable;
pub mod repeated_writes;
pub mod requests;
mod sections;
pub mod shared_data;
pub mod steps;
mod threads;
pub mod types;
pub mod unassigned;
mod unclear_work;
pub mod work;
mod work_changes;
