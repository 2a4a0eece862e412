//! The inclusive ranges of numeric keys, which models, schedules and sweeps share.
//! Durations are in ticks.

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
