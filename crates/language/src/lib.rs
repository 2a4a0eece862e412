//! The language in which protocols are written: from the syntax tree of code to a program that is ready
//! to be executed.
//!
//! [`ast`] is what the code says, [`declaration`] what the model file says around it; [`resolve()`] checks names,
//! types and bounds and makes a [`program`] of both.

mod assumptions;
pub mod ast;
mod capacity;
pub mod clocks;
mod comparisons;
mod concrete;
pub mod declaration;
pub mod diagnostic;
pub mod document;
pub mod format;
mod holding;
pub mod initial_state;
pub mod instants;
mod limits;
pub mod live_variables;
pub mod network;
pub mod notifications;
pub(crate) mod parse;
pub mod partition;
pub mod program;
pub mod queries;
mod reachable;
pub mod resolve;
mod rewrite;
mod roles;
pub mod syntax_hints;
mod versions;
pub mod waiting_writes;

pub use format::format;
pub use parse::parse;
pub use resolve::resolve;
