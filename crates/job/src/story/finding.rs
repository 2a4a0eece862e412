//! Makes the [`Finding`], which names the step, the row or the keys that a harm is about.

use super::Finding;
use super::history::{Attempt, Effect, History, the_lock, value};
use super::line::{Cell, Line, LineKind, Thing};
use crate::design::worker_name;
use crate::harm::Harm;
use crate::job::{Position, Step};
use crate::operation::Operation;
use crate::repeats::EmptyRead;

impl<'a> History<'a> {
    /// `None` if the history does not end with this harm.
    pub(super) fn finding(&self, harm: Harm) -> Option<Finding> {
        match harm {
            Harm::LostUpdate => self.lost_update(),
            Harm::StaleOverwrite => self.stale_overwrite(),
            Harm::StaleDecision => self.stale_decision(),
            Harm::DuplicateEffect => self.duplicate_effect(),
            Harm::LostWork => self
                .lost_work()
                .or_else(|| self.undone_change())
                .or_else(|| self.empty_read.clone()),
            Harm::StaleCache => self.stale_cache(),
            Harm::StuckLock => self.deadlock(),
        }
    }

    /// The first result for an effect of the last step, which gets those before it too.
    pub(super) fn in_last_step(
        &self,
        find: impl Fn(&Effect<'a>, &[Effect<'a>]) -> Option<Finding>,
    ) -> Option<Finding> {
        (self.last_step..self.effects.len())
            .find_map(|index| find(&self.effects[index], &self.effects[..index]))
    }

    fn lost_update(&self) -> Option<Finding> {
        self.in_last_step(|last, earlier| {
            let own = last.operation();
            let missed = |row: &'a String| {
                let read = last.attempt.reads.get(row).filter(|_| !own.is_additive())?;
                let mut counted = earlier
                    .iter()
                    .filter(|other| own.is_write() || other.operation().modifies());
                Some((row, counted.rfind(|other| other.changes_after(row, *read))?))
            };
            let (row, other) = own.changed_rows().iter().find_map(missed)?;
            let whose = if last.attempt.worker == other.attempt.worker {
                "its own earlier".to_owned()
            } else {
                format!("{}'s", worker_name(other.attempt.worker))
            };
            Some(Finding {
                last_lines: Vec::new(),
                words: "loses an update",
                possibility: format!("an update of `{row}` can be lost"),
                conclusion: format!(
                    "{} has not seen {whose} update of `{row}`, which is lost.",
                    worker_name(last.attempt.worker)
                ),
                things: vec![Thing::Row(row.clone())],
            })
        })
    }

    fn stale_overwrite(&self) -> Option<Finding> {
        self.in_last_step(|last, earlier| {
            let grants = &last.attempt.grants;
            let is_newer = |other: &&Effect<'_>| {
                grants
                    .iter()
                    .any(|(key, own)| other.attempt.grants.get(key) > Some(own))
            };
            let mut blind = last.attempt.job.overwritten_rows(last.position).iter();
            let (row, newer) =
                blind.find_map(|row| Some((row, last_write(earlier, row).filter(is_newer)?)))?;
            Some(Finding {
                last_lines: Vec::new(),
                words: "overwrites newer data",
                possibility: format!("an earlier holder can overwrite `{row}`"),
                conclusion: format!(
                    "That replaces what {} wrote under a newer grant.",
                    worker_name(newer.attempt.worker)
                ),
                things: [Thing::Row(row.clone())]
                    .into_iter()
                    .chain(grants.keys().cloned().map(Thing::Lock))
                    .collect(),
            })
        })
    }

    fn duplicate_effect(&self) -> Option<Finding> {
        let last = self.effects.last().filter(|effect| effect.is_repeat)?;
        let (attempt, step) = (&last.attempt, last.step());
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

    /// That the worker whose effect is repeated has released its lock, and has yet to record its work.
    pub(super) fn unlock_before_record(&self) -> Option<String> {
        let repeat = &self.effects.last()?.attempt;
        self.workers.iter().find_map(|attempt| {
            let job = attempt.job;
            let record = (job.steps.iter()).position(|step| step.has(Operation::sets_record))?;
            let is_free = |step| job.held_keys(step).is_empty();
            let has_unlocked = attempt.step <= record
                && (attempt.step..=record).all(is_free)
                && !(0..attempt.step).all(is_free);
            (attempt.piece == repeat.piece && attempt.worker != repeat.worker && has_unlocked).then(
                || {
                    let worker = worker_name(attempt.worker);
                    format!("{worker} unlocks before `{}`.", job.steps[record])
                },
            )
        })
    }

    fn lost_work(&self) -> Option<Finding> {
        self.workers.iter().find_map(|attempt| {
            let (job, piece) = (attempt.job, attempt.piece);
            let effects =
                (0..job.steps.len()).filter(|step| job.steps[*step].has(Operation::is_effect));
            let (done, missing): (Vec<_>, Vec<_>) =
                effects.partition(|step| self.has_executed(piece, *step));
            let step = &job.steps[*missing.first().filter(|_| {
                job.trigger.retries() && !self.found_finished.contains(&piece) || !done.is_empty()
            })?];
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

    fn undone_change(&self) -> Option<Finding> {
        self.effects.iter().enumerate().find_map(|(index, repeat)| {
            let (job, (before, after)) = (repeat.attempt.job, self.effects.split_at(index));
            let has = |effects: &[Effect<'_>], step: usize| {
                effects.iter().any(|effect| {
                    effect.attempt.piece == repeat.attempt.piece && effect.position.step == step
                })
            };
            let undone = job
                .undone_steps(repeat.position)
                .find(|step| has(before, *step) && !has(after, *step))?;
            let (own, undone) = (repeat.operation(), &job.steps[undone]);
            Some(Finding {
                last_lines: Vec::new(),
                words: "undoes its own work",
                possibility: format!("a repeat of `{own}` can undo `{undone}`"),
                conclusion: format!(
                    "The repeat of `{own}` has undone `{undone}`, which does not happen again."
                ),
                things: [targets(undone), vec![Thing::Record(repeat.attempt.piece)]].concat(),
            })
        })
    }

    /// For a read that is about to be executed.
    pub(super) fn finding_of_read(
        &self,
        attempt: &Attempt<'_>,
        position: Position,
    ) -> Option<Finding> {
        let is_empty = |read: &EmptyRead<'_>| {
            self.has_executed(attempt.piece, read.delete)
                && !self.has_executed(attempt.piece, read.last_effect)
        };
        let EmptyRead {
            row, last_effect, ..
        } = attempt.job.empty_reads(position).find(is_empty)?;
        let step = &attempt.job.steps[last_effect];
        Some(Finding {
            last_lines: Vec::new(),
            words: "loses what it read",
            possibility: format!("`{row}` can be deleted before `{step}` has used it"),
            conclusion: format!(
                "`{row}` was already deleted for this {}, so `{step}` lacks its data.",
                attempt.job.trigger.piece()
            ),
            things: [targets(step), vec![Thing::Row(row.clone())]].concat(),
        })
    }

    fn stale_cache(&self) -> Option<Finding> {
        let (row, copied) = self
            .cache
            .iter()
            .find(|(row, copied)| **copied < self.version(row))?;
        let (row, newest) = (*row, value(self.version(row)));
        Some(Finding {
            last_lines: Vec::new(),
            words: "leaves a stale entry",
            possibility: format!("the cache can keep an old value of `{row}`"),
            conclusion: format!(
                "The entry stays {}, although `{row}` is {newest}.",
                value(*copied)
            ),
            things: vec![Thing::Row(row.clone()), Thing::Cache],
        })
    }

    fn deadlock(&self) -> Option<Finding> {
        let (mut phrases, mut things, mut waits) = (Vec::new(), Vec::new(), Vec::new());
        for attempt in self.workers.iter().filter(|attempt| attempt.is_running) {
            let key = &attempt.key(attempt.job.steps.get(attempt.step)?.awaited_key()?);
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
            things.push(Thing::Lock(key.clone()));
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

pub(super) fn last_write<'e, 'a>(
    effects: &'e [Effect<'a>],
    row: &String,
) -> Option<&'e Effect<'a>> {
    effects
        .iter()
        .rfind(|effect| effect.operation().written_rows().contains(row))
}

/// What the step changes or calls.
pub(super) fn targets(step: &Step) -> Vec<Thing> {
    let of_operation = |operation: &Operation| match operation {
        Operation::Call { receiver, .. } => vec![Thing::Receiver(receiver.clone())],
        other => other
            .changed_rows()
            .iter()
            .cloned()
            .map(Thing::Row)
            .collect(),
    };
    step.operations.iter().flat_map(of_operation).collect()
}
