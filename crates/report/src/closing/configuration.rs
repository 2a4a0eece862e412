//! Fills the closing block for one configuration, and for one property in a CI report.

use fencepost_check::advice::compare::Comparison;
use fencepost_check::{CheckResult, Conclusion, PropertyResult, RuntimeError, Status};
use fencepost_search::{Limit, Stop, Verdict};
use fencepost_trace::capital;
use indexmap::IndexSet;

use crate::closing::{conclusion, harm, omissions, outcome, pass, verdict, warning};
use crate::counterexample::{explanation, finding};
use crate::hints::{accept, fix};
use crate::output::block::Block;
use crate::output::command::Invocation;
use crate::scope::{assumptions, pace, semantic_rules};
use crate::tables::property_table::violation_in_brief;
use crate::{Results, storage};

pub(crate) fn of_configuration(
    check: &CheckResult,
    invocation: &Invocation,
    verbose: bool,
) -> Block {
    let mut block = without_commands(check, verbose, |row| Comparison::of_row(check, row));
    if check.model_error().is_none() {
        block.next = storage::closing::commands(check, invocation)
            .unwrap_or_else(|| commands(check, invocation, verbose));
    }
    block
}

/// A page shows the `verbose` block. `compare` gives the comparison of the counterexample that the block explains.
pub(crate) fn without_commands(
    check: &CheckResult,
    verbose: bool,
    compare: impl FnOnce(&PropertyResult) -> Option<Comparison>,
) -> Block {
    let is_brief = !verbose && !finding::draws_by_default(check);
    let mut block = Block::new(check.conclusion(), result(check, is_brief));
    if check.model_error().is_some() {
        return block;
    }
    block.tone = outcome::tone_of_result(check);
    block.warnings = warning::in_brief(Results::of_model(check));
    block.scope = scope(check, verbose);
    block.fix.extend(verdict::way_out_of_vacuity(check));
    if !is_brief {
        fix::add_to(&mut block, check, None);
        if block.fix.is_empty() {
            block.fix = fix::missing(check);
        }
    }
    match finding::first_drawn(check).filter(|_| !is_brief) {
        Some(row) => {
            block.cause.extend(explanation::cause(row));
            block.replay.extend(compare(row).map(replay));
        }
        None => block.replay.extend(nothing_to_compare(check)),
    }
    // The user has not written the built-in store, whose code the cause quotes.
    let quotes_bar = |it: &&mut String| it.contains(" bar`");
    if check.plan.model.fencing().is_some()
        && let Some(cause) = block.cause.iter_mut().find(quotes_bar)
    {
        *cause += " `bar` is the highest token that the store has seen.";
    }
    storage::closing::rewrite(&mut block, check, verbose);
    for sentence in [
        omissions::sentence(Results::of_model(check)),
        accept::blind_values(check),
    ]
    .iter()
    .flatten()
    {
        block.result = format!("{} {sentence}", block.result)
            .trim_start()
            .to_owned();
    }
    block
}

