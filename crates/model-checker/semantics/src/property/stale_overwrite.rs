//! `stale-overwrite`: a write is accepted under an older grant than one already applied.
//!
//! The study guide (5.6) compares tokens. Where tokens follow the order of grants that is the same;
//! where they do not, the order of grants is what matters to the data, and what is checked here.

use super::context::Input;
use super::ghost_state::GhostState;
use super::layout::Footprint;
use super::monitor::{Monitor, MonitorResult};
use crate::interpreter::observation::Observation;

/// Stateless: the order of grants records which of them each value's writes have overtaken.
#[derive(Debug)]
pub(super) struct StaleOverwrite;

impl Monitor for StaleOverwrite {
    fn check(&self, ghost: &GhostState, memory: &mut [u16], input: &Input<'_>) -> MonitorResult {
        let Observation::Wrote { thread, data, .. } = *input.seen else {
            return MonitorResult::Holds;
        };
        let order = ghost.guard(data).and_then(|it| ghost.ledger.order(it));
        order
            .is_some_and(|it| it.is_overtaken(memory, thread, data))
            .into()
    }

    /// Recording the write touches the same slots.
    fn add_footprint(&self, _: &GhostState, _: &Input<'_>, _: &mut Footprint) {}
}
