//! What a search shows about blind writes. Only `stale-overwrite` judges them, and it compares nothing but grants.

use std::collections::BTreeMap;

use fencepost_document::collections::IntoTree;
use fencepost_language::program::control_flow::reach_from;
use fencepost_language::program::{Basis, ClientId, Instruction, LockId, Program};
use serde::{Deserialize, Serialize};

use super::uses::Uses;

/// Why the proofs about data do not show that two holders are harmless. The later one is the stronger reason.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Unfenced {
    /// No write is ever refused, except under the newest grant.
    NeverRefused,
    /// A holder's blind write is accepted under no grant.
    WithoutGrant,
    /// No execution reaches the code in which two holders share data. This follows from the coverage of a search.
    Unshared,
}

/// Whether a program can execute a `write … blind`.
#[must_use]
pub fn has_blind_write(program: &Program) -> bool {
    Uses::of(program)
        .lines()
        .any(|it| matches!(it, Instruction::Write(_, Basis::Blind)))
}

/// Each client with each lock that it can hold, and whether it [initialises] the data.
pub(super) fn holders(program: &Program) -> BTreeMap<(ClientId, LockId), bool> {
    let uses = Uses::of(program);
    let pairs = |client| {
        (0..)
            .take(program.locks.len())
            .map(move |lock| (client, lock))
    };
    let all = (0..).take(program.clients.len()).flat_map(pairs);
    all.filter(|(client, lock)| uses.can_hold(*client, *lock))
        .map(|it| (it, initialises(program, &uses, it)))
        .into_map()
}

/// Whether a client has code that can write a lock's data blind before it asks for the lock or holds it.
fn initialises(program: &Program, uses: &Uses<'_>, (client, lock): (ClientId, LockId)) -> bool {
    let calls = |line: &Instruction, is_wanted: &dyn Fn(&Instruction) -> bool| {
        let (Instruction::Call(call) | Instruction::Send(call)) = line else {
            return false;
        };
        let codes = program.with_callees([program.callee(call).code].into_set());
        codes
            .into_iter()
            .flat_map(|it| &program.codes[usize::from(it)].lines)
            .any(is_wanted)
    };
    let grants = |line: &Instruction| match line {
        Instruction::Grant { place, .. } => program.locks_of(place).contains(&lock),
        _ => false,
    };
    let writes = |line: &Instruction| match line {
        Instruction::Write(place, Basis::Blind) => uses
            .data_of(place)
            .any(|it| program.data[usize::from(it)].guard == Some(lock)),
        _ => false,
    };
    program.codes_of(client).any(|code| {
        let lines = &program.codes[usize::from(code)].lines;
        let locks = |at: usize| lines[at].holds(lock) || calls(&lines[at], &grants);
        let mut early = lines.iter().zip(reach_from(lines, vec![0], &locks));
        early.any(|(line, is_early)| is_early && calls(line, &writes))
    })
}
