//! The GitHub Actions annotations of a check, each placed at the relevant line of the model file.
//!
//! An *annotation* is a line of output that GitHub shows as an error, a warning or a notice beside a file. A `row` is the result of one
//! property, and a `Place` is a file, a line and a column. A *harm* is a violation that damages the data, and a *tolerated* harm does
//! not fail the check. An *omission* is something that the model needs to state and does not. A *vacuous gap* is a proof that keeps the
//! check from passing, because the situation that its property is about never occurs.

use std::path::Path;

use fencepost_check::{
    CheckPlan, CheckResult, Conclusion, LoadError, PropertyResult, Status, Warning,
};
use fencepost_output::annotation::{
    Annotation, Place, Severity, is_option, with_command, workflow_command,
};
use fencepost_trace::Trace;
use indexmap::IndexSet;

use crate::closing::omissions::variant_place;
use crate::closing::{configuration, harm, omissions, pass, warning};
use crate::counterexample::explanation;
use crate::storage;
use crate::{Invocation, Results, job};

/// Emits an error for each failure, and a warning for each unknown verdict and each warning of the checks. A model that
/// passes, although every variant harms the data, gets a notice. So does each tolerated harm.
///
/// Paths under `base` are made relative to it, as GitHub requires.
#[must_use]
pub fn report(results: Results<'_>, base: &Path, invocation: &Invocation) -> String {
    let checks = results.models;
    let errors = checks.iter().filter_map(|it| runtime_error(it, invocation));
    let omissions = omissions::distinct(results).into_iter();
    let omissions = omissions
        .map(|(place, error)| Annotation::of_error(error, error.title().to_owned(), place));
    let empty = checks.iter().filter_map(empty_check);
    let rows = checks.iter().flat_map(|check| {
        let rows = check.properties();
        rows.filter(|row| row.status.conclusion() != Conclusion::Holds)
            .flat_map(move |row| {
                let places = places(row).into_iter();
                places.map(move |place| of_row(check, row, place, invocation))
            })
    });
    let tables = results.storages().filter_map(|own| {
        let check = own.check;
        let title = title(&check.plan, &storage::table::reason(check)?);
        Some(storage::closing::of_table(own, invocation)?.annotation(
            title,
            variant_place(&check.plan),
            "",
        ))
    });
    let warnings = warning::distinct(checks).into_iter();
    let warnings = warnings.map(|(check, it)| of_warning(check, it));
    let all = errors
        .chain(omissions)
        .chain(empty)
        .chain(rows)
        .chain(tables)
        .chain(warnings);
    let notices = results
        .variants()
        .filter_map(|it| harm_in_every_variant(it, base, invocation));
    let tolerated = checks.iter().flat_map(pass::notices).map(|(row, message)| {
        let title = title(&row.plan, &format!("{} is tolerated", row.name()));
        let message = with_command(&message, Some(&invocation.recheck(&row.plan, row.id)));
        workflow_command("notice", variant_place(&row.plan), &title, &message, base)
    });
    all.map(|it| it.render(base))
        .chain(job::github::annotations(results.jobs, base, invocation))
        .chain(notices)
        .chain(tolerated)
        .collect()
}

/// Returns a notice if every variant passes, but only because the model file expects it to damage the data.
fn harm_in_every_variant(
    variants: &[CheckResult],
    base: &Path,
    invocation: &Invocation,
) -> Option<String> {
    let expected_harm = |it: &CheckResult| {
        let is_as_expected = it.conclusion() == Conclusion::Holds;
        harm::unwanted(it).next().filter(|_| is_as_expected)
    };
    // Each entry is a violated property and the words for it, such as "lost updates".
    let harms: IndexSet<_> = variants.iter().map(expected_harm).collect::<Option<_>>()?;
    let (plan, row) = (&variants[0].plan, &variants[0].properties[&harms[0].0]);
    let message = format!(
        "The check passes only because the file expects {}. Fix the model, or add a variant with the fix.",
        Vec::from_iter(harms.iter().map(|it| it.1)).join(" or ")
    );
    let message = with_command(&message, Some(&invocation.recheck(&row.plan, row.id)));
    let title = format!("{}: no variant keeps the data safe", plan.name);
    Some(workflow_command(
        "notice",
        variant_place(plan),
        &title,
        &message,
        base,
    ))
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

fn of_warning<'a>(check: &CheckResult, warning: Warning<'a>) -> Annotation<'a> {
    Annotation {
        severity: if check.plan.denies_warnings {
            Severity::Error
        } else {
            Severity::Warning
        },
        place: warning::place(warning),
        title: title(&check.plan, "a warning about the model"),
        message: format!("{}.", warning::message(warning)),
        command: None,
    }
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
    let (error, plan) = (check.model_error()?, &check.plan);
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

fn of_row<'a>(
    check: &CheckResult,
    row: &PropertyResult,
    place: Place<'a>,
    invocation: &Invocation,
) -> Annotation<'a> {
    let verdict = if row.is_vacuous_gap() {
        "vacuous"
    } else {
        row.predicate()
    };
    let title = title(&row.plan, &format!("{} is {verdict}", row.name()));
    let notes = row
        .trace()
        .map(|it| explanation::notes(row, &it))
        .unwrap_or_default();
    let block = configuration::of_property(check, row, invocation);
    block.annotation(title, place, notes.trim_start_matches('\n'))
}

/// Returns the places to annotate: the unmet expectation or the violated condition, and the code of the violating step. If there is no
/// such place, it returns the place of the variant.
fn places(row: &PropertyResult) -> Vec<Place<'_>> {
    let (plan, trace) = (&row.plan, row.trace());
    let step = || violating_step(row, trace.as_ref()?);
    let condition = || explanation::condition(row.model(), trace.as_ref()?);
    let places = match row.status {
        Status::Unexpected(it) => [Some((&*plan.origin, it.line, it.column)), step()],
        Status::Violated => [condition(), step()],
        _ if row.is_vacuous_gap() => {
            let expected = plan.expectation(row.id);
            [expected.map(|it| (&*plan.origin, it.line, it.column)), None]
        }
        _ => [None, None],
    };
    let mut places = Vec::from_iter(places.into_iter().flatten());
    places.retain(|(origin, ..)| !is_option(origin));
    places.dedup_by_key(|(origin, line, _)| (*origin, *line));
    if places.is_empty() {
        places.push(variant_place(plan));
    }
    places
}

/// Finds the last line that runs up to the violation, or up to the end of the counterexample's loop. Library code and the code that is
/// generated from a model's settings (its short form) are not in any file, so they do not count.
fn violating_step<'a>(row: &'a PropertyResult, trace: &Trace) -> Option<Place<'a>> {
    let sources = &row.model().sources;
    let violation = trace.violation(row.check());
    let length = violation.map_or(trace.steps.len(), |it| it + 1);
    let steps = (0..length).rev().map(|it| trace.details(it, sources));
    steps
        .flat_map(|it| it.line.into_iter().chain(it.lines.into_iter().rev()))
        .map(|it| (sources[usize::from(it.source)].origin(), it.line, 1))
        .find(|(origin, ..)| Path::new(origin).is_file())
}

/// "study-guide, fenced: lost-update is violated"
fn title(plan: &CheckPlan, result: &str) -> String {
    let variant = plan.variant.as_ref().map(|name| format!(", {name}"));
    format!("{}{}: {result}", plan.name, variant.unwrap_or_default())
}
