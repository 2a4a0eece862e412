//! The keys with which a model enables faults, and the ranges of their values.
//!
//! These keys are in the tables `adversary` (pauses, crashes and restarts), `network` and `clock`.
//! `--set` and `sweep` can change them even if the file omits them.

use std::ops::RangeInclusive;

use fencepost_document::keys::names;
use fencepost_language::resolve::declaration::OWN_FAULTS;
use fencepost_language::settings::range;

use super::keys;

/// The built-in fault keys, excluding faults declared in code.
pub(super) fn all(services: &[&str], clients: &[&str]) -> Vec<String> {
    let machines = [services, clients].concat();
    let losses: Vec<&str> = names(keys::LOSSES).collect();
    let clocks: Vec<&str> = names(keys::CLOCK).collect();
    [
        of_table("adversary", &machines, &OWN_FAULTS),
        of_table("adversary", clients, &["pauses"]),
        of_table(
            "network",
            services,
            &[&keys::DELIVERY[..], &losses[..]].concat(),
        ),
        of_table("network", &[], &["partition"]),
        of_table("clock", &machines, &clocks),
    ]
    .concat()
}

/// Returns `TABLE.KEY` for each key, and `TABLE.NAME.KEY` for each name in `of` and each key.
fn of_table(table: &str, of: &[&str], keys: &[&str]) -> Vec<String> {
    let tables = of.iter().map(|name| format!("{table}.{name}"));
    let tables = std::iter::once(table.to_string()).chain(tables);
    let each = tables.flat_map(|table| keys.iter().map(move |key| format!("{table}.{key}")));
    each.collect()
}

/// The whole numbers that a fault key accepts, or `None` if the key is not a numeric fault key. The
/// key does not have to be in the file.
pub(super) fn numbers(key: &str) -> Option<RangeInclusive<u16>> {
    let parts: Vec<&str> = key.split('.').collect();
    match parts[..] {
        ["adversary", .., "pauses", "count"] => Some(range::PAUSE_COUNT),
        ["adversary", .., "pauses", "length"] => Some(range::PAUSE_LENGTH),
        ["adversary", .., "pauses", "gap"] => Some(0..=0),
        ["adversary", .., "pauses"] | ["adversary", .., "pauses", _] => None,
        ["network", .., "delay"] => Some(keys::DELAY),
        ["network", .., "under-way"] => Some(keys::IN_FLIGHT),
        ["network", .., "reorder"] | ["network", "partition", "between"] => None,
        ["network", "partition", "length"] => Some(keys::PARTITION_LENGTH),
        ["adversary" | "network", _, ..] => Some(keys::BUDGET),
        ["clock", .., "jump", "times"] => Some(keys::JUMPS),
        ["clock", .., "drift"] => Some(0..=0),
        ["clock", .., "offset"] => Some(keys::CLOCK_TICKS),
        ["clock", .., "jump", key] if names(keys::JUMP).any(|it| it == key) => {
            Some(keys::CLOCK_TICKS)
        }
        _ => None,
    }
}
