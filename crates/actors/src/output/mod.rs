//! Executions and assumptions, as text and drawings.

pub(crate) mod assumptions;
pub(crate) mod cause;
mod columns;
mod copies;
pub(crate) mod drawing;
mod history;
mod repeats;
pub(crate) mod report;
mod result;
pub(crate) mod timeline;
pub(crate) mod wording;
