//! The search. It merges zones, and counts only those facts that replay with exact times.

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
