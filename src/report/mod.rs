//! Renders check results as text, JSON, JUnit, HTML or GitHub annotations. The caller does the printing.

mod advice;
mod assumptions;
mod case;
pub mod catalogue;
pub(crate) mod colour;
mod command;
mod coverage;
pub(crate) mod explanation;
mod file_names;
pub mod files;
mod finding;
pub mod github;
pub mod html;
pub mod human;
pub mod json;
pub mod junit;
mod options;
mod remedies;
pub mod sanitise;
pub mod schedule;
pub(crate) mod trace_format;
mod variant_table;
mod verdict;
mod warning;

pub use crate::compat::renamed::report::*;
pub(crate) use advice::advice;
pub use case::Case;
pub(crate) use colour::Paint;
pub use command::Invocation;
pub use options::WIDTH;
pub(crate) use options::{ruled, wrapped};
pub use trace_format::TraceFormat;
