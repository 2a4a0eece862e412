//! The conditions under which a step that uses rows several times is atomic.
//!
//! A *condition* is a sentence in the report that tells the user what the real system must do for the proof of the jobs to apply to
//! it. A function that builds a condition returns `None` if the jobs do not need that condition. A *step* is one transaction of a job.
//! A *phantom* is a row that does not exist yet when a transaction looks for it.

use super::proof::{Proof, RECORDS, acts_on_reads, changes, list, modifies, rows_of};
use crate::job::{Job, Position, Step};
use crate::operation::Operation;

/// One use of a row that another worker can change at the same time.
#[derive(Clone, Copy)]
struct Access<'a> {
    job: &'a Job,
    position: Position,
    row: &'a str,
}

impl<'a> Access<'a> {
    fn step(&self) -> &'a Step {
        &self.job.steps[self.position.step]
    }

    fn operation(&self) -> &'a Operation {
        self.job.at(self.position)
    }

    /// Whether its result can depend on the absence of a row, which no row lock protects.
    fn can_miss_row(&self, proof: &Proof) -> bool {
        let (Access { job, row, .. }, operation) = (*self, self.operation());
        let ensures = |own: &Operation| own.has_verb(&["ensure"]) && changes(own, row);
        if row == RECORDS || operation.has_verb(&["insert"]) {
            *operation == Operation::SkipIfDone
        } else if ensures(operation) {
            proof.is_changed_with("delete", row)
        } else {
            let exists = job.before(self.position).any(|own| ensures(job.at(own)));
            proof.can_appear(job, row) || proof.is_changed_with("ensure", row) && !exists
        }
    }

    /// A `delete` misses a row that is inserted before its commit, so a read can see both the old rows and the new row.
    fn can_be_seen_half_done(&self, proof: &Proof) -> bool {
        let reads = |own: &Operation| own.read_rows().iter().any(|row| row == self.row);
        self.operation().has_verb(&["delete"])
            && proof.sees_inserts(self.job, self.row)
            && proof.operations().any(reads)
    }

    /// Whether the job's next change or call is rejected if this read is out of date.
    fn is_validated(&self) -> bool {
        let mut later = self.job.steps[self.position.step + 1..].iter();
        later
            .find(|step| step.has(Operation::uses_reads))
            .is_some_and(|step| step.has(|own| own.compares() && changes(own, self.row)))
    }
}

pub(super) fn needs(proof: &Proof) -> Vec<String> {
    let mut all = Vec::new();
    for (job, position, operation) in proof.places() {
        let rows =
            rows_of(operation).filter(|row| proof.is_changed(row) && !proof.is_exclusive(row));
        all.extend(rows.map(|row| Access { job, position, row }));
    }
    // The steps that need isolation fall into three groups: transactions that change the main database, steps that only read, and
    // steps that change another store.
    let (mut changing, mut reading, mut elsewhere) = (Vec::new(), Vec::new(), Vec::new());
    for accesses in all.chunk_by(|one, other| std::ptr::eq(one.step(), other.step())) {
        let (job, step) = (accesses[0].job, accesses[0].step());
        let is_harmless_read = !step.has(modifies)
            && (!acts_on_reads(job) || accesses.iter().all(Access::is_validated));
        if accesses.len() == 1 && !accesses[0].can_be_seen_half_done(proof) || is_harmless_read {
            continue;
        }
        if !step.has(modifies) {
            reading.push(step);
        } else if step.has(Operation::uses_database) {
            changing.extend_from_slice(accesses);
        } else {
            elsewhere.push(step);
        }
    }
    let needs = [
        serializable(proof, &changing).or_else(|| row_locks(&changing)),
        list(reading, "and")
            .map(|steps| format!("Get the rows of {steps} with one query, or from one snapshot.")),
        list(elsewhere, "and").map(|steps| {
            format!(
                "Make {steps} atomic with a script or a transaction in the store that has these \
                 rows. Snapshot isolation is not enough, unless the transaction changes each \
                 existing row that it reads and inserts under a unique index."
            )
        }),
    ];
    needs.into_iter().flatten().collect()
}

/// Asks for `SERIALIZABLE` if an access can miss a phantom. PostgreSQL detects only conflicts between serializable transactions, so
/// the level applies to all of them.
fn serializable(proof: &Proof, accesses: &[Access<'_>]) -> Option<String> {
    let phantoms = || accesses.iter().filter(|own| own.can_miss_row(proof));
    let rows = list(phantoms().map(|own| own.row), "or")?;
    let only_tests_insert = |own: &Access<'_>| {
        let inserts = |other: &Operation| other.has_verb(&["insert"]) && changes(other, own.row);
        own.operation().is_read() && own.step().has(inserts)
    };
    let mut reads = accesses.iter().filter(|own| own.operation().is_read());
    let index = if phantoms().all(only_tests_insert) && reads.all(only_tests_insert) {
        " A unique index that rejects the insert is enough too."
    } else {
        ""
    };
    Some(format!(
        "Run every transaction of these jobs at `SERIALIZABLE`, and repeat it after a conflict, because \
         `FOR UPDATE` cannot lock rows of {rows} that do not exist yet.{index}"
    ))
}

/// Asks for `FOR UPDATE` on reads. A read `with token` is left out, because it locks its row anyway.
fn row_locks(accesses: &[Access<'_>]) -> Option<String> {
    let is_plain_read =
        |own: &&Access<'_>| own.operation().is_read() && !own.operation().has_token();
    let reads = || accesses.iter().filter(is_plain_read);
    let rows = list(reads().map(|own| own.row), "and")?;
    let ending = if reads().all(|own| own.step().has(|other| changes(other, own.row))) {
        "in the transaction of the change, or use a single `UPDATE … WHERE`"
    } else {
        "in every transaction that joins the read to a change"
    };
    Some(format!("Read {rows} with `FOR UPDATE` {ending}."))
}
