//! The released entry point of the HTML report.

use crate::Invocation;
use fencepost_check::released::{Run, checks_of};

/// Renders the HTML report.
///
/// # Errors
/// If JSON serialisation fails.
pub fn page(runs: &[Run], invocation: &Invocation) -> serde_json::Result<String> {
    super::page::render(&checks_of(runs), invocation)
}
