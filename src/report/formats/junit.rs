//! The JUnit XML report: one suite per model, one test case per configuration and property.

use std::time::Duration;

use fencepost_trace::escape::printable;
use quick_junit::{NonSuccessKind, Report, SerializeError, TestCase, TestCaseStatus, TestSuite};

use crate::check::{CheckPlan, CheckResult, PropertyResult, RuntimeError, Status};
use crate::report::verdict::sentence;
use crate::report::{Invocation, finding, wrapped};

/// Renders the report, with a trailing newline.
///
/// # Errors
/// If XML serialisation fails.
pub fn report(checks: &[CheckResult], invocation: &Invocation) -> Result<String, SerializeError> {
    let mut report = Report::new("fencepost");
    report.set_time(checks.iter().map(|it| it.statistics().time).sum());
    for checks in checks.chunk_by(|one, next| one.plan.origin == next.plan.origin) {
        report.add_test_suite(suite(checks, invocation));
    }
    Ok(without_skipped(&report.to_string()?))
}

/// The JUnit schema allows `skipped` only on `<testsuite>`. The first match is on the root element.
fn without_skipped(xml: &str) -> String {
    xml.replacen(" skipped=\"0\"", "", 1)
}

fn suite(checks: &[CheckResult], invocation: &Invocation) -> TestSuite {
    let name = checks.first().map_or("", |check| &check.plan.name);
    let mut suite = TestSuite::new(clean(name));
    suite.set_time(checks.iter().map(|it| it.statistics().time).sum());
    for check in checks {
        let cases = check.rows().map(|row| case(row, invocation));
        suite.add_test_cases(cases);
        suite.add_test_cases(
            check
                .error
                .as_ref()
                .map(|runtime_error| model_error(check, runtime_error)),
        );
    }
    suite.add_test_cases(checks.iter().filter_map(empty_check));
    suite
}

fn empty_check(check: &CheckResult) -> Option<TestCase> {
    let mut status = TestCaseStatus::non_success(NonSuccessKind::Failure);
    status.set_type("empty check");
    status.set_message(check.empty_check()?);
    let mut case = TestCase::new("model", status);
    case.set_classname(clean(&configuration_name(&check.plan)));
    Some(case)
}

fn model_error(check: &CheckResult, runtime_error: &RuntimeError) -> TestCase {
    let mut status = TestCaseStatus::non_success(NonSuccessKind::Error);
    status.set_type("mistake");
    status.set_message(clean(runtime_error.error.title()));
    status.set_description(clean(&runtime_error.render(false)));
    let mut case = TestCase::new("model", status);
    case.set_classname(clean(&configuration_name(&check.plan)));
    case
}

/// The time of a search is split evenly among its properties.
fn case(row: &PropertyResult, invocation: &Invocation) -> TestCase {
    let mut case = TestCase::new(row.name(), status(row, invocation));
    case.set_classname(clean(&configuration_name(&row.plan)));
    let share = u32::try_from(row.search.properties().count())
        .unwrap_or(u32::MAX)
        .max(1);
    case.set_time(
        row.search
            .findings
            .statistics
            .time
            .checked_div(share)
            .unwrap_or(Duration::ZERO),
    );
    if let TestCaseStatus::Success { .. } = case.status {
        case.set_system_out(clean(&format!("{}\n", sentence(row))));
    }
    case
}

/// "study-guide.fenced", followed by overrides. CI systems group by the dots.
fn configuration_name(plan: &CheckPlan) -> String {
    let variant = plan.variant.as_ref().map(|name| format!(".{name}"));
    let set: String = plan
        .overrides
        .iter()
        .map(|set| format!(" {}", set.argument()))
        .collect();
    format!(
        "{}{}{set}",
        plan.name,
        variant.as_deref().unwrap_or_default()
    )
}

fn status(row: &PropertyResult, invocation: &Invocation) -> TestCaseStatus {
    let kind = match row.status {
        Status::Good | Status::Finding | Status::Note => return TestCaseStatus::success(),
        Status::Violated | Status::Unexpected(_) | Status::NoExpectation => NonSuccessKind::Failure,
        Status::Unknown => NonSuccessKind::Error,
    };
    let mut status = TestCaseStatus::non_success(kind);
    status.set_type(row.word());
    status.set_message(clean(&sentence(row)));
    status.set_description(clean(&details(row, invocation)));
    status
}

fn details(row: &PropertyResult, invocation: &Invocation) -> String {
    let line = match row.status {
        Status::Unexpected(expected) => format!(":{}", expected.line),
        Status::NoExpectation => format!(":{}", row.plan.line),
        _ => String::new(),
    };
    let narrative = finding::narrative(row).map(|narrative| format!("\n{narrative}"));
    format!(
        "{}{line}: {}\n{}\n{}\nShow it again:  {}\n",
        row.plan.origin,
        sentence(row),
        wrapped(&row.plan.model.line(), "", ""),
        narrative.unwrap_or_default(),
        invocation.recheck(&row.plan, row.id)
    )
}

/// Replaces control characters other than newlines, and characters that XML forbids.
fn clean(text: &str) -> String {
    let no_character = |c: char| matches!(c, '\u{fffe}' | '\u{ffff}');
    let lines: Vec<_> = text.split('\n').map(printable).collect();
    lines.join("\n").replace(no_character, "\u{fffd}")
}
