//! [`Line`]: one row in the timeline of an execution of jobs. A row has a worker's step and what that step does to each thing it touches.
//!
//! A *unit of work* is one request, message or scheduled run. A *receiver* is the external service that a `call` goes to. A *cause* is
//! the explanation of a counterexample in sentences.

use std::fmt;

use fencepost_job_line::{Harms, with_key_name};

use crate::names;

/// The cell of a repeated call that has an idempotency key.
pub(crate) const IGNORED: &str = "ignored";

/// What a step touches. The order is that of the columns.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Thing {
    Lock(String),
    /// The deduplication record. It has the name of a worker if there are several units of work.
    Record(Option<String>),
    /// A row of data. The fields are its name and, if each message has its own row, the name of the first worker with that message.
    Row(String, Option<String>),
    Receiver(String),
    Cache,
}

impl Thing {
    /// Returns the name that the user's job has for this thing, in backquotes.
    pub(crate) fn quoted(&self) -> String {
        match self {
            Thing::Row(name, _) => format!("`{name}`"),
            other => format!("`{other}`"),
        }
    }
}

pub(crate) fn lock_phrase(key: &Thing) -> String {
    names::the_lock(key.to_string().trim_prefix("lock").trim_start())
}

impl fmt::Display for Thing {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Thing::Lock(key) => f.write_str(&with_key_name("lock", key)),
            Thing::Record(Some(owner)) => write!(f, "{owner}'s record"),
            Thing::Record(None) => f.write_str("record"),
            Thing::Row(name, Some(owner)) => write!(f, "{owner}'s {name}"),
            Thing::Row(name, None) | Thing::Receiver(name) => f.write_str(name),
            Thing::Cache => f.write_str("cache"),
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LineKind {
    /// The start or the end of a worker. A timeline leaves it out.
    Routine,
    Plain,
    Lock,
    Unlock,
    Refused,
    Fault,
}

#[derive(Clone, Debug)]
pub struct Line {
    pub worker: usize,
    /// The cell of the worker: its step, or what happens to it.
    pub text: String,
    pub kind: LineKind,
    pub cells: Vec<(Thing, String)>,
    pub ends_attempt: bool,
    /// Whether the step has been executed, but its response never reaches the worker.
    pub is_response_lost: bool,
    /// Whether the step writes a value that it has computed from an earlier read of the same row.
    pub is_read_modify_write: bool,
    /// The properties that the state after this line violates.
    pub violated: Harms,
    /// The subject of a sentence about this line: "A", "A's retry" or "A's late request".
    pub(crate) subject: String,
    /// The rest of that sentence. It is empty if a cause never mentions the line.
    pub(crate) phrase: String,
    /// The text of this line's step, if the job takes that step without holding any lock.
    pub(crate) outside_lock: Option<String>,
}

impl Line {
    /// A line that no cause mentions.
    pub(crate) fn new(worker: usize, kind: LineKind, text: String) -> Line {
        Line {
            worker,
            text,
            kind,
            cells: Vec::new(),
            ends_attempt: false,
            is_response_lost: false,
            is_read_modify_write: false,
            violated: Harms::NONE,
            subject: names::worker(worker),
            phrase: String::new(),
            outside_lock: None,
        }
    }

    /// The line of a worker that cannot take this lock yet.
    pub(crate) fn waiting(worker: usize, key: &Thing) -> Line {
        let text = format!("waits for {}", lock_phrase(key).replace('`', ""));
        Line::new(worker, LineKind::Plain, text)
    }

    /// Sets the cell of a thing. If a transaction touches a thing twice, the cell shows only the last state.
    pub(crate) fn put(&mut self, thing: Thing, text: impl Into<String>) {
        self.cells.retain(|(other, _)| *other != thing);
        self.cells.push((thing, text.into()));
    }

    /// The receiver, if the step has made a call.
    pub(crate) fn receiver(&self) -> Option<&Thing> {
        let mut things = self.cells.iter().map(|(thing, _)| thing);
        things.find(|thing| matches!(thing, Thing::Receiver(_)))
    }

    pub(crate) fn is_ignored_call(&self) -> bool {
        self.cells.iter().any(|(_, text)| text == IGNORED)
    }

    /// "row: v1, record: done".
    pub fn effects(&self) -> String {
        Vec::from_iter(
            self.cells
                .iter()
                .map(|(thing, text)| format!("{thing}: {text}")),
        )
        .join(", ")
    }

    /// "call mail (mail: sent)".
    pub fn with_effects(&self) -> String {
        if self.cells.is_empty() {
            self.text.clone()
        } else {
            format!("{} ({})", self.text, self.effects())
        }
    }

    /// "A: call mail (mail: sent)".
    pub fn label(&self) -> String {
        format!("{}: {}", names::worker(self.worker), self.with_effects())
    }
}
