//! Answers repeated queries for the greatest value among the items whose key is below a bound (a *prefix maximum*).

use super::cursor::Cursor;

/// Finds the item with the greatest value among those whose key is below a bound.
pub(super) struct PrefixMax<K, V, T> {
    /// Each item is a key, a value and the caller's data. The items are sorted by key, and an item is kept only if its value is
    /// greater than all earlier values.
    steps: Vec<(K, V, T)>,
    cursor: Cursor,
}

impl<K: Ord + Copy, V: Ord + Copy, T: Copy> PrefixMax<K, V, T> {
    pub(super) fn new(items: impl Iterator<Item = (K, V, T)>) -> Self {
        let mut steps: Vec<_> = items.collect();
        steps.sort_by_key(|it| it.0);
        steps.dedup_by(|next, kept| next.1 <= kept.1);
        PrefixMax {
            steps,
            cursor: Cursor::default(),
        }
    }

    /// The greatest value among the items whose key is less than `bound`, with the data of its item.
    pub(super) fn before(&self, bound: K) -> Option<(V, T)> {
        self.last(|key| key < bound)
    }

    /// Works like `before`, but includes the items whose key equals `bound`.
    pub(super) fn up_to(&self, bound: K) -> Option<(V, T)> {
        self.last(|key| key <= bound)
    }

    fn last(&self, is_in: impl Fn(K) -> bool) -> Option<(V, T)> {
        let end = self.cursor.partition_point(&self.steps, |it| is_in(it.0));
        self.steps[..end].last().map(|it| (it.1, it.2))
    }
}
