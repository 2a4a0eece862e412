//! A set of numbers that holds them in little more than the bits that cannot be told from where they are.
//!
//! A number is first mixed with others of as many bits, in a way that can be undone. Where the mixed
//! number stands among all of them says in which bucket it is kept; what is left, and how many buckets
//! further it stands because its own was full, is what is stored. So the numbers themselves are
//! compared, not their hashes, and to make the table larger one reads it from the beginning to the end
//! and writes the larger one from the beginning to the end. (Cleary 1984, with buckets as large as what
//! the memory hands over at a time.)
//!
//! ```text
//! filled (8 bits) │ tags (8 each) │ rests
//! ```
//!
//! If it is wanted, each has a name besides: how many there were before it.

use super::huge_pages::Pages;
use crate::Limit;

/// A set of numbers, some of which are put down as pending.
#[derive(Debug)]
pub(super) struct Roots {
    mix: Mix,
    parts: Vec<Part>,
    is_named: bool,
    len: u32,
}

/// What became of a number that was put into the set.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum News {
    /// It was not there.
    New,
    /// It was there, but pending, and is not any more.
    Settled,
    /// It was there, and is pending still.
    Pending,
    /// It was there.
    Known,
}

/// Where a number stands, as long as nothing is put into the set.
pub(super) type Spot = u32;

/// Where a number belongs: the part, and the number within it.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Home {
    part: usize,
    sub: u64,
}

/// Mixes the numbers of so many bits.
#[derive(Clone, Copy, Debug)]
struct Mix {
    bits: u32,
}

#[derive(Debug)]
struct Part {
    pages: Pages,
    shape: Shape,
    len: usize,
    /// How many numbers it holds before it has to grow.
    most: usize,
    /// How many buckets there are in the parts before.
    before: u32,
}

/// How many buckets there are, and what stands in one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Shape {
    /// There are `eighths << log` buckets to which numbers belong.
    eighths: u64,
    log: u32,
    /// How many numbers below the part's share belong to one bucket, times `eighths`, as bits.
    behind: u32,
    /// For dividing by `eighths`.
    inverse: u64,
    /// How many places a bucket has.
    places: usize,
    /// How many bits the rest of a number has.
    rest: u32,
    /// How many of them are its name.
    name: u32,
}

/// How many parts there are, as a power of two. They grow at different times.
const PARTS: u32 = 4;

/// The fewest bits that a number has.
const LEAST_BITS: u32 = 16;

const BUCKET: usize = 64;

type Bytes = [u8; BUCKET];

/// So many buckets further a number may stand.
const AWAY_BITS: u32 = 3;
const MOST_AWAY: usize = (1 << AWAY_BITS) - 1;

/// How many bits of what is left of a number are its tag.
const TAG: u32 = 8;

/// How many bits a name has.
pub(super) const NAME: u32 = 26;

/// Numbers of more bits have no names: there is no room for them.
const MOST_BITS: u32 = 46;

/// Besides what is left of a number: how far away it is, and whether it is pending.
const EXTRA: u32 = AWAY_BITS + 1;

const EMPTY: &Bytes = &[0; BUCKET];

/// What is looked for in a part.
#[derive(Clone, Copy, Debug)]
struct Wanted {
    home: usize,
    tag: u8,
    /// The bits of the number that are not in the tag.
    high: u64,
}

enum Looked {
    At(usize, usize),
    Room(usize, usize),
    Full,
}

impl Roots {
    /// An empty set of numbers of so many bits, with names if that is possible and wanted.
    pub(super) fn new(bits: u32, is_named: bool) -> Roots {
        let mix = Mix {
            bits: bits.max(LEAST_BITS),
        };
        let is_named = is_named && mix.bits <= MOST_BITS;
        let name = if is_named { NAME } else { 0 };
        let parts = (0..1_u64 << PARTS).map(|part| {
            let shape = Shape::least(8 + part * 8 / (1 << PARTS), mix.bits - PARTS, name);
            Part::small(shape)
        });
        Roots {
            mix,
            parts: parts.collect(),
            is_named,
            len: 0,
        }
    }

    /// How many numbers there are.
    pub(super) fn len(&self) -> u32 {
        self.len
    }

    /// Whether numbers have names.
    pub(super) fn is_named(&self) -> bool {
        self.is_named
    }

    /// How many bytes an empty set takes.
    pub(super) fn bytes(&self) -> usize {
        self.parts.iter().map(|part| part.shape.bytes()).sum()
    }

