//! [`Finding`]: describes a violation of jobs in words, and identifies the step, the rows or the lock keys that it is about.
//!
//! The search has already decided which property (`Harm`) an execution violates. This file looks through that execution for the
//! steps to blame, with one function for each kind of violation.
//!
//! A *unit of work* is one request, message or scheduled run, and a `Member` is a job together with a unit of work. A *serial order*
//! runs the units of work one after another, and gives the results that are allowed. An *act* is an executed step that changes a row
//! or makes a call. It has the versions of the rows that its attempt has read (`reads`), and the versions that it has created
//! (`made`). A *thing* is anything that a step can touch: a row, a lock, the receiver of a call, a deduplication record or the cache.

use fencepost_document::wording::joined;
use fencepost_job::{Member, State};
use fencepost_job_line::program::Rows;
use fencepost_job_line::{Harm, Operation, Step, Trigger};

use crate::history::{Act, History};
use crate::line::{Line, LineKind, Thing, lock_phrase};
use crate::names::{self, worker};

const NO_ORDER: &str = "Running the jobs one after another, in any order, cannot give this result.";

/// How hard the damage is to undo. The worst comes first, because a row can be corrected, but a call cannot be taken back.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Severity {
    RepeatedCall,
    /// A call that depends on stale data, or that is never made.
    WrongCall,
    /// The damage is limited to the system's own rows, cache or locks.
    Internal,
}

impl Severity {
    /// The severity of a step that acts on old data or never happens.
    fn of_wrong(step: &Step) -> Severity {
        if step.has(Operation::is_call) {
            Severity::WrongCall
        } else {
            Severity::Internal
        }
    }
}

/// A violation in words.
#[derive(Clone, Debug)]
pub struct Finding {
    /// For a cell of the table: "sends twice".
    pub words: &'static str,
    /// For the verdict: "`call mail` can happen twice".
    pub possibility: String,
    pub severity: Severity,
    /// The end of the cause, as whole sentences.
    pub(crate) conclusion: String,
    /// The steps that touch one of these things matter for the violation.
    pub(crate) things: Vec<Thing>,
    /// The index of the event that has done the damage.
    pub(crate) event: usize,
    /// The index of a later event without which that event would have done no damage.
    pub(crate) last_event: Option<usize>,
    /// Further lines after that event, which show what does not happen.
    pub(crate) last_lines: Vec<Line>,
}

impl<'a> History<'a> {
    /// The history must have followed all events. `end` is the index of the first event after which the property is violated.
    pub(crate) fn finding(&self, harm: Harm, end: usize) -> Finding {
        let state = &self.execution.states[end + 1];
        let acts = &self.acts[..self.acts.partition_point(|act| act.event <= end)];
        let found = match harm {
            // Only a blind write that replaces newer data violates a property by itself. Other violations show in the state.
            _ if self.execution.events[end].effects.violated.contains(harm) => {
                self.overwrite(harm, acts)
            }
            Harm::LostUpdate => self.lost_update(state, acts),
            Harm::StaleDecision => self.stale_decision(acts),
            Harm::InterleavedWrites => self.interleaved_writes(state, acts),
            Harm::DuplicateEffect => self.duplicate_effect(state, acts),
            Harm::LostWork => self.lost_work(state, end),
            Harm::StaleCache => self.stale_cache(end),
            Harm::StuckLock => self.deadlock(state, end),
            Harm::StaleOverwrite => None,
        };
        found.unwrap_or_else(|| Finding {
            words: "has a wrong result",
            severity: Severity::Internal,
            possibility: harm.violation().to_owned(),
            conclusion: NO_ORDER.to_owned(),
            things: acts
                .iter()
                .flat_map(|act| {
                    [
                        self.targets(act.member, act.step),
                        act.reads.keys().cloned().collect(),
                    ]
                    .concat()
                })
                .collect(),
            event: end,
            last_event: None,
            last_lines: Vec::new(),
        })
    }

    /// The rows that differ from the most similar serial order.
    fn wrong_rows(&self, state: &State) -> Vec<Thing> {
        let (slots, rows) = (self.team.differences(state), &self.team.program.rows);
        let of_member = |member: &Member| {
            let wrong =
                (0..rows.len()).filter(|row| slots.contains(&self.team.slot(*member, *row)));
            Vec::from_iter(wrong.map(|row| self.row(*member, &rows[row].name)))
        };
        let mut wrong = Vec::from_iter(self.team.members.iter().flat_map(of_member));
        wrong.sort();
        wrong.dedup();
        wrong
    }

