//! Quasi-reduced multi-valued decision diagrams (MDDs): sets of integer vectors of equal length.
//!
//! A node is a sorted list of `(value, child)` edges to non-empty children. Nodes are hash-consed
//! and never freed, so two sets are equal exactly if their ids are.

/// A node id.
pub(super) type Set = u32;

/// The empty set.
pub(super) const NONE: Set = 0;

/// The set that holds only the empty vector.
pub(super) const END: Set = 1;

pub(super) type Edge = (u32, Set);

#[derive(Debug)]
pub(super) struct Diagrams {
    /// Offset of each node's edges, then the end of the last.
    begins: Vec<usize>,
    edges: Vec<Edge>,
    /// The unique table; zero is empty.
    table: Vec<Set>,
    unions: Memo,
    differences: Memo,
    work: u64,
}

/// Direct-mapped operation cache.
#[derive(Debug)]
struct Memo(Vec<(Set, Set, Set)>);

const CACHE_SIZE: usize = 1 << 20;

const INITIAL_NODES: usize = 1 << 12;

impl Memo {
    fn new() -> Memo {
        Memo(vec![(NONE, NONE, NONE); CACHE_SIZE])
    }

    fn place(one: Set, other: Set) -> usize {
        low(mixed(one.into(), other.into())) & (CACHE_SIZE - 1)
    }

    fn get(&self, one: Set, other: Set) -> Option<Set> {
        let known = self.0[Memo::place(one, other)];
        ((known.0, known.1) == (one, other)).then_some(known.2)
    }

    fn put(&mut self, one: Set, other: Set, result: Set) {
        self.0[Memo::place(one, other)] = (one, other, result);
    }
}

impl Diagrams {
    pub(super) fn new() -> Diagrams {
        Diagrams {
            begins: vec![0; 3],
            edges: Vec::new(),
            table: vec![NONE; INITIAL_NODES],
            unions: Memo::new(),
            differences: Memo::new(),
            work: 0,
        }
    }

    pub(super) fn edges(&self, set: Set) -> &[Edge] {
        let at = set as usize;
        &self.edges[self.begins[at]..self.begins[at + 1]]
    }

    /// A deterministic measure of the time spent: the nodes and edges that operations have built, new or not.
    pub(super) fn work(&self) -> u64 {
        self.work
    }

    pub(super) fn bytes(&self) -> usize {
        self.edges.capacity() * size_of::<Edge>()
            + self.begins.capacity() * size_of::<usize>()
            + self.table.capacity() * size_of::<Set>()
    }

    /// Interns a node. The edges must be sorted.
    pub(super) fn make(&mut self, edges: &[Edge]) -> Set {
        self.work += 1 + edges.len() as u64;
        if edges.is_empty() {
            return NONE;
        }
        if 2 * self.begins.len() > self.table.len() {
            self.grow();
        }
        let mut at = hash(edges) & (self.table.len() - 1);
        while self.table[at] != NONE {
            if self.edges(self.table[at]) == edges {
                return self.table[at];
            }
            at = (at + 1) & (self.table.len() - 1);
        }
        let set = number(self.begins.len() - 1);
        self.edges.extend_from_slice(edges);
        self.begins.push(self.edges.len());
        self.table[at] = set;
        set
    }

    #[cold]
    fn grow(&mut self) {
        let mut table = vec![NONE; 2 * self.table.len()];
        for set in 2..number(self.begins.len() - 1) {
            let mut at = hash(self.edges(set)) & (table.len() - 1);
            while table[at] != NONE {
                at = (at + 1) & (table.len() - 1);
            }
            table[at] = set;
        }
        self.table = table;
    }

    /// Builds a node from unsorted edges, uniting the children of equal values.
    pub(super) fn gather(&mut self, mut edges: Vec<Edge>) -> Set {
        edges.retain(|(_, rest)| *rest != NONE);
        if !edges.is_sorted_by(|one, other| one.0 < other.0) {
            edges.sort_unstable();
            let mut joined: Vec<Edge> = Vec::with_capacity(edges.len());
            for (number, rest) in edges {
                match joined.last_mut() {
                    Some(last) if last.0 == number => last.1 = self.union(last.1, rest),
                    _ => joined.push((number, rest)),
                }
            }
            edges = joined;
        }
        self.make(&edges)
    }

