//! Lossless bit-packing of state vectors into 64-bit words.
//!
//! A *slot* is one variable of the compiled model, which holds a 16-bit number up to a declared bound. A *field* is the place of a
//! slot in the packed state, with only as many bits as the bound needs. A *derived* slot is computed from the others, and is not
//! stored. A slot's *owner* is the client or server that it belongs to. The *tick* is the transition that advances time.
//!
//! Slots are grouped by owner and never straddle words. Packing checks every slot's bound, so a wrong bound causes an error and never
//! a wrong verdict.

use std::collections::BTreeSet;
use std::fmt;
use std::sync::Arc;

use fencepost_document::collections::{IntoTree, OrderBy};
use fencepost_semantics::next_state::{NextState, Owner, Slots};

use super::word::changed_slots;

/// The position of a slot in a packed state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Field {
    pub(super) slot: u16,
    pub(super) word: u16,
    pub(super) shift: u16,
    /// The width of the field, which is at least 1.
    pub(super) bits: u16,
}

/// The layout of the packed states of one model.
#[derive(Clone, Debug)]
pub(super) struct Packing {
    system: Arc<dyn NextState>,
    fields: Vec<Field>,
    /// The largest value of each field.
    bounds: Vec<u16>,
    /// Slots whose only value is zero.
    zeros: Vec<u16>,
    /// For each slot, the index of its field, if it is stored.
    by_slot: Vec<Option<u16>>,
    /// Bits used in each word.
    used: Vec<u32>,
    half: usize,
}

/// An error while the successors of a state are computed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum ExpandError {
    /// A slot exceeds its bound.
    Bound(String, u16),
    /// A group of transitions accessed a slot outside its declared read or write set.
    Group(String),
    /// A derived slot is inconsistent.
    Derived(String),
    /// A run-time error of the model.
    Model(String),
    /// The rules panicked.
    Panic(String),
}

impl fmt::Display for ExpandError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            ExpandError::Bound(slot, number) => {
                write!(f, "slot `{slot}` is {number}, above its declared bound")
            }
            ExpandError::Group(label) => write!(
                f,
                "`{label}` accesses a slot outside its declared read and write sets"
            ),
            ExpandError::Derived(slot) => {
                write!(f, "derived slot `{slot}` is inconsistent with its state")
            }
            ExpandError::Model(message) | ExpandError::Panic(message) => f.write_str(message),
        }
    }
}

const ONE_WORD: u32 = u64::BITS;

/// The number of bits per word that the layout aims for if the slots need several words. It is a tuning choice.
const EVENLY: u32 = 60;

/// A timer with at least this many bits counts as long (see `Packing::half`). This is a tuning choice.
const LONG_TIMER_BITS: u32 = 6;

impl Packing {
    pub(super) fn new(system: &Arc<dyn NextState>) -> Packing {
        let slots = system.slots();
        let mut is_stored = vec![true; slots.len()];
        for derived in system.derived() {
            is_stored[usize::from(*derived)] = false;
        }
        let mut stored: Vec<u16> = (0..).take(slots.len()).collect();
        stored.retain(|slot| is_stored[usize::from(*slot)]);
        let bits_of = |slot: u16| slots[usize::from(slot)].most.bit_width();
        let (zeros, mut numbers): (Vec<u16>, Vec<u16>) =
            stored.into_iter().partition(|slot| bits_of(*slot) == 0);
        numbers.order_by(|slot| place(slots[usize::from(*slot)].owner));
        let numbers: Vec<_> = numbers
            .into_iter()
            .map(|slot| (slot, bits_of(slot)))
            .collect();
        let (fields, used, half) = laid_out(system, &numbers);
        let mut by_slot = vec![None; slots.len()];
        for (number, field) in (0..).zip(&fields) {
            by_slot[usize::from(field.slot)] = Some(number);
        }
        Packing {
            system: Arc::clone(system),
            bounds: fields
                .iter()
                .map(|field: &Field| slots[usize::from(field.slot)].most)
                .collect(),
            fields,
            zeros,
            by_slot,
            used,
            half,
        }
    }

