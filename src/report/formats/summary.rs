//! The closing lines of the text report, about all checks together.

use fencepost_language::document::wording::{counted, listed};
use fencepost_search::Verdict;

use crate::check::{CheckResult, PropertyResult, Status, harm_first};
use crate::report::options::{ReportOptions, wrapped};
use crate::report::remedies;

/// The closing summary of a check.
#[must_use]
pub fn summary(checks: &[CheckResult], options: &ReportOptions) -> String {
    let paint = options.paint();
    let variants: Vec<_> = checks
        .iter()
        .filter(|it| it.plan.checks_expectations())
        .collect();
    if variants.is_empty() {
        return failure_summary(checks);
    }
    let (model_error, variants): (Vec<_>, Vec<_>) =
        variants.into_iter().partition(|it| it.error.is_some());
    if !model_error.is_empty() {
        let subject = match model_error.len() {
            1 => "One variant ends".to_string(),
            count => format!("{count} variants end"),
        };
        let model_error = paint.bad(&format!("{subject} with a model error."));
        return match variants.is_empty() {
            true => format!("{model_error}\n"),
            false => format!("{model_error}\n{}", expectation_summary(&variants, options)),
        };
    }
    expectation_summary(&variants, options)
}

/// Empty for a single check, whose first line says the same.
fn failure_summary(checks: &[CheckResult]) -> String {
    let rows = checks.iter().flat_map(CheckResult::rows_by_weight);
    let violated = rows.filter(|row| row.status == Status::Violated);
    let names: Vec<&str> = violated.map(PropertyResult::name).collect();
    if names.is_empty() || checks.len() == 1 {
        return String::new();
    }
    let sentence = format!("The exit code is 1 because of {}.", listed(names, "and"));
    format!("\n{}\n", wrapped(&sentence, "", ""))
}

fn expectation_summary(variants: &[&CheckResult], options: &ReportOptions) -> String {
    let paint = options.paint();
    let rows = || variants.iter().flat_map(|it| it.rows());
    let warnings = rows().filter(|row| row.is_warning()).count();
    let verdicts = rows().count() - warnings;
    let unexpected = rows().filter(|row| row.status.is_failure()).count();
    let unknown = rows().filter(|row| row.status == Status::Unknown).count();
    let of = format!(
        "{} in {}",
        counted(verdicts, "verdict"),
        counted(variants.len(), "variant")
    );
    let empty = variants
        .iter()
        .filter(|it| it.empty_check().is_some())
        .count();
    match (unexpected, unknown) {
        (0, _) if empty > 0 => {
            paint.bad(&format!(
                "Nothing was checked in {}.",
                counted(empty, "variant")
            )) + "\n"
        }
        (0, 0) => {
            let all = match verdicts {
                1 => "The only verdict is as expected.".to_string(),
                _ => format!("All {of} are as expected."),
            };
            let mut all = paint.good(&all);
            if warnings > 0 {
                all += &paint.note(&format!(" See {} above.", counted(warnings, "warning")));
            }
            let remedies = remedies::section(variants);
            format!(
                "{remedies}{all}\n{}",
                counterexample_hint(variants, options)
            )
        }
        (0, unknown) => format!(
            "{}\n",
            paint.note(&format!("{unknown} of {of} {} unknown.", are(unknown)))
        ),
        (unexpected, _) => format!(
            "{}\n",
            paint.bad(&format!(
                "{unexpected} of {of} {} not as expected.",
                are(unexpected)
            ))
        ),
    }
}

fn are(number: usize) -> &'static str {
    if number == 1 { "is" } else { "are" }
}

fn counterexample_hint(variants: &[&CheckResult], options: &ReportOptions) -> String {
    let rows = variants.iter().flat_map(|it| it.rows());
    let violated = rows.filter(|row| matches!(row.verdict, Verdict::Violated(_)));
    let worst = violated.min_by_key(|row| (harm_first(row.id), row.plan.model.is_note(row.id)));
    let shown = worst.map(|row| options.invocation.recheck(&row.plan, row.id));
    shown.map_or(String::new(), |command| {
        format!("Show a counterexample:  {command}\n")
    })
}
