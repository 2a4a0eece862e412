//! Decides a timed program's safety first, and then its progress.
//!
//! Monitors do not influence the model, so the search for safety also has those of progress, unless they would rule
//! out client symmetry. If it completes, it proves each liveness property for which it has no candidate cycle. The
//! others get a search of their own. A relaxation cannot decide progress, because it lets a timer run out at any
//! moment or never. So the search gives up a large one without timers, and completes the timed automaton, which
//! progress would need anyway.

use super::Driver;
use crate::engine::{Abort, Until};
use crate::findings::Findings;
use crate::zones::FIRST_PROBE;

impl Driver<'_> {
    /// The verdicts on safety stand if a limit stops the search for progress.
    pub(super) fn all_stages(&mut self) -> Result<Findings, Abort> {
        let mut all = self.stage(self.task.asked)?;
        if self.task.program.timing.is_none() || self.task.safety().is_empty() {
            return Ok(all);
        }
        let is_proved = |it| all.unviolated.contains(it) && !all.undecided.contains_key(&it);
        let is_open = |it| !is_proved(it) && !all.violations.contains_key(&it);
        let open = self.task.liveness().filter(is_open);
        all.unviolated = all.unviolated.filter(|it| !open.contains(it));
        all.undecided.retain(|it, _| !open.contains(*it));
        if !open.is_empty() && self.needs_progress(&all) {
            self.task.reason = "progress, after safety";
            self.task.hints.needs_fewer_reductions = all.needs_fewer_reductions;
            let progress = self.stage(open);
            self.task.hints.needs_fewer_reductions = false;
            let mut progress = progress?;
            all.finished = self.task.asked.filter(|it| !open.contains(it));
            // The search for safety may have covered a relaxation.
            all.coverage = progress.coverage.take().or(all.coverage);
            all.merge(progress);
        }
        Ok(all)
    }

    fn needs_progress(&self, safety: &Findings) -> bool {
        let is_answered = self.task.until == Until::AnyViolated
            && !safety.violations.is_empty()
            && safety.statistics.states >= FIRST_PROBE;
        safety.limit().is_none() && !is_answered
    }
}
