//! Learns from a holder that runs alone which of its requests renew or check the lock.
//!
//! This uses the records of two runs of one worker: a run with `short` work, which ends with a release, and a run with `endless`
//! work. A *hold* is the period in which the worker believes that it has the lock. The *targets* of a request are the keys or tables
//! that it names, and its *pattern* is its text without the values that vary.

use std::collections::BTreeSet;

use super::judge::bare_request;
use crate::findings::Renewal;
use crate::runner::record::{Access, Moment, Record};
use crate::time::Millis;

/// The keys and tables that some requests name, without those that they only create.
fn targets(record: &Record, is_wanted: impl Fn(Moment, &Access) -> bool) -> BTreeSet<&String> {
    let mut targets = BTreeSet::new();
    for (at, accesses) in &record.accesses {
        for access in accesses {
            if is_wanted(*at, access) && !access.pattern.to_uppercase().starts_with("CREATE ") {
                targets.extend(&access.targets);
            }
        }
    }
    targets
}

/// The keys or tables that make up the lock. These are the targets of a holder's release if the holder also keeps writing one of them,
/// and otherwise all targets that it uses outside its work.
fn lock_targets<'a>(short: &'a Record, endless: &'a Record) -> BTreeSet<&'a String> {
    let hold = &short.holds[0];
    // The release consists of the requests that follow the end of the hold at the same virtual time.
    let released = targets(short, |at, _| {
        hold.until
            .is_some_and(|end| end < at && end.time == at.time)
    });
    let written = targets(endless, |at, access| {
        access.can_write
            && at.time > hold.from.time
            && endless.holds.iter().any(|hold| hold.includes(at))
    });
    if released.is_disjoint(&written) {
        targets(short, |at, _| !hold.includes(at))
    } else {
        released
    }
}

/// The distinct requests that the holder sends during short and endless work, without the requests that name only keys or tables
/// other than the lock's.
pub(super) fn renewals(short: &Record, endless: &Record, lease: Millis) -> Vec<Renewal> {
    let targets = lock_targets(short, endless);
    let concerns_lock = |access: &Access| {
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
            if hold.includes(*at)
                && at.time > hold.from.time
                && accesses.iter().any(concerns_lock)
                && found.iter().all(|known| known.request != request)
            {
                found.push(Renewal {
                    request: request.to_owned(),
                    success: step
                        .pattern
                        .clone()
                        .filter(|_| at.time <= hold.from.time + lease),
                    is_periodic,
                });
            }
        }
    }
    // A renewal may fall back to the read and the write of an acquisition, so the last two requests before the hold are added too.
    if !found.is_empty() {
        for (at, accesses) in short.accesses.range(..short.holds[0].from).rev().take(2) {
            if accesses.iter().any(concerns_lock) {
                let request = bare_request(&short.steps[at.step - 1]).to_owned();
                found.push(Renewal {
                    request,
                    ..Renewal::default()
                });
            }
        }
    }
    found
}
