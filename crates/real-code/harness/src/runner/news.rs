//! The progress messages and unconfirmed failures of schedules that are still running.
//!
//! A *schedule* is the work and the faults of one run. Schedules run in parallel on the threads of a *pool*, and each thread has a
//! *lane*, which is its own set of servers and workers. A failure is *unconfirmed* until a second run has shown it again.

use std::sync::{Arc, Mutex, MutexGuard};
use std::thread::{self, ThreadId};

use crate::schedule::Schedule;

#[derive(Default)]
struct Items {
    /// What each busy thread is doing, with the oldest activity first.
    activities: Vec<(ThreadId, String)>,
    /// The name of each failed property or defect, with the schedule that shows it.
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

    /// The activity that has lasted longest.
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
