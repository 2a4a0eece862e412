//! Experiments that show how a lock ends, by when a rival gets it. They need no key.

use super::Workers;
use super::judge::is_lock_request;
use super::ledger::shortest_lease;
use super::setup::{Setup, Silence};
use crate::error::Result;
use crate::fault_kind::Kind;
use crate::findings::Action;
use crate::runner::lane::Lane;
use crate::runner::record::{Moment, Record};
use crate::time::Millis;
use crate::workload::Work;

#[derive(Clone, Copy, Default)]
pub(super) struct Session {
    pub(super) ends_with_connection: bool,
    /// How long an isolated holder then keeps the lock, unless for ever.
    pub(super) timeout: Option<Millis>,
}

/// Whether a lock without a key ends with its connection.
///
/// It does if a rival gets it within the lease of a holder that crashes, and later if that holder is only cut off.
pub(super) fn session(workers: &Workers, lane: &mut Lane) -> Result<Session> {
    let (lease, permits) = (workers.options.lease, workers.options.permits());
    let record = workers.run_without_faults(lane, Work::Short, Setup::ONE_ROUND)?;
    let Some(hold) = record.holds.first() else {
        return Ok(Session::default());
    };
    let steps = record.steps[..hold.from.step].iter();
    let requests = steps.filter(|it| {
        it.worker == Some(hold.worker) && matches!(it.action, Action::Call | Action::Request)
    });
    let request = requests.fold(1, |number, _| number + 1);
    let mut takeover = |kind| -> Result<_> {
        let record = workers.run_with_fault(lane, hold.worker, request, kind)?;
        Ok(record.holds.get(permits).map(|it| it.from.time))
    };
    let expiry = hold.from.time + shortest_lease(lease);
    let Some(after_crash) = takeover(Kind::Crash)?.filter(|it| *it < expiry) else {
        return Ok(Session::default());
    };
    let after_isolation = takeover(Kind::Isolate)?;
    let ends_with_connection = after_isolation.is_none_or(|it| it > after_crash);
    let timeout = after_isolation
        .filter(|_| ends_with_connection)
        .map(|it| it - hold.from.time);
    Ok(Session {
        ends_with_connection,
        timeout,
    })
}

/// Whether the requests of a holder that stops by itself extend its lease.
///
/// They do if they write the lock's key, or if a rival waits longer when the holder falls silent after them than before.
pub(super) fn extends_lease(
    workers: &Workers,
    lane: &mut Lane,
    lock_key: Option<&[u8]>,
) -> Result<bool> {
    let permits = workers.options.permits();
    let mut silenced = |place| {
        let setup = Setup {
            lock_key,
            silence: Some(place),
            ..Setup::ONE_ROUND
        };
        workers.run_without_faults(lane, Work::Endless, setup)
    };
    let late = silenced(Silence::AtDrop(0))?;
    let Some(hold) = late.holds.first() else {
        return Ok(false);
    };
    let is_during =
        |at: Moment| hold.from.time < at.time && hold.until.is_none_or(|it| at.time < it.time);
    let mut contacts = late.workers[hold.worker].contacts.iter();
    if !contacts.any(|it| is_during(*it) && is_lock_request(&late.steps[it.step - 1])) {
        return Ok(false);
    }
    let takeover = |record: &Record| {
        record
            .holds
            .get(permits)
            .map_or(Millis::MAX, |it| it.from.time)
    };
    let mut changes = late.changes.iter();
    Ok(
        changes.any(|it| it.worker == hold.worker && it.is_of_lock && is_during(it.at))
            || takeover(&silenced(Silence::AtHold(0))?) < takeover(&late),
    )
}
