//! The annotations for the built-in properties that have no [`Instruction`] of their own.

use std::collections::BTreeSet;

use crate::program::{CodeId, Instruction, LockId, Pc, Program};

/// Annotated instructions of client code. None of them changes what the code does.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Annotations {
    /// Where a holder may stay, or return, for ever.
    pub indefinitely: BTreeSet<(CodeId, Pc)>,
    /// Where a thread takes its client's newest grant. A written `under` is an `Either` with one target.
    pub under: BTreeSet<(CodeId, Pc, LockId)>,
    /// In an older file, the calls that are assumed to ask for a lock. They rule out a proof of progress.
    pub assumed_wants: BTreeSet<(CodeId, Pc, LockId)>,
    /// In an older file, the threads that are assumed to end in `stop`.
    pub assumed_stops: BTreeSet<CodeId>,
    /// Whether a liveness violation is likely to show only a missing mark. A timed search then does not try to
    /// confirm it.
    pub may_lack_marks: bool,
    /// See [`Program::with_kept_grants`].
    pub keeps_grants: bool,
    /// Whether a tick may pass while a handler is ready. See [`Program::at_any_pace`].
    pub has_slow_handlers: bool,
}

impl Annotations {
    /// Whether an instruction is marked `indefinitely`.
    pub fn is_marked(&self, code: CodeId, pc: Pc) -> bool {
        self.indefinitely.contains(&(code, pc))
    }

    /// Whether an instruction is an `under`.
    pub fn takes_grant(&self, code: CodeId, pc: Pc) -> bool {
        self.under_at(code, pc).next().is_some()
    }

    /// The locks that an `under` at an instruction names.
    pub fn under_at(&self, code: CodeId, pc: Pc) -> impl Iterator<Item = LockId> {
        locks_at(&self.under, code, pc)
    }

    /// The locks that a call is assumed to ask for.
    pub fn assumed_wants_at(&self, code: CodeId, pc: Pc) -> impl Iterator<Item = LockId> {
        locks_at(&self.assumed_wants, code, pc)
    }
}

fn locks_at(
    all: &BTreeSet<(CodeId, Pc, LockId)>,
    code: CodeId,
    pc: Pc,
) -> impl Iterator<Item = LockId> {
    all.range((code, pc, 0)..=(code, pc, LockId::MAX))
        .map(|it| it.2)
}

impl Program {
    /// The annotations that are not instructions.
    pub fn annotations(&self) -> &Annotations {
        &self.properties.annotations
    }

    /// Whether a thread that executes this instruction gives up its attempts: at `wait any` and `stop`, but not
    /// at the end of its code.
    pub fn gives_up(&self, code: CodeId, pc: Pc) -> bool {
        let (known, at) = (&self.codes[usize::from(code)], usize::from(pc));
        match known.lines.get(at) {
            Some(Instruction::WaitAny) => true,
            Some(Instruction::Stop) => {
                !known.spans[at].is_empty() || self.annotations().assumed_stops.contains(&code)
            }
            _ => false,
        }
    }
}

impl Instruction {
    /// Whether a thread can be suspended here, other than before a label.
    pub fn can_wait(&self) -> bool {
        matches!(self, Instruction::Call(_)) || self.ends_step() && *self != Instruction::Step
    }

    /// Whether a thread that has done anything in its step always yields here. A call yields only for a delayed reply.
    pub fn ends_step(&self) -> bool {
        matches!(
            self,
            Instruction::Step
                | Instruction::Await { .. }
                | Instruction::Wait { .. }
                | Instruction::WaitUntil(_)
                | Instruction::WaitAny
                | Instruction::NextTick
        )
    }
}
