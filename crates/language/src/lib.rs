//! The front end of the modelling language: parser, formatter, resolver and static analyses.
//!
//! [`parse()`] turns code into an [`ast`]. [`resolve()`] checks it against the [`declaration`]s of
//! the model file and lowers it to a [`program`]. [`document`] reads TOML with source locations.

pub mod acquisitions;
mod assumptions;
pub mod ast;
mod capacity;
pub mod clocks;
mod comparisons;
mod concrete;
pub mod declaration;
pub mod diagnostic;
pub mod document;
pub mod duration;
pub mod format;
mod holding;
pub mod initial_state;
pub mod instants;
mod limits;
pub mod live_variables;
pub mod network;
pub mod notifications;
pub mod operands;
pub(crate) mod parse;
pub mod partition;
pub mod program;
pub mod properties;
pub mod queries;
mod reachable;
pub mod resolve;
mod rewrite;
mod roles;
pub mod sharing;
pub mod syntax_hints;
pub mod timing;
mod untimed;
mod versions;
pub mod waiting_writes;

pub use format::format;
pub use parse::formula::{parse_binder, parse_condition};
pub use parse::parse;
pub use resolve::resolve;
