//! Compact hash set: stores only the key bits that the bucket index does not imply (after Cleary,
//! "Compact Hash Tables Using Bidirectional Linear Probing", 1984).
//!
//! Keys are hashed by a bijection, so membership is exact and growing is one sequential pass. The
//! hash selects a shard and a home bucket of one cache line. An entry holds the remainder, its
//! distance from home, a pending flag and optionally an id (its insertion index).
//!
//! ```text
//! count (8 bits) │ tags (8 remainder bits each) │ the rest of each entry
//! ```

use super::huge_pages::Pages;
use crate::Limit;

#[derive(Debug)]
pub(super) struct CompactSet {
    mix: Mix,
    shards: Vec<Shard>,
    has_ids: bool,
    len: u32,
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
pub(super) type Position = u32;

/// A hashed key: its shard and the remaining bits.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Home {
    shard: usize,
    sub: u64,
}

/// An invertible hash function on `bits`-bit keys.
#[derive(Clone, Copy, Debug)]
struct Mix {
    bits: u32,
}

#[derive(Debug)]
struct Shard {
    pages: Pages,
    shape: Shape,
    len: usize,
    /// Capacity before it must grow.
    max: usize,
    /// Number of buckets in earlier shards.
    before: u32,
}

/// The bucket count and entry layout of a shard.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Shape {
    /// There are `eighths << log` home buckets.
    eighths: u64,
    log: u32,
    /// The home bucket of `sub` is `sub * eighths >> shift`.
    shift: u32,
    /// Fixed-point reciprocal of `eighths`.
    inverse: u64,
    /// Entries per bucket.
    places: usize,
    /// Bits per entry, excluding the tag.
    rest: u32,
    /// How many of those hold the id.
    id: u32,
}

/// Log2 of the shard count. Shards grow at different times.
const SHARD_BITS: u32 = 4;

const MIN_KEY_BITS: u32 = 16;

const BUCKET: usize = 64;

type Bytes = [u8; BUCKET];

/// Bits for an entry's distance from its home bucket.
const DISTANCE_BITS: u32 = 3;
const MAX_DISTANCE: usize = (1 << DISTANCE_BITS) - 1;

const TAG_BITS: u32 = 8;

pub(super) const ID_BITS: u32 = 26;

/// Wider keys leave no space for ids.
const MAX_KEY_BITS_WITH_IDS: u32 = 46;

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

enum Probe {
    At(usize, usize),
    Vacant(usize, usize),
    Full,
}

impl CompactSet {
    /// An empty set of `bits`-bit keys. Ids are stored only if they fit.
    pub(super) fn new(bits: u32, has_ids: bool) -> CompactSet {
        let mix = Mix {
            bits: bits.max(MIN_KEY_BITS),
        };
        let has_ids = has_ids && mix.bits <= MAX_KEY_BITS_WITH_IDS;
        let id = if has_ids { ID_BITS } else { 0 };
        let shards = (0..1_u64 << SHARD_BITS).map(|shard| {
            let shape =
                Shape::smallest(8 + shard * 8 / (1 << SHARD_BITS), mix.bits - SHARD_BITS, id);
            Shard::small(shape)
        });
        CompactSet {
            mix,
            shards: shards.collect(),
            has_ids,
            len: 0,
        }
    }

    pub(super) fn len(&self) -> u32 {
        self.len
    }

    pub(super) fn has_ids(&self) -> bool {
        self.has_ids
    }

    pub(super) fn bytes(&self) -> usize {
        self.shards.iter().map(|shard| shard.shape.bytes()).sum()
    }

    #[inline]
    pub(super) fn home(&self, key: u64) -> Home {
        let (shard, sub) = self.mix.split(key);
        Home { shard, sub }
    }

    /// The bytes that inserting at `home` would allocate, if its shard is full.
    #[inline]
    pub(super) fn growth(&self, home: Home) -> Option<usize> {
        let shard = &self.shards[home.shard];
        (shard.len >= shard.max).then(|| shard.shape.larger().bytes() - shard.shape.bytes())
    }

    /// The returned value only forces the load.
    #[inline]
    pub(super) fn prefetch(&self, home: Home) -> u8 {
        let shard = &self.shards[home.shard];
        shard.bucket(shard.shape.home(home.sub))[0]
    }

    /// Inserts a key, or settles it unless `is_pending`. Also returns its id, or 0 without ids.
    #[inline]
    pub(super) fn put(&mut self, home: Home, is_pending: bool) -> Result<(Insertion, u32), Limit> {
        let id = if self.has_ids { self.len } else { 0 };
        let (insertion, id) = self.shards[home.shard].put(home.sub, is_pending, id)?;
        self.len += u32::from(insertion == Insertion::New);
        Ok((insertion, id))
    }

