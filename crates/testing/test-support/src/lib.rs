//! Random model files, the catalogue, the manual and test sizes, shared by the tests of all crates.

#![allow(missing_docs, clippy::unwrap_used, reason = "test code")]

pub mod catalogue;
pub mod effort;
pub mod manual;
pub mod process;
pub mod random_actions;
pub mod random_calls;
pub mod random_clients;
pub mod random_data;
pub mod random_decisions;
pub mod random_durations;
pub mod random_jobs;
pub mod random_losses;
pub mod random_model;
pub mod random_pairs;
pub mod random_property;
pub mod random_sharing;
pub mod random_stamps;
pub mod random_threads;
pub mod random_timers;
pub mod random_work;
pub mod rng;

// Tests and benchmarks use the command's allocator, with which the interpreter is about a quarter faster.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
