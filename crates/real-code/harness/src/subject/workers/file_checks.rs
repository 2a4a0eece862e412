//! Checks two settings of a *server file*, which describes a lock server for which the test has no built-in support.
//!
//! The file's ignored requests, at which no faults are injected, must not include the request that acquires the lock. And its
//! `reset` command must free the lock, so that one run cannot affect the next run.
//!
//! A *worker* is a program that uses the lock library, and prints `hold` when it has the lock. A *lone* run has only one worker, and
//! a *rival* is another worker. A *loose match* is a request that an ignored pattern matches, but perhaps only in its data.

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

/// The ignored patterns of the file, without the patterns that match an acquisition, as `PING` does for a lock named `SHIPPING`.
/// Such a pattern may match renewals and releases too. An acquisition is the last request before `hold`, or any request that keeps a
/// rival out.
pub(super) fn without_acquisition(workers: &Workers, lane: &mut Lane) -> Result<IgnoredRequests> {
    let (mut ignored, mut probe) = (workers.ignored.clone(), workers.clone());
    probe.ignored.excludes_loose_matches = true;
    let lone = probe.run_without_faults(lane, Work::Short, Setup::alone(0))?;
    ignored.stop_ignoring(&lone.acquisition);
    let (lease, permits) = (workers.options.lease, workers.options.permits());
    for (request, bytes) in &lone.loose_acquisitions {
        // The time at which the rivals have taken all permits if worker A has this fault at the request, or else the end of the run.
        let mut rival_holds = |kind| -> Result<Millis> {
            let record = probe.run_with_fault(lane, 0, *request, kind)?;
            let hold = record.holds.get(permits - 1);
            Ok(hold.map_or(record.now, |it| it.from.time))
        };
        // With `PauseReply`, the server executes the request before the worker pauses, and with `Pause` it does not. If the rivals
        // wait clearly longer in the first case, the request has taken the lock.
        if rival_holds(Kind::PauseReply)? > rival_holds(Kind::Pause)? + lease / 2 {
            ignored.stop_ignoring(bytes);
        }
    }
    Ok(ignored)
}

/// Checks that `reset` frees the lock, by repeating the lone run `first` twice. The first repetition ends while the worker holds the
/// lock, and the second starts within that lease. The worker must then get the lock at most a quarter of a lease later than in
/// `first`.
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
