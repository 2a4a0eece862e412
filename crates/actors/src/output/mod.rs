//! Turns the results of a check of actors into text and drawings: the verdicts, the timeline and the cause of each
//! counterexample, and the assumptions under which the verdicts hold.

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
