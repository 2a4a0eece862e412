//! Compact hash set: stores only the key bits that the bucket index does not imply (after Cleary,
//! "Compact Hash Tables Using Bidirectional Linear Probing", 1984).
//!
//! Keys are hashed by a bijection, so membership is exact and growing is one sequential pass. The
//! hash selects a home bucket of one cache line. An entry holds the remainder, its
//! distance from home and a pending flag.
//!
//! ```text
//! count (8 bits) │ tags (8 remainder bits each) │ the rest of each entry
//! ```

use prefetch_index::prefetch_index;

use super::huge_pages::Pages;
use crate::Limit;

#[derive(Debug)]
pub(super) struct CompactSet {
    mix: Mix,
    pages: Pages,
    shape: Shape,
    len: usize,
    /// Capacity before it must grow.
    max: usize,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Insertion {
    New,
    /// It was pending and no longer is.
    Settled,
    /// It was pending and still is.
    Pending,
    Known,
}

/// The position of an entry, valid until the next insertion.
pub(super) type Position = usize;

/// An invertible hash function on `bits`-bit keys.
#[derive(Clone, Copy, Debug)]
struct Mix {
    bits: u32,
}

/// The bucket count and entry layout of a set.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Shape {
    /// There are `eighths << log` home buckets.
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

/// A hash is multiplied by [`Shape::eighths`], which is below 16.
pub(super) const MAX_KEY_BITS: u32 = 60;

/// How many keys ahead a set is prefetched.
const LOOKAHEAD: usize = 16;

const MIN_KEY_BITS: u32 = 16;

const BUCKET: usize = 64;

type Bytes = [u8; BUCKET];

/// Bits for an entry's distance from its home bucket.
const DISTANCE_BITS: u32 = 4;
const MAX_DISTANCE: usize = (1 << DISTANCE_BITS) - 1;

const TAG_BITS: u32 = 8;

/// Entries per bucket whose tags are compared at once.
const MAX_PLACES: usize = 32;

/// Bits for the distance and the pending flag.
const EXTRA: u32 = DISTANCE_BITS + 1;

const EMPTY: &Bytes = &[0; BUCKET];

#[derive(Clone, Copy, Debug)]
struct Query {
    home: usize,
    tag: u8,
    /// The remainder bits outside the tag.
    high: u64,
}

impl Query {
    #[inline]
    fn rest(self, distance: usize, is_pending: bool) -> u64 {
        self.high << EXTRA | (distance as u64) << 1 | u64::from(is_pending)
    }
}

enum Probe {
    At(usize, usize),
    Vacant(usize, usize),
    Full,
}

/// Visits each index below `len` with the result of `locate`, which runs ahead so that its prefetches overlap.
#[inline(always)]
pub(super) fn prefetching<T, H: Copy + Default, E>(
    table: &mut T,
    len: usize,
    locate: impl Fn(&T, usize) -> H,
    mut visit: impl FnMut(&mut T, usize, H) -> Result<(), E>,
) -> Result<(), E> {
    let mut ring = [H::default(); LOOKAHEAD];
    for index in 0..len + LOOKAHEAD {
        let located = ring[index % LOOKAHEAD];
        if index < len {
            ring[index % LOOKAHEAD] = locate(table, index);
        }
        if let Some(index) = index.checked_sub(LOOKAHEAD) {
            visit(table, index, located)?;
        }
    }
    Ok(())
}

impl CompactSet {
    /// An empty set of `bits`-bit keys. Sets with different values of `stagger`, below 8, grow at different sizes.
    pub(super) fn new(bits: u32, stagger: u64) -> CompactSet {
        let mix = Mix {
            bits: bits.max(MIN_KEY_BITS),
        };
        let shape = Shape::smallest(8 + stagger, mix.bits);
        CompactSet::in_pages(mix, shape, Pages::small(shape.bytes()))
    }

    /// An empty set of other keys, with room for as many as this one has.
    pub(super) fn empty_with(&self, bits: u32) -> Result<CompactSet, Limit> {
        let CompactSet { mix, mut shape, .. } = CompactSet::new(bits, self.shape.eighths - 8);
        while shape.max() < self.len {
            shape = shape.larger();
        }
        Ok(CompactSet::in_pages(
            mix,
            shape,
            Pages::zeroed(shape.bytes())?,
        ))
    }

    fn in_pages(mix: Mix, shape: Shape, pages: Pages) -> CompactSet {
        CompactSet {
            mix,
            pages,
            shape,
            len: 0,
            max: shape.max(),
        }
    }

