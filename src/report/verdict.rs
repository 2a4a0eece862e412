//! Short descriptions of verdicts, shared by the text, JUnit and GitHub reports.

use fencepost_search::Verdict;
use indexmap::IndexMap;

use super::warning;
use crate::check::{Configuration, Row, Run, Status};

/// Every verdict, in report order, with its symbol in the table of variants.
pub(super) const VERDICTS: [(&str, char); 7] = [
    ("proved", '+'),
    ("proved within bounds", 'b'),
    ("violated", 'X'),
    ("reached", 'r'),
    ("unreachable", 'U'),
    ("unreachable within bounds", 'u'),
    ("unknown", '?'),
];

/// Includes the reason for a failure. Has no full stop.
pub(super) fn sentence(run: &Run, row: &Row) -> String {
    if let Some(warning) = warning::of_row(run, row) {
        return format!("warning: {warning}");
    }
    let name = run.name(row);
    let word = run.word(row);
    match row.standing {
        Status::Unexpected(expected) => {
            format!(
                "{name} is {word}, but \"{}\" is expected",
                run.info(row).word(expected.verdict.word())
            )
        }
        Status::NoExpectation => format!(
            "{name} is {word}, and variant `{}` has no expectation for it; add {name} = \"{word}\" to its \
             `expect` if that is right",
            run.job.variant.as_deref().unwrap_or_default(),
        ),
        Status::Violated => format!("{name} is {word}: {}", run.info(row).violation()),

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

/// A vacuous proof, or a verdict that a guard leaves unknown, with its reason.
pub(super) fn qualified(run: &Run, row: &Row) -> Option<String> {
    match row.verdict {
        Verdict::Unknown(_) => Some(format!(
            "unknown because {}",
            run.outcome.undecided(row.property)?
        )),
        _ => Some(format!("{}, but {}", run.word(row), run.vacuity(row)?)),
    }
}

/// "LABEL: name, name" for each distinct label, in order of appearance.
pub(super) fn names_by<L: Into<String>>(
    configuration: Configuration,
    label: impl Fn(&Run, &Row) -> Option<L>,
) -> Vec<String> {
    let mut groups = IndexMap::<String, Vec<&str>>::new();
    for (run, row) in configuration.rows() {
        if let Some(label) = label(run, row) {
            groups.entry(label.into()).or_default().push(run.name(row));
        }
    }
    groups
        .iter()
        .map(|(label, names)| format!("{label}: {}", names.join(", ")))
        .collect()
}
