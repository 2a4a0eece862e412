//! The interface of a *monitor*, which follows an execution step by step and detects the violations of one safety property.
//!
//! All monitors keep their state in `memory`, a list of small numbers called *slots*. The *ghost state* is the part of that
//! memory that they share, such as the record of the leases. A *footprint* is the set of slots that some code can read or write.
//! *Normalisation* renumbers the ids and counters in a state, so that equivalent states become equal.

use std::fmt::Debug;
use std::ops::Range;

use super::context::Input;
use super::ghost_state::GhostState;
use super::layout::{Footprint, SlotIndex};

/// A safety monitor.
pub(super) trait Monitor: Debug + Send + Sync {
    /// Checks an input against the ghost state as it was before that input, and updates the monitor's own slots.
    fn check(&self, ghost: &GhostState, memory: &mut [u16], input: &Input<'_>) -> MonitorResult;

    /// Adds every slot that [`Monitor::check`] can read or write for such an input.
    fn add_footprint(&self, ghost: &GhostState, input: &Input<'_>, footprint: &mut Footprint);

    /// Slot ranges that must be sorted again after normalisation.
    fn lists(&self) -> Vec<Range<SlotIndex>> {
        Vec::new()
    }
}

/// A monitor's result for one input.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum MonitorResult {
    Holds,
    Violated,
    /// The monitor does not have a free slot for something that it must remember.
    Full,
}

impl From<bool> for MonitorResult {
    fn from(is_violated: bool) -> MonitorResult {
        if is_violated {
            MonitorResult::Violated
        } else {
            MonitorResult::Holds
        }
    }
}