    /// The first word of the second half of a state. The slots that the tick changes form one half, and the other slots form the
    /// other half. Most transitions then change only one half, which keeps the tables of [`super::tree`] small. Several long timers
    /// have so many combinations that they form the first half alone.
    pub(super) fn half(&self) -> usize {
        self.half
    }

    pub(super) fn words(&self) -> usize {
        self.used.len()
    }

    /// Bits used in each word.
    pub(super) fn used(&self) -> &[u32] {
        &self.used
    }

    pub(super) fn fields(&self) -> &[Field] {
        &self.fields
    }

    /// `None` for derived and always-zero slots.
    pub(super) fn field(&self, slot: u16) -> Option<Field> {
        let field = self.by_slot.get(usize::from(slot)).copied().flatten();
        field.map(|field| self.fields[usize::from(field)])
    }

    /// A packed state in which exactly the bits of these slots are set.
    pub(super) fn mask<'a>(&self, slots: impl IntoIterator<Item = &'a u16>) -> Vec<u64> {
        let mut mask = vec![0; self.words()];
        for field in slots.into_iter().filter_map(|slot| self.field(*slot)) {
            mask[usize::from(field.word)] |= field.mask();
        }
        mask
    }

    /// The fields of each list in which some slot passes the test `has`. A list is a range of slots whose values are kept sorted.
    pub(super) fn lists(&self, has: impl Fn(u16) -> bool) -> Vec<Vec<Field>> {
        let lists = self.system.lists().iter().cloned();
        let fields =
            |list: std::ops::Range<u16>| list.filter_map(|slot| self.field(slot)).collect();
        lists
            .filter(|list| list.clone().any(&has))
            .map(fields)
            .collect()
    }

    pub(super) fn unpack(&self, packed: &[u64], state: &mut Vec<u16>) {
        state.clear();
        state.resize(self.by_slot.len(), 0);
        for field in &self.fields {
            state[usize::from(field.slot)] = field.of(packed);
        }
        self.system.derive(state);
    }

    /// As [`Packing::pack`], where `packed` holds a state `before` that differs in few slots.
    pub(super) fn repack(
        &self,
        before: &Slots,
        state: &Slots,
        packed: &mut [u64],
    ) -> Result<(), ExpandError> {
        for slot in changed_slots(before, state) {
            match self.by_slot[slot].map(usize::from) {
                Some(at) if state[slot] <= self.bounds[at] => {
                    self.fields[at].put(state[slot], packed);
                }
                None if self.system.derived().contains(&narrow(slot)) => {}
                _ => return self.pack(state, packed),
            }
        }
        Ok(())
    }

    pub(super) fn pack(&self, state: &Slots, packed: &mut [u64]) -> Result<(), ExpandError> {
        packed.fill(0);
        let mut invalid = None;
        for (field, max) in self.fields.iter().zip(&self.bounds) {
            let number = state[usize::from(field.slot)];
            if number > *max {
                invalid = Some(field.slot);
            }
            packed[usize::from(field.word)] |= u64::from(number) << field.shift;
        }
        let not_zero = self
            .zeros
            .iter()
            .find(|slot| state[usize::from(**slot)] != 0);
        match invalid.or(not_zero.copied()) {
            None => Ok(()),
            Some(slot) => {
                let slot = usize::from(slot);
                let name = self.system.slots()[slot].name.clone();
                Err(ExpandError::Bound(name, state[slot]))
            }
        }
    }
}

impl Field {
    #[inline]
    pub(super) fn mask(self) -> u64 {
        (u64::MAX >> (u64::BITS - u32::from(self.bits))) << self.shift
    }

    #[inline]
    #[allow(
        clippy::cast_possible_truncation,
        reason = "no slot has more than sixteen bits"
    )]
    pub(super) fn in_word(self, word: u64) -> u16 {
        (word >> self.shift & ((1 << self.bits) - 1)) as u16
    }

    /// As [`Field::in_word`], in a loop that the optimiser vectorises.
    #[inline(never)]
    #[allow(
        clippy::cast_possible_truncation,
        reason = "no slot has more than sixteen bits"
    )]
    pub(super) fn in_each<const N: usize>(self, words: &[u64; N], values: &mut [i32; N]) {
        let (shift, mask) = (u32::from(self.shift), (1 << self.bits) - 1);
        for at in 0..N {
            values[at] = words[at].wrapping_shr(shift) as i32 & mask;
        }
    }

    #[inline]
    pub(super) fn of(self, packed: &[u64]) -> u16 {
        self.in_word(packed[usize::from(self.word)])
    }

    #[inline]
    pub(super) fn put(self, number: u16, packed: &mut [u64]) {
        let word = &mut packed[usize::from(self.word)];
        *word = *word & !self.mask() | u64::from(number) << self.shift;
    }
}

