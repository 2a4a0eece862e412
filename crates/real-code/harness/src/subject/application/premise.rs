//! Classifies a write that differs from the passing runs, such as a lost update. That decides the `Fix`, if there is one.

use super::diagnosis::overlap;
use super::difference::{Difference, Finding};
use crate::findings::Premise;
use crate::runner::record::{FaultPoint, Record};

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

/// Whether a fault has struck this write, or its process before it.
fn is_held_up(record: &Record, write: FaultPoint) -> bool {
    let mut own = record
        .faults()
        .filter(|it| it.fault.worker == write.worker && it.from <= write.at);
    own.any(|applied| {
        let has_exited = record
            .exits
            .iter()
            .any(|it| it.copy == write.worker && (applied.from..write.at).contains(&it.at));
        let is_overtaken = applied.until > applied.from.time || applied.fault.kind.can_free_lock();
        is_overtaken && (applied.fault.request == write.request || !has_exited)
    })
}