    pub(super) fn union(&mut self, one: Set, other: Set) -> Set {
        if one == NONE || one == other {
            return other;
        }
        if other == NONE {
            return one;
        }
        let (one, other) = (one.min(other), one.max(other));
        if let Some(known) = self.unions.get(one, other) {
            return known;
        }
        let (mut at, end) = self.range(one);
        let (mut at_other, end_other) = self.range(other);
        let mut edges = Vec::with_capacity((end - at).max(end_other - at_other));
        while at < end && at_other < end_other {
            let (mine, others) = (self.edges[at], self.edges[at_other]);
            edges.push(match mine.0.cmp(&others.0) {
                std::cmp::Ordering::Less => mine,
                std::cmp::Ordering::Greater => others,
                std::cmp::Ordering::Equal => (mine.0, self.union(mine.1, others.1)),
            });
            at += usize::from(mine.0 <= others.0);
            at_other += usize::from(others.0 <= mine.0);
        }
        edges.extend_from_slice(&self.edges[at..end]);
        edges.extend_from_slice(&self.edges[at_other..end_other]);
        let union = self.make(&edges);
        self.unions.put(one, other, union);
        union
    }

    pub(super) fn minus(&mut self, one: Set, other: Set) -> Set {
        if one == NONE || one == other {
            return NONE;
        }
        if other == NONE {
            return one;
        }
        if let Some(known) = self.differences.get(one, other) {
            return known;
        }
        let (begin, end) = self.range(one);
        let (mut at_other, end_other) = self.range(other);
        let mut edges = Vec::with_capacity(end - begin);
        for at in begin..end {
            let (number, rest) = self.edges[at];
            while at_other < end_other && self.edges[at_other].0 < number {
                at_other += 1;
            }
            let both = at_other < end_other && self.edges[at_other].0 == number;
            let rest = match both {
                true => self.minus(rest, self.edges[at_other].1),
                false => rest,
            };
            if rest != NONE {
                edges.push((number, rest));
            }
        }
        let difference = self.make(&edges);
        self.differences.put(one, other, difference);
        difference
    }

    /// The vectors that are in both sets.
    pub(super) fn intersection(&mut self, one: Set, other: Set) -> Set {
        let outside = self.minus(one, other);
        self.minus(one, outside)
    }

    fn range(&self, set: Set) -> (usize, usize) {
        let at = set as usize;
        (self.begins[at], self.begins[at + 1])
    }
}

/// Memory runs out before an index exceeds `u32`.
pub(super) fn number(number: usize) -> u32 {
    u32::try_from(number).unwrap_or(u32::MAX)
}

fn hash(edges: &[Edge]) -> usize {
    let hash = edges.iter().fold(edges.len() as u64, |hash, edge| {
        mixed(hash, u64::from(edge.0) << 32 | u64::from(edge.1))
    });
    low(hash)
}

#[allow(clippy::cast_possible_truncation, reason = "any bits will do")]
fn low(hash: u64) -> usize {
    hash as usize
}

#[allow(clippy::cast_possible_truncation, reason = "both halves are taken")]
fn mixed(one: u64, other: u64) -> u64 {
    const ODD: (u64, u64) = (0x9E37_79B9_7F4A_7C15, 0xD6E8_FEB8_6659_FD93);
    let product = u128::from(one ^ ODD.0) * u128::from(other ^ ODD.1);
    product as u64 ^ (product >> 64) as u64
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    type Vectors = BTreeSet<[u32; 3]>;

    fn set_of(diagrams: &mut Diagrams, vectors: &Vectors) -> Set {
        let mut all = NONE;
        for vector in vectors {
            let one = vector
                .iter()
                .rev()
                .fold(END, |rest, number| diagrams.make(&[(*number, rest)]));
            all = diagrams.union(all, one);
        }
        all
    }

    #[test]
    fn union_and_difference_match_btree_sets() {
        let mut diagrams = Diagrams::new();
        let vectors = |seed: u32| -> Vectors {
            let all = (0..40).map(|at: u32| (at * at + seed * at) % 27);
            all.map(|code| [code / 9, code / 3 % 3, code % 3]).collect()
        };
        for (one, other) in [(1, 2), (2, 7), (5, 5), (0, 11)].map(|(a, b)| (vectors(a), vectors(b)))
        {
            let (a, b) = (set_of(&mut diagrams, &one), set_of(&mut diagrams, &other));
            let union = set_of(&mut diagrams, &one.union(&other).copied().collect());
            assert_eq!(diagrams.union(a, b), union);
            let difference = set_of(&mut diagrams, &one.difference(&other).copied().collect());
            assert_eq!(diagrams.minus(a, b), difference);
        }
    }
}
