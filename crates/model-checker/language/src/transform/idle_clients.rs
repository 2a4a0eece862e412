//! An under-approximation in which only the first clients ever do anything. It finds most violations in far fewer states.

use crate::program::{CodeId, Expr, Instruction, Program, ThreadKind};

impl Program {
    /// The program in which the other clients stay at their first `wait any`, after any constant waits. Each of its
    /// executions is one of this program. `None` if there are no others, or they cannot stay idle.
    #[must_use]
    pub fn with_idle_clients(&self, active: usize) -> Option<Program> {
        let kind = self.clients.raw.get(active)?.kind;
        let copied = &self.kinds[usize::from(kind)];
        let can_idle = |thread: &ThreadKind| thread.stopped || self.begins_idle(thread.code);
        // A stopped thread stands for an idle one, so no handler may tell them apart.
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

    /// Whether a thread reaches a `wait any` after nothing but constant waits.
    fn begins_idle(&self, code: CodeId) -> bool {
        let code = &self.codes[code];
        let mut lines = code.lines[usize::from(code.rests_first())..].iter();
        lines.find(|line| !self.is_constant_wait(line)) == Some(&Instruction::WaitAny)
    }
}
