//! [`Playback`]: any execution, with a line and a state for each event.
//!
//! An *event* is one step or fault, and its *line* is its row in the timeline. A *team* is a set of workers, and says which job and
//! which unit of work (a request, a message or a scheduled run) each worker has. A *thing* is a lock, a deduplication record, a
//! database row, the receiver of a call, or the cache.

use std::collections::BTreeMap;
use std::ops::Range;

use fencepost_job::{Execution, Worker};
use fencepost_job_line::Operation;

use crate::history::{Act, History};
use crate::line::{Line, Thing};
use crate::names;

/// The name of a worker or a thing, and a description of its state: "lock" and "held by B".
pub type Fact = (String, String);

#[derive(Clone, Debug)]
pub struct Playback {
    /// The index of each worker's job.
    pub jobs: Vec<usize>,
    /// The start of each member of the team, and then one line for each event.
    pub lines: Vec<Line>,
    /// The number of lines before the line of the first event.
    pub starts: usize,
    /// The state after the starts, and then the state after each event.
    pub states: Vec<Snapshot>,
}

#[derive(Clone, Debug, Default)]
pub struct Snapshot {
    /// The keys, the records, the rows, the receivers and the cache, in this order.
    pub things: Vec<Fact>,
    pub workers: Vec<Fact>,
}

impl Playback {
    pub fn of(execution: &Execution) -> Playback {
        Playback::with_history(execution).0
    }

    pub(crate) fn with_history(execution: &Execution) -> (Playback, History<'_>) {
        let (mut history, starts) = (History::new(execution), execution.team.members.len());
        let mut playback = Playback {
            jobs: execution
                .state()
                .workers
                .iter()
                .map(|worker| worker.member.job)
                .collect(),
            lines: (0..starts).map(|worker| history.start(worker)).collect(),
            starts,
            states: vec![history.snapshot()],
        };
        for _ in &execution.events {
            playback.lines.push(history.follow());
            playback.states.push(history.snapshot());
        }
        (playback, history)
    }

    /// The lines of each choice of the model. The first choice starts all workers.
    pub fn choices(&self) -> impl Iterator<Item = Range<usize>> + use<> {
        std::iter::once(0..self.starts)
            .chain((self.starts..self.lines.len()).map(|line| line..line + 1))
    }

    /// The description of each choice.
    pub fn labels(&self) -> Vec<String> {
        let label = |lines: Range<usize>| {
            Vec::from_iter(self.lines[lines].iter().map(Line::label)).join("; ")
        };
        self.choices().map(label).collect()
    }
}

impl History<'_> {
    fn snapshot(&self) -> Snapshot {
        let (state, mut things) = (self.state(), BTreeMap::new());
        for member in self.team.members.iter().copied() {
            for operation in self.team.job(member).source.operations() {
                things.extend(
                    operation
                        .locked_key()
                        .map(|key| self.lock(state, member, key)),
                );
                let rows = operation.rows().map(|name| self.row(member, name));
                things.extend(rows.map(|row| (row.clone(), format!("v{}", self.version(&row)))));
                things.extend(
                    operation
                        .uses_cache()
                        .then(|| (Thing::Cache, self.cache_entry())),
                );
                let record = if state.units[member.unit].is_recorded {
                    "done"
                } else {
                    "not done"
                };
                things.extend(
                    operation
                        .uses_record()
                        .then(|| (self.record(member), record.to_owned())),
                );
                if let Operation::Call { receiver, .. } = operation {
                    let thing = Thing::Receiver(receiver.clone());
                    things.insert(thing.clone(), self.calls_to(&thing));
                }
            }
        }
        let progress = |(index, worker)| (names::worker(index), self.progress(index, worker));
        Snapshot {
            things: things
                .into_iter()
                .map(|(thing, text)| (thing.to_string(), text))
                .collect(),
            workers: state.workers.iter().enumerate().map(progress).collect(),
        }
    }

    /// The calls that the receiver has accepted. It ignores a repeated call with an idempotency key.
    fn accepted_calls(&self, receiver: &Thing) -> impl Iterator<Item = &Act<'_>> {
        self.acts.iter().filter(move |act| {
            !(act.effects.is_repeated_call && act.step.has(Operation::has_key))
                && self.targets(act.member, act.step).contains(receiver)
        })
    }

    /// "sent 2 times" always means a repeated call. Calls for different units of work are counted separately.
    fn calls_to(&self, receiver: &Thing) -> String {
        let calls = Vec::from_iter(self.accepted_calls(receiver));
        let mut units = BTreeMap::new();
        for call in &calls {
            let is_same = |other: &&&Act<'_>| {
                other.member == call.member && std::ptr::eq(other.step, call.step)
            };
            let count = units
                .entry(names::owner(self.team, call.member))
                .or_default();
            *count = calls.iter().filter(is_same).count().max(*count);
        }
        let members = &self.team.members;
        let has_one_unit = members.iter().all(|member| *member == members[0]);
        let of_unit = |(owner, count): (usize, usize)| {
            let (name, unit) = (
                names::worker(owner),
                self.team.job(members[owner]).trigger.unit(),
            );
            match (count, has_one_unit) {
                (1, true) => "sent".to_owned(),
                (_, true) => format!("sent {count} times"),
                (1, false) => format!("sent once for {name}'s {unit}"),
                (_, false) => format!("sent {count} times for {name}'s {unit}"),
            }
        };
        if units.is_empty() {
            "not sent".to_owned()
        } else {
            Vec::from_iter(units.into_iter().map(of_unit)).join(", ")
        }
    }

    /// "next: write row; has read row v0".
    fn progress(&self, index: usize, worker: &Worker) -> String {
        let steps = &self.team.job(worker.member).source.steps;
        let mut parts = vec![
            match worker.attempt.map(|attempt| steps.get(attempt.step)) {
                Some(Some(step)) => format!("next: {step}"),
                Some(None) => "about to end".to_owned(),
                None if worker.has_failed => "has failed".to_owned(),
                None => "has succeeded".to_owned(),
            },
        ];
        let reads = self
            .attempts
            .get(&index)
            .into_iter()
            .flat_map(|memory| &memory.reads);
        parts.extend(reads.map(|(row, version)| format!("has read {row} v{version}")));
        parts.extend(
            worker
                .late
                .map(|late| format!("in flight: {}", steps[late.step])),
        );
        parts.join("; ")
    }
}
