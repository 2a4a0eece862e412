//! [`History`]: replays an execution of jobs event by event, and turns each event into a line of the timeline.
//!
//! It numbers the versions of the rows on the way. `v0` is the first value of a row, and each change makes the next version.
//!
//! A *unit of work* is one request, message or scheduled run, and a `Member` is a job together with a unit of work. The *team* gives
//! each worker its member. An *attempt* is one try of a worker to run its job. A *late request* is still in flight after its attempt
//! has failed. A *thing* is anything that a step can touch: a row, a lock, the receiver of a call, a deduplication record or the
//! cache. A line has a `text` and *cells* for the timeline, one cell for each thing that it touches, and a `phrase` for sentences.

use std::collections::BTreeMap;

use fencepost_job::{Action, Answer, Effects, Event, Execution, Member, State, Team};
use fencepost_job_line::program::{Rows, members};
use fencepost_job_line::{Operation, Step, Trigger};

use crate::line::{IGNORED, Line, LineKind, Thing, lock_phrase};
use crate::names;

/// The version of each row. A row that is missing has its first value, or has not been read.
pub(crate) type Versions = BTreeMap<Thing, usize>;

/// An executed step that has a change or a call.
pub(crate) struct Act<'a> {
    /// The index of its event.
    pub event: usize,
    pub worker: usize,
    /// The number of earlier attempts of that worker.
    pub attempt: usize,
    pub member: Member,
    pub step: &'a Step,
    pub effects: Effects,
    /// What its attempt has read.
    pub reads: Versions,
    /// The versions that it has made.
    pub made: Versions,
}

/// What an attempt has read so far.
#[derive(Clone, Default)]
pub(crate) struct Memory {
    pub reads: Versions,
    /// The number of earlier attempts of its worker.
    number: usize,
    /// The last step that it has taken.
    last_step: Option<String>,
}

pub(crate) struct History<'a> {
    pub execution: &'a Execution,
    pub team: &'a Team,
    /// The versions in each state so far.
    pub versions: Vec<Versions>,
    /// For each worker, what its current attempt has read.
    pub attempts: BTreeMap<usize, Memory>,
    /// For each worker with a late request, what the attempt that sent the request had read.
    late: BTreeMap<usize, Memory>,
    /// The versions in the cache's entry.
    pub cache: Versions,
    pub acts: Vec<Act<'a>>,
}

impl<'a> History<'a> {
    pub(crate) fn new(execution: &'a Execution) -> History<'a> {
        History {
            execution,
            team: &execution.team,
            versions: vec![Versions::new()],
            attempts: BTreeMap::new(),
            late: BTreeMap::new(),
            cache: Versions::new(),
            acts: Vec::new(),
        }
    }

    /// The index of the state after the events that have been followed.
    pub(crate) fn position(&self) -> usize {
        self.versions.len() - 1
    }

    pub(crate) fn state(&self) -> &'a State {
        &self.execution.states[self.position()]
    }

    pub(crate) fn version(&self, row: &Thing) -> usize {
        self.versions[self.position()]
            .get(row)
            .copied()
            .unwrap_or(0)
    }

    /// The row that a member means by this name. If each unit of work has its own row, the row is labelled with a worker of that unit.
    pub(crate) fn row(&self, member: Member, name: &str) -> Thing {
        let is_per_unit = self
            .team
            .program
            .rows
            .iter()
            .any(|row| row.name == name && row.is_per_unit);
        Thing::Row(
            name.to_owned(),
            is_per_unit.then(|| names::worker(names::owner(self.team, member))),
        )
    }

    pub(crate) fn rows(&self, member: Member, rows: Rows) -> impl Iterator<Item = Thing> {
        members(rows).map(move |index| self.row(member, &self.team.program.rows[index].name))
    }

    /// The deduplication record of a member. It is labelled with a worker only if another member also has a record.
    pub(crate) fn record(&self, member: Member) -> Thing {
        let has_record = |other: &Member| {
            self.team
                .job(*other)
                .source
                .operations()
                .any(Operation::uses_record)
        };
        let has_other = self
            .team
            .members
            .iter()
            .any(|other| *other != member && has_record(other));
        Thing::Record(has_other.then(|| names::worker(names::owner(self.team, member))))
    }

