//! The one-sentence description of a verdict, shared by the text, JUnit and GitHub reports.

use super::warning;
use crate::check::{Row, Run, Status};

/// Includes the reason for a failure. Has no full stop.
pub(super) fn sentence(run: &Run, row: &Row) -> String {
    if let Some(warning) = warning::of_row(run, row) {
        return format!("warning: {warning}");
    }
    let name = row.property.name();
    let word = row.verdict.word();
    match row.standing {
        Status::Unexpected(expected) => {
            format!(
                "{name} is {word}, but \"{}\" is expected",
                expected.verdict.word()
            )
        }
        Status::NoExpectation => format!(
            "{name} is {word}, and variant `{}` has no expectation for it; add {name} = \"{word}\" to its \
             `expect` if that is right",
            run.job.variant.as_deref().unwrap_or_default(),
        ),
        Status::Violated => format!("{name} is {word}: {}", row.property.violation()),

        Status::Unknown => format!("{name} is {word}: {}", why_unknown(run, row)),
        Status::Good | Status::Finding | Status::Note => match run.vacuity(row) {
            Some(vacuity) => format!("{name} is {word}, but {vacuity}"),
            None => format!("{name} is {word}"),
        },
    }
}

fn why_unknown(run: &Run, row: &Row) -> String {
    match run.outcome.cut_off {
        Some(limit) => format!("{limit} stopped the search"),
        None => run
            .outcome
            .undecided(row.property)
            .unwrap_or("the search was cut off")
            .to_string(),
    }
}
