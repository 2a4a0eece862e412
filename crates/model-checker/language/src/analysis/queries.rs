//! Small questions about a model's code. The answers decide how a counterexample is worded, and what a state must store.
//!
//! A *service* is a group of servers that offer *operations* to clients. In a client's code, the annotation `want` begins an
//! attempt to acquire a lock, and `hold` or `drop` ends the attempt.

use crate::program::control_flow::reach;
use crate::program::{Expr, Instruction, LockId, Pc, Program, Service, ServiceId, ThreadId};

impl Program {
    /// Whether an operation looks like the question "do I still hold the lock?": its service has a lock, and it compares a value
    /// with its caller. An *implicit* lock, which no server stores, does not count.
    #[must_use]
    pub fn asks_for_the_holder(&self, service: ServiceId, operation: u8) -> bool {
        let has_lock = self.locks.iter().any(|lock| lock.service == service);
        let operation = &self.services[service].operations[usize::from(operation)];
        let lines = self.codes[operation.code].lines.iter();
        let compares = lines.flat_map(Instruction::expressions).any(is_with_caller);
        has_lock && !self.sharing.is_implicit() && compares
    }

    /// Whether the instruction at `pc` is a request that tries to acquire the lock. The request must be able to grant the lock,
    /// and must be reachable from a `want` for that lock without passing a `hold` or `drop` of it.
    #[must_use]
    pub fn is_in_attempt(&self, thread: ThreadId, pc: Pc, lock: LockId) -> bool {
        let lines = &self.thread_code(thread).lines;
        let ends = |line: &Instruction| matches!(line, Instruction::Hold { lock: it, .. } | Instruction::Drop(it) if *it == lock);
        let call = lines.get(usize::from(pc)).and_then(Instruction::request);
        call.is_some_and(|it| self.granted_by(self.callee(it).code).contains(&lock))
            && reach(lines, &|line| *line == Instruction::Want(lock), &ends)[usize::from(pc)]
    }

    /// Whether a service uses `fresh id` in code that runs without a call: in an internal action, a fault or `on restart`.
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
