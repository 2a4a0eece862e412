//! Checks a recorded execution, the *history*, for the properties that relate writes to grants, and for `duplicate-effect`. Each
//! check returns a *witness*, which has the events that violate the property, or `None` if the history does not violate it.
//!
//! A *grant* is a period in which a client has unexpired leases from a quorum of the servers. It is identified by the position in
//! the history at which it began, so a newer grant compares greater. A *blind* write does not depend on an earlier read.

use std::collections::HashMap;

use fencepost_language::analysis::shared_data::contested_values;
use fencepost_language::program::mode::UnlockedWrites;
use fencepost_language::program::{ClientId, DataId, LockId};
use fencepost_semantics::interpreter::observation::Provenance;
use fencepost_semantics::interpreter::signal::Signal;
use fencepost_semantics::interpreter::{Observation, Value};
use fencepost_semantics::property::holders_for;

use super::grants::Grants;
use super::history::{History, Position, What};
use super::witness::{Action, Witness};

/// An attempt to write a value that a lock guards.
struct Write {
    at: Position,
    data: DataId,
    lock: LockId,
    client: ClientId,
    /// The grant that its thread was under when it issued the write.
    grant: Option<Position>,
    is_blind: bool,
}

impl Write {
    fn action(&self, grants: &Grants<'_>) -> Action {
        grants
            .leases
            .action(self.lock, self.client, self.at, self.grant)
    }
}

/// Lists the writes to values that a lock guards: the accepted writes if `accepted` is true, and otherwise the rejected writes.
fn writes(history: &History<'_>, grants: &Grants<'_>, accepted: bool) -> Vec<Write> {
    let write = |(at, seen): (Position, &Observation)| {
        let (thread, data) = match *seen {
            Observation::Wrote { thread, data, .. } if accepted => (thread, data),
            Observation::WriteRefused(thread, data) if !accepted => (thread, data),
            _ => return None,
        };
        let lock = history.program.data[data].guard?;
        let client = history.program.client_of(thread);
        Some(Write {
            at,
            data,
            lock,
            client,
            grant: grants.under(lock, at),
            is_blind: matches!(
                seen,
                Observation::Wrote {
                    from: Provenance::Nothing,
                    ..
                }
            ),
        })
    };
    history.seen().filter_map(write).collect()
}

/// Finds a write that is accepted after a write to the same value under a newer grant. Locks that allow several holders are
/// ignored.
pub(super) fn stale_overwrite(history: &History<'_>, grants: &Grants<'_>) -> Option<Witness> {
    let writes = writes(history, grants, true);
    writes
        .iter()
        .filter(|late| late.grant.is_some() && history.program.sharing.permits(late.lock) == 1)
        .find_map(|late| {
            let early = writes.iter().rfind(|early| {
                early.at < late.at && early.data == late.data && early.grant > late.grant
            })?;
            let both = [early, late].map(|it| it.action(grants));
            Some(Witness::StaleOverwrite(late.data, both))
        })
}

/// Finds a write that is accepted from a client that does not have unexpired leases from a quorum.
pub(super) fn unlocked_write(history: &History<'_>, grants: &Grants<'_>) -> Option<Witness> {
    let (program, leases) = (history.program, &grants.leases);
    // With `ForbiddenWithoutGrant`, a write only counts if it is blind, the writer has never had a grant, another client holds the
    // lock, and clients compete for the value.
    let intrudes = |write: &Write| {
        let holds = |other| {
            program
                .sharing
                .family(write.lock)
                .any(|lock| leases.holds(lock, other, write.at))
        };
        let mut holders = holders_for(program, write.client).into_iter();
        write.is_blind
            && holders.all(|holder| leases.latest(write.lock, holder, write.at).is_none())
            && history
                .clients()
                .any(|other| other != write.client && holds(other))
            && contested_values(program).contains(&write.data)
    };
    let counts_all = program.mode.unlocked_writes != UnlockedWrites::ForbiddenWithoutGrant;
    writes(history, grants, true)
        .iter()
        .find(|write| {
            !leases.holds(write.lock, write.client, write.at) && (counts_all || intrudes(write))
        })
        .map(|write| Witness::UnlockedWrite(write.data, write.action(grants)))
}

/// Finds a write that is rejected although it was issued under the newest grant, and that grant has not ended.
pub(super) fn false_rejection(history: &History<'_>, grants: &Grants<'_>) -> Option<Witness> {
    let write = writes(history, grants, false).into_iter().find(|it| {
        let newest = history
            .clients()
            .filter_map(|client| grants.leases.latest(it.lock, client, it.at))
            .max();
        it.grant == newest
            && history.program.sharing.permits(it.lock) == 1
            && newest
                .and_then(|it| grants.leases.grantee(it))
                .is_some_and(|holder| grants.leases.holds(it.lock, holder, it.at))
    })?;
    Some(Witness::FalseRejection(write.data, write.action(grants)))
}

/// Finds an effect that happens twice for the same job. The job is named by the record directly before the effect.
pub(super) fn duplicate_effect(history: &History<'_>) -> Option<Witness> {
    let mut done = HashMap::new();
    (1..)
        .zip(history.records.windows(2))
        .find_map(|(at, pair)| {
            let (
                What::Signal(Signal::Job(job)),
                What::Seen(Observation::Effect { thread, effect, .. }),
            ) = (pair[0].what, pair[1].what)
            else {
                return None;
            };
            let job = match job {
                Value::Grant { to, .. } => to.map_or(Value::None, Value::Client),
                // A counter that was never incremented does not identify a job.
                Value::Counter(0) => Value::None,
                job => job.clone(),
            };
            let action = history.action(history.program.client_of(*thread), at);
            let first = done.insert((effect, job), action)?;
            Some(Witness::DuplicateEffect(*effect, [first, action]))
        })
}
