//! Renders check results as text, JSON, JUnit, HTML or GitHub annotations. The caller does the printing.

mod advice;
pub(crate) mod annotations;
mod assumptions;
pub(crate) mod brief;
mod case;
pub mod catalogue;
pub(crate) mod clients;
pub(crate) mod colour;
mod command;
mod coverage;
pub(crate) mod explanation;
mod file_names;
mod finding;
pub mod formats;
pub mod html;
mod options;
mod property_table;
mod released;
mod remedies;
mod replicas;
pub mod sanitise;
pub mod schedule;
mod searches;
mod semantic_rules;
pub(crate) mod trace_format;
mod variant_table;
mod verdict;
pub(crate) mod warning;

pub(crate) use advice::advice;
pub(crate) use case::Replayed;
pub(crate) use colour::Paint;
pub use command::Invocation;
pub use options::{ReportOptions, WIDTH};
pub(crate) use options::{ruled, wrapped};
pub use released::*;
pub use trace_format::TraceFormat;
