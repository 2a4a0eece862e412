//! What a search needs from the code under test.

use super::lane::Lane;
use super::pool::Pool;
use super::trial::{Extension, Outcome, Trial};
use crate::error::Result;
use crate::findings::Findings;
use crate::schedule::Schedule;
use crate::server::nodes::Layout;

/// No method that bears on a verdict has a default, so a new guard must be written for every subject.
pub(crate) trait Subject: Clone + Send + Sync + 'static {
    fn layout(&self) -> Layout;

    /// Learns from runs without faults what to expect, and refuses code that could not be tested.
    fn calibrate(&mut self, pool: &mut Pool<'_>, findings: &mut Findings) -> Result<()>;

    /// Notes why a run may be no evidence, before it is counted.
    fn guard_run(&self, outcome: &Outcome, findings: &mut Findings);

    /// Looks for what could have hidden a failure, after a test that has found none.
    fn guard_pass(&self, pool: &mut Pool<'_>, findings: &mut Findings) -> Result<()>;

    /// The schedules from which a search starts.
    fn plan_roots(&self, pool: &mut Pool<'_>, findings: &mut Findings) -> Result<Vec<Trial>>;

    /// The yields to add to a schedule that has run, and the faults too if it `has_room` for another.
    fn plan_extensions(&mut self, outcome: &Outcome, has_room: bool) -> Vec<Extension>;

    /// The runs that go on after their faults, if this one leads to any.
    fn plan_longer_runs(&mut self, outcome: &Outcome) -> Vec<Trial>;

    /// Runs a schedule, and finds the violations that are [new](Trial::is_new) in it.
    fn judge(&self, lane: &mut Lane, trial: Trial) -> Result<Outcome>;

    /// The defects and properties that fail the test, each with its simplest schedule.
    fn failures(&self, findings: &Findings) -> Vec<(String, Schedule)>;

    /// Looks closer at the examples that a report would show.
    fn review(&mut self, _: &mut Pool<'_>, _: &mut Findings) -> Result<()> {
        Ok(())
    }
}
