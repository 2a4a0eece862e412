//! [`Story`]: a counterexample in the user's steps.

mod decision;
mod execution;
mod finding;
mod history;
mod line;
mod playback;
mod rerun;

use std::collections::BTreeSet;

use fencepost_document::wording::listed;
use indexmap::IndexSet;

use crate::design::{Fault, worker_name};
use crate::harm::Harm;
use crate::job::Job;
use crate::model::Translation;
use history::History;
pub use line::{Line, LineKind, Thing};
pub use playback::{Fact, Frame, Playback, Snapshot};
pub use rerun::{Counterpart, Executor};

#[derive(Clone, Debug)]
pub struct Story {
    /// The heading of each worker's column.
    pub workers: Vec<String>,
    /// The index of each worker's job.
    pub jobs: Vec<usize>,
    pub lines: Vec<Line>,
    /// The kinds that it needs.
    pub faults: BTreeSet<Fault>,
    pub finding: Finding,
}

/// The harm of a story, in words.
#[derive(Clone, Debug)]
pub struct Finding {
    /// For a cell of the table: "sends twice".
    pub words: &'static str,
    /// For the verdict: "`call mail` can happen twice".
    pub possibility: String,
    /// The end of the cause, as whole sentences.
    conclusion: String,
    /// The steps that touch one of these bear on the harm.
    things: Vec<Thing>,
    /// They show what does not happen.
    pub last_lines: Vec<Line>,
}

/// An action or fault of the translation, as a path has it.
pub struct Transition<'a> {
    pub name: &'a str,
    /// The index of each binder's value.
    pub binders: &'a [u8],
}

impl Translation {
    /// The path up to the point where it has this harm. `None` if it does not end there.
    pub fn story<'a>(
        &self,
        path: impl Iterator<Item = Transition<'a>>,
        harm: Harm,
    ) -> Option<Story> {
        let (mut history, mut faults) = (History::new(&self.design), BTreeSet::new());
        for transition in path {
            let event = self.events.get(transition.name)?;
            history.follow(event, transition.binders);
            faults.extend(event.fault());
        }
        let mut finding = history.finding(harm)?;
        // Such a key decides whether a message is attempted at all.
        for attempt in &history.workers {
            let keys = attempt.job.skipping_keys();
            finding
                .things
                .extend(keys.map(|name| Thing::Lock(attempt.key(name))));
        }
        let all = &self.design.jobs;
        let index = |job: &Job| all.iter().position(|other| std::ptr::eq(other, job));
        let jobs = Vec::from_iter(
            history
                .workers
                .iter()
                .filter_map(|attempt| index(attempt.job)),
        );
        let heading = |(worker, job): (usize, &usize)| {
            let number = (all.len() > 1).then(|| format!(" (job {})", job + 1));
            worker_name(worker) + &number.unwrap_or_default()
        };
        let workers = jobs.iter().enumerate().map(heading).collect();
        let early_unlock = (harm == Harm::DuplicateEffect)
            .then(|| history.unlock_before_record())
            .flatten();
        let mut lines = [history.lines, finding.last_lines.clone()].concat();
        // If nothing else explains the harm, the reader needs to see what the lock has failed to cover.
        // A lock is there to make a second delivery harmless, so that explains no repeat.
        let explains = |fault: &Fault| *fault != Fault::Redelivery || harm != Harm::DuplicateEffect;
        let is_unexplained = !history.has_old_read && !faults.iter().any(explains);
        let shows_locks = is_unexplained && !matches!(harm, Harm::DuplicateEffect | Harm::LostWork);
        for line in &mut lines {
            line.is_relevant = match line.kind {
                LineKind::Fault | LineKind::Refused => true,
                LineKind::Lock | LineKind::Unlock if shows_locks => true,
                LineKind::Unlock => false,
                _ => {
                    line.cells.is_empty()
                        || line
                            .cells
                            .iter()
                            .any(|cell| finding.things.contains(&cell.thing))
                }
            };
        }
        let relevant = lines.iter().filter(|line| line.is_relevant);
        let outside =
            IndexSet::<_>::from_iter(relevant.filter_map(|line| line.outside_lock.as_ref()));
        if let Some(sentence) = early_unlock.filter(|_| is_unexplained) {
            finding.conclusion += &format!(" {sentence}");
        } else if is_unexplained
            && harm != Harm::LostWork
            && !outside.is_empty()
            && all.iter().any(Job::takes_lock)
        {
            let verb = if outside.len() == 1 { "is" } else { "are" };
            finding.conclusion += &format!(" {} {verb} outside the lock.", listed(outside, "and"));
        }
        Some(Story {
            faults,
            workers,
            jobs,
            lines,
            finding,
        })
    }
}

impl Story {
    pub fn heading(&self, thing: &Thing) -> String {
        let mut cells = self.lines.iter().flat_map(|line| &line.cells);
        let has_other_record =
            cells.any(|cell| matches!(cell.thing, Thing::Record(_)) && cell.thing != *thing);
        thing.heading(has_other_record)
    }

    /// One sentence for each run of a worker's steps that bear on the harm, and then the harm.
    pub fn cause(&self) -> String {
        let told = Vec::from_iter(
            self.lines
                .iter()
                .filter(|line| line.is_relevant && !line.phrase.is_empty()),
        );
        let runs = told.chunk_by(|one, next| {
            one.worker == next.worker && !one.is_late && !next.is_late && !one.ends_attempt
        });
        let sentence = |run: &[&Line]| {
            let subject = if run[0].is_late {
                "'s late request"
            } else {
                ""
            };
            let phrases = series(&Vec::from_iter(run.iter().map(|line| line.phrase.as_str())));
            format!("{}{subject} {phrases}. ", worker_name(run[0].worker))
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
