//! Zeroed memory for hash tables, in huge pages where available. With 4 KiB pages, TLB misses
//! dominate random access to a large table.

use std::ops::{Deref, DerefMut};

use memmap2::MmapMut;

use crate::Limit;

#[derive(Debug)]
pub(super) enum Pages {
    Heap(Box<[u8]>),
    /// An anonymous mapping, committed on first use.
    Mapped(MmapMut),
}

impl Default for Pages {
    fn default() -> Pages {
        Pages::Heap(Box::default())
    }
}

/// Mappings return to the OS when freed. On the heap, a grown table would leave a hole too small to
/// reuse.
const MMAP_THRESHOLD: usize = 1 << 16;

impl Pages {
    pub(super) fn zeroed(bytes: usize) -> Result<Pages, Limit> {
        if bytes < MMAP_THRESHOLD {
            return Ok(Pages::Heap(vec![0; bytes].into_boxed_slice()));
        }
        let map = MmapMut::map_anon(bytes).map_err(|_| Limit::NoMemory)?;
        // Only an optimisation, so failure is harmless.
        #[cfg(target_os = "linux")]
        let _ = map.advise(memmap2::Advice::HugePage);
        Ok(Pages::Mapped(map))
    }
}

impl Deref for Pages {
    type Target = [u8];

    #[inline]
    fn deref(&self) -> &[u8] {
        match self {
            Pages::Heap(bytes) => bytes,
            Pages::Mapped(map) => map,
        }
    }
}

impl DerefMut for Pages {
    #[inline]
    fn deref_mut(&mut self) -> &mut [u8] {
        match self {
            Pages::Heap(bytes) => bytes,
            Pages::Mapped(map) => map,
        }
    }
}
