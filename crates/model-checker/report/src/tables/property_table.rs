//! The table of one configuration in the text report: each property, its verdict, and what that means.
//!
//! A `row` is the result for one property. Its `Verdict` is what the search found, and its `Status` says how that affects the check:
//! a `Finding` is an accepted or harmless violation, and a `Note` is about a property that is not required.
//!
//! A proof is *vacuous* if the situation that the property is about never occurs, and a *vacuous gap* is a vacuous proof that keeps
//! the check from passing. A property is *not asked* if it does not apply to the model. A property's *promise* is the sentence that
//! says what its proof means.

use fencepost_check::verdict::verdict_words;
use fencepost_check::{CheckResult, PropertyResult, Status, is_harm};
use fencepost_language::program::Program;
use fencepost_output::colour::Paint;
use fencepost_output::terminal::wrapped;
use fencepost_search::{Undecided, Verdict};
use fencepost_semantics::property::{Property, PropertyId};
use fencepost_trace::escape::printable;
use indexmap::IndexMap;

use crate::closing::verdict;
use crate::counterexample::explanation;
use crate::hints::annotations;
use crate::scope::clients;

const NOT_ASKED: &str = "not applicable";

/// The columns at which the verdict and its meaning start.
#[derive(Clone, Copy)]
struct Columns {
    verdict: usize,
    meaning: usize,
}

/// Columns that leave room for every built-in name and verdict.
const WIDE: Columns = Columns {
    verdict: 22,
    meaning: 43,
};

/// The properties of mutual exclusion, from the servers' view to the clients'.
pub(crate) const EXCLUSION: [Property; 3] = [
    Property::GrantOverlap,
    Property::DoubleGrant,
    Property::BeliefOverlap,
];

/// The first property of mutual exclusion whose verdict is not vacuous, or else the first that was checked.
pub(crate) fn exclusion(check: &CheckResult) -> Option<&PropertyResult> {
    let rows = EXCLUSION.map(|property| check.properties.get(&PropertyId::from(property)));
    let rows = rows.into_iter().flatten();
    rows.min_by_key(|row| row.vacuity().is_some())
}

/// Whether the property's violation is of the kind that fencing exists to make harmless, so that the user does not have to accept it.
pub(crate) fn needs_no_accept(row: &PropertyResult) -> bool {
    matches!(
        row.id.built_in(),
        Some(Property::BeliefOverlap | Property::UnlockedWrite)
    )
}

/// Whether a report without `--verbose` has a row for the property.
pub(crate) fn is_listed(check: &CheckResult, row: &PropertyResult) -> bool {
    let is_predefined = row.id.built_in().is_some() || row.id.is_leak(&row.model().program);
    // A plain result tells the reader nothing new, so it is hidden unless one of the conditions below applies.
    let is_plain = match row.status {
        Status::Good => row.vacuity().is_none(),

        Status::Note => row.verdict.is_proof() || row.is_tolerated() && needs_no_accept(row),
        _ => false,
    };
    check.plan.asked_by_name
        || !is_predefined
        || !is_plain
        || is_harm(row.id)
        || exclusion(check).is_some_and(|exclusion| exclusion.id == row.id)
}

