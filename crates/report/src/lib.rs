//! Renders check results as text, JSON, JUnit, HTML or GitHub annotations. The caller does the printing.

#![allow(missing_docs, reason = "internal; some names need no comment")]

mod accept;
pub mod address;
mod advice;
pub mod annotations;
pub mod answer;
mod assumptions;
pub mod block;
pub mod brief;
mod case;
pub mod catalogue;
mod changed_meaning;
pub mod clients;
mod closing;
pub mod colour;
mod command;
mod coverage;
mod evidence;
pub mod explanation;
mod fault_table;
mod file_names;
mod finding;
mod fix;
pub mod formats;
mod harm;
pub mod html;
mod options;
pub mod outcome;
pub mod pace;
mod pass;
mod promises;
mod property_table;
pub mod released;
pub mod repair;
mod replicas;
pub mod sanitise;
pub mod schedule;
pub mod searches;
mod semantic_rules;
mod symbol_table;
pub mod terminal;
mod threads;
pub mod trace_format;
mod variant_list;
mod variant_table;
pub mod verdict;
pub mod warning;
mod work_assumptions;

pub use advice::advice;
pub use case::Replayed;
pub use colour::{Paint, Tone};
pub use command::{Invocation, InvocationExt};
pub use options::{ReportOptions, ruled, wrapped};
pub use terminal::{WIDTH, width};
pub use trace_format::TraceFormat;
