//! Passes that change a [`Program`](crate::program::Program) after its names and types have been resolved.
//!
//! Some passes complete the program. Others derive a different program from it, for example a program that is cheaper to search.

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
