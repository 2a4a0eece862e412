//! What a search shows about blind writes. Only `stale-overwrite` judges them, and it compares nothing but grants.

use std::collections::BTreeSet;

use fencepost_language::program::{Basis, ClientId, Instruction, LockId, Program};

use super::uses::Uses;

/// Why a proof of `stale-overwrite` does not show that two holders are harmless. The later one is the stronger reason.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Unfenced {
    /// No write is ever refused, except under the newest grant.
    NeverRefused,
    /// A holder's blind write is accepted under no grant.
    WithoutGrant,
}

/// Whether a program can execute a `write … blind`.
#[must_use]
pub fn has_blind_write(program: &Program) -> bool {
    Uses::of(program)
        .lines()
        .any(|it| matches!(it, Instruction::Write(_, Basis::Blind)))
}

/// Each client with each lock that it can hold.
pub(super) fn holders(program: &Program) -> BTreeSet<(ClientId, LockId)> {
    let uses = Uses::of(program);
    let pairs = |client| {
        (0..)
            .take(program.locks.len())
            .map(move |lock| (client, lock))
    };
    let all = (0..).take(program.clients.len()).flat_map(pairs);
    all.filter(|(client, lock)| uses.can_hold(*client, *lock))
        .collect()
}
