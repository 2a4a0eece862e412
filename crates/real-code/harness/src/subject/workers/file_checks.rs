//! Checks that a server file hides no acquisition, and lets no schedule affect the next.

use super::Workers;
use super::setup::Setup;
use crate::error::Result;
use crate::fault_kind::Kind;
use crate::ignored_requests::IgnoredRequests;
use crate::runner::lane::Lane;
use crate::runner::record::Record;
use crate::server::node::PRIMARY;
use crate::time::Millis;
use crate::workload::Work;

/// The entries to apply. One that matches the acquisition, as `PING` does for a lock named `SHIPPING`, may match renewals and
/// releases too, and is left out. An acquisition is the last request before `hold`, or one that keeps a rival out.
pub(super) fn without_acquisition(workers: &Workers, lane: &mut Lane) -> Result<IgnoredRequests> {
    let (mut ignored, mut probe) = (workers.ignored.clone(), workers.clone());
    probe.ignored.excludes_loose_matches = true;
    let lone = probe.run_without_faults(lane, Work::Short, Setup::alone(0))?;
    ignored.stop_ignoring(&lone.acquisition);
    let (lease, permits) = (workers.options.lease, workers.options.permits());
    for (request, bytes) in &lone.loose_acquisitions {
        let mut rival_holds = |kind| -> Result<Millis> {
            let record = probe.run_with_fault(lane, 0, *request, kind)?;
            let hold = record.holds.get(permits - 1);
            Ok(hold.map_or(record.now, |it| it.from.time))
        };
        if rival_holds(Kind::PauseReply)? > rival_holds(Kind::Pause)? + lease / 2 {
            ignored.stop_ignoring(bytes);
        }
    }
    Ok(ignored)
}

/// Repeats the lone run `first` twice. It ends while the worker holds, and the next run starts within the lease.
pub(super) fn check_reset(workers: &Workers, lane: &mut Lane, first: &Record) -> Result<()> {
    let options = &workers.options;
    if options.server.file().is_none_or(|it| it.reset.is_none()) {
        return Ok(());
    }
    let setup = Setup {
        is_checking_reset: true,
        ..Setup::alone(first.holds[0].worker)
    };
    workers.run_without_faults(lane, Work::Short, setup)?;
    let second = workers.run_without_faults(lane, Work::Short, setup)?;
    let latest = first.holds[0].from.time + options.lease / 4;
    let outcome = match second.holds.first().map(|it| it.from.time) {
        Some(time) if time <= latest => return Ok(()),
        Some(time) => format!("had to wait for {time} ms"),
        None => "did not get it".to_owned(),
    };
    Err(lane.nodes[PRIMARY].error(&format!(
        "`reset` leaves the lock held. A worker was killed while it held the lock, and after \
         `reset` a worker that ran alone {outcome}. Make `reset` delete all data, or leave it \
         out to get a new server for each schedule"
    )))
}