    /// The lock that a member means by this name, and a description of its state, such as "held by A" or "free".
    pub(crate) fn lock(&self, state: &State, member: Member, name: &str) -> (Thing, String) {
        let index = self
            .team
            .program
            .keys
            .iter()
            .position(|key| key == name)
            .unwrap_or_default();
        let text = match self.team.holder(state, member, 1 << index) {
            Some(holder) if state.workers[holder].held >> index & 1 == 1 => {
                format!("held by {}", names::worker(holder))
            }
            // An attempt has ended without releasing the lock, which has not expired yet.
            Some(_) => "stays taken".to_owned(),
            None => "free".to_owned(),
        };
        (Thing::Lock(names::key(self.team, member, index)), text)
    }

    /// The line for the start of the worker with this index.
    pub(crate) fn start(&self, worker: usize) -> Line {
        let member = self.team.members[worker];
        let (first, job) = (names::owner(self.team, member), self.team.job(member));
        let (kind, text) = match job.trigger {
            Trigger::Message if first != worker => (
                LineKind::Fault,
                format!("gets {}'s message too", names::worker(first)),
            ),
            // All workers of a job that polls have the same unit of work, but that is not a run.
            _ if first != worker && job.polled_rows == 0 => (
                LineKind::Plain,
                format!("has the same run as {}", names::worker(first)),
            ),
            _ if self.team.program.jobs.len() == 1 => (LineKind::Routine, "starts".to_owned()),
            _ => (
                LineKind::Routine,
                format!("{}{}", names::STARTS_JOB, member.job + 1),
            ),
        };
        let phrase = match kind {
            LineKind::Plain => {
                format!("handles the same scheduled run as {}", names::worker(first))
            }
            _ => text.clone(),
        };
        Line {
            phrase,
            ..Line::new(worker, kind, text)
        }
    }

    /// Replays the next event, and returns its line of the timeline.
    pub(crate) fn follow(&mut self) -> Line {
        let (index, before) = (self.position(), self.state());
        let (event, after) = (
            &self.execution.events[index],
            &self.execution.states[index + 1],
        );
        let (action, worker) = (event.action, event.action.worker());
        let (member, step) = (
            after.workers[worker].member,
            names::step(self.team, before, action),
        );
        let is_late = matches!(action, Action::Deliver(_));
        let mut memory = if is_late {
            self.late.remove(&worker)
        } else {
            self.attempts.remove(&worker)
        }
        .unwrap_or_default();
        let kind = if action.fault().is_some() {
            LineKind::Fault
        } else {
            LineKind::Plain
        };
        let mut line = Line::new(worker, kind, names::action(self.team, before, action));
        line.violated = event.violated;
        line.subject += if is_late {
            "'s late request"
        } else if memory.number > 0 {
            "'s retry"
        } else {
            ""
        };
        self.versions.push(self.versions[index].clone());
        match (action, step) {
            (
                Action::Step(_) | Action::ReadOld(..) | Action::Deliver(_) | Action::TimeOut(_),
                Some(step),
            ) => {
                if event.effects.answer == Answer::Executed {
                    self.execute(event, step, &mut memory, &mut line);
                } else {
                    self.stop(member, step, event.effects.answer, &mut line);
                }
                memory.last_step = Some(step.to_string());
            }
            (Action::LoseAnswer(_), next) => {
                // Before the first step there is no response to lose, so the first request is lost.
                let step = memory.last_step.clone().or(next.map(Step::to_string));
                let step = step.unwrap_or_default();
                line.phrase = format!("gets no response to `{step}`");
                line.text = format!("{} to {step}", line.text);
            }
            (Action::Delay(_), Some(step)) => {
                line.phrase = format!("gives up waiting for `{step}`");
                self.late.insert(worker, memory.clone());
            }
            (Action::Step(_), None) => line.kind = LineKind::Routine,
            (Action::Expire(..), _) => {}
            _ => line.phrase.clone_from(&line.text),
        }
        if let Action::TimeOut(_) = action {
            (line.kind, line.phrase) = (
                LineKind::Fault,
                format!("{}, but does not get the response in time", line.phrase),
            );
        }
        // Show each lock whose state this event has changed.
        for name in &self.team.program.keys {
            let (key, text) = self.lock(after, member, name);
            if text != self.lock(before, member, name).1 {
                line.put(
                    key,
                    if matches!(action, Action::Crash(_)) && text == "free" {
                        "expires".to_owned()
                    } else {
                        text
                    },
                );
            }
        }
        // Nobody waits for the response to a late request.
        line.is_response_lost = is_late;
        if !is_late {
            let has_failed = event.effects.answer == Answer::Refused
                || action.fault().is_some() && !matches!(action, Action::LoseLock(..));
            let is_running = after.workers[worker].attempt.is_some();
            line.ends_attempt = has_failed || !is_running;
            line.is_response_lost = !line.ends_attempt
                && matches!(action, Action::Step(_) | Action::ReadOld(..))
                && self.loses_response(index);
            if has_failed && is_running {
                line.text += ", starts again";
            }
            self.attempts.insert(
                worker,
                if line.ends_attempt {
                    Memory {
                        number: memory.number + usize::from(is_running),
                        ..Memory::default()
                    }
                } else {
                    memory
                },
            );
        }
        line
    }

