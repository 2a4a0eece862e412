//! Which zones a pass joins.

use fencepost_dbm::{Bound, Zone, add};

use crate::semantics::world::{Timer, World};

/// The bound `≤ 0`.
const NOT_POSITIVE: Bound = 1;

/// The first three can add executions, and the last two can miss some.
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
    /// A zone is dropped if the join of the earlier ones covers it.
    Pruned,
    /// Likewise, and messages are delivered or lost in one order, before any timer fires.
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
