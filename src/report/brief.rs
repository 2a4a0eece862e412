//! A failed check inside another report: its counterexample, without the table of verdicts and the statistics.

use fencepost_trace::escape::printable;

use super::assumptions::Assumptions;
use super::finding::findings;
use super::options::{ReportOptions, wrapped};
use super::warning;
use crate::check::CheckResult;

/// The bounds and assumptions of a check, for a report that has proofs of similar configurations.
pub(crate) fn conditions(check: &CheckResult) -> String {
    let bounds = check.bounds().join("; ");
    let bounds = (!bounds.is_empty()).then(|| format!("Bounds: {bounds}."));
    let assumptions = format!("Assumptions: {}.", Assumptions::of_configuration(check));
    let paragraphs = bounds.into_iter().chain([assumptions]);
    paragraphs
        .map(|it| wrapped(&printable(&it), "", "  ") + "\n")
        .collect()
}

/// The warnings about the model, and the counterexample.
pub(crate) fn violation(check: &CheckResult, options: &ReportOptions) -> String {
    warning::about_code(&[check], options) + &findings(check, |_| true, options, false)
}
