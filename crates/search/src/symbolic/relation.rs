//! One group's transition relation as a decision diagram, learned on the fly as in LTSmin.
//!
//! A state set is projected onto the slots that the group reads or writes, and each new projection
//! is fired once. The relation interleaves each block's projection with its change. An image is the
//! relational product of that diagram and the set.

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
    /// The projection of each block, up to the last one accessed.
    parts: Vec<Option<Projection>>,
    /// The projected states already fired.
    known: Set,
    /// Vectors of projection and change per block, then label and multiplicity.
    transitions: Set,
    projected: HashMap<(Set, usize), Set, FixedState>,
    images: HashMap<(Set, Set, usize), Set, FixedState>,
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

#[derive(Debug)]
struct Projection {
    sort: usize,
    positions: Vec<usize>,
    /// Guard conjuncts `(position, value)`.
    needs: Vec<(usize, u16)>,
    /// The projection index of each block value.
    of: Vec<u32>,
    numbers: HashMap<Box<[u16]>, u32, FixedState>,
    /// A block value for each projection.
    examples: Vec<u32>,
}

const UNKNOWN: u32 = u32::MAX;

/// The block value fails the guard.
const DISABLED: u32 = u32::MAX - 1;

impl Projection {
    fn of(&mut self, value: u32, blocks: &Blocks) -> u32 {
        let at = value as usize;
        if at >= self.of.len() {
            self.of
                .resize(blocks.sorts[self.sort].values.len(), UNKNOWN);
        }
        if self.of[at] == UNKNOWN {
            self.of[at] = self.find(value, &blocks.sorts[self.sort].values[at]);
        }
        self.of[at]
    }

