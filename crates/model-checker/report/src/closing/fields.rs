//! Builds the fields that the closing blocks of a model and of a storage (`--storage`) have in common.
//!
//! The *closing block* is the summary at the end of a report: the result, followed by labelled fields such as `Cause`, `Fix` and
//! `Scope`. A `row` is the result of one property. A report *draws* a counterexample when it prints its timeline. The *schedule* of a
//! counterexample is the order of its steps and faults, and a *comparison* replays that schedule in a changed model.

use fencepost_check::advice::compare::Comparison;
use fencepost_check::{CheckResult, Conclusion, PropertyResult};
use fencepost_output::block::{Block, Field};

use crate::Results;
use crate::closing::{harm, omissions, outcome, pass, verdict, warning};
use crate::counterexample::{explanation, finding};
use crate::hints::{accept, fix};
use crate::scope::reach::{covered, has_bounds};
use crate::scope::{assumptions, pace, semantic_rules};

/// A callback that returns the comparison for the counterexample that a block explains.
pub(crate) trait Compare: FnOnce(&PropertyResult) -> Option<Comparison> {}

impl<F: FnOnce(&PropertyResult) -> Option<Comparison>> Compare for F {}

/// Whether the block explains a counterexample, which the report then draws.
pub(crate) fn is_explained(check: &CheckResult, verbose: bool) -> bool {
    verbose || finding::draws_by_default(check)
}

/// Starts a block with this result, the sentences that qualify any result, and the number of warnings.
pub(crate) fn opening(check: &CheckResult, result: String) -> Block {
    let own = Results::of_model(check);
    let sentences = [
        Some(result),
        omissions::sentence(own),
        accept::blind_values(check),
    ];
    let sentences = Vec::from_iter(
        sentences
            .into_iter()
            .flatten()
            .filter(|text| !text.is_empty()),
    );
    let mut block = Block::new(check.conclusion(), sentences.join(" "));
    block.tone = outcome::tone_of_result(check);
    block.with(Field::Warning, warning::in_brief(own))
}

pub(crate) fn cause(check: &CheckResult, verbose: bool) -> Option<String> {
    let row = finding::first_drawn(check).filter(|_| is_explained(check, verbose))?;
    explanation::cause_with_terms(row)
}

pub(crate) fn fix(check: &CheckResult, verbose: bool) -> Vec<String> {
    let mut items = Vec::from_iter(verdict::way_out_of_vacuity(check));
    if is_explained(check, verbose) {
        items.extend(fix::sentences(check, None));
        if items.is_empty() {
            return fix::missing(check);
        }
    }
    items
}

/// Says what happens when the schedule of the counterexample is replayed with the fix, or in the variant that `--compare` names.
pub(crate) fn replay(check: &CheckResult, verbose: bool, compare: impl Compare) -> Option<String> {
    match finding::first_drawn(check).filter(|_| is_explained(check, verbose)) {
        Some(row) => compare(row).map(compared),
        None => nothing_to_compare(check),
    }
}

/// Words a comparison. The verdict is added only for a variant, because the field `Fix` already has the verdict of a fix.
pub(crate) fn compared(comparison: Comparison) -> String {
    if comparison.is_fix {
        comparison.sentence
    } else {
        format!("{} {}", comparison.sentence, comparison.verdict)
    }
}

/// Explains why nothing is replayed, if a check with `--compare` draws no counterexample.
fn nothing_to_compare(check: &CheckResult) -> Option<String> {
    let variant = check.plan.compare.as_deref()?;
    let mut rows = check.properties_by_weight();
    Some(
        match rows.find(|it| it.verdict.counterexample().is_some()) {
            Some(row) => format!(
                "Nothing is replayed in variant {variant}. To replay a counterexample there, add \
                 --property {}.",
                row.id
            ),
            None => format!("There is no counterexample to replay in variant {variant}."),
        },
    )
}

/// Returns the items of the field `Scope`, which says what the verdicts cover and what they assume.
pub(crate) fn scope(check: &CheckResult, verbose: bool) -> Vec<String> {
    let mut scope = Vec::new();
    let mut assumed = vec![assumptions::in_brief(check)];
    if has_bounds(check) {
        scope.extend(pass::conditions(check));
        scope.extend(pass::durations(check));
        scope.push(covered(check) + ".");
        assumed.extend(semantic_rules::annotated(&check.plan.model));
    } else if let Some(limit) = check.cut_off() {
        if check.properties().any(PropertyResult::lacks_counterexample) {
            scope.push(format!(
                "The search found a violation, but {limit} stopped it before it could build the counterexample."
            ));
        }
        scope.push(format!(
            "Other properties may fail too, because {limit} stopped the search."
        ));
    } else if check.properties().any(PropertyResult::is_skipped) {
        scope.push(
            "The properties marked unknown may fail too; use --verbose to check them.".to_owned(),
        );
    }
    if check.plan.asked_by_name && check.conclusion() == Conclusion::Holds {
        let names = Vec::from_iter(check.properties().map(PropertyResult::name));
        scope.push(format!("Checked only {}.", names.join(", ")));
    }
    scope.extend(harm::why_required(check));
    let hint = if verbose {
        ""
    } else {
        " (--verbose lists all assumptions)"
    };
    let paces = pace::assumed(check).join("; ");
    if has_bounds(check) && !paces.is_empty() {
        scope.push(format!("Assumed pace: {paces}."));
    }
    scope.push(assumed.join("; ") + hint);
    scope.extend(fix::unfinished(check, None).filter(|_| is_explained(check, verbose)));
    scope
}
