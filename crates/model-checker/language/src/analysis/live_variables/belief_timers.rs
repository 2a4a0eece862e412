//! Forward data-flow analysis that keeps the timer of `hold while T` live after that instruction. Nothing need read
//! it again, but its expiry ends the client's belief that it holds the lock.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_document::collections::IntoTree;

use super::dataflow::Live;
use crate::program::control_flow::successors;
use crate::program::{Base, Code, Instruction, LockId, Pc};

type Timers = BTreeMap<LockId, Vec<Base>>;

/// For each instruction, the timers that a belief may depend on.
pub(super) struct BeliefTimers(Vec<Timers>);

impl BeliefTimers {
    pub(super) fn add_to(&self, pc: Pc, live: &mut Live) {
        let timers = self
            .0
            .get(usize::from(pc))
            .into_iter()
            .flat_map(BTreeMap::values);
        for base in timers.flatten() {
            live.use_base(*base);
        }
    }
}

pub(super) fn analyse(code: &Code) -> BeliefTimers {
    let mut known: Vec<Timers> = vec![Timers::new(); code.lines.len()];
    let mut worklist: Vec<usize> = (0..code.lines.len()).rev().collect();
    while let Some(at) = worklist.pop() {
        let mut here = known[at].clone();
        match &code.lines[at] {
            Instruction::Hold { lock, while_, .. } => {
                let timer = while_.iter().map(|place| place.base).collect();
                here.insert(*lock, timer);
            }
            // An outer section outlasts the `drop` of an inner one.
            Instruction::Drop(lock) if code.inner_wants(*lock).is_empty() => {
                here.remove(lock);
            }
            _ => {}
        }
        for next in successors(&code.lines, at) {
            let mut changed = false;
            for (lock, timers) in &here {
                let there = known[next].entry(*lock).or_default();
                for timer in timers {
                    if !there.contains(timer) {
                        there.push(*timer);
                        changed = true;
                    }
                }
            }
            if changed {
                worklist.push(next);
            }
        }
    }
    BeliefTimers(known)
}

/// The client's variables that end a belief somewhere in this code.
pub(super) fn timers_of(code: &Code) -> BTreeSet<u16> {
    let holds = code.lines.iter().filter_map(|line| match line {
        Instruction::Hold {
            while_: Some(place),
            ..
        } => Some(place.base),
        _ => None,
    });
    holds
        .filter_map(|base| match base {
            Base::Client(variable) => Some(variable),
            _ => None,
        })
        .into_set()
}

/// The timers of beliefs that can outlive the thread because it stops or is stopped while holding.
pub(super) fn outliving(code: &Code, stopped_by_others: bool) -> BTreeSet<u16> {
    let beliefs = analyse(code);
    let stops = code.lines.iter().zip(&beliefs.0).any(|(line, timers)| {
        matches!(line, Instruction::Stop) && timers.values().any(|timers| !timers.is_empty())
    });
    if stops || stopped_by_others {
        timers_of(code)
    } else {
        BTreeSet::new()
    }
}
