//! [`Follower`]: executes corrected jobs along the schedule of a counterexample.
//!
//! An edit moves, joins and adds steps. So for each step of the original, its worker runs on to the step with the same subject.
//!
//! The *schedule* is the order of the steps and faults. The *original* is the counterexample, and the *rerun* is the execution of the
//! jobs with the fix. Two steps have the same *subject* if they have operations that act in the same way on the same lock, row,
//! receiver, deduplication record or cache.

use std::ops::Range;

use fencepost_job::{Action, Answer, Execution};
use fencepost_job_line::program::Program;
use fencepost_job_line::{Fault, Operation, Step};

use crate::names;

/// What has become of one event of the original.
pub(crate) struct Counterpart {
    /// The events that the worker has executed in the rerun for the original event. The last of them stands for the original event,
    /// unless the worker waits.
    pub events: Range<usize>,
    pub fate: Fate,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Fate {
    /// The step is executed, skipped or refused as in the original.
    Same,
    /// The step is skipped or refused in only one of the executions.
    Changed,
    /// The worker waits for a lock before it gets to the step.
    Waits,
    /// The job with this index, which the fix has added, makes the call.
    Moved(usize),
    /// The worker has no such step left, or the fault cannot happen.
    Missing,
}

impl Fate {
    /// Whether the rest of the schedule no longer fits the execution.
    pub(crate) fn ends_schedule(self) -> bool {
        matches!(self, Fate::Changed | Fate::Waits)
    }
}

pub(crate) struct Follower<'a> {
    pub original: &'a Execution,
    pub rerun: Execution,
}

impl Follower<'_> {
    /// Follows the schedule as far as it fits, and then continues without faults until all workers have ended.
    pub(crate) fn follow_all(&mut self) -> Vec<Counterpart> {
        let mut counterparts = Vec::new();
        for index in 0..self.original.events.len() {
            let (start, fate) = (self.rerun.events.len(), self.follow(index));
            let events = start..self.rerun.events.len();
            counterparts.push(Counterpart { events, fate });
            if fate.ends_schedule() {
                break;
            }
        }
        self.rerun.finish();
        counterparts
    }

    fn follow(&mut self, index: usize) -> Fate {
        let (event, team) = (&self.original.events[index], &self.original.team);
        let (worker, expected) = (event.action.worker(), event.effects.answer);
        let key = |index: usize| {
            let mut keys = self.rerun.team.program.keys.iter();
            keys.position(|own| *own == team.program.keys[index])
        };
        let action = match event.action {
            Action::Step(_) | Action::ReadOld(..) | Action::Delay(_) | Action::TimeOut(_) => {
                let step = names::step(team, &self.original.states[index], event.action);
                return self.follow_step(event.action, step, expected);
            }
            Action::LoseLock(_, index) => key(index).map(|own| Action::LoseLock(worker, own)),
            Action::Expire(_, index) => key(index).map(|own| Action::Expire(worker, own)),
            other => Some(other),
        };
        let answer = action.and_then(|action| self.take(action));
        answer.map_or(Fate::Missing, |answer| compared(answer, expected))
    }

    /// Runs the worker on to its counterpart of `step`. If `step` is `None`, the worker of the original has ended.
    fn follow_step(&mut self, action: Action, step: Option<&Step>, expected: Answer) -> Fate {
        let (worker, team) = (action.worker(), self.rerun.team.clone());
        let own = self.rerun.state().workers.get(worker);
        let Some((member, attempt)) = own.and_then(|own| Some((own.member, own.attempt?))) else {
            return Fate::Missing;
        };
        let (steps, next) = (&team.job(member).source.steps, attempt.step);
        let target = step.map_or(Some(steps.len()), |step| {
            (next..steps.len()).find(|own| has_same_subject(&steps[*own], step))
        });
        let Some(target) = target else {
            // The attempt must still fail here, or its retry would not follow.
            if action.fault().is_some() {
                self.take(Action::LoseAnswer(worker));
            }
            let sender =
                step.and_then(|step| sender(&self.original.team.program, &team.program, step));
            return sender.map_or(Fate::Missing, Fate::Moved);
        };
        for _ in next..target {
            match self.take(Action::Step(worker)) {
                Some(Answer::Executed) => {}
                Some(answer) => return compared(answer, expected),
                None => return Fate::Waits,
            }
        }
        // A read from the primary has no old value to return.
        let answer = self
            .take(action)
            .or_else(|| self.take(Action::Step(worker)));
        answer.map_or(Fate::Waits, |answer| compared(answer, expected))
    }

    /// Executes the action in the rerun. Returns `None` if the action is not enabled.
    fn take(&mut self, action: Action) -> Option<Answer> {
        let is_enabled = self.rerun.enabled(&Fault::ALL).contains(&action);
        is_enabled.then(|| self.rerun.push(action))?;
        Some(self.rerun.events.last()?.effects.answer)
    }
}

fn compared(answer: Answer, expected: Answer) -> Fate {
    if answer == expected {
        Fate::Same
    } else {
        Fate::Changed
    }
}

/// The index of a job that only the fix has, and that makes the call of this step.
pub(crate) fn sender(original: &Program, fixed: &Program, step: &Step) -> Option<usize> {
    let makes_call = |job: &usize| {
        let mut steps = fixed.jobs[*job].source.steps.iter();
        step.has(Operation::is_call) && steps.any(|own| has_same_subject(own, step))
    };
    (original.jobs.len()..fixed.jobs.len()).find(makes_call)
}

fn has_same_subject(one: &Step, other: &Step) -> bool {
    let overlap = |rows: &[String], others: &[String]| rows.iter().any(|row| others.contains(row));
    let are_alike = |one: &Operation, other: &Operation| match (one, other) {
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
                || one.fills_cache() && other.fills_cache()
                || overlap(one.read_rows(), other.read_rows())
                || overlap(one.changed_rows(), other.changed_rows())
        }
    };
    one.has(|own| other.has(|theirs| are_alike(own, theirs)))
}
