//! The search of the states of a system of actors.
//!
//! The search represents time by *zones*, which are sets of possible clock values. It merges zones, so it can see *facts*, such
//! as a violation, that no real execution has. A fact therefore counts only after an execution with exact times has been replayed
//! and has reached it.

pub(crate) mod findings;
mod limits;
pub(crate) mod pass;
mod precision;
mod reduction;
mod replay;
mod shrink;
mod stopped_clock;
mod store;
mod symmetry;
#[cfg(test)]
mod tests;
mod walks;
mod zones;
