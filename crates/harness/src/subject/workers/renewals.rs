//! Learns from a lone holder which of its requests renew or check the lock.

use std::collections::BTreeSet;

use super::judge::bare_request;
use crate::findings::Renewal;
use crate::runner::record::{Access, Record};
use crate::schedule::Millis;

/// The keys and tables that a worker uses to acquire and release. It may create others too.
fn lock_targets(short: &Record) -> BTreeSet<&String> {
    let is_schema = |access: &Access| access.pattern.to_uppercase().starts_with("CREATE ");
    let requests = short.accesses.iter();
    requests
        .filter(|(at, _)| !short.holds.iter().any(|hold| hold.includes(**at)))
        .flat_map(|(_, accesses)| accesses)
        .filter(|access| !is_schema(access))
        .flat_map(|access| &access.targets)
        .collect()
}

/// The requests during short and endless work, without those that name only other keys or tables.
pub(super) fn renewals(short: &Record, endless: &Record, lease: Millis) -> Vec<Renewal> {
    let targets = lock_targets(short);
    let concerns_lock = |access: &&Access| {
        targets.is_empty()
            || access.targets.is_empty()
            || access.targets.iter().any(|target| targets.contains(target))
    };
    let mut found: Vec<Renewal> = Vec::new();
    for (record, is_periodic) in [(endless, true), (short, false)] {
        let Some(hold) = record.holds.first() else {
            continue;
        };
        for (at, accesses) in &record.accesses {
            let step = &record.steps[at.step - 1];
            let request = bare_request(step);
            let accesses = Vec::from_iter(accesses.iter().filter(concerns_lock));
            if hold.includes(*at)
                && at.time > hold.from.time
                && !accesses.is_empty()
                && found.iter().all(|known| known.request != request)
            {
                found.push(Renewal {
                    request: request.to_owned(),
                    success: step
                        .pattern
                        .clone()
                        .filter(|_| at.time <= hold.from.time + lease),
                    is_periodic,
                    can_write: accesses.iter().any(|access| access.can_write),
                });
            }
        }
    }
    found
}
