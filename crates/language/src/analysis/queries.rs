//! Small questions about the code of services.

use crate::program::{Expr, Instruction, Program, Service, ServiceId};

impl Program {
    /// Whether the service has a lock and the operation compares a value with its caller.
    #[must_use]
    pub fn asks_for_the_holder(&self, service: ServiceId, operation: u8) -> bool {
        let has_lock = self.locks.iter().any(|lock| lock.service == service);
        let operation = &self.services[usize::from(service)].operations[usize::from(operation)];
        let lines = self.codes[usize::from(operation.code)].lines.iter();
        let compares = lines.flat_map(Instruction::expressions).any(is_with_caller);
        has_lock && !self.sharing.is_implicit() && compares
    }

    /// Whether an internal action, fault or `on restart` of a service creates ids.
    #[must_use]
    pub fn services_make_ids(&self) -> bool {
        let codes = self.services.iter().flat_map(Service::other_codes);
        codes
            .flat_map(|code| &self.codes[usize::from(code)].lines)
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
