//! Estimates how many values each slot takes, from seeded random walks.
//!
//! A *slot* is one variable of a state. The estimate is used to tell the user what makes a search
//! large. The walks are pseudo-random, so the result is the same in every run.

use std::collections::BTreeSet;
use std::sync::Arc;

use fencepost_semantics::next_state::{NextState, SlotType};

use super::expand::Expander;
use super::word::mix;
use super::{Goal, Job, LivenessMode, ParallelSearch, Reductions};
use crate::{Limits, cancel};

/// Steps after which a walk restarts from the initial state.
const WALK_LENGTH: usize = 500;

/// The number of values of each slot after `steps` steps, or after a limit stops the walks. A countdown is assumed to
/// pass through all values below its highest. Derived slots count as having none.
pub(crate) fn slot_values(
    system: &Arc<dyn NextState>,
    steps: usize,
    limits: &Limits,
) -> Vec<usize> {
    let mut seen = vec![BTreeSet::new(); system.slots().len()];
    let search = ParallelSearch {
        threads: 1,
        reductions: Reductions::NONE,
    };
    if let Ok(job) = Job::new(
        &system.into(),
        limits,
        search,
        Goal::complete(LivenessMode::LeaveOpen),
    ) {
        let (mut expander, mut state) = (Expander::new(&job), job.initial.canonical.clone());
        let _ = job.budget.deadline().run(|| {
            for step in 1..=steps {
                cancel::checkpoint();
                // `None` restarts the walk: after an error, at the end of a walk, or in a state
                // without successors.
                let all = expander
                    .concrete(&state)
                    .ok()
                    .filter(|_| step % WALK_LENGTH != 0);
                let next = all.and_then(|all| {
                    let choice = mix(step as u64).checked_rem(all.len() as u64)?;
                    Some(all.target(choice.try_into().ok()?))
                });
                state.copy_from_slice(next.unwrap_or(&job.initial.canonical));
                for field in job.packing.fields() {
                    seen[usize::from(field.slot)].insert(field.of(&state));
                }
            }
        });
    }
    let mut values: Vec<_> = seen.iter().map(BTreeSet::len).collect();
    // The parts describe what a tick does, so their plain slots are taken to be countdowns.
    for slot in system.parts().iter().flat_map(|part| &part.slots) {
        let (slot, last) = (usize::from(*slot), seen[usize::from(*slot)].last());
        if system.slots()[slot].meaning == SlotType::Plain {
            values[slot] = last.map_or(0, |it| usize::from(*it) + 1);
        }
    }
    values
}
