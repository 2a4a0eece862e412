//! The conditions on the steps that change rows, and on other code that uses those rows.
//!
//! A *condition* is a sentence in the report that tells the user what the real system must do for the proof of the jobs to apply to
//! it. A function that builds a condition returns `None` if the jobs do not need that condition. A *guard* is the test of a row's
//! version (`if unchanged`, optimistic locking) or of a fencing token (`with token`). A *pending* row is a row that `read pending`
//! returns until a job has finished it.

use super::proof::{Proof, acts_on_reads, changes, list};
use crate::job::Job;
use crate::operation::Operation;

pub(super) fn needs(proof: &Proof) -> Vec<String> {
    let all = [
        row_count,
        version,
        token,
        lasting_guard,
        shared_guard,
        unique_index,
        constant,
        replaced_inserts,
        delete_by_id,
        stays_pending,
        no_other_writer,
    ];
    all.iter().filter_map(|need| need(proof)).collect()
}

fn rows_with(proof: &Proof, test: impl Fn(&Operation) -> bool) -> impl Iterator<Item = &String> {
    (proof.operations().filter(move |own| test(own))).flat_map(Operation::rows)
}

/// Whether the operation tests a version or a token.
fn is_guard(operation: &Operation) -> bool {
    operation.compares() || operation.has_token()
}

fn row_count(proof: &Proof) -> Option<String> {
    let writes = list(proof.operations().filter(|own| own.compares()), "or")?;
    Some(format!(
        "If {writes} does not match a row, roll back and fail the attempt."
    ))
}

fn version(proof: &Proof) -> Option<String> {
    let rows = list(rows_with(proof, Operation::compares), "or")?;
    Some(format!(
        "Every change of {rows}, in any code, must increment its version."
    ))
}

fn token(proof: &Proof) -> Option<String> {
    let rows = list(rows_with(proof, Operation::has_token), "and")?;
    Some(format!(
        "Store the lock's fencing token in {rows}, and reject a request with a lower token. The \
         token must increase each time that a worker gets the lock."
    ))
}

fn lasting_guard(proof: &Proof) -> Option<String> {
    let guards = proof.places().filter(|(.., own)| is_guard(own));
    let rows = guards.flat_map(|(job, _, own)| {
        own.rows()
            .filter(|row| proof.sees_inserts(job, row) || proof.is_changed_with("delete", row))
    });
    let rows = list(rows, "and")?;
    let guard = if proof.operations().any(Operation::compares) {
        "version"
    } else {
        "token"
    };
    Some(format!(
        "Keep the {guard} of {rows} in a row that is never deleted, so that it cannot start again at 0."
    ))
}

/// A version or a token protects another row if every job that changes that row changes the guarded row too.
fn shared_guard(proof: &Proof) -> Option<String> {
    let (mut guarded, mut protected) = (Vec::new(), Vec::new());
    for (job, position, operation) in proof.places().filter(|(.., own)| is_guard(own)) {
        for guard in operation.changed_rows() {
            for row in job.known_rows(position) {
                let changes_guard = |other: &Job| !other.changes(row) || other.changes(guard);
                if proof.is_changed(row)
                    && !rows_with(proof, is_guard).any(|own| own == row)
                    && proof.jobs.iter().all(changes_guard)
                {
                    guarded.push(guard);
                    protected.push(row);
                }
            }
        }
    }
    let (protected, guarded) = (list(protected, "or")?, list(guarded, "and")?);
    Some(format!(
        "All work that shares {protected} must write the same row of {guarded}."
    ))
}

fn unique_index(proof: &Proof) -> Option<String> {
    let rows = list(rows_with(proof, |own| own.has_verb(&["ensure"])), "and")?;
    Some(format!(
        "`ensure` needs a unique index on {rows}, or the store's own atomic \"create if absent\"."
    ))
}

fn constant(proof: &Proof) -> Option<String> {
    let sets = proof.places().filter(|(job, position, own)| {
        own.has_verb(&["set"]) && (job.known_rows(*position).iter()).any(|row| !changes(own, row))
    });
    let sets = list(sets.map(|(.., own)| own), "and")?;
    Some(format!(
        "{sets} must store a constant. If the value is computed from a read, use `write`."
    ))
}

fn replaced_inserts(proof: &Proof) -> Option<String> {
    let writes = proof.places().filter(|(job, _, own)| {
        (own.is_write() || own.has_verb(&["set"]))
            && own.rows().any(|row| proof.sees_inserts(job, row))
    });
    let writes = list(writes.map(|(.., own)| own), "and")?;
    Some(format!(
        "{writes} must replace the inserted rows too. If your code updates only one row, give that row a name of its own."
    ))
}

fn delete_by_id(proof: &Proof) -> Option<String> {
    let deletes = proof.places().filter(|(.., own)| own.has_verb(&["delete"]));
    let rows = deletes.flat_map(|(job, _, own)| {
        (job.polled_rows()).filter(|row| changes(own, row) && proof.is_changed_with("insert", row))
    });
    let rows = list(rows, "and")?;
    Some(format!(
        "Delete only the rows that you read from {rows}, by their ids."
    ))
}

/// Asks that a change without an earlier read leaves a row pending. In the model, only a change that follows a read finishes a row.
fn stays_pending(proof: &Proof) -> Option<String> {
    let is_pending = |row: &String| {
        proof
            .operations()
            .any(|own| own.pending_rows().contains(row))
    };
    let blind = proof.places().filter(|(job, position, own)| {
        (own.is_write() || own.has_verb(&["set", "delete"]))
            && (own.rows()).any(|row| is_pending(row) && job.last_read(row, *position).is_none())
    });
    let blind = list(blind.map(|(.., own)| own), "or")?;
    Some(format!(
        "After {blind}, a row that still needs work must still match the query that `read \
         pending` stands for."
    ))
}

/// Other code may change a row that has a version, as long as it increments the version.
fn no_other_writer(proof: &Proof) -> Option<String> {
    let depends_on_order = proof.places().filter(|(job, position, own)| {
        let mut locks = job.held_locks(position.step).into_iter();
        own.is_read() && acts_on_reads(job)
            || own.is_write() && (own.has_token() || locks.any(|lock| proof.relies_on(lock)))
    });
    let rows = depends_on_order.flat_map(|(.., own)| own.rows());
    let rows = rows.filter(|row| !rows_with(proof, Operation::compares).any(|own| own == *row));
    let rows = list(rows, "or")?;
    Some(format!(
        "No other code may change {rows}. If some code does, add it as a job."
    ))
}
