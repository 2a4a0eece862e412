//! The list of the searches that a check has taken. It influences no verdict.

use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use fencepost_semantics::property::PropertySet;

use crate::{Findings, Pass};

/// One call of an engine.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Entry {
    /// Why it was needed.
    pub reason: &'static str,
    /// The properties that took part.
    pub asked: PropertySet,
    /// `None` if it was abandoned.
    pub states: Option<usize>,
    /// How long it took.
    pub time: Duration,
}

/// Clones share their entries.
#[derive(Clone, Debug, Default)]
pub struct Log(Arc<Mutex<Vec<Entry>>>);

impl Log {
    /// The searches so far, in order.
    #[must_use]
    pub fn entries(&self) -> Vec<Entry> {
        self.0
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .clone()
    }
}

impl Pass {
    /// Runs a search and lists it.
    pub(crate) fn logged<E>(
        &self,
        search: impl FnOnce(&Pass) -> Result<Findings, E>,
    ) -> Result<Findings, E> {
        let begin = Instant::now();
        let result = search(self);
        let mut entries = self.log.0.lock().unwrap_or_else(PoisonError::into_inner);
        entries.push(Entry {
            reason: self.reason,
            asked: self.asked,
            states: result.as_ref().ok().map(|it| it.statistics.states),
            time: begin.elapsed(),
        });
        result
    }

    pub(crate) fn because(self, reason: &'static str) -> Pass {
        Pass { reason, ..self }
    }
}
