//! [`Line`]: one row of a timeline.

use crate::design::worker_name;
use crate::operation::with_key_name;

/// What a step touches. The order is that of the columns.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Thing {
    Lock(String),
    /// That of the piece of work which this worker was the first to attempt.
    Record(usize),
    Row(String),
    Receiver(String),
    Cache,
}

impl Thing {
    pub(super) fn heading(&self, has_several_records: bool) -> String {
        match self {
            Thing::Lock(key) => with_key_name("lock", key),
            Thing::Record(piece) if has_several_records => {
                format!("{}'s record", worker_name(*piece))
            }
            Thing::Record(_) => "record".to_owned(),
            Thing::Row(name) | Thing::Receiver(name) => name.clone(),
            Thing::Cache => "cache".to_owned(),
        }
    }
}

#[derive(Clone, Debug)]
pub struct Cell {
    pub thing: Thing,
    pub text: String,
}

impl Cell {
    pub(super) fn new(thing: Thing, text: &str) -> Cell {
        Cell {
            thing,
            text: text.to_owned(),
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LineKind {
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
    pub cells: Vec<Cell>,
    pub ends_attempt: bool,
    /// Whether it bears on the harm. A long timeline leaves out the others.
    pub is_relevant: bool,
    /// The same as a verb phrase. Empty if a cause never mentions it.
    pub(super) phrase: String,
    /// Whether it is the execution of a late request.
    pub(super) is_late: bool,
    /// Its step, if the job takes that without any key.
    pub(super) outside_lock: Option<String>,
}

impl Line {
    pub(super) fn event(worker: usize, kind: LineKind, text: &str) -> Line {
        Line {
            worker,
            text: text.replace('`', ""),
            kind,
            cells: Vec::new(),
            ends_attempt: false,
            is_relevant: false,
            phrase: text.to_owned(),
            is_late: false,
            outside_lock: None,
        }
    }

    /// A transaction shows the last state of what it touches twice.
    pub(super) fn put(&mut self, cell: Cell) {
        self.cells.retain(|other| other.thing != cell.thing);
        self.cells.push(cell);
    }
}
