//! Rank normalisation of counters and ids on a set of states.
//!
//! Which values are live depends on all blocks. The set is therefore partitioned by the values its
//! states contain, and one renaming is applied to each part.

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;

use fencepost_semantics::next_state::{IDS_PER_POOL, NextState, SlotType};
use foldhash::fast::FixedState;

use super::blocks::Blocks;
use super::mdd::{Diagrams, END, NONE, Set, number};

/// An occurrence of a counter value or id.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
struct Name {
    class: Class,
    number: u16,
    /// Weak occurrences do not keep a value alive.
    is_weak: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
enum Class {
    /// A class and a key.
    Counter(u8, u16),
    Pool(u16),
}

/// A partition: each subset with the index of its set of names.
type Parts = Arc<[(u32, Set)]>;

#[derive(Debug, Default)]
pub(super) struct Normaliser {
    /// [`NextState::key_stride`] of each counter class.
    strides: Vec<u16>,
    /// Interned sets of names.
    all: Vec<Vec<Name>>,
    numbers: HashMap<Vec<Name>, u32, FixedState>,
    unions: HashMap<(u32, u32), u32, FixedState>,
    /// The names in each `(sort, value)`.
    of: HashMap<(usize, u32), u32, FixedState>,
    partitions: HashMap<(Set, usize), Parts, FixedState>,
    renamed: HashMap<(Set, usize, u32), Set, FixedState>,
    values: HashMap<(usize, u32, u32), u32, FixedState>,
}

impl Normaliser {
    pub(super) fn new(system: &dyn NextState) -> Normaliser {
        Normaliser {
            strides: (0..=u8::MAX).map(|it| system.key_stride(it)).collect(),
            ..Normaliser::default()
        }
    }

    /// Approximate memory use.
    pub(super) fn bytes(&self) -> usize {
        64 * self.partitions.capacity() + 32 * self.renamed.capacity()
    }

    /// The most live ids that one pool has had in one state.
    pub(super) fn most_live_ids(&self) -> usize {
        let pools = self
            .all
            .iter()
            .flat_map(|names| names.chunk_by(|a, b| a.class == b.class));
        let live = pools.map(|pool| {
            pool.iter()
                .filter(|it| matches!(it.class, Class::Pool(_)) && !it.is_weak)
                .count()
        });
        live.max().unwrap_or(0)
    }

    pub(super) fn rename(&mut self, set: Set, diagrams: &mut Diagrams, blocks: &mut Blocks) -> Set {
        let mut all = NONE;
        for (names, part) in self.partition(set, 0, diagrams, blocks).iter() {
            let part = match self.is_in_order(*names) {
                true => *part,
                false => self.rename_from((*part, 0, *names), diagrams, blocks),
            };
            all = diagrams.union(all, part);
        }
        all
    }

    fn number_of(&mut self, mut names: Vec<Name>) -> u32 {
        names.sort_unstable();
        names.dedup();
        if let Some(known) = self.numbers.get(&names) {
            return *known;
        }
        let new = number(self.all.len());
        self.all.push(names.clone());
        self.numbers.insert(names, new);
        new
    }

    fn union(&mut self, one: u32, other: u32) -> u32 {
        if one == other {
            return one;
        }
        if let Some(known) = self.unions.get(&(one, other)) {
            return *known;
        }
        let both = [one, other].map(|names| self.all[names as usize].clone());
        let union = self.number_of(both.concat());
        self.unions.insert((one, other), union);
        union
    }

    fn in_value(&mut self, sort: usize, value: u32, blocks: &Blocks) -> u32 {
        if let Some(known) = self.of.get(&(sort, value)) {
            return *known;
        }
        let sort_of = &blocks.sorts[sort];
        let numbers = sort_of.values[value as usize].iter().zip(&sort_of.meaning);
        let names = numbers.filter_map(|(number, meaning)| name(&self.strides, *meaning, *number));
        let names = self.number_of(names.collect());
        self.of.insert((sort, value), names);
        names
    }

