//! The inclusive ranges of the numeric keys. Model files, schedule files and the command `sweep` all use these ranges.
//!
//! Durations are in *ticks*, the model's unit of time. A *round* is one run of a client's program.

use std::ops::RangeInclusive;

/// `lock.servers`, the number of lock servers. The maximum is 64, because a set of servers is stored in 64 bits.
pub const SERVERS: RangeInclusive<u16> = 1..=64;
/// `lock.ttl`, the length of a lease.
pub const TTL: RangeInclusive<u16> = 1..=10_000;
/// `adversary.pauses.count`, the number of times that clients can be paused.
pub const PAUSE_COUNT: RangeInclusive<u16> = 1..=1000;
/// `adversary.pauses.length`, the length of the longest pause.
pub const PAUSE_LENGTH: RangeInclusive<u16> = 1..=10_000;
/// A client's `arrives`, the time at which the client starts.
pub const ARRIVES: RangeInclusive<u16> = 0..=10_000;
/// A client's `rounds`, the number of times that it runs its program.
pub const ROUNDS: RangeInclusive<u16> = 1..=100;
/// A client's `attempts`, the number of times that it tries to acquire the lock in one round.
pub const ATTEMPTS: RangeInclusive<u16> = 1..=100;
