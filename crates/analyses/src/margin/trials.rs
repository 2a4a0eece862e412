//! The checks of changed configurations that follow a bisection. Counts bound them, so results are deterministic.

use std::sync::Arc;

use fencepost_check::prelude::*;
use fencepost_search::{Hints, Limit, Sketch};

use super::effort::Effort;
use fencepost_check::{CheckPlan, CheckResult};

/// Checks one configuration, and gives up beyond a number of zones.
pub(super) type Searcher<'a, E> = dyn FnMut(CheckPlan, usize) -> Result<CheckResult, E> + 'a;

pub(super) struct Trials<'a, E> {
    searcher: &'a mut Searcher<'a, E>,
    effort: Effort,
    left: Effort,
    /// Whether a limit of the command has stopped a check.
    is_stopped: bool,
    /// Whether a check was left out or cut off.
    pub(super) is_incomplete: bool,
}

impl<'a, E> Trials<'a, E> {
    pub(super) fn new(searcher: &'a mut Searcher<'a, E>, effort: Effort) -> Self {
        Trials {
            searcher,
            effort,
            left: effort,
            is_stopped: false,
            is_incomplete: false,
        }
    }

    /// Restores the whole effort.
    pub(super) fn begin_question(&mut self) {
        self.left = self.effort;
    }

    /// `None` if the effort is used up. A large search tries the sketch first.
    pub(super) fn check(
        &mut self,
        plan: CheckPlan,
        sketch: Option<&Arc<Sketch>>,
    ) -> Result<Option<CheckResult>, E> {
        if self.is_stopped || self.left.checks == 0 || self.left.zones == 0 {
            self.is_incomplete = true;
            return Ok(None);
        }
        let hints = Hints {
            sketch: sketch.cloned(),
            ..Hints::default()
        };
        let check = (self.searcher)(plan.refuting(hints), self.left.zones)?;
        self.left.checks -= 1;
        self.left.zones = self.left.zones.saturating_sub(check.statistics().states);
        if let Some(limit) = check.cut_off() {
            (self.is_incomplete, self.left.zones) = (true, 0);
            self.is_stopped = !matches!(limit, Limit::States(_));
        }
        Ok(Some(check))
    }
}
