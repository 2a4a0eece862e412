//! Locks with real durations, for the tests and the benchmark.

pub(crate) mod majority;
pub(crate) mod refresh;
pub(crate) mod shutdown;
pub(crate) mod stepdown;
mod time;
