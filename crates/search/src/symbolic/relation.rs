//! What a group of transitions makes of a set of states.
//!
//! A group looks at some slots, and does the same wherever the same stands there. So of each block only that
//! part counts which it reads or writes. Every combination of such parts that stands in any state is fired
//! once, and what becomes of it is kept in the form of a set of vectors too: for each block the part, and the
//! change that is made there. That set and a set of states are walked side by side.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::hash::Hash;

use fencepost_semantics::next_state::SlotSet;
use foldhash::fast::FixedState;
use indexmap::IndexSet;

use super::blocks::Blocks;
use super::mdd::{Diagrams, END, NONE, Set};
use crate::cancel;

/// Enumerates the successors of a state, each with the label of its transition.
pub(super) type Fire<'a, L> =
    dyn FnMut(&[u16], &mut dyn FnMut(L, &[u16])) -> Result<(), String> + 'a;

/// The transitions learned so far, each with a label of type `L`.
#[derive(Debug)]
pub(super) struct Relation<L> {
    /// For each block what counts of it, up to the last of which anything does.
    parts: Vec<Option<Parts>>,
    /// The combinations that were fired.
    known: Set,
    /// What they lead to: part, change, and so on block by block, then the label and the multiplicity.
    leads: Set,
    projected: HashMap<(Set, usize), Set, FixedState>,
    led: HashMap<(Set, Set, usize), Set, FixedState>,
    labels: IndexSet<L>,
}

/// A subset of a relation's transitions, made by [`Relation::select`].
#[derive(Clone, Copy, Debug)]
pub(super) struct Selection(Set);

impl Selection {
    pub(super) fn is_empty(self) -> bool {
        self.0 == NONE
    }
}

/// What counts of the values of a block.
#[derive(Debug)]
struct Parts {
    sort: usize,
    positions: Vec<usize>,
    /// What has to stand there.
    needs: Vec<(usize, u16)>,
    /// For each value the number of its part.
    of: Vec<u32>,
    numbers: HashMap<Box<[u16]>, u32, FixedState>,
    /// For each part a value that has it.
    examples: Vec<u32>,
}

/// Not looked at yet.
const OPEN: u32 = u32::MAX;

/// Nothing can happen where this stands.
const NEVER: u32 = u32::MAX - 1;

impl Parts {
    fn of(&mut self, value: u32, blocks: &Blocks) -> u32 {
        let at = value as usize;
        if at >= self.of.len() {
            self.of.resize(blocks.sorts[self.sort].values.len(), OPEN);
        }
        if self.of[at] == OPEN {
            self.of[at] = self.find(value, &blocks.sorts[self.sort].values[at]);
        }
        self.of[at]
    }

    fn find(&mut self, number: u32, value: &[u16]) -> u32 {
        if self.needs.iter().any(|(at, needed)| value[*at] != *needed) {
            return NEVER;
        }
        let part = self.positions.iter().map(|at| value[*at]).collect();
        let examples = &mut self.examples;
        *self.numbers.entry(part).or_insert_with(|| {
            examples.push(number);
            super::mdd::number(examples.len() - 1)
        })
    }
}

impl<L: Copy + Eq + Hash> Relation<L> {
    /// Something that looks at these slots, and can only happen where these numbers stand.
    pub(super) fn new(blocks: &Blocks, looks_at: &SlotSet, needs: &[(u16, u16)]) -> Self {
        let mut positions: BTreeMap<usize, BTreeSet<usize>> = BTreeMap::new();
        for slot in looks_at.iter().chain(needs.iter().map(|(slot, _)| slot)) {
            let (block, at) = blocks.places[usize::from(*slot)];
            positions.entry(block).or_default().insert(at);
        }
        let end = positions.last_key_value().map_or(0, |(block, _)| block + 1);
        let parts = (0..end).map(|block| {
            let needs = needs.iter().filter_map(|(slot, needed)| {
                let (of, at) = blocks.places[usize::from(*slot)];
                (of == block).then_some((at, *needed))
            });
            Some(Parts {
                sort: blocks.all[block].sort,
                positions: positions.get(&block)?.iter().copied().collect(),
                needs: needs.collect(),
                of: Vec::new(),
                numbers: HashMap::default(),
                examples: Vec::new(),
            })
        });
        Relation {
            parts: parts.collect(),
            known: NONE,
            leads: NONE,
            projected: HashMap::default(),
            led: HashMap::default(),
            labels: IndexSet::new(),
        }
    }

    /// About how many bytes it takes.
    pub(super) fn bytes(&self) -> usize {
        32 * (self.projected.capacity() + self.led.capacity())
    }

