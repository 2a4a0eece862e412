//! The call graph: which code can run at all.

use std::collections::BTreeSet;

use fencepost_document::collections::IntoTree;

use crate::program::{CodeId, Instruction, Program};

impl Program {
    /// The code of clients, internal actions and allowed faults, and of their transitive callees.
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

    /// This code and the operations that it calls, directly or not.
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
