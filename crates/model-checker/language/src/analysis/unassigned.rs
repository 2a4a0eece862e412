//! Finds the number and choice locals that can be read before any assignment.
//!
//! Such a local has the lowest value of its type, and a number's type is inferred from all its assignments, even
//! those that never run. Locals of other types start as `none` or `no`, or have a declared type.
//!
//! A *choice* is a type with a fixed list of words, like an enum. A *routine* is the code of one thread, handler or operation, and a
//! *line* is one of its instructions.

use crate::program::control_flow::reach_from;
use crate::program::operands::{Access, Operand};
use crate::program::properties::Probe;
use crate::program::{Base, CodeId, Instruction, Pc, Program, Type, Variable};

/// A read of a local that some path reaches without assigning it.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct UnassignedRead<'a> {
    /// The local.
    pub local: &'a Variable,
    /// The routine or condition that reads it.
    pub code: CodeId,
    /// The first instruction that can read the local before any assignment.
    pub pc: Pc,
}

impl Program {
    /// The first unassigned read of each local. The reads of the properties follow, because a property reads a local in every state.
    #[must_use]
    pub fn unassigned_reads(&self) -> Vec<UnassignedRead<'_>> {
        let mut reads = Vec::new();
        for (code, it) in self.codes.iter_enumerated() {
            for (index, local) in (0..).zip(&it.locals).skip(self.parameters(code)) {
                let pc = has_implicit_value(local).then(|| first_read(&it.lines, index));
                reads.extend(pc.flatten().map(|pc| UnassignedRead { local, code, pc }));
            }
        }
        for property in &self.properties.named {
            for condition in property.trigger.iter().chain([&property.condition]) {
                let locals = condition.probes.values().filter_map(|it| match *it {
                    Probe::Local(thread, index) => {
                        Some(&self.thread_code(thread).locals[usize::from(index)])
                    }
                    _ => None,
                });
                let (code, locals) = (condition.code, locals.filter(|it| has_implicit_value(it)));
                reads.extend(locals.map(|local| UnassignedRead { local, code, pc: 0 }));
            }
        }
        reads
    }

    /// How many of a routine's first locals have a value when it begins.
    fn parameters(&self, code: CodeId) -> usize {
        let of_services = self.services.iter().flat_map(|service| {
            let operations = service
                .operations
                .iter()
                .map(|it| (it.code, it.arguments.into()));
            let actions = service.acts.iter().map(|it| (it.code, it.binders.len()));
            let faults = service.faults.iter().map(|it| (it.code, it.binders.len()));
            operations.chain(actions).chain(faults)
        });
        let handlers = self.kinds.iter().flat_map(|it| &it.handlers);
        let mut all = of_services.chain(handlers.map(|it| (it.code, it.takes_value.into())));
        all.find(|it| it.0 == code).map_or(0, |it| it.1)
    }
}

fn has_implicit_value(local: &Variable) -> bool {
    matches!(
        local.ty,
        Type::Number {
            optional: false,
            ..
        } | Type::Duration { optional: false }
            | Type::Choice {
                optional: false,
                ..
            }
    )
}

/// The first line that reads a local and can be reached without assigning it.
fn first_read(lines: &[Instruction], local: u16) -> Option<Pc> {
    let has = |at: usize, access: Access| {
        let mut operands = lines[at].operands();
        operands.any(|it| matches!(it, Operand::Place(place, how) if place.base == Base::Local(local) && how == access))
    };
    let start = (0..lines.len()).take(1).collect();
    let is_reached = reach_from(lines, start, &|at| has(at, Access::Overwrite));
    let binds = |at: usize| {
        lines[at]
            .operands()
            .any(|it| matches!(it, Operand::Binder(bound) if bound == local))
    };
    let first =
        (0..lines.len()).find(|at| is_reached[*at] && has(*at, Access::Read) && !binds(*at))?;
    Pc::try_from(first).ok()
}
