//! The buckets of a compact set, and the operations on single entries.
//!
//! ```text
//! count (8 bits) │ tags (8 remainder bits each) │ the rest of each entry
//! ```
//!
//! The set stores hashes, which are a bijection of its keys. The high part of a hash selects its *home* bucket, and only the other
//! part, the *remainder*, is stored. A bucket is one cache line with several *places*. If the home bucket is full, the entry goes to
//! one of the next buckets, and its *distance* says how far it went.
//!
//! An entry's *tag* is the lowest byte of its remainder, so that all tags of a bucket can be compared together. Its *rest* has, from
//! the highest bit to the lowest, the other bits of the remainder, the distance, and the pending flag. A state is *pending* if the
//! search has reached it only by a fault and may still find a cheaper path, and otherwise it is *settled*.
//!
//! Vacant places are zero. Whether a key is new is unpredictable, so no branch depends on it.

use std::hint::select_unpredictable;

use prefetch_index::prefetch_index;

use super::{LOOKAHEAD, Position, Presence};
use crate::parallel::word::equal_bytes;

/// The bytes of a bucket, which is one cache line.
pub(super) const BUCKET: usize = 64;

pub(super) type Bucket = [u8; BUCKET];

const DISTANCE_BITS: u32 = 4;
const MAX_DISTANCE: usize = (1 << DISTANCE_BITS) - 1;

const TAG_BITS: u32 = 8;

/// The most entries per bucket. This many tags are compared in one operation.
const MAX_PLACES: usize = 32;

/// Bits for the distance and the pending flag.
const EXTRA: u32 = DISTANCE_BITS + 1;

/// The size from which a set grows in smaller steps. Small in the crate's tests, so that they take such steps.
const LARGE_BYTES: usize = if cfg!(test) { 1 << 14 } else { 2 << 20 };

/// The bucket count and entry layout of a set.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Layout {
    /// There are `eighths << log` home buckets. `eighths` is from 8 to 15, so the count can lie between two powers of two.
    eighths: u64,
    log: u32,
    /// The home bucket of `hash` is `hash * eighths >> shift`.
    shift: u32,
    /// Fixed-point reciprocal of `eighths`.
    inverse: u64,
    /// Entries per bucket.
    places: usize,
    /// Bits per entry, excluding the tag.
    rest: u32,
}

/// A hash, divided into its home bucket and the entry that it would have there.
#[derive(Clone, Copy, Debug, Default)]
pub(in crate::parallel) struct Query {
    home: usize,
    tag: u8,
    rest: u64,
}

/// Where an entry is or belongs.
#[derive(Clone, Copy, Debug)]
struct Place {
    bucket: usize,
    index: usize,
    is_vacant: bool,
    /// The rest that is stored there.
    stored: u64,
}

impl Query {
    /// Prefetches the home bucket. If a batch of queries is made in this way, their cache misses overlap.
    #[inline(always)]
    pub(super) fn prefetched(self, buckets: &[Bucket]) -> Query {
        prefetch_index(buckets, self.home);
        self
    }
}

impl Layout {
    /// The smallest layout for hashes of `bits` bits.
    pub(super) fn smallest(eighths: u64, bits: u32) -> Layout {
        Layout::of(eighths, 1, bits)
    }

    fn of(eighths: u64, log: u32, bits: u32) -> Layout {
        // An entry must fit into one 64-bit read.
        let log = log.max(bits.saturating_sub(54));
        let shift = bits.saturating_sub(log);
        let max = ((1_u64 << shift) - 1) / eighths;
        let remainder = max.bit_width().max(TAG_BITS);
        let rest = remainder - TAG_BITS + EXTRA;
        Layout {
            eighths,
            log,
            shift,
            inverse: u64::MAX / eighths + 1,
            places: MAX_PLACES.min((8 * (BUCKET - 1)) / (TAG_BITS + rest) as usize),
            rest,
        }
    }

    /// Returns a layout with the same number of buckets, for hashes of `bits` bits.
    pub(super) fn with_bits(self, bits: u32) -> Layout {
        Layout::of(self.eighths, self.log, bits)
    }

