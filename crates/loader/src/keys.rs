//! The keys and numeric ranges of the long form, shared by the reader, overrides and the schema.

use std::ops::RangeInclusive;

use fencepost_language::document::keys::{FORMAT, Key, key};

use super::library::Component;

pub(super) const MAX_SERVICES: usize = 8;

pub(super) const MAX_NAME_LEN: usize = 32;

/// The largest number that a parameter of the library takes.
pub(super) const MAX_PARAMETER: u16 = 10_000;

pub(super) const BUDGET: RangeInclusive<u16> = 0..=1000;

pub(super) const DELAY: RangeInclusive<u16> = 1..=100;

pub(super) const DELIVERY: [&str; 3] = ["delay", "under-way", "reorder"];

/// The range of the bound on in-flight messages per link.
pub(super) const IN_FLIGHT: RangeInclusive<u16> = 1..=12;

pub(super) const RESERVED: [&str; 10] = [
    "any", "all", "none", "nobody", "majority", "me", "caller", "now", "yes", "no",
];

/// Keys outside of any table.
pub(super) const TOP: &[Key] = &[
    key("name", r#""my-lock""#),
    key("summary", r#""a one-line description""#),
    key("source", r#""where this comes from""#),
    key("bounds", r#"["at most 2 rounds for each client"]"#),
    key("require", r#"["stale-overwrite", "lost-update"]"#),
    key("fair-polling", "true"),
];

const TABLES: &[Key] = &[
    key("parameter", "[parameter]"),
    key("service", "[service.lock]"),
    key("client", "[client.worker]"),
    key("node", "[node.host]"),
    key("network", "[network]"),
    key("clock", "[clock]"),
    key("time", "[time]"),
    key("adversary", "[adversary]"),
    key("property", "[property.my-invariant]"),
    key("variant", "[[variant]]"),
];

/// Keys of a parameter that is a choice.
pub(super) const CHOICE: &[Key] = &[key("value", r#""off""#), key("one-of", r#"["off", "on"]"#)];

/// Keys of `[service.NAME]` that are not about its code.
pub(super) const SERVICE: &[Key] = &[key("servers", "5"), key("quorum", r#""majority""#)];

/// Keys of `[client.NAME]` that are not about its code.
pub(super) const CLIENT: &[Key] = &[
    key("copies", r#"["A", "B"]"#),
    key("on", r#""host""#),
    key("pace", r#""any""#),
];

/// The keys that supply code. A table has one of them.
pub(super) const CODE: &[Key] = &[
    key("code", "'''…'''"),
    key("file", r#""my.lock""#),
    key("use", r#""library/store""#),
];

pub(super) const NODE: &[Key] = &[key("code", "'''…'''"), key("file", r#""my.lock""#)];

/// Keys of `[property.NAME]`.
pub(super) const PROPERTY: &[Key] = &[
    key("summary", r#""a one-line description""#),
    key("always", r#""(count c in client: c holds) <= 1""#),
    key("reachable", r#""A holds""#),
    key("for-each", r#""c in client""#),
    key("whenever", r#""lock.owner is nobody""#),
    key("eventually", r#""some c in client: c holds""#),
    key("within", "10"),
];

/// The deadline of a response property, in ticks.
pub(super) const WITHIN: RangeInclusive<u16> = 0..=30_000;

pub(super) const PAUSES: &[Key] = &[
    key("count", "1"),
    key("length", "14"),
    key("gap", r#""1m""#),
    key("of", r#"["A"]"#),
];

/// Keys of `[adversary.CLIENT.THREAD]`.
pub(super) const PAUSES_ALONE: &[Key] = &[key("pauses", r#""any""#)];

/// Keys of `[network.SERVICE.OPERATION]`.
pub(super) const LOSSES: &[Key] = &[
    key("loss", "1"),
    key("lost-answers", "1"),
    key("duplicates", "1"),
];

pub(super) const PARTITION: &[Key] = &[
    key("between", r#"["worker", "lock"]"#),
    key("times", "1"),
    key("length", "5"),
];

pub(super) const PARTITION_LENGTH: RangeInclusive<u16> = 1..=1000;

pub(super) const CLOCK: &[Key] = &[
    key("offset", "3"),
    key("rate", r#"["7/8", "1", "9/8"]"#),
    key("drift", r#""1%""#),
    key("jump", "{ ahead = 3, back = 3, times = 1 }"),
];

pub(super) const JUMP: &[Key] = &[key("ahead", "3"), key("back", "3"), key("times", "1")];

/// By how many ticks clocks may differ, or jump.
pub(super) const CLOCK_TICKS: RangeInclusive<u16> = 0..=100;

pub(super) const JUMPS: RangeInclusive<u16> = 0..=10;

/// A rate's denominator in a tick model.
pub(super) const RATE: RangeInclusive<u16> = 1..=100;

/// Both of its terms in a timed model, where a fine rate costs nothing.
pub(super) const TIMED_RATE: RangeInclusive<u16> = 1..=u16::MAX;

pub(super) fn model() -> Vec<Key> {
    [FORMAT, TOP, TABLES].concat()
}

pub(super) fn service(component: Option<&Component>) -> Vec<Key> {
    [SERVICE, CODE, &of_component(component)].concat()
}

pub(super) fn client(component: Option<&Component>) -> Vec<Key> {
    [CLIENT, CODE, &of_component(component)].concat()
}

pub(super) fn of_component(component: Option<&Component>) -> Vec<Key> {
    let wanted = component
        .into_iter()
        .flat_map(|component| component.parameters);
    wanted.map(|wanted| wanted.key).collect()
}
