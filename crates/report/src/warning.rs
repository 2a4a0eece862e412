//! Words and locates the warnings of a check.

use fencepost_check::prelude::*;
use fencepost_check::{CheckResult, PropertyResult, Warning, arguments};
use fencepost_document::wording::counted;
use fencepost_trace::escape::printable;
use indexmap::IndexSet;

use crate::formats::annotation::is_option;
use crate::options::{ReportOptions, wrapped};

#[easy_ext::ext(WarningText)]
pub(crate) impl<'a> Warning<'a> {
    /// The cause and the fix, without a full stop.
    fn message(self) -> String {
        match self {
            Warning::Code(it) => it.message.clone(),

            Warning::LoneRefusal(row) => format!(
                "the accepted false-rejection also happens to one client alone, without a fault, so the design refuses \
                 its own write; `--property false-rejection{}` shows it",
                String::from_iter(
                    row.plan
                        .overrides
                        .iter()
                        .map(|set| format!(" {}", arguments::option(set)))
                )
            ),
            Warning::Vacuous(row) => format!(
                "the check of {0} is vacuous: {1}; if that is intended, expect {0} = \"{2}\" in {3}",
                row.name(),
                row.vacuity().unwrap_or_default(),
                row.word_to_expect().unwrap_or_default(),
                if row.plan.expected().is_empty() {
                    "a variant"
                } else {
                    "the variant"
                }
            ),
        }
    }

    /// The file, line and column: of the code, or else of the expectation, or else of the variant.
    fn place(self) -> (&'a str, usize, usize) {
        let (plan, place) = match self {
            Warning::Code(it) => return (&it.origin, it.line, it.column),

            Warning::Vacuous(row) | Warning::LoneRefusal(row) => {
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
    fn located(self) -> String {
        let (origin, line, _) = self.place();
        format!("{origin}:{line}: {}", self.message())
    }
}

/// The warnings of these checks. One about code that several variants share comes only once.
pub(super) fn distinct<'a>(
    checks: impl IntoIterator<Item = &'a CheckResult>,
) -> Vec<(&'a CheckResult, Warning<'a>)> {
    let mut seen = IndexSet::new();
    let all = checks.into_iter();
    all.flat_map(|check| check.warnings().map(move |it| (check, it)))
        .filter(|(_, it)| it.row().is_some() || seen.insert((it.place(), it.message())))
        .collect()
}

/// The warnings in a closing block. It names the vacuous proofs, and counts the others, which are printed above it.
pub(super) fn in_brief(checks: &[CheckResult]) -> Vec<String> {
    let all = distinct(checks);
    let is_vacuous = |it: &Warning| matches!(it, Warning::Vacuous(_));
    let others = all.iter().filter(|(_, it)| !is_vacuous(it)).count();
    let vacuous = Vec::from_iter(checks.iter().filter_map(|check| {
        let rows = check.warnings().filter(is_vacuous).filter_map(Warning::row);
        let names = Vec::from_iter(rows.map(PropertyResult::name));
        let place = match checks.len() > 1 || check.plan().checks_expectations() {
            true => format!(" in {}", check.plan().configuration_name()),
            false => String::new(),
        };
        (!names.is_empty()).then(|| format!("Vacuous proof{place}: {}.", names.join(", ")))
    }));
    let advice = (!vacuous.is_empty()).then(|| {
        "Fix the model, or expect \"proved vacuously\" in a variant, as --save-expect does."
            .to_owned()
    });
    let count = (others > 0).then(|| format!("See {} above.", counted(others, "warning")));
    count.into_iter().chain(vacuous).chain(advice).collect()
}

/// The result of checks that fail by their warnings.
pub(super) fn denied(checks: &[CheckResult]) -> String {
    let count = counted(distinct(checks).len(), "warning");
    format!("--deny-warnings fails on {count}.")
}

fn located(origin: &str, line: usize, message: &str, options: &ReportOptions) -> String {
    let text = format!("warning: {}:{line}: {message}", printable(origin));
    options.paint().note(&wrapped(&text, "    ", "    ")) + "\n"
}

/// The distinct warnings about the code of these checks, for the text report.
pub fn about_code(checks: &[&CheckResult], options: &ReportOptions) -> String {
    let all = checks.iter().flat_map(|it| it.plan().model.warnings());
    let distinct: IndexSet<_> = all
        .map(|it| located(&it.origin, it.line, &printable(&it.message), options))
        .collect();
    distinct.into_iter().collect()
}

/// The other warnings and the notes of a check.
pub(super) fn section(check: &CheckResult, options: &ReportOptions) -> String {
    let paragraph =
        |message: &str| located(&check.plan().origin, check.plan().line, message, options);
    let mut text = String::new();
    for rounded in check.plan().model.rounded() {
        text += &(wrapped(&printable(&format!("note: {rounded}")), "    ", "    ") + "\n");
    }
    if let Some(row) = check.lone_refusal() {
        text += &paragraph(&printable(&Warning::LoneRefusal(row).message()));
    }
    text
}

/// A warning about the code, unwrapped.
pub fn line(warning: &fencepost_loader::Warning) -> String {
    printable(&format!("warning: {}", Warning::Code(warning).located()))
}
