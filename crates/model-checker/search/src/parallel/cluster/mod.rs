//! Distributed search: one process per machine, all started with the same command and host list.
//!
//! The processes `connect` once, and monitor each other (`heartbeat`) for a whole `session`. All
//! else goes through one timely dataflow, the `channel`. Process 0 concludes each `search`, from
//! the states that `fetch` gets, and tells the others its findings. So all choose the same next
//! search. A missing or lost peer ends in an error on every process.

mod channel;
mod connect;
mod fetch;
mod handshake;
mod heartbeat;
mod hosts;
mod listener;
mod search;
mod session;

pub(super) use self::channel::Channel;
pub use self::hosts::Cluster;
pub use self::session::{ClusterSession, agree_on_limits, on_process_0, require_same};