    pub(super) fn len(&self) -> usize {
        self.len
    }

    pub(super) fn bytes(&self) -> usize {
        self.shape.bytes()
    }

    /// The bytes that the next insertion would allocate, if the set is full.
    #[inline]
    pub(super) fn growth(&self) -> Option<usize> {
        (self.len >= self.max).then(|| self.shape.larger().bytes() - self.shape.bytes())
    }

    /// Returns the hash of a key, and prefetches its bucket.
    #[inline]
    pub(super) fn locate(&self, key: u64) -> u64 {
        let hash = self.mix.mix(key);
        prefetch_index(&*self.pages, BUCKET * self.shape.home(hash));
        hash
    }

    #[inline]
    pub(super) fn find(&self, hash: u64) -> Option<Position> {
        match self.probe(self.shape.query(hash)) {
            Probe::At(bucket, place) => Some(bucket * self.shape.places + place),
            Probe::Vacant(..) | Probe::Full => None,
        }
    }

    /// The exclusive upper bound of the positions.
    pub(super) fn positions(&self) -> usize {
        self.shape.buckets() * self.shape.places
    }

    /// The key at a position, and its pending flag.
    #[inline]
    pub(super) fn key(&self, position: Position) -> Option<(u64, bool)> {
        let (bucket, place) = (position / self.shape.places, position % self.shape.places);
        (place < usize::from(self.bucket(bucket)[0])).then(|| self.key_in(bucket, place))
    }

    /// All keys with their pending flags.
    pub(super) fn keys(&self) -> impl Iterator<Item = (u64, bool)> + '_ {
        (0..self.shape.buckets()).flat_map(move |bucket| {
            let filled = usize::from(self.bucket(bucket)[0]);
            (0..filled).map(move |place| self.key_in(bucket, place))
        })
    }

    #[inline]
    fn key_in(&self, bucket: usize, place: usize) -> (u64, bool) {
        let (hash, is_pending) = self.entry(bucket, place);
        (self.mix.unmix(hash), is_pending)
    }
}

impl Mix {
    fn mask(self) -> u64 {
        u64::MAX >> (u64::BITS - self.bits)
    }

    #[inline]
    fn mix(self, key: u64) -> u64 {
        let (mask, half) = (self.mask(), self.bits.div_ceil(2));
        let mut mixed = key ^ key >> half;
        for odd in ODD {
            mixed = mixed.wrapping_mul(odd) & mask;
            mixed ^= mixed >> half;
        }
        mixed
    }

    fn unmix(self, mixed: u64) -> u64 {
        let (mask, half) = (self.mask(), self.bits.div_ceil(2));
        let mut key = mixed;
        for inverse in const { [inverse(ODD[1]), inverse(ODD[0])] } {
            key ^= key >> half;
            key = key.wrapping_mul(inverse) & mask;
        }
        key ^ key >> half
    }
}

const ODD: [u64; 2] = [0x9E37_79B9_7F4A_7C15, 0xD6E8_FEB8_6659_FD93];

/// Multiplicative inverse modulo 2^64, by Newton iteration.
const fn inverse(odd: u64) -> u64 {
    let mut known = odd;
    while odd.wrapping_mul(known) != 1 {
        known = known.wrapping_mul(2_u64.wrapping_sub(odd.wrapping_mul(known)));
    }
    known
}

impl Shape {
    fn smallest(eighths: u64, bits: u32) -> Shape {
        // An entry must fit into one 64-bit read.
        Shape::of(eighths, bits.saturating_sub(54).max(1), bits)
    }

    fn of(eighths: u64, log: u32, bits: u32) -> Shape {
        let shift = bits.saturating_sub(log);
        let max = ((1_u64 << shift) - 1) / eighths;
        let remainder = (u64::BITS - max.leading_zeros()).max(TAG_BITS);
        let rest = remainder - TAG_BITS + EXTRA;
        Shape {
            eighths,
            log,
            shift,
            inverse: u64::MAX / eighths + 1,
            places: MAX_PLACES.min((8 * (BUCKET - 1)) / (TAG_BITS + rest) as usize),
            rest,
        }
    }

    fn larger(self) -> Shape {
        Shape::of(self.eighths, self.log + 1, self.shift + self.log)
    }

    /// Includes the overflow buckets at the end.
    fn buckets(self) -> usize {
        (usize::try_from(self.eighths).unwrap_or(8) << self.log) + MAX_DISTANCE
    }

    fn bytes(self) -> usize {
        self.buckets() * BUCKET
    }

