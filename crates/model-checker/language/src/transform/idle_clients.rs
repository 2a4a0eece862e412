//! Derives a smaller program in which only the first few clients ever do anything.
//!
//! This is an *under-approximation*: every execution of the derived program is also an execution of the original. A violation that
//! is found in it is therefore real, but a proof for it says nothing about the original. It finds most violations in far fewer
//! states.
//!
//! A client can stay *idle* if its threads begin with `wait any`, which may last forever. A client's *kind* is the code that it
//! shares with its copies. The idle clients get a new kind, in which all threads are stopped from the start.

use crate::program::{CodeId, Expr, Instruction, Program, ThreadKind};

impl Program {
    /// Returns the program in which only the first `active` clients run.
    ///
    /// The other clients stay at their first `wait any`, after any waits of constant length. Returns `None` if there are no other
    /// clients, if they cannot stay idle or are of different kinds, or if a user's property is being checked.
    #[must_use]
    pub fn with_idle_clients(&self, active: usize) -> Option<Program> {
        let kind = self.clients.raw.get(active)?.kind;
        let copied = &self.kinds[usize::from(kind)];
        let can_idle = |thread: &ThreadKind| thread.stopped || self.begins_idle(thread.code);
        // A stopped thread stands for an idle thread, so a handler must not be able to distinguish the two with `is stopped`.
        let lines = (copied.other_codes()).flat_map(|code| &self.codes[code].lines);
        let mut expressions = lines.flat_map(Instruction::expressions);
        let is_possible = self.clients.raw[active..]
            .iter()
            .all(|client| client.kind == kind)
            && copied.threads.iter().all(can_idle)
            && !expressions.any(|expr| matches!(expr, Expr::IsStopped(_)))
            && self.properties.selected.is_none();
        let number = u8::try_from(self.kinds.len())
            .ok()
            .filter(|_| is_possible)?;
        let (mut program, mut idle) = (self.clone(), copied.clone());
        idle.threads
            .iter_mut()
            .for_each(|thread| thread.stopped = true);
        program.kinds.push(idle);
        (program.clients.raw[active..].iter_mut()).for_each(|client| client.kind = number);
        Some(program)
    }

    /// Whether a thread reaches a `wait any` after nothing but waits of constant length. `rests_first` is the position at which
    /// the thread starts.
    fn begins_idle(&self, code: CodeId) -> bool {
        let code = &self.codes[code];
        let mut lines = code.lines[usize::from(code.rests_first())..].iter();
        lines.find(|line| !self.is_constant_wait(line)) == Some(&Instruction::WaitAny)
    }
}
