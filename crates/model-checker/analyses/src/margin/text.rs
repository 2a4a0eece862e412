//! The text report of `margin`, which finds the values of one setting (the *key*) at which a model is safe.
//!
//! The report has a summary of the safe and the violated values, notes on how far these results hold, the *shown check*, and the
//! *closing block* with the result, its cause and its fix. The shown check is the check of one selected value, usually the violation
//! next to the safe values. A key is *monotone* if a violation at one value implies a violation at every larger value. A proof is
//! *vacuous* if the situation that its property is about never arises.

use fencepost_check::{CheckResult, Conclusion, PropertyResult, Status};
use fencepost_document::wording::counted;
use fencepost_loader::PartialOption;
use fencepost_output::block::{Block, Field, MEASURED};
use fencepost_output::colour::Paint;
use fencepost_output::terminal::{ruled, wrapped};
use fencepost_report::ReportOptions;
use fencepost_report::closing::warning;
use fencepost_report::counterexample::explanation;
use fencepost_report::formats::brief;
use fencepost_report::storage::assumptions::without_table;
use fencepost_trace::capital;
use fencepost_trace::escape::printable;
use indexmap::IndexSet;

use super::advice::{Advice, harm};
use super::tolerate::Tolerance;
use super::verdict::{Probe, Verdict};
use super::{Margin, first_failure, limit_warning};

/// Renders the report. Without `verbose`, the verdicts of the shown check are printed only if the closing block cannot explain them.
pub fn text(margin: &Margin, options: &ReportOptions, verbose: bool) -> String {
    let (plan, advice) = (&margin.plan, Advice::of(margin));
    let paint = Paint {
        color: options.color,
    };
    let variant = plan
        .variant
        .map(|name| format!(", variant {name}"))
        .unwrap_or_default();
    let partial = PartialOption::varied(plan.file, plan.variant, plan.overrides, &plan.tunable.key);
    let mut others = PartialOption::all(plan.file, plan.variant, plan.overrides);
    others.retain(|option| option.key != plan.tunable.key);
    let exceptions = partial.iter().map(PartialOption::exception);
    let exceptions = exceptions.chain(others.iter().map(PartialOption::summary));
    let exceptions = String::from_iter(exceptions.map(|text| format!(" ({text})")));
    let title = format!(
        "Margin of {} in {}{variant}{exceptions}:",
        plan.tunable.key, plan.file.name
    );
    let mut text = format!(
        "{}\n{}\n\n",
        wrapped(&printable(&title), "", ""),
        paint.strong(&wrapped(&margin.summary(), "  ", "  "))
    );
    for note in notes(margin).iter().chain(&advice.remarks) {
        text += &(wrapped(note, "", "  ") + "\n");
    }
    let in_full = margin
        .shown_check()
        .filter(|it| needs_verdicts(it, verbose));
    for message in other_warnings(margin) {
        let message = printable(&format!("warning: at some values, {message}"));
        text += &(paint.note(&wrapped(&message, "", "  ")) + "\n");
    }
    if let Some(check) = margin.shown_check() {
        text.extend(verbose.then(|| brief::all_assumptions(check)));
        if verbose || in_full.is_some() {
            text += &format!("\n{}\n", ruled(&format!("The check {}", place(margin))));
        }
        text += &match in_full {
            Some(_) => format!("\n{}", brief::verdicts(check, options)),
            None => {
                warning::about_code(&[check], options) + &brief::violation(check, options, verbose)
            }
        };
    }
    if verbose {
        text += &format!(
            "\n{}",
            fencepost_report::scope::searches::total(margin.meter.total())
        );
    }
    text + "\n" + &block(margin, advice, options).text(options.color, verbose)
}

fn needs_verdicts(check: &CheckResult, verbose: bool) -> bool {
    match Verdict::of(check) {
        Verdict::Safe => verbose,
        Verdict::Violated => false,
        _ => true,
    }
}

/// Returns the warnings about settings that the real system would not accept, except for the warnings that the shown check prints.
fn other_warnings(margin: &Margin) -> IndexSet<String> {
    let limits = margin
        .shown_check()
        .into_iter()
        .flat_map(|check| &check.plan.model.broken_limits);
    let printed: IndexSet<_> = limits.map(limit_warning).collect();
    &margin.warnings() - &printed
}

/// The value of the shown check: "at 3 s".
fn place(margin: &Margin) -> String {
    match (margin.unexplained_check(), margin.shown()) {
        (None, Some(value)) => format!("at {}", margin.plan.tunable.describe(value)),
        _ => "as configured".to_owned(),
    }
}

