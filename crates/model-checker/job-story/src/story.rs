//! [`Story`]: a counterexample, with the step that has done the damage and the steps that matter for it.
//!
//! The *playback* has one *line* of the timeline for each event of the execution. The *finding* describes the violation, and lists the
//! *things* (locks, rows and so on) that take part in it. A *harm* is a property of jobs, such as `lost-update`.

use fencepost_document::wording::listed;
use fencepost_job::Execution;
use fencepost_job_line::{Fault, Harm, Operation, Trigger};

use crate::finding::Finding;
use crate::line::{Line, LineKind, Thing};
use crate::names;
use crate::playback::Playback;

#[derive(Clone, Debug)]
pub struct Story {
    pub harm: Harm,
    pub finding: Finding,
    pub playback: Playback,
    /// The index of the line of the playback that has done the damage.
    pub damage: usize,
    pub faults: usize,
    /// The heading of each worker's column.
    pub workers: Vec<String>,
    /// Whether each line of the playback matters for the violation.
    pub(crate) is_relevant: Vec<bool>,
}

impl Story {
    /// `None` if the execution does not violate this property.
    pub fn of(execution: &Execution, harm: Harm) -> Option<Story> {
        let end = execution
            .events
            .iter()
            .position(|event| event.violated.contains(harm))?;
        let (playback, history) = Playback::with_history(execution);
        let (team, mut finding) = (&execution.team, history.finding(harm, end));
        for member in &team.members {
            // The lock of a `try lock` matters, because it decides whether a message or a scheduled run is attempted at all.
            let job = &team.job(*member).source;
            let tried = job
                .operations()
                .filter(|operation| operation.is_try() && job.trigger != Trigger::Request);
            finding.things.extend(
                tried
                    .filter_map(Operation::locked_key)
                    .map(|key| history.lock(execution.state(), *member, key).0),
            );
        }
        // A lock is there to make a second delivery harmless, so a redelivery does not explain a repeat.
        let explains = |fault: &Fault| *fault != Fault::Redelivery || harm != Harm::DuplicateEffect;
        let faults = execution.faults();
        let is_unexplained = !faults.iter().any(explains)
            && execution
                .events
                .iter()
                .all(|event| event.read_from.is_none());
        // If nothing else explains the violation, the reader needs to see what the lock has failed to cover.
        let shows_locks = is_unexplained && !matches!(harm, Harm::DuplicateEffect | Harm::LostWork);
        let damage = playback.starts + finding.event;
        let last = finding
            .last_event
            .map_or(damage, |event| damage.max(playback.starts + event));
        let is_relevant = |(index, line): (usize, &Line)| match line.kind {
            LineKind::Fault => true,
            _ if index == damage => line.kind != LineKind::Routine,
            _ if index > last => false,
            LineKind::Refused => true,
            LineKind::Lock | LineKind::Unlock if shows_locks => true,
            LineKind::Routine | LineKind::Unlock => false,
            _ => {
                line.cells.is_empty()
                    || line
                        .cells
                        .iter()
                        .any(|(thing, _)| finding.things.contains(thing))
            }
        };
        let is_relevant = Vec::from_iter(playback.lines.iter().enumerate().map(is_relevant));
        let heading = |(worker, job): (usize, &usize)| {
            let number = (team.program.jobs.len() > 1).then(|| format!(" (job {})", job + 1));
            names::worker(worker) + &number.unwrap_or_default()
        };
        let workers = playback.jobs.iter().enumerate().map(heading).collect();
        let mut story = Story {
            harm,
            finding,
            playback,
            damage,
            faults: faults.len(),
            workers,
            is_relevant,
        };
        if is_unexplained
            && harm != Harm::LostWork
            && team.program.jobs.iter().any(|job| job.source.takes_lock())
        {
            let remark = story.steps_outside_lock(execution);
            story.finding.conclusion.extend(remark);
        }
        Some(story)
    }

