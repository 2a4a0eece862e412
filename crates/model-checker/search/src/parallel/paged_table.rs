//! A per-state array whose pages are allocated on first write, so that sparse use is cheap.
//! Unwritten entries read as the default.

/// The number of entries in a page.
const PAGE: usize = 64;

#[derive(Debug)]
pub(super) struct PagedTable<T>(Vec<Option<Box<[T; PAGE]>>>);

impl<T: Copy + Default> PagedTable<T> {
    /// A table for the indices below `end`.
    pub(super) fn new(end: u32) -> PagedTable<T> {
        let pages = (end as usize).div_ceil(PAGE);
        PagedTable(Vec::from_fn(pages, |_| None))
    }

    #[inline]
    pub(super) fn get(&self, number: u32) -> T {
        let page = &self.0[number as usize / PAGE];
        page.as_ref()
            .map_or_else(T::default, |page| page[number as usize % PAGE])
    }

    #[inline]
    pub(super) fn at(&mut self, number: u32) -> &mut T {
        let page = &mut self.0[number as usize / PAGE];
        let page = page.get_or_insert_with(|| Box::new([T::default(); PAGE]));
        &mut page[number as usize % PAGE]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn entries_are_independent() {
        let mut notes = PagedTable::new(1000);
        assert_eq!(notes.get(999), 0);
        *notes.at(999) = 7;
        *notes.at(64) += 1;
        assert_eq!(
            [63, 64, 65, 998, 999].map(|number| notes.get(number)),
            [0, 1, 0, 0, 7]
        );
    }
}
