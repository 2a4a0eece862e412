//! The language in which protocols are written: from the syntax tree of code to a program that is ready
//! to be executed.
//!
//! [`ast`] is what the code says, [`page`] what the model file says around it; [`resolve()`] checks names,
//! types and bounds and makes a [`program`] of both.

mod assumptions;
pub mod ast;
pub mod beginning;
pub mod clocks;
pub mod diagnostic;
pub(crate) mod foreign;
pub mod format;
mod limits;
pub mod liveness;
pub mod network;
pub mod page;
pub(crate) mod parse;
pub mod partition;
pub mod program;
pub mod questions;
pub mod resolve;
mod room;

pub use format::format;
pub use parse::parse;
pub use resolve::resolve;
