//! Summarises what a routine, such as an operation of a service, may read, write or release, and whether it may wait.
//!
//! A summary ignores control flow: an instruction counts if it occurs anywhere in the routine. Only reads and writes of *protected
//! values* are listed. These are the `data` variables, whose accesses the built-in properties track. A *place* is a variable or a
//! part of a variable, such as an entry of a table.

use std::collections::BTreeSet;

use super::env::{Env, ServiceEnv, members};
use crate::program::operands::Operand;
use crate::program::{Base, Code, DataId, DataPlace, Expr, Instruction, LockId, Place, Type};

#[derive(Debug, Default)]
pub(super) struct Summary {
    pub can_write: Vec<DataId>,
    pub can_read: Vec<DataId>,
    /// The locks that the routine may release.
    pub can_clear: Vec<LockId>,
    pub waits: bool,
    /// The protected place that the routine reads, if it reads exactly one place.
    pub reads: Option<DataPlace>,
}

pub(super) fn summary(lines: &[Instruction], env: &Env<'_>) -> Summary {
    let mut writes = BTreeSet::new();
    let mut reads = BTreeSet::new();
    let mut clears = BTreeSet::new();
    let mut waits = false;
    let mut places: Vec<&DataPlace> = Vec::new();
    for line in lines {
        match line {
            Instruction::Write(place, _) => writes.extend(place.values(&env.data)),
            Instruction::Read(place) => {
                reads.extend(place.values(&env.data));
                if !places.contains(&place) {
                    places.push(place);
                }
            }
            Instruction::Clear(place) => clears.extend(locks_of(place, env)),
            Instruction::Wait { .. } | Instruction::WaitUntil(_) => waits = true,
            _ => {}
        }
    }
    let reads_one = match places.as_slice() {
        [one] => Some((*one).clone()),
        _ => None,
    };
    Summary {
        can_write: writes.into_iter().collect(),
        can_read: reads.into_iter().collect(),
        can_clear: clears.into_iter().collect(),
        waits,
        reads: reads_one,
    }
}

/// Returns all locks that a place of type `grant` can refer to. The entries of a table of grants are separate locks with
/// consecutive ids, starting at `first`.
fn locks_of(place: &Place, env: &Env<'_>) -> Vec<LockId> {
    let Type::Grant(first) = place.ty else {
        return Vec::new();
    };
    // The last index of a `shared grant` selects one of the lock's holders, and not a lock, so it is left out.
    let indices = place.path.len() - usize::from(env.sharing.is_shared(first));
    let count: usize = place.path[..indices]
        .iter()
        .map(|step| match step {
            crate::program::PathStep::Index(_, domain) => members(env, domain),
            crate::program::PathStep::Field(_) => 1,
        })
        .product();
    (usize::from(first)..usize::from(first) + count)
        .filter_map(|lock| u8::try_from(lock).map(LockId).ok())
        .collect()
}

/// Whether an action runs on each server separately, instead of once for the whole service. That is the case if its condition or
/// its code uses `me`, or state of which each server has its own copy.
pub(super) fn is_of_each_server(
    condition: Option<&Expr>,
    code: &Code,
    service: &ServiceEnv<'_>,
) -> bool {
    if service.servers == 1 && service.state.is_empty() {
        return false;
    }
    let guard = condition
        .into_iter()
        .flat_map(|it| Operand::Expr(it).subtree());
    let body = code.lines.iter().flat_map(Instruction::operands);
    guard.chain(body).any(|operand| match operand {
        Operand::Expr(expr) => *expr == Expr::MeServer,
        Operand::Place(place, _) => matches!(place.base, Base::Server(_)),
        Operand::Data(data) => data.of_each_server,
        Operand::Binder(_) | Operand::Target(_) => false,
    })
}
