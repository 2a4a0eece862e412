//! The language in which protocols are written: from the syntax tree of code to a program that is ready
//! to be executed.
//!
//! [`ast`] is what the code says, [`page`] what the model file says around it; [`resolve()`] checks names,
//! types and bounds and makes a [`program`] of both.

mod assumptions;
pub mod ast;
pub mod beginning;
pub mod clocks;
mod comparisons;
mod concrete;
pub mod diagnostic;
pub mod document;
pub mod foreign;
pub mod format;
mod holding;
pub mod instants;
mod limits;
pub mod liveness;
pub mod network;
pub mod notices;
pub mod page;
pub(crate) mod parse;
pub mod partition;
pub mod program;
pub mod questions;
mod reachable;
pub mod resolve;
mod rewrite;
mod roles;
mod room;
mod versions;
pub mod waiting_writes;

pub use format::format;
pub use parse::parse;
pub use resolve::resolve;
