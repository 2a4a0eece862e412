//! Combines the reports on two readings of one log.
//!
//! A *reading* is one way to interpret an ambiguous log. A finding that depends on the reading is only reported as *possible*.

use crate::error::Error;
use crate::history::History;
use crate::report::{Finding, PropertyResult, Report, Verdict};

/// A function that checks all properties in one reading of a log.
pub(super) type Judge<'a> = &'a dyn Fn(&History) -> Result<Report, Error>;

/// The reading in which a finding appears.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Reading {
    /// The reading that the audit uses by default.
    Assumed,
    /// The second reading that is tried.
    Other,
}

/// Ranks a result by its severity. A more serious result has a lower rank.
///
/// The flag is true if the result does not count against the audit, because nothing was seen or its findings are tolerated
/// (`is_note`). The verdicts are ordered from `Violated` to `NotAsked`, and `NotAsked` ranks the same as `NotSeen`.
fn rank(result: &PropertyResult) -> (bool, Verdict) {
    let verdict = result.verdict.min(Verdict::NotSeen);
    (result.is_note || verdict == Verdict::NotSeen, verdict)
}

/// Where two reports differ, keeps the more serious findings as *possible*. `condition` completes the sentence "This finding applies
/// only if" for each of these findings.
pub(super) fn doubt_differences(
    report: &mut Report,
    other: Report,
    condition: impl Fn(Reading, &Finding) -> String,
) {
    for (result, other) in report.properties.iter_mut().zip(other.properties) {
        if rank(result) == rank(&other) {
            continue;
        }
        let mut reading = Reading::Assumed;
        if rank(&other) < rank(result) {
            (*result, reading) = (other, Reading::Other);
        }
        result.verdict = Verdict::Possible;
        result.possible += std::mem::take(&mut result.violations);
        for finding in &mut result.findings {
            let condition = condition(reading, finding);
            finding.message += &format!(". This finding applies only if {condition}");
        }
    }
}

/// Works like `doubt_differences`, for a reading that can only explain findings away. Findings that only `other` has are ignored.
pub(super) fn doubt_findings(
    report: &mut Report,
    mut other: Report,
    condition: impl Fn(&Finding) -> String,
) {
    for (result, other) in report.properties.iter().zip(&mut other.properties) {
        if rank(other) < rank(result) {
            other.clone_from(result);
        }
    }
    doubt_differences(report, other, |_, finding| condition(finding));
}

/// If both readings violate a property, shows the violations of the other reading, which has fewer false findings.
pub(super) fn prefer_violations(report: &mut Report, other: &Report) {
    for (result, other) in report.properties.iter_mut().zip(&other.properties) {
        if result.verdict == Verdict::Violated && rank(result) == rank(other) {
            result.clone_from(other);
        }
    }
}

pub(super) fn has_findings(report: &Report) -> bool {
    let mut results = report.properties.iter();
    results.any(|result| result.verdict < Verdict::NotSeen)
}
