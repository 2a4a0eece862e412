//! Identifies the place in a client's code where an annotation stands, or where an annotation is missing.
//!
//! An *annotation* is a keyword of the model language that tells the checker what a client intends to do with a lock. It does not
//! send anything to a server. For example, `want` says that the client now tries to acquire the lock, and `under` says that the
//! following code relies on a lock that the client already has.
//!
//! The analyses of a program return sites to say where they have found such a keyword, or where the user should add it.

use std::collections::BTreeSet;

use super::{CodeId, LockId, Pc};

/// An instruction, and the lock that an annotation at this instruction is about.
///
/// The three fields are the routine (such as the code of one thread), the position of the instruction in that routine, and the
/// lock. A missing annotation belongs directly before the instruction.
pub type Site = (CodeId, Pc, LockId);

/// Returns the lock of each site in `all` that is at position `pc` of the routine `code`.
pub(super) fn locks_at(all: &BTreeSet<Site>, code: CodeId, pc: Pc) -> impl Iterator<Item = LockId> {
    // Tuples are ordered field by field, so the sites of one instruction are adjacent in the set, from the lowest lock id to the
    // highest. The third field of each site, `it.2`, is its lock.
    all.range((code, pc, LockId(0))..=(code, pc, LockId::MAX))
        .map(|it| it.2)
}
