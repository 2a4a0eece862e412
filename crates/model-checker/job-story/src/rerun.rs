//! [`Rerun`]: runs the corrected jobs along the schedule of a counterexample, and finds the steps that turn out differently.
//!
//! A report uses this to show why a fix works. The *original* is the execution that violates a property, and its *story* is its
//! timeline and cause. The *rerun* lets the same workers take their steps in the same order, but with the fixed jobs. The
//! *counterpart* of an original event is the range of events that stand for it in the rerun, and its *fate* says what has become of
//! the event. A *row* here is a row of the rerun's table. A *thing* is anything that a step can touch, such as a lock or a receiver.

use std::collections::BTreeSet;
use std::sync::Arc;

use fencepost_document::wording::counted;
use fencepost_job::{Action, Execution, Member, State, Team};
use fencepost_job_line::program::{Program, members};
use fencepost_job_line::{Harm, Job};

use crate::finding::Severity;
use crate::follower::{Counterpart, Fate, Follower, sender};
use crate::history::{Act, History};
use crate::line::{Line, LineKind, Thing, lock_phrase};
use crate::names;
use crate::playback::Playback;
use crate::story::Story;

#[derive(Clone, Debug)]
pub struct Rerun {
    /// The description of the first step, which starts the workers.
    pub start: String,
    /// The other steps. They go on without faults until all work is done.
    pub rows: Vec<RerunRow>,
    /// The names of the things that the rows touch.
    pub things: Vec<String>,
    /// The numbers of the original's steps that turn out differently. The last of them prevents the violation.
    pub differences: Vec<usize>,
    /// What the last of these steps has become, as whole sentences.
    pub sentence: String,
}

#[derive(Clone, Debug)]
pub struct RerunRow {
    /// The number of the original's step that it stands for. A step that only the rerun has is not numbered.
    pub number: Option<usize>,
    pub line: Line,
}

/// One event of the original beside its counterpart.
struct Pair<'a> {
    number: usize,
    before: &'a Line,
    /// What stands for it in the rerun.
    after: Option<Line>,
    /// The rest of a sentence that begins with the step.
    clause: String,
    fate: Fate,
    /// Whether it has another result, and not just other words.
    has_other_outcome: bool,
    /// Whether the original event matters for the violation.
    is_relevant: bool,
}

struct Comparison<'a> {
    original: &'a Execution,
    story: &'a Story,
    history: History<'a>,
    /// The line of each event of the rerun.
    lines: &'a [Line],
}

impl Rerun {
    /// Reruns `original`, whose story is `story`, with the fixed jobs. Returns `None` if no step turns out differently.
    pub fn of(original: &Execution, story: &Story, fixed: &[Job]) -> Option<Rerun> {
        let team = Team::new(&Arc::new(Program::of(fixed)), &original.team.members)?;
        let mut follower = Follower {
            original,
            rerun: Execution::new(&Arc::new(team)),
        };
        let counterparts = follower.follow_all();
        let (playback, history) = Playback::with_history(&follower.rerun);
        let comparison = Comparison {
            original,
            story,
            history,
            lines: &playback.lines[playback.starts..],
        };
        let pairs = counterparts.iter().enumerate();
        let pairs = Vec::from_iter(pairs.map(|(index, own)| comparison.pair(index, own)));
        let decisive = decisive(&pairs)?;
        let differs = |pair: &&Pair<'_>| pair.has_other_outcome && pair.number < decisive.number;
        let earlier = Vec::from_iter(pairs.iter().filter(differs));

        let rows = comparison.rows(&counterparts, &pairs);
        let cells = rows.iter().flat_map(|row| &row.line.cells);
        let things = BTreeSet::from_iter(cells.map(|(thing, _)| thing));
        let mut sentence = format!("With the fix, {}.", decisive.description());
        if let Some(first) = earlier.first() {
            sentence += &format!(
                " The first difference comes earlier: {}.",
                first.description()
            );
        }
        sentence.extend(accepted_calls(story, &rows));
        Some(Rerun {
            start: playback.labels().swap_remove(0),
            things: things.into_iter().map(Thing::to_string).collect(),
            differences: earlier
                .into_iter()
                .chain([decisive])
                .map(|pair| pair.number)
                .collect(),
            rows,
            sentence,
        })
    }
}

