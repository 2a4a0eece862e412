//! Which clients may have a lock at the same time: shared grants, their permits, and the locks that they exclude.
//!
//! A `shared grant` is one lock. It is stored as a table of `grant` fields with an extra, innermost index: the entry
//! of a client names that client or nobody, and has its own lease.

use std::collections::BTreeMap;

use crate::program::{LockId, Program, Type};

/// How clients share the locks of a program. By default every lock is exclusive and independent of the others.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Sharing {
    /// The permits of each shared grant.
    pub(crate) permits: BTreeMap<LockId, usize>,
    /// For each read lock, the lock that it excludes.
    pub(crate) excluded: BTreeMap<LockId, LockId>,
    pub(crate) is_implicit: bool,
    /// The assumption for `starvation` that a poller eventually wins a lock that is free infinitely often.
    pub fair_polling: bool,
}

impl Sharing {
    /// Whether a lock is a `shared grant`.
    pub fn is_shared(&self, lock: LockId) -> bool {
        self.permits.contains_key(&lock)
    }

    /// Whether a lock is declared with `excluding`.
    pub fn is_read_lock(&self, lock: LockId) -> bool {
        self.excluded.contains_key(&lock)
    }

    /// How many clients may have a lock at once.
    pub fn permits(&self, lock: LockId) -> usize {
        self.permits.get(&lock).copied().unwrap_or(1)
    }

    /// The other locks that no other client may have together with this one. The relation is symmetric.
    pub fn conflicts(&self, lock: LockId) -> impl Iterator<Item = LockId> + Clone {
        self.excluded
            .iter()
            .filter_map(move |(&a, &b)| (a == lock).then_some(b).or((b == lock).then_some(a)))
    }

    /// The locks whose holders can make a client wait for this one: itself and its conflicts.
    pub fn family(&self, lock: LockId) -> impl Iterator<Item = LockId> + Clone {
        [lock].into_iter().chain(self.conflicts(lock))
    }

    /// Whether the model has `hold` but no `grant`. Its only lock then has no field and no leases, and a client
    /// has it while it acts as holder.
    pub fn is_implicit(&self) -> bool {
        self.is_implicit
    }

    /// The first lock of a variable, if the type is that of a whole shared grant and not of one entry.
    pub fn holders_of(&self, ty: &Type) -> Option<LockId> {
        let Type::Table(_, entry) = ty else {
            return None;
        };
        match **entry {
            Type::Grant(first) if self.is_shared(first) => Some(first),
            _ => None,
        }
    }
}

impl Program {
    /// The lock of a grant field, given the variable's first lock and the field's row-major position in it.
    pub fn lock_at(&self, first: LockId, position: usize) -> LockId {
        let offset = if self.sharing.is_shared(first) {
            position / self.clients.len()
        } else {
            position
        };
        u8::try_from(usize::from(first) + offset)
            .map(LockId)
            .expect("a program has at most 254 locks")
    }
}
