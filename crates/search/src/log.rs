//! The list of the searches that a check has taken. It influences no verdict.

use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use fencepost_semantics::property::CheckSet;

/// One call of an engine.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Entry {
    /// Why it was needed.
    pub reason: &'static str,
    /// The properties that took part.
    pub asked: CheckSet,
    /// `None` if it was abandoned.
    pub states: Option<usize>,
    /// How long it took.
    pub time: Duration,
}

/// Clones share their entries.
#[derive(Clone, Debug, Default)]
pub struct Log(Arc<Mutex<Vec<Entry>>>);

impl Log {
    pub(crate) fn push(&self, entry: Entry) {
        let mut entries = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        entries.push(entry);
    }

    /// The searches so far, in order.
    #[must_use]
    pub fn entries(&self) -> Vec<Entry> {
        self.0
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .clone()
    }
}