/// The step that prevents the violation: the first step that matters for the violation and has another outcome.
///
/// If there is no such step, the fix has only added something, such as an outbox. The step that shows the addition is then chosen.
fn decisive<'p, 'a>(pairs: &'p [Pair<'a>]) -> Option<&'p Pair<'a>> {
    let prevents =
        |pair: &&Pair<'_>| pair.has_other_outcome && pair.is_relevant || pair.fate.ends_schedule();
    let reworded = pairs.iter().filter_map(|pair| {
        let after = pair.after.as_ref()?;
        let adds_nothing = after.cells.len() <= pair.before.cells.len();
        // The lowest rank wins: prefer a step that matters, then a step that touches more than before, then any step but a `lock`.
        let rank = (
            !pair.is_relevant,
            adds_nothing,
            after.kind == LineKind::Lock,
        );
        (after.text != pair.before.text).then_some((rank, pair))
    });
    let best = reworded.min_by_key(|(rank, _)| *rank).map(|(_, pair)| pair);
    let other = pairs.iter().find(|pair| pair.has_other_outcome);
    pairs.iter().find(prevents).or(best).or(other)
}

/// A sentence such as " In the end, `pay` has accepted 1 call.", if the violation is that a call is repeated or never made.
fn accepted_calls(story: &Story, rows: &[RerunRow]) -> Option<String> {
    let last = story.last_lines().first();
    let receiver = last
        .unwrap_or(&story.playback.lines[story.damage])
        .receiver()?;
    let is_accepted =
        |row: &&RerunRow| row.line.receiver() == Some(receiver) && !row.line.is_ignored_call();
    let calls = counted(rows.iter().filter(is_accepted).count(), "call");
    (story.finding.severity == Severity::RepeatedCall || story.harm == Harm::LostWork)
        .then(|| format!(" In the end, {} has accepted {calls}.", receiver.quoted()))
}

impl Pair<'_> {
    fn description(&self) -> String {
        let (worker, text) = (names::worker(self.before.worker), &self.before.text);
        format!("step {} (`{worker}: {text}`) {}", self.number, self.clause)
    }
}