    #[inline]
    pub(super) fn id(&self, key: u64) -> Option<u32> {
        let (at, sub) = self.mix.split(key);
        let shard = &self.shards[at];
        match shard.probe(shard.shape.query(sub)) {
            Probe::At(bucket, place) => Some(shard.id(shard.rest(shard.bucket(bucket), place))),
            Probe::Vacant(..) | Probe::Full => None,
        }
    }

    #[inline]
    pub(super) fn find(&self, key: u64) -> Option<Position> {
        let (at, sub) = self.mix.split(key);
        let shard = &self.shards[at];
        match shard.probe(shard.shape.query(sub)) {
            Probe::At(bucket, place) => {
                let bucket = shard.before + u32::try_from(bucket).ok()?;
                bucket
                    .checked_mul(self.places())?
                    .checked_add(u32::try_from(place).ok()?)
            }
            Probe::Vacant(..) | Probe::Full => None,
        }
    }

    /// Fixes all positions and returns their exclusive upper bound; `None` on overflow.
    pub(super) fn settle(&mut self) -> Option<u32> {
        let mut before = 0_u32;
        for shard in &mut self.shards {
            shard.before = before;
            before = before.checked_add(u32::try_from(shard.shape.buckets()).ok()?)?;
        }
        before.checked_mul(self.places())
    }

    /// The largest number of entries per bucket.
    fn places(&self) -> u32 {
        let max = self.shards.iter().map(|shard| shard.shape.places).max();
        u32::try_from(max.unwrap_or(1)).unwrap_or(u32::MAX)
    }

    /// The key at a position, and its pending flag.
    pub(super) fn key(&self, position: Position) -> Option<(u64, bool)> {
        let (bucket, place) = (position / self.places(), position % self.places());
        let at = self.shards.partition_point(|shard| shard.before <= bucket) - 1;
        let shard = &self.shards[at];
        let bucket = (bucket - shard.before) as usize;
        if place as usize >= usize::from(shard.bucket(bucket)[0]) {
            return None;
        }
        let (sub, is_pending, _) = shard.entry(bucket, place as usize);
        Some((self.mix.join(at, sub), is_pending))
    }

    /// All keys with their pending flags.
    pub(super) fn keys(&self) -> impl Iterator<Item = (u64, bool)> + '_ {
        self.shards.iter().enumerate().flat_map(move |(at, shard)| {
            shard
                .entries()
                .map(move |(sub, is_pending, _)| (self.mix.join(at, sub), is_pending))
        })
    }

    /// Maps every key to one of `bits` bits, keeping ids if requested and possible. Frees each
    /// shard once it is copied.
    pub(super) fn map_keys(
        mut self,
        bits: u32,
        has_ids: bool,
        change: impl Fn(u64) -> u64,
    ) -> Result<CompactSet, Limit> {
        let mut set = CompactSet::new(bits, has_ids && self.has_ids);
        set.len = self.len;
        for at in 0..self.shards.len() {
            let shape = Shape::smallest(8, self.mix.bits - SHARD_BITS, 0);
            let shard = std::mem::replace(&mut self.shards[at], Shard::small(shape));
            for (sub, is_pending, id) in shard.entries() {
                let home = set.home(change(self.mix.join(at, sub)));
                let id = if set.has_ids { id } else { 0 };
                set.shards[home.shard].put(home.sub, is_pending, id)?;
            }
        }
        Ok(set)
    }
}

impl Mix {
    fn mask(self) -> u64 {
        u64::MAX >> (u64::BITS - self.bits)
    }

    #[inline]
    fn split(self, key: u64) -> (usize, u64) {
        let mixed = self.mix(key);
        let shift = self.bits - SHARD_BITS;
        let shard = usize::try_from(mixed >> shift).unwrap_or(0);
        (shard, mixed & ((1 << shift) - 1))
    }

    fn join(self, shard: usize, sub: u64) -> u64 {
        self.unmix((shard as u64) << (self.bits - SHARD_BITS) | sub)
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
        for odd in ODD.into_iter().rev() {
            key ^= key >> half;
            key = key.wrapping_mul(inverse(odd)) & mask;
        }
        key ^ key >> half
    }
}

const ODD: [u64; 2] = [0x9E37_79B9_7F4A_7C15, 0xD6E8_FEB8_6659_FD93];

/// Multiplicative inverse modulo 2^64, by Newton iteration.
fn inverse(odd: u64) -> u64 {
    (0..6).fold(odd, |known, _| {
        known.wrapping_mul(2_u64.wrapping_sub(odd.wrapping_mul(known)))
    })
}

