//! stateright's own Explorer, serving a Fencepost model on a loopback port.

mod allowance;
mod failure;
mod model;
mod server;
mod state;
mod view;

pub use server::Stateright;
