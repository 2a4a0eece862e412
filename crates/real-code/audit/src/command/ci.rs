//! Renders an audit as JUnit test cases and as GitHub annotations.
//!
//! A property is *asked* if the history has the fields that are needed to check it. A *finding* is one certain or possible
//! violation, and its *culprit* is the event at which it is reported. An *empty check* is an audit in which no property could be
//! asked.

use std::path::Path;
use std::time::Duration;

use fencepost_output::Conclusion;
use fencepost_output::block::Block;
use fencepost_output::test_suite::{Case, Outcome, Suite};

use super::{Audit, answer, findings};
use crate::{Error, Place, PropertyResult};

/// One case for each property that was asked.
#[must_use]
pub fn suite(audit: &Audit, time: Duration) -> Suite {
    let cases = audit
        .asked()
        .map(|it| (it.property.name(), outcome(audit, it)));
    let empty = audit.empty_check().map(|message| {
        (
            "history",
            Block::new(Conclusion::Fails, message).outcome("empty", ""),
        )
    });
    suite_of(audit.name(), time, cases.chain(empty))
}

/// The single case of a history that cannot be read.
#[must_use]
pub fn error_suite(file: &str, error: &Error) -> Suite {
    let outcome = Block::new(Conclusion::ModelError, error.to_string()).outcome("invalid", "");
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
    Suite {
        name,
        time,
        cases,
        output: None,
    }
}

fn outcome(audit: &Audit, result: &PropertyResult) -> Outcome {
    let first = result.findings.first();
    answer::of_property(audit, result, first)
        .outcome(result.verdict.name(), &findings::all(audit, result, first))
}

/// Renders an error at each violation that is shown, and a warning at each possible violation. Tolerated findings get no annotation.
#[must_use]
pub fn annotations(audit: &Audit, base: &Path) -> String {
    let mut output = String::new();
    let file = audit.files.first().map_or("", String::as_str);
    for result in audit
        .asked()
        .filter(|it| audit.conclusion_of(it) != Conclusion::Holds)
    {
        let title = format!("{} is {}", result.property, result.verdict.name());
        for finding in &result.findings {
            let place = audit.history.place(finding.culprit);
            let block = answer::of_property(audit, result, Some(finding));
            output += &block
                .annotation(
                    title.clone(),
                    position(Some(&place), file),
                    &findings::lines(audit, finding),
                )
                .render(base);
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
    let title = "The history cannot be audited".to_owned();
    Block::new(Conclusion::ModelError, &error.message)
        .annotation(title, position(error.place.as_ref(), file), "")
        .render(base)
}

/// Returns the file, line and column of an annotation.
fn position<'a>(place: Option<&'a Place>, fallback: &'a str) -> (&'a str, usize, usize) {
    let file = place.and_then(|it| it.file.as_deref()).unwrap_or(fallback);
    (file, place.map_or(1, |it| it.line as usize), 1)
}
