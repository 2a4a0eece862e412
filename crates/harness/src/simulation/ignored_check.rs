//! Checks that a server file does not ignore the acquisition, as it would for `PING` and a lock named `SHIPPING`.

use super::lane::Lane;
use super::run::{Setup, run};
use crate::error::Result;
use crate::schedule::{Schedule, Work, Workload};

/// An entry that matches the acquisition may match renewals and releases too, so it is not applied at all.
pub(super) fn count_acquisition(lane: &mut Lane<'_>) -> Result<()> {
    if lane.ignored.names().is_empty() {
        return Ok(());
    }
    let setup = Setup {
        alone: Some(0),
        ..Setup::ONE_ROUND
    };
    let record = run(
        lane,
        &Schedule::without_faults(Workload(vec![Work::Short])),
        setup,
    )?;
    lane.ignored.stop_ignoring(&record.acquisition);
    Ok(())
}