fn block(margin: &Margin, advice: Advice, options: &ReportOptions) -> Block {
    let result = format!("{}: {}.", margin.plan.tunable.key, margin.summary());
    let result = [vec![result], advice.answers].concat().join(" ");
    let mut block = Block::new(margin.conclusion(), result)
        .with(Field::Cause, advice.cause)
        .with(Field::Fix, advice.fix);
    if !margin.plan.omissions.is_empty() {
        block.result += " The model has an error, so no value would pass `check`.";
    }
    if block.conclusion == Conclusion::Holds {
        block.label = MEASURED;
    }
    block.add(Field::Scope, margin.explanation_cut_off.map(|limit| {
        format!("The margin is complete, but {limit} stopped the search for its explanation, so the \
             inequality or a fix may be missing.")
    }));
    let further = margin.tolerance.iter().flat_map(Tolerance::checks);
    let mut rows = margin
        .all_checks()
        .chain(further)
        .flat_map(|check| check.properties());
    if block.conclusion == Conclusion::Unknown
        && let Some(row) = rows.find(|it| it.status == Status::Unknown)
    {
        block
            .next
            .push(options.invocation.recheck(&row.plan, row.id));
    }
    let Some(check) = margin.shown_check() else {
        return block;
    };
    let place = capital(&place(margin));
    block.add(Field::Scope, [format!("{place}: {}", brief::scope(check))]);
    block.add(
        Field::Scope,
        without_table(&check.plan.model).map(str::to_owned),
    );
    if let Some(row) = first_failure(check) {
        if block.items(Field::Cause).is_empty() {
            let cause = explanation::cause(row).unwrap_or_default();
            block.add(
                Field::Cause,
                [format!("{place}, {}. {cause}", harm(row.id))],
            );
        }
        block
            .next
            .push(options.invocation.recheck(&row.plan, row.id));
    }
    block
}

fn notes(margin: &Margin) -> Vec<String> {
    let key = &margin.plan.tunable;
    let list = |values: Vec<i64>| {
        values
            .into_iter()
            .map(|it| key.describe(it))
            .collect::<Vec<_>>()
            .join(", ")
    };
    let valid = margin
        .points
        .iter()
        .filter(|(_, it)| **it != Probe::Invalid);
    let checked: Vec<i64> = valid.map(|(value, _)| *value).collect();
    let vacuous: Vec<i64> = checked
        .iter()
        .copied()
        .filter(|value| margin.verdict(*value) == Verdict::Vacuous)
        .collect();
    let mut notes = vec![
        format!(
            "Checked {} at a resolution of {}, for these properties: {}.",
            counted(checked.len(), "value"),
            key.describe(margin.range.resolution),
            margin.properties().join(", ")
        ),
        if margin.plan.is_monotone {
            "A larger value only adds executions, so every value below a safe value is safe too."
                .to_string()
        } else {
            format!(
                "A value between two safe values may be unsafe, so the result holds only at the \
                 checked values: {}.",
                list(checked)
            )
        },
    ];
    if margin.as_configured.is_some() {
        let note = "The configuration as it is written does not match any of these values, and was \
             checked separately.";
        notes.push(note.to_owned());
    }
    if margin
        .all_checks()
        .any(|it| !it.plan.model.rounded().is_empty())
    {
        notes.push("Some checked values are rounded; `check --set` shows how.".to_string());
    }
    let proofs = margin
        .all_checks()
        .chain(margin.data.iter().flat_map(|it| it.all_checks()))
        .filter(|it| Probe::of(it) == Probe::Passed);
    let searches = proofs.flat_map(|check| &check.searches);
    let bounds: IndexSet<_> = searches.flat_map(|it| it.found.all_bounds(&[])).collect();
    if !bounds.is_empty() {
        let bounds = printable(&Vec::from_iter(bounds).join("; "));
        notes.push(format!(
            "Some proofs hold only within a bound of the search: {bounds}."
        ));
    }
    if !vacuous.is_empty() {
        let rows = margin.all_checks().flat_map(|check| check.properties());
        let reason = rows
            .filter(|row| row.is_vacuous_gap())
            .find_map(PropertyResult::vacuity);
        let reason = reason.unwrap_or_else(|| "no property applies".to_owned());
        notes.push(format!(
            "A proof is vacuous at {}, because {reason}. Run `check --set` with such a value to \
             see what to do.",
            list(vacuous)
        ));
    }
    if margin.values(Probe::Invalid).next().is_some() {
        notes.push("The model rejects the invalid values; `check --set` shows why.".to_string());
    }
    if let Some(limit) = margin.cut_off() {
        notes.push(format!("STOPPED by {limit}: the result is incomplete."));
    } else if margin.points.values().all(|it| *it == Probe::Passed)
        && margin.points.contains_key(&margin.range.to)
    {
        notes.push(format!(
            "The search ends at {}; use --to to try larger values.",
            key.describe(margin.range.to)
        ));
    }
    notes
}
