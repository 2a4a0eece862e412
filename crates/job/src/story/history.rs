//! [`History`]: follows a path of the translation, and writes the lines of its timeline.
//!
//! The search keeps only flags. This recovers the values: `v0` is the first of a row, and each write makes the next.
//! Every outcome comes from the path.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_document::wording::listed;

use super::line::{Cell, Line, LineKind, Thing};
use crate::design::{Design, worker_name};
use crate::job::{Job, Operation, Position, Trigger};
use crate::model::event::{Event, Outcome};

#[derive(Clone)]
pub(super) struct Attempt<'a> {
    pub worker: usize,
    pub job: &'a Job,
    /// The first worker with the same piece of work.
    pub piece: usize,
    /// The step that it takes next.
    pub step: usize,
    pub is_running: bool,
    /// The version of each row that it has read.
    pub reads: BTreeMap<&'a String, usize>,
    /// The number of each grant that it has had.
    grants: BTreeMap<&'a str, usize>,
}

/// A step that was executed.
#[derive(Clone)]
pub(super) struct Execution<'a> {
    /// As it was before the step.
    pub attempt: Attempt<'a>,
    /// The versions that the rows had before the step.
    pub versions: BTreeMap<&'a String, usize>,
}

impl Execution<'_> {
    pub(super) fn version(&self, row: &String) -> usize {
        self.versions.get(row).copied().unwrap_or(0)
    }

    /// Whether it has an older grant of some key than the other.
    pub(super) fn is_older_than(&self, other: &Execution<'_>) -> bool {
        let mut grants = self.attempt.grants.iter();
        grants.any(|(key, own)| other.attempt.grants.get(key) > Some(own))
    }
}

pub(super) struct Entry<'a> {
    pub row: &'a String,
    pub version: usize,
}

