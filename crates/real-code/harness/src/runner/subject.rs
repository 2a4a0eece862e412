//! The interface between the search of `fencepost test` and its *subject*, which is either the workers of a lock library or an
//! application.
//!
//! A *schedule* is the work and the faults of one run. A `Trial` is a schedule that is planned to run, and an `Outcome` is what its
//! run has shown. The search starts with *roots*, and adds one *extension* at a time: a fault, or a *yield* in which a worker lets
//! the others go first. A *guard* is a check that keeps a test from passing if its runs could not have shown a bug. A `Lane` is one
//! set of servers and workers, and the `Pool` runs jobs on several lanes in parallel.

use super::lane::Lane;
use super::pool::Pool;
use super::trial::{Extension, Outcome, Trial};
use crate::error::Result;
use crate::findings::Findings;
use crate::schedule::Schedule;
use crate::server::nodes::Layout;

/// A kind of program under test. No method that affects a verdict has a default implementation, so a new guard must be written for
/// every subject.
pub(crate) trait Subject: Clone + Send + Sync + 'static {
    /// The servers that the subject needs.
    fn layout(&self) -> Layout;

    /// Learns from runs without faults what to expect, and rejects code that cannot be tested.
    fn calibrate(&mut self, pool: &mut Pool<'_>, findings: &mut Findings) -> Result<()>;

    /// Records any reason for which a run may not prove anything. This is called before the run is counted.
    fn guard_run(&self, outcome: &Outcome, findings: &mut Findings);

    /// Looks for anything that could have hidden a failure. This is called after a search that has not found a failure.
    fn guard_pass(&self, pool: &mut Pool<'_>, findings: &mut Findings) -> Result<()>;

    /// The schedules from which a search starts.
    fn plan_roots(&self, pool: &mut Pool<'_>, findings: &mut Findings) -> Result<Vec<Trial>>;

    /// The extensions of a schedule that has run. They include faults only if the schedule `has_room` for another fault, and are
    /// otherwise only yields.
    fn plan_extensions(&mut self, outcome: &Outcome, has_room: bool) -> Vec<Extension>;

    /// The further trials that follow from this outcome, in which the programs go on for longer after their faults.
    fn plan_longer_runs(&mut self, outcome: &Outcome) -> Vec<Trial>;

    /// Runs a schedule, and finds the violations that are [new](Trial::is_new) in it, which means that they need its last fault.
    fn judge(&self, lane: &mut Lane, trial: Trial) -> Result<Outcome>;

    /// The defects and properties that fail the test, each with its simplest schedule.
    fn failures(&self, findings: &Findings) -> Vec<(String, Schedule)>;

    /// Examines the findings that a report would show more closely, for example with further runs.
    fn review(&mut self, _: &mut Pool<'_>, _: &mut Findings) -> Result<()> {
        Ok(())
    }
}
