//! The parts of a check's text report that `fencepost margin` includes in its own report. They
//! leave out the final block with the result, because `margin` prints its own.

use fencepost_check::CheckResult;
use fencepost_output::terminal::wrapped;

use crate::counterexample::finding::{self, Detail};
use crate::formats::text;
use crate::options::ReportOptions;
use crate::scope::assumptions::{self, Assumptions};

/// The main assumptions and all bounds.
pub fn scope(check: &CheckResult) -> String {
    [vec![assumptions::in_brief(check)], check.bounds()]
        .concat()
        .join("; ")
}

/// All assumptions, as a paragraph.
pub fn all_assumptions(check: &CheckResult) -> String {
    wrapped(
        &format!("Assumptions: {}.", Assumptions::of_configuration(check)),
        "",
        "  ",
    ) + "\n"
}

/// The counterexample, or without `verbose` only the link to it.
pub fn violation(check: &CheckResult, options: &ReportOptions, verbose: bool) -> String {
    if verbose {
        finding::findings(check, |_| true, options, Detail::Standalone)
    } else {
        finding::explorer_link(check, options)
    }
}

/// The verdicts, the warnings and the counterexample, or the model error.
pub fn verdicts(check: &CheckResult, options: &ReportOptions) -> String {
    text::configuration::report(check, options, Detail::Standalone)
}
