//! Small questions about code, for the wording of traces and the layout of states.

use crate::program::control_flow::reach;
use crate::program::{Expr, Instruction, LockId, Pc, Program, Service, ServiceId, ThreadId};

impl Program {
    /// Whether the service has a lock and the operation compares a value with its caller.
    #[must_use]
    pub fn asks_for_the_holder(&self, service: ServiceId, operation: u8) -> bool {
        let has_lock = self.locks.iter().any(|lock| lock.service == service);
        let operation = &self.services[service].operations[usize::from(operation)];
        let lines = self.codes[operation.code].lines.iter();
        let compares = lines.flat_map(Instruction::expressions).any(is_with_caller);
        has_lock && !self.sharing.is_implicit() && compares
    }

    /// Whether a thread's call can grant a lock, and follows a `want` for it that no `hold` or `drop` has ended.
    #[must_use]
    pub fn is_in_attempt(&self, thread: ThreadId, pc: Pc, lock: LockId) -> bool {
        let lines = &self.thread_code(thread).lines;
        let ends = |line: &Instruction| matches!(line, Instruction::Hold { lock: it, .. } | Instruction::Drop(it) if *it == lock);
        let call = lines.get(usize::from(pc)).and_then(Instruction::request);
        call.is_some_and(|it| self.granted_by(self.callee(it).code).contains(&lock))
            && reach(lines, &|line| *line == Instruction::Want(lock), &ends)[usize::from(pc)]
    }

    /// Whether an internal action, fault or `on restart` of a service creates ids.
    #[must_use]
    pub fn services_make_ids(&self) -> bool {
        let codes = self.services.iter().flat_map(Service::other_codes);
        codes
            .flat_map(|code| &self.codes[code].lines)
            .flat_map(Instruction::expressions)
            .any(|expr| *expr == Expr::FreshId)
    }
}

fn is_with_caller(part: &Expr) -> bool {
    let Expr::Is(one, other) = part else {
        return false;
    };
    [one, other].into_iter().any(|it| **it == Expr::Caller)
}
