//! The place of an annotation.

use std::collections::BTreeSet;

use super::{CodeId, LockId, Pc};

/// An instruction in front of which an annotation for a lock belongs.
pub type Site = (CodeId, Pc, LockId);

pub(super) fn locks_at(all: &BTreeSet<Site>, code: CodeId, pc: Pc) -> impl Iterator<Item = LockId> {
    all.range((code, pc, LockId(0))..=(code, pc, LockId::MAX))
        .map(|it| it.2)
}
