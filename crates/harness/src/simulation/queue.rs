//! The trials that wait to run, by priority.

use std::collections::{BTreeMap, VecDeque};

use super::order::Priority;
use super::trial::Trial;

#[derive(Default)]
pub(super) struct Queue(BTreeMap<Priority, VecDeque<Trial>>);

impl Queue {
    pub(super) fn len(&self) -> usize {
        self.0.values().map(VecDeque::len).sum()
    }

    pub(super) fn extend(&mut self, trials: impl IntoIterator<Item = Trial>) {
        for trial in trials {
            self.0.entry(trial.priority).or_default().push_back(trial);
        }
    }

    /// Puts it before the others of its priority.
    pub(super) fn push_front(&mut self, trial: Trial) {
        self.0.entry(trial.priority).or_default().push_front(trial);
    }

    /// Removes up to `most` trials of the first priority that has any.
    pub(super) fn take(&mut self, most: usize) -> Vec<Trial> {
        let first = self.0.values_mut().find(|it| !it.is_empty());
        first.map_or_else(Vec::new, |it| it.drain(..most.min(it.len())).collect())
    }
}
