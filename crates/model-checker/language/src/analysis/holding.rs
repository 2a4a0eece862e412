//! Finds the statements at which it matters whether a thread is paused, although the thread is only waiting.
//!
//! Pausing a blocked thread does not delay any step. But the annotation `indefinitely` marks a statement at which the holder of a
//! lock may stay forever, as a leader does. The checks of progress accept this only while the holder is *healthy*, and a holder
//! that is paused forever is not healthy.

use crate::program::{Instruction, Pc, Program, ThreadId};

impl Program {
    /// Whether the thread can wait forever at position `pc`, and that statement is marked `indefinitely`.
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
