//! The parts of the JUnit report that models and jobs share: the class name of a test case, and the
//! test cases that are not about a property.

use fencepost_loader::{Override, jobs};
use fencepost_output::test_suite::{Outcome, Problem};
use fencepost_trace::escape::printable;

use crate::Results;
use crate::closing::{omissions, warning};

/// The outcome of a check to which no property applies.
pub(crate) fn empty_check(message: &str) -> Outcome {
    Outcome::Error(Problem {
        kind: "empty check".to_string(),
        message: message.to_owned(),
        details: None,
    })
}

/// The outcome of the test case for warnings, or `None` if there are no warnings. `denied` has the
/// check's results if `--deny-warnings` makes the warnings fail it.
pub(crate) fn of_warnings(
    warnings: impl Iterator<Item = String>,
    denied: Option<Results<'_>>,
) -> Option<Outcome> {
    let text = String::from_iter(warnings.map(|line| format!("warning: {}\n", printable(&line))));
    if let Some(check) = denied {
        return Some(Outcome::Failure(Problem {
            kind: "warning".to_string(),
            message: warning::denied(check),
            details: Some(text),
        }));
    }
    (!text.is_empty()).then_some(Outcome::Passed(text))
}

/// The outcome for an incomplete model, or `None` if the model does not leave anything out.
pub(crate) fn omitted(check: Results<'_>) -> Option<Outcome> {
    Some(Outcome::Error(Problem {
        kind: "omission".to_owned(),
        message: omissions::distinct(check).first()?.1.title().to_owned(),
        details: Some(omissions::text(check, false)),
    }))
}

/// The class name, such as "study-guide.fenced", followed by the settings from the command line.
/// The lines of `--job` are left out, so that the test cases keep their names when a job is edited.
pub(crate) fn class(suite: &str, variant: Option<&str>, overrides: &[Override]) -> String {
    let variant = variant.map(|name| format!(".{name}"));
    let set = overrides.iter().filter(|set| set.key() != jobs::JOBS);
    let set = String::from_iter(set.map(|set| format!(" {}", set.argument())));
    format!("{suite}{}{set}", variant.unwrap_or_default())
}