    /// Where a number belongs.
    #[inline]
    pub(super) fn home(&self, number: u64) -> Home {
        let (part, sub) = self.mix.split(number);
        Home { part, sub }
    }

    /// By how many bytes it becomes larger when there is no room for a number there. `None` if there is.
    #[inline]
    pub(super) fn growth(&self, home: Home) -> Option<usize> {
        let part = &self.parts[home.part];
        (part.len >= part.most).then(|| part.shape.larger().bytes() - part.shape.bytes())
    }

    /// Looks at the bucket of a number, so that it is at hand; what it sees means nothing.
    #[inline]
    pub(super) fn touch(&self, home: Home) -> u8 {
        let part = &self.parts[home.part];
        part.bucket(part.shape.home(home.sub))[0]
    }

    /// Puts a number into the set, or settles it unless it is to be pending. With its name, which is 0 if it
    /// has none.
    #[inline]
    pub(super) fn put(&mut self, home: Home, is_pending: bool) -> Result<(News, u32), Limit> {
        let name = if self.is_named { self.len } else { 0 };
        let (news, name) = self.parts[home.part].put(home.sub, is_pending, name)?;
        self.len += u32::from(news == News::New);
        Ok((news, name))
    }

    /// The name of a number, if it is there.
    #[inline]
    pub(super) fn name(&self, number: u64) -> Option<u32> {
        let (at, sub) = self.mix.split(number);
        let part = &self.parts[at];
        match part.look(part.shape.wanted(sub)) {
            Looked::At(bucket, place) => Some(part.name(part.rest(part.bucket(bucket), place))),
            Looked::Room(..) | Looked::Full => None,
        }
    }

    /// Where a number stands.
    #[inline]
    pub(super) fn find(&self, number: u64) -> Option<Spot> {
        let (at, sub) = self.mix.split(number);
        let part = &self.parts[at];
        match part.look(part.shape.wanted(sub)) {
            Looked::At(bucket, place) => {
                let bucket = part.before + u32::try_from(bucket).ok()?;
                bucket
                    .checked_mul(self.places())?
                    .checked_add(u32::try_from(place).ok()?)
            }
            Looked::Room(..) | Looked::Full => None,
        }
    }

    /// Fixes where each number stands: below the number that is the answer. `None` if there are too many.
    pub(super) fn settle(&mut self) -> Option<u32> {
        let mut before = 0_u32;
        for part in &mut self.parts {
            part.before = before;
            before = before.checked_add(u32::try_from(part.shape.buckets()).ok()?)?;
        }
        before.checked_mul(self.places())
    }

    /// As many places as any bucket has.
    fn places(&self) -> u32 {
        let most = self.parts.iter().map(|part| part.shape.places).max();
        u32::try_from(most.unwrap_or(1)).unwrap_or(u32::MAX)
    }

    /// The number that stands somewhere, and whether it is pending.
    pub(super) fn number(&self, spot: Spot) -> Option<(u64, bool)> {
        let (bucket, place) = (spot / self.places(), spot % self.places());
        let at = self.parts.partition_point(|part| part.before <= bucket) - 1;
        let part = &self.parts[at];
        let bucket = (bucket - part.before) as usize;
        if place as usize >= usize::from(part.bucket(bucket)[0]) {
            return None;
        }
        let (sub, is_pending, _) = part.entry(bucket, place as usize);
        Some((self.mix.join(at, sub), is_pending))
    }

    /// All numbers, and whether they are pending.
    pub(super) fn numbers(&self) -> impl Iterator<Item = (u64, bool)> + '_ {
        self.parts.iter().enumerate().flat_map(move |(at, part)| {
            part.entries()
                .map(move |(sub, is_pending, _)| (self.mix.join(at, sub), is_pending))
        })
    }

    /// The same set, in which every number has become another one of as many bits or more, and names stay
    /// if they are wanted and possible. The memory of what was copied is given back at once.
    pub(super) fn changed(
        mut self,
        bits: u32,
        is_named: bool,
        change: impl Fn(u64) -> u64,
    ) -> Result<Roots, Limit> {
        let mut roots = Roots::new(bits, is_named && self.is_named);
        roots.len = self.len;
        for at in 0..self.parts.len() {
            let shape = Shape::least(8, self.mix.bits - PARTS, 0);
            let part = std::mem::replace(&mut self.parts[at], Part::small(shape));
            for (sub, is_pending, name) in part.entries() {
                let home = roots.home(change(self.mix.join(at, sub)));
                let name = if roots.is_named { name } else { 0 };
                roots.parts[home.part].put(home.sub, is_pending, name)?;
            }
        }
        Ok(roots)
    }
}