/// Renders the table. Without `verbose`, only the [listed](is_listed) properties have a row, and the row of a built-in property has
/// one line.
pub(crate) fn render(check: &CheckResult, paint: Paint, verbose: bool) -> String {
    let shown = check
        .properties()
        .filter(|row| verbose || is_listed(check, row));
    // The verdicts of goals can be longer, and then take a line of their own.
    let words = shown.clone().map(|row| row.label().len());
    let widest = words.fold(NOT_ASKED.len(), usize::max);
    let columns = Columns {
        meaning: WIDE.verdict + widest.min("proved within bounds".len()) + 2,
        ..WIDE
    };
    // If several properties are unknown for the same reason, only the first gives the reason. This maps each reason to that
    // property.
    let mut hints = IndexMap::<String, String>::new();
    let mut line = |row: &PropertyResult| {
        let style = |word: &str| match row.status {
            Status::Good => paint.good(word),
            status if status.is_failure() => paint.bad(word),
            _ => paint.note(word),
        };
        let mut meaning = if verbose {
            meaning(row)
        } else {
            brief_meaning(row)
        };
        if let (Verdict::Unknown(_), Some(hint)) = (&row.verdict, annotations::obstacle(row)) {
            let first = hints
                .entry(hint.clone())
                .or_insert_with(|| row.name().to_owned());
            if first != row.name() {
                meaning = meaning.replace(&hint, &format!("see {first}"));
            }
        }
        let label = if row.is_vacuous_gap() {
            "vacuous"
        } else {
            row.label()
        };
        columns.line(row.name(), label, style, &meaning)
    };
    // The rows are grouped by the number of clients for which their verdicts hold. Properties that are unknown only because a limit
    // stopped the search share one line at the end.
    let mut groups = IndexMap::<_, String>::new();
    let (stopped, rows): (Vec<_>, Vec<_>) =
        shown.partition(|it| !verbose && verdict::is_among_stopped(check, it));
    for row in rows {
        *groups.entry(clients::scope(row)).or_default() += &line(row);
    }
    // The order is descending, so that "any number" comes before the numbers.

    groups.sort_by(|one, _, other, _| other.cmp(one));
    let groups = groups.into_iter().map(|(scope, lines)| match scope {
        Some(scope) => format!(
            "{}\n{lines}",
            wrapped(&clients::heading(check, &scope), "", "")
        ),
        None => lines,
    });
    let mut text = groups.collect::<String>();
    if !stopped.is_empty() {
        let names = Vec::from_iter(stopped.iter().map(|it| it.name())).join(", ");
        text += &(paint.note(&wrapped(&names, "  unknown: ", "    ")) + "\n");
    }
    text += &not_asked(check, columns, verbose);
    let has_label = |row: &PropertyResult| row.verdict.is_proof() && row.label() != row.word();
    if verbose && check.properties().any(has_label) {
        text += &format!(
            "  ({})\n",
            verdict_words::legend(!check.bounds().is_empty())
        );
    }
    text
}

/// Renders one row of a table whose other rows are not known, and which therefore has the widest columns.
pub(crate) fn verdict_columns(
    name: &str,
    word: &str,
    style: impl Fn(&str) -> String,
    meaning: &str,
) -> String {
    WIDE.line(name, word, style, meaning)
}

impl Columns {
    /// A long name or verdict pushes the rest onto the next line.
    fn line(self, name: &str, word: &str, style: impl Fn(&str) -> String, meaning: &str) -> String {
        let gap = |from: usize, to: usize| {
            if from < to {
                " ".repeat(to - from)
            } else {
                format!("\n{}", " ".repeat(to))
            }
        };
        let indent = " ".repeat(self.meaning);
        let meaning = wrapped(&printable(meaning), &indent, &indent);
        let line = format!(
            "  {name}{}{}{}{}",
            gap(2 + name.len(), self.verdict),
            style(word),
            gap(self.verdict + word.len(), self.meaning),
            meaning.trim_start()
        );
        format!("{}\n", line.trim_end())
    }
}

/// Renders the rows of the properties that do not apply to the model, each with its reason. Without `verbose`, only the properties
/// that the model lists under `require` get a row.
fn not_asked(check: &CheckResult, columns: Columns, verbose: bool) -> String {
    if check.plan.asked_by_name {
        return String::new();
    }
    let model = &check.plan.model;
    let is_listed = |id: &PropertyId| model.listed_requirements().contains(id);
    let mut text = String::new();
    for id in PropertyId::predefined()
        .filter(|id| id.built_in().is_some() || *id == PropertyId::LEAKED_LOCK || is_listed(id))
    {
        match model.why_inapplicable(id) {
            Some(reason) if is_listed(&id) => {
                text += &columns.line(
                    id.name(),
                    NOT_ASKED,
                    str::to_owned,
                    &format!("required, but {reason}"),
                );
            }
            Some(reason) if verbose => {
                text += &columns.line(id.name(), NOT_ASKED, str::to_owned, &reason);
            }
            _ => {}
        }
    }
    text
}

/// What the verdict says about the model, without a full stop.
pub(crate) fn meaning(row: &PropertyResult) -> String {
    match &row.verdict {
        Verdict::Proved | Verdict::ProvedWithin(_) => {
            let meaning = row.info().meaning(false);
            match row.vacuity() {
                Some(vacuity) if row.is_vacuous_gap() => vacuity,
                Some(vacuity) => format!("{meaning}: {vacuity}"),
                None => meaning,
            }
        }
        Verdict::Violated(_) if row.status == Status::Finding => {
            let reason = if row.plan.accepted.contains(&row.id) {
                "by --accept"
            } else if row.is_harmless {
                "a correct design can have this too"
            } else {
                "the model accepts this"
            };
            format!("{} ({reason})", row.info().violation())
        }
        Verdict::Violated(_) | Verdict::Reached(_) => row.info().meaning(true),
        Verdict::Unknown(why @ Undecided::NotSearched) => why.to_string(),
        Verdict::Unknown(_) => annotations::obstacle(row)
            .unwrap_or_else(|| "the search was cut off before a verdict".to_owned()),
    }
}

