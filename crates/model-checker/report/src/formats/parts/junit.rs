//! The class of a JUnit case, and the cases that are not about a property.

use fencepost_loader::{Override, jobs};
use fencepost_output::test_suite::{Outcome, Problem};
use fencepost_trace::escape::printable;

use crate::Results;
use crate::closing::{omissions, warning};

pub(crate) fn empty_check(message: &str) -> Outcome {
    Outcome::Error(Problem {
        kind: "empty check".to_string(),
        message: message.to_owned(),
        details: None,
    })
}

/// `denied` is the check, if its warnings fail it.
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

pub(crate) fn omitted(check: Results<'_>) -> Option<Outcome> {
    Some(Outcome::Error(Problem {
        kind: "omission".to_owned(),
        message: omissions::distinct(check).first()?.1.title().to_owned(),
        details: Some(omissions::text(check, false)),
    }))
}

/// "study-guide.fenced", followed by overrides. The lines of `--job` are left out, so that an edit of a job keeps its cases.
pub(crate) fn class(suite: &str, variant: Option<&str>, overrides: &[Override]) -> String {
    let variant = variant.map(|name| format!(".{name}"));
    let set = overrides.iter().filter(|set| set.key() != jobs::JOBS);
    let set = String::from_iter(set.map(|set| format!(" {}", set.argument())));
    format!("{suite}{}{set}", variant.unwrap_or_default())
}
