//! Counters and ids get their ranks, in all states of a set at once.
//!
//! Which numbers are alive depends on all blocks. So a set is taken apart by the numbers that stand in its
//! states, and in each part all numbers are renamed alike.

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;

use fencepost_semantics::next_state::{IDS_PER_POOL, SlotType};
use foldhash::fast::FixedState;

use super::blocks::Blocks;
use super::mdd::{Diagrams, END, NONE, Set, number};

/// A number that is renamed, in its class.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
struct Name {
    class: Class,
    number: u16,
    /// Whether it stands where it is not kept alive.
    is_weak: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
enum Class {
    Counter(u8),
    Pool(u16),
}

/// The parts of a set, each with the names that stand in its states.
type Parts = Arc<[(u32, Set)]>;

/// What was renamed before.
#[derive(Debug, Default)]
pub(super) struct Names {
    /// Sets of names by their numbers.
    all: Vec<Vec<Name>>,
    numbers: HashMap<Vec<Name>, u32, FixedState>,
    unions: HashMap<(u32, u32), u32, FixedState>,
    /// The names in each value of each sort.
    of: HashMap<(usize, u32), u32, FixedState>,
    taken_apart: HashMap<(Set, usize), Parts, FixedState>,
    renamed: HashMap<(Set, usize, u32), Set, FixedState>,
    values: HashMap<(usize, u32, u32), u32, FixedState>,
}

impl Names {
    /// About how many bytes it takes.
    pub(super) fn bytes(&self) -> usize {
        64 * self.taken_apart.capacity() + 32 * self.renamed.capacity()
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

    /// Renames what stands in the states of a set.
    pub(super) fn rename(&mut self, set: Set, diagrams: &mut Diagrams, blocks: &mut Blocks) -> Set {
        let mut all = NONE;
        for (names, part) in self.take_apart(set, 0, diagrams, blocks).iter() {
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
        let names = numbers.filter_map(|(number, meaning)| name(*meaning, *number));
        let names = self.number_of(names.collect());
        self.of.insert((sort, value), names);
        names
    }

    /// The parts of a set by the names in its states, from a block on.
    fn take_apart(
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
        if let Some(known) = self.taken_apart.get(&(set, at)) {
            return Arc::clone(known);
        }
        let mut parts: BTreeMap<u32, Vec<(u32, Set)>> = BTreeMap::new();
        for (value, rest) in diagrams.edges(set).to_vec() {
            let own = self.in_value(blocks.all[at].sort, value, blocks);
            for (names, rest) in self.take_apart(rest, at + 1, diagrams, blocks).iter() {
                let names = self.union(own, *names);
                parts.entry(names).or_default().push((value, *rest));
            }
        }
        let parts = parts.into_iter();
        let parts = parts.map(|(names, edges)| (names, diagrams.gather(edges)));
        let parts: Parts = parts.collect();
        self.taken_apart.insert((set, at), Arc::clone(&parts));
        parts
    }

    /// Whether every name is its rank already.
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
        let renamed = numbers.map(|(number, meaning)| match name(*meaning, *number) {
            None => *number,
            // What stands nowhere where it would be kept alive is nothing.
            Some(name) => rank(all, name).map_or(0, |rank| number + rank - name.number),
        });
        let renamed = sort_of.number_of(renamed.collect());
        self.values.insert((sort, value, names), renamed);
        renamed
    }
}

/// The number that stands there, if it is one that is renamed.
fn name(meaning: SlotType, value: u16) -> Option<Name> {
    let is_weak = matches!(meaning, SlotType::WeakRank(..) | SlotType::WeakId(_));
    let (class, number) = match meaning {
        SlotType::Rank(class, moved) | SlotType::WeakRank(class, moved) => {
            (Class::Counter(class), value.checked_sub(moved)?)
        }
        SlotType::Id(moved) | SlotType::WeakId(moved) => {
            let id = value.checked_sub(moved).filter(|id| *id > 0)?;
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

/// What a name becomes among these: its place in its class, if it is alive.
fn rank(names: &[Name], name: Name) -> Option<u16> {
    let alive = names
        .iter()
        .filter(|other| !other.is_weak && other.class == name.class);
    let first = match name.class {
        Class::Counter(_) => 0,
        Class::Pool(_) => 1,
    };
    let mut ranks = (first..).zip(alive);
    ranks.find_map(|(rank, other)| (other.number == name.number).then_some(rank))
}
