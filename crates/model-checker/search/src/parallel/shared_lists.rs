//! Interned lists that threads share. The lists are few and read often, so each thread reads its own copy, without a lock.
//!
//! To *intern* a list is to store it once and to refer to it by a number. All lists are
//! concatenated, and a list's number is its *start*, the index of its first element.

use std::collections::HashMap;
use std::ops::Deref;
use std::sync::{Arc, Mutex};

use foldhash::fast::FixedState;

use super::word::hash;
use crate::threads::lock;

/// The start of the list `[0]`. All other lists have greater starts, so no list has the start 0.
pub(super) const ZERO_LIST: u32 = 1;

/// Dereferences to the concatenation of the lists as of the last [update](SharedLists::update). Clones share the lists.
#[derive(Clone, Debug)]
pub(super) struct SharedLists<T> {
    shared: Arc<Mutex<Interned<T>>>,
    copy: Vec<T>,
}

#[derive(Debug)]
struct Interned<T> {
    concatenated: Vec<T>,
    /// The start of a list with a given hash.
    starts: HashMap<u64, u32, FixedState>,
}

impl<T: Copy + Default + Eq + Into<u64>> SharedLists<T> {
    /// At least `padding` zeros can be read at the start 0.
    pub(super) fn new(padding: usize) -> SharedLists<T> {
        let copy = vec![T::default(); padding.max(ZERO_LIST as usize + 1)];
        let shared = Arc::new(Mutex::new(Interned {
            concatenated: copy.clone(),
            starts: [(hash([0]), ZERO_LIST)].into_iter().collect(),
        }));
        SharedLists { shared, copy }
    }

    /// Returns the start of a list, and adds the list if it is new. If two different lists have the
    /// same hash, the second list is stored again each time.
    pub(super) fn intern(&self, list: &[T]) -> u32 {
        let hash = hash(list.iter().copied().map(Into::into));
        let shared = &mut *lock(&self.shared);
        if let Some(start) = shared.starts.get(&hash)
            && shared.concatenated[*start as usize..].starts_with(list)
        {
            return *start;
        }
        let start = u32::try_from(shared.concatenated.len()).expect("the lists are few");
        shared.concatenated.extend_from_slice(list);
        shared.starts.entry(hash).or_insert(start);
        start
    }

    /// Copies the lists that were added since the last update.
    pub(super) fn update(&mut self) {
        let all = &lock(&self.shared).concatenated;
        self.copy.extend_from_slice(&all[self.copy.len()..]);
    }

    /// The memory of all clones.
    pub(super) fn bytes(&self) -> usize {
        let (copies, shared) = (Arc::strong_count(&self.shared), lock(&self.shared));
        copies * shared.concatenated.capacity() * size_of::<T>()
            + shared.starts.capacity() * size_of::<(u64, u32)>()
    }
}

impl<T> Deref for SharedLists<T> {
    type Target = [T];

    #[inline]
    fn deref(&self) -> &[T] {
        &self.copy
    }
}
