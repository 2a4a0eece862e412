//! The experiment which shows that a fence protects the data from a holder that has lost its lock.
//!
//! That a search has lost no data is not enough. A holder that checks its lock and then writes is unsafe, but one fault may
//! never take the lock away between those two steps. This experiment does: it holds back the write until a rival has the lock.

use super::Workers;
use super::setup::{Reset, Setup};
use crate::error::Result;
use crate::fault::Fault;
use crate::fault_kind::Kind;
use crate::names::worker_name;
use crate::runner::lane::Lane;
use crate::runner::record::Record;
use crate::schedule::Schedule;
use crate::workload::{Work, Workload};

/// The worker and the number of the request that first changes the data.
fn first_write(record: &Record) -> Option<(usize, u32)> {
    let write = record.writes.first()?;
    let request = record.requests_by(write.worker, record.event_moments[write.event]);
    Some((write.worker, request))
}

/// Whether a rival has begun to hold during the worker's fault, and before any write of the worker.
fn was_replaced(record: &Record, worker: usize) -> bool {
    let Some(fault) = record.applied.first() else {
        return false;
    };
    let write = record.writes.iter().find(|write| write.worker == worker);
    record.holds.iter().any(|hold| {
        hold.worker != worker
            && fault.from <= hold.from
            && hold.from.time < fault.until
            && write.is_none_or(|write| hold.from < record.event_moments[write.event])
    })
}

/// Whether a rival of the worker has written, and the data has every write that the store accepted.
fn keeps_all_writes(record: &Record, worker: usize) -> bool {
    let data = String::from_utf8_lossy(&record.data);
    let mut writers = record.writes.iter().map(|write| write.worker);
    writers.clone().any(|writer| writer != worker)
        && writers.all(|writer| data.contains(worker_name(writer)))
}

impl Workers {
    /// Whether the data stays correct if a holder sends a write, and loses its lock before that write arrives.
    pub(super) fn has_fence(&self, lane: &mut Lane) -> Result<bool> {
        let result = self.hold_back_write(lane);
        Ok(Workers::unless_worker_fails(lane, result)? == Some(true))
    }

    fn hold_back_write(&self, lane: &mut Lane) -> Result<bool> {
        let mut schedule = Schedule::without_faults(Workload(vec![Work::Short; 2]));
        let setup = Setup {
            rounds: 1,
            ..self.setup(&schedule)
        };
        let Some((worker, request)) = first_write(&self.run(lane, &schedule, setup)?) else {
            return Ok(false);
        };
        // A pause ends a lease, and a reset ends a session. The write's own connection breaks only if nothing else frees the lock.
        for (kind, reset_at_fault) in [
            (Kind::Pause, None),
            (Kind::Delay, Some(Reset::Others)),
            (Kind::Delay, Some(Reset::All)),
        ] {
            schedule.faults = vec![Fault::new(worker, request, kind)];
            let record = self.run(
                lane,
                &schedule,
                Setup {
                    reset_at_fault,
                    ..setup
                },
            )?;
            if was_replaced(&record, worker) {
                // Otherwise the worker may have released the lock after its write had failed, which shows no fence.
                let is_lost = reset_at_fault != Some(Reset::All)
                    || self.traits.ends_with_connection
                    || !record.workers[worker].disconnections.is_empty();
                return Ok(is_lost && keeps_all_writes(&record, worker));
            }
        }
        Ok(false)
    }
}
