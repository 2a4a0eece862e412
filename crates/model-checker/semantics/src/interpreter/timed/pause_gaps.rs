//! Enforces the *gap*, the minimum time between two pauses of a thread, in a program with real durations.
//!
//! The end of a pause starts a timer for the gap. Unlike most timers, it is only in the state's list of timers, and no variable
//! or wait refers to it. While the timer runs, nothing pauses the same threads. A *rule* of the model says which *targets*
//! (threads, clients or nodes) can pause, and how often.

use fencepost_language::program::{PauseTarget, Program};

use super::{Site, Timer};
use crate::interpreter::State;

impl State {
    /// Starts the gap after a pause, if the pause's rule has a gap and still allows another pause.
    pub(in crate::interpreter) fn start_pause_gap(&mut self, program: &Program, of: PauseTarget) {
        let mut rules = program.adversary.pauses.iter().zip(&self.pauses_left);
        if let Some(gap) = program.pause_gap(of)
            && rules.any(|(rule, left)| rule.of.contains(&of) && *left != Some(0))
        {
            self.timers
                .push(Timer::new(Site::PauseGap(of), gap, gap, None));
        }
    }

    /// Whether a gap forbids this pause now. It does if the pause's rule has a gap, and one of the target's threads is paused or
    /// still in the gap after a pause.
    pub(in crate::interpreter) fn is_in_pause_gap(
        &self,
        program: &Program,
        of: PauseTarget,
    ) -> bool {
        let recent = self.timers.iter().filter_map(|it| match it.site {
            Site::PauseGap(other) => Some(other),
            _ => None,
        });
        let mut others = recent.chain(self.paused.iter().map(|it| it.of));
        program.pause_gap(of).is_some() && others.any(|it| program.pauses_overlap(of, it))
    }
}

/// The timers of gaps among `timers`, sorted as they are in a state.
pub(super) fn running(timers: &[Timer]) -> Vec<Timer> {
    let gaps = timers
        .iter()
        .filter(|it| matches!(it.site, Site::PauseGap(_)));
    let mut gaps: Vec<Timer> = gaps.cloned().collect();
    gaps.sort_by_key(|it| it.site);
    gaps
}
