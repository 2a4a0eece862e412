//! Tracks whether a thread is *under a hold*, which means that it is in a lock's critical section, between `hold` and `drop`.
//! Only the reads that a thread makes there count for `stale-decision`.
//!
//! Holds can nest, so the *depth* of a lock is the number of its open holds. Each depth is kept in a numbered *slot* of a
//! `Store`. This code never branches on a slot, so that it can also be used to find the slots that it reads and writes. It
//! computes with `Term`s instead, in which 0 is false, `x.is(n)` tests whether `x` equals `n`, and `c.choose(a, b)` is a
//! conditional.

use fencepost_language::analysis::decisions::{HeldLock, Holding};
use fencepost_language::program::LockId;

use crate::property::basis::{Store, Term};
use crate::property::layout::SlotIndex;

/// The number of a thread's open holds of each lock. A thread that is always under a hold does not have slots.
#[derive(Clone, Debug)]
pub(super) struct Holds {
    /// Whether the thread is always under a hold, because it works for a holder and never takes a lock itself.
    is_constant: bool,
    has_one_lock: bool,
    depths: Vec<(HeldLock, SlotIndex)>,
}

impl Holds {
    pub(super) fn new(holding: &Holding, mut allocate: impl FnMut(HeldLock) -> SlotIndex) -> Holds {
        let counted = holding.locks.iter().filter(|_| !holding.is_constant);
        Holds {
            is_constant: holding.is_constant,
            has_one_lock: holding.locks.len() == 1,
            depths: counted.map(|held| (*held, allocate(*held))).collect(),
        }
    }

    pub(super) fn slots(&self) -> impl Iterator<Item = SlotIndex> {
        self.depths.iter().map(|(_, slot)| *slot)
    }

    /// Whether the thread is under a hold of some lock that passes the test. `x.is(0).is(0)` means that `x` is not 0.
    fn has<S: Store + ?Sized>(&self, store: &S, test: impl Fn(LockId) -> bool) -> S::Term {
        let depths = self.depths.iter().filter(|(held, _)| test(held.lock));
        depths.fold(
            Term::number(self.is_constant.into()),
            |any: S::Term, (_, slot)| any.or(store.get(*slot).is(0).is(0)),
        )
    }

    pub(super) fn has_any<S: Store + ?Sized>(&self, store: &S) -> S::Term {
        self.has(store, |_| true)
    }

    /// Whether the thread's work goes on after a `drop` that has just been recorded.
    pub(super) fn outlasts_drop<S: Store + ?Sized>(&self, store: &S) -> S::Term {
        if self.is_constant {
            Term::number((!self.has_one_lock).into())
        } else {
            self.has_any(store)
        }
    }

    /// Replaces the depth of one lock by a function of that depth. The result is limited to the lock's `max_depth`.
    pub(super) fn update<S: Store + ?Sized>(
        &self,
        store: &mut S,
        lock: LockId,
        new: fn(u16) -> u16,
    ) {
        for (held, slot) in self.depths.iter().filter(|(held, _)| held.lock == lock) {
            // `new` cannot be applied to a term, so build a chain of conditionals with one case for each possible depth.
            let value = (0..=held.max_depth).fold(Term::number(0), |otherwise, old| {
                let depth = Term::number(new(old).min(held.max_depth));
                store.get(*slot).is(old).choose(depth, otherwise)
            });
            store.set(*slot, value);
        }
    }

    /// Sets the depths of a thread that is being started. It gets the depth 1 for each lock whose hold it inherits from the
    /// starting thread, and otherwise 0. `starter` is `None` if the starting thread never works under a lock.
    pub(super) fn inherit<S: Store + ?Sized>(&self, store: &mut S, starter: Option<&Holds>) {
        for (held, slot) in &self.depths {
            let value = match starter {
                Some(starter) if held.is_inherited => starter.has(store, |lock| lock == held.lock),
                _ => Term::number(0),
            };
            store.set(*slot, value);
        }
    }
}
