//! Checks a log again for each ignored field that may be the name of the lock, such as `key` or `resource`.
//!
//! An *ignored* field is a field that the user has not mapped to the audit's format. Without the name, the events of different locks
//! look like events of one lock. If the two checks disagree about a property, its findings are reported as only *possible*.

use std::collections::HashMap;

use super::comparison::{Judge, Reading, doubt_differences, prefer_violations};
use crate::error::Error;
use crate::history::{History, LockField, Name};
use crate::report::Report;

pub(super) fn check(history: &History, judge: Judge<'_>) -> Result<Report, Error> {
    let mut report = judge(history)?;
    for field in &history.lock_fields {
        let other = judge(&with_lock(history, field))?;
        prefer_violations(&mut report, &other);
        doubt_differences(&mut report, other, |reading, _| {
            let name = &field.path;
            let verb = match reading {
                Reading::Assumed => "does not name",
                Reading::Other => "names",
            };
            format!(
                "the ignored field `{name}` {verb} the lock. Pass `--map lock={name}` if it names \
                 the lock, and `--map lock=-` if it does not"
            )
        });
    }
    Ok(report)
}

/// The history in which `field` names the lock. An event without the field belongs to the last lock that its client named.
fn with_lock(history: &History, field: &LockField) -> History {
    let mut other = history.clone();
    // Only the hashes of the field's values are stored. A hash stands for a known lock if it is the hash of that lock's name, and
    // otherwise gets a new name.
    let mut locks = HashMap::<u64, Name>::new();
    for lock in history.records.iter().filter_map(|record| record.lock) {
        locks.insert(LockField::hash(history.text(lock)), lock);
    }
    for value in field.values.iter().flatten() {
        let name = || other.name(&format!("{} {value:x}", field.path));
        locks.entry(value.get()).or_insert_with(name);
    }
    let mut records = Vec::from_iter(other.records_with_unmapped());
    records.sort_by_key(|record| record.start);
    let mut latest = HashMap::new();
    for record in records {
        let named = record.lock.or_else(|| Some(locks[&field.of(record)?]));
        let lock = latest.entry(record.client).or_insert(None);
        *lock = named.or(*lock);
        record.lock = *lock;
    }
    other
}
