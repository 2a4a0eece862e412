//! Finds the timers that must not be reset because they limit a client's belief that it holds a lock.
//!
//! The search resets *dead* variables, which the code will not read again, so that there are fewer states. All other variables
//! are *live*. After `hold while T`, the client believes that it holds the lock until `drop`, or until the timer `T` expires. The
//! code may never read `T` again, but its expiry still matters. A forward data-flow analysis therefore keeps `T` live after the
//! `hold`.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_document::collections::IntoTree;

use super::dataflow::Live;
use crate::program::control_flow::successors;
use crate::program::{Base, Code, Instruction, LockId, Pc};

/// For each lock, the variables of the timers that may limit the belief in that lock.
type Timers = BTreeMap<LockId, Vec<Base>>;

/// For each instruction, the timers that a belief may depend on.
pub(super) struct BeliefTimers(Vec<Timers>);

impl BeliefTimers {
    /// Marks the timers that may limit a belief at position `pc` as live.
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

/// Propagates the timers from each `hold` along the control flow, until nothing changes. A later `hold` of the same lock replaces
/// the timer, and a `drop` removes it.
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
            // If the code can take the lock again while it holds it, this `drop` may end only the inner critical section. The
            // timer is then kept for the outer section.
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

/// Returns the indexes of the client's variables that this code uses as the timer of a `hold while`.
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

/// Returns the timers of beliefs that can outlive the thread, because the thread stops or is stopped while it holds a lock.
/// `stopped_by_others` says whether other code can stop the thread.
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
