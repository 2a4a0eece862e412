//! Recognises operations that test lock ownership, so that traces can explain their replies.

use super::program::{Expr, Program, ServiceId};
use super::resolve::visit;

impl Program {
    /// Whether the service has a lock and the operation compares a value with its caller.
    #[must_use]
    pub fn asks_for_the_holder(&self, service: ServiceId, operation: u8) -> bool {
        let has_lock = self.locks.iter().any(|lock| lock.service == service);
        let operation = &self.services[usize::from(service)].operations[usize::from(operation)];
        let mut compares = false;
        for line in &self.codes[usize::from(operation.code)].lines {
            visit::each_expr(line, &mut |part| compares |= is_with_caller(part));
        }
        has_lock && !self.sharing.is_implicit() && compares
    }
}

fn is_with_caller(part: &Expr) -> bool {
    let Expr::Is(one, other) = part else {
        return false;
    };
    [one, other].into_iter().any(|it| **it == Expr::Caller)
}
