//! Renders check results as text, JSON, JUnit, HTML or GitHub annotations. The caller does the printing.

#![allow(missing_docs, reason = "internal; some names need no comment")]

pub mod catalogue;
pub mod closing;
pub mod counterexample;
pub mod formats;
pub mod hints;
pub mod html;
pub mod job;
pub mod output;
mod results;
pub mod scope;
pub mod storage;
pub mod tables;

pub use counterexample::case::Replayed;
pub use counterexample::trace_format::TraceFormat;
pub use hints::advice::advice;
pub use output::colour::{Paint, Tone};
pub use output::command::Invocation;
pub use output::options::{ReportOptions, ruled, wrapped};
pub use output::terminal::{WIDTH, width};
pub use results::{Results, Subject};
