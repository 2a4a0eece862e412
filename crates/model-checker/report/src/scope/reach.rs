//! How far the searches of a check went, and hence what its verdicts cover.
//!
//! A *schedule* is one possible execution. A *bound* is a limit in the model on what is searched,
//! whereas a *limit*, such as a timeout, *cuts off* a search before it is complete. The *closing
//! block* is the summary at the end of a report.

use fencepost_check::{CheckResult, Conclusion, PropertyResult, RuntimeError};
use fencepost_search::{Limit, Stop, Verdict};

/// Whether the closing block states the bounds. The block of a failed check does not claim any
/// proof, so its bounds are printed beside the verdicts instead.
pub(crate) fn has_bounds(check: &CheckResult) -> bool {
    check.conclusion() != Conclusion::Fails
}

/// How far the searches of a check went.
#[derive(Clone, Copy)]
enum Reach<'a> {
    ModelError(&'a RuntimeError),
    /// A limit stopped the check after the searches for the safety properties had ended.
    CutOffAfterSafety(Limit),
    CutOff(Limit),
    NoProperty,
    /// Some properties were skipped, because the check had already failed.
    EndedAfterFailure,
    /// The search finished, but some verdict is still unknown.
    Undecidable,
    /// Each search stopped early, because all its properties had a verdict.
    Answered,
    /// Every execution within the bounds was explored.
    EverySchedule,
}

impl Reach<'_> {
    fn of(check: &CheckResult) -> Reach<'_> {
        if let Some(error) = check.model_error() {
            return Reach::ModelError(error);
        }
        let findings = || check.searches.iter().map(|search| &search.found);
        let is_unknown = |row: &PropertyResult| matches!(row.verdict, Verdict::Unknown(_));
        match check.cut_off() {
            Some(limit)
                if findings()
                    .any(|found| !found.finished.is_empty() && found.limit().is_some()) =>
            {
                Reach::CutOffAfterSafety(limit)
            }
            Some(limit) => Reach::CutOff(limit),
            None if check.properties().next().is_none() => Reach::NoProperty,
            None if check.properties().any(PropertyResult::is_skipped) => Reach::EndedAfterFailure,
            None if check.properties().any(is_unknown) => Reach::Undecidable,
            None if findings().all(|found| found.stop == Stop::Answered) => Reach::Answered,
            None => Reach::EverySchedule,
        }
    }
}

/// Whether the verdicts cover every schedule, without bounds.
pub(crate) fn is_exhaustive(check: &CheckResult) -> bool {
    matches!(Reach::of(check), Reach::EverySchedule) && check.bounds().is_empty()
}

/// The scope of the search and hence of its verdicts, without a full stop.
pub(crate) fn covered(check: &CheckResult) -> String {
    let bounds = check.bounds();
    let within = String::from_iter(bounds.iter().map(|bound| format!("; bound: {bound}")));
    match Reach::of(check) {
        Reach::ModelError(error) => format!("Model error: {}", error.error.title()),
        Reach::CutOffAfterSafety(limit) => format!(
            "CUT OFF by {limit} after the safety properties were decided: the other properties \
             without a violation are unknown{within}"
        ),
        Reach::CutOff(limit) => format!(
            "CUT OFF by {limit}: some states were not visited, so the properties without a \
             violation are unknown"
        ),
        Reach::NoProperty => "No property was checked".to_owned(),
        Reach::EndedAfterFailure => {
            format!("The search stopped soon after the check had failed{within}")
        }
        Reach::Undecidable => {
            format!("The search finished, but cannot decide the properties marked unknown{within}")
        }
        Reach::Answered => format!("The search stopped when every property had a verdict{within}"),
        Reach::EverySchedule if bounds.is_empty() => {
            "Every possible execution was explored; the verdicts hold for executions of any length"
                .to_owned()
        }
        Reach::EverySchedule => format!(
            "Every execution within these bounds was explored: {}. The verdicts say nothing \
             beyond them",
            bounds.join("; ")
        ),
    }
}
