//! The queue of the trials that wait to run, ordered by priority. A *trial* is one planned run of the programs under test, with its
//! faults.

use std::collections::{BTreeMap, VecDeque};

use super::trial::{Priority, Trial};

#[derive(Default)]
pub(crate) struct Queue(BTreeMap<Priority, VecDeque<Trial>>);

impl Queue {
    pub(crate) fn len(&self) -> usize {
        self.0.values().map(VecDeque::len).sum()
    }

    pub(crate) fn extend(&mut self, trials: impl IntoIterator<Item = Trial>) {
        for trial in trials {
            self.0.entry(trial.priority).or_default().push_back(trial);
        }
    }

    /// Puts the trial before the other trials of the same priority.
    pub(crate) fn push_front(&mut self, trial: Trial) {
        self.0.entry(trial.priority).or_default().push_front(trial);
    }

    /// Removes up to `most` trials of the first priority that has any.
    pub(crate) fn take(&mut self, most: usize) -> Vec<Trial> {
        let first = self.0.values_mut().find(|it| !it.is_empty());
        first.map_or_else(Vec::new, |it| it.drain(..most.min(it.len())).collect())
    }
}
