//! Interprocedural summaries of how operations use their caller's snapshots and grants, propagated
//! through `send` to a fixed point.
//!
//! An *operation* is the code that a service runs for a call. A *protected value* is a `data` field of a service, and a *snapshot* is
//! what a read of that value returns. The caller's *basis* is its last read of a value, from which its next write is computed. A
//! *grant* is one client's tenure of a lock. An answer is *positive* if the operation returns instead of rejecting the call.

use std::collections::BTreeSet;

use fencepost_document::collections::IntoTree;

use crate::program::control_flow::successors;
use crate::program::{Basis, DataId, Instruction, LockId, Program};

/// The summary of one operation.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Effect {
    /// The protected values that the operation may write from the caller's basis.
    pub from_last_read: BTreeSet<DataId>,
    /// The locks that guard what the operation may write.
    pub under: BTreeSet<LockId>,
    /// The protected values that the operation has certainly read, or written, when it answers positively.
    pub reads: BTreeSet<DataId>,
    /// Whether every answer is positive, and comes immediately.
    pub always_positive: bool,
}

/// The summary of each operation, indexed by service and operation. A summary includes the operations that are sent on the caller's
/// behalf.
pub(super) fn effects(program: &Program) -> Vec<Vec<Effect>> {
    let mut effects: Vec<Vec<Effect>> = program
        .services
        .iter()
        .map(|service| {
            let codes = service.operations.iter().map(|operation| operation.code);
            codes
                .map(|code| own_effect(&program.codes[code].lines, program))
                .collect()
        })
        .collect();
    let mut changed = true;
    while changed {
        changed = false;
        for (service, known) in program.services.iter().enumerate() {
            for (number, operation) in known.operations.iter().enumerate() {
                let lines = &program.codes[operation.code].lines;
                let before = effects[service][number].clone();
                let mut effect = before.clone();
                for line in lines {
                    if let Instruction::Send(call) = line {
                        let sent = &effects[usize::from(call.service)][usize::from(call.operation)];
                        effect.from_last_read.extend(&sent.from_last_read);
                        effect.under.extend(&sent.under);
                    }
                }
                changed |= effect != before;
                effects[service][number] = effect;
            }
        }
    }
    effects
}

fn own_effect(lines: &[Instruction], program: &Program) -> Effect {
    let mut effect = Effect {
        always_positive: true,
        ..Effect::default()
    };
    let read = read_before(lines, program);
    let mut at_end: Option<BTreeSet<DataId>> = None;
    for (at, line) in lines.iter().enumerate() {
        match line {
            Instruction::Write(place, basis) => {
                let values = place.values(&program.data);
                if *basis == Basis::LastRead {
                    let known = read[at].clone().unwrap_or_default();
                    let fresh = values.iter().filter(|value| !known.contains(value));
                    effect.from_last_read.extend(fresh);
                }
                let guards = values.iter().filter_map(|value| program.data[*value].guard);
                effect.under.extend(guards);
            }
            Instruction::Refuse
            | Instruction::NoAnswer
            | Instruction::Wait { .. }
            | Instruction::WaitUntil(_) => {
                effect.always_positive = false;
            }
            Instruction::Return(_) | Instruction::End => {
                let Some(here) = read[at].clone() else {
                    continue;
                };
                at_end = Some(match at_end {
                    None => here,
                    Some(known) => known.intersection(&here).copied().into_set(),
                });
            }
            _ => {}
        }
    }
    effect.reads = at_end.unwrap_or_default();
    effect
}

/// For each instruction, the values that are read or written on every path to it. The entry is `None` if the instruction is
/// unreachable.
fn read_before(lines: &[Instruction], program: &Program) -> Vec<Option<BTreeSet<DataId>>> {
    let mut known: Vec<Option<BTreeSet<DataId>>> = vec![None; lines.len()];
    if lines.is_empty() {
        return known;
    }
    known[0] = Some(BTreeSet::new());
    let mut worklist = vec![0];
    while let Some(at) = worklist.pop() {
        let mut here = known[at].clone().unwrap_or_default();
        if let Instruction::Read(place) | Instruction::Write(place, _) = &lines[at]
            && place.count == 1
        {
            here.extend(place.values(&program.data));
        }
        for next in successors(lines, at) {
            let merged = match &known[next] {
                None => here.clone(),
                Some(before) => before.intersection(&here).copied().into_set(),
            };
            if known[next].as_ref() != Some(&merged) {
                known[next] = Some(merged);
                worklist.push(next);
            }
        }
    }
    known
}
