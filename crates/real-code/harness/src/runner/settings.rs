//! What the runner needs to know of a test, with all defaults resolved.

use std::time::Duration;

use crate::partition::Partition;
use crate::schedule::Schedule;
use crate::server::nodes::Layout;
use crate::time::Millis;

pub(crate) struct Settings {
    pub(crate) layout: Layout,
    pub(crate) lease: Millis,
    /// How long a run goes on after its last fault, unless its driver decides otherwise.
    pub(crate) horizon: Millis,
    /// The only schedule to run, in place of a search.
    pub(crate) schedule: Option<Schedule>,
    pub(crate) most_faults: usize,
    /// The most schedules with two faults.
    pub(crate) budget: usize,
    pub(crate) partition: Partition,
    pub(crate) ends_at_failure: bool,
    /// Whether a failure that needs no fault ends the search.
    pub(crate) ends_without_fault: bool,
    /// An example is not shrunk to fewer.
    pub(crate) fewest_workers: usize,
    pub(crate) threads: usize,
    pub(crate) timeout: Option<Duration>,
}
