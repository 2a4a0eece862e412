//! Classifies a write by which a failing run of an application differs from the passing runs.
//!
//! The class is called the *premise*, and it decides which `Fix` the report suggests, if any. A *copy* (also called a worker) is one
//! process of the application, and a *rival* is another copy. A `FaultPoint` identifies one request of a copy.

use super::diagnosis::overlap;
use super::difference::{Difference, Finding};
use crate::findings::Premise;
use crate::runner::record::{FaultPoint, Record};

/// The premise for the write of `finding`, or `None` if no known fix follows from that write.
pub(super) fn of_write(
    record: &Record,
    finding: &Finding<'_>,
    has_lost_lease: bool,
) -> Option<Premise> {
    let write = finding.write.point;
    match finding.difference {
        Difference::Missing => None,
        Difference::LostUpdate(_) => Some(Premise::LostUpdate),
        _ if overlap(record).is_some() => Some(Premise::Overlap),
        Difference::Changed | Difference::Extra(None) => None,
        // The write repeats the earlier write `first`.
        Difference::Extra(Some(first)) => {
            let is_of_rival = first.worker != write.worker;
            if is_of_rival && is_held_up(record, write) {
                Some(Premise::LateWrite { has_lost_lease })
            } else if has_lost_lease || record.faults().any(|it| it.from <= write.at) {
                Some(Premise::Repetition)
            } else {
                is_of_rival.then_some(Premise::Race)
            }
        }
    }
}

/// Whether a fault has hit this write or an earlier request of the same process, so that a rival could overtake the write.
fn is_held_up(record: &Record, write: FaultPoint) -> bool {
    let mut own = record
        .faults()
        .filter(|it| it.fault.worker == write.worker && it.from <= write.at);
    own.any(|applied| {
        let has_exited = record
            .exits
            .iter()
            .any(|it| it.copy == write.worker && (applied.from..write.at).contains(&it.at));
        // A rival can overtake if the fault lasts for some time, or can free the lock. A fault at an earlier request does not count
        // if the copy has exited since then, because the write then comes from a new process.
        let is_overtaken = applied.until > applied.from.time || applied.fault.kind.can_free_lock();
        is_overtaken && (applied.fault.request == write.request || !has_exited)
    })
}
