//! Browsing a model: stateright's Explorer and Fencepost's timeline page, behind one [`Server`].
//!
//! Both pages identify a path by the index of each action among those enabled, so every counterexample
//! is a link: [`stateright_address`] for the Explorer, [`address()`] for the timeline.
//!
//! [`Server::serve`] serves the timeline with a [`Listing`] of verdicts. [`Server::serve_with`] also
//! forwards to a running [`Stateright`]. Inside, `http` is the transport, `routes` checks and dispatches
//! requests, and `page`, `walk` and `account` make up the timeline.

mod account;
mod address;
mod error;
mod http;
mod listing;
mod names;
mod page;
mod routes;
mod serve;
mod stateright;
mod walk;

pub use address::{address, start, stateright_address, stateright_start};
pub use error::ServeError;
pub use listing::{Finding, Listing};
pub use names::Address;
pub use serve::Server;
pub use stateright::Stateright;
