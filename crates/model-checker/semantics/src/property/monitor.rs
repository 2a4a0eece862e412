//! The interface of a safety monitor.

use std::fmt::Debug;
use std::ops::Range;

use super::context::Input;
use super::ghost_state::GhostState;
use super::layout::{Footprint, SlotIndex};

/// A safety monitor.
pub(super) trait Monitor: Debug + Send + Sync {
    /// Checks an input against the ghost state before it, and updates the monitor's own slots.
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
    /// The monitor's capacity is exceeded.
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
