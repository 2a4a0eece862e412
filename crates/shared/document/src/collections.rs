//! Sorting and collecting that compile quickly.
//!
//! The standard library compiles its whole sort again for each closure of `sort_by_key`, and for each iterator that is collected
//! into a B-tree. Prefer these methods, except in hot loops and for long lists.

use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};

/// Replaces `sort_by_key`.
pub trait OrderBy<T> {
    /// A stable sort, which computes each key once at most.
    fn order_by<K: Ord>(&mut self, key: impl FnMut(&T) -> K);
}

impl<T> OrderBy<T> for [T] {
    fn order_by<K: Ord>(&mut self, mut key: impl FnMut(&T) -> K) {
        if self.len() < 2 {
            return;
        }
        let mut keys = Vec::with_capacity(self.len());
        for item in &*self {
            keys.push(key(item));
        }
        sort(self.len(), &|a, b| keys[a].cmp(&keys[b]), &mut |a, b| {
            self.swap(a, b);
        });
    }
}

/// Sorts the indices, and then swaps the items along each cycle of that permutation.
fn sort(
    len: usize,
    compare: &dyn Fn(usize, usize) -> Ordering,
    swap: &mut dyn FnMut(usize, usize),
) {
    let mut sources = Vec::from_iter(0..len);
    sources.sort_by(|a, b| compare(*a, *b));
    for start in 0..len {
        let mut at = start;
        while sources[at] != start {
            swap(at, sources[at]);
            at = std::mem::replace(&mut sources[at], at);
        }
        sources[at] = at;
    }
}

/// Replaces `collect` for B-trees.
pub trait IntoTree: IntoIterator + Sized {
    /// The distinct items.
    fn into_set(self) -> BTreeSet<Self::Item>
    where
        Self::Item: Ord,
    {
        let mut set = BTreeSet::new();
        for item in self {
            set.insert(item);
        }
        set
    }

    /// The last value of each key.
    fn into_map<K: Ord, V>(self) -> BTreeMap<K, V>
    where
        Self: IntoIterator<Item = (K, V)>,
    {
        let mut map = BTreeMap::new();
        for (key, value) in self {
            map.insert(key, value);
        }
        map
    }
}

impl<I: IntoIterator> IntoTree for I {}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_short_lists_give_the_results_of_the_standard_library() {
        for len in 0..=5_u32 {
            for digits in 0..len.pow(len) {
                let mut list = Vec::from_iter((0..len).map(|at| (digits / len.pow(at) % len, at)));
                let mut expected = list.clone();
                assert_eq!(list.clone().into_map(), BTreeMap::from_iter(list.clone()));
                expected.sort_by_key(|(key, _)| *key);
                list.order_by(|(key, _)| *key);
                assert_eq!(list, expected);
            }
        }
    }
}
