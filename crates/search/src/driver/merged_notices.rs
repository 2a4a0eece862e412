//! Proofs about a program that merges notices.
//!
//! A paused client can collect any number of notices, so no finite queue is exact. Often their number hardly matters:
//! think of a handler for "session lost" that sets a flag. A handler is *idempotent* if it takes no value and only
//! assigns constants, drops, and stops or restarts threads. For such handlers, two programs enclose the model:
//!
//! - The *merged* program drops a notice when its queue is full. It has fewer executions than the model, so it
//!   supplies counterexamples and no proof. Even an idempotent handler can matter twice, if a thread runs in between
//!   (`merged-notices`).
//! - The *repeating* program, [`Program::with_repeated_handlers`], keeps one notice, and each run of the handler may
//!   put it back, with the notice's longest delay. It imitates any execution of the model, by putting the notice back
//!   exactly if the model has another one waiting. The notices carry no value, so nothing else tells them apart. It
//!   supplies proofs and no counterexample (`merged-notices-too-few`).
//!
//! Where the two programs disagree, the check restarts with exact queues. The verdict is *unknown* if one overflows.

use fencepost_language::program::{Pc, Program};
use fencepost_semantics::coverage::Coverage;
use fencepost_semantics::property::CheckSet;

use super::proofs::Proofs;
use super::{Driver, in_flight};
use crate::engine::{Abort, Pass, Restart, Until};
use crate::findings::{Findings, Stop, Undecided};

const REASON: &str = "a proof with repeated handlers";

impl Driver<'_> {
    /// Searches the over-approximation first, so that a proof takes one complete search. Each violation in it is looked
    /// up in the merged program, and then the search starts again without that property.
    ///
    /// `None` if the merged program must be searched first: the two disagree, a counterexample is expensive because it
    /// needs times, or the peers of a custom engine would not know which pass is next.
    pub(super) fn search_with_repeated_handlers(
        &mut self,
        asked: CheckSet,
    ) -> Result<Option<Findings>, Abort> {
        let applies = self.task.program.timing.is_none()
            && self.task.until != Until::Complete
            && !self.engine().is_custom()
            && !asked.is_empty();
        let wider = applies.then(|| self.task.program.with_repeated_handlers());
        let Some(wider) = wider.flatten() else {
            return Ok(None);
        };
        let pass = Pass {
            until: Until::AnyViolated,
            builds_lassos: false,
            ..self.task.asking(asked).widened(wider, REASON)
        };
        let mut driver = Driver::new(self.engine, pass.clone(), &self.limits);
        let (mut all, mut open) = (Findings::default(), asked);
        loop {
            let wider = Proofs::of(driver.search_or_widen(&pass.asking(open)))?;
            let Some(mut wider) = wider.filter(|it| !it.is_too_large()) else {
                return Ok(None);
            };
            let suspected = wider.suspected;
            let merged = match suspected.is_empty() {
                true => Findings::default(),
                false => self.all_passes(
                    &self
                        .task
                        .asking(suspected)
                        .because("a counterexample with merged notices"),
                )?,
            };
            if !merged.unviolated.is_empty() {
                return Ok(None);
            }
            open = open.iter().filter(|it| !suspected.contains(*it)).collect();
            if open.is_empty() || merged.limit().is_some() {
                all.merge(merged);
                return Ok(Some(self.qualify(all)));
            }
            all.merge(merged.uncounted());
            if wider.stop != Stop::Answered {
                all = self.qualify(all);
                let is_exact = wider.cutoffs.is_subset(&all.cutoffs) && wider.bounds.is_empty();

                if let Some(coverage) = &mut wider.coverage {
                    translate(coverage, &pass.program, &self.task.program);
                }
                all.merge(wider.into());
                return Ok((is_exact || all.limit().is_some()).then_some(all));
            }
        }
    }

    /// Confirms the proofs that rest on the merged program, with repeated handlers.
    pub(super) fn confirm_merged_notices(&self, mut findings: Findings) -> Result<Findings, Abort> {
        let is_doubtful = |it: &_| findings.obstacle(*it) == Some(Undecided::MergedNotices);
        let doubtful: CheckSet = findings.asked.iter().filter(is_doubtful).collect();
        if !doubtful.is_empty() && findings.limit().is_none() {
            let wider = self.task.program.with_repeated_handlers();
            let wider = wider.ok_or(Restart::MergedNotices)?;
            let mut pass = self.task.asking(doubtful).widened(wider, REASON);
            (pass.is_local, pass.hints.needs_fast_steps) = (true, false);
            let wider = Driver::new(self.engine, pass, &self.limits).run();
            let wider = Proofs::of(wider.map(|it| it.findings).map_err(Abort::from))?
                .ok_or(Restart::MergedNotices)?;
            let is_confirmed = doubtful.iter().all(|it| wider.proved.contains(it))
                && wider
                    .bounds
                    .iter()
                    .all(|it| Some(it) == in_flight::bound(&self.task.program, &findings).as_ref())
                && wider.cutoffs.is_subset(&findings.cutoffs);
            match wider.stop.limit() {
                Some(limit) if wider.suspected.is_empty() => {
                    findings.merge(Findings::stopped(doubtful, limit));
                }
                None if is_confirmed => {}
                _ => return Err(Restart::MergedNotices.into()),
            }
        }
        if findings.limit().is_some() {
            findings.finished = findings.finished.filter(|id| !doubtful.contains(id));
        }
        // Each of these is now confirmed, or unknown because of a limit or a cutoff.
        let undecided = &mut findings.undecided;
        undecided.retain(|_, it| *it != Undecided::MergedNotices);
        Ok(findings)
    }
}

/// Renumbers the gaps in the coverage of `wider` for `merged`, whose handlers lack the first lines.
fn translate(coverage: &mut Coverage, wider: &Program, merged: &Program) {
    for gap in &mut coverage.never {
        let length = |it: &Program| it.codes[usize::from(gap.code)].lines.len();
        let added = Pc::try_from(length(wider) - length(merged)).unwrap_or(Pc::MAX);
        gap.pc = gap.pc.saturating_sub(added);
    }
}
