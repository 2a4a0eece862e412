//! The minimum gap between two pauses of a thread.
//!
//! The end of a pause starts a timer that no countdown refers to. While it runs, nothing pauses the same threads.

use fencepost_language::program::{PauseTarget, Program};

use super::{Site, Timer};
use crate::interpreter::State;

impl State {
    /// Starts the gap after a pause, if its rule has one and allows another pause.
    pub(in crate::interpreter) fn start_pause_gap(&mut self, program: &Program, of: PauseTarget) {
        let mut rules = program.adversary.pauses.iter().zip(&self.pauses_left);
        if let Some(gap) = program.pause_gap(of)
            && rules.any(|(rule, left)| rule.of.contains(&of) && *left != Some(0))
        {
            self.timers
                .push(Timer::new(Site::PauseGap(of), gap, gap, None));
        }
    }

    /// Whether a gap forbids this pause now.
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

/// The gaps among some timers, in the order that a state has them in.
pub(super) fn running(timers: &[Timer]) -> Vec<Timer> {
    let gaps = timers
        .iter()
        .filter(|it| matches!(it.site, Site::PauseGap(_)));
    let mut gaps: Vec<Timer> = gaps.cloned().collect();
    gaps.sort_by_key(|it| it.site);
    gaps
}
