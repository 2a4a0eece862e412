//! The conditions on ids, deduplication records, idempotency keys and retries.
//!
//! A *condition* is a sentence in the report that tells the user what the real system must do for the proof of the jobs to apply to
//! it. A function that builds a condition returns `None` if the jobs do not need that condition. The *id* identifies a unit of work,
//! which is one request, message or scheduled run. The *record* is the deduplication record that `mark done` or `claim` stores. A
//! scheduled job *polls* the rows that it reads with `read pending`. An *outbox* is a table of calls that another job makes later.

use indexmap::IndexSet;

use super::proof::{Proof, list};
use crate::design::Fault;
use crate::job::Job;
use crate::operation::{Operation, is_per_unit};
use crate::trigger::Trigger;

pub(super) fn needs(proof: &Proof) -> Vec<String> {
    let mut needs = IndexSet::new();
    for need in [id, outbox_id, record, key, remembered_key, retry] {
        needs.extend(proof.jobs.iter().filter_map(|job| need(proof, job)));
    }
    needs.into_iter().collect()
}

fn uses_id(proof: &Proof, job: &Job) -> bool {
    job.operations().any(|own| {
        own.has_key()
            || own.uses_record()
            || own.locked_key().is_some_and(is_per_unit) && proof.relies_on(own)
    })
}

fn id(proof: &Proof, job: &Job) -> Option<String> {
    if !uses_id(proof, job) || job.trigger == Trigger::Request {
        return None;
    }
    if job.trigger == Trigger::Message {
        let sentence = "Identify a message by the job's name plus the message id that the sender has set. Do \
             not use an id that the broker assigns.";
        return Some(sentence.to_owned());
    }
    if let Some(rows) = list(job.polled_rows(), "and") {
        return Some(format!(
            "Identify the work by the job's name plus the id of the row in {rows}, never by the scheduled time. \
             If a row can become pending again, add the row's version."
        ));
    }
    Some("Identify a run by the job's name plus its scheduled time.".to_owned())
}

/// Asks that a scheduled job which may send the rows of an outbox identifies its work by those rows.
fn outbox_id(proof: &Proof, job: &Job) -> Option<String> {
    let is_identified_by_time =
        job.trigger.is_schedule() && job.polled_rows().next().is_none() && uses_id(proof, job);
    if !is_identified_by_time || !job.operations().any(Operation::is_call) {
        return None;
    }
    // A line cannot say that a job is the sender of an outbox, but nothing else would read such a table.
    let inserts = proof.operations().filter(|own| own.has_verb(&["insert"]));
    let outboxes = inserts.flat_map(Operation::rows).filter(|row| {
        !job.changes(row) && !proof.operations().any(|own| own.read_rows().contains(row))
    });
    let rows = list(outboxes, "or")?;
    Some(format!(
        "If a run sends a row of {rows}, use the row's id instead of the time, and select all \
         unsent rows, not the rows after the last id."
    ))
}

/// Asks that the record is kept. If every effect of the job is a call that may be repeated, the record only saves work, and there is
/// no condition.
fn record(_: &Proof, job: &Job) -> Option<String> {
    let is_relied_on = job
        .positions()
        .any(|position| job.at(position).is_change() || job.must_not_repeat(position));
    let sentence = if job.operations().any(|own| *own == Operation::Claim) {
        "`claim` must insert the id of the work into a deduplication table with a unique key. \
         Keep that row for as long as the work can be repeated."
    } else {
        "Keep the record that `mark done` stores (a row in a deduplication table) for as long as \
         the work can be repeated."
    };
    (is_relied_on && job.operations().any(Operation::sets_record)).then(|| sentence.to_owned())
}

fn key(_: &Proof, job: &Job) -> Option<String> {
    let sentence = "Make each idempotency key from the id of the work plus the number of the step.";
    job.operations()
        .any(Operation::has_key)
        .then(|| sentence.to_owned())
}

fn remembered_key(_: &Proof, job: &Job) -> Option<String> {
    let is_keyed = |position: &_| job.at(*position).has_key() && job.trigger != Trigger::Request;
    let positions = Vec::from_iter(job.positions().filter(is_keyed));
    let calls = || positions.iter().map(|position| job.at(*position));
    let receivers = list(calls().filter_map(Operation::receiver), "and")?;
    let memory = if calls().any(|call| call.has_verb(&["publish"])) {
        format!(
            "Brokers forget an idempotency key within minutes, so the consumers of {receivers} \
             must ignore duplicates too."
        )
    } else {
        format!("{receivers} must remember each idempotency key until the last retry has arrived.")
    };
    let follows_read = positions.iter().any(|own| !job.known_rows(*own).is_empty());
    let arguments = if follows_read {
        " A retry must send the same arguments as the first attempt."
    } else {
        ""
    };
    Some(memory + arguments)
}

fn retry(proof: &Proof, job: &Job) -> Option<String> {
    let can_fail = proof.covers_any(&[Fault::Crash, Fault::LostAnswer, Fault::LateRequest])
        || job.operations().any(|own| {
            own.compares()
                || own.is_try() && job.trigger.is_schedule()
                || (own.has_token() || own.is_advisory_lock())
                    && proof.covers_any(&[Fault::LostLock])
        });
    let can_lose_work = can_fail
        && job
            .operations()
            .any(|own| !own.may_be_lost() && own.is_effect() || own.uses_cache());
    let sentence = match job.trigger {
        Trigger::Message if can_lose_work => {
            "Acknowledge a message only after the last step, and have it redelivered after a failure."
        }
        Trigger::ScheduleWithRetry if can_lose_work => {
            "Something must repeat a failed run, with the same id, until it succeeds. Cron does \
             not do this."
        }
        Trigger::Schedule
            if proof.coverage.relies_on_next_run
                || can_lose_work && job.polled_rows().next().is_some() =>
        {
            "The next run must do the work that a failed run has left undone."
        }
        _ => return None,
    };
    Some(sentence.to_owned())
}
