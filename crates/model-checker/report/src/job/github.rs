//! The GitHub Actions annotations of jobs.
//!
//! A *job* is the user's code, described in one line such as `on request: lock; write row; unlock`.
//! A check is *empty* if no property applies to its jobs.

use std::path::Path;

use fencepost_check::job::JobCheck;
use fencepost_check::{Conclusion, Status};
use fencepost_output::annotation::{Annotation, Severity};

use super::{closing, verdicts, warning};
use crate::Invocation;

/// An annotation for each verdict that keeps a check from passing, for each empty check and for each warning.
/// A check that passes gets a notice with its conditions.
pub(crate) fn annotations(
    checks: &[JobCheck],
    base: &Path,
    invocation: &Invocation,
) -> Vec<String> {
    let title = |check: &JobCheck, result: &str| {
        let variant = check.plan.variant.as_ref().map(|name| format!(", {name}"));
        format!(
            "{}{}: {result}",
            check.plan.name,
            variant.unwrap_or_default()
        )
    };
    let mut all = Vec::new();
    for check in checks {
        all.extend(verdicts::empty_check(check).map(|message| Annotation {
            severity: Severity::Error,
            place: check.plan.place(),
            title: check.plan.name.clone(),
            message: message.to_owned(),
            command: None,
        }));
        if check.conclusion() == Conclusion::Holds {
            let title = title(check, closing::result_word(check));
            all.push(Annotation {
                severity: Severity::Notice,
                ..closing::with_lines(check).annotation(title, check.plan.place(), "")
            });
        }
        // If a word in the jobs is ambiguous, the verdicts may not be about the job that the user
        // meant, so they are not annotated.
        for verdict in verdicts::problems(check)
            .iter()
            .filter(|_| !check.plan.jobs.is_ambiguous)
        {
            let place = match verdict.status {
                Status::Unexpected(expected) => {
                    (&*check.plan.file.origin, expected.line, expected.column)
                }
                _ => check.plan.place(),
            };
            let title = title(
                check,
                &format!(
                    "{} is {}",
                    verdict.harm.name(),
                    verdicts::predicate(verdict)
                ),
            );
            all.push(verdicts::block(check, verdict, invocation).annotation(title, place, ""));
        }
    }
    all.extend(
        warning::distinct(checks)
            .into_iter()
            .map(|(check, warning)| Annotation {
                severity: if check.plan.denies_warnings {
                    Severity::Error
                } else {
                    Severity::Warning
                },
                place: warning.place,
                title: title(check, "a warning about the model"),
                message: format!("{}.", warning.message),
                command: None,
            }),
    );
    all.iter()
        .map(|annotation| annotation.render(base))
        .collect()
}
