//! The code other than `when` rules that can keep a tick from ending.

use crate::program::{Instruction, Program};

impl Program {
    /// Whether no handler calls a service, and no operation waits in a loop. A [repeated
    /// handler](Program::with_repeated_handlers) can notify itself, but need not.
    #[must_use]
    pub fn only_rules_can_stop_time(&self) -> bool {
        !self.has_call_in_handler() && !self.has_waiting_loop()
    }

    /// The instructions of all handlers of notices.
    pub fn lines_of_all_handlers(&self) -> impl Iterator<Item = &Instruction> {
        let handlers = self.kinds.iter().flat_map(|kind| &kind.handlers);
        handlers.flat_map(|handler| &self.codes[handler.code].lines)
    }

    pub(crate) fn has_call_in_handler(&self) -> bool {
        let mut lines = self.lines_of_all_handlers();
        lines.any(|line| matches!(line, Instruction::Call(_) | Instruction::Send(_)))
    }

    pub(crate) fn has_waiting_loop(&self) -> bool {
        let operations = self.services.iter().flat_map(|service| &service.operations);
        let waiting = operations.filter(|operation| operation.waits);
        let mut lines = waiting.flat_map(|operation| (0..).zip(&self.codes[operation.code].lines));
        lines.any(|(pc, line)| line.targets().any(|target| target <= pc))
    }
}
