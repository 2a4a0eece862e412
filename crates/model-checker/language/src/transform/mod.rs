//! Passes that complete a resolved [`Program`](crate::program::Program), or derive another from it.

mod concrete;
pub mod counter_keys;
mod idle_clients;
pub mod instants;
mod links;
pub mod notifications;
mod pace;
pub mod real_time;
pub(crate) mod rewrite;
pub mod untimed;
mod versions;
mod written_flag;
