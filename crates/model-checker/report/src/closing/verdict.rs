//! Short descriptions of verdicts, shared by the text, JUnit and GitHub reports.
//!
//! A *verdict* is what the search found out about a property, and a `row` is the result of one property. A proof is *vacuous* if the
//! situation that the property is about never occurs, and a *vacuous gap* is such a proof that keeps the check from passing. A *cutoff*
//! is a reason why the search left out some executions, which prevents a proof.

use fencepost_check::{CheckResult, Conclusion, PropertyResult, Status};
use fencepost_search::{Undecided, Verdict};
use indexmap::IndexMap;

use crate::hints::annotations;
use crate::scope::clients;

/// Every verdict, in report order, with its symbol in the table of variants.
pub(crate) const VERDICTS: [(&str, char); 7] = [
    ("proved", '+'),
    ("proved within bounds", 'b'),
    ("violated", 'X'),
    ("reached", 'r'),
    ("unreachable", 'U'),
    ("unreachable within bounds", 'u'),
    ("unknown", '?'),
];

/// Words a verdict as a sentence without a full stop. The sentence includes the reason for a failure.
pub fn sentence(row: &PropertyResult) -> String {
    let name = row.name();

    let scope = clients::scope(row).map(|it| format!(" for {it}"));
    let scoped = row.predicate().to_owned() + &scope.unwrap_or_default();
    match row.status {
        Status::Unexpected(expected) => {
            format!(
                "{name} is {scoped}, but \"{}\" is expected",
                row.info().word(expected.verdict.word())
            )
        }
        Status::Violated => format!("{name} is {scoped}: {}", row.info().violation()),
        Status::Unknown => match row.verdict {
            Verdict::Unknown(why @ (Undecided::Cutoff(_) | Undecided::AnyClients)) => format!(
                "{name} is {scoped}: {}",
                annotations::obstacle(row).unwrap_or(why.to_string())
            ),
            Verdict::Unknown(why) => format!("{name} is {scoped}: {why}"),
            _ => format!(
                "the proof of {name} is vacuous: {}",
                row.vacuity().unwrap_or_default()
            ),
        },
        Status::Good | Status::Finding | Status::Note => match row.vacuity() {
            Some(vacuity) => format!("{name} is {scoped}, but {vacuity}"),
            None => format!("{name} is {scoped}"),
        },
    }
}

/// Words a verdict with its reason, if the verdict is a vacuous proof or is unknown because a safeguard prevents the proof.
pub(crate) fn qualified(row: &PropertyResult) -> Option<String> {
    match row.verdict {
        Verdict::Unknown(_) => Some(format!("unknown because {}", annotations::obstacle(row)?)),
        _ => Some(format!("{}, but {}", row.predicate(), row.vacuity()?)),
    }
}

/// "LABEL: name, name" for each distinct label, in order of appearance.
pub(crate) fn names_by<L: Into<String>>(
    check: &CheckResult,
    label: impl Fn(&PropertyResult) -> Option<L>,
) -> Vec<String> {
    let mut groups = IndexMap::<String, Vec<&str>>::new();
    for row in check.properties_by_weight() {
        if let Some(label) = label(row) {
            groups.entry(label.into()).or_default().push(row.name());
        }
    }
    groups
        .iter()
        .map(|(label, names)| format!("{label}: {}", names.join(", ")))
        .collect()
}

/// What keeps a check from passing: "unknown: stuck-lock", "no evidence for lost-update, because no write is ever accepted".
pub(crate) fn gaps(check: &CheckResult) -> Vec<String> {
    let mut groups = IndexMap::<Option<String>, Vec<&str>>::new();
    for row in check
        .properties_by_weight()
        .filter(|row| row.status == Status::Unknown)
    {
        groups.entry(row.vacuity()).or_default().push(row.name());
    }
    let gap = |(vacuity, names): (Option<String>, Vec<&str>)| match vacuity {
        Some(reason) => format!("no evidence for {}, because {reason}", names.join(", ")),
        None => format!("unknown: {}", names.join(", ")),
    };
    groups.into_iter().map(gap).collect()
}

/// What to do about vacuous proofs, if they keep the check from passing.
pub(crate) fn way_out_of_vacuity(check: &CheckResult) -> Option<String> {
    let row = check.properties().find(|row| row.is_vacuous_gap())?;
    let repair = if row.model().program.clients.len() == 1 {
        "The model has only one client: add `copies = 2`, or use `--clients 2`."
    } else {
        "Correct the model, or enable the fault that its code waits for. --verbose shows the code \
         that never runs."
    };
    let word = row.word_to_expect()?;
    (check.conclusion() == Conclusion::Unknown).then(|| {
        format!(
            "{repair} The proof is vacuous: it holds only because the situation never occurs. If \
             that is intended, write \"{word}\" in a variant's `expect`, as --save-expect does."
        )
    })
}

/// Whether the property is one of several that are unknown only because a limit stopped the search. A report lists these once.
pub(crate) fn is_among_stopped(check: &CheckResult, row: &PropertyResult) -> bool {
    let is_stopped = |it: &PropertyResult| {
        matches!(it.verdict, Verdict::Unknown(why) if why.is_limit())
            && !it.status.is_failure()
            && it.clients.is_none()
    };
    is_stopped(row) && check.properties().filter(|it| is_stopped(it)).count() > 2
}

/// Counts the properties that [`is_among_stopped`] selects, as in "stopped before 12 properties had a verdict".
pub(crate) fn stopped(check: &CheckResult) -> Option<String> {
    let count = check
        .properties()
        .filter(|it| is_among_stopped(check, it))
        .count();
    (count > 0).then(|| format!("stopped before {count} properties had a verdict"))
}
