//! Recognises a worker that takes its lock through the data's port.
//!
//! That port does not get the faults of a lock server. If both ports lead to one server, such a worker therefore gets the
//! lock's port for the data too.

use super::Workers;
use super::setup::Setup;
use crate::error::{Error, Result};
use crate::runner::lane::Lane;
use crate::runner::record::Record;
use crate::server::node::STORE;
use crate::workload::Work;

/// Whether a lone worker has first changed a key through the data's port, or has used only that port before its `hold`.
pub(super) fn is_used_for_lock(record: &Record) -> bool {
    let Some(hold) = record.holds.first() else {
        return false;
    };
    let nodes = |steps: usize| {
        let patterns = record.steps[..steps].iter();
        patterns.filter_map(|step| step.pattern.as_ref()?.node)
    };
    match record.changes.first().filter(|it| it.at < hold.from) {
        Some(change) => nodes(change.at.step).next_back() == Some(STORE),
        None => nodes(hold.from.step).max() == Some(STORE),
    }
}

/// Fails if the lock works on a store that is a server of its own. Workers that overlap have no lock, and are tested as usual.
pub(super) fn reject_lock_on_store(workers: &Workers, lane: &mut Lane) -> Result<()> {
    let record = workers.run_without_faults(lane, Work::Short, Setup::ONE_ROUND)?;
    let holds = &record.holds;
    let holders = holds.iter().map(|new| {
        let others = holds.iter().filter(|hold| hold.includes(new.from));
        others.count()
    });
    if holders.max() > Some(workers.options.permits()) {
        return Ok(());
    }
    Err(Error::new(
        "the workers take their lock through FENCEPOST_DATA_PORT, which leads to a separate server for the data\n  \
         That server does not get the faults of a lock server, so the lock would not be tested. \
         Take the lock through the port in FENCEPOST_PORTS.",
    ))
}
