//! Follows the call graph to find the code that can run at all.
//!
//! A *code* is one routine, such as a thread or an operation of a service. A service's *internal actions* (`acts`) and its faults
//! run without being called. A fault with a *budget* of 0 can never happen.

use std::collections::BTreeSet;

use fencepost_document::collections::IntoTree;

use crate::program::{CodeId, Instruction, Program};

impl Program {
    /// Returns the routines of clients, internal actions, restarts and allowed faults, and all operations that they call, directly
    /// or indirectly.
    pub fn reachable_codes(&self) -> BTreeSet<CodeId> {
        let mut roots: BTreeSet<CodeId> = self.threads.iter().map(|thread| thread.code).into_set();
        for client in &self.clients {
            roots.extend(self.kinds[usize::from(client.kind)].other_codes());
        }
        for service in &self.services {
            let faults = service
                .faults
                .iter()
                .filter(|fault| fault.budget != Some(0));
            roots.extend(faults.map(|fault| fault.code));
            roots.extend(
                service
                    .acts
                    .iter()
                    .map(|act| act.code)
                    .chain(service.on_restart),
            );
        }
        self.with_callees(roots)
    }

    /// The lines of [`Program::reachable_codes`].
    pub fn reachable_lines(&self) -> impl Iterator<Item = &Instruction> {
        self.reachable_codes()
            .into_iter()
            .flat_map(|code| &self.codes[code].lines)
    }

    /// Returns these routines together with the operations that they call, directly or indirectly.
    pub fn with_callees(&self, mut codes: BTreeSet<CodeId>) -> BTreeSet<CodeId> {
        let mut todo: Vec<CodeId> = codes.iter().copied().collect();
        while let Some(code) = todo.pop() {
            for line in &self.codes[code].lines {
                if let Instruction::Call(call) | Instruction::Send(call) = line
                    && codes.insert(self.callee(call).code)
                {
                    todo.push(self.callee(call).code);
                }
            }
        }
        codes
    }
}