    /// Partitions a set by the names in blocks `at..`.
    fn partition(
        &mut self,
        set: Set,
        at: usize,
        diagrams: &mut Diagrams,
        blocks: &Blocks,
    ) -> Parts {
        if set == NONE {
            return Arc::new([]);
        }
        if at == blocks.all.len() {
            return Arc::new([(self.number_of(Vec::new()), END)]);
        }
        if let Some(known) = self.partitions.get(&(set, at)) {
            return Arc::clone(known);
        }
        let mut parts: BTreeMap<u32, Vec<(u32, Set)>> = BTreeMap::new();
        for (value, rest) in diagrams.edges(set).to_vec() {
            let own = self.in_value(blocks.all[at].sort, value, blocks);
            for (names, rest) in self.partition(rest, at + 1, diagrams, blocks).iter() {
                let names = self.union(own, *names);
                parts.entry(names).or_default().push((value, *rest));
            }
        }
        let parts = parts.into_iter();
        let parts = parts.map(|(names, edges)| (names, diagrams.gather(edges)));
        let parts: Parts = parts.collect();
        self.partitions.insert((set, at), Arc::clone(&parts));
        parts
    }

    /// Whether the renaming is the identity.
    fn is_in_order(&self, names: u32) -> bool {
        let names = &self.all[names as usize];
        names
            .iter()
            .all(|name| rank(names, *name) == Some(name.number))
    }

    fn rename_from(
        &mut self,
        (set, at, names): (Set, usize, u32),
        diagrams: &mut Diagrams,
        blocks: &mut Blocks,
    ) -> Set {
        if at == blocks.all.len() {
            return set;
        }
        if let Some(known) = self.renamed.get(&(set, at, names)) {
            return *known;
        }
        let mut renamed = Vec::new();
        for (value, rest) in diagrams.edges(set).to_vec() {
            let rest = self.rename_from((rest, at + 1, names), diagrams, blocks);
            let value = self.rename_value(blocks.all[at].sort, value, names, blocks);
            renamed.push((value, rest));
        }
        let renamed = diagrams.gather(renamed);
        self.renamed.insert((set, at, names), renamed);
        renamed
    }

    fn rename_value(&mut self, sort: usize, value: u32, names: u32, blocks: &mut Blocks) -> u32 {
        if let Some(known) = self.values.get(&(sort, value, names)) {
            return *known;
        }
        let all = &self.all[names as usize];
        let sort_of = &mut blocks.sorts[sort];
        let numbers = sort_of.values[value as usize].iter().zip(&sort_of.meaning);
        let renamed =
            numbers.map(
                |(number, meaning)| match name(&self.strides, *meaning, *number) {
                    None => *number,
                    // A value with only weak occurrences is cleared.
                    Some(name) => rank(all, name).map_or(0, |rank| number + rank - name.number),
                },
            );
        let renamed = sort_of.number_of(renamed.collect());
        self.values.insert((sort, value, names), renamed);
        renamed
    }
}

/// Decodes a slot value, if it is a counter or id.
fn name(strides: &[u16], meaning: SlotType, value: u16) -> Option<Name> {
    let is_weak = matches!(meaning, SlotType::WeakRank(..) | SlotType::WeakId(_));
    let (class, number) = match meaning {
        SlotType::Rank(class, offset) | SlotType::WeakRank(class, offset) => {
            let (number, stride) = (value.checked_sub(offset)?, strides[usize::from(class)]);
            (Class::Counter(class, number / stride), number % stride)
        }
        SlotType::Id(offset) | SlotType::WeakId(offset) => {
            let id = value.checked_sub(offset).filter(|id| *id > 0)?;
            (Class::Pool(id / IDS_PER_POOL), id % IDS_PER_POOL)
        }
        SlotType::Plain | SlotType::Client(_) | SlotType::Server(..) | SlotType::Clients => {
            return None;
        }
    };
    Some(Name {
        class,
        number,
        is_weak,
    })
}

/// The new rank, or `None` if the value is dead.
fn rank(names: &[Name], name: Name) -> Option<u16> {
    let alive = names
        .iter()
        .filter(|other| !other.is_weak && other.class == name.class);
    let first = match name.class {
        Class::Counter(..) => 0,
        Class::Pool(_) => 1,
    };
    let mut ranks = (first..).zip(alive);
    ranks.find_map(|(rank, other)| (other.number == name.number).then_some(rank))
}
