//! Finds code that could keep the model's time from advancing.
//!
//! Time advances in *ticks*. Some code must run before the current tick can end, so time stops if such code always has more to do.
//! A server's `when` *rules*, which run by themselves when their condition holds, can stop time in this way. This module looks for
//! the two other causes: a *handler*, which a client runs when it gets a notification, may call a service, and an operation of a
//! service may wait in a loop.

use crate::program::{Instruction, Program};

impl Program {
    /// Whether no handler calls a service, and no operation waits in a loop.
    ///
    /// A [repeated handler](Program::with_repeated_handlers) can notify itself, but it does not have to, so it cannot stop time.
    #[must_use]
    pub fn only_rules_can_stop_time(&self) -> bool {
        !self.has_call_in_handler() && !self.has_waiting_loop()
    }

    /// The instructions of all handlers of notifications.
    pub fn lines_of_all_handlers(&self) -> impl Iterator<Item = &Instruction> {
        let handlers = self.kinds.iter().flat_map(|kind| &kind.handlers);
        handlers.flat_map(|handler| &self.codes[handler.code].lines)
    }

    pub(crate) fn has_call_in_handler(&self) -> bool {
        let mut lines = self.lines_of_all_handlers();
        lines.any(|line| matches!(line, Instruction::Call(_) | Instruction::Send(_)))
    }

    /// Whether an operation that can wait also has a loop, which shows as a jump to the same or an earlier position.
    pub(crate) fn has_waiting_loop(&self) -> bool {
        let operations = self.services.iter().flat_map(|service| &service.operations);
        let waiting = operations.filter(|operation| operation.waits);
        let mut lines = waiting.flat_map(|operation| (0..).zip(&self.codes[operation.code].lines));
        lines.any(|(pc, line)| line.targets().any(|target| target <= pc))
    }
}
