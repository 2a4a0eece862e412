//! The first line of the report on one configuration.
//!
//! A *row* is the result for one property. A violation is *tolerated* if it is reported but does
//! not fail the check. A proof is *vacuous* if the situation that the property is about never
//! arises. A check is *empty* if no property applies to the model.

use std::fmt::Write as _;

use fencepost_check::{CheckPlan, CheckResult, Conclusion, Kind, PropertyResult, Status};
use fencepost_document::wording::counted;
use fencepost_loader::{IgnoredOption, PartialOption};
use fencepost_search::Verdict;
use fencepost_trace::escape::printable;

use crate::closing::omissions;
use crate::closing::tally::word_of_result;
use crate::closing::verdict::{self, names_by};

/// Names the configuration, as in "study-guide, variant fenced".
pub(crate) fn title(plan: &CheckPlan) -> String {
    let variant = plan.variant.as_ref();
    let variant = variant.map(|name| format!(", variant {name}"));
    let storage = plan.model.storage;
    let storage = storage.map(|storage| format!(", storage {}", storage.name()));
    printable(&format!(
        "{}{}{}",
        plan.name,
        variant.unwrap_or_default(),
        storage.unwrap_or_default()
    ))
}

pub(crate) fn result_word(check: &CheckResult) -> &'static str {
    word_of_result(
        check.conclusion(),
        check.plan.checks_expectations(),
        check.fails_by_warnings(),
    )
}

/// The result with its reasons, as in "FAILED (violated: lost-update)". A pass lists the
/// restrictions under which it holds.
pub(crate) fn result(check: &CheckResult) -> String {
    let conclusion = check.conclusion();
    let has_passed = conclusion == Conclusion::Holds;
    let mut text = result_word(check).to_owned();
    if check.empty_check().is_some() {
        return text + " (empty check)";
    }
    if has_passed && !check.bounds().is_empty() {
        text += " within bounds";
    }
    if let Some(faults) = crate::closing::pass::untried(check) {
        text += &format!(" without {faults}");
    }
    // The closure gives the word under which a property is listed, or `None` to leave it out.
    // Properties that a limit has stopped are listed together further down.
    let mut reasons = names_by(check, |row| match (row.status, &row.verdict) {
        _ if verdict::is_among_stopped(check, row) => None,
        _ if row.is_skipped() && matches!(check.kind(), Kind::Storage(_)) => None,
        _ if row.is_tolerated() => has_passed.then_some("tolerated violations"),
        (_, Verdict::Violated(_) | Verdict::Unknown(_)) => Some(row.word()),
        (Status::Note, _) if row.verdict.is_proof() => has_passed.then_some(row.predicate()),
        (status, _) if status.is_failure() => Some(row.predicate()),
        _ => row.vacuity().map(|_| "vacuous"),
    });
    // Each `splice(..0, …)` puts its reasons in front of the others.
    reasons.splice(..0, omissions::in_brief(check));
    let (plan, partial) = (&check.plan, check.plan.partial_options());
    let ignored = plan.ignored_options.iter().map(IgnoredOption::summary);
    reasons.splice(
        ..0,
        ignored.chain(partial.iter().map(PartialOption::summary)),
    );
    reasons.extend(verdict::stopped(check));
    if has_passed && let Some(count) = check.properties().find_map(PropertyResult::only_proved_for)
    {
        reasons.push(format!(
            "some proofs are only for {}",
            counted(count, "client")
        ));
    }
    reasons.splice(..0, crate::storage::table::reason(check));
    if !reasons.is_empty() {
        let _ = write!(text, " ({})", reasons.join("; "));
    }
    text
}
