//! Finds what an edit assumes to be in one database.

use indexmap::IndexSet;

use crate::commit::as_executed;
use crate::job::Job;
use crate::operation::Operation;
use crate::stores::places_of_rows;

/// Something that must be in the same database as something else.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Tied {
    /// A row of the user's jobs, whose store they do not state.
    UnstatedRow(String),
    /// A row that the jobs state to be in the main database, or an outbox.
    Row(String),
    Record,
    Lock,
}

/// The members of the groups that the edits have formed around an unstated row.
pub(super) fn added(original: &[Job], edited: &[Job]) -> IndexSet<Tied> {
    let places = places_of_rows(original);
    let of_row = |row: &String| match places.get(row) {
        Some(place) if place.store.is_none() => Tied::UnstatedRow(row.clone()),
        _ => Tied::Row(row.clone()),
    };
    let known = groups(original, &of_row);
    let is_new = |group: &IndexSet<Tied>| {
        let has_unstated = (group.iter()).any(|tied| matches!(tied, Tied::UnstatedRow(_)));
        has_unstated && group.len() > 1 && !known.iter().any(|own| group.is_subset(own))
    };
    let all = groups(edited, &of_row).into_iter().filter(is_new);
    all.flatten().collect()
}

/// For each step of the main database, everything that it uses.
fn groups(jobs: &[Job], of_row: &dyn Fn(&String) -> Tied) -> Vec<IndexSet<Tied>> {
    let mut groups = Vec::new();
    for job in as_executed(jobs) {
        for (index, step) in job.steps.iter().enumerate() {
            let rows = step.operations.iter().flat_map(Operation::rows);
            let record = step.has(Operation::uses_record).then_some(Tied::Record);
            let lock = job.guarding_keys(index).next().map(|_| Tied::Lock);
            if step.has(Operation::uses_database) {
                groups.push(rows.map(of_row).chain(record).chain(lock).collect());
            }
        }
    }
    groups
}
