//! How precisely one pass of the search keeps track of time.
//!
//! A *zone* is a set of possible values of the running timers. To *join* two zones is to replace them with one zone that
//! contains both. Joining makes the search smaller, but the joined zone can contain values that no execution reaches.

use fencepost_dbm::{Bound, Zone, add};

use crate::semantics::world::{Timer, World};

/// The bound `≤ 0`.
const NOT_POSITIVE: Bound = 1;

/// Which zones a pass joins or drops. `Merged`, `Ordered` and `Phased` can add executions that the system does not have.
/// `Pruned` and `Prompt` can miss executions.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Precision {
    /// Zones are joined if they agree on which deadline ends first. Resends are folded.
    Merged,
    /// Zones are joined if they agree on which timer ends first.
    Ordered,
    /// Zones are joined if they agree on which deadline ends first, and overlap in the distance
    /// between any two timers of one actor. That keeps the rounds of a periodic timer apart.
    Phased,
    Exact,
    /// A zone is dropped if the join of the earlier zones covers it.
    Pruned,
    /// Zones are dropped as with `Pruned`. In addition, messages are delivered or lost in one fixed order, before any timer
    /// fires.
    Prompt,
}

impl Precision {
    pub(super) fn can_miss(self) -> bool {
        matches!(self, Precision::Pruned | Precision::Prompt)
    }

    pub(super) fn joins(self, world: &World, one: &Zone, other: &Zone) -> bool {
        if self == Precision::Exact || self.can_miss() {
            return self.can_miss();
        }
        let agree = |(first, row): (&Timer, usize), (second, column): (&Timer, usize)| {
            let is_later = |zone: &Zone| zone.at(row, column) < NOT_POSITIVE;
            let needs_order =
                self == Precision::Ordered || (first.is_deadline && second.is_deadline);
            let needs_overlap = self == Precision::Phased && first.actor == second.actor;
            (!needs_order || is_later(one) == is_later(other))
                && (!needs_overlap
                    || add(one.at(row, column), other.at(column, row)) >= NOT_POSITIVE)
        };
        let timers = || {
            world
                .timers
                .iter()
                .filter_map(|timer| Some((timer, timer.window.latest.clock()? + 1)))
        };
        timers().all(|first| timers().all(|second| agree(first, second)))
    }
}