fn scope(check: &CheckResult, verbose: bool) -> Vec<String> {
    let mut scope = Vec::new();
    let mut assumed = vec![assumptions::in_brief(check)];
    if has_bounds(check) {
        scope.extend(pass::conditions(check));
        scope.extend(pass::durations(check));
        scope.push(covered(check) + ".");
        assumed.extend(semantic_rules::annotated(&check.plan.model));
    } else if let Some(limit) = check.cut_off() {
        if check.rows().any(PropertyResult::lacks_counterexample) {
            scope.push(format!(
                "The search found a violation, but {limit} stopped it before it could build the counterexample."
            ));
        }
        scope.push(format!("Other properties may fail too, beyond {limit}."));
    } else if check.rows().any(PropertyResult::is_skipped) {
        scope
            .push("The properties marked unknown may fail too; --verbose decides them.".to_owned());
    }
    if check.plan.asked_by_name && check.conclusion() == Conclusion::Holds {
        let names = Vec::from_iter(check.rows().map(PropertyResult::name));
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
    scope
}

fn commands(check: &CheckResult, invocation: &Invocation, verbose: bool) -> Vec<String> {
    let mut commands = Vec::new();
    // The command has no limits, and gives all its time to this property.
    if check.conclusion() == Conclusion::Unknown
        && let Some(row) = check
            .rows_by_weight()
            .find(|it| it.status == Status::Unknown)
    {
        let details = check.cut_off().map_or(" --verbose", |_| "");
        commands.push(invocation.recheck(&row.plan, row.id) + details);
    }
    let unfinished = check
        .rows_by_weight()
        .find(|row| row.lacks_counterexample());
    commands.extend(unfinished.map(|row| invocation.recheck(&row.plan, row.id)));
    if check.conclusion() != Conclusion::Fails {
        commands.extend(pass::commands(check, invocation));
    }
    let is_drawn = verbose || finding::draws_by_default(check);
    if is_drawn {
        commands.extend(fix::commands(check, None, invocation));
    }
    if check.rows().any(PropertyResult::is_skipped) {
        commands.push(invocation.verbose(&check.plan));
    }
    let shown = finding::first_drawn(check)
        .filter(|_| is_drawn)
        .map(|row| row.id);
    if let Some(id) = shown.filter(|it| it.built_in().is_some()) {
        commands.push(format!("{} explain {id}", invocation.program));
    }
    if !verbose && !check.plan.asked_by_name {
        let mut others = check.rows_by_weight().filter(|it| shown != Some(it.id));
        let other = others.find(|it| it.verdict.counterexample().is_some());
        commands.extend(other.map(|it| invocation.recheck(&it.plan, it.id)));
    }
    Vec::from_iter(IndexSet::<_>::from_iter(commands))
}

/// Whether the block states the bounds. That of a failure claims no proof, so they stay beside the verdicts.
pub(crate) fn has_bounds(check: &CheckResult) -> bool {
    check.conclusion() != Conclusion::Fails
}

pub(crate) fn of_property(
    check: &CheckResult,
    row: &PropertyResult,
    invocation: &Invocation,
) -> Block {
    let mut block = Block::new(row.status.conclusion(), verdict::sentence(row));
    if block.conclusion == Conclusion::Holds {
        return block;
    }
    block.cause.extend(explanation::cause(row));
    block
        .replay
        .extend(Comparison::of_row(check, row).map(replay));
    block.next.push(invocation.recheck(&row.plan, row.id));
    block
        .next
        .extend(fix::commands(check, Some(row.id), invocation));
    fix::add_to(&mut block, check, Some(row.id));
    block
}

/// The field `Fix` has the verdict of a fix, so only that of a variant is added.
fn replay(comparison: Comparison) -> String {
    match comparison.is_fix {
        true => comparison.sentence,
        false => format!("{} {}", comparison.sentence, comparison.verdict),
    }
}

/// For a check with `--compare` that draws no counterexample.
fn nothing_to_compare(check: &CheckResult) -> Option<String> {
    let variant = check.plan.compare.as_deref()?;
    let mut rows = check.rows_by_weight();
    Some(
        match rows.find(|it| it.verdict.counterexample().is_some()) {
            Some(row) => format!(
                "Nothing is replayed in variant {variant}; --property {} replays the schedule of that property.",
                row.id
            ),
            None => format!("There is no counterexample to replay in variant {variant}."),
        },
    )
}

/// If the block `is_brief`, its result also has the fix of the tolerated violations.
fn result(check: &CheckResult, is_brief: bool) -> String {
    if check.model_error().is_some() {
        return "The model has an error, so no property has a verdict.".to_owned();
    }
    if check.empty_check().is_some() {
        return "Nothing was checked.".to_owned();
    }
    if check.fails_by_warnings() {
        return warning::denied(Results::of_model(check));
    }
    if check.conclusion() == Conclusion::Holds {
        return pass::result(check, is_brief);
    }
    // The proofs may be about another model than the user has meant.
    let is_claimed = check.conclusion() == Conclusion::Fails
        || check.plan.model.omissions.is_empty()
            && !check.rows().any(PropertyResult::is_vacuous_gap);
    let answer = conclusion::lock_and_data(check).filter(|_| is_claimed);
    let mut sentences = Vec::from_iter(answer.map(|text| capital(&text) + "."));
    if check.conclusion() == Conclusion::Unknown
        && check.rows().any(|row| row.status == Status::Unknown)
    {
        sentences.extend(pass::still_possible(check, is_brief));
        sentences.extend(match verdict::stopped(check) {
            Some(stopped) => vec![format!("The search {stopped}.")],
            None => Vec::from_iter(verdict::gaps(check).iter().map(|gap| capital(gap) + ".")),
        });
    }
    let mut others = Vec::from_iter(conclusion::other_failures(check));
    let failures = check.rows().filter(|row| row.status.is_failure());
    if !others.is_empty() && others.len() == failures.count() {
        let first = others.remove(0);
        sentences.push(match first.id.built_in() {
            Some(_) => format!("{} fails: {}.", first.id, violation_in_brief(first)),
            None => format!("{} is {}.", first.id, first.word()),
        });
    }
    let names = Vec::from_iter(others.iter().map(|row| row.name())).join(", ");
    sentences.extend((!others.is_empty()).then(|| format!("Also failing: {names}.")));
    sentences.join(" ")
}

/// How far the searches of a check went.
#[derive(Clone, Copy)]
enum Reach<'a> {
    ModelError(&'a RuntimeError),
    CutOffAfterSafety(Limit),
    CutOff(Limit),
    NoProperty,
    EndedAfterFailure,
    Undecidable,
    Answered,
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
            None if check.rows().next().is_none() => Reach::NoProperty,
            None if check.rows().any(PropertyResult::is_skipped) => Reach::EndedAfterFailure,
            None if check.rows().any(is_unknown) => Reach::Undecidable,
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
            "CUT OFF by {limit} after safety was decided: the other properties without a violation are unknown{within}"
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
        Reach::Answered => format!("The search stopped when every property had its answer{within}"),
        Reach::EverySchedule if bounds.is_empty() => {
            "Every schedule was explored; the verdicts hold for executions of any length".to_owned()
        }
        Reach::EverySchedule => format!(
            "Every schedule within the bounds was explored: {}; the verdicts hold within them",
            bounds.join("; ")
        ),
    }
}
