//! Verdicts and state counts: the search engines against each other, stateright and SPIN.

#![allow(clippy::unwrap_used, reason = "a test may panic")]

#[path = "../common/mod.rs"]
mod common;
#[path = "../common/process.rs"]
mod process;

mod against_stateright;
mod cancellation;
mod catalogue;
mod cluster;
mod custom;
mod fast;
mod limits;
mod messages;
mod ranks;
mod stopped_time;