    /// A sentence about the relevant steps that no lock covers. A record that is stored too late counts although it has not happened.
    fn steps_outside_lock(&self, execution: &Execution) -> Option<String> {
        let relevant = self
            .relevant_lines()
            .filter_map(|line| line.outside_lock.clone());
        let job = &execution.team.program.jobs
            [self.playback.jobs[self.playback.lines[self.damage].worker]]
            .source;
        let records = job.steps.iter().enumerate().filter(|(index, step)| {
            self.harm == Harm::DuplicateEffect
                && step.has(Operation::sets_record)
                && job.held_keys(*index).is_empty()
        });
        let mut steps = Vec::new();
        for step in relevant.chain(records.map(|(_, step)| step.to_string())) {
            if !steps.contains(&step) {
                steps.push(step);
            }
        }
        let verb = if steps.len() == 1 { "is" } else { "are" };
        (!steps.is_empty()).then(|| format!(" {} {verb} outside the lock.", listed(&steps, "and")))
    }

    fn relevant_lines(&self) -> impl Iterator<Item = &Line> {
        self.playback
            .lines
            .iter()
            .zip(&self.is_relevant)
            .filter(|(_, is_relevant)| **is_relevant)
            .map(|(line, _)| line)
    }

    /// The lines that show what does not happen. They follow the line [`Story::damage`].
    pub fn last_lines(&self) -> &[Line] {
        &self.finding.last_lines
    }

    /// The lines of a timeline, and the number of them up to the mark of the violation.
    ///
    /// `shows_earlier` and `shows_later` add the steps before and after the damage that do not matter for it.
    /// A call that is made more than once is always shown, and the steps before it count as earlier steps.
    pub fn timeline(&self, shows_earlier: bool, shows_later: bool) -> (Vec<&Line>, usize) {
        let (mut lines, mut marked) = (Vec::new(), 0);
        // A column of a lock is confusing without the steps that take and release that lock.
        let has_column = |thing: &Thing| {
            self.relevant_lines()
                .any(|line| line.cells.iter().any(|(other, _)| other == thing))
        };
        let explains_column = |line: &Line| {
            line.cells
                .iter()
                .any(|(thing, _)| matches!(thing, Thing::Lock(_)) && has_column(thing))
        };
        let all = &self.playback.lines;
        let is_repeated_call = |line: &Line| {
            let has_same_receiver = |other: &&Line| other.receiver() == line.receiver();
            line.receiver().is_some() && all.iter().filter(has_same_receiver).count() > 1
        };
        let last_call = all.iter().rposition(is_repeated_call).unwrap_or(0);
        for (index, line) in all.iter().enumerate() {
            let is_wanted = if index <= self.damage.max(last_call) {
                shows_earlier || explains_column(line)
            } else {
                shows_later
            };
            if self.is_relevant[index]
                || is_repeated_call(line)
                || is_wanted && (line.kind != LineKind::Routine || !line.cells.is_empty())
            {
                lines.push(line);
            }
            if index == self.damage {
                lines.extend(self.last_lines());
                marked = lines.len();
            }
        }
        (lines, marked)
    }

    /// "a counterexample to lost-update: 1 fault".
    pub fn title(&self) -> String {
        format!(
            "a counterexample to {}: {}",
            self.harm.name(),
            names::faults(self.faults)
        )
    }

    /// The explanation of the counterexample: one sentence for each sequence of relevant steps of one worker, and then the violation.
    pub fn cause(&self) -> String {
        let told = Vec::from_iter(self.relevant_lines().filter(|line| !line.phrase.is_empty()));
        let runs = told.chunk_by(|one, next| one.subject == next.subject && !one.ends_attempt);
        let sentence = |run: &[&Line]| {
            format!(
                "{} {}. ",
                run[0].subject,
                series(&Vec::from_iter(run.iter().map(|line| line.phrase.as_str())))
            )
        };
        String::from_iter(runs.map(sentence)) + &self.finding.conclusion
    }
}

/// "a and b", or "a, b, and c". The comma keeps phrases apart that have an "and" of their own.
fn series(phrases: &[&str]) -> String {
    match phrases {
        [first, last] if !first.contains(" and ") && !last.contains(" and ") => {
            format!("{first} and {last}")
        }
        [earlier @ .., last] if !earlier.is_empty() => {
            format!("{}, and {last}", earlier.join(", "))
        }
        _ => phrases.concat(),
    }
}
