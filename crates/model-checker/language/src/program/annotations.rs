//! The annotations for the built-in properties that have no [`Instruction`] of their own.
//!
//! An *annotation* tells the checker what a client intends, and does not change what the code does. `want` asks for a lock,
//! `hold` and `drop` begin and end acting as its holder, `under` relies on the client's grant, and `indefinitely` *marks* a place
//! where a holder may stay forever.
//!
//! A *contender* is a thread with its own `want`. It has *rivals* if other threads of its client want the same lock or a
//! conflicting lock.

use std::collections::{BTreeMap, BTreeSet};

use crate::program::requests::Requests;
use crate::program::site::locks_at;
use crate::program::work::Work;
use crate::program::{CodeId, Instruction, LockId, Pc, Program};

/// Annotated instructions of client code. None of them changes what the code does.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Annotations {
    /// The places at which a holder may stay, or to which it may return, forever.
    pub indefinitely: BTreeSet<(CodeId, Pc)>,
    /// The locks that the marks name: for each name in a mark, the locks that the name can stand for. A mark without an entry names
    /// nothing.
    pub marked_locks: BTreeMap<(CodeId, Pc), Vec<Vec<LockId>>>,
    /// The threads that keep their own holds.
    pub contenders: BTreeMap<(CodeId, LockId), Contender>,
    /// Which threads can be at work under a lock.
    pub work: Work,
    /// For a thread whose writes can be repeated, a number for each write. Equal calls have the same number. The number is 0 for
    /// a write that does not repeat another write, and for a line that changes the arguments of a write.
    pub writes: BTreeMap<(CodeId, Pc), u16>,
    /// Where a thread takes its client's newest grant: at each [`Instruction::Under`], and wherever the advice tries adding an
    /// `under`.
    pub under: BTreeSet<(CodeId, Pc, LockId)>,
    /// Where the requests begin that a `serve` answers.
    pub requests: Requests,
}

/// What a contender's next `hold` and `drop` mean.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mode {
    /// The `hold` and `drop` begin and end the contender's own hold. This is the initial mode.
    Own,
    /// The contender has executed `want` while it was a holder, so `hold` opens a nested critical section.
    Nesting,
    /// The contender has executed `under`, so it acts on behalf of its client.
    Sharing,
}

impl Mode {
    /// The number that represents this mode in the variable [`Contender::mode`].
    pub const fn number(self) -> i32 {
        self as i32
    }
}

/// Where a contender keeps its hold of one lock.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Contender {
    /// Whether other threads of the contender's client want the same lock or a conflicting lock.
    pub has_rivals: bool,
    /// Whether the contender can execute `want` while it is a holder, and has a `drop`.
    pub can_nest: bool,
    /// The generated client variable that counts the contender's open holds.
    pub depth: usize,
    /// The generated client variable that stores the contender's [`Mode`].
    pub mode: usize,
    /// The index of the contender's `hold while` among the `hold while` timers of its client. The timers that belong to the
    /// client as a whole use the numbers of their locks.
    pub belief: usize,
}

impl Annotations {
    /// Whether an instruction is marked `indefinitely`.
    #[inline]
    pub fn is_marked(&self, code: CodeId, pc: Pc) -> bool {
        self.indefinitely.contains(&(code, pc))
    }

    /// Whether an instruction is an `under`.
    #[inline]
    pub fn takes_grant(&self, code: CodeId, pc: Pc) -> bool {
        self.under_at(code, pc).next().is_some()
    }

    /// The locks that an `under` at an instruction names.
    #[inline]
    pub fn under_at(&self, code: CodeId, pc: Pc) -> impl Iterator<Item = LockId> {
        locks_at(&self.under, code, pc)
    }
}

impl Program {
    /// The locks that each name in the mark of an instruction can stand for. A name stands for the lock that its client holds, if the
    /// client holds only one of them. A mark without a name is treated like a name that can stand for any lock.
    pub fn marked_locks(&self, code: CodeId, pc: Pc) -> Vec<Vec<LockId>> {
        match self.annotations.marked_locks.get(&(code, pc)) {
            Some(named) => named.clone(),
            None if self.annotations.is_marked(code, pc) => {
                vec![self.locks.keys().collect()]
            }
            None => Vec::new(),
        }
    }

    /// A mark that does not name a lock although its client can hold several locks, with one of those locks.
    pub fn unnamed_mark(&self) -> Option<(CodeId, Pc, LockId)> {
        let annotations = &self.annotations;
        let mut unnamed = annotations
            .indefinitely
            .iter()
            .filter(|it| !annotations.marked_locks.contains_key(it));
        unnamed.find_map(|&(code, pc)| {
            let client = self.threads.iter().find(|it| it.code == code)?.client;
            let lines = || self.codes_of(client).flat_map(|it| &self.codes[it].lines);
            let mut held = self
                .locks
                .keys()
                .filter(|lock| lines().any(|it| it.holds(*lock)));
            let first = held.next()?;
            held.next().map(|_| (code, pc, first))
        })
    }

    /// Whether a thread that executes this instruction gives up its attempts to acquire a lock. It does so at `wait any` and `stop`,
    /// but not at the end of its code.
    pub fn gives_up(&self, code: CodeId, pc: Pc) -> bool {
        let (known, at) = (&self.codes[code], usize::from(pc));
        match known.lines.get(at) {
            Some(Instruction::WaitAny) => true,
            // The `Stop` at the end of the code is generated, and so has an empty span.
            Some(Instruction::Stop) => !known.spans[at].is_empty(),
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
