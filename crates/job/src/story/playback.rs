//! [`Playback`]: any path of the translation, with a row and a state for each transition, for a page that steps through it.

use std::collections::BTreeSet;

use super::Transition;
use super::history::{Attempt, History, value};
use super::line::{Line, LineKind, Thing};
use crate::design::worker_name;
use crate::model::Translation;
use crate::model::event::Event;
use crate::operation::{Operation, is_per_piece};

/// A worker or what it touches, and what is to be said of it: "lock" and "held by B".
pub type Fact = (String, String);

#[derive(Clone, Debug)]
pub struct Playback {
    /// The headings of all keys, records, rows and receivers, and of the cache.
    pub things: Vec<String>,
    pub frames: Vec<Frame>,
    /// The first state, and then that after each frame.
    pub states: Vec<Snapshot>,
}

#[derive(Clone, Debug)]
pub struct Frame {
    /// `None` if only time passes.
    pub worker: Option<String>,
    pub text: String,
    pub kind: LineKind,
    pub ends_attempt: bool,
    pub touched: Vec<Fact>,
}

#[derive(Clone, Debug)]
pub struct Snapshot {
    pub things: Vec<Fact>,
    /// Those that have started.
    pub workers: Vec<Fact>,
}

impl Frame {
    /// "call mail (mail: sent)".
    pub fn with_effects(&self) -> String {
        let effects = self
            .touched
            .iter()
            .map(|(thing, text)| format!("{thing}: {text}"));
        match Vec::from_iter(effects).join(", ") {
            effects if effects.is_empty() => self.text.clone(),
            effects => format!("{} ({effects})", self.text),
        }
    }

    /// "A: call mail (mail: sent)".
    pub fn label(&self) -> String {
        match &self.worker {
            Some(worker) => format!("{worker}: {}", self.with_effects()),
            None => self.text.clone(),
        }
    }
}

impl Translation {
    /// A step of the `path` is `None` if only time passes.
    pub fn playback(&self, path: &[Option<Transition<'_>>]) -> Playback {
        let events = Vec::from_iter(path.iter().map(|transition| {
            let transition = transition.as_ref()?;
            Some((self.events.get(transition.name)?, transition.binders))
        }));
        let mut whole = History::new(&self.design);
        for (event, binders) in events.iter().flatten() {
            whole.follow(event, binders);
        }
        let things = whole.things();
        let records = things
            .iter()
            .filter(|thing| matches!(thing, Thing::Record(_)))
            .count();
        let heading = |thing: &Thing| thing.heading(records > 1);
        let snapshot = |history: &History<'_>| Snapshot {
            things: Vec::from_iter(
                things
                    .iter()
                    .map(|thing| (heading(thing), history.state_of(thing))),
            ),
            workers: Vec::from_iter(
                history
                    .workers
                    .iter()
                    .map(|attempt| (worker_name(attempt.worker), history.progress_of(attempt))),
            ),
        };
        let mut history = History::new(&self.design);
        let (mut frames, mut states) = (Vec::new(), vec![snapshot(&history)]);
        for event in events {
            let line = event.map(|(event, binders)| history.line_of(event, binders));
            let cells = line.iter().flat_map(|line| &line.cells);
            frames.push(Frame {
                touched: Vec::from_iter(
                    cells.map(|cell| (heading(&cell.thing), cell.text.clone())),
                ),
                worker: line.as_ref().map(|line| worker_name(line.worker)),
                kind: line.as_ref().map_or(LineKind::Plain, |line| line.kind),
                ends_attempt: line.as_ref().is_some_and(|line| line.ends_attempt),
                text: line.map_or("time passes".to_owned(), |line| line.text),
            });
            states.push(snapshot(&history));
        }
        Playback {
            things: Vec::from_iter(things.iter().map(heading)),
            frames,
            states,
        }
    }
}

impl History<'_> {
    /// Follows an event. A timeline has no line for a start or a plain end, but a path needs one for every step.
    fn line_of(&mut self, event: &Event, binders: &[u8]) -> Line {
        self.lines.clear();
        self.follow(event, binders);
        self.lines.pop().unwrap_or_else(|| {
            let (worker, text) = match event {
                Event::Start { job } if self.design.jobs.len() > 1 => {
                    (self.workers.len() - 1, format!("starts job {}", job + 1))
                }
                Event::Start { .. } => (self.workers.len() - 1, "starts".to_owned()),
                _ => (usize::from(binders[0]), "ends".to_owned()),
            };
            Line::event(worker, LineKind::Plain, &text)
        })
    }

    /// Those of a piece of work exist only once a worker has it.
    fn things(&self) -> BTreeSet<Thing> {
        let mut things = BTreeSet::new();
        for operation in self.design.operations() {
            things.extend(operation.rows().cloned().map(Thing::Row));
            things.extend(operation.uses_cache().then_some(Thing::Cache));
            things.extend(match operation {
                Operation::Lock { key, .. } if !is_per_piece(key) => Some(Thing::Lock(key.clone())),
                Operation::Call { receiver, .. } => Some(Thing::Receiver(receiver.clone())),
                _ => None,
            });
        }
        for attempt in &self.workers {
            for operation in attempt.job.operations() {
                things.extend(
                    operation
                        .locked_key()
                        .map(|key| Thing::Lock(attempt.key(key))),
                );
                things.extend(
                    operation
                        .uses_record()
                        .then_some(Thing::Record(attempt.piece)),
                );
            }
        }
        things
    }

    fn state_of(&self, thing: &Thing) -> String {
        match thing {
            Thing::Lock(key) => match self.holders.get(key) {
                Some(holder) => format!("held by {}", worker_name(*holder)),
                None if self.abandoned.contains_key(key) => "taken until it expires".to_owned(),
                None => "free".to_owned(),
            },
            Thing::Record(piece) if self.done.contains(piece) => "done".to_owned(),
            Thing::Record(_) => "not done".to_owned(),
            Thing::Row(row) => value(self.version(row)),
            Thing::Receiver(name) => {
                let calls = self.effects.iter().filter(|effect| {
                    matches!(effect.operation(), Operation::Call { receiver, with_key, .. } if receiver == name && !(*with_key && effect.is_repeat))
                });
                match calls.count() {
                    0 => "not sent".to_owned(),
                    1 => "sent".to_owned(),
                    count => format!("sent {count} times"),
                }
            }
            Thing::Cache if self.cache.is_empty() => "empty".to_owned(),
            Thing::Cache => {
                let copies = self
                    .cache
                    .iter()
                    .map(|(row, version)| format!("{row} {}", value(*version)));
                Vec::from_iter(copies).join(", ")
            }
        }
    }

    /// "next: write row; knows row v0".
    fn progress_of(&self, attempt: &Attempt<'_>) -> String {
        let mut parts = vec![match attempt.job.steps.get(attempt.step) {
            _ if !attempt.is_running => "not running".to_owned(),
            Some(step) if !attempt.has_skipped => format!("next: {step}"),
            _ => "about to end".to_owned(),
        }];
        parts.extend(
            attempt
                .reads
                .iter()
                .map(|(row, version)| format!("knows {row} {}", value(*version))),
        );
        let late = self.late.get(&attempt.worker);
        parts.extend(late.map(|late| format!("under way: {}", late.job.steps[late.step])));
        parts.join("; ")
    }
}
