//! [`Finding`]: names the step, the row or the keys that a harm is about.

use super::history::{Execution, History, the_lock, value};
use super::line::{Cell, Line, LineKind, Thing};
use crate::design::{Harm, worker_name};
use crate::job::{Operation, Step};

#[derive(Clone, Debug)]
pub struct Finding {
    /// For a cell of the table: "sends twice".
    pub words: &'static str,
    /// For the verdict: "`call mail` can happen twice".
    pub possibility: String,
    /// The end of the cause, as whole sentences.
    pub(super) conclusion: String,
    /// The steps that touch one of these bear on the harm.
    pub(super) things: Vec<Thing>,
    /// They show what does not happen.
    pub(super) last_lines: Vec<Line>,
}

impl History<'_> {
    /// `None` if the history does not end with this harm.
    pub(super) fn finding(&self, harm: Harm) -> Option<Finding> {
        match harm {
            Harm::LostUpdate => self.lost_update(),
            Harm::StaleOverwrite => self.stale_overwrite(),
            Harm::DuplicateEffect => self.duplicate_effect(),
            Harm::LostWork => self.lost_work(),
            Harm::StaleCache => self.stale_cache(),
            Harm::StuckLock => self.deadlock(),
        }
    }

    /// The write that the last step has replaced.
    fn replaced(&self, row: &String) -> Option<&Execution<'_>> {
        let mut earlier = self.executions.iter().rev().skip(1);
        earlier.find(|execution| step_of(execution).has(|other| other.written_rows().contains(row)))
    }

    fn lost_update(&self) -> Option<Finding> {
        let last = self.executions.last()?;
        let is_outdated = |row: &&String| self.has_outdated_read(last, row);
        let row = written_rows(last).find(is_outdated)?;
        let (own, other) = (last.attempt.worker, self.replaced(row)?.attempt.worker);
        let whose = if own == other {
            "its own earlier".to_owned()
        } else {
            format!("{}'s", worker_name(other))
        };
        Some(Finding {
            last_lines: Vec::new(),
            words: "loses an update",
            possibility: format!("an update of `{row}` can be lost"),
            conclusion: format!(
                "{} has not seen {whose} update of `{row}`, which is lost.",
                worker_name(own)
            ),
            things: vec![Thing::Row(row.clone())],
        })
    }

    /// A read before the write in the same transaction is current.
    fn has_outdated_read(&self, last: &Execution<'_>, row: &String) -> bool {
        let operations = step_of(last).operations.iter();
        let mut before = operations.take_while(|other| !other.written_rows().contains(row));
        !before.any(|other| other.read_rows().contains(row))
            && (last.attempt.reads.get(row)).is_some_and(|read| *read < last.version(row))
    }

    fn stale_overwrite(&self) -> Option<Finding> {
        let last = self.executions.last()?;
        let newer = |row| self.replaced(row).filter(|other| last.is_older_than(other));
        let mut blind = written_rows(last).filter(|row| !last.attempt.reads.contains_key(row));
        let row = blind.find(|row| newer(row).is_some())?;
        let keys = last.attempt.job.granted_keys(last.attempt.step);
        Some(Finding {
            last_lines: Vec::new(),
            words: "overwrites newer data",
            possibility: format!("an earlier holder can overwrite `{row}`"),
            conclusion: format!(
                "That replaces what {} wrote under a newer grant.",
                worker_name(newer(row)?.attempt.worker)
            ),
            things: [Thing::Row(row.clone())]
                .into_iter()
                .chain(keys.map(|key| Thing::Lock(key.into())))
                .collect(),
        })
    }

    fn duplicate_effect(&self) -> Option<Finding> {
        let (last, earlier) = self.executions.split_last()?;
        let (attempt, step) = (&last.attempt, step_of(last));
        let mut attempts = earlier.iter().map(|execution| &execution.attempt);
        attempts.find(|other| other.piece == attempt.piece && other.step == attempt.step)?;
        Some(Finding {
            last_lines: Vec::new(),
            words: if step.has(Operation::is_call) {
                "sends twice"
            } else {
                "writes twice"
            },
            // The search ends at the first step that repeats.
            possibility: if self.design.unrepeatable_steps() > 1 {
                format!("`{step}` can happen twice, and perhaps other calls and updates too")
            } else {
                format!("`{step}` can happen twice")
            },
            conclusion: format!(
                "That is the second time for one {}.",
                attempt.job.trigger.piece()
            ),
            things: [targets(step), vec![Thing::Record(attempt.piece)]].concat(),
        })
    }

    fn lost_work(&self) -> Option<Finding> {
        self.workers.iter().find_map(|attempt| {
            let (job, piece) = (attempt.job, attempt.piece);
            let effects =
                (0..job.steps.len()).filter(|step| job.steps[*step].has(Operation::is_effect));
            let (done, missing): (Vec<_>, Vec<_>) =
                effects.partition(|step| self.has_executed(piece, *step));
            let step = &job.steps[*missing
                .first()
                .filter(|_| job.trigger.retries() || !done.is_empty())?];
            let mut things = vec![Thing::Record(piece)];
            things.extend(
                [missing[0]]
                    .iter()
                    .chain(&done)
                    .flat_map(|step| targets(&job.steps[*step])),
            );
            let reason = if job.trigger.retries() {
                "The work counts as done"
            } else {
                "The request is not repeated"
            };
            let mut line = Line::event(attempt.worker, LineKind::Plain, &format!("never: {step}"));
            line.phrase.clear();
            line.cells.extend(
                targets(step)
                    .into_iter()
                    .map(|thing| Cell::new(thing, "nothing")),
            );
            Some(Finding {
                last_lines: vec![line],
                words: match step {
                    _ if step.has(Operation::is_call) => "is never sent",
                    _ if done.is_empty() => "is never written",
                    _ => "is half done",
                },
                possibility: format!("`{step}` can be left out for good"),
                conclusion: format!("{reason}, so `{step}` never happens."),
                things,
            })
        })
    }

    fn stale_cache(&self) -> Option<Finding> {
        let entry = self
            .cache
            .as_ref()
            .filter(|entry| entry.version < self.version(entry.row))?;
        let (row, newest) = (entry.row, value(self.version(entry.row)));
        Some(Finding {
            last_lines: Vec::new(),
            words: "leaves a stale entry",
            possibility: format!("the cache can keep an old value of `{row}`"),
            conclusion: format!(
                "The entry stays {}, although `{row}` is {newest}.",
                value(entry.version)
            ),
            things: vec![Thing::Row(row.clone()), Thing::Cache],
        })
    }

    fn deadlock(&self) -> Option<Finding> {
        let (mut phrases, mut things, mut waits) = (Vec::new(), Vec::new(), Vec::new());
        for attempt in self.workers.iter().filter(|attempt| attempt.is_running) {
            let key = attempt.job.steps.get(attempt.step)?.locked_key()?;
            let holder = worker_name(*self.holders.get(key)?);
            let mut line = Line::event(
                attempt.worker,
                LineKind::Plain,
                &format!("waits for {}", the_lock(key)),
            );
            line.phrase.clear();
            waits.push(line);
            phrases.push(format!(
                "{} waits for {holder} to release {}",
                worker_name(attempt.worker),
                the_lock(key)
            ));
            things.push(Thing::Lock(key.into()));
        }
        Some(Finding {
            last_lines: waits,
            words: "deadlocks",
            possibility: "the workers can deadlock".to_owned(),
            conclusion: format!("{}: a deadlock.", phrases.join(", and ")),
            things,
        })
    }
}

fn step_of<'a>(execution: &Execution<'a>) -> &'a Step {
    &execution.attempt.job.steps[execution.attempt.step]
}

fn written_rows<'a>(execution: &Execution<'a>) -> impl Iterator<Item = &'a String> + use<'a> {
    step_of(execution)
        .operations
        .iter()
        .flat_map(Operation::written_rows)
}

/// What the step writes or calls.
fn targets(step: &Step) -> Vec<Thing> {
    let of_operation = |operation: &Operation| match operation {
        Operation::Call { receiver, .. } => vec![Thing::Receiver(receiver.clone())],
        other => other
            .written_rows()
            .iter()
            .cloned()
            .map(Thing::Row)
            .collect(),
    };
    step.operations.iter().flat_map(of_operation).collect()
}
