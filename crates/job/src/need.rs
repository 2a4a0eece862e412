//! [`Need`]: what the real system must do for a proof about its steps to hold.

use std::collections::BTreeSet;

use crate::job::{Job, Step, Trigger};
use crate::operation::Operation;

/// In the order of a report.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Need {
    OwnConnection,
    LockedRead,
    UniqueIndex,
    DeleteById,
    Version,
    Token,
    UniqueRecord,
    Key,
    ConsumerOfBroker,
    MessageId,
    RunId,
}

impl Need {
    pub fn all_of(jobs: &[Job]) -> BTreeSet<Need> {
        let of_job = |job: &Job| {
            Vec::from_iter(job.steps.iter().flat_map(|step| of_step(job.trigger, step)))
        };
        let is_inserted = |row: &String| {
            let mut all = jobs.iter().flat_map(Job::operations);
            all.any(|other| {
                other.is_additive() && !other.modifies() && other.changed_rows().contains(row)
            })
        };
        let deletes_inserted = |job: &Job| {
            let deletes = job
                .positions()
                .filter(|position| job.at(*position).is_delete());
            deletes
                .flat_map(|position| job.deleted_after_read(position))
                .any(is_inserted)
        };
        let by_id = jobs
            .iter()
            .any(deletes_inserted)
            .then_some(Need::DeleteById);
        jobs.iter().flat_map(of_job).chain(by_id).collect()
    }

    pub fn sentence(self) -> &'static str {
        match self {
            Need::OwnConnection => {
                "Take the lock on the connection that reads and changes the rows, and let no pooler share it. Read at `READ COMMITTED`."
            }
            Need::LockedRead => {
                "A read in a transaction needs `FOR UPDATE` on rows that exist, or a serializable transaction."
            }
            Need::UniqueIndex => {
                "A read with an insert needs a unique index or a serializable transaction: `FOR UPDATE` locks no absent row."
            }
            Need::DeleteById => {
                "A delete after a read names the rows that were read, since others insert more."
            }
            Need::Version => {
                "`if unchanged` compares a version column, which every change of the row must raise."
            }
            Need::Token => {
                "Store the lock's token in the row, and refuse a lower one. The tokens must increase."
            }
            Need::UniqueRecord => "`claim` inserts the work's id under a unique key.",
            Need::Key => {
                "An idempotency key is the work's id plus the step's name. Retry with the first attempt's arguments, and \
                 only while the receiver remembers the key."
            }
            Need::ConsumerOfBroker => {
                "Brokers forget a key within minutes, so the consumer must ignore repeats too."
            }
            Need::MessageId => "A message's id is the sender's, not the broker's.",
            Need::RunId => "A run's id is the job's name plus its scheduled time or its row's id.",
        }
    }
}

fn of_step(trigger: Trigger, step: &Step) -> impl Iterator<Item = Need> {
    let creates = |operation: &Operation| {
        matches!(
            operation,
            Operation::Change {
                verb: "insert" | "ensure",
                ..
            }
        )
    };
    let publishes = |operation: &Operation| {
        matches!(
            operation,
            Operation::Call {
                verb: "publish",
                ..
            }
        )
    };
    let decides = step.has(Operation::is_read) && step.has(Operation::is_change);
    let is_read = |row: &String| step.has(|other| other.read_rows().contains(row));
    // A new row in a table that was read is a phantom. Any other only follows from rows that may exist.
    let has_phantom =
        step.has(|operation| creates(operation) && operation.changed_rows().iter().any(is_read));
    let has_locked_row = step.has(|operation| {
        let is_created =
            |row| step.has(|other| creates(other) && other.changed_rows().contains(row));
        !operation.read_rows().iter().all(is_created)
    });
    let has_key = step.has(Operation::has_key) && trigger.retries();
    let has_id = has_key || step.has(Operation::uses_record);
    let claims = step.has(Operation::tests_record)
        && (step.has(Operation::sets_record) || step.has(Operation::is_change));
    [
        (step.has(Operation::is_advisory_lock), Need::OwnConnection),
        (decides && has_locked_row, Need::LockedRead),
        (has_phantom, Need::UniqueIndex),
        (step.has(Operation::compares), Need::Version),
        (step.has(Operation::has_token), Need::Token),
        (claims, Need::UniqueRecord),
        (has_key, Need::Key),
        (has_key && step.has(publishes), Need::ConsumerOfBroker),
        (has_id && trigger == Trigger::Message, Need::MessageId),
        (has_id && trigger == Trigger::Schedule, Need::RunId),
    ]
    .into_iter()
    .filter_map(|(applies, need)| applies.then_some(need))
}