impl Mix {
    fn mask(self) -> u64 {
        u64::MAX >> (u64::BITS - self.bits)
    }

    /// The part of a number, and the number in it.
    #[inline]
    fn split(self, number: u64) -> (usize, u64) {
        let mixed = self.mix(number);
        let behind = self.bits - PARTS;
        let part = usize::try_from(mixed >> behind).unwrap_or(0);
        (part, mixed & ((1 << behind) - 1))
    }

    fn join(self, part: usize, sub: u64) -> u64 {
        self.unmix((part as u64) << (self.bits - PARTS) | sub)
    }

    #[inline]
    fn mix(self, number: u64) -> u64 {
        let (mask, half) = (self.mask(), self.bits.div_ceil(2));
        let mut mixed = number ^ number >> half;
        for odd in ODD {
            mixed = mixed.wrapping_mul(odd) & mask;
            mixed ^= mixed >> half;
        }
        mixed
    }

    fn unmix(self, mixed: u64) -> u64 {
        let (mask, half) = (self.mask(), self.bits.div_ceil(2));
        let mut number = mixed;
        for odd in ODD.into_iter().rev() {
            number ^= number >> half;
            number = number.wrapping_mul(inverse(odd)) & mask;
        }
        number ^ number >> half
    }
}

const ODD: [u64; 2] = [0x9E37_79B9_7F4A_7C15, 0xD6E8_FEB8_6659_FD93];

/// What an odd number has to be multiplied with to become 1.
fn inverse(odd: u64) -> u64 {
    (0..6).fold(odd, |known, _| {
        known.wrapping_mul(2_u64.wrapping_sub(odd.wrapping_mul(known)))
    })
}

impl Shape {
    /// The shape of a part that is empty, for numbers of so many bits.
    fn least(eighths: u64, bits: u32, name: u32) -> Shape {
        // What is left of a number has to fit into the bits of a rest.
        let most = 54 - name.saturating_sub(TAG);
        Shape::of(eighths, bits.saturating_sub(most).max(1), bits, name)
    }

    fn of(eighths: u64, log: u32, bits: u32, name: u32) -> Shape {
        let behind = bits.saturating_sub(log);
        let most = ((1_u64 << behind) - 1) / eighths;
        let left = (u64::BITS - most.leading_zeros()).max(TAG);
        let rest = left - TAG + EXTRA + name;
        Shape {
            eighths,
            log,
            behind,
            inverse: u64::MAX / eighths + 1,
            places: (8 * (BUCKET - 1)) / (TAG + rest) as usize,
            rest,
            name,
        }
    }

    fn larger(self) -> Shape {
        let bits = self.behind + self.log;
        let eighths = self.eighths + (3 * self.eighths).div_ceil(8);
        match eighths {
            16.. => Shape::of(eighths.div_ceil(2), self.log + 1, bits, self.name),
            _ => Shape::of(eighths, self.log, bits, self.name),
        }
    }

    /// How many buckets there are, with those that are nobody's home.
    fn buckets(self) -> usize {
        (usize::try_from(self.eighths).unwrap_or(8) << self.log) + MOST_AWAY
    }

    fn bytes(self) -> usize {
        self.buckets() * BUCKET
    }

    /// How many numbers it holds before it has to grow.
    #[inline]
    fn most(self) -> usize {
        (self.buckets() - MOST_AWAY) * self.places * 7 / 8
    }

    #[inline]
    fn home(self, sub: u64) -> usize {
        usize::try_from((sub * self.eighths) >> self.behind).unwrap_or(0)
    }

    #[inline]
    #[allow(
        clippy::cast_possible_truncation,
        reason = "the lowest byte is what is wanted"
    )]
    fn wanted(self, sub: u64) -> Wanted {
        let at = (sub * self.eighths) & ((1 << self.behind) - 1);
        let left = u64::try_from((u128::from(at) * u128::from(self.inverse)) >> 64).unwrap_or(0);
        Wanted {
            home: self.home(sub),
            tag: left as u8,
            high: left >> TAG,
        }
    }

    /// The number that belongs to a bucket, of which this is left.
    fn sub(self, home: usize, left: u64) -> u64 {
        ((home as u64) << self.behind).div_ceil(self.eighths) + left
    }

    /// At which byte the bits of the rest of a place are, and behind how many others.
    #[inline]
    fn rest_at(self, place: usize) -> (usize, u32) {
        let bits = 8 * (1 + self.places) + place * self.rest as usize;
        let byte = (bits / 8).min(BUCKET - 8);
        (byte, u32::try_from(bits - 8 * byte).unwrap_or(0))
    }
}

