//! Words and locates the warnings of a check.
//!
//! There are two kinds of warning. A warning about *code* comes from loading the model. A *lone refusal* means that the store rejects a
//! valid write (`false-rejection`) even with only one client and no fault. An *origin* names the file or the command-line option that a
//! piece of the model comes from.

use fencepost_check::plan::arguments;
use fencepost_check::{CheckResult, Warning};
use fencepost_document::wording::counted;
use fencepost_output::annotation::is_option;
use fencepost_output::terminal::wrapped;
use fencepost_trace::escape::printable;
use indexmap::IndexSet;

use crate::options::ReportOptions;
use crate::{Results, job};

/// Returns the text of a warning, with its cause and its fix, and without a full stop.
pub(crate) fn message(warning: Warning<'_>) -> String {
    match warning {
        Warning::Code(it) => it.message.clone(),

        Warning::LoneRefusal(row) => format!(
            "false-rejection also happens with only one client and without any fault, so the \
             design rejects a write that it should accept; `--property false-rejection{}` shows \
             how",
            String::from_iter(
                row.plan
                    .overrides
                    .iter()
                    .map(|set| format!(" {}", arguments::option(set)))
            )
        ),
    }
}

/// Returns the file, line and column of a warning. They point to the code, or else to the expected verdict, or else to the variant.
pub(crate) fn place(warning: Warning<'_>) -> (&str, usize, usize) {
    let (plan, place) = match warning {
        Warning::Code(it) => return (&it.origin, it.line, it.column),

        Warning::LoneRefusal(row) => {
            let expected = row.plan.expectation(row.id);
            (
                &row.plan,
                expected.map(|it| (&*row.plan.origin, it.line, it.column)),
            )
        }
    };
    let place = place.filter(|(origin, ..)| !is_option(origin));
    place.unwrap_or((&plan.origin, plan.line, plan.column))
}

/// "file:line: message".
pub(crate) fn located(warning: Warning<'_>) -> String {
    let (origin, line, _) = place(warning);
    format!("{origin}:{line}: {}", message(warning))
}

/// Returns the warnings of these checks. A warning about code that several variants share is listed only once.
pub(crate) fn distinct<'a>(
    checks: impl IntoIterator<Item = &'a CheckResult>,
) -> Vec<(&'a CheckResult, Warning<'a>)> {
    let mut seen = IndexSet::new();
    let all = checks.into_iter();
    all.flat_map(|check| check.warnings().map(move |it| (check, it)))
        .filter(|(_, it)| it.row().is_some() || seen.insert((place(*it), message(*it))))
        .collect()
}

/// Counts the warnings for a closing block. They are printed above it.
pub(crate) fn in_brief(results: Results<'_>) -> Vec<String> {
    let count = count(results);
    Vec::from_iter((count > 0).then(|| format!("See {} above.", counted(count, "warning"))))
}

fn count(results: Results<'_>) -> usize {
    distinct(results.models).len() + job::warning::distinct(results.jobs).len()
}

/// Words the result of checks that fail only because of `--deny-warnings`.
pub(crate) fn denied(results: Results<'_>) -> String {
    format!(
        "The check fails because of --deny-warnings and {}.",
        counted(count(results), "warning")
    )
}

pub(crate) fn paragraph(
    origin: &str,
    line: usize,
    message: &str,
    options: &ReportOptions,
) -> String {
    let text = format!("warning: {}:{line}: {message}", printable(origin));
    options.paint().note(&wrapped(&text, "    ", "    ")) + "\n"
}

/// The distinct warnings about the code of these checks, for the text report.
pub fn about_code(checks: &[&CheckResult], options: &ReportOptions) -> String {
    let all = checks.iter().flat_map(|it| it.plan.model.warnings());
    let distinct: IndexSet<_> = all
        .map(|it| paragraph(&it.origin, it.line, &printable(&it.message), options))
        .collect();
    distinct.into_iter().collect()
}

/// Formats the notes about rounded values, followed by the warning about a lone refusal.
pub(crate) fn section(check: &CheckResult, options: &ReportOptions) -> String {
    let mut text = String::new();
    for rounded in check.plan.model.rounded() {
        text += &(wrapped(&printable(&format!("note: {rounded}")), "    ", "    ") + "\n");
    }
    text + &lone_refusal(check, options)
}

/// [`section`] without its notes.
pub(crate) fn lone_refusal(check: &CheckResult, options: &ReportOptions) -> String {
    let warning = check.lone_refusal().map(|row| {
        let (plan, message) = (&check.plan, printable(&message(Warning::LoneRefusal(row))));
        paragraph(&plan.origin, plan.line, &message, options)
    });
    warning.unwrap_or_default()
}

/// A warning about the code, unwrapped.
pub fn line(warning: &fencepost_loader::Warning) -> String {
    printable(&format!("warning: {}", located(Warning::Code(warning))))
}
