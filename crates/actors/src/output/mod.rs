//! Executions and assumptions, as text and drawings.

pub(crate) mod assumptions;
pub(crate) mod drawing;
pub(crate) mod timeline;
pub(crate) mod wording;
