//! Builds the closing block for one configuration of a model, which is the model with one variant and one set of overrides.
//!
//! The *closing block* is the summary at the end of a report: the result, labelled fields such as `Cause` and `Fix`, and the commands
//! to run next. A `row` is the result of one property. A *vacuous gap* is a proof that keeps the check from passing, because the
//! situation that its property is about never occurs. An *omission* is something that the model needs to state and does not.

use fencepost_check::{CheckResult, Conclusion, PropertyResult, Status};
use fencepost_output::block::{Block, Field};
use fencepost_trace::capital;
use indexmap::IndexSet;

use crate::Results;
use crate::closing::fields::{self, Compare};
use crate::closing::{conclusion, pass, verdict, warning};
use crate::counterexample::finding;
use crate::hints::fix;
use crate::invocation::Invocation;
use crate::tables::property_table::violation_in_brief;

/// The block without its commands.
pub(crate) fn block(check: &CheckResult, verbose: bool, compare: impl Compare) -> Block {
    if check.model_error().is_some() {
        return Block::new(
            check.conclusion(),
            "The model has an error, so no property has a verdict.",
        );
    }
    fields::opening(check, result(check, !fields::is_explained(check, verbose)))
        .with(Field::Cause, fields::cause(check, verbose))
        .with(Field::Fix, fields::fix(check, verbose))
        .with(Field::Replay, fields::replay(check, verbose, compare))
        .with(Field::Scope, fields::scope(check, verbose))
}

/// Returns the commands that the block suggests under `Next`, without duplicates.
pub(crate) fn commands(check: &CheckResult, invocation: &Invocation, verbose: bool) -> Vec<String> {
    let mut commands = Vec::new();
    if check.model_error().is_some() {
        return commands;
    }
    // For the first undecided property, suggest a command that has no limits and gives all its time to that property.
    if check.conclusion() == Conclusion::Unknown
        && let Some(row) = check
            .properties_by_weight()
            .find(|it| it.status == Status::Unknown)
    {
        let details = check.cut_off().map_or(" --verbose", |_| "");
        commands.push(invocation.recheck(&row.plan, row.id) + details);
    }
    let unfinished = check
        .properties_by_weight()
        .find(|row| row.lacks_counterexample());
    commands.extend(unfinished.map(|row| invocation.recheck(&row.plan, row.id)));
    if check.conclusion() != Conclusion::Fails {
        commands.extend(pass::commands(check, invocation));
    }
    let is_drawn = fields::is_explained(check, verbose);
    if is_drawn {
        commands.extend(fix::commands(check, None, invocation));
    }
    if check.properties().any(PropertyResult::is_skipped) {
        commands.push(invocation.verbose(&check.plan));
    }
    let shown = finding::first_drawn(check)
        .filter(|_| is_drawn)
        .map(|row| row.id);
    if let Some(id) = shown.filter(|it| it.built_in().is_some()) {
        commands.push(format!("{} explain {id}", invocation.program));
    }
    if !verbose && !check.plan.asked_by_name {
        let mut others = check
            .properties_by_weight()
            .filter(|it| shown != Some(it.id));
        let other = others.find(|it| it.verdict.counterexample().is_some());
        commands.extend(other.map(|it| invocation.recheck(&it.plan, it.id)));
    }
    Vec::from_iter(IndexSet::<_>::from_iter(commands))
}

/// Words the result that opens the block. With `is_brief`, the result also names the fix for the tolerated violations.
fn result(check: &CheckResult, is_brief: bool) -> String {
    if check.empty_check().is_some() {
        return "Nothing was checked.".to_owned();
    }
    if check.fails_by_warnings() {
        return warning::denied(Results::of_model(check));
    }
    if check.conclusion() == Conclusion::Holds {
        return pass::result(check, is_brief);
    }
    // With an omission or a vacuous gap, the proofs may be about a different model than the user meant. The result then makes no claim
    // about the lock and the data, unless the check has failed.
    let is_claimed = check.conclusion() == Conclusion::Fails
        || check.plan.model.omissions.is_empty()
            && !check.properties().any(PropertyResult::is_vacuous_gap);
    let answer = conclusion::lock_and_data(check).filter(|_| is_claimed);
    let mut sentences = Vec::from_iter(answer.map(|text| capital(&text) + "."));
    if check.conclusion() == Conclusion::Unknown
        && check.properties().any(|row| row.status == Status::Unknown)
    {
        sentences.extend(pass::still_possible(check, is_brief));
        sentences.extend(match verdict::stopped(check) {
            Some(stopped) => vec![format!("The search {stopped}.")],
            None => Vec::from_iter(verdict::gaps(check).iter().map(|gap| capital(gap) + ".")),
        });
    }
    let mut others = Vec::from_iter(conclusion::other_failures(check));
    let failures = check.properties().filter(|row| row.status.is_failure());
    // If the sentence about the lock and the data covers none of the failures, the first failure gets a sentence of its own.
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
