//! Finds the data and the effects that two lock holders can both use. Two holders can only cause a violation of a property there.
//!
//! An *effect* is an external action, such as sending a mail, and its *job* says which work it belongs to. A write is *blind* if it is
//! not computed from a read. A *contender* is a thread that asks for the lock by itself, in competition with other threads of its
//! client.

use std::collections::BTreeSet;

use super::constants::{Access, accesses};
use crate::program::{Basis, DataId, Instruction, Program};

/// What two clients may both touch as holders. Contenders count as clients.
#[derive(Clone, Debug, Default)]
pub struct SharedData {
    /// The values that both clients may write.
    pub written: BTreeSet<DataId>,
    /// Whether one of those writes is not blind.
    pub is_updated: bool,
    /// Whether one of those writes can be rejected.
    pub can_be_refused: bool,
    /// The values that one client may write and the other client may read.
    pub read: BTreeSet<DataId>,
    /// Whether both may perform an effect for the same job.
    pub has_effect: bool,
}

impl SharedData {
    /// Analyses a program. An index or a job that is not known is assumed to have any value.
    #[must_use]
    pub fn of(program: &Program) -> SharedData {
        let has_contenders = |client| {
            let mut locks = program.locks.keys();
            locks.any(|lock| program.rivals(client, lock).next().is_some())
        };
        let accesses = accesses(program);
        let all = accesses
            .iter()
            .filter(|access| access.is_by_holder || ends_update(program, access, &accesses));
        let all = Vec::from_iter(all.map(|access| (access.values(program), access)));
        let mut shared = SharedData::default();
        for (values, one) in &all {
            let rivals = all.iter().filter(|(_, other)| {
                one.key.may_equal(&other.key)
                    && (one.client != other.client || has_contenders(one.client))
            });
            for (of_other, other) in rivals {
                let mut common = values
                    .iter()
                    .filter(|data| of_other.contains(data))
                    .peekable();
                match (one.line(program), other.line(program)) {
                    (Instruction::Write(_, basis), Instruction::Write(..)) => {
                        shared.is_updated |= *basis != Basis::Blind && common.peek().is_some();
                        shared.can_be_refused |= one.can_be_refused && common.peek().is_some();
                        shared.written.extend(common);
                    }
                    (Instruction::Write(..), Instruction::Read(_)) => shared.read.extend(common),
                    (Instruction::Effect(one, _), Instruction::Effect(other, _)) => {
                        shared.has_effect |= one == other;
                    }
                    _ => {}
                }
            }
        }
        shared
    }
}

/// The values that one client may write, and another may write too or read as holder.
#[must_use]
pub fn contested_values(program: &Program) -> BTreeSet<DataId> {
    let all = accesses(program);
    let is_write = |access: &Access| matches!(access.line(program), Instruction::Write(..));
    let mut contested = BTreeSet::new();
    for write in all.iter().filter(|access| is_write(access)) {
        let rivals = all.iter().filter(|other| {
            other.client != write.client
                && write.key.may_equal(&other.key)
                && (is_write(other) || other.is_by_holder)
        });
        let values = write.values(program);
        contested.extend(
            rivals
                .flat_map(|other| other.values(program))
                .filter(|data| values.contains(data)),
        );
    }
    contested
}

/// Whether an access is a write that builds on a holder's read, as a commit after the `drop` does.
fn ends_update(program: &Program, write: &Access, all: &[Access]) -> bool {
    let mut reads = all
        .iter()
        .filter(|read| {
            read.client == write.client
                && matches!(read.line(program), Instruction::Read(_))
                && read.values(program) == write.values(program)
        })
        .peekable();
    matches!(write.line(program), Instruction::Write(_, basis) if *basis != Basis::Blind)
        && reads.peek().is_some()
        && reads.all(|read| read.is_by_holder)
}