    #[inline]
    fn max(self) -> usize {
        (self.buckets() - MAX_DISTANCE) * self.places * 7 / 8
    }

    #[inline]
    fn home(self, hash: u64) -> usize {
        usize::try_from((hash * self.eighths) >> self.shift).unwrap_or(0)
    }

    #[inline]
    #[allow(
        clippy::cast_possible_truncation,
        reason = "the lowest byte is what is wanted"
    )]
    fn query(self, hash: u64) -> Query {
        let at = (hash * self.eighths) & ((1 << self.shift) - 1);
        let remainder =
            u64::try_from((u128::from(at) * u128::from(self.inverse)) >> 64).unwrap_or(0);
        Query {
            home: self.home(hash),
            tag: remainder as u8,
            high: remainder >> TAG_BITS,
        }
    }

    /// Reconstructs a hash from its home bucket and remainder.
    #[inline]
    fn hash(self, home: usize, remainder: u64) -> u64 {
        ((home as u64) << self.shift).div_ceil(self.eighths) + remainder
    }

    /// Byte offset and bit shift of an entry's rest.
    #[inline]
    fn rest_at(self, place: usize) -> (usize, u32) {
        let bits = 8 * (1 + self.places) + place * self.rest as usize;
        let byte = (bits / 8).min(BUCKET - 8);
        (byte, u32::try_from(bits - 8 * byte).unwrap_or(0))
    }
}

impl CompactSet {
    #[inline]
    fn bucket(&self, at: usize) -> &Bytes {
        let bytes = self.pages.get(at * BUCKET..);
        bytes.and_then(<[u8]>::first_chunk).unwrap_or(EMPTY)
    }

    #[inline]
    fn rest(&self, bucket: &Bytes, place: usize) -> u64 {
        let (byte, shift) = self.shape.rest_at(place);
        let word = bucket[byte..]
            .first_chunk()
            .map_or(0, |bytes| u64::from_le_bytes(*bytes));
        word >> shift & ((1 << self.shape.rest) - 1)
    }

    #[inline]
    fn probe(&self, query: Query) -> Probe {
        for distance in 0..=MAX_DISTANCE {
            let at = query.home + distance;
            let bucket = self.bucket(at);
            let filled = usize::from(bucket[0]);
            let rest = query.rest(distance, false);
            if let Some(place) = self.place(bucket, filled, query.tag, rest) {
                return Probe::At(at, place);
            }
            if filled < self.shape.places {
                return Probe::Vacant(at, distance);
            }
        }
        Probe::Full
    }

    /// Finds an entry in a bucket, comparing all tags at once.
    #[inline]
    fn place(&self, bucket: &Bytes, filled: usize, tag: u8, rest: u64) -> Option<usize> {
        const ONES: u64 = u64::MAX / 255;
        // Bit `8 * byte + word` is set if that byte of that word of tags may be equal.
        let mut equal = 0;
        for (word, tags) in bucket[1..=MAX_PLACES].as_chunks().0.iter().enumerate() {
            let differs = u64::from_le_bytes(*tags) ^ (ONES * u64::from(tag));
            // Zero-byte test. A borrow can cause false positives, so matches are rechecked.
            equal |= (differs.wrapping_sub(ONES) & !differs & ONES << 7) >> (7 - word);
        }
        while equal != 0 {
            let bit = equal.trailing_zeros() as usize;
            let place = bit % 8 * 8 + bit / 8;
            if place < filled && bucket[1 + place] == tag && self.rest(bucket, place) & !1 == rest {
                return Some(place);
            }
            equal &= equal - 1;
        }
        None
    }

    /// Inserts the key with this hash, or settles it unless `is_pending`.
    #[inline]
    pub(super) fn put(&mut self, hash: u64, is_pending: bool) -> Result<Insertion, Limit> {
        if self.len >= self.max {
            self.grow()?;
        }
        loop {
            let query = self.shape.query(hash);
            match self.probe(query) {
                Probe::At(bucket, place) => {
                    if self.rest(self.bucket(bucket), place) & 1 == 0 {
                        return Ok(Insertion::Known);
                    }
                    if is_pending {
                        return Ok(Insertion::Pending);
                    }
                    self.write(bucket, place, 1);
                    return Ok(Insertion::Settled);
                }
                Probe::Vacant(bucket, distance) => {
                    self.push(bucket, query.tag, query.rest(distance, is_pending));
                    return Ok(Insertion::New);
                }
                Probe::Full => self.grow()?,
            }
        }
    }