/// Sorts the values of these fields.
pub(super) fn sort_fields(list: &[Field], state: &mut [u64]) {
    let values = list.iter().map(|field| field.of(state));
    let mut values: smallvec::SmallVec<u16, 8> = values.collect();
    values.sort_unstable();
    for (field, value) in list.iter().zip(values) {
        field.put(value, state);
    }
}

/// Lays out `(slot, width)` pairs. Returns the fields, the bits used per word and the start of the
/// second half.
fn laid_out(system: &Arc<dyn NextState>, numbers: &[(u16, u32)]) -> (Vec<Field>, Vec<u32>, usize) {
    let mut words = Words::default();
    if bits(numbers) <= ONE_WORD {
        words.add(numbers);
        words.used.resize(1, 0); // A zero-bit state still takes one word.
        return (words.fields, words.used, 1);
    }
    let in_time: BTreeSet<u16> = system
        .parts()
        .iter()
        .flat_map(|part| &part.slots)
        .copied()
        .into_set();
    let is_long = |(slot, bits): &&(u16, u32)| in_time.contains(slot) && *bits >= LONG_TIMER_BITS;
    let (in_time, at_rest): (Vec<_>, Vec<_>) = match numbers.iter().filter(is_long).count() {
        0 | 1 => numbers.iter().partition(|(slot, _)| in_time.contains(slot)),
        _ => numbers.iter().partition(is_long),
    };
    words.add(&in_time);
    let half = words.used.len();
    words.add(&at_rest);
    // If one half would be empty, split the words in the middle instead.
    let half = match half {
        0 => words.used.len().div_ceil(2),
        half if half == words.used.len() => half.div_ceil(2),
        half => half,
    };
    (words.fields, words.used, half)
}

#[derive(Default)]
struct Words {
    fields: Vec<Field>,
    used: Vec<u32>,
}

impl Words {
    /// Spreads `(slot, width)` pairs evenly over new words.
    fn add(&mut self, numbers: &[(u16, u32)]) {
        let even = match bits(numbers) {
            0..=ONE_WORD => ONE_WORD,
            total => total.div_ceil(total.div_ceil(EVENLY).max(2)),
        };
        let mut used = None;
        for (slot, bits) in numbers {
            let shift = match used {
                Some(used) if used < even && used + bits <= u64::BITS => used,
                _ => {
                    self.used.push(0);
                    0
                }
            };
            self.fields.push(Field {
                slot: *slot,
                word: narrow(self.used.len() - 1),
                shift: narrow(shift as usize),
                bits: narrow(*bits as usize),
            });
            used = Some(shift + bits);
            if let Some(last) = self.used.last_mut() {
                *last = shift + bits;
            }
        }
    }
}

fn bits(numbers: &[(u16, u32)]) -> u32 {
    numbers.iter().map(|(_, bits)| bits).sum()
}

/// The sort key that keeps the slots of an owner together. Global slots come first, then the slots of each server, and then the slots
/// of each client, including its entries at the servers.
fn place(owner: Owner) -> (u8, u8, u8, u8) {
    match owner {
        Owner::World => (0, 0, 0, 0),
        Owner::Server(service, server) => (1, service.into(), server, 0),
        Owner::ServerOfClient(service, server, client) => {
            (2, client.into(), service.into(), server)
        }
        Owner::Client(client) => (2, client.into(), u8::MAX, 0),
        Owner::Clients(one, other) => {
            (2, one.into(), u8::MAX, 1 + u8::from(other).min(u8::MAX - 1))
        }
    }
}

/// Converts a count of words, fields or bits, which is always small.
pub(super) fn narrow(count: usize) -> u16 {
    u16::try_from(count).unwrap_or(u16::MAX)
}
