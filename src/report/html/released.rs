//! The released entry point of the HTML report.

use crate::check::{Run, checks_of};
use crate::report::Invocation;

/// Renders the HTML report.
///
/// # Errors
/// If JSON serialisation fails.
pub fn page(runs: &[Run], invocation: &Invocation) -> serde_json::Result<String> {
    super::page::render(&checks_of(runs), invocation)
}
