//! Zeroed memory for hash tables, in huge pages where available. With 4 KiB pages, TLB misses
//! dominate random access to a large table.

use std::ops::{Deref, DerefMut, Range};

use memmap2::MmapMut;

use crate::Limit;

#[derive(Debug)]
pub(super) enum Pages {
    Heap(Box<[u8]>),
    /// An anonymous mapping, committed on first use, and the part of it that is used.
    Mapped(MmapMut, Range<usize>),
}

impl Default for Pages {
    fn default() -> Pages {
        Pages::Heap(Box::default())
    }
}

/// Mappings return to the OS when freed. On the heap, a grown table would leave a hole too small to
/// reuse.
const MMAP_THRESHOLD: usize = 1 << 16;

const HUGE_PAGE: usize = 2 << 20;

impl Pages {
    pub(super) fn zeroed(bytes: usize) -> Result<Pages, Limit> {
        if bytes < MMAP_THRESHOLD {
            return Ok(Pages::Heap(vec![0; bytes].into_boxed_slice()));
        }
        // Huge pages must be aligned. The rest after the last whole one gets small pages.
        let huge = bytes / HUGE_PAGE * HUGE_PAGE;
        let padding = huge.min(HUGE_PAGE);
        let map = MmapMut::map_anon(bytes.saturating_add(padding)).map_err(|_| Limit::NoMemory)?;
        let first = map.as_ptr().addr().wrapping_neg() % padding.max(1);
        // Only an optimisation, so failure is harmless.
        #[cfg(target_os = "linux")]
        let _ = map.advise_range(memmap2::Advice::HugePage, first, huge);
        Ok(Pages::Mapped(map, first..first + bytes))
    }
}

impl Deref for Pages {
    type Target = [u8];

    #[inline]
    fn deref(&self) -> &[u8] {
        match self {
            Pages::Heap(bytes) => bytes,
            Pages::Mapped(map, used) => &map[used.clone()],
        }
    }
}

impl DerefMut for Pages {
    #[inline]
    fn deref_mut(&mut self) -> &mut [u8] {
        match self {
            Pages::Heap(bytes) => bytes,
            Pages::Mapped(map, used) => &mut map[used.clone()],
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pages_are_zeroed_and_large_ones_are_aligned() {
        for bytes in [0, 100, MMAP_THRESHOLD, HUGE_PAGE, 2 * HUGE_PAGE + 64] {
            let pages = Pages::zeroed(bytes).unwrap();
            assert!(*pages == vec![0; bytes]);
            assert!(bytes < HUGE_PAGE || pages.as_ptr().addr().is_multiple_of(HUGE_PAGE));
        }
    }
}
