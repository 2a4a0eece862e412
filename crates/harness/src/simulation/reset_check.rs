//! Checks that the `reset` of a server file frees the lock. Otherwise one schedule would affect the next.

use super::lane::Lane;
use super::node::PRIMARY;
use super::record::Record;
use crate::error::Result;

/// `run_alone` repeats the run `first`. Here it ends while the worker holds, and the next run starts within the lease.
pub(super) fn check(
    lane: &mut Lane<'_>,
    first: &Record,
    run_alone: impl Fn(&mut Lane<'_>) -> Result<Record>,
) -> Result<()> {
    if lane
        .options
        .server
        .file()
        .is_none_or(|it| it.reset.is_none())
    {
        return Ok(());
    }
    lane.is_checking_reset = true;
    let second = run_alone(lane).and_then(|_| run_alone(lane));
    lane.is_checking_reset = false;
    let latest = first.holds[0].from.time + lane.options.lease / 4;
    let outcome = match second?.holds.first().map(|it| it.from.time) {
        Some(time) if time <= latest => return Ok(()),
        Some(time) => format!("had to wait for {time} ms"),
        None => "did not get it".to_owned(),
    };
    Err(lane.nodes[PRIMARY].error(&format!(
        "`reset` leaves the lock held. A worker was killed while it held the lock, and after `reset` a lone worker \
         {outcome}. Make `reset` delete all data, or leave it out to get a new server for each schedule"
    )))
}
