//! [`Meter`]: the work of all searches of a check. It influences no verdict.
//!
//! Work is counted, not timed, so it is the same on every machine. `tests/work.tsv` pins it.
//!
//! An *engine* is a search algorithm. A search of a model in ticks counts states. A search with real durations counts *zones*, which
//! are sets of timer values, and a search for any number of clients counts *views*, which are parts of states. A thread *leads* a
//! search if it has called the engine.

use std::cell::Cell;
use std::ops::Add;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use fencepost_language::program::Program;
use fencepost_semantics::property::{CheckSet, PropertyId};
use serde::Serialize;
use web_time::Instant;

use crate::threads::lock;

/// What some searches have done.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Work {
    /// Calls of an engine.
    pub searches: u64,
    /// States, views and expanded zones.
    pub states: u64,
    /// Transitions, and joins of views.
    pub transitions: u64,
    /// Comparisons of a zone with a stored one.
    pub comparisons: u64,
}

impl Add for Work {
    type Output = Work;

    fn add(self, other: Work) -> Work {
        Work {
            searches: self.searches + other.searches,
            states: self.states.saturating_add(other.states),
            transitions: self.transitions.saturating_add(other.transitions),
            comparisons: self.comparisons + other.comparisons,
        }
    }
}

thread_local! {
    /// The work of the search that this thread leads. It survives a restart or a cancellation.
    static RUNNING: Cell<Work> = Cell::default();
}

/// Adds to the work of the search that this thread leads.
pub(crate) fn count(states: u64, transitions: u64) {
    let more = Work {
        states,
        transitions,
        ..Work::default()
    };
    RUNNING.set(RUNNING.get() + more);
}

/// Adds comparisons of zones to the work of the search that this thread leads.
pub(crate) fn count_comparisons(comparisons: u64) {
    RUNNING.set(
        RUNNING.get()
            + Work {
                comparisons,
                ..Work::default()
            },
    );
}

/// Counts the reported size of a search, if its engine has not counted for itself.
pub(crate) fn count_unless_counted(states: usize, transitions: usize) {
    if RUNNING.get() == Work::default() {
        count(states as u64, transitions as u64);
    }
}

/// Why a check searches a model other than its own.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Purpose {
    /// Steps can take less than a tick.
    FasterSteps,
    /// The searched model has this many clients.
    Clients(usize),
    /// The searched model is a storage's work without the lock.
    WorkAlone,
    /// The search shows what else an accepted violation covers.
    Acceptance,
    /// The searched model is a candidate for a fix.
    Fix,
    /// The searched model is the variant that `--compare` names.
    Comparison,
    /// The searched model has this additional fault.
    Fault(String),
}

/// What a search stores.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unit {
    /// States of a program in ticks.
    State,
    /// Zones of a timed program.
    Zone,
    /// Views, for any number of clients.
    View,
}

/// Why a search has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    /// The search has done what it was asked to do.
    Finished,
    /// The search has reached a limit.
    CutOff,
    /// The search has ended without a result.
    Abandoned,
}

/// One call of an engine.
#[derive(Clone, Debug)]
pub struct Entry {
    /// Why it was needed.
    pub reason: &'static str,
    /// How the searched model derives from the check's own model, outermost change first.
    pub purposes: Vec<Purpose>,
    /// The properties that took part.
    pub asked: Vec<PropertyId>,
    /// What its states are.
    pub unit: Unit,
    /// What it did.
    pub work: Work,
    /// Why it stopped.
    pub end: End,
    /// How long it took.
    pub time: Duration,
}

#[derive(Debug)]
enum Item {
    Search(Entry),
    Part(Option<Purpose>, Meter),
}

/// A list of searches. Clones share it.
#[derive(Clone, Debug, Default)]
pub struct Meter {
    items: Arc<Mutex<Vec<Item>>>,
}

impl Meter {
    /// Returns a new meter whose searches are also listed in this meter, at the current position. Searches that run at the same time
    /// therefore keep a fixed order.
    #[must_use]
    pub fn part(&self, purpose: Option<Purpose>) -> Meter {
        let part = Meter::default();
        lock(&self.items).push(Item::Part(purpose, part.clone()));
        part
    }

    /// Runs a search and lists it, with what it has [counted](count).
    pub(crate) fn measure<T>(
        &self,
        reason: &'static str,
        program: &Program,
        asked: CheckSet,
        unit: Unit,
        search: impl FnOnce() -> (T, End),
    ) -> T {
        let (begin, enclosing) = (Instant::now(), RUNNING.take());
        let (result, end) = search();
        self.add(Entry {
            reason,
            purposes: Vec::new(),
            asked: asked.iter().map(|check| check.id(program)).collect(),
            unit,
            work: Work {
                searches: 1,
                ..RUNNING.replace(enclosing)
            },
            end,
            time: begin.elapsed(),
        });
        result
    }

    /// Lists a search that no engine has run.
    pub fn add(&self, entry: Entry) {
        lock(&self.items).push(Item::Search(entry));
    }

    /// The searches so far, in order.
    #[must_use]
    pub fn entries(&self) -> Vec<Entry> {
        let mut entries = Vec::new();
        for item in &*lock(&self.items) {
            match item {
                Item::Search(entry) => entries.push(entry.clone()),
                Item::Part(purpose, part) => {
                    for mut entry in part.entries() {
                        entry.purposes = [purpose.as_slice(), &entry.purposes].concat();
                        entries.push(entry);
                    }
                }
            }
        }
        entries
    }

    /// The total work of the searches so far.
    #[must_use]
    pub fn total(&self) -> Work {
        let entries = self.entries().into_iter();
        entries.fold(Work::default(), |sum, entry| sum + entry.work)
    }
}
