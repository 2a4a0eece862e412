//! The loader, through its public interface.

#![allow(clippy::unwrap_used, reason = "a test may panic")]

mod durations;
mod input;
