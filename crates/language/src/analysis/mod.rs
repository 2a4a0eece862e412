//! Static analyses of a resolved [`Program`](crate::program::Program). Most are methods of it.

mod assumptions;
pub mod callbacks;
pub(crate) mod capacity;
mod comparisons;
pub mod contenders;
mod grants;
mod holding;
pub(crate) mod instant_flow;
pub mod jobs;
pub mod live_variables;
pub mod missing_annotations;
mod possible_sections;
mod protected_values;
pub mod queries;
mod reachable;
mod released;
pub mod repeated_writes;
mod sections;
pub mod steps;
mod threads;
pub mod unassigned;
