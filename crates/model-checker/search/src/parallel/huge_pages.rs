//! Zeroed memory for hash tables, in huge pages where available. With 4 KiB pages, TLB misses
//! dominate random access to a large table.

use std::ops::{Deref, DerefMut, Range};
use std::sync::atomic::{AtomicU32, AtomicU64};

use memmap2::MmapMut;
use self_cell::{MutBorrow, self_cell};
use zerocopy::{FromBytes, IntoBytes};

use crate::Limit;

#[derive(Debug)]
pub(super) enum Pages {
    /// Words on the heap, and the number of bytes that are used.
    Heap(Box<[u64]>, usize),
    /// An anonymous mapping, committed on first use, and the part of it that is used.
    Mapped(MmapMut, Range<usize>),
}

/// Memory of at least this many bytes is mapped, because a mapping returns to the OS when it is freed. On the heap, a grown table would
/// leave a hole too small to reuse.
const MMAP_THRESHOLD: usize = 1 << 16;

const HUGE_PAGE: usize = 2 << 20;

impl Pages {
    /// Memory that is small enough to allocate infallibly. Like all pages, it is aligned for words.
    pub(super) fn small(bytes: usize) -> Pages {
        Pages::Heap(
            vec![0; bytes.div_ceil(size_of::<u64>())].into_boxed_slice(),
            bytes,
        )
    }

    pub(super) fn zeroed(bytes: usize) -> Result<Pages, Limit> {
        if bytes < MMAP_THRESHOLD {
            return Ok(Pages::small(bytes));
        }
        // WebAssembly has no mappings.
        if cfg!(target_arch = "wasm32") {
            let (mut words, count) = (Vec::new(), bytes.div_ceil(size_of::<u64>()));
            words
                .try_reserve_exact(count)
                .map_err(|_| Limit::NoMemory)?;
            words.resize(count, 0);
            return Ok(Pages::Heap(words.into_boxed_slice(), bytes));
        }
        // Huge pages must be aligned, so the mapping is padded and `first` is its first aligned offset. The rest after the last whole
        // huge page gets small pages.
        let huge = bytes / HUGE_PAGE * HUGE_PAGE;
        let padding = huge.min(HUGE_PAGE);
        let map = MmapMut::map_anon(bytes.saturating_add(padding)).map_err(|_| Limit::NoMemory)?;
        let first = map.as_ptr().addr().wrapping_neg() % padding.max(1);
        // Only an optimisation, so failure is harmless.
        #[cfg(target_os = "linux")]
        let _ = map.advise_range(memmap2::Advice::HugePage, first, huge);
        Ok(Pages::Mapped(map, first..first + bytes))
    }

    /// Commits the memory now. A page that is first read and then written faults twice, and the second fault interrupts
    /// every thread to flush its TLB.
    pub(super) fn commit(&self) {
        // Only an optimisation, so failure is harmless.
        #[cfg(target_os = "linux")]
        if let Pages::Mapped(map, used) = &self {
            let _ = map.advise_range(memmap2::Advice::PopulateWrite, used.start, used.len());
        }
    }
}

impl Deref for Pages {
    type Target = [u8];

    #[inline]
    fn deref(&self) -> &[u8] {
        match self {
            Pages::Heap(words, len) => &words.as_bytes()[..*len],
            Pages::Mapped(map, used) => &map[used.clone()],
        }
    }
}

impl DerefMut for Pages {
    #[inline]
    fn deref_mut(&mut self) -> &mut [u8] {
        match self {
            Pages::Heap(words, len) => &mut words.as_mut_bytes()[..*len],
            Pages::Mapped(map, used) => &mut map[used.clone()],
        }
    }
}

/// Declares a slice of atomics that owns its pages.
macro_rules! atomics {
    ($name:ident, $slice:ident, $atomic:ty) => {
        type $slice<'a> = &'a [$atomic];

        self_cell!(
            pub(super) struct $name {
                owner: MutBorrow<Pages>,
                #[covariant]
                dependent: $slice,
            }
        );

        impl $name {
            /// The pages must hold a whole number of values.
            pub(super) fn of(pages: Pages) -> $name {
                $name::new(MutBorrow::new(pages), |pages| {
                    <[$atomic]>::mut_from_bytes(pages.borrow_mut()).expect("pages are aligned")
                })
            }

            #[inline]
            pub(super) fn get(&self) -> &[$atomic] {
                self.borrow_dependent()
            }
        }
    };
}

atomics!(Atomics32, Slice32, AtomicU32);
atomics!(Atomics64, Slice64, AtomicU64);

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