    /// The layout to grow into. A small set doubles, which saves time. A large set grows by about half, which saves memory.
    pub(super) fn larger(self) -> Layout {
        let sum = self.eighths + if self.bytes() < LARGE_BYTES { 8 } else { 5 };
        let log = self.log + u32::from(sum >= 16);
        Layout::of(8 + sum % 8, log, self.shift + self.log)
    }

    fn homes(self) -> usize {
        usize::try_from(self.eighths).unwrap_or(8) << self.log
    }

    /// The number of all buckets. The home buckets are followed by the overflow buckets, and by a spare bucket that takes the writes
    /// that change nothing.
    fn buckets(self) -> usize {
        self.homes() + MAX_DISTANCE + 1
    }

    pub(super) fn bytes(self) -> usize {
        self.buckets() * BUCKET
    }

    /// The exclusive upper bound of the positions.
    pub(super) fn positions(self) -> usize {
        self.buckets() * self.places
    }

    /// The number of entries that the set should hold at most, which is 7/8 of the places of its home buckets.
    pub(super) fn capacity(self) -> usize {
        self.homes() * self.places * 7 / 8
    }

    #[inline(always)]
    #[allow(
        clippy::cast_possible_truncation,
        reason = "the results are small, and the tag is the low byte"
    )]
    pub(super) fn query(self, hash: u64, is_pending: bool) -> Query {
        let scaled = hash.wrapping_mul(self.eighths);
        let offset = scaled & ((1 << self.shift) - 1);
        let remainder = ((u128::from(offset) * u128::from(self.inverse)) >> 64) as u64;
        Query {
            home: (scaled >> self.shift) as usize,
            tag: remainder as u8,
            rest: (remainder >> TAG_BITS) << EXTRA | u64::from(is_pending),
        }
    }

    /// The least hash with this home bucket.
    #[inline(always)]
    fn first_hash(self, home: usize) -> u64 {
        ((home as u64) << self.shift).div_ceil(self.eighths)
    }

    /// The word that holds an entry's rest: its byte offset, and the shift within it.
    #[inline(always)]
    #[allow(clippy::cast_possible_truncation, reason = "a bucket has 512 bits")]
    fn rest_at(self, index: usize) -> (usize, u32) {
        let bits = 8 * (1 + self.places) + index * self.rest as usize;
        let byte = (bits / 8).min(BUCKET - 8);
        (byte, (bits - 8 * byte) as u32)
    }

    #[inline(always)]
    fn rest(self, bucket: &Bucket, index: usize) -> u64 {
        let (byte, shift) = self.rest_at(index);
        let word = bucket[byte..]
            .first_chunk()
            .map_or(0, |it| u64::from_le_bytes(*it));
        word >> shift & ((1 << self.rest) - 1)
    }

    /// Finds the entry, or the vacant place where it belongs. Returns `None` if the entry is absent and all buckets within reach are
    /// full.
    #[inline(always)]
    fn probe(self, buckets: &[Bucket], query: Query) -> Option<Place> {
        for distance in 0..MAX_DISTANCE + 1 {
            let bucket = &buckets[query.home + distance];
            // The rest that the entry would have in this bucket, without the pending flag.
            let settled = query.rest & !1 | (distance as u64) << 1;
            // The candidates are the places with the same tag, up to the first vacant place.
            let filled = usize::from(bucket[0]);
            let mut candidates =
                equal_bytes(bucket[1..=MAX_PLACES].as_chunks().0, query.tag) | 1 << filled;
            loop {
                let index = candidates.trailing_zeros() as usize;
                if index >= self.places {
                    break;
                }
                let (stored, is_vacant) = (self.rest(bucket, index), index == filled);
                if stored & !1 == select_unpredictable(is_vacant, 0, settled) {
                    return Some(Place {
                        bucket: query.home + distance,
                        index,
                        is_vacant,
                        stored,
                    });
                }
                candidates &= candidates - 1;
            }
        }
        None
    }

    #[inline(always)]
    pub(super) fn find(self, buckets: &[Bucket], query: Query) -> Option<Position> {
        let place = self.probe(buckets, query)?;
        (!place.is_vacant).then(|| place.bucket * self.places + place.index)
    }

    /// Writes entries that are known to be absent. Returns `None` if there is no room for an entry.
    #[inline(never)]
    pub(super) fn append(self, buckets: &mut [Bucket], queries: &[Query]) -> Option<()> {
        for query in queries {
            let has_room = |at: &usize| usize::from(buckets[*at][0]) < self.places;
            let bucket = (query.home..query.home + MAX_DISTANCE + 1).find(has_room)?;
            let place = Place {
                bucket,
                index: buckets[bucket][0].into(),
                is_vacant: true,
                stored: 0,
            };
            self.write(buckets, *query, place);
        }
        Some(())
    }

    /// Fills a vacant place, or clears the pending flag of an existing entry unless the query is pending too. Returns what was there
    /// before.
    #[inline(always)]
    fn write(self, buckets: &mut [Bucket], query: Query, place: Place) -> Presence {
        let distance = (place.bucket - query.home) as u64;
        let flips = select_unpredictable(
            place.is_vacant,
            query.rest | distance << 1,
            place.stored & !query.rest & 1,
        );
        // Writing to an unchanged bucket would evict it from the caches of other cores.
        let is_changed = place.is_vacant | (flips != 0);
        let bucket =
            &mut buckets[select_unpredictable(is_changed, place.bucket, buckets.len() - 1)];
        let (byte, shift) = self.rest_at(place.index);
        if let Some(word) = bucket[byte..].first_chunk_mut() {
            *word = (u64::from_le_bytes(*word) ^ flips << shift).to_le_bytes();
        }
        bucket[1 + place.index % MAX_PLACES] = query.tag;
        bucket[0] += u8::from(place.is_vacant);
        let present =
            select_unpredictable(place.stored & 1 == 1, Presence::Pending, Presence::Settled);
        select_unpredictable(place.is_vacant, Presence::Absent, present)
    }

    /// Inserts entries until there is no room for an entry, and records in `before` what the set knew of each. Returns how many
    /// entries it has handled.
    #[inline(never)]
    pub(super) fn insert(
        self,
        buckets: &mut [Bucket],
        queries: &[Query],
        before: &mut [Presence],
    ) -> usize {
        // Probing takes long enough to hide the cache misses, so prefetching runs just ahead of it.
        for query in queries.iter().take(LOOKAHEAD) {
            query.prefetched(buckets);
        }
        for (count, (query, before)) in queries.iter().zip(before).enumerate() {
            if let Some(ahead) = queries.get(count + LOOKAHEAD) {
                ahead.prefetched(buckets);
            }
            let Some(place) = self.probe(buckets, *query) else {
                return count;
            };
            *before = self.write(buckets, *query, place);
        }
        queries.len()
    }

    /// The hash and the pending flag of each entry of a bucket.
    #[inline(always)]
    pub(super) fn entries(
        self,
        buckets: &[Bucket],
        at: usize,
    ) -> impl Iterator<Item = (u64, bool)> {
        // Most entries are in their home bucket, so this saves most divisions.
        let (bucket, at_home) = (&buckets[at], self.first_hash(at.min(self.homes() - 1)));
        (0..usize::from(bucket[0])).map(move |index| {
            self.entry(bucket, index, |distance| match distance {
                0 => at_home,
                _ => self.first_hash(at - distance),
            })
        })
    }

    /// The hash and the pending flag at a position, unless it is vacant.
    #[inline(always)]
    pub(super) fn get(self, buckets: &[Bucket], position: Position) -> Option<(u64, bool)> {
        let (at, index) = (position / self.places, position % self.places);
        let is_filled = index < usize::from(buckets[at][0]);
        is_filled.then(|| {
            self.entry(&buckets[at], index, |distance| {
                self.first_hash(at - distance)
            })
        })
    }

    /// `first_hash` gets the entry's distance from its home bucket, and gives the least hash of that bucket.
    #[inline(always)]
    fn entry(
        self,
        bucket: &Bucket,
        index: usize,
        first_hash: impl Fn(usize) -> u64,
    ) -> (u64, bool) {
        let rest = self.rest(bucket, index);
        let distance = usize::from((rest >> 1).to_le_bytes()[0]) & MAX_DISTANCE;
        let remainder = (rest >> EXTRA) << TAG_BITS | u64::from(bucket[1 + index]);
        (first_hash(distance) + remainder, rest & 1 == 1)
    }
}
