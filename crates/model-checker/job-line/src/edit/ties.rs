//! Finds what a suggested fix assumes to be in one database.
//!
//! A fix consists of *edits* to the user's jobs. An edit can put several rows into one transaction, or under a lock in the
//! database. That *ties* them together, and works only if they really are in the same database. A row is *unstated* if the user's
//! jobs do not say which store it is in. A *group* is everything that one step uses in the main database.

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
    /// The deduplication record that `mark done` or `claim` stores.
    Record,
    /// An advisory lock in the database.
    Lock,
}

/// Returns the members of each group that the edits have created or enlarged, and that ties an unstated row to something else.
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

/// The group of each step that uses the main database.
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
