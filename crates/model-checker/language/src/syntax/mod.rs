//! Code as text and as a tree: the parser, the formatter and their diagnostics.

pub mod ast;
pub mod diagnostic;
pub mod format;
pub mod function;
pub mod hints;
pub(crate) mod limits;
pub(crate) mod parse;
pub mod tokens;
