//! Distributed search: one process per machine, all started with the same command and host list.
//!
//! The processes `connect` once and monitor each other (`heartbeat`) for a whole `session`. Each
//! search opens a `link` per pair for its `channel`. Process 0 computes the result, from the states that `fetch` gets.
//! A missing or lost peer ends in an error on every process.

mod channel;
mod connect;
mod fetch;
mod handshake;
mod heartbeat;
mod hosts;
mod link;
mod listener;
mod search;
mod session;

pub(super) use self::channel::{Channel, Lists};
pub use self::hosts::Cluster;
pub use self::session::ClusterSession;
