//! The settings with which the runner executes a test, with all defaults resolved.
//!
//! A *schedule* is the work and the faults of one run, and a *search* runs many schedules. A run's *driver* is the code that starts
//! its processes and says when the run ends.

use std::time::Duration;

use crate::partition::Partition;
use crate::schedule::Schedule;
use crate::server::nodes::Layout;
use crate::time::Millis;

pub(crate) struct Settings {
    /// The servers to start.
    pub(crate) layout: Layout,
    pub(crate) lease: Millis,
    /// How long a run goes on after its last fault, unless its driver decides otherwise.
    pub(crate) horizon: Millis,
    /// The only schedule to run, in place of a search.
    pub(crate) schedule: Option<Schedule>,
    pub(crate) most_faults: usize,
    /// The most schedules with two faults.
    pub(crate) budget: usize,
    /// The part of the search to run.
    pub(crate) partition: Partition,
    /// Whether the first confirmed failure ends the search (`--fail-fast`).
    pub(crate) ends_at_failure: bool,
    /// Whether a failure that needs no fault ends the search.
    pub(crate) ends_without_fault: bool,
    /// When the search simplifies the schedule of a finding, it keeps at least this many workers.
    pub(crate) fewest_workers: usize,
    pub(crate) threads: usize,
    pub(crate) timeout: Option<Duration>,
}
