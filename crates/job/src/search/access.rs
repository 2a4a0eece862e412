//! [`Accesses`]: the rows and keys of each operation as bit sets, so that no goal compares a name.

use indexmap::IndexSet;

use crate::design::Design;
use crate::job::{Job, Position, rivals};
use crate::operation::{Operation, is_per_piece};
use crate::workers;

/// A set of rows.
pub(super) type Rows = u16;
/// A set of keys.
pub(super) type Keys = u8;

pub(super) fn union(sets: impl Iterator<Item = Rows>) -> Rows {
    sets.fold(0, |all, rows| all | rows)
}

/// The index of each member.
pub(super) fn members(set: impl Into<u16>) -> impl Iterator<Item = usize> {
    let lowest = |rest: &u16| Some(*rest).filter(|rest| *rest != 0);
    std::iter::successors(lowest(&set.into()), move |rest| {
        lowest(&(rest & (rest - 1)))
    })
    .map(|rest| rest.trailing_zeros() as usize)
}

#[derive(Debug)]
pub(super) struct Accesses {
    /// Those of each job, in the order of its operations.
    pub jobs: Vec<Vec<Access>>,
    pub changed_rows: Rows,
    /// The rows that some operation [modifies](Operation::modifies).
    pub modified_rows: Rows,
    pub per_piece_keys: Keys,
    /// The keys of which a step can tell that they outlive their holder.
    pub expiring_keys: Keys,
    /// The keys of a `try lock`, or of a lock in the database.
    pub tested_keys: Keys,
    /// Whether keys can wait for each other, by the order in which the jobs take them.
    pub has_cycle_of_keys: bool,
}

/// Most fields are the results of the methods of [`Job`] and [`Operation`] with the same names.
#[derive(Debug)]
pub(super) struct Access {
    pub position: Position,
    pub read: Rows,
    pub pending: Rows,
    pub changed: Rows,
    pub written: Rows,
    /// The rows that the attempt has read before.
    pub known: Rows,
    /// Those that it reads or writes. After its own write, an attempt knows a row as if it had read it.
    pub learnt: Rows,
    pub basis: Rows,
    /// The `basis` of a write without `if unchanged`.
    pub unchecked: Rows,
    pub deleted_after_read: Rows,
    pub acted_on: Rows,
    /// Those of `acted_on` that other work changes.
    pub contested: Rows,
    pub overwritten: Rows,
    /// The rows of which this is the job's [deciding change](Job::deciding_change).
    pub decided: Rows,
    /// The rows of `if unchanged` that an earlier step has read last.
    pub compared: Rows,
    pub locked: Keys,
    pub unlocked: Keys,
    pub granted: Keys,
    pub guarding: Keys,
}

struct Names<'a> {
    rows: IndexSet<&'a String>,
    keys: IndexSet<&'a str>,
}

impl Names<'_> {
    fn rows<'r>(&self, rows: impl IntoIterator<Item = &'r String>) -> Rows {
        let indexes = rows
            .into_iter()
            .filter_map(|row| self.rows.get_index_of(row));
        indexes.fold(0, |set, index| set | 1 << index)
    }

    fn keys<'k>(&self, keys: impl IntoIterator<Item = &'k str>) -> Keys {
        let indexes = keys
            .into_iter()
            .filter_map(|key| self.keys.get_index_of(key));
        indexes.fold(0, |set, index| set | 1 << index)
    }

    fn accesses(&self, design: &Design, job: &Job) -> Vec<Access> {
        let all_rows = || self.rows.iter().copied();
        let has_rival = |row: &&String| rivals(&design.jobs, job, row).next().is_some();
        let contested = self.rows(all_rows().filter(has_rival));
        let access = |position: Position| {
            let operation = job.at(position);
            let is_decided = |row: &&String| job.deciding_change(row) == Some(position);
            let is_compared = |row: &&String| {
                operation.compares()
                    && job.last_read(row, position) < Some(Position::start_of(position.step))
            };
            let acted_on = self.rows(job.acted_on(position));
            let read = self.rows(operation.read_rows());
            let written = self.rows(operation.written_rows());
            let basis = self.rows(job.basis(position));
            let is_unchecked = operation.is_write() && !operation.compares();
            Access {
                position,
                read,
                pending: self.rows(operation.pending_rows()),
                changed: self.rows(operation.changed_rows()),
                written,
                known: self.rows(job.known_rows(position)),
                learnt: read | written,
                basis,
                unchecked: if is_unchecked { basis } else { 0 },
                deleted_after_read: self.rows(job.deleted_after_read(position)),
                acted_on,
                contested: acted_on & contested,
                overwritten: self.rows(job.overwritten_rows(position)),
                decided: self.rows(operation.changed_rows().iter().filter(is_decided)),
                compared: self.rows(operation.written_rows().iter().filter(is_compared)),
                locked: self.keys(operation.locked_key()),
                unlocked: self.keys(operation.unlocked_key()),
                granted: self.keys(job.granted_keys(position.step)),
                guarding: self.keys(job.guarding_keys(position.step)),
            }
        };
        job.positions().map(access).collect()
    }
}

impl Accesses {
    pub(super) fn of(design: &Design) -> Accesses {
        let names = Names {
            rows: design.operations().flat_map(Operation::rows).collect(),
            keys: (design.operations().filter_map(Operation::locked_key)).collect(),
        };
        let those = |test: fn(&Operation) -> bool| design.operations().filter(move |own| test(own));
        let keys = || names.keys.iter().copied();
        let tests_key = |operation: &Operation| operation.is_try() || operation.is_advisory_lock();
        Accesses {
            jobs: (design.jobs.iter().map(|job| names.accesses(design, job))).collect(),
            changed_rows: names.rows(design.operations().flat_map(Operation::changed_rows)),
            modified_rows: names.rows(those(Operation::modifies).flat_map(Operation::rows)),
            per_piece_keys: names.keys(keys().filter(|key| is_per_piece(key))),
            expiring_keys: names.keys(keys().filter(|key| design.shows_expiry(key))),
            has_cycle_of_keys: workers::for_deadlock(&design.jobs) > 1,
            tested_keys: names.keys(those(tests_key).filter_map(Operation::locked_key)),
        }
    }
}
