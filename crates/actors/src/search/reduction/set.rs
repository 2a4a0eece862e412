//! A set of small indices, stored as the bits of a `u64`. The members are actors, or items of an actor's inbox.

use std::iter;
use std::ops::{BitAnd, BitOr, BitOrAssign, Sub};

#[derive(Clone, Copy, Default, PartialEq)]
pub(super) struct Set(u64);

impl Set {
    /// Every member must be less than this number.
    pub(super) const CAPACITY: usize = u64::BITS as usize;

    pub(super) fn of(member: usize) -> Self {
        Set(1 << member)
    }

    pub(super) fn contains(self, member: usize) -> bool {
        self.0 >> member & 1 == 1
    }

    pub(super) fn is_empty(self) -> bool {
        self.0 == 0
    }

    pub(super) fn len(self) -> usize {
        self.0.count_ones() as usize
    }

    pub(super) fn iter(mut self) -> impl Iterator<Item = usize> {
        iter::from_fn(move || {
            let lowest = (self.0 != 0).then_some(self.0.trailing_zeros() as usize)?;
            // Clear the lowest bit that is set.
            self.0 &= self.0 - 1;
            Some(lowest)
        })
    }
}

impl FromIterator<usize> for Set {
    fn from_iter<I: IntoIterator<Item = usize>>(members: I) -> Self {
        let sets = members.into_iter().map(Set::of);
        sets.fold(Set::default(), Set::bitor)
    }
}

impl BitOr for Set {
    type Output = Set;

    fn bitor(self, other: Set) -> Set {
        Set(self.0 | other.0)
    }
}

impl BitOrAssign for Set {
    fn bitor_assign(&mut self, other: Set) {
        self.0 |= other.0;
    }
}

impl BitAnd for Set {
    type Output = Set;

    fn bitand(self, other: Set) -> Set {
        Set(self.0 & other.0)
    }
}

impl Sub for Set {
    type Output = Set;

    fn sub(self, other: Set) -> Set {
        Set(self.0 & !other.0)
    }
}
