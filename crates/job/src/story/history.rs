//! [`History`]: follows a path of the translation, and writes the lines of its timeline.
//!
//! The search keeps only flags. This recovers the values: `v0` is the first of a row, and each change makes the next.
//! Every outcome comes from the path.

use std::collections::{BTreeMap, BTreeSet};

use super::Finding;
use super::line::{Cell, Line, LineKind, Thing};
use crate::design::{Design, worker_name};
use crate::job::{Job, Position, Step, Trigger};
use crate::model::event::{Event, Outcome};
use crate::operation::{Operation, is_per_piece};

#[derive(Clone)]
pub(super) struct Attempt<'a> {
    pub worker: usize,
    pub job: &'a Job,
    /// The first worker with the same piece of work.
    pub piece: usize,
    /// The step that it takes next.
    pub step: usize,
    pub is_running: bool,
    /// Whether it leaves out its further steps.
    pub has_skipped: bool,
    /// The version of each row that it has read.
    pub reads: BTreeMap<&'a String, usize>,
    /// The number of each grant that it has had.
    pub grants: BTreeMap<String, usize>,
}

impl Attempt<'_> {
    /// The key that it means by this name.
    pub(super) fn key(&self, name: &str) -> String {
        key_of_piece(name, self.piece)
    }
}

/// A call or a change that was executed.
pub(super) struct Effect<'a> {
    /// As it was before the operation.
    pub attempt: Attempt<'a>,
    pub position: Position,
    /// The versions that the rows had before the operation.
    pub versions: BTreeMap<&'a String, usize>,
    /// Whether its piece of work has had it before.
    pub is_repeat: bool,
}

impl<'a> Effect<'a> {
    pub(super) fn operation(&self) -> &'a Operation {
        self.attempt.job.at(self.position)
    }

    pub(super) fn step(&self) -> &'a Step {
        &self.attempt.job.steps[self.position.step]
    }

    pub(super) fn version(&self, row: &String) -> usize {
        self.versions.get(row).copied().unwrap_or(0)
    }

    /// Whether it changed the row after this version was read.
    pub(super) fn changes_after(&self, row: &String, read: usize) -> bool {
        self.operation().changed_rows().contains(row) && read <= self.version(row)
    }
}

pub(super) struct History<'a> {
    pub design: &'a Design,
    pub workers: Vec<Attempt<'a>>,
    /// By worker.
    pub late: BTreeMap<usize, Attempt<'a>>,
    pub holders: BTreeMap<String, usize>,
    /// The keys that have outlived their attempts, with their last holders.
    pub abandoned: BTreeMap<String, usize>,
    pub grants: usize,
    pub versions: BTreeMap<&'a String, usize>,
    /// The pieces of work that are recorded.
    pub done: BTreeSet<usize>,
    /// Those that a `read pending` has skipped.
    pub found_finished: BTreeSet<usize>,
    /// The version of each row in the entry.
    pub cache: BTreeMap<&'a String, usize>,
    pub effects: Vec<Effect<'a>>,
    /// The index of the first effect of the last step.
    pub last_step: usize,
    /// The first read of a row that its own piece of work had deleted too early.
    pub empty_read: Option<Finding>,
    pub lines: Vec<Line>,
    /// Whether a replica has shown an old value.
    pub has_old_read: bool,
}

