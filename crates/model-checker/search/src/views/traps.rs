//! Shows that time can pass for any number of clients: that no view belongs to a [trap](fencepost_semantics::trap).
//!
//! Every step in a trap is on a cycle. A cycle may take many clients, but each of them sees it as a cycle of its own
//! singles. So a step that is on no such cycle, for its actor or for its observer, is in no trap, and neither is its view.
//!
//! The search repeats this until nothing changes. A proof requires that no view with an urgent step remains.
//!
//! A step that depends on hidden members of the queue rules out no view, since it may be spurious. One that shortens
//! the queue is on a cycle only if some remaining step lengthens it.
//!
//! Every state of a trap has an urgent step, so these alone form a cycle too. If views remain, the
//! search goes on without the other steps. Clients that only may loop within a tick stop no time.

use std::cmp::Ordering;

use fencepost_semantics::trap::components;

use super::Unsupported;
use super::store::Id;

/// A view that may be part of a trap.
pub(super) struct Candidate {
    /// Whether it keeps time from passing.
    pub(super) is_busy: bool,
    pub(super) steps: Vec<InstantStep>,
}

impl Candidate {
    /// Keeps the steps that may be urgent. None is certainly so, and thus none counts as an exit.
    fn keep_urgent_steps(&mut self) {
        self.steps.retain(|step| self.is_busy || !step.is_certain);
        for step in &mut self.steps {
            step.is_certain = false;
        }
    }
}

/// A step without a fault or a tick.
pub(super) struct InstantStep {
    /// The single of each of the two clients, before and after.
    pub(super) edges: [(Id, Id); 2],
    /// Whether it is possible whatever the hidden clients are.
    pub(super) is_certain: bool,
    /// The length of the open queue, compared with that before.
    pub(super) queue: Ordering,
}

/// The candidates must be those of a complete closure.
pub(super) fn exclude(mut candidates: Vec<Candidate>) -> Result<(), Unsupported> {
    while candidates.iter().any(|it| it.is_busy) {
        crate::cancel::checkpoint();
        let steps = || candidates.iter().flat_map(|it| &it.steps);
        let edges = steps().flat_map(|it| it.edges);
        let component = components(0, edges.map(|it| (it.0 as usize, it.1 as usize)));
        // A view does not count the hidden members, so emptying the queue would look like a cycle.
        let refills = steps().any(|it| it.queue.is_gt());
        let recurs = |step: &InstantStep| {
            let mut edges = step.edges.iter();
            (refills || step.queue.is_eq())
                && edges.all(|it| component[it.0 as usize] == component[it.1 as usize])
        };
        if steps().all(recurs) {
            if steps().all(|step| !step.is_certain) {
                return Err(Unsupported::new(
                    "rules or handlers that may repeat forever within one tick",
                ));
            }
            candidates.iter_mut().for_each(Candidate::keep_urgent_steps);
            continue;
        }
        candidates.retain_mut(|Candidate { steps, .. }| {
            let has_exit = steps.iter().any(|it| it.is_certain && !recurs(it));
            steps.retain(recurs);
            !has_exit && !steps.is_empty()
        });
    }
    Ok(())
}
