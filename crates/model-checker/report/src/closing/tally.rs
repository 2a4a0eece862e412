//! A [`Tally`] is the result of one configuration, reduced to what the summary at the end of a
//! report on several checks needs. Checks of models and checks of jobs both produce it.

use fencepost_check::{Conclusion, Status};
use fencepost_output::colour::Tone;

pub(crate) struct Tally<'a> {
    /// The file that the configuration comes from.
    pub origin: &'a str,
    /// Whether the verdicts were compared with the verdicts that the file expects.
    pub is_variant: bool,
    pub conclusion: Conclusion,
    /// The colour in which the result is shown.
    pub tone: Tone,
    /// The status of each property.
    pub statuses: Vec<Status>,
    /// Whether no property applies to the configuration.
    pub is_empty: bool,
    /// Whether the check has warnings and `--deny-warnings` was given.
    pub has_denied_warnings: bool,
}

/// The result in the first line of a report, such as "FAILED" or "as expected".
pub(crate) fn word_of_result(
    conclusion: Conclusion,
    checks_expectations: bool,
    fails_by_warnings: bool,
) -> &'static str {
    match (conclusion, checks_expectations) {
        _ if fails_by_warnings => "FAILED BY WARNINGS",
        (Conclusion::Holds, true) => "as expected",
        (Conclusion::Holds, false) => "passed",
        (Conclusion::Fails, true) => "NOT AS EXPECTED",
        (Conclusion::Fails, false) => "FAILED",
        (Conclusion::Unknown, _) => "UNKNOWN",
        (Conclusion::ModelError, _) => "MODEL ERROR",
    }
}
