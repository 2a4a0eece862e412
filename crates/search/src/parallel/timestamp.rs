//! Path costs as timely timestamps.
//!
//! Costs are totally ordered by faults, then steps. The feedback edge adds one step, the smallest
//! advance, so timely's progress tracking detects when a level is complete.

use serde::{Deserialize, Serialize};
use timely::order::{PartialOrder, TotalOrder};
use timely::progress::timestamp::Refines;
use timely::progress::{PathSummary, Timestamp};

use crate::sequential::Cost;

#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize,
)]
pub(super) struct CostTime {
    faults: u32,
    steps: u32,
}

/// Path summary: a number of added steps.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Steps(pub(super) u32);

impl CostTime {
    pub(super) fn of(cost: Cost) -> CostTime {
        CostTime {
            faults: cost.faults,
            steps: cost.steps,
        }
    }

    pub(super) fn cost(self) -> Cost {
        Cost {
            faults: self.faults,
            steps: self.steps,
        }
    }
}

impl PartialOrder for CostTime {
    fn less_equal(&self, other: &CostTime) -> bool {
        self <= other
    }
}

impl TotalOrder for CostTime {}

impl Timestamp for CostTime {
    type Summary = Steps;

    fn minimum() -> CostTime {
        CostTime::default()
    }
}

impl PartialOrder for Steps {
    fn less_equal(&self, other: &Steps) -> bool {
        self.0 <= other.0
    }
}

impl PathSummary<CostTime> for Steps {
    fn results_in(&self, timestamp: &CostTime) -> Option<CostTime> {
        let steps = timestamp.steps.checked_add(self.0)?;
        Some(CostTime {
            steps,
            ..*timestamp
        })
    }

    fn followed_by(&self, other: &Steps) -> Option<Steps> {
        self.0.checked_add(other.0).map(Steps)
    }
}

impl Refines<()> for CostTime {
    fn to_inner((): ()) -> CostTime {
        CostTime::default()
    }

    fn to_outer(self) {}

    fn summarize(_: Steps) {}
}