    /// The first act for which `rows` returns a row, together with that row. A row that is wrong in the outcome is preferred.
    fn first_with<'h>(
        &self,
        state: &State,
        acts: &'h [Act<'a>],
        rows: fn(&Act<'_>) -> Rows,
    ) -> Option<(&'h Act<'a>, Thing)> {
        let wrong = self.wrong_rows(state);
        let all = acts
            .iter()
            .flat_map(|act| self.rows(act.member, rows(act)).map(move |row| (act, row)));
        all.min_by_key(|(_, row)| !wrong.contains(row))
    }

    fn lost_update(&self, state: &State, acts: &[Act<'a>]) -> Option<Finding> {
        let (last, row) = self.first_with(state, acts, |act| act.effects.lost)?;
        let other = previous_change(acts, last, &row)?;
        let whose = if last.worker == other.worker {
            "its own earlier".to_owned()
        } else {
            worker(other.worker) + "'s"
        };
        Some(Finding {
            words: "loses an update",
            severity: Severity::Internal,
            possibility: format!("an update of {row} can be lost", row = row.quoted()),
            conclusion: format!(
                "{} has not seen {whose} update of {row}, which is lost.",
                worker(last.worker),
                row = row.quoted()
            ),
            things: vec![row],
            event: last.event,
            last_event: None,
            last_lines: Vec::new(),
        })
    }

    /// Describes a blind write, which is a write without a read of its row, that has replaced a newer write.
    fn overwrite(&self, harm: Harm, acts: &[Act<'a>]) -> Option<Finding> {
        let (last, earlier) = acts.split_last()?;
        let row = self.rows(last.member, last.effects.overwritten).next()?;
        let other = earlier
            .iter()
            .rfind(|act| act.made.contains_key(&row) && act.step.has(Operation::is_write))?;
        let (writer, mut things) = (worker(other.worker), vec![row.clone()]);
        let (words, possibility, conclusion) = if harm == Harm::StaleOverwrite {
            let keys = self
                .team
                .job(last.member)
                .source
                .operations()
                .filter_map(Operation::locked_key);
            things.extend(keys.map(|key| self.lock(self.state(), last.member, key).0));
            let conclusion = format!(
                "That write replaces a value that {writer} wrote after a later acquisition of the \
                 lock."
            );
            (
                "overwrites newer data",
                format!("an earlier holder can overwrite {row}", row = row.quoted()),
                conclusion,
            )
        } else {
            let (source, _) = last
                .reads
                .iter()
                .find(|(source, own)| other.reads.get(*source) > Some(own))?;
            things.push(source.clone());
            let conclusion = format!(
                "That write replaces a value that {writer} wrote after a more recent read of \
                 {source}.",
                source = source.quoted()
            );
            (
                "acts on old data",
                format!(
                    "`{}` can act on an old value of {source}",
                    last.step,
                    source = source.quoted()
                ),
                conclusion,
            )
        };
        Some(Finding {
            words,
            possibility,
            severity: Severity::Internal,
            conclusion,
            things,
            event: last.event,
            last_event: None,
            last_lines: Vec::new(),
        })
    }

    /// Describes the steps that have acted on a stale or intermediate value, with at most one step for each worker and kind of read.
    ///
    /// In a *miss*, the read does not include a change by another unit of work. An *early* read has seen a change by another attempt
    /// whose work may not have been complete.
    fn stale_decision(&self, acts: &[Act<'a>]) -> Option<Finding> {
        // Finds at most one triple for each worker: its act, the row that it has read, and the other act that has changed the row.
        // `is_cause` gets the act, the version that it has read, the other act, and the version that the other act has made.
        let pairs = |is_cause: &dyn Fn(&Act<'_>, usize, &Act<'_>, usize) -> bool| {
            let mut found = Vec::<(&Act<'a>, &Thing, &Act<'a>)>::new();
            for act in acts.iter().filter(|act| !act.effects.is_repeated_call) {
                let cause = act.reads.iter().find_map(|(row, read)| {
                    let changes = |other: &&Act<'_>| {
                        other
                            .made
                            .get(row)
                            .is_some_and(|made| is_cause(act, *read, other, *made))
                    };
                    Some((act, row, acts.iter().find(changes)?))
                });
                // A worker's first such step is the most informative, unless it is not a call and only a later step follows the change.
                let is_after = |(act, _, other): &(&Act<'_>, _, &Act<'_>)| other.event < act.event;
                match (
                    cause,
                    found.iter_mut().find(|known| known.0.worker == act.worker),
                ) {
                    (Some(cause), Some(known))
                        if is_after(&cause)
                            && !is_after(known)
                            && !known.0.step.has(Operation::is_call) =>
                    {
                        *known = cause;
                    }
                    (Some(cause), None) => found.push(cause),
                    _ => {}
                }
            }
            found.sort_by_key(|(act, ..)| act.event);
            found
        };
        let misses = pairs(&|act, read, other, made| other.member != act.member && made > read);
        let early = pairs(&|act, read, other, made| {
            made == read && (other.worker, other.attempt) != (act.worker, act.attempt)
        });
        let sentence = |(act, row, other): &(&Act<'_>, &Thing, &Act<'_>), is_miss: bool| {
            let (own, theirs) = (worker(act.worker), worker(other.worker));
            if is_miss {
                format!(
                    "{own} has acted on a value of {row} that does not include {theirs}'s change",
                    row = row.quoted()
                )
            } else if act.member == other.member {
                format!(
                    "{own} has acted on what an earlier attempt at the same work had done to {row}",
                    row = row.quoted()
                )
            } else {
                format!(
                    "{own} has acted on {theirs}'s change of {row}",
                    row = row.quoted()
                )
            }
        };
        // Two workers that miss each other's changes are a complete explanation.
        let early = &early[..if misses.len() > 1 { 0 } else { early.len() }];
        // The flag beside each triple is true for a miss, and false for an early read.
        let mut causes = Vec::from_iter(
            misses
                .iter()
                .map(|cause| (cause, true))
                .chain(early.iter().map(|cause| (cause, false))),
        );
        causes.sort_by_key(|((act, ..), _)| act.event);
        let ((last, row, _), is_miss) = causes.last()?;
        let things = causes.iter().flat_map(|((act, row, _), _)| {
            [self.targets(act.member, act.step), vec![(*row).clone()]].concat()
        });
        let (words, value) = if *is_miss {
            ("acts on old data", "an old")
        } else {
            ("acts on partial work", "an intermediate")
        };
        Some(Finding {
            words,
            severity: Severity::of_wrong(last.step),
            possibility: format!(
                "`{}` can act on {value} value of {row}",
                last.step,
                row = row.quoted()
            ),
            conclusion: format!(
                "{}. {NO_ORDER}",
                Vec::from_iter(
                    causes
                        .iter()
                        .map(|(cause, is_miss)| sentence(cause, *is_miss))
                )
                .join(", and ")
            ),
            things: things.collect(),
            event: last.event,
            last_event: causes
                .iter()
                .map(|((act, _, other), _)| act.event.max(other.event))
                .max(),
            last_lines: Vec::new(),
        })
    }

    fn interleaved_writes(&self, state: &State, acts: &[Act<'a>]) -> Option<Finding> {
        let wrong = self.wrong_rows(state);
        let last_change = |row: &Thing| acts.iter().rfind(|act| act.made.contains_key(row));
        let changed = || acts.iter().flat_map(|act| act.made.keys());
        let is_mixed = |row: &&Thing| {
            wrong.contains(row) || changed().filter(|other| other == row).count() > 1
        };
        let mut things = Vec::from_iter(changed().filter(is_mixed).cloned());
        things.sort();
        things.dedup();
        let ending = |row: &Thing| {
            Some(format!(
                "the last change of {row} is {}'s",
                worker(last_change(row)?.worker),
                row = row.quoted()
            ))
        };
        let names = joined(things.iter().map(Thing::quoted).collect(), "and");
        let outcome = match &things[..] {
            [_] => format!("{names} contains a mix of these changes"),
            _ => joined(things.iter().filter_map(ending).collect(), "and"),
        };
        Some(Finding {
            words: "mixes the writes",
            severity: Severity::Internal,
            possibility: format!("the changes of {names} can be mixed"),
            conclusion: format!("In the end, {outcome}. {NO_ORDER}"),
            event: things
                .iter()
                .filter_map(last_change)
                .map(|act| act.event)
                .max()?,
            things,
            last_event: None,
            last_lines: Vec::new(),
        })
    }

    fn duplicate_effect(&self, state: &State, acts: &[Act<'a>]) -> Option<Finding> {
        let must_not_repeat = |operation: &Operation| {
            matches!(
                operation,
                Operation::Call {
                    with_key: false,
                    at_least_once: false,
                    ..
                }
            )
        };
        let call = acts
            .iter()
            .find(|act| act.effects.is_repeated_call && act.step.has(must_not_repeat));
        let repeat =
            call.or_else(|| Some(self.first_with(state, acts, |act| act.effects.repeated)?.0))?;
        Some(Finding {
            words: if call.is_some() {
                "sends twice"
            } else {
                "writes twice"
            },
            severity: call.map_or(Severity::Internal, |_| Severity::RepeatedCall),
            possibility: format!("`{}` can happen twice", repeat.step),
            conclusion: format!(
                "So `{}` happens twice for the same {}.",
                repeat.step,
                self.team.job(repeat.member).trigger.unit()
            ),
            things: [
                self.targets(repeat.member, repeat.step),
                vec![self.record(repeat.member)],
            ]
            .concat(),
            event: repeat.event,
            last_event: None,
            last_lines: Vec::new(),
        })
    }

    fn lost_work(&self, state: &State, end: usize) -> Option<Finding> {
        let member = self
            .team
            .dropped_message(state)
            .or_else(|| self.team.unfinished(state))?;
        let (job, reached) = (self.team.job(member), state.units[member.unit].reached);
        let (done, rest) = job.source.steps.split_at(reached);
        let step = rest
            .iter()
            .find(|step| step.has(|operation| operation.is_effect() && !operation.may_be_lost()))?;
        let has_succeeded = state
            .workers
            .iter()
            .any(|worker| worker.member == member && !worker.has_failed);
        let reason = match job.trigger {
            _ if has_succeeded => "The work counts as done",
            Trigger::Request => "The request is not repeated",
            _ => "The failed run is not repeated",
        };
        let mut line = Line::new(
            names::owner(self.team, member),
            LineKind::Plain,
            format!("never: {step}"),
        );
        for thing in self.targets(member, step) {
            line.put(thing, "nothing");
        }
        let touched = done
            .iter()
            .chain([step])
            .flat_map(|step| self.targets(member, step));
        let read = job
            .source
            .operations()
            .flat_map(Operation::pending_rows)
            .map(|name| self.row(member, name));
        Some(Finding {
            words: if step.has(Operation::is_call) {
                "is never sent"
            } else if reached == 0 {
                "is never written"
            } else {
                "is half done"
            },
            severity: Severity::of_wrong(step),
            possibility: format!("`{step}` may never happen"),
            conclusion: format!("{reason}, so `{step}` never happens."),
            things: touched.chain(read).chain([self.record(member)]).collect(),
            event: end,
            last_event: None,
            last_lines: vec![line],
        })
    }

    fn stale_cache(&self, end: usize) -> Option<Finding> {
        // Replay only up to the violation, to get the cache and the row versions of that moment.
        let mut history = History::new(self.execution);
        let lines = Vec::from_iter((0..=end).map(|_| history.follow()));
        let (row, copied) = history
            .cache
            .iter()
            .find(|(row, copied)| **copied < history.version(row))?;
        let fill = lines
            .iter()
            .rposition(|line| line.cells.iter().any(|(thing, _)| *thing == Thing::Cache));
        let change = history
            .acts
            .iter()
            .find(|act| act.made.get(row) > Some(copied));
        Some(Finding {
            words: "leaves a stale entry",
            severity: Severity::Internal,
            possibility: format!(
                "the cache can keep an old value of {row}",
                row = row.quoted()
            ),
            conclusion: format!(
                "The cache keeps the old version v{copied} of {row}, although the current version \
                 is v{}.",
                history.version(row),
                row = row.quoted()
            ),
            things: vec![row.clone(), Thing::Cache],
            event: fill.max(change.map(|act| act.event))?,
            last_event: None,
            last_lines: Vec::new(),
        })
    }

    fn deadlock(&self, state: &State, end: usize) -> Option<Finding> {
        let (mut phrases, mut things, mut waits) = (Vec::new(), Vec::new(), Vec::new());
        for (index, own) in state.workers.iter().enumerate() {
            let Some(attempt) = own.attempt else {
                continue;
            };
            let job = self.team.job(own.member);
            let (key, _) = self.lock(
                state,
                own.member,
                job.source.steps.get(attempt.step)?.locked_key()?,
            );
            let holder =
                self.team
                    .holder(state, own.member, job.steps[attempt.step].locked_key())?;
            waits.push(Line::waiting(index, &key));
            phrases.push(format!(
                "{} waits for {} to release {}",
                worker(index),
                worker(holder),
                lock_phrase(&key)
            ));
            things.push(key);
        }
        Some(Finding {
            words: "deadlocks",
            severity: Severity::Internal,
            possibility: "the workers can deadlock".to_owned(),
            conclusion: format!("{}. This is a deadlock.", phrases.join(", and ")),
            things,
            event: end,
            last_event: None,
            last_lines: waits,
        })
    }
}

/// The last change of the row before this act.
fn previous_change<'h, 'a>(acts: &'h [Act<'a>], act: &Act<'_>, row: &Thing) -> Option<&'h Act<'a>> {
    acts.iter()
        .rfind(|other| other.event < act.event && other.made.contains_key(row))
}
