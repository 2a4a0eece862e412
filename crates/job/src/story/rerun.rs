//! Runs the schedule of a counterexample with corrected jobs, and finds where it turns out differently.
//!
//! An edit moves, joins and adds steps. So for each step of the original, its worker runs on to the step with the same subject.

use super::Transition;
use super::history::History;
use crate::job::Step;
use crate::model::Translation;
use crate::model::event::{Event, Outcome};
use crate::operation::Operation;

/// Executes the first enabled transition that passes a test, and returns its name and binders.
pub type Executor<'a> =
    dyn FnMut(&dyn Fn(&Transition<'_>) -> bool) -> Option<(String, Vec<u8>)> + 'a;

/// What has become of one step of the original.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Counterpart {
    /// It has this position in the new path.
    Same(usize),
    /// The step at this position is skipped or refused in only one of the paths.
    Changed(usize),
    /// The worker has no such step left.
    Moved,
    Impossible,
}

struct Rerun<'a, 'b> {
    fixed: &'a Translation,
    history: History<'a>,
    length: usize,
    execute: &'a mut Executor<'b>,
}

fn has_same_subject(one: &Operation, other: &Operation) -> bool {
    let overlap = |rows: &[String], others: &[String]| rows.iter().any(|row| others.contains(row));
    match (one, other) {
        (Operation::Lock { key, .. }, Operation::Lock { key: other, .. })
        | (Operation::Unlock { key, .. }, Operation::Unlock { key: other, .. })
        | (
            Operation::Call { receiver: key, .. },
            Operation::Call {
                receiver: other, ..
            },
        ) => key == other,
        _ => {
            one == other
                || one.sets_record() && other.sets_record()
                || overlap(one.read_rows(), other.read_rows())
                || overlap(one.changed_rows(), other.changed_rows())
        }
    }
}

impl Translation {
    /// Follows a `path` of the `original` as far as these jobs can. Returns what has become of each of its steps.
    pub fn rerun(
        &self,
        original: &Translation,
        path: &[Transition<'_>],
        execute: &mut Executor<'_>,
    ) -> Vec<Counterpart> {
        let mut before = History::new(&original.design);
        let mut rerun = Rerun {
            fixed: self,
            history: History::new(&self.design),
            length: 0,
            execute,
        };
        let follow = |Transition { name, binders }: &Transition<'_>| {
            let event = &original.events[*name];
            let counterpart = rerun.follow(event, binders, &before);
            before.follow(event, binders);
            counterpart.unwrap_or(Counterpart::Impossible)
        };
        path.iter().map(follow).collect()
    }
}

impl Rerun<'_, '_> {
    /// `None` if the event cannot happen. `before` is the original up to it.
    fn follow(
        &mut self,
        event: &Event,
        binders: &[u8],
        before: &History<'_>,
    ) -> Option<Counterpart> {
        let attempt = binders.first().copied().map_or(0, usize::from);
        let worker = attempt % before.design.workers;
        match event {
            Event::Step {
                job, step, outcome, ..
            } => {
                let is_old = binders[1..].contains(&1);
                let own = if attempt == worker {
                    let Some(target) = self.find(worker, &before.design.jobs[*job].steps[*step])
                    else {
                        return Some(Counterpart::Moved);
                    };
                    self.run_to(worker, target + 1, is_old)??
                } else {
                    self.step(self.fixed.design.workers + worker, is_old)?
                };
                let counterpart = if own == *outcome {
                    Counterpart::Same
                } else {
                    Counterpart::Changed
                };
                return Some(counterpart(self.length - 1));
            }
            Event::LateRequest => {
                let own = &before.workers[worker];
                let target = self.find(worker, &own.job.steps[own.step])?;
                self.run_to(worker, target, false)?;
            }
            Event::Finish => {
                let steps = self.history.workers.get(worker)?.job.steps.len();
                self.run_to(worker, steps, false)?;
            }
            _ => {}
        }
        self.take(&|other, own| other == event && own.first() == binders.first())?;
        Some(Counterpart::Same(self.length - 1))
    }

    /// The first step with that subject which the worker has yet to take.
    fn find(&self, worker: usize, original: &Step) -> Option<usize> {
        let attempt = self.history.workers.get(worker)?;
        let fits = |step: &Step| step.has(|own| original.has(|other| has_same_subject(own, other)));
        (attempt.step..attempt.job.steps.len()).find(|step| fits(&attempt.job.steps[*step]))
    }

    /// Takes the steps before `end`, until one is skipped or refused. Returns the outcome of the last, if there is one.
    #[expect(
        clippy::option_option,
        reason = "the outer one says whether the worker can run"
    )]
    fn run_to(&mut self, worker: usize, end: usize, is_old: bool) -> Option<Option<Outcome>> {
        let mut last = None;
        while last.is_none_or(|outcome| outcome == Outcome::Executed) {
            let attempt = self.history.workers.get(worker)?;
            if attempt.step >= end || attempt.has_skipped {
                break;
            }
            last = Some(self.step(worker, is_old)?);
        }
        Some(last)
    }

    /// Takes the next step of an attempt. It gets an old value from a replica if it can, and `is_old`.
    fn step(&mut self, attempt: usize, is_old: bool) -> Option<Outcome> {
        let event = [is_old, false].into_iter().find_map(|is_old| {
            self.take(&|event, binders| {
                matches!(event, Event::Step { .. })
                    && usize::from(binders[0]) == attempt
                    && binders[1..].contains(&1) == is_old
            })
        });
        match event? {
            Event::Step { outcome, .. } => Some(outcome),
            _ => None,
        }
    }

    fn take(&mut self, is_wanted: &dyn Fn(&Event, &[u8]) -> bool) -> Option<Event> {
        let events = &self.fixed.events;
        let (name, binders) = (self.execute)(&|transition| {
            events
                .get(transition.name)
                .is_some_and(|event| is_wanted(event, transition.binders))
        })?;
        self.history.follow(&events[&name], &binders);
        self.length += 1;
        Some(events[&name].clone())
    }
}
