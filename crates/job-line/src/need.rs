//! [`Need`]: what the real system must do for a proof about its steps to hold.

use std::collections::BTreeSet;

use crate::commit::as_executed;
use crate::job::{Job, Step};
use crate::operation::Operation;
use crate::trigger::Trigger;

/// In the order of a report.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Need {
    OwnConnection,
    LockedRead,
    UniqueIndex,
    DeleteById,
    SameValue,
    Version,
    Token,
    UniqueRecord,
    Key,
    ConsumerOfBroker,
    MessageId,
    RunId,
    Retry,
    NextRun,
}

impl Need {
    /// `relies_on_next_run` says whether a search has found a failed run that only the next run makes up for.
    pub fn all_of(jobs: &[Job], relies_on_next_run: bool) -> BTreeSet<Need> {
        let jobs = &as_executed(jobs);
        let of_job = |job: &Job| {
            Vec::from_iter(job.steps.iter().flat_map(|step| of_step(job.trigger, step)))
        };
        let is_inserted = |row: &String| {
            let mut all = jobs.iter().flat_map(Job::operations);
            all.any(|other| other.has_verb(&["insert"]) && other.changed_rows().contains(row))
        };
        let deletes_inserted = |job: &Job| {
            let deletes = job
                .positions()
                .filter(|position| job.at(*position).has_verb(&["delete"]));
            let mut rows = deletes.flat_map(|position| job.replaced_after_read(position));
            rows.any(|row| is_inserted(row) && job.polled_rows().any(|polled| polled == row))
        };
        let sets_after_read = |job: &Job| {
            let mut sets = job
                .positions()
                .filter(|position| job.at(*position).has_verb(&["set"]));
            sets.any(|position| {
                job.known_rows(position)
                    .iter()
                    .any(|row| !job.at(position).changed_rows().contains(row))
            })
        };
        let polls =
            |job: &Job| job.trigger == Trigger::Schedule && job.polled_rows().next().is_some();
        let is_retried = |job: &Job| job.trigger == Trigger::ScheduleWithRetry;
        let of_all = [
            (jobs.iter().any(deletes_inserted), Need::DeleteById),
            (jobs.iter().any(sets_after_read), Need::SameValue),
            (jobs.iter().any(is_retried), Need::Retry),
            (relies_on_next_run || jobs.iter().any(polls), Need::NextRun),
        ];
        let of_all = of_all
            .into_iter()
            .filter_map(|(applies, need)| applies.then_some(need));
        jobs.iter().flat_map(of_job).chain(of_all).collect()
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
                "Delete only the rows that you read, by their ids, because other jobs insert more rows."
            }
            Need::SameValue => {
                "`set` must store a constant. If the value is computed from a read, use `write`."
            }
            Need::Version => {
                "`if unchanged` compares a version column, which every change of the row must increment."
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
            Need::Retry => {
                "Something must repeat a failed run, with the same id, until it succeeds."
            }
            Need::NextRun => "The result relies on the next run, which makes up for a failed run.",
        }
    }
}

fn of_step(trigger: Trigger, step: &Step) -> impl Iterator<Item = Need> {
    let creates = |operation: &Operation| operation.has_verb(&["insert", "ensure"]);
    let publishes = |operation: &Operation| operation.has_verb(&["publish"]);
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
    let has_key = step.has(Operation::has_key) && trigger != Trigger::Request;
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
        (has_id && trigger.is_schedule(), Need::RunId),
    ]
    .into_iter()
    .filter_map(|(applies, need)| applies.then_some(need))
}
