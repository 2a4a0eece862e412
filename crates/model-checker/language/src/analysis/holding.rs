//! Where a thread that is blocked can still be paused to some effect.

use crate::program::{Instruction, Pc, Program, ThreadId};

impl Program {
    /// Whether a thread can wait for ever at a statement that is marked `indefinitely`. A pause that begins there and
    /// never ends makes its client unhealthy, although it delays no step.
    pub fn may_idle_as_holder(&self, thread: ThreadId, pc: Pc) -> bool {
        let is_endless = match self.thread_code(thread).lines.get(usize::from(pc)) {
            Some(Instruction::Call(call)) => call.within.is_none(),
            Some(Instruction::Wait { most, .. }) => most.is_none(),
            Some(Instruction::Await { within, .. }) => within.is_none(),
            Some(Instruction::WaitAny | Instruction::WaitUntil(_)) => true,
            _ => false,
        };
        is_endless && self.annotations.is_marked(self.threads[thread].code, pc)
    }
}
