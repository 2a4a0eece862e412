//! States in as few bits as the bounds of their slots allow.
//!
//! Every state becomes a few words, and can be restored from them: nothing is hashed away. What belongs
//! to one owner stands together, and no slot stands in two words. That no number is larger than its
//! bound is checked for every state that is packed, so that a wrong bound is an error and never a wrong
//! verdict.

use std::collections::BTreeSet;
use std::fmt;
use std::sync::Arc;

use fencepost_semantics::next_state::{NextState, Owner, Slots};

/// Where a slot stands in the words of a packed state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Field {
    /// The slot.
    pub(super) slot: u16,
    /// In which word.
    pub(super) word: u16,
    /// Behind how many bits of it.
    pub(super) behind: u16,
    /// How many bits it has, at least one.
    pub(super) bits: u16,
}

/// How the states of one model are packed.
#[derive(Clone, Debug)]
pub(super) struct Packing {
    rules: Arc<dyn NextState>,
    /// The fields, as they stand one behind another.
    fields: Vec<Field>,
    /// The bound of each field.
    bounds: Vec<u16>,
    /// The slots that can only be zero.
    zeros: Vec<u16>,
    /// For each slot its field.
    by_slot: Vec<Option<u16>>,
    /// How many bits of each word are used.
    used: Vec<u32>,
    /// At which word the second half begins.
    half: usize,
}

/// A state that the model does not allow.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Misfit {
    /// A slot has a number above its bound.
    Bound(String, u16),
    /// A group has changed a slot that it does not say it writes, or looked at one that it does not say
    /// it reads.
    Group(String),
    /// A slot that follows from others is not what follows.
    Derived(String),
    /// The model has done what is an error of the model.
    Model(String),
}

impl fmt::Display for Misfit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Misfit::Bound(slot, number) => write!(
                f,
                "a bound is wrong: `{slot}` is {number} in a state, and cannot be so large"
            ),
            Misfit::Group(label) => write!(
                f,
                "`{label}` depends on, or changes, what it does not say it reads or writes"
            ),
            Misfit::Derived(slot) => {
                write!(f, "`{slot}` is not what follows from the rest of its state")
            }
            Misfit::Model(message) => f.write_str(message),
        }
    }
}

/// Up to how many bits a state is one word; longer states are shared out evenly.
const ONE_WORD: u32 = u64::BITS;

/// About how many bits of a word are used where there are several.
const EVENLY: u32 = 48;

impl Packing {
    /// How the states of these rules are packed.
    pub(super) fn new(rules: &Arc<dyn NextState>) -> Packing {
        let slots = rules.slots();
        let mut is_stored = vec![true; slots.len()];
        for derived in rules.derived() {
            is_stored[usize::from(*derived)] = false;
        }
        let mut stored: Vec<u16> = (0..).take(slots.len()).collect();
        stored.retain(|slot| is_stored[usize::from(*slot)]);
        let bits_of = |slot: u16| u16::BITS - slots[usize::from(slot)].most.leading_zeros();
        let (zeros, mut numbers): (Vec<u16>, Vec<u16>) =
            stored.into_iter().partition(|slot| bits_of(*slot) == 0);
        numbers.sort_by_key(|slot| place(slots[usize::from(*slot)].owner));
        let numbers: Vec<_> = numbers
            .into_iter()
            .map(|slot| (slot, bits_of(slot)))
            .collect();
        let (fields, used, half) = laid_out(rules, &numbers);
        let mut by_slot = vec![None; slots.len()];
        for (number, field) in (0..).zip(&fields) {
            by_slot[usize::from(field.slot)] = Some(number);
        }
        Packing {
            rules: Arc::clone(rules),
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

    /// At which word the second half of a state begins. What time changes is one half and what it leaves
    /// alone the other, if it takes several words to say both: so the tick, after which nothing is as it
    /// was before, changes one half, and all else that happens hardly changes that one. There are few
    /// halves of either kind then, and a state is two numbers of them ([`super::store`]).
    pub(super) fn half(&self) -> usize {
        self.half
    }

    /// How many words a state has.
    pub(super) fn words(&self) -> usize {
        self.used.len()
    }

    /// How many bits of each word are used.
    pub(super) fn used(&self) -> &[u32] {
        &self.used
    }

    /// All slots that are stored and can be more than zero.
    pub(super) fn fields(&self) -> &[Field] {
        &self.fields
    }

    /// Where a slot stands, if it is stored and can be more than zero.
    pub(super) fn field(&self, slot: u16) -> Option<Field> {
        let field = self.by_slot.get(usize::from(slot)).copied().flatten();
        field.map(|field| self.fields[usize::from(field)])
    }

    /// The bits of these slots.
    pub(super) fn mask<'a>(&self, slots: impl IntoIterator<Item = &'a u16>) -> Vec<u64> {
        let mut mask = vec![0; self.words()];
        for field in slots.into_iter().filter_map(|slot| self.field(*slot)) {
            mask[usize::from(field.word)] |= field.mask();
        }
        mask
    }

    /// Restores a state.
    pub(super) fn unpack(&self, packed: &[u64], state: &mut Vec<u16>) {
        state.clear();
        state.resize(self.by_slot.len(), 0);
        for field in &self.fields {
            state[usize::from(field.slot)] = field.of(packed);
        }
        self.rules.derive(state);
    }

    /// Packs a state.
    pub(super) fn pack(&self, state: &Slots, packed: &mut [u64]) -> Result<(), Misfit> {
        packed.fill(0);
        let mut wrong = None;
        for (field, most) in self.fields.iter().zip(&self.bounds) {
            let number = state[usize::from(field.slot)];
            if number > *most {
                wrong = Some(field.slot);
            }
            packed[usize::from(field.word)] |= u64::from(number) << field.behind;
        }
        let not_zero = self
            .zeros
            .iter()
            .find(|slot| state[usize::from(**slot)] != 0);
        match wrong.or(not_zero.copied()) {
            None => Ok(()),
            Some(slot) => {
                let slot = usize::from(slot);
                let name = self.rules.slots()[slot].name.clone();
                Err(Misfit::Bound(name, state[slot]))
            }
        }
    }
}

impl Field {
    /// Its bits in its word.
    #[inline]
    pub(super) fn mask(self) -> u64 {
        (u64::MAX >> (u64::BITS - u32::from(self.bits))) << self.behind
    }