impl Shape {
    fn smallest(eighths: u64, bits: u32, id: u32) -> Shape {
        // An entry must fit into one 64-bit read.
        let max = 54 - id.saturating_sub(TAG_BITS);
        Shape::of(eighths, bits.saturating_sub(max).max(1), bits, id)
    }

    fn of(eighths: u64, log: u32, bits: u32, id: u32) -> Shape {
        let shift = bits.saturating_sub(log);
        let max = ((1_u64 << shift) - 1) / eighths;
        let remainder = (u64::BITS - max.leading_zeros()).max(TAG_BITS);
        let rest = remainder - TAG_BITS + EXTRA + id;
        Shape {
            eighths,
            log,
            shift,
            inverse: u64::MAX / eighths + 1,
            places: (8 * (BUCKET - 1)) / (TAG_BITS + rest) as usize,
            rest,
            id,
        }
    }

    fn larger(self) -> Shape {
        let bits = self.shift + self.log;
        let eighths = self.eighths + (3 * self.eighths).div_ceil(8);
        match eighths {
            16.. => Shape::of(eighths.div_ceil(2), self.log + 1, bits, self.id),
            _ => Shape::of(eighths, self.log, bits, self.id),
        }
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
    fn home(self, sub: u64) -> usize {
        usize::try_from((sub * self.eighths) >> self.shift).unwrap_or(0)
    }

    #[inline]
    #[allow(
        clippy::cast_possible_truncation,
        reason = "the lowest byte is what is wanted"
    )]
    fn query(self, sub: u64) -> Query {
        let at = (sub * self.eighths) & ((1 << self.shift) - 1);
        let remainder =
            u64::try_from((u128::from(at) * u128::from(self.inverse)) >> 64).unwrap_or(0);
        Query {
            home: self.home(sub),
            tag: remainder as u8,
            high: remainder >> TAG_BITS,
        }
    }

    /// Reconstructs a hash from its home bucket and remainder.
    fn sub(self, home: usize, remainder: u64) -> u64 {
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

impl Shard {
    fn new(shape: Shape) -> Result<Shard, Limit> {
        Ok(Shard {
            pages: Pages::zeroed(shape.bytes())?,
            max: shape.max(),
            shape,
            len: 0,
            before: 0,
        })
    }

    /// A shard small enough to allocate infallibly.
    fn small(shape: Shape) -> Shard {
        Shard {
            pages: Pages::Heap(vec![0; shape.bytes()].into_boxed_slice()),
            max: shape.max(),
            shape,
            len: 0,
            before: 0,
        }
    }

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
    fn id(&self, rest: u64) -> u32 {
        u32::try_from(rest >> EXTRA & ((1 << self.shape.id) - 1)).unwrap_or(0)
    }

    #[inline]
    fn without_id(&self, rest: u64) -> u64 {
        rest >> self.shape.id & !((1 << EXTRA) - 1) | rest & ((1 << EXTRA) - 1)
    }

    #[inline]
    fn probe(&self, query: Query) -> Probe {
        for distance in 0..=MAX_DISTANCE {
            let at = query.home + distance;
            let bucket = self.bucket(at);
            let filled = usize::from(bucket[0]);
            let rest = query.high << EXTRA | (distance as u64) << 1;
            if let Some(place) = self.place(bucket, filled, query.tag, rest) {
                return Probe::At(at, place);
            }
            if filled < self.shape.places {
                return Probe::Vacant(at, distance);
            }
        }
        Probe::Full
    }

    /// Finds an entry in a bucket, comparing eight tags at a time.
    #[inline]
    fn place(&self, bucket: &Bytes, filled: usize, tag: u8, rest: u64) -> Option<usize> {
        const ONES: u64 = u64::MAX / 255;
        let mut first = 0;
        while first < filled {
            let tags = bucket[1 + first..].first_chunk();
            let tags = tags.map_or(0, |tags| u64::from_le_bytes(*tags));
            let differs = tags ^ (ONES * u64::from(tag));
            // Zero-byte test. A borrow can cause false positives, so matches are rechecked.
            let mut equal = differs.wrapping_sub(ONES) & !differs & ONES << 7;
            while equal != 0 {
                let place = first + equal.trailing_zeros() as usize / 8;
                let is_it = place < filled
                    && bucket[1 + place] == tag
                    && self.without_id(self.rest(bucket, place)) & !1 == rest;
                if is_it {
                    return Some(place);
                }
                equal &= equal - 1;
            }
            first += 8;
        }
        None
    }

    #[inline]
    fn put(&mut self, sub: u64, is_pending: bool, id: u32) -> Result<(Insertion, u32), Limit> {
        if self.len >= self.max {
            self.grow()?;
        }
        loop {
            let query = self.shape.query(sub);
            match self.probe(query) {
                Probe::At(bucket, place) => {
                    let rest = self.rest(self.bucket(bucket), place);
                    let id = self.id(rest);
                    if rest & 1 == 0 {
                        return Ok((Insertion::Known, id));
                    }
                    if is_pending {
                        return Ok((Insertion::Pending, id));
                    }
                    self.write(bucket, place, 1);
                    return Ok((Insertion::Settled, id));
                }
                Probe::Vacant(bucket, distance) => {
                    let named = query.high << self.shape.id | u64::from(id);
                    let rest = named << EXTRA | (distance as u64) << 1 | u64::from(is_pending);
                    self.push(bucket, query.tag, rest);
                    return Ok((Insertion::New, id));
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
        let mut larger = Shard::new(self.shape.larger())?;
        for (sub, is_pending, id) in self.entries() {
            larger.put(sub, is_pending, id)?;
        }
        *self = larger;
        Ok(())
    }

    /// An entry's hash within the shard, pending flag and id.
    fn entry(&self, bucket: usize, place: usize) -> (u64, bool, u32) {
        let bytes = self.bucket(bucket);
        let rest = self.rest(bytes, place);
        let distance = usize::try_from(rest >> 1).unwrap_or(0) & MAX_DISTANCE;
        let remainder = (rest >> EXTRA >> self.shape.id) << TAG_BITS | u64::from(bytes[1 + place]);
        let sub = self.shape.sub(bucket - distance, remainder);
        (sub, rest & 1 == 1, self.id(rest))
    }

    fn entries(&self) -> impl Iterator<Item = (u64, bool, u32)> + '_ {
        (0..self.shape.buckets()).flat_map(move |bucket| {
            let filled = usize::from(self.bucket(bucket)[0]);
            (0..filled).map(move |place| self.entry(bucket, place))
        })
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
        let mut set = CompactSet::new(MIN_KEY_BITS, true);
        for key in 0..1 << MIN_KEY_BITS {
            let home = set.home(key);
            let id = u32::try_from(key).unwrap();
            assert_eq!(set.put(home, false), Ok((Insertion::New, id)));
        }
        let mut all: Vec<_> = set.keys().map(|(key, _)| key).collect();
        all.sort_unstable();
        assert!(all.into_iter().eq(0..1 << MIN_KEY_BITS));
    }

    #[test]
    fn behaves_like_a_btree_map() {
        for (bits, has_ids) in [
            (16, true),
            (23, false),
            (40, true),
            (46, true),
            (57, true),
            (64, false),
        ] {
            let mut set = CompactSet::new(bits, has_ids);
            assert_eq!(set.has_ids(), has_ids && bits <= MAX_KEY_BITS_WITH_IDS);
            let mut ids = BTreeMap::new();
            let mut all = BTreeMap::new();
            for (at, key) in keys(bits).enumerate() {
                let is_pending = at % 3 == 0;
                let expected = match all.get(&key) {
                    None => Insertion::New,
                    Some(true) if is_pending => Insertion::Pending,
                    Some(true) => Insertion::Settled,
                    Some(_) => Insertion::Known,
                };
                let home = set.home(key);
                let next = u32::try_from(ids.len()).unwrap();
                let id = *ids.entry(key).or_insert(next);
                let id = if set.has_ids() { id } else { 0 };
                assert_eq!(set.put(home, is_pending), Ok((expected, id)));
                let pending = all.entry(key).or_insert(is_pending);
                *pending &= is_pending;
            }
            let end = set.settle().unwrap();
            assert_eq!(set.keys().collect::<BTreeMap<_, _>>(), all);
            for (key, is_pending) in &all {
                let position = set.find(*key).unwrap();
                assert!(position < end);
                assert_eq!(set.key(position), Some((*key, *is_pending)));
            }
            if set.has_ids() {
                let same = set.map_keys(bits, true, |key| key).unwrap();
                assert!(ids.iter().all(|(key, id)| same.id(*key) == Some(*id)));
                set = same.map_keys(bits, false, |key| key).unwrap();
                assert!(!set.has_ids());
            }
            for key in keys(bits).map(|key| key ^ 1) {
                assert_eq!(set.find(key).is_some(), all.contains_key(&key));
            }
            let more = set.map_keys(64, false, |key| key.rotate_left(7)).unwrap();
            let turned: BTreeMap<_, _> = all
                .iter()
                .map(|(key, pending)| (key.rotate_left(7), *pending))
                .collect();
            assert_eq!(more.keys().collect::<BTreeMap<_, _>>(), turned);
        }
    }
}
