//! Locks with real durations, for the tests and the benchmark.

pub(crate) mod majority;
pub(crate) mod refresh;
mod time;
