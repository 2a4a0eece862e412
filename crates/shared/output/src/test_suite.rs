//! Writes test suites as JUnit XML, for any command. All texts are escaped here.

use std::collections::HashMap;
use std::time::Duration;

use fencepost_escape::printable;
use quick_junit::{NonSuccessKind, Report, SerializeError, TestCase, TestCaseStatus, TestSuite};

/// The test cases of one input, such as a model file.
#[derive(Clone, Debug)]
pub struct Suite {
    /// The name of the suite.
    pub name: String,
    /// How long the suite ran.
    pub time: Duration,
    /// The cases of the suite, in order.
    pub cases: Vec<Case>,
    /// Output that does not belong to a single case, such as a table of faults.
    pub output: Option<String>,
}

/// One test case. CI systems identify it by its class and name.
#[derive(Clone, Debug)]
pub struct Case {
    /// The group that the case belongs to. Dots separate levels.
    pub class: String,
    /// The name of the case within its class.
    pub name: String,
    /// How long the case ran, if it ran.
    pub time: Option<Duration>,
    /// The result of the case.
    pub outcome: Outcome,
}

/// The result of a test case.
#[derive(Clone, Debug)]
pub enum Outcome {
    /// The case passed, with this output.
    Passed(String),
    /// The case found a defect.
    Failure(Problem),
    /// The case could not reach a verdict.
    Error(Problem),
}

/// Why a case did not pass.
#[derive(Clone, Debug)]
pub struct Problem {
    /// A word or two, such as `violated`.
    pub kind: String,
    /// One line.
    pub message: String,
    /// The full text, if there is more to say.
    pub details: Option<String>,
}

/// The XML document, with a trailing newline.
///
/// A case with the class and name of an earlier case gets a number, because GitLab would show only the first.
///
/// # Errors
/// If XML serialisation fails.
pub fn xml(suites: &[Suite]) -> Result<String, SerializeError> {
    let mut report = Report::new("fencepost");
    report.set_time(suites.iter().map(|it| it.time).sum());
    let mut counts: HashMap<_, usize> = HashMap::new();
    for suite in suites {
        let mut written = TestSuite::new(clean(&suite.name));
        written.set_time(suite.time);
        if let Some(output) = &suite.output {
            written.set_system_out(clean_lines(output));
        }
        for case in &suite.cases {
            let identity = (clean(&case.class), clean(&case.name));
            let count = counts.entry(identity).or_default();
            *count += 1;
            written.add_test_case(match *count {
                1 => test_case(case, &case.name),
                count => test_case(case, &format!("{} ({count})", case.name)),
            });
        }
        report.add_test_suite(written);
    }
    // The JUnit schema allows `skipped` only on `<testsuite>`. The first match is on the root element.
    Ok(report.to_string()?.replacen(" skipped=\"0\"", "", 1))
}

fn test_case(case: &Case, name: &str) -> TestCase {
    let status = match &case.outcome {
        Outcome::Passed(_) => TestCaseStatus::success(),
        Outcome::Failure(problem) => status(NonSuccessKind::Failure, problem),
        Outcome::Error(problem) => status(NonSuccessKind::Error, problem),
    };
    let mut written = TestCase::new(clean(name), status);
    written.set_classname(clean(&case.class));
    written.time = case.time;
    if let Outcome::Passed(output) = &case.outcome {
        written.set_system_out(clean_lines(output));
    }
    written
}

fn status(kind: NonSuccessKind, problem: &Problem) -> TestCaseStatus {
    let mut status = TestCaseStatus::non_success(kind);
    status.set_type(clean(&problem.kind));
    status.set_message(clean(&problem.message));
    if let Some(details) = &problem.details {
        status.set_description(clean_lines(details));
    }
    status
}

/// Replaces control characters, and characters that XML forbids.
fn clean(text: &str) -> String {
    printable(text).replace(['\u{fffe}', '\u{ffff}'], "\u{fffd}")
}

fn clean_lines(text: &str) -> String {
    let lines: Vec<_> = text.split('\n').map(clean).collect();
    lines.join("\n")
}