    fn find(&mut self, number: u32, value: &[u16]) -> u32 {
        if self.needs.iter().any(|(at, needed)| value[*at] != *needed) {
            return DISABLED;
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
    /// An empty relation over the slots `support`, guarded by `needs`.
    pub(super) fn new(blocks: &Blocks, support: &SlotSet, needs: &[(u16, u16)]) -> Self {
        let mut positions: BTreeMap<usize, BTreeSet<usize>> = BTreeMap::new();
        for slot in support.iter().chain(needs.iter().map(|(slot, _)| slot)) {
            let (block, at) = blocks.places[usize::from(*slot)];
            positions.entry(block).or_default().insert(at);
        }
        let end = positions.last_key_value().map_or(0, |(block, _)| block + 1);
        let parts = (0..end).map(|block| {
            let needs = needs.iter().filter_map(|(slot, needed)| {
                let (of, at) = blocks.places[usize::from(*slot)];
                (of == block).then_some((at, *needed))
            });
            Some(Projection {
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
            transitions: NONE,
            projected: HashMap::default(),
            images: HashMap::default(),
            labels: IndexSet::new(),
        }
    }

    /// Approximate memory use.
    pub(super) fn bytes(&self) -> usize {
        32 * (self.projected.capacity() + self.images.capacity())
    }

    /// The image of a set, after learning its new projections. `from` supplies the slots outside
    /// the support. Fails on a model error.
    pub(super) fn learn_image(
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
            let transitions = self.learn(new, &mut learning, diagrams, blocks)?;
            self.transitions = diagrams.union(self.transitions, transitions);
        }
        Ok(self.follow(set, self.transitions, 0, diagrams, blocks))
    }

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
            if part == Some(DISABLED) {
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
        let accessed = self.parts.iter().enumerate();
        let accessed = accessed.filter_map(|(block, parts)| Some((block, parts.as_ref()?)));
        let accessed: Vec<(usize, &Projection)> = accessed.collect();
        let mut state = learning.from.to_vec();
        for ((block, parts), part) in accessed.iter().zip(&learning.path) {
            blocks.write(*block, parts.examples[*part as usize], &mut state);
        }
        let mut found: BTreeMap<(Vec<u32>, u32), u32> = BTreeMap::new();
        (learning.fire)(&state, &mut |label, after| {
            let changes = accessed.iter();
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

    /// The node of the changes that apply to a block value.
    fn changes_for(
        &mut self,
        value: u32,
        transitions: Set,
        at: usize,
        (diagrams, blocks): (&Diagrams, &Blocks),
    ) -> Set {
        let part = self.parts[at].as_mut().map(|parts| parts.of(value, blocks));
        let edges = diagrams.edges(transitions);
        let found = edges.binary_search_by_key(&part, |edge| Some(edge.0));
        found.map_or(NONE, |found| edges[found].1)
    }

    fn follow(
        &mut self,
        set: Set,
        transitions: Set,
        at: usize,
        diagrams: &mut Diagrams,
        blocks: &mut Blocks,
    ) -> Set {
        if set == NONE || transitions == NONE {
            return NONE;
        }
        if at == self.parts.len() {
            return set;
        }
        if let Some(known) = self.images.get(&(set, transitions, at)) {
            return *known;
        }
        cancel::checkpoint();
        let edges = diagrams.edges(set).to_vec();
        let mut after = Vec::with_capacity(edges.len());
        for (value, rest) in edges {
            let Some(sort) = self.parts[at].as_ref().map(|parts| parts.sort) else {
                let rest = self.follow(rest, transitions, at + 1, diagrams, blocks);
                after.push((value, rest));
                continue;
            };
            let changes_for = self.changes_for(value, transitions, at, (diagrams, blocks));
            if changes_for == NONE {
                continue;
            }
            for (change, transitions) in diagrams.edges(changes_for).to_vec() {
                let rest = self.follow(rest, transitions, at + 1, diagrams, blocks);
                if rest != NONE {
                    after.push((blocks.after(sort, change, value), rest));
                }
            }
        }
        let after = diagrams.gather(after);
        self.images.insert((set, transitions, at), after);
        after
    }

    /// Counts the transitions from a set, which must have been learned.
    pub(super) fn count(&mut self, set: Set, diagrams: &Diagrams, blocks: &Blocks) -> u64 {
        let mut counted = HashMap::default();
        let mut sizes = HashMap::default();
        self.count_from(
            (set, self.transitions, 0),
            diagrams,
            blocks,
            &mut counted,
            &mut sizes,
        )
    }

    fn count_from(
        &mut self,
        (set, transitions, at): (Set, Set, usize),
        diagrams: &Diagrams,
        blocks: &Blocks,
        counted: &mut HashMap<(Set, Set, usize), u64, FixedState>,
        sizes: &mut HashMap<Set, u64, FixedState>,
    ) -> u64 {
        if set == NONE || transitions == NONE {
            return 0;
        }
        if at == self.parts.len() {
            let labels = diagrams.edges(transitions).iter();
            let times = labels.flat_map(|(_, times)| diagrams.edges(*times));
            let times: u64 = times.map(|(times, _)| u64::from(*times)).sum();
            return times.saturating_mul(size(set, diagrams, sizes));
        }
        if let Some(known) = counted.get(&(set, transitions, at)) {
            return *known;
        }
        let mut all = 0_u64;
        for (value, rest) in diagrams.edges(set) {
            if self.parts[at].is_none() {
                let rest = (*rest, transitions, at + 1);
                all = all.saturating_add(self.count_from(rest, diagrams, blocks, counted, sizes));
                continue;
            }
            let changes_for = self.changes_for(*value, transitions, at, (diagrams, blocks));
            if changes_for != NONE {
                for (_, transitions) in diagrams.edges(changes_for) {
                    let rest = (*rest, *transitions, at + 1);
                    let more = self.count_from(rest, diagrams, blocks, counted, sizes);
                    all = all.saturating_add(more);
                }
            }
        }
        counted.insert((set, transitions, at), all);
        all
    }

    /// The learned transitions whose label passes a test.
    pub(super) fn select(&self, test: impl Fn(L) -> bool, diagrams: &mut Diagrams) -> Selection {
        let keep: Vec<bool> = self.labels.iter().copied().map(test).collect();
        let depth = 2 * self.parts.iter().flatten().count();
        Selection(filter(
            self.transitions,
            depth,
            &keep,
            diagrams,
            &mut HashMap::default(),
        ))
    }

    /// The successors of a set under selected transitions. All its states must have been passed to
    /// [`Relation::learn_image`] before the selection was made.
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

struct Learning<'a, 'b, L> {
    from: &'a [u16],
    fire: &'a mut Fire<'b, L>,
    /// The projection chosen in each accessed block.
    path: Vec<u32>,
}

/// The number of vectors in a set.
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
    let edges = diagrams.edges(set).iter();
    let all = edges.fold(0_u64, |all, (_, rest)| {
        all.saturating_add(size(*rest, diagrams, sizes))
    });
    sizes.insert(set, all);
    all
}
