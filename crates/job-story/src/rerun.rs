//! [`Rerun`]: the schedule of a counterexample with corrected jobs, and the step at which it turns out differently.
//!
//! An edit moves, joins and adds steps. So for each step of the original, its worker runs on to the step with the same subject.

use std::sync::Arc;

use fencepost_job::{Action, Answer, Execution, Team};
use fencepost_job_line::program::Program;
use fencepost_job_line::{Fault, Job, Operation, Step};

use crate::names;
use crate::playback::Playback;
use crate::story::Story;

#[derive(Clone, Debug)]
pub struct Rerun {
    /// After the difference, it continues without faults.
    pub playback: Playback,
    /// The index of the line of the original that turns out differently.
    pub original_line: usize,
    /// The index of its counterpart, unless it cannot happen.
    pub line: Option<usize>,
    pub sentence: String,
}

/// What has become of one event of the original.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Counterpart {
    /// It has this index in the new execution.
    Same(usize),
    /// The step with this index is skipped or refused in only one of the executions.
    Changed(usize),
    /// The worker has no such step left.
    Moved,
    Impossible,
}

impl Rerun {
    /// `story` is that of the `original`. Returns `None` if no step turns out differently.
    pub fn of(original: &Execution, story: &Story, fixed: &[Job]) -> Option<Rerun> {
        let team = Team::new(&Arc::new(Program::of(fixed)), &original.team.members)?;
        let (mut rerun, mut counterparts) = (Execution::new(&Arc::new(team)), Vec::new());
        let is_decisive = |counterpart: &Counterpart| {
            matches!(
                counterpart,
                Counterpart::Changed(_) | Counterpart::Impossible
            )
        };
        for index in 0..original.events.len() {
            counterparts
                .push(follow(&mut rerun, original, index).unwrap_or(Counterpart::Impossible));
            if is_decisive(&counterparts[index]) {
                break;
            }
        }
        rerun.finish();
        let (playback, starts) = (Playback::of(&rerun), story.playback.starts);
        let differs = |index: &usize| match counterparts.get(*index) {
            Some(Counterpart::Same(own)) => {
                playback.lines[starts + own].label() != story.playback.lines[starts + index].label()
            }
            other => other.is_some(),
        };
        let candidates = counterparts
            .iter()
            .position(is_decisive)
            .into_iter()
            .chain([story.damage - starts]);
        let index = candidates.chain(0..counterparts.len()).find(differs)?;
        let own = &story.playback.lines[starts + index];
        let (line, clause) = match counterparts[index] {
            Counterpart::Same(own) | Counterpart::Changed(own) => (
                Some(starts + own),
                format!("becomes `{}`", playback.lines[starts + own].label()),
            ),
            Counterpart::Moved => (None, "is no longer at that place of the job".to_owned()),
            Counterpart::Impossible => (None, "cannot happen at that point".to_owned()),
        };
        // The first step of a path starts the workers.
        let sentence = format!(
            "With the fix, step {} (`{}: {}`) {clause}.",
            index + 2,
            names::worker(own.worker),
            own.text
        );
        Some(Rerun {
            playback,
            original_line: starts + index,
            line,
            sentence,
        })
    }
}

/// Follows the event of the original with this index. `None` if it cannot happen.
fn follow(rerun: &mut Execution, original: &Execution, index: usize) -> Option<Counterpart> {
    let (event, worker) = (
        &original.events[index],
        original.events[index].action.worker(),
    );
    let mut action = event.action;
    if let Action::Step(_) | Action::ReadOld(..) | Action::Delay(_) | Action::TimeOut(_) = action {
        let own = rerun.state().workers.get(worker)?;
        let (steps, next) = (
            rerun.team.job(own.member).source.steps.clone(),
            own.attempt?.step,
        );
        let target = match names::step(&original.team, &original.states[index], action) {
            Some(step) => (next..steps.len()).find(|own| has_same_subject(&steps[*own], step)),
            None => Some(steps.len()),
        };
        let Some(target) = target else {
            return Some(Counterpart::Moved);
        };
        for _ in next..target {
            if take(rerun, Action::Step(worker))? != Answer::Executed {
                return Some(Counterpart::Changed(rerun.events.len() - 1));
            }
        }
        if matches!(action, Action::ReadOld(..)) && !rerun.enabled(&[]).contains(&action) {
            action = Action::Step(worker);
        }
    }
    let is_same = take(rerun, action)? == event.effects.answer;
    Some(if is_same {
        Counterpart::Same
    } else {
        Counterpart::Changed
    }(rerun.events.len() - 1))
}

fn take(execution: &mut Execution, action: Action) -> Option<Answer> {
    execution
        .enabled(&Fault::ALL)
        .contains(&action)
        .then(|| execution.push(action))?;
    Some(execution.events.last()?.effects.answer)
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
