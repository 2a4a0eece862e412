//! [`Tally`]: what the closing block about several checks counts of one configuration.

use fencepost_check::{Conclusion, Status};
use fencepost_output::colour::Tone;

pub(crate) struct Tally<'a> {
    pub origin: &'a str,
    pub is_variant: bool,
    pub conclusion: Conclusion,
    pub tone: Tone,
    pub statuses: Vec<Status>,
    pub is_empty: bool,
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
