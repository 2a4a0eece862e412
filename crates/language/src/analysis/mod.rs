//! Static analyses of a resolved [`Program`](crate::program::Program). Most are methods of it.

pub mod acquisitions;
mod assumptions;
pub(crate) mod capacity;
mod comparisons;
mod holding;
pub mod live_variables;
pub mod queries;
mod reachable;
mod roles;
pub mod waiting_writes;
