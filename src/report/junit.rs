//! The JUnit XML report: one suite per model, one test case per configuration and property.

use std::time::Duration;

use fencepost_trace::escape::printable;
use quick_junit::{NonSuccessKind, Report, SerializeError, TestCase, TestCaseStatus, TestSuite};

use super::verdict::sentence;
use super::{Invocation, finding, wrapped};
use crate::check::{Configuration, Row, Run, RuntimeError, Status};

/// Renders the report, with a trailing newline.
///
/// # Errors
/// If XML serialisation fails.
pub fn report(runs: &[Run], invocation: &Invocation) -> Result<String, SerializeError> {
    let mut report = Report::new("fencepost");
    report.set_time(runs.iter().map(|run| run.outcome.time).sum());
    for runs in runs.chunk_by(|one, next| one.job.origin == next.job.origin) {
        report.add_test_suite(suite(runs, invocation));
    }
    Ok(without_skipped(&report.to_string()?))
}

/// The JUnit schema allows `skipped` only on `<testsuite>`. The first match is on the root element.
fn without_skipped(xml: &str) -> String {
    xml.replacen(" skipped=\"0\"", "", 1)
}

fn suite(runs: &[Run], invocation: &Invocation) -> TestSuite {
    let name = runs.first().map_or("", |run| &run.job.name);
    let mut suite = TestSuite::new(clean(name));
    suite.set_time(runs.iter().map(|run| run.outcome.time).sum());
    for run in runs {
        let cases = run.rows.iter().map(|row| case(run, row, invocation));
        suite.add_test_cases(cases);
        suite.add_test_cases(
            run.mistake
                .as_ref()
                .map(|runtime_error| model_error(run, runtime_error)),
        );
    }
    suite.add_test_cases(Configuration::all(runs).filter_map(empty_check));
    suite
}

fn empty_check(configuration: Configuration) -> Option<TestCase> {
    let run = &configuration.runs[0];
    let mut status = TestCaseStatus::non_success(NonSuccessKind::Failure);
    status.set_type("empty check");
    status.set_message(configuration.empty_check()?);
    let mut case = TestCase::new("model", status);
    case.set_classname(clean(&configuration_name(run)));
    Some(case)
}

fn model_error(run: &Run, runtime_error: &RuntimeError) -> TestCase {
    let mut status = TestCaseStatus::non_success(NonSuccessKind::Error);
    status.set_type("mistake");
    status.set_message(clean(runtime_error.error.title()));
    status.set_description(clean(&runtime_error.render(false)));
    let mut case = TestCase::new("model", status);
    case.set_classname(clean(&configuration_name(run)));
    case
}

/// The time of a search is split evenly among its properties.
fn case(run: &Run, row: &Row, invocation: &Invocation) -> TestCase {
    let mut case = TestCase::new(run.name(row), status(run, row, invocation));
    case.set_classname(clean(&configuration_name(run)));
    let share = u32::try_from(run.rows.len()).unwrap_or(u32::MAX).max(1);
    case.set_time(
        run.outcome
            .time
            .checked_div(share)
            .unwrap_or(Duration::ZERO),
    );
    if let TestCaseStatus::Success { .. } = case.status {
        case.set_system_out(clean(&format!("{}\n", sentence(run, row))));
    }
    case
}

/// "study-guide.fenced", followed by overrides. CI systems group by the dots.
fn configuration_name(run: &Run) -> String {
    let variant = run.job.variant.as_ref().map(|name| format!(".{name}"));
    let set: String = run
        .job
        .overrides
        .iter()
        .map(|set| format!(" {}", set.argument()))
        .collect();
    format!(
        "{}{}{set}",
        run.job.name,
        variant.as_deref().unwrap_or_default()
    )
}

fn status(run: &Run, row: &Row, invocation: &Invocation) -> TestCaseStatus {
    let kind = match row.standing {
        Status::Good | Status::Finding | Status::Note => return TestCaseStatus::success(),
        Status::Violated | Status::Unexpected(_) | Status::NoExpectation => NonSuccessKind::Failure,
        Status::Unknown => NonSuccessKind::Error,
    };
    let mut status = TestCaseStatus::non_success(kind);
    status.set_type(run.word(row));
    status.set_message(clean(&sentence(run, row)));
    status.set_description(clean(&details(run, row, invocation)));
    status
}

fn details(run: &Run, row: &Row, invocation: &Invocation) -> String {
    let line = match row.standing {
        Status::Unexpected(expected) => format!(":{}", expected.line),
        Status::NoExpectation => format!(":{}", run.job.line),
        _ => String::new(),
    };
    let story = finding::story(run, row).map(|story| format!("\n{story}"));
    format!(
        "{}{line}: {}\n{}\n{}\nShow it again:  {}\n",
        run.job.origin,
        sentence(run, row),
        wrapped(&run.job.model.line(), "", ""),
        story.unwrap_or_default(),
        invocation.check(&run.job, row.property)
    )
}

/// Replaces control characters other than newlines, and characters that XML forbids.
fn clean(text: &str) -> String {
    let no_character = |c: char| matches!(c, '\u{fffe}' | '\u{ffff}');
    let lines: Vec<_> = text.split('\n').map(printable).collect();
    lines.join("\n").replace(no_character, "\u{fffd}")
}
