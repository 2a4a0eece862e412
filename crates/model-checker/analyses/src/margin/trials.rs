//! [`Trials`] checks changed configurations for `margin`, within a budget that is called the
//! *effort*.
//!
//! The effort counts checks and states instead of time, so the results are deterministic. A
//! *question* is one thing that `margin` wants to find out, such as whether one kind of remedy
//! works. Each question gets the whole effort. A *zone* takes the place of a state in a model with
//! real durations.

use std::sync::Arc;

use fencepost_check::{CheckPlan, CheckResult};
use fencepost_search::{Hints, Limit, Sketch};

/// What one question may cost.
#[derive(Clone, Copy)]
pub(super) struct Effort {
    pub checks: usize,
    /// The states or zones of all these checks together.
    pub states: usize,
}

/// Checks one configuration, and gives up beyond a number of states or zones.
pub(super) type Searcher<'a, E> = dyn FnMut(CheckPlan, usize) -> Result<CheckResult, E> + 'a;

pub(super) struct Trials<'a, E> {
    searcher: &'a mut Searcher<'a, E>,
    effort: Effort,
    /// What remains of `effort` for the current question.
    left: Effort,
    /// Whether a limit of the command has stopped a check.
    is_stopped: bool,
    /// Whether a check was left out or cut off.
    pub is_incomplete: bool,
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

    /// Runs a check that may stop at its first violation. A large search first tries the `sketch`,
    /// which is the order of events of an earlier counterexample. Returns `None` if the effort is
    /// used up.
    pub(super) fn refute(
        &mut self,
        plan: CheckPlan,
        sketch: Option<&Arc<Sketch>>,
    ) -> Result<Option<CheckResult>, E> {
        if self.is_stopped || self.left.checks == 0 || self.left.states == 0 {
            self.is_incomplete = true;
            return Ok(None);
        }
        let hints = Hints {
            sketch: sketch.cloned(),
            ..Hints::default()
        };
        let check = (self.searcher)(plan.refuting(hints), self.left.states)?;
        self.left.checks -= 1;
        self.left.states = self.left.states.saturating_sub(check.statistics().states);
        if let Some(limit) = check.cut_off() {
            (self.is_incomplete, self.left.states) = (true, 0);
            // A limit on states ends only this question. Any other limit ends all later questions
            // too.
            self.is_stopped = !matches!(limit, Limit::States(_));
        }
        Ok(Some(check))
    }
}
