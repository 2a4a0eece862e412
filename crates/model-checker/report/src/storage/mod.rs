//! The report on a check with `--storage`: its table, what that assumes, and its closing block.

pub mod assumptions;
pub(crate) mod closing;
pub(crate) mod table;