/// [`meaning`] in fewer words.
fn brief_meaning(row: &PropertyResult) -> String {
    let text = match row.verdict {
        _ if row.id.built_in().is_none() || row.vacuity().is_some() => meaning(row),
        Verdict::Unknown(_) => meaning(row),
        Verdict::Proved | Verdict::ProvedWithin(_) => promise_in_brief(row),
        Verdict::Violated(_) | Verdict::Reached(_) => violation_in_brief(row),
    };
    match row.status {
        Status::Note if !row.is_tolerated() => text + " (not required)",
        _ => text,
    }
}

/// What a proof means, in few words.
pub(crate) fn promise_in_brief(row: &PropertyResult) -> String {
    match row.id.built_in() {
        Some(property) => brief_sentences(property, &row.model().program).0.to_owned(),
        None => row.info().promise(),
    }
}

/// What the counterexample of a row shows, in few words.
pub(crate) fn violation_in_brief(row: &PropertyResult) -> String {
    if explanation::is_split_vote(row) {
        return "competing clients keep getting too few of the servers".to_owned();
    }
    brief_violation(row.id, &row.model().program)
}

/// What a violation means, in few words.
pub(crate) fn brief_violation(id: PropertyId, program: &Program) -> String {
    match id.built_in() {
        Some(property) => brief_sentences(property, program).1.to_owned(),
        None => id.violation(program),
    }
}

/// Returns two short phrases: first what a proof of the property means, and then what a violation means. With a single exclusive
/// lock, they fit on one line beside the longest verdict.
fn brief_sentences(property: Property, program: &Program) -> (&'static str, &'static str) {
    let mut locks = program.locks.keys();
    let has_shared = locks.any(|it| program.sharing.is_shared(it));
    let has_several = program.locks.len() > 1;
    match property {
        Property::GrantOverlap if has_shared => (
            "no more leases overlap than allowed",
            "too many leases overlap",
        ),
        Property::DoubleGrant if has_shared => (
            "no more clients have a quorum than allowed",
            "too many clients have a quorum",
        ),
        Property::BeliefOverlap if has_shared => (
            "no more clients believe that they hold the lock than allowed",
            "too many clients believe that they hold the lock",
        ),
        Property::GrantOverlap if has_several => (
            "a server's leases of one lock never overlap",
            "a server's leases of one lock overlap",
        ),
        Property::DoubleGrant if has_several => (
            "two clients never have a quorum of one lock together",
            "two clients have a quorum of one lock at the same time",
        ),
        Property::BeliefOverlap if has_several => (
            "two clients never both believe that they hold the same lock",
            "two clients both believe that they hold the same lock",
        ),
        Property::GrantOverlap => (
            "leases of one server never overlap",
            "two leases of one server overlap",
        ),
        Property::DoubleGrant => (
            "two clients are never granted the lock at the same time",
            "two clients are granted the lock at the same time",
        ),
        Property::TokenOrder => (
            "later grants carry higher tokens",
            "a later grant does not have a higher token",
        ),
        Property::ForeignRelease => (
            "no late request, or another client's, ends a grant",
            "a late request, or another client's, ends a grant",
        ),
        Property::BeliefOverlap => (
            "two clients never both believe that they hold the lock",
            "two clients both believe that they hold the lock",
        ),
        Property::StaleOverwrite => (
            "no stale write replaces a newer one",
            "a stale write replaces a newer one",
        ),
        Property::LostUpdate => (
            "no write is based on a stale value",
            "a write is based on a stale value",
        ),
        Property::StaleRead => ("no stale value is served", "a stale value is served"),
        Property::DuplicateEffect => (
            "no effect happens twice for a job",
            "an effect happens twice for a job",
        ),
        Property::StaleDecision => (
            "no holder acts on a stale value",
            "a holder acts on a stale value",
        ),
        Property::FalseRejection => (
            "no valid holder's write is rejected",
            "a valid holder's write is rejected",
        ),
        Property::UnlockedWrite => (
            "no write is accepted from a client without the lock",
            "a write is accepted from a client without the lock",
        ),
        Property::BeliefWithoutEnd => (
            "no client wrongly believes forever that it has the lock",
            "a client wrongly believes forever that it has the lock",
        ),
        Property::StuckLock => (
            "the lock never gets stuck while clients ask for it",
            "clients ask, but the lock is stuck",
        ),
        Property::WorkDone => (
            "the work never stops forever while clients try",
            "clients keep trying, but no write is accepted",
        ),
    }
}