    /// Where the states of a set lead. Combinations that are new are fired, `from` being a state that
    /// stands for what is not looked at.
    ///
    /// # Errors
    /// If the model does what is an error of the model.
    pub(super) fn lead(
        &mut self,
        set: Set,
        from: &[u16],
        (diagrams, blocks): (&mut Diagrams, &mut Blocks),
        fire: &mut Fire<'_, L>,
    ) -> Result<Set, String> {
        let combinations = self.project(set, 0, diagrams, blocks);
        let new = diagrams.minus(combinations, self.known);
        if new != NONE {
            self.known = diagrams.union(self.known, new);
            let mut learning = Learning {
                from,
                fire,
                path: Vec::new(),
            };
            let leads = self.learn(new, &mut learning, diagrams, blocks)?;
            self.leads = diagrams.union(self.leads, leads);
        }
        Ok(self.follow(set, self.leads, 0, diagrams, blocks))
    }

    /// The combinations of parts that stand in a set.
    fn project(&mut self, set: Set, at: usize, diagrams: &mut Diagrams, blocks: &Blocks) -> Set {
        if set == NONE || at == self.parts.len() {
            return set.min(END);
        }
        if let Some(known) = self.projected.get(&(set, at)) {
            return *known;
        }
        let edges = diagrams.edges(set).to_vec();
        let mut parts = Vec::with_capacity(edges.len());
        let mut all = NONE;
        for (value, rest) in edges {
            let part = self.parts[at].as_mut().map(|parts| parts.of(value, blocks));
            if part == Some(NEVER) {
                continue;
            }
            let rest = self.project(rest, at + 1, diagrams, blocks);
            match part {
                Some(part) => parts.push((part, rest)),
                None => all = diagrams.union(all, rest),
            }
        }
        let projected = match self.parts[at] {
            Some(_) => diagrams.gather(parts),
            None => all,
        };
        self.projected.insert((set, at), projected);
        projected
    }

    /// Fires combinations.
    fn learn(
        &mut self,
        combinations: Set,
        learning: &mut Learning<'_, '_, L>,
        diagrams: &mut Diagrams,
        blocks: &mut Blocks,
    ) -> Result<Set, String> {
        if combinations == END {
            return self.learn_one(learning, diagrams, blocks);
        }
        let mut all = Vec::new();
        for (part, rest) in diagrams.edges(combinations).to_vec() {
            learning.path.push(part);
            all.push(self.learn(rest, learning, diagrams, blocks)?);
            learning.path.pop();
        }
        Ok(all
            .into_iter()
            .fold(NONE, |all, one| diagrams.union(all, one)))
    }

    fn learn_one(
        &mut self,
        learning: &mut Learning<'_, '_, L>,
        diagrams: &mut Diagrams,
        blocks: &mut Blocks,
    ) -> Result<Set, String> {
        cancel::checkpoint();
        let looked_at = self.parts.iter().enumerate();
        let looked_at = looked_at.filter_map(|(block, parts)| Some((block, parts.as_ref()?)));
        let looked_at: Vec<(usize, &Parts)> = looked_at.collect();
        let mut state = learning.from.to_vec();
        for ((block, parts), part) in looked_at.iter().zip(&learning.path) {
            blocks.write(*block, parts.examples[*part as usize], &mut state);
        }
        let mut found: BTreeMap<(Vec<u32>, u32), u32> = BTreeMap::new();
        (learning.fire)(&state, &mut |label, after| {
            let changes = looked_at.iter();
            let changes = changes.map(|(block, _)| blocks.change(*block, &state, after));
            let changes: Vec<u32> = changes.collect();
            let label = super::mdd::number(self.labels.insert_full(label).0);
            *found.entry((changes, label)).or_default() += 1;
        })?;
        let mut all = NONE;
        for ((changes, label), times) in found {
            let end = diagrams.make(&[(times, END)]);
            let end = diagrams.make(&[(label, end)]);
            let steps = learning.path.iter().zip(changes).rev();
            let one = steps.fold(end, |rest, (part, change)| {
                let rest = diagrams.make(&[(change, rest)]);
                diagrams.make(&[(*part, rest)])
            });
            all = diagrams.union(all, one);
        }
        Ok(all)
    }

    /// What the part of a value is, and what can become of it.
    fn ways(
        &mut self,
        value: u32,
        leads: Set,
        at: usize,
        (diagrams, blocks): (&Diagrams, &Blocks),
    ) -> Set {
        let part = self.parts[at].as_mut().map(|parts| parts.of(value, blocks));
        let edges = diagrams.edges(leads);
        let found = edges.binary_search_by_key(&part, |edge| Some(edge.0));
        found.map_or(NONE, |found| edges[found].1)
    }