impl<'a> History<'a> {
    pub(super) fn new(design: &'a Design) -> History<'a> {
        History {
            design,
            workers: Vec::new(),
            late: BTreeMap::new(),
            holders: BTreeMap::new(),
            grants: 0,
            versions: BTreeMap::new(),
            done: BTreeSet::new(),
            abandoned: BTreeMap::new(),
            found_finished: BTreeSet::new(),
            cache: BTreeMap::new(),
            effects: Vec::new(),
            last_step: 0,
            empty_read: None,
            lines: Vec::new(),
            has_old_read: false,
        }
    }

    /// `binders` count from 0.
    pub(super) fn follow(&mut self, event: &Event, binders: &[u8]) {
        let index = binders.first().copied().map_or(0, usize::from);
        match event {
            Event::Start { job } => self.start(&self.design.jobs[*job], false),
            Event::Redelivery => self.start(self.workers[self.workers.len() - 1].job, true),
            Event::Retry => {
                (self.workers[index].step, self.workers[index].is_running) = (0, true);
                self.lines
                    .push(Line::event(index, LineKind::Plain, "starts again"));
            }
            Event::Step {
                step,
                outcome,
                replicated,
                ..
            } => {
                let old = replicated
                    .iter()
                    .zip(&binders[1..])
                    .filter(|(_, is_old)| **is_old == 1);
                self.step(
                    index,
                    *step,
                    *outcome,
                    &Vec::from_iter(old.map(|(row, _)| row)),
                );
            }
            Event::Finish => {
                let mut line = Line::event(index, LineKind::Plain, "ends");
                self.end(false, &mut line);
                line.phrase.clear();
                self.lines.extend((!line.cells.is_empty()).then_some(line));
            }
            Event::LostLock { key } => {
                let key = key_of_piece(key, index);
                let holder = self.holders.remove(&key).unwrap_or_default();
                let mut line = Line::event(
                    holder,
                    LineKind::Fault,
                    &format!("loses {}", the_lock(&key)),
                );
                line.cells.push(Cell::new(Thing::Lock(key), "free"));
                self.lines.push(line);
            }
            Event::Expiry { key } => {
                let key = key_of_piece(key, index);
                let holder = self.abandoned.remove(&key).unwrap_or_default();
                let mut line = Line::event(holder, LineKind::Plain, "its lock expires");
                line.phrase.clear();
                line.cells.push(Cell::new(Thing::Lock(key), "expired"));
                self.lines.push(line);
            }
            Event::Crash => {
                let mut line = Line::event(index, LineKind::Fault, "crashes");
                self.end(true, &mut line);
                self.lines.push(line);
            }
            Event::LostAnswer => self.fail(Line::event(index, LineKind::Fault, "gets no answer")),
            Event::LateRequest => {
                let attempt = self.workers[index].clone();
                let step = &attempt.job.steps[attempt.step];
                self.late.insert(index, attempt);
                self.fail(Line {
                    phrase: format!("gives up waiting for `{step}`"),
                    ..Line::event(index, LineKind::Fault, &format!("{step}: times out"))
                });
            }
        }
    }

    fn start(&mut self, job: &'a Job, is_redelivery: bool) {
        let worker = self.workers.len();
        let shares_piece = |last: &&Attempt<'_>| {
            is_redelivery || std::ptr::eq(last.job, job) && job.trigger == Trigger::Schedule
        };
        let piece = self
            .workers
            .last()
            .filter(shares_piece)
            .map_or(worker, |last| last.piece);
        if is_redelivery {
            let text = format!("gets {}'s message too", worker_name(piece));
            self.lines.push(Line::event(worker, LineKind::Fault, &text));
        }
        self.workers.push(Attempt {
            worker,
            job,
            piece,
            step: 0,
            is_running: true,
            has_skipped: false,
            reads: BTreeMap::new(),
            grants: BTreeMap::new(),
        });
    }

    fn fail(&mut self, mut line: Line) {
        self.end(false, &mut line);
        self.lines.push(line);
    }

    fn end(&mut self, has_crashed: bool, line: &mut Line) {
        let worker = line.worker;
        let own = &self.workers[worker];
        for name in own.job.granted_keys(own.job.steps.len()) {
            let key = own.key(name);
            if self.holders.get(&key) != Some(&worker) {
                continue;
            }
            self.holders.remove(&key);
            let state = if !has_crashed && !own.job.leaves_taken(name) {
                "free"
            } else if self.design.shows_expiry(name) {
                self.abandoned.insert(key.clone(), worker);
                "stays taken"
            } else {
                "expires"
            };
            line.cells.push(Cell::new(Thing::Lock(key), state));
        }
        let attempt = &mut self.workers[worker];
        (attempt.is_running, line.ends_attempt) = (false, true);
        attempt.has_skipped = false;
        attempt.reads.clear();
        attempt.grants.clear();
    }