impl Part {
    fn new(shape: Shape) -> Result<Part, Limit> {
        Ok(Part {
            pages: Pages::zeroed(shape.bytes())?,
            most: shape.most(),
            shape,
            len: 0,
            before: 0,
        })
    }

    /// A part that is so small that nobody has to be asked for its memory.
    fn small(shape: Shape) -> Part {
        Part {
            pages: Pages::Heap(vec![0; shape.bytes()].into_boxed_slice()),
            most: shape.most(),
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
        let (byte, behind) = self.shape.rest_at(place);
        let word = bucket[byte..]
            .first_chunk()
            .map_or(0, |bytes| u64::from_le_bytes(*bytes));
        word >> behind & ((1 << self.shape.rest) - 1)
    }

    /// The name that a rest has.
    #[inline]
    fn name(&self, rest: u64) -> u32 {
        u32::try_from(rest >> EXTRA & ((1 << self.shape.name) - 1)).unwrap_or(0)
    }

    /// A rest without its name.
    #[inline]
    fn nameless(&self, rest: u64) -> u64 {
        rest >> self.shape.name & !((1 << EXTRA) - 1) | rest & ((1 << EXTRA) - 1)
    }

    #[inline]
    fn look(&self, wanted: Wanted) -> Looked {
        for away in 0..=MOST_AWAY {
            let at = wanted.home + away;
            let bucket = self.bucket(at);
            let filled = usize::from(bucket[0]);
            let rest = wanted.high << EXTRA | (away as u64) << 1;
            if let Some(place) = self.place(bucket, filled, wanted.tag, rest) {
                return Looked::At(at, place);
            }
            if filled < self.shape.places {
                return Looked::Room(at, away);
            }
        }
        Looked::Full
    }

    /// The place in a bucket that has this tag and this rest. Eight tags are compared at once.
    #[inline]
    fn place(&self, bucket: &Bytes, filled: usize, tag: u8, rest: u64) -> Option<usize> {
        const ONES: u64 = u64::MAX / 255;
        let mut first = 0;
        while first < filled {
            let tags = bucket[1 + first..].first_chunk();
            let tags = tags.map_or(0, |tags| u64::from_le_bytes(*tags));
            let differs = tags ^ (ONES * u64::from(tag));
            // A byte that is equal becomes zero, and a zero borrows from its highest bit. What borrows
            // after it may be taken for equal too.
            let mut equal = differs.wrapping_sub(ONES) & !differs & ONES << 7;
            while equal != 0 {
                let place = first + equal.trailing_zeros() as usize / 8;
                let is_it = place < filled
                    && bucket[1 + place] == tag
                    && self.nameless(self.rest(bucket, place)) & !1 == rest;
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
    fn put(&mut self, sub: u64, is_pending: bool, name: u32) -> Result<(News, u32), Limit> {
        if self.len >= self.most {
            self.grow()?;
        }
        loop {
            let wanted = self.shape.wanted(sub);
            match self.look(wanted) {
                Looked::At(bucket, place) => {
                    let rest = self.rest(self.bucket(bucket), place);
                    let name = self.name(rest);
                    if rest & 1 == 0 {
                        return Ok((News::Known, name));
                    }
                    if is_pending {
                        return Ok((News::Pending, name));
                    }
                    self.write(bucket, place, 1);
                    return Ok((News::Settled, name));
                }
                Looked::Room(bucket, away) => {
                    let named = wanted.high << self.shape.name | u64::from(name);
                    let rest = named << EXTRA | (away as u64) << 1 | u64::from(is_pending);
                    self.push(bucket, wanted.tag, rest);
                    return Ok((News::New, name));
                }
                Looked::Full => self.grow()?,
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

    /// Changes these bits of a rest.
    #[inline]
    fn write(&mut self, bucket: usize, place: usize, bits: u64) {
        let (byte, behind) = self.shape.rest_at(place);
        let bytes = &mut self.pages[bucket * BUCKET + byte..][..8];
        if let Some(word) = bytes.first_chunk_mut::<8>() {
            *word = (u64::from_le_bytes(*word) ^ bits << behind).to_le_bytes();
        }
    }

    #[cold]
    fn grow(&mut self) -> Result<(), Limit> {
        let mut larger = Part::new(self.shape.larger())?;
        for (sub, is_pending, name) in self.entries() {
            larger.put(sub, is_pending, name)?;
        }
        *self = larger;
        Ok(())
    }

    /// What stands at a place: the number within the part, whether it is pending, and its name.
    fn entry(&self, bucket: usize, place: usize) -> (u64, bool, u32) {
        let bytes = self.bucket(bucket);
        let rest = self.rest(bytes, place);
        let away = usize::try_from(rest >> 1).unwrap_or(0) & MOST_AWAY;
        let left = (rest >> EXTRA >> self.shape.name) << TAG | u64::from(bytes[1 + place]);
        let sub = self.shape.sub(bucket - away, left);
        (sub, rest & 1 == 1, self.name(rest))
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

    fn numbers(bits: u32) -> impl Iterator<Item = u64> {
        let mask = u64::MAX >> (u64::BITS - bits);
        (0..40_000_u64).map(move |n| (n * n).wrapping_mul(0x2545_F491_4F6C_DD1D) >> 3 & mask)
    }

    #[test]
    fn a_number_is_mixed_and_found_again() {
        for bits in [16, 17, 40, 63, 64] {
            let mix = Mix { bits };
            for number in numbers(bits) {
                assert_eq!(mix.unmix(mix.mix(number)), number);
            }
        }
    }

    /// All of them are there, so every tag stands beside every other.
    #[test]
    fn no_number_is_taken_for_another() {
        let mut roots = Roots::new(LEAST_BITS, true);
        for number in 0..1 << LEAST_BITS {
            let home = roots.home(number);
            let name = u32::try_from(number).unwrap();
            assert_eq!(roots.put(home, false), Ok((News::New, name)));
        }
        let mut all: Vec<_> = roots.numbers().map(|(number, _)| number).collect();
        all.sort_unstable();
        assert!(all.into_iter().eq(0..1 << LEAST_BITS));
    }

    #[test]
    fn what_is_put_in_is_there_and_nothing_else() {
        for (bits, is_named) in [
            (16, true),
            (23, false),
            (40, true),
            (46, true),
            (57, true),
            (64, false),
        ] {
            let mut roots = Roots::new(bits, is_named);
            assert_eq!(roots.is_named(), is_named && bits <= MOST_BITS);
            let mut names = BTreeMap::new();
            let mut all = BTreeMap::new();
            for (at, number) in numbers(bits).enumerate() {
                let is_pending = at % 3 == 0;
                let expected = match all.get(&number) {
                    None => News::New,
                    Some(true) if is_pending => News::Pending,
                    Some(true) => News::Settled,
                    Some(_) => News::Known,
                };
                let home = roots.home(number);
                let next = u32::try_from(names.len()).unwrap();
                let name = *names.entry(number).or_insert(next);
                let name = if roots.is_named() { name } else { 0 };
                assert_eq!(roots.put(home, is_pending), Ok((expected, name)));
                let pending = all.entry(number).or_insert(is_pending);
                *pending &= is_pending;
            }
            let end = roots.settle().unwrap();
            assert_eq!(roots.numbers().collect::<BTreeMap<_, _>>(), all);
            for (number, is_pending) in &all {
                let spot = roots.find(*number).unwrap();
                assert!(spot < end);
                assert_eq!(roots.number(spot), Some((*number, *is_pending)));
            }
            if roots.is_named() {
                let same = roots.changed(bits, true, |number| number).unwrap();
                assert!(
                    names
                        .iter()
                        .all(|(number, name)| same.name(*number) == Some(*name))
                );
                roots = same.changed(bits, false, |number| number).unwrap();
                assert!(!roots.is_named());
            }
            for number in numbers(bits).map(|number| number ^ 1) {
                assert_eq!(roots.find(number).is_some(), all.contains_key(&number));
            }
            let more = roots
                .changed(64, false, |number| number.rotate_left(7))
                .unwrap();
            let turned: BTreeMap<_, _> = all
                .iter()
                .map(|(number, pending)| (number.rotate_left(7), *pending))
                .collect();
            assert_eq!(more.numbers().collect::<BTreeMap<_, _>>(), turned);
        }
    }
}
