//! The GitHub Actions annotations of a check, each placed at the relevant line of the model file.

use std::path::Path;

use super::annotation::{Annotation, Severity, is_option};
use crate::check::{CheckPlan, CheckResult, Conclusion, PropertyResult, Status};
use crate::report::{Invocation, closing, explanation};
use crate::resolve::LoadError;

/// Emits an error for each failure, and a warning for each property that is unknown or newer than the file format,
/// and for each warning about the code.
///
/// Paths under `base` are made relative to it, as GitHub requires.
#[must_use]
pub fn report(checks: &[CheckResult], base: &Path, invocation: &Invocation) -> String {
    let errors = checks.iter().filter_map(|it| runtime_error(it, invocation));
    let empty = checks.iter().filter_map(empty_check);
    let rows = checks.iter().flat_map(|check| {
        check
            .rows()
            .filter_map(move |row| annotation(check, row, invocation))
    });
    let all = errors.chain(empty).chain(rows);
    let all = all.chain(checks.iter().flat_map(code_warnings));
    all.map(|it| it.render(base)).collect()
}

/// Emits each error of the inputs that could not be loaded.
#[must_use]
pub fn load_errors(failures: &[LoadError], base: &Path) -> String {
    let annotations = failures.iter().flat_map(|failure| {
        let start = (failure.origin.as_str(), 1, 1);
        let errors = failure.errors.iter();
        errors.map(move |error| Annotation::of_error(error, error.title().to_string(), start))
    });
    annotations.map(|it| it.render(base)).collect()
}

fn code_warnings(check: &CheckResult) -> impl Iterator<Item = Annotation<'_>> {
    check.plan.model.warnings().iter().map(|it| Annotation {
        severity: Severity::Warning,
        place: (&it.origin, it.line, it.column),
        title: title(&check.plan, "a time without a unit"),
        message: format!("{}.", it.message),
        command: None,
    })
}

fn empty_check(check: &CheckResult) -> Option<Annotation<'_>> {
    Some(Annotation {
        severity: Severity::Error,
        place: variant_place(&check.plan),
        title: check.plan.name.clone(),
        message: check.empty_check()?.to_string(),
        command: None,
    })
}

fn runtime_error<'a>(check: &'a CheckResult, invocation: &Invocation) -> Option<Annotation<'a>> {
    let (error, plan) = (check.error.as_ref()?, &check.plan);
    Some(Annotation {
        message: error.render(false),
        command: Some(invocation.repeat("check", plan, &plan.properties)),
        ..Annotation::of_error(
            &error.error,
            title(plan, "model error"),
            variant_place(plan),
        )
    })
}

fn annotation<'a>(
    check: &CheckResult,
    row: &'a PropertyResult,
    invocation: &Invocation,
) -> Option<Annotation<'a>> {
    if row.status.conclusion() == Conclusion::Holds && !row.is_warning() {
        return None;
    }
    let title = title(&row.plan, &format!("{} is {}", row.name(), row.word()));
    let notes = row
        .trace()
        .map(|it| explanation::notes(row, &it))
        .unwrap_or_default();
    let block = closing::of_property(check, row, invocation);
    Some(block.annotation(title, place(row), notes.trim_start_matches('\n')))
}

/// The unmet expectation, or else the violated condition, or else the variant.
fn place(row: &PropertyResult) -> (&str, usize, usize) {
    let plan = &row.plan;
    let place = match row.status {
        Status::Unexpected(expected) => Some((&*plan.origin, expected.line, expected.column)),
        Status::Violated => row
            .trace()
            .and_then(|it| explanation::condition(row.model(), &it))
            .filter(|(origin, ..)| !is_option(origin)),
        _ => crate::report::threads::place_of(row).filter(|(origin, ..)| !is_option(origin)),
    };
    place.unwrap_or(variant_place(plan))
}

fn variant_place(plan: &CheckPlan) -> (&str, usize, usize) {
    (&plan.origin, plan.line, plan.column)
}

/// "study-guide, fenced: lost-update is violated"
fn title(plan: &CheckPlan, result: &str) -> String {
    let variant = plan.variant.as_ref().map(|name| format!(", {name}"));
    format!("{}{}: {result}", plan.name, variant.unwrap_or_default())
}
