//! Declarations of keys, and the numeric ranges that models, schedules and sweeps share.

/// A key of a table. `S` is `()` unless the key is part of a schema.
#[derive(Clone, Copy, Debug)]
pub struct Key<S = ()> {
    /// The key as it is written.
    pub name: &'static str,
    /// A right-hand side that is allowed, for error messages.
    pub example: &'static str,
    /// What editors show about it.
    pub description: &'static str,
    /// Builds the schema of its values.
    pub schema: S,
}

/// A key with its example.
pub const fn key(name: &'static str, example: &'static str) -> Key {
    Key {
        name,
        example,
        description: "",
        schema: (),
    }
}

impl Key {
    /// Adds the description.
    pub const fn about(self, description: &'static str) -> Key {
        Key {
            description,
            ..self
        }
    }

    /// Adds the schema of its values.
    pub const fn takes<T>(self, schema: fn() -> T) -> Key<fn() -> T> {
        Key {
            name: self.name,
            example: self.example,
            description: self.description,
            schema,
        }
    }
}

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
pub fn names<S>(keys: &[Key<S>]) -> impl Iterator<Item = &'static str> {
    keys.iter().map(|key| key.name)
}
