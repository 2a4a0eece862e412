//! The progress messages and unconfirmed failures of schedules that are still running.

use std::sync::{Arc, Mutex, MutexGuard};
use std::thread::{self, ThreadId};

use crate::schedule::Schedule;

#[derive(Default)]
struct Items {
    activities: Vec<(ThreadId, String)>,
    failures: Vec<(String, Schedule)>,
}

/// Shared by a pool and its lanes.
#[derive(Clone, Default)]
pub(crate) struct News(Arc<Mutex<Items>>);

impl News {
    fn items(&self) -> MutexGuard<'_, Items> {
        self.0.lock().expect("no holder panics")
    }

    /// Says what this thread does, until its job ends.
    pub(crate) fn begin(&self, activity: impl Into<String>) {
        self.end_activity();
        self.items()
            .activities
            .push((thread::current().id(), activity.into()));
    }

    pub(super) fn end_activity(&self) {
        self.items()
            .activities
            .retain(|it| it.0 != thread::current().id());
    }

    /// The one that has lasted longest.
    pub(super) fn activity(&self) -> Option<String> {
        self.items().activities.first().map(|it| it.1.clone())
    }

    pub(super) fn add_failures(&self, failures: Vec<(String, Schedule)>) {
        self.items().failures.extend(failures);
    }

    pub(super) fn take_failures(&self) -> Vec<(String, Schedule)> {
        std::mem::take(&mut self.items().failures)
    }
}