    fn step(&mut self, index: usize, step: usize, outcome: Outcome, old_rows: &[&String]) {
        let late =
            (index.checked_sub(self.design.workers)).and_then(|worker| self.late.remove(&worker));
        let is_late = late.is_some();
        let mut attempt = late.unwrap_or_else(|| self.workers[index].clone());
        let (job, own) = (attempt.job, &attempt.job.steps[step]);
        let mut line = Line::event(attempt.worker, LineKind::Plain, &own.to_string());
        let positions = job.positions().filter(|position| position.step == step);
        line.outside_lock = (job.held_keys(step).is_empty() && !own.has(Operation::uses_lock))
            .then(|| own.to_string());
        match outcome {
            Outcome::Executed => {
                self.last_step = self.effects.len();
                let phrases = positions
                    .map(|position| self.execute(&mut attempt, position, old_rows, &mut line));
                line.phrase = Vec::from_iter(phrases).join(" and ");
                if own.operations.len() > 1 {
                    line.phrase += " in one transaction";
                }
                attempt.step += 1;
            }
            Outcome::Skipped | Outcome::Refused => self.stop(&attempt, outcome, &mut line),
        }
        attempt.has_skipped = outcome == Outcome::Skipped;
        if is_late {
            line.text = format!("late: {}", line.text);
            line.is_late = true;
        } else {
            self.workers[index] = attempt;
            if outcome == Outcome::Refused {
                self.end(false, &mut line);
            }
        }
        self.lines.push(line);
    }

    /// Words a step that is skipped or refused, and shows what has stopped it.
    fn stop(&mut self, attempt: &Attempt<'a>, outcome: Outcome, line: &mut Line) {
        let step = &attempt.job.steps[attempt.step];
        let is_skipped = outcome == Outcome::Skipped;
        if let Some(key) = step.locked_key().map(|name| attempt.key(name)) {
            line.text += if is_skipped { ": skips" } else { ": taken" };
            line.phrase = format!("finds {} taken", the_lock(&key));
            line.kind = LineKind::Refused;
            line.cells.push(Cell::new(Thing::Lock(key), "taken"));
        } else if !is_skipped {
            line.text += ": refused";
            (line.kind, line.phrase) = (LineKind::Refused, format!("is refused at `{step}`"));
            let rows = step.operations.iter().flat_map(Operation::rows);
            line.cells.extend(
                rows.map(|row| Cell::new(Thing::Row(row.clone()), &value(self.version(row)))),
            );
        } else {
            line.text += ": skips";
            let mut pending = step.operations.iter().flat_map(Operation::pending_rows);
            if let Some(row) = pending.find(|row| self.is_finished(row)) {
                self.found_finished.insert(attempt.piece);
                line.phrase = format!("finds `{row}` finished");
                line.cells
                    .push(Cell::new(Thing::Row(row.clone()), "finished"));
            } else {
                line.phrase = format!("finds the work recorded at `{step}`");
                line.cells
                    .push(Cell::new(Thing::Record(attempt.piece), "done"));
            }
        }
    }

    fn is_finished(&self, row: &String) -> bool {
        let mut after_read = self
            .effects
            .iter()
            .filter(|effect| effect.attempt.reads.contains_key(row));
        after_read.any(|effect| effect.operation().changed_rows().contains(row))
    }

    pub(super) fn version(&self, row: &String) -> usize {
        self.versions.get(row).copied().unwrap_or(0)
    }

    /// Whether the call or change was executed before, for the same piece of work.
    pub(super) fn has_executed(&self, piece: usize, step: usize) -> bool {
        let mut attempts = self.effects.iter().map(|effect| &effect.attempt);
        attempts.any(|attempt| attempt.piece == piece && attempt.step == step)
    }
}

pub(super) fn value(version: usize) -> String {
    format!("v{version}")
}

/// "of A's message" for `per message`. Any other name is the same key for all.
fn key_of_piece(name: &str, piece: usize) -> String {
    if is_per_piece(name) {
        format!("of {}'s {}", worker_name(piece), name.trim_prefix("per "))
    } else {
        name.to_owned()
    }
}

/// "the lock", "lock `a`", or "the lock of A's message".
pub(super) fn the_lock(key: &str) -> String {
    if key.is_empty() || key.contains(' ') {
        format!("the lock {key}").trim_end().to_owned()
    } else {
        format!("lock `{key}`")
    }
}
