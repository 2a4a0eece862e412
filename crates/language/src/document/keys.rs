//! The keys and numeric ranges of the short form, shared by the file reader, overrides and the
//! schema.

/// A key with an example value for error messages.
#[derive(Clone, Copy, Debug)]
pub struct Key {
    /// The key as it is written.
    pub name: &'static str,
    /// A right-hand side that is allowed.
    pub example: &'static str,
}

/// A key with its example.
pub const fn key(name: &'static str, example: &'static str) -> Key {
    Key { name, example }
}

/// The file format. Unlike the other top-level keys, it cannot be overridden.
pub const FORMAT: &[Key] = &[key("format", "4")];

/// Keys outside of any table, in the order in which files have them.
pub const MODEL: &[Key] = &[
    key("name", r#""my-lock""#),
    key("summary", r#""a one-line description""#),
    key("source", r#""where this comes from""#),
    key("require", r#"["stale-overwrite", "lost-update"]"#),
    key("seeded-fault", r#""quorum-of-one""#),
];

/// Tables of a model file; `[client]` and `[variant]` in double brackets.
pub const TABLES: &[Key] = &[
    key("lock", "[lock]"),
    key("client", "[[client]]"),
    key("resource", "[resource]"),
    key("adversary", "[adversary]"),
    key("time", "[time]"),
    key("clock", "[clock]"),
    key("variant", "[[variant]]"),
];

/// Keys of `[lock]`.
pub const LOCK: &[Key] = &[
    key("servers", "5"),
    key("ttl", "10"),
    key("token", r#""counter""#),
    key("expiry", r#""clock""#),
    key("reach", r#""all""#),
];

/// Keys of a `[[client]]`.
pub const CLIENT: &[Key] = &[
    key("name", r#""A""#),
    key("program", r#"["acquire", "read", "write", "release"]"#),
    key("arrives", r#""any""#),
    key("rounds", r#""any""#),
    key("attempts", r#""any""#),
    key("pausable", "true"),
];

/// Keys of `[time]`.
pub const TIME: &[Key] = &[key("step", r#""10ms""#)];

/// Keys of `[resource]`.
pub const RESOURCE: &[Key] = &[key("fencing", r#""on""#)];

/// Keys of `[adversary]`.
pub const ADVERSARY: &[Key] = &[key("pauses", r#""any""#)];

/// Keys of the table that `pauses` can be.
pub const PAUSES: &[Key] = &[
    key("count", "1"),
    key("length", "14"),
    key("gap", r#""1m""#),
];

/// Keys of a `[[variant]]`.
pub const VARIANT: &[Key] = &[
    key("name", r#""fenced""#),
    key("summary", r#""what is different, in one line""#),
    key("kind", r#""configurable""#),
    key("set", r#"{ "resource.fencing" = "on" }"#),
    key("expect", r#"{ stale-overwrite = "proved" }"#),
];

/// The inclusive ranges of numeric keys. Durations are in ticks.
pub mod range {
    use std::ops::RangeInclusive;

    /// `lock.servers`: a set of servers is 64 bits.
    pub const SERVERS: RangeInclusive<u16> = 1..=64;
    /// `lock.ttl`.
    pub const TTL: RangeInclusive<u16> = 1..=10_000;
    /// `adversary.pauses.count`.
    pub const PAUSE_COUNT: RangeInclusive<u16> = 1..=1000;
    /// `adversary.pauses.length`.
    pub const PAUSE_LENGTH: RangeInclusive<u16> = 1..=10_000;
    /// `arrives` of a client.
    pub const ARRIVES: RangeInclusive<u16> = 0..=10_000;
    /// `rounds` of a client.
    pub const ROUNDS: RangeInclusive<u16> = 1..=100;
    /// `attempts` of a client in one round.
    pub const ATTEMPTS: RangeInclusive<u16> = 1..=100;
}

/// The names of these keys.
pub fn names(keys: &[Key]) -> impl Iterator<Item = &'static str> {
    keys.iter().map(|key| key.name)
}