    /// Whether the next thing that the worker of this event notices is that it gets no answer.
    fn loses_response(&self, event: usize) -> bool {
        let worker = self.execution.events[event].action.worker();
        let is_noticed = |action: &Action| {
            action.worker() == worker
                && !matches!(
                    action,
                    Action::LoseLock(..) | Action::Expire(..) | Action::Deliver(_)
                )
        };
        let later = self.execution.events[event + 1..].iter();
        later.map(|event| event.action).find(is_noticed) == Some(Action::LoseAnswer(worker))
    }

    /// Describes a step that was executed, and updates the versions of the rows that it reads and changes.
    fn execute(
        &mut self,
        event: &Event,
        step: &'a Step,
        Memory { reads, number, .. }: &mut Memory,
        line: &mut Line,
    ) {
        let (index, state, worker) = (self.position() - 1, self.state(), line.worker);
        let (member, effects) = (state.workers[worker].member, event.effects);
        let changed = Vec::from_iter(self.rows(member, effects.changed));
        // `basis` has the versions that the attempt has actually read, whereas `reads` also follows the step's own writes.
        let (mut phrases, mut made, mut basis) = (Vec::new(), Versions::new(), reads.clone());
        for operation in &step.operations {
            for name in operation.read_rows() {
                let row = self.row(member, name);
                let old = event
                    .read_from
                    .map(|state| self.versions[state].get(&row).copied().unwrap_or(0));
                let version = old.unwrap_or(self.version(&row));
                line.put(
                    row.clone(),
                    format!(
                        "v{version}{}",
                        if version < self.version(&row) {
                            " (old)"
                        } else {
                            ""
                        }
                    ),
                );
                reads.insert(row.clone(), version);
                basis.insert(row, version);
            }
            for name in operation.changed_rows() {
                let row = self.row(member, name);
                let version = self.version(&row) + 1;
                let origin = reads
                    .get(&row)
                    .filter(|_| operation.is_write())
                    .map(|read| format!(" from v{read}"));
                if !changed.contains(&row) {
                    line.put(row, "no change");
                    continue;
                }
                line.put(
                    row.clone(),
                    format!("v{version}{}", origin.as_deref().unwrap_or_default()),
                );
                line.is_read_modify_write |= origin.is_some();
                reads.extend(origin.map(|_| (row.clone(), version)));
                self.versions[index + 1].insert(row.clone(), version);
                made.insert(row, version);
            }
            phrases.extend(self.word(operation, event, reads, line));
        }
        line.phrase = phrases.join(" and ")
            + if phrases.len() > 1 {
                " in one transaction"
            } else {
                ""
            };
        let job = &self.team.job(member).source;
        let position = job
            .steps
            .iter()
            .position(|own| std::ptr::eq(own, step))
            .unwrap_or_default();
        line.outside_lock = (job.held_keys(position).is_empty() && !step.has(Operation::uses_lock))
            .then(|| step.to_string());
        if step.has(Operation::is_effect) {
            self.acts.push(Act {
                event: index,
                worker,
                attempt: *number,
                member,
                step,
                effects,
                reads: basis,
                made,
            });
        }
    }

