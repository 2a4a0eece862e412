//! What every page opens with: the name of the model, the closing block with the verdict, cause and fix, and the table of faults.

use std::fmt::Write as _;

use fencepost_check::advice::compare::Comparison;
use fencepost_check::{CheckResult, Conclusion, PropertyResult};
use fencepost_trace::escape::markup;

use super::harm_table;
use super::parts::prose;
use super::severity::class_of_tone;
use crate::closing::answer::Answer;
use crate::closing::{configuration, summary};
use crate::output::block::Block;
use crate::{Invocation, ReportOptions};

/// The header for one configuration. `compare` gives the comparison of the counterexample that it explains.
pub fn of_check(
    check: &CheckResult,
    compare: impl FnOnce(&PropertyResult) -> Option<Comparison>,
) -> String {
    let (plan, block) = (
        &check.plan,
        configuration::without_commands(check, true, compare),
    );
    let jobs = plan
        .model
        .jobs
        .as_ref()
        .map(|_| format!("{} `{}`", plan.summary, plan.model.line()));
    html(
        &plan.configuration_name(),
        jobs.as_deref().unwrap_or(&plan.summary).trim_start(),
        &(fields(&block, None) + &table(check).unwrap_or_default()),
    )
}

fn table(check: &CheckResult) -> Option<String> {
    configuration::table(check).as_ref().map(harm_table::html)
}

/// The header of a report, which may have several configurations.
pub(super) fn of_report(
    checks: &[CheckResult],
    answer: Option<&Answer>,
    comparison: Option<Comparison>,
    invocation: &Invocation,
) -> String {
    match summary::block(checks, &ReportOptions::plain(invocation.clone()), true) {
        Some(block) => {
            let tables = checks.iter().filter_map(|check| {
                let (name, table) = (markup(&check.plan.configuration_name()), table(check)?);
                Some(format!(
                    "<section class=\"faults\"><h2>{name}</h2>{table}</section>\n"
                ))
            });
            html(&models(checks), "", &fields(&block, answer)) + &String::from_iter(tables)
        }
        None => checks
            .first()
            .map(|it| of_check(it, |_| comparison))
            .unwrap_or_default(),
    }
}

/// The names of the models, as text.
pub(super) fn models(checks: &[CheckResult]) -> String {
    let mut models = Vec::from_iter(checks.iter().map(|it| it.plan.name.as_str()));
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
    let mut plans = checks.iter().map(|check| &check.plan);
    !checks.is_empty()
        && plans.all(|it| it.checks_expectations() && it.origin == checks[0].plan.origin)
}

/// A line of jobs is printed without backquotes, so that it can be pasted. It ends its item.
fn with_jobs_as_code(item: &str) -> String {
    match item
        .find("--job '")
        .or(item.starts_with("\"on ").then_some(0))
    {
        Some(start) if !item[start..].contains('`') => format!(
            "{}<code>{}</code>",
            prose(&item[..start]),
            markup(&item[start..])
        ),
        _ => prose(item),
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
    // The answer names one fix.
    let folds_fixes = answer.is_some() && !block.fix.is_empty();
    for (label, items) in block.fields() {
        if !(items.is_empty() || folds_fixes && label == "Fix") {
            let _ = write!(html, "<dt>{}</dt>", markup(label));
            html.extend(
                items
                    .iter()
                    .map(|item| format!("<dd>{}</dd>", with_jobs_as_code(item))),
            );
        }
    }
    if folds_fixes {
        let all = String::from_iter(block.fix.iter().map(|it| format!("<p>{}</p>", prose(it))));
        let _ = write!(
            html,
            "<dd><details><summary>All fixes</summary>{all}</details></dd>"
        );
    }
    html + "</dl>"
}