    fn follow(
        &mut self,
        set: Set,
        leads: Set,
        at: usize,
        diagrams: &mut Diagrams,
        blocks: &mut Blocks,
    ) -> Set {
        if set == NONE || leads == NONE {
            return NONE;
        }
        if at == self.parts.len() {
            return set;
        }
        if let Some(known) = self.led.get(&(set, leads, at)) {
            return *known;
        }
        cancel::checkpoint();
        let edges = diagrams.edges(set).to_vec();
        let mut after = Vec::with_capacity(edges.len());
        for (value, rest) in edges {
            let Some(sort) = self.parts[at].as_ref().map(|parts| parts.sort) else {
                let rest = self.follow(rest, leads, at + 1, diagrams, blocks);
                after.push((value, rest));
                continue;
            };
            let ways = self.ways(value, leads, at, (diagrams, blocks));
            if ways == NONE {
                continue;
            }
            for (change, leads) in diagrams.edges(ways).to_vec() {
                let rest = self.follow(rest, leads, at + 1, diagrams, blocks);
                if rest != NONE {
                    after.push((blocks.after(sort, change, value), rest));
                }
            }
        }
        let after = diagrams.gather(after);
        self.led.insert((set, leads, at), after);
        after
    }

    /// How many transitions there are from the states of a set, all of which were looked at before.
    pub(super) fn count(&mut self, set: Set, diagrams: &Diagrams, blocks: &Blocks) -> u64 {
        let mut counted = HashMap::default();
        let mut sizes = HashMap::default();
        self.count_from(
            (set, self.leads, 0),
            diagrams,
            blocks,
            &mut counted,
            &mut sizes,
        )
    }

    fn count_from(
        &mut self,
        (set, leads, at): (Set, Set, usize),
        diagrams: &Diagrams,
        blocks: &Blocks,
        counted: &mut HashMap<(Set, Set, usize), u64, FixedState>,
        sizes: &mut HashMap<Set, u64, FixedState>,
    ) -> u64 {
        if set == NONE || leads == NONE {
            return 0;
        }
        if at == self.parts.len() {
            let labels = diagrams.edges(leads).iter();
            let times = labels.flat_map(|(_, times)| diagrams.edges(*times));
            let times: u64 = times.map(|(times, _)| u64::from(*times)).sum();
            return times.saturating_mul(size(set, diagrams, sizes));
        }
        if let Some(known) = counted.get(&(set, leads, at)) {
            return *known;
        }
        let mut all = 0_u64;
        for (value, rest) in diagrams.edges(set) {
            if self.parts[at].is_none() {
                let rest = (*rest, leads, at + 1);
                all = all.saturating_add(self.count_from(rest, diagrams, blocks, counted, sizes));
                continue;
            }
            let ways = self.ways(*value, leads, at, (diagrams, blocks));
            if ways != NONE {
                for (_, leads) in diagrams.edges(ways) {
                    let rest = (*rest, *leads, at + 1);
                    let more = self.count_from(rest, diagrams, blocks, counted, sizes);
                    all = all.saturating_add(more);
                }
            }
        }
        counted.insert((set, leads, at), all);
        all
    }

    /// The learned transitions whose label passes a test.
    pub(super) fn select(&self, test: impl Fn(L) -> bool, diagrams: &mut Diagrams) -> Selection {
        let keep: Vec<bool> = self.labels.iter().copied().map(test).collect();
        let depth = 2 * self.parts.iter().flatten().count();
        Selection(filter(
            self.leads,
            depth,
            &keep,
            diagrams,
            &mut HashMap::default(),
        ))
    }

    /// The successors of a set under selected transitions. All its states must have been passed to
    /// [`Relation::lead`] before the selection was made.
    pub(super) fn image(
        &mut self,
        set: Set,
        selection: Selection,
        diagrams: &mut Diagrams,
        blocks: &mut Blocks,
    ) -> Set {
        self.follow(set, selection.0, 0, diagrams, blocks)
    }
}

/// The vectors of a set whose number at position `depth` is flagged in `keep`.
fn filter(
    set: Set,
    depth: usize,
    keep: &[bool],
    diagrams: &mut Diagrams,
    cache: &mut HashMap<Set, Set, FixedState>,
) -> Set {
    if let Some(known) = cache.get(&set) {
        return *known;
    }
    let mut edges = diagrams.edges(set).to_vec();
    if depth == 0 {
        edges.retain(|(number, _)| keep[*number as usize]);
    } else {
        for (_, rest) in &mut edges {
            *rest = filter(*rest, depth - 1, keep, diagrams, cache);
        }
    }
    let filtered = diagrams.gather(edges);
    cache.insert(set, filtered);
    filtered
}

/// What is needed to fire combinations.
struct Learning<'a, 'b, L> {
    from: &'a [u16],
    fire: &'a mut Fire<'b, L>,
    /// The parts of a combination, in the blocks that are looked at.
    path: Vec<u32>,
}

/// How many vectors a set has.
pub(super) fn size(
    set: Set,
    diagrams: &Diagrams,
    sizes: &mut HashMap<Set, u64, FixedState>,
) -> u64 {
    if set <= END {
        return set.into();
    }
    if let Some(known) = sizes.get(&set) {
        return *known;
    }
    let rests = diagrams.edges(set).iter();
    let all = rests.fold(0_u64, |all, (_, rest)| {
        all.saturating_add(size(*rest, diagrams, sizes))
    });
    sizes.insert(set, all);
    all
}
