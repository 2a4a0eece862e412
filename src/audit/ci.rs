//! An audit as JUnit test cases and as GitHub annotations.

use std::path::Path;
use std::time::Duration;

use fencepost_audit::{Error, Place, PropertyResult};

use super::{Audit, conclusion, text};
use crate::check::Conclusion;
use crate::report::formats::annotation::{Annotation, Severity};
use crate::report::formats::test_suite::{Case, Outcome, Problem, Suite};

/// One case for each property that was asked.
#[must_use]
pub fn suite(audit: &Audit, time: Duration) -> Suite {
    let cases = audit
        .asked()
        .map(|it| (it.property.name(), outcome(audit, it)));
    let empty = audit.empty_check().map(|message| {
        let problem = problem("empty", message.to_owned(), None);
        ("history", Outcome::Failure(problem))
    });
    suite_of(audit.name(), time, cases.chain(empty))
}

/// The single case of a history that cannot be read.
#[must_use]
pub fn error_suite(file: &str, error: &Error) -> Suite {
    let outcome = Outcome::Error(problem("invalid", error.to_string(), None));
    suite_of(file.to_owned(), Duration::ZERO, [("load", outcome)])
}

fn suite_of<'a>(
    name: String,
    time: Duration,
    cases: impl IntoIterator<Item = (&'a str, Outcome)>,
) -> Suite {
    let case = |(case, outcome): (&str, Outcome)| Case {
        class: format!("audit.{}", name.replace('.', "_")),
        name: case.to_owned(),
        time: None,
        outcome,
    };
    let cases = cases.into_iter().map(case).collect();
    Suite { name, time, cases }
}

fn outcome(audit: &Audit, result: &PropertyResult) -> Outcome {
    let (verdict, details) = (result.verdict.name(), text::findings(audit, result));
    let message = format!("{} is {verdict}: {}", result.property, text::counts(result));
    match conclusion(result) {
        Conclusion::Holds => Outcome::Passed(format!("{verdict}\n{details}")),
        Conclusion::Unknown => Outcome::Error(problem(verdict, message, Some(details))),
        _ => Outcome::Failure(problem(verdict, message, Some(details))),
    }
}

fn problem(kind: &str, message: String, details: Option<String>) -> Problem {
    Problem {
        kind: kind.to_owned(),
        message,
        details,
    }
}

/// An error at each violation that is shown, and a warning at each possible one. Notes get none.
#[must_use]
pub fn annotations(audit: &Audit, base: &Path) -> String {
    let mut output = String::new();
    let file = audit.files.first().map_or("", String::as_str);
    for result in audit.asked() {
        let severity = match conclusion(result) {
            Conclusion::Holds => continue,
            Conclusion::Unknown => Severity::Warning,
            _ => Severity::Error,
        };
        let title = format!("{} is {}", result.property, result.verdict.name());
        for finding in &result.findings {
            let place = audit.history.place(finding.culprit);
            let message = text::finding(audit, finding);
            output += &annotation(severity, Some(&place), file, &title, message).render(base);
        }
    }
    if let Some(message) = audit.empty_check() {
        output += &error_annotation(file, &Error::new(message), base);
    }
    output
}

/// The annotation of an error, at its line or else at the start of `file`.
#[must_use]
pub fn error_annotation(file: &str, error: &Error, base: &Path) -> String {
    let (place, title) = (error.place.as_ref(), "The history cannot be audited");
    annotation(Severity::Error, place, file, title, error.message.clone()).render(base)
}

fn annotation<'a>(
    severity: Severity,
    place: Option<&'a Place>,
    fallback: &'a str,
    title: &str,
    message: String,
) -> Annotation<'a> {
    let file = place.and_then(|it| it.file.as_deref()).unwrap_or(fallback);
    Annotation {
        severity,
        place: (file, place.map_or(1, |it| it.line as usize), 1),
        title: title.to_owned(),
        message,
        command: None,
    }
}
