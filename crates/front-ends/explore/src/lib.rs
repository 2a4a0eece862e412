//! Browsing a model: stateright's Explorer and Fencepost's timeline page, behind one [`Server`].
//!
//! Both pages identify a path by the index of each action among those enabled, so every counterexample
//! is a link, which [`fencepost_report::counterexample::address`] writes.
//!
//! [`Server::serve`] serves the timeline, and the routes of a [`Stateright`], which a [`Reloadable`] can replace.
//! The server starts before the check has ended, and [`Pending`] says what a result does not have yet.
//! Inside, `http` is the transport, `routes` checks and dispatches requests, and `listing` has the verdicts. `content`, `explained` and
//! `labels` are what both pages show of a model, `jobs` is what they show of jobs, and `page`, `navigation` and `path_view` make up the timeline.
//! `menu` links to the fix and the variants, `mount` gives each its URLs, and `configurations` checks them on request.

mod actions;
mod address;
mod configurations;
mod content;
mod error;
mod explained;
mod http;
mod jobs;
mod labels;
mod listing;
mod menu;
mod mount;
mod navigation;
mod page;
mod path_header;
mod path_view;
mod pending;
mod position;
mod reload;
mod routes;
mod serve;
mod stateright;

pub use address::Address;
pub use configurations::{CheckRequest, Checker};
pub use error::ServeError;
pub use menu::Selection;
pub use pending::Pending;
pub use reload::Reloadable;
pub use serve::Server;
pub use stateright::Stateright;