impl<'a> Comparison<'a> {
    /// Compares the original's event at `index` with its counterpart.
    fn pair(&self, index: usize, Counterpart { events, fate }: &Counterpart) -> Pair<'a> {
        let position = self.story.playback.starts + index;
        let (before, rerun) = (&self.story.playback.lines[position], self.history.execution);
        let (worker, state) = (before.worker, &rerun.states[events.end]);
        let (after, clause, has_other_outcome) = match *fate {
            Fate::Missing => (None, String::new(), false),
            Fate::Moved(job) => {
                let text = format!("leaves {} to job {}", self.step_of(index), job + 1);
                let clause = format!(
                    "is left out, because job {} makes the call after the commit",
                    job + 1
                );
                (Some(Line::new(worker, LineKind::Plain, text)), clause, true)
            }
            Fate::Waits => {
                let member = state.workers[worker].member;
                let step = names::step(&rerun.team, state, Action::Step(worker));
                let name = step.and_then(|step| step.locked_key()).unwrap_or_default();
                let (key, held) = self.history.lock(state, member, name);
                let clause = format!("has to wait for {} ({held})", lock_phrase(&key));
                (Some(Line::waiting(worker, &key)), clause, true)
            }
            Fate::Same | Fate::Changed => {
                let after = &self.lines[events.end - 1];
                let is_on_the_way =
                    |act: &&Act<'_>| (events.start..events.end - 1).contains(&act.event);
                // If the worker has to make another change or call before it gets to this step, the fix has changed their order.
                let overtaken = self.history.acts.iter().rfind(is_on_the_way);
                let order = overtaken.map(|act| format!(", and comes after `{}`", act.step));
                let is_retried = |state: &State| state.workers[worker].attempt.is_some();
                let differs = *fate == Fate::Changed
                    || order.is_some()
                    || has_other_value(before, after)
                    || is_retried(state) != is_retried(&self.original.states[index + 1]);
                let clause = format!("becomes `{}`{}", after.label(), order.unwrap_or_default());
                (Some(after.clone()), clause, differs)
            }
        };
        Pair {
            // Steps are numbered from 1, and step 1 starts the workers.
            number: index + 2,
            before,
            after,
            clause,
            fate: *fate,
            has_other_outcome,
            is_relevant: self.story.is_relevant[position],
        }
    }

    fn step_of(&self, event: usize) -> String {
        let (team, state) = (&self.original.team, &self.original.states[event]);
        let step = names::step(team, state, self.original.events[event].action);
        step.map(ToString::to_string).unwrap_or_default()
    }

    fn rows(&self, counterparts: &[Counterpart], pairs: &[Pair<'_>]) -> Vec<RerunRow> {
        let added = |line: &Line| RerunRow {
            number: None,
            line: line.clone(),
        };
        let (mut rows, mut end) = (Vec::new(), 0);
        for (counterpart, pair) in counterparts.iter().zip(pairs) {
            end = counterpart.events.end;
            let has_own_event = matches!(pair.fate, Fate::Same | Fate::Changed);
            let further = counterpart.events.start..end - usize::from(has_own_event);
            rows.extend(self.lines[further].iter().map(added));
            let number = Some(pair.number);
            rows.extend(pair.after.clone().map(|line| RerunRow { number, line }));
        }
        rows.extend(self.lines[end..].iter().map(added));
        rows.extend(self.outbox_calls().iter().map(added));
        rows
    }

    /// The lines for the job that sends the calls of an outbox, if the fix has added an outbox.
    ///
    /// That job is not among the counterexample's workers. It runs at the end, once for each row of the outbox.
    fn outbox_calls(&self) -> Vec<Line> {
        let (old, new) = (&self.original.team.program, &self.history.team.program);
        let worker = self.history.state().workers.len();
        let is_new = |row: &usize| old.rows.iter().all(|own| own.name != new.rows[*row].name);
        let of_act = |act: &Act<'_>| {
            let outbox = &new.rows[members(act.effects.changed).find(is_new)?].name;
            let mut steps = old.jobs.get(act.member.job)?.source.steps.iter();
            let job = steps.find_map(|step| sender(old, new, step))?;
            let team = Team::new(new, &[Member { job, unit: 0 }])?;
            let mut execution = Execution::new(&Arc::new(team));
            execution.finish();
            let owner = names::worker(act.worker);
            let text = format!(
                "{}{} for {owner}'s row in {outbox}",
                names::STARTS_JOB,
                job + 1
            );
            let calls = Playback::of(&execution).lines.into_iter();
            let calls = calls.filter(|line| line.receiver().is_some());
            let start = Line::new(worker, LineKind::Plain, text);
            Some(
                [start]
                    .into_iter()
                    .chain(calls.map(move |line| Line { worker, ..line })),
            )
        };
        self.history
            .acts
            .iter()
            .filter_map(of_act)
            .flatten()
            .collect()
    }
}

/// Whether a row, a receiver or the cache that both lines touch has different values in them.
fn has_other_value(before: &Line, after: &Line) -> bool {
    before.cells.iter().any(|(thing, value)| {
        let differs = |(other, own): &(Thing, String)| other == thing && own != value;
        !matches!(thing, Thing::Lock(_) | Thing::Record(_)) && after.cells.iter().any(differs)
    })
}
