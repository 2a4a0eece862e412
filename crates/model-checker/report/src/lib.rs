//! Renders check results as text, JSON, JUnit, HTML or GitHub annotations. The caller does the printing.

#![allow(missing_docs, reason = "internal; some names need no comment")]

pub mod catalogue;
pub mod closing;
pub mod counterexample;
pub mod formats;
pub mod hints;
pub mod html;
mod invocation;
pub mod job;
mod options;
mod results;
pub mod scope;
pub mod storage;
pub mod tables;

pub use counterexample::case::Replayed;
pub use counterexample::trace_format::TraceFormat;
pub use hints::advice::advice;
pub use invocation::Invocation;
pub use options::ReportOptions;
pub use results::{Results, Subject};
