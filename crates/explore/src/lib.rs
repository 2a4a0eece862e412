//! Browsing a model: stateright's Explorer and Fencepost's timeline page, behind one [`Server`].
//!
//! Both pages identify a path by the index of each action among those enabled, so every counterexample
//! is a link, which [`fencepost_report::address`] writes.
//!
//! [`Server::serve`] serves the timeline with a [`Listing`] of verdicts. [`Server::serve_with`] also
//! forwards to a running [`Stateright`], and [`Server::serve_reloadable`] to one that can be replaced.
//! Inside, `http` is the transport, `routes` checks and dispatches requests, `content`, `explained` and
//! `labels` are what both pages show, and `page`, `navigation` and `path_view` make up the timeline.

mod actions;
mod content;
mod error;
mod explained;
mod host;
mod http;
mod labels;
mod navigation;
mod page;
mod path_view;
mod position;
mod released;
mod reload;
mod routes;
mod serve;
mod stateright;

pub use error::ServeError;
pub use host::Address;
pub use released::{Finding, Listing};
pub use reload::Reloadable;
pub use serve::Server;
pub use stateright::Stateright;
