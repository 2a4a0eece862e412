//! The trials that wait to run, by priority.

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

    /// Puts it before the others of its priority.
    pub(crate) fn push_front(&mut self, trial: Trial) {
        self.0.entry(trial.priority).or_default().push_front(trial);
    }

    /// Removes up to `most` trials of the first priority that has any.
    pub(crate) fn take(&mut self, most: usize) -> Vec<Trial> {
        let first = self.0.values_mut().find(|it| !it.is_empty());
        first.map_or_else(Vec::new, |it| it.drain(..most.min(it.len())).collect())
    }
}