    /// Its number in a packed state.
    #[inline]
    #[allow(
        clippy::cast_possible_truncation,
        reason = "no slot has more than sixteen bits"
    )]
    pub(super) fn of(self, packed: &[u64]) -> u16 {
        let mask = u64::MAX >> (u64::BITS - u32::from(self.bits));
        (packed[usize::from(self.word)] >> self.behind & mask) as u16
    }

    /// Puts a number where it stands.
    #[inline]
    pub(super) fn put(self, number: u16, packed: &mut [u64]) {
        let word = &mut packed[usize::from(self.word)];
        *word = *word & !self.mask() | u64::from(number) << self.behind;
    }
}

/// The fields of these slots, which have so many bits; how many bits of each word they use; and at which
/// word the second half begins.
fn laid_out(rules: &Arc<dyn NextState>, numbers: &[(u16, u32)]) -> (Vec<Field>, Vec<u32>, usize) {
    let mut words = Words::default();
    if bits(numbers) <= ONE_WORD {
        words.add(numbers);
        words.used.resize(1, 0); // There may be only one state, which has no bits.
        return (words.fields, words.used, 1);
    }
    let in_time: BTreeSet<u16> = rules
        .parts()
        .iter()
        .flat_map(|part| &part.slots)
        .copied()
        .collect();
    let (in_time, at_rest): (Vec<_>, Vec<_>) =
        numbers.iter().partition(|(slot, _)| in_time.contains(slot));
    words.add(&in_time);
    let half = words.used.len();
    words.add(&at_rest);
    let half = match half {
        0 => words.used.len().div_ceil(2),
        half if half == words.used.len() => half.div_ceil(2),
        half => half,
    };
    (words.fields, words.used, half)
}

/// Words that are being filled with fields.
#[derive(Default)]
struct Words {
    fields: Vec<Field>,
    used: Vec<u32>,
}

impl Words {
    /// Shares out these slots, which have so many bits, to words of their own.
    fn add(&mut self, numbers: &[(u16, u32)]) {
        let even = match bits(numbers) {
            0..=ONE_WORD => ONE_WORD,
            total => total.div_ceil(total.div_ceil(EVENLY).max(2)),
        };
        let mut used = None;
        for (slot, bits) in numbers {
            let behind = match used {
                Some(used) if used < even && used + bits <= u64::BITS => used,
                _ => {
                    self.used.push(0);
                    0
                }
            };
            self.fields.push(Field {
                slot: *slot,
                word: narrow(self.used.len() - 1),
                behind: narrow(behind as usize),
                bits: narrow(*bits as usize),
            });
            used = Some(behind + bits);
            if let Some(last) = self.used.last_mut() {
                *last = behind + bits;
            }
        }
    }
}

/// How many bits these have together.
fn bits(numbers: &[(u16, u32)]) -> u32 {
    numbers.iter().map(|(_, bits)| bits).sum()
}

/// In which order owners stand: what is shared first.
fn place(owner: Owner) -> (u8, u8, u8, u8) {
    match owner {
        Owner::World => (0, 0, 0, 0),
        Owner::Server(service, server) => (1, service, server, 0),
        Owner::ServerOfClient(service, server, client) => (2, client, service, server),
        Owner::Client(client) => (2, client, u8::MAX, 0),
        Owner::Clients(one, other) => (2, one, u8::MAX, 1 + other.min(u8::MAX - 1)),
    }
}

/// A number of words, fields or bits; all of them are few.
pub(super) fn narrow(count: usize) -> u16 {
    u16::try_from(count).unwrap_or(u16::MAX)
}
