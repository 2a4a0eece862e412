//! A binary search that starts at the result of the previous search (a *galloping* search).
//!
//! The search moves away from that position in steps that double, until it has passed the wanted position. It then makes an ordinary
//! binary search of the last step.

use std::cell::Cell;

/// The result of the last search in a sorted slice, which is where the next search starts.
///
/// The checks of an audit mostly look up events in the order of time. A search then takes constant time, and reads memory that is
/// still in the processor's cache.
#[derive(Default)]
pub(super) struct Cursor(Cell<usize>);

impl Cursor {
    /// Like [`slice::partition_point`]. Every call must pass the same slice.
    pub(super) fn partition_point<T>(&self, items: &[T], is_before: impl Fn(&T) -> bool) -> usize {
        let (mut low, mut high, mut step) = (self.0.get(), self.0.get(), 1);
        while low > 0 && !is_before(&items[low - 1]) {
            (low, high) = (low.saturating_sub(step), low - 1);
            step *= 2;
        }
        while items.get(high).is_some_and(&is_before) {
            (low, high) = (high + 1, items.len().min(high + step));
            step *= 2;
        }
        self.0
            .set(low + items[low..high].partition_point(is_before));
        self.0.get()
    }
}