pub(super) struct History<'a> {
    pub design: &'a Design,
    pub workers: Vec<Attempt<'a>>,
    /// By worker.
    late: BTreeMap<usize, Attempt<'a>>,
    pub holders: BTreeMap<&'a str, usize>,
    grants: usize,
    pub versions: BTreeMap<&'a String, usize>,
    done: BTreeSet<usize>,
    pub cache: Option<Entry<'a>>,
    pub executions: Vec<Execution<'a>>,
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
            cache: None,
            executions: Vec::new(),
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
                self.end(index, &mut line);
                line.phrase.clear();
                self.lines.extend((!line.cells.is_empty()).then_some(line));
            }
            Event::LostLock { key } => {
                let holder = self.holders.remove(key.as_str()).unwrap_or_default();
                let mut line =
                    Line::event(holder, LineKind::Fault, &format!("loses {}", the_lock(key)));
                line.cells.push(Cell::new(Thing::Lock(key.clone()), "free"));
                self.lines.push(line);
            }
            Event::Crash => self.fail(Line::event(index, LineKind::Fault, "crashes")),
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
            reads: BTreeMap::new(),
            grants: BTreeMap::new(),
        });
    }

    fn fail(&mut self, mut line: Line) {
        self.end(line.worker, &mut line);
        self.lines.push(line);
    }

    fn end(&mut self, worker: usize, line: &mut Line) {
        let held = self.holders.iter().filter(|(_, holder)| **holder == worker);
        line.cells
            .extend(held.map(|(key, _)| Cell::new(Thing::Lock((*key).to_owned()), "free")));
        self.holders.retain(|_, holder| *holder != worker);
        let attempt = &mut self.workers[worker];
        (attempt.is_running, line.ends_attempt) = (false, true);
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
        match outcome {
            Outcome::Executed => {
                let execution = Execution {
                    attempt: attempt.clone(),
                    versions: self.versions.clone(),
                };
                let phrases = positions
                    .map(|position| self.execute(&mut attempt, position, old_rows, &mut line));
                line.phrase = Vec::from_iter(phrases).join(" and ");
                if own.operations.len() > 1 {
                    line.phrase += " in one transaction";
                }
                self.executions.push(execution);
                attempt.step += 1;
            }
            Outcome::Skipped => {
                line.text += ": skips";
                line.phrase = format!("finds the work recorded at `{own}`");
                line.cells
                    .push(Cell::new(Thing::Record(attempt.piece), "done"));
            }
            Outcome::Refused => {
                line.text += ": refused";
                (line.kind, line.phrase) = (LineKind::Refused, format!("is refused at `{own}`"));
                let rows = own.operations.iter().flat_map(Operation::rows);
                line.cells.extend(
                    rows.map(|row| Cell::new(Thing::Row(row.clone()), &value(self.version(row)))),
                );
            }
        }
        if is_late {
            line.text = format!("late: {}", line.text);
            line.is_late = true;
        } else {
            self.workers[index] = attempt;
            if outcome == Outcome::Refused {
                self.end(index, &mut line);
            }
        }
        self.lines.push(line);
    }

    pub(super) fn version(&self, row: &String) -> usize {
        self.versions.get(row).copied().unwrap_or(0)
    }

    /// Whether the step was executed before, for the same piece of work.
    pub(super) fn has_executed(&self, piece: usize, step: usize) -> bool {
        let mut attempts = self.executions.iter().map(|execution| &execution.attempt);
        attempts.any(|attempt| attempt.piece == piece && attempt.step == step)
    }

    /// Adds the cells of the operation, and returns it as a verb phrase.
    fn execute(
        &mut self,
        attempt: &mut Attempt<'a>,
        position: Position,
        old_rows: &[&String],
        line: &mut Line,
    ) -> String {
        let (job, mut cell) = (attempt.job, |thing, text: &str| {
            line.put(Cell::new(thing, text));
        });
        match job.at(position) {
            Operation::Lock { key } => {
                self.grants += 1;
                self.holders.insert(key, attempt.worker);
                attempt.grants.insert(key, self.grants);
                cell(
                    Thing::Lock(key.clone()),
                    &format!("held by {}", worker_name(attempt.worker)),
                );
                line.kind = LineKind::Lock;
                format!("takes {}", the_lock(key))
            }
            Operation::Unlock { key } => {
                self.holders
                    .retain(|other, holder| other != key || *holder != attempt.worker);
                let holder = self.holders.get(key.as_str());
                let state = holder.map_or("free".to_owned(), |holder| {
                    format!("held by {}", worker_name(*holder))
                });
                cell(Thing::Lock(key.clone()), &state);
                line.kind = LineKind::Unlock;
                format!("releases {}", the_lock(key))
            }
            Operation::Read { rows, .. } => {
                for row in rows {
                    let (newest, is_old) = (self.version(row), old_rows.contains(&row));
                    let seen = newest - usize::from(is_old);
                    attempt.reads.insert(row, seen);
                    let note = if is_old {
                        format!(", not {}", value(newest))
                    } else {
                        String::new()
                    };
                    cell(Thing::Row(row.clone()), &(value(seen) + &note));
                }
                self.has_old_read |= !old_rows.is_empty();
                match old_rows {
                    [] => format!("reads {}", listed(rows, "and")),
                    [old, ..] => format!("reads an old value of `{old}` from the replica"),
                }
            }
            Operation::Write { rows, .. } => {
                for row in rows {
                    let version = self.version(row) + 1;
                    self.versions.insert(row, version);
                    let basis = attempt
                        .reads
                        .get(row)
                        .map(|read| format!(" from {}", value(*read)));
                    cell(
                        Thing::Row(row.clone()),
                        &(value(version) + &basis.unwrap_or_default()),
                    );
                }
                format!("writes {}", listed(rows, "and"))
            }
            operation @ (Operation::SkipIfDone | Operation::MarkDone | Operation::Claim) => {
                self.done
                    .extend(operation.sets_record().then_some(attempt.piece));
                let state = if self.done.contains(&attempt.piece) {
                    "done"
                } else {
                    "not done"
                };
                cell(Thing::Record(attempt.piece), state);
                match operation {
                    Operation::SkipIfDone => "passes `skip if done`",
                    Operation::MarkDone => "marks the work as done",
                    _ => "claims the work",
                }
                .to_owned()
            }
            Operation::Call {
                verb,
                receiver,
                with_key,
            } => {
                let repeat = if *with_key { "ignored" } else { "sent again" };
                let is_repeat = self.has_executed(attempt.piece, position.step);
                let state = if is_repeat { repeat } else { "sent" };
                cell(Thing::Receiver(receiver.clone()), state);
                let verb = if *verb == "call" {
                    "calls"
                } else {
                    "publishes"
                };
                format!("{verb} {receiver}")
            }
            Operation::FillCache => {
                self.cache = job.last_read_row(position).map(|row| Entry {
                    row,
                    version: attempt.reads[row],
                });
                let entry = self.cache.as_ref().map(|entry| value(entry.version));
                cell(Thing::Cache, &entry.unwrap_or_default());
                "fills the cache".to_owned()
            }
            Operation::DeleteCache => {
                self.cache = None;
                cell(Thing::Cache, "empty");
                "deletes the entry".to_owned()
            }
        }
    }
}

pub(super) fn value(version: usize) -> String {
    format!("v{version}")
}

/// "the lock", or "lock a".
pub(super) fn the_lock(key: &str) -> String {
    if key.is_empty() {
        "the lock".to_owned()
    } else {
        format!("lock `{key}`")
    }
}
