//! What every page opens with: the name of the model, the closing block with the verdict, cause and fix, and the table of faults.
//!
//! The *closing block* is the summary that ends a text report. A *configuration* is a model with one variant and one set of overrides.
//! A *comparison* replays a counterexample's steps with the fix or in another variant. An `Answer` sums up the variants of one model:
//! it says what breaks the lock and what repairs it.

use std::fmt::Write as _;
use std::slice;

use fencepost_check::advice::compare::Comparison;
use fencepost_check::job::JobCheck;
use fencepost_check::{CheckResult, Conclusion, PropertyResult};
use fencepost_document::SpecError;
use fencepost_output::block::{Block, Field, Item};
use fencepost_trace::escape::markup;

use super::harm_table;
use super::parts::prose;
use super::severity::class_of_tone;
use crate::closing::answer::Answer;
use crate::closing::{configuration, omissions, summary};
use crate::tables::harm_table::HarmTable;
use crate::{Invocation, ReportOptions, Results, Subject, job, storage};

/// The header for one configuration. `compare` gives the comparison of the counterexample that it explains.
pub fn of_check(
    check: &CheckResult,
    compare: impl FnOnce(&PropertyResult) -> Option<Comparison>,
) -> String {
    let (plan, block) = (
        &check.plan,
        configuration::block(check, None, true, compare),
    );
    of_block(
        &plan.configuration_name(),
        &plan.summary,
        Results::of_model(check),
        &block,
        Results::of_model(check)
            .storages()
            .find_map(storage::table::of),
    )
}

/// The header for one configuration of jobs.
pub fn of_jobs(check: &JobCheck) -> String {
    let plan = &check.plan;
    let summary = format!("{} `{}`", plan.summary, plan.jobs.design.line());
    of_block(
        &plan.configuration_name(),
        &summary,
        Results::of_jobs(slice::from_ref(check)),
        &job::closing::block(check),
        job::table::of(check),
    )
}

fn of_block(
    name: &str,
    summary: &str,
    results: Results<'_>,
    block: &Block,
    table: Option<HarmTable>,
) -> String {
    let table = table.as_ref().map(harm_table::html);
    html(
        name,
        summary.trim_start(),
        &(errors(results) + &fields(block, None) + &table.unwrap_or_default()),
    )
}

/// The header of a report, which may have several configurations.
pub(super) fn of_report(
    results: Results<'_>,
    answer: Option<&Answer>,
    comparison: Option<Comparison>,
    invocation: &Invocation,
) -> String {
    let Some(block) = summary::block(results, &ReportOptions::plain(invocation.clone()), true)
    else {
        let model = results
            .models
            .first()
            .map(|check| of_check(check, |_| comparison));
        return model
            .or_else(|| results.jobs.first().map(of_jobs))
            .unwrap_or_default();
    };
    let of_jobs = results
        .jobs
        .iter()
        .map(|check| (check.plan.configuration_name(), job::table::of(check)));
    let of_models = results
        .storages()
        .map(|own| (own.check.plan.configuration_name(), storage::table::of(own)));
    let tables = of_jobs.chain(of_models).filter_map(|(name, table)| {
        Some(format!(
            "<section class=\"faults\"><h2>{}</h2>{}</section>\n",
            markup(&name),
            harm_table::html(&table?)
        ))
    });
    html(
        &models(results),
        "",
        &(errors(results) + &fields(&block, answer)),
    ) + &String::from_iter(tables)
}

/// The errors in the input come before the verdicts, which may be about something other than what the user meant.
fn errors(results: Results<'_>) -> String {
    // The marks below a line of the input must stay in their columns, but the other lines can wrap.
    let line = |text: &str| {
        let gutter = text.trim_start_matches(|c: char| c == ' ' || c.is_ascii_digit());
        if gutter.starts_with('|') {
            markup(text)
        } else {
            format!("<span>{}</span>", markup(text))
        }
    };
    let error = |(_, error): (_, &SpecError)| {
        let lines = Vec::from_iter(error.render(false).lines().map(line));
        format!(
            "<pre class=\"error\" tabindex=\"0\">{}</pre>",
            lines.join("\n")
        )
    };
    omissions::distinct(results)
        .into_iter()
        .map(error)
        .collect()
}

/// The names of the models, as text.
pub(super) fn models(results: Results<'_>) -> String {
    let mut models = Vec::from_iter(results.names().map(|(name, _)| name));
    models.dedup();
    models.join(", ")
}

fn html(name: &str, summary: &str, fields: &str) -> String {
    format!(
        "<header class=\"answer\"><h1>{}</h1><p>{}</p>{fields}</header>\n",
        markup(name),
        prose(summary)
    )
}

/// What breaks the lock and what repairs it, if the checks are the variants of one model and all are as expected.
pub(super) fn answer(checks: &[CheckResult]) -> Option<Answer> {
    let is_expected = checks.iter().all(|it| it.conclusion() == Conclusion::Holds);
    (is_expected && are_variants(checks)).then(|| Answer::of(&Vec::from_iter(checks)))
}

pub(super) fn are_variants(checks: &[CheckResult]) -> bool {
    matches!(
        Results::of_models(checks).only_subject(),
        Some(Subject::Variants(_))
    )
}

fn definition(item: &Item) -> String {
    match item {
        Item::Prose(text) => format!("<dd>{}</dd>", prose(text)),
        Item::Entry(text) => format!("<dd class=\"item\">{}</dd>", prose(text)),
        Item::Code(code) => format!("<dd><code>{}</code></dd>", markup(code)),
    }
}

fn fields(block: &Block, answer: Option<&Answer>) -> String {
    let class = class_of_tone(answer.map_or(block.tone, |it| it.tone.max(block.tone)));
    let mut html = format!("<dl class=\"closing {class}\">");
    if let Some(answer) = answer {
        let _ = write!(
            html,
            "<dt>Result</dt><dd><b>{}</b></dd>",
            prose(&answer.headline)
        );
        html.extend(answer.details().map(|it| format!("<dd>{}</dd>", prose(it))));
    }
    // The answer already names one fix, so the full list of fixes is collapsed.
    let fixes = block.items(Field::Fix);
    let folds_fixes = answer.is_some() && !fixes.is_empty();
    let _ = write!(
        html,
        "<dt>{}</dt><dd>{}</dd>",
        markup(block.label),
        prose(&block.result)
    );
    for (field, items) in block.fields() {
        if !(folds_fixes && field == Field::Fix) {
            let _ = write!(html, "<dt>{}</dt>", field.label());
            html.extend(items.iter().map(definition));
        }
    }
    if folds_fixes {
        let all = String::from_iter(
            fixes
                .iter()
                .map(|fix| format!("<p>{}</p>", prose(&fix.text()))),
        );
        let _ = write!(
            html,
            "<dd><details><summary>All fixes</summary>{all}</details></dd>"
        );
    }
    html + "</dl>"
}
