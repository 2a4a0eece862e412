//! The JUnit XML report of a check: one suite per model, one test case per configuration and property.
//!
//! A *configuration* is a model with one variant and one set of overrides, and a `row` is the result of one property. An *origin* names
//! the file that a model comes from. Model errors, omissions (things that the model needs to state and does not), warnings, tolerated
//! violations and a storage's table of faults get additional test cases.

use std::path::Path;
use std::time::Duration;

use fencepost_check::{CheckResult, LoadError, PropertyResult, Status, rendered};
use fencepost_loader::path_of;
use fencepost_output::terminal::wrapped;
use fencepost_output::test_suite::{Case, Outcome, Problem, Suite, xml};
use fencepost_trace::escape::printable;
use quick_junit::SerializeError;

use super::parts::junit::{class, empty_check, of_warnings, omitted};
use crate::closing::{configuration, pass, warning};
use crate::counterexample::finding;
use crate::storage;
use crate::{Invocation, Results, job};

/// Renders the report, with a trailing newline.
///
/// # Errors
/// If XML serialisation fails.
pub fn report(results: Results<'_>, invocation: &Invocation) -> Result<String, SerializeError> {
    let of_jobs = results.job_files().map(|file| {
        let plan = &file[0].plan;
        job::junit::suite(
            suite_name(&plan.name, &plan.file.origin, results),
            file,
            invocation,
        )
    });
    let models = results
        .models
        .chunk_by(|one, next| one.plan.origin == next.plan.origin);
    let of_models = models.map(|model| {
        suite(
            suite_name(&model[0].plan.name, &model[0].plan.origin, results),
            model,
            invocation,
        )
    });
    xml(&Vec::from_iter(of_jobs.chain(of_models)))
}

/// A report with one case for each input that could not be loaded.
///
/// # Errors
/// If XML serialisation fails.
pub fn load_errors(failures: &[LoadError]) -> Result<String, SerializeError> {
    xml(&load_suites(failures))
}

pub fn load_suites(failures: &[LoadError]) -> Vec<Suite> {
    let suite = |failure: &LoadError| {
        let first = failure.errors.first();
        let case = Case {
            class: without_extension(&failure.origin),
            name: "load".to_string(),
            time: None,
            outcome: Outcome::Error(Problem {
                kind: "invalid input".to_string(),
                message: first.map_or("", |it| it.title()).to_string(),
                details: Some(rendered(&failure.errors, false)),
            }),
        };
        Suite {
            name: failure.origin.clone(),
            time: Duration::ZERO,
            cases: vec![case],
            output: None,
        }
    };
    failures.iter().map(suite).collect()
}

/// The model's name, and its path if another file has the same name.
fn suite_name(name: &str, origin: &str, all: Results<'_>) -> String {
    if all
        .names()
        .any(|(other_name, other_origin)| other_name == name && other_origin != origin)
    {
        format!("{name} ({})", without_extension(origin))
    } else {
        name.to_owned()
    }
}

/// Returns the path without its extension, because CI systems would split a class name at the dot.
fn without_extension(origin: &str) -> String {
    let path = Path::new(path_of(origin));
    let path = path.trim_prefix(".");
    path.with_extension("").display().to_string()
}

fn suite(name: String, checks: &[CheckResult], invocation: &Invocation) -> Suite {
    let of_model = |check: &CheckResult, case: &str, outcome| Case {
        class: class(&name, check.plan.variant.as_deref(), &check.plan.overrides),
        name: case.to_string(),
        time: None,
        outcome,
    };
    let mut cases = Vec::new();
    for check in checks {
        cases.extend(
            check
                .properties()
                .map(|row| case(&name, check, row, invocation)),
        );
        cases.extend(model_error(check).map(|it| of_model(check, "model", it)));
        cases.extend(
            omitted(Results::of_model(check)).map(|outcome| of_model(check, "omissions", outcome)),
        );
        cases.extend(warnings(check).map(|it| of_model(check, "warnings", it)));
        cases.extend(pass::notices(check).map(|(row, message)| {
            let name = format!("{} is tolerated", row.name());
            of_model(
                check,
                &name,
                Outcome::Passed(format!("notice: {message}\n")),
            )
        }));
        let table = Results::of_model(check)
            .storages()
            .find_map(|own| storage::closing::of_table(own, invocation));
        cases.extend(
            table.map(|block| of_model(check, "single faults", block.outcome("table", ""))),
        );
    }
    for check in checks {
        cases.extend(
            check
                .empty_check()
                .map(empty_check)
                .map(|it| of_model(check, "model", it)),
        );
    }
    let tables = Results::of_models(checks)
        .storages()
        .filter_map(storage::table::of);
    Suite {
        output: tables
            .map(|table| table.text())
            .reduce(|all, next| all + &next),
        name,
        time: checks.iter().map(|it| it.statistics().time).sum(),
        cases,
    }
}

fn warnings(check: &CheckResult) -> Option<Outcome> {
    of_warnings(
        check.warnings().map(warning::located),
        check
            .has_denied_warnings()
            .then_some(Results::of_model(check)),
    )
}

fn model_error(check: &CheckResult) -> Option<Outcome> {
    let error = check.model_error()?;
    Some(Outcome::Error(Problem {
        kind: "mistake".to_string(),
        message: error.error.title().to_string(),
        details: Some(error.render(false)),
    }))
}

/// Builds the test case of one property. The time of a search is split evenly among its properties.
fn case(suite: &str, check: &CheckResult, row: &PropertyResult, invocation: &Invocation) -> Case {
    let share = u32::try_from(row.search.properties().count()).unwrap_or(u32::MAX);
    Case {
        class: class(suite, row.plan.variant.as_deref(), &row.plan.overrides),
        name: row.name().to_string(),
        time: Some(row.search.found.statistics.time / share.max(1)),
        outcome: configuration::of_property(check, row, invocation).outcome(
            if row.is_vacuous_gap() {
                "vacuous"
            } else {
                row.word()
            },
            &evidence(row),
        ),
    }
}

/// Returns the place, the model and the timeline of a property that does not pass. For a passing property, the text is empty.
fn evidence(row: &PropertyResult) -> String {
    let line = match row.status {
        Status::Good | Status::Finding | Status::Note => return String::new(),
        Status::Unexpected(expected) => format!(":{}", expected.line),

        Status::Violated | Status::Unknown => String::new(),
    };
    format!(
        "{}{line}\n{}\n\n{}",
        printable(&row.plan.origin),
        wrapped(&row.plan.model.line(), "", ""),
        finding::evidence(row).unwrap_or_default()
    )
}