    /// The verb phrase for an operation that is executed, apart from `commit`. It adds the cells that are not rows or keys.
    fn word(
        &mut self,
        operation: &Operation,
        event: &Event,
        reads: &Versions,
        line: &mut Line,
    ) -> Option<String> {
        let member = self.state().workers[line.worker].member;
        let rows = fencepost_document::wording::listed(operation.rows(), "and");
        Some(match operation {
            Operation::Lock { key, .. } | Operation::Unlock { key, .. } => {
                let (thing, text) = self.lock(self.state(), member, key);
                let is_lock = operation.locked_key().is_some();
                line.kind = if is_lock {
                    LineKind::Lock
                } else {
                    LineKind::Unlock
                };
                let phrase = format!(
                    "{} {}",
                    if is_lock { "takes" } else { "releases" },
                    lock_phrase(&thing)
                );
                line.put(thing, text);
                phrase
            }
            Operation::Read { .. } if event.read_from.is_some() => {
                line.text = operation.to_string();
                format!("gets an old value of {rows} from a replica")
            }
            Operation::Read { .. } => format!("reads {rows}"),
            Operation::Write { .. } => format!("writes {rows}"),
            Operation::Change { verb: "insert", .. } => format!("inserts into {rows}"),
            Operation::Change { verb, .. } => format!("{verb}s {rows}"),
            Operation::SkipIfDone | Operation::MarkDone | Operation::Claim => {
                line.put(
                    self.record(member),
                    if operation.sets_record() {
                        "done"
                    } else {
                        "not done"
                    },
                );
                match operation {
                    Operation::SkipIfDone => "finds no deduplication record at `skip if done`",
                    Operation::MarkDone => "stores the deduplication record with `mark done`",
                    _ => "inserts the deduplication record with `claim`",
                }
                .to_owned()
            }
            Operation::Call {
                verb,
                receiver,
                with_key,
                ..
            } => {
                let (thing, is_repeat) = (
                    Thing::Receiver(receiver.clone()),
                    event.effects.is_repeated_call,
                );
                let is_ignored = is_repeat && *with_key;
                line.put(
                    thing,
                    if is_ignored {
                        IGNORED
                    } else if is_repeat {
                        "sent again"
                    } else {
                        "sent"
                    },
                );
                format!(
                    "{} {receiver}",
                    if *verb == "call" {
                        "calls"
                    } else {
                        "publishes"
                    }
                )
            }
            Operation::FillCache { .. } | Operation::DeleteCache => {
                self.cache = if operation.fills_cache() {
                    reads.clone()
                } else {
                    Versions::new()
                };
                line.put(Thing::Cache, self.cache_entry());
                if operation.fills_cache() {
                    "fills the cache"
                } else {
                    "deletes the cache's entry"
                }
                .to_owned()
            }
            Operation::Commit => return None,
        })
    }

    /// The text of the cache's entry, such as "row v1" or "empty".
    pub(crate) fn cache_entry(&self) -> String {
        let copies = Vec::from_iter(
            self.cache
                .iter()
                .map(|(row, version)| format!("{row} v{version}")),
        );
        if copies.is_empty() {
            "empty".to_owned()
        } else {
            copies.join(", ")
        }
    }

    /// Describes a step that is skipped or rejected, and shows what has stopped it.
    fn stop(&self, member: Member, step: &Step, answer: Answer, line: &mut Line) {
        let rows = |names: &mut dyn Iterator<Item = &String>| {
            Vec::from_iter(names.map(|name| self.row(member, name)))
        };
        line.text += if answer != Answer::Refused {
            ": skips"
        } else if step.locked_key().is_some() {
            ": taken"
        } else {
            ": refused"
        };
        if let Some(name) = step.locked_key() {
            let (key, _) = self.lock(self.state(), member, name);
            (line.kind, line.phrase) = (
                LineKind::Refused,
                format!("finds {} taken", lock_phrase(&key)),
            );
            line.put(key, "taken");
        } else if answer == Answer::Refused {
            (line.kind, line.phrase) = (LineKind::Refused, format!("is rejected at `{step}`"));
            for row in rows(&mut step.operations.iter().flat_map(Operation::rows)) {
                line.put(row.clone(), format!("v{}", self.version(&row)));
            }
        } else if answer == Answer::Finished {
            line.phrase = format!("finds no pending row at `{step}`");
            for row in rows(&mut step.operations.iter().flat_map(Operation::pending_rows)) {
                line.put(row, "finished");
            }
        } else {
            line.phrase = format!("skips the work because `{step}` finds the deduplication record");
            line.put(self.record(member), "done");
        }
    }

    /// What the step changes or calls.
    pub(crate) fn targets(&self, member: Member, step: &Step) -> Vec<Thing> {
        let of_operation = |operation: &Operation| match operation {
            Operation::Call { receiver, .. } => vec![Thing::Receiver(receiver.clone())],
            other => other
                .changed_rows()
                .iter()
                .map(|name| self.row(member, name))
                .collect(),
        };
        step.operations.iter().flat_map(of_operation).collect()
    }
}