    #[inline]
    fn push(&mut self, bucket: usize, tag: u8, rest: u64) {
        let bytes = &mut self.pages[bucket * BUCKET..][..BUCKET];
        let place = usize::from(bytes[0]);
        bytes[0] += 1;
        bytes[1 + place] = tag;
        self.write(bucket, place, rest);
        self.len += 1;
    }

    /// XORs `bits` into an entry's rest.
    #[inline]
    fn write(&mut self, bucket: usize, place: usize, bits: u64) {
        let (byte, shift) = self.shape.rest_at(place);
        let bytes = &mut self.pages[bucket * BUCKET + byte..][..8];
        if let Some(word) = bytes.first_chunk_mut::<8>() {
            *word = (u64::from_le_bytes(*word) ^ bits << shift).to_le_bytes();
        }
    }

    #[cold]
    fn grow(&mut self) -> Result<(), Limit> {
        let shape = self.shape.larger();
        let mut larger = CompactSet::in_pages(self.mix, shape, Pages::zeroed(shape.bytes())?);
        for bucket in 0..self.shape.buckets() {
            for place in 0..usize::from(self.bucket(bucket)[0]) {
                let (hash, is_pending) = self.entry(bucket, place);
                let query = larger.shape.query(hash);
                // The entries are distinct, and nearly all fit into their home bucket.
                if usize::from(larger.bucket(query.home)[0]) < larger.shape.places {
                    larger.push(query.home, query.tag, query.rest(0, is_pending));
                } else {
                    larger.put(hash, is_pending)?;
                }
            }
        }
        *self = larger;
        Ok(())
    }

    /// An entry's hash, and its pending flag.
    #[inline]
    fn entry(&self, bucket: usize, place: usize) -> (u64, bool) {
        let bytes = self.bucket(bucket);
        let rest = self.rest(bytes, place);
        let distance = usize::try_from(rest >> 1).unwrap_or(0) & MAX_DISTANCE;
        let remainder = (rest >> EXTRA) << TAG_BITS | u64::from(bytes[1 + place]);
        let hash = self.shape.hash(bucket - distance, remainder);
        (hash, rest & 1 == 1)
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;

    fn keys(bits: u32) -> impl Iterator<Item = u64> {
        let mask = u64::MAX >> (u64::BITS - bits);
        (0..40_000_u64).map(move |n| (n * n).wrapping_mul(0x2545_F491_4F6C_DD1D) >> 3 & mask)
    }

    #[test]
    fn the_hash_is_invertible() {
        for bits in [16, 17, 40, 63, 64] {
            let mix = Mix { bits };
            for key in keys(bits) {
                assert_eq!(mix.unmix(mix.mix(key)), key);
            }
        }
    }

    /// The set is full, so all combinations of adjacent tags occur.
    #[test]
    fn distinct_keys_never_collide() {
        let mut set = CompactSet::new(MIN_KEY_BITS, 0);
        for key in 0..1 << MIN_KEY_BITS {
            let home = set.locate(key);
            assert_eq!(set.put(home, false), Ok(Insertion::New));
        }
        let mut all: Vec<_> = set.keys().map(|(key, _)| key).collect();
        all.sort_unstable();
        assert!(all.into_iter().eq(0..1 << MIN_KEY_BITS));
    }

    #[test]
    fn behaves_like_a_btree_map() {
        for bits in [16, 23, 40, 46, 55, 57, 59, MAX_KEY_BITS] {
            let mut set = CompactSet::new(bits, u64::from(bits % 8));
            let mut all = BTreeMap::new();
            for (at, key) in keys(bits).enumerate() {
                let is_pending = at % 3 == 0;
                let expected = match all.get(&key) {
                    None => Insertion::New,
                    Some(true) if is_pending => Insertion::Pending,
                    Some(true) => Insertion::Settled,
                    Some(_) => Insertion::Known,
                };
                let home = set.locate(key);
                assert_eq!(set.put(home, is_pending), Ok(expected));
                let pending = all.entry(key).or_insert(is_pending);
                *pending &= is_pending;
            }
            let end = set.positions();
            assert_eq!(set.keys().collect::<BTreeMap<_, _>>(), all);
            for (key, is_pending) in &all {
                let position = set.find(set.locate(*key)).unwrap();
                assert!(position < end);
                assert_eq!(set.key(position), Some((*key, *is_pending)));
            }
            for key in keys(bits).map(|key| key ^ 1) {
                assert_eq!(set.find(set.locate(key)).is_some(), all.contains_key(&key));
            }
        }
    }
}
