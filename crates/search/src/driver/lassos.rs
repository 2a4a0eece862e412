//! Plans the passes that build lassos.
//!
//! A lasso is built with no other monitors than those of its property. Their state would have to repeat too, which
//! would make the lasso longer and dependent on what else is checked. Properties with the same monitors share a pass.

use fencepost_semantics::property::{CheckSet, Monitors};

use crate::engine::Pass;

/// The passes for the liveness properties of `task`. `are_suspected` if a search has failed to rule them out.
pub(super) fn lasso_passes(task: &Pass, are_suspected: bool) -> Vec<Pass> {
    let program = &task.program;
    let monitors = |asked: CheckSet| Monitors::new(program, asked.into());
    let mut passes: Vec<Pass> = Vec::new();
    for property in task.asked.iter() {
        let asked: CheckSet = [property].into_iter().collect();
        let own = monitors(asked);
        // Under client symmetry only the relaxed conditions can be checked, and these have just failed.
        let needs_names = are_suspected && !own.relaxed_acceptance().is_empty();
        let renames_clients = task.renames_clients && !needs_names;
        let can_share = |pass: &&mut Pass| {
            let both = monitors(pass.asked.union(asked));
            pass.renames_clients == renames_clients
                && !both.lacks_loops()
                && both.slots() == own.slots()
                && both.slots() == monitors(pass.asked).slots()
        };
        match passes.iter_mut().find(can_share) {
            Some(pass) => pass.asked.insert(property),
            None => passes.push(Pass {
                renames_clients,
                ..task.asking(asked)
            }),
        }
    }
    passes
}
