//! Builds the [`Assessment`] of a check of jobs: the verdicts under all faults together, and a table of what each fault does alone.
//!
//! A *job* is a list of steps, such as `lock; call mail; unlock`. A *design* is the jobs with their number of workers and their faults.
//! A *harm* is a property of jobs that can be violated. A *row* is the result under one fault, or a few faults. The *wanted* properties
//! are the properties to check, and a violation of a *decisive* property fails the check. A result *relies on the next run* if it is
//! safe only because a later scheduled run makes up for a failed run.

use std::collections::BTreeSet;
use std::sync::Arc;

use fencepost_job::{Execution, Findings};
use fencepost_job_line::{Design, Fault, Harm, Harms, Operation};
use fencepost_job_story::Story;
use fencepost_search::Limit;

use super::searcher::{FOR_PART, Goal, Searcher};

/// After a decisive violation, the search for the verdicts looks for other violations in this many further states, for each number of
/// workers.
const AFTER_FAILURE: usize = 20_000;
/// The same limit as `AFTER_FAILURE`, for the search of one row.
const AFTER_FAILURE_IN_ROW: usize = 8_000;

#[derive(Clone, Debug, Default)]
pub struct Assessment {
    /// One counterexample for each violated property. The counterexamples with the fewest faults come first, and among them the worst.
    pub violations: Vec<Violation>,
    /// The properties that cannot be violated.
    pub proved: Harms,
    /// The largest number of workers for which every state was visited.
    pub covered_workers: usize,
    /// The limit that has left a property undecided. There is none if the search has ended because the check has failed.
    pub cut_off: Option<Limit>,
    pub relies_on_next_run: bool,
    /// The rows of [`Design::rows`], and then all faults together if there are several.
    pub rows: Vec<JobRow>,
}

#[derive(Clone, Debug)]
pub struct Violation {
    pub harm: Harm,
    /// The counterexample, which continues until all workers have ended.
    pub execution: Arc<Execution>,
}

#[derive(Clone, Debug)]
pub struct JobRow {
    pub faults: Vec<Fault>,
    /// Each counterexample needs only these faults.
    pub violations: Vec<Violation>,
    /// Whether a limit has left some other property open.
    pub is_undecided: bool,
    pub relies_on_next_run: bool,
    /// Whether the row is safe even if locks are lost as well.
    pub tolerates_lost_lock: bool,
}

impl Violation {
    fn needs_only(&self, faults: &[Fault]) -> bool {
        let own = self.execution.faults();
        own.iter().all(|fault| faults.contains(fault))
    }
}

impl Assessment {
    pub fn violation(&self, harm: Harm) -> Option<&Violation> {
        self.violations
            .iter()
            .find(|violation| violation.harm == harm)
    }

    pub fn violated(&self) -> Harms {
        self.violations
            .iter()
            .map(|violation| violation.harm)
            .collect()
    }

    /// Orders the counterexamples without counting a lost lock as a fault. If a lock can be lost although nothing fails, that is more
    /// likely than any real fault.
    pub(super) fn put_lost_lock_first(&mut self) {
        let of_rows = self.rows.iter().flat_map(|row| &row.violations);
        let all = self.violations.iter().chain(of_rows).cloned().collect();
        self.violations = first_of_each(all, Some(Fault::LostLock));
    }
}

impl JobRow {
    pub fn is_safe(&self) -> bool {
        self.violations.is_empty() && !self.is_undecided
    }

    /// Whether this is the row for a lost lock. If the job handles messages, that row has a redelivery too.
    pub fn is_of_lost_lock(&self) -> bool {
        matches!(
            self.faults[..],
            [Fault::LostLock] | [Fault::LostLock, Fault::Redelivery]
        )
    }

    pub fn violated(&self) -> Harms {
        self.violations
            .iter()
            .map(|violation| violation.harm)
            .collect()
    }
}

/// Replays each path with full symbolic values, which must confirm its violation.
fn confirmed(design: &Design, findings: &Findings) -> Vec<Violation> {
    let confirm = |(&harm, (_, path)): (&Harm, &(usize, fencepost_job::Path))| {
        let mut execution = path.replay();
        assert!(
            execution.violations().contains(harm),
            "the replay of `{}` does not confirm the counterexample to {}",
            design.line(),
            harm.name()
        );
        execution.finish();
        Violation {
            harm,
            execution: Arc::new(execution),
        }
    };
    findings.paths.iter().map(confirm).collect()
}

/// For each property, returns the best counterexample that needs only these faults.
fn best(all: &[Violation], faults: &[Fault]) -> Vec<Violation> {
    let possible = all.iter().filter(|violation| violation.needs_only(faults));
    first_of_each(possible.cloned().collect(), None)
}

/// Sorts the counterexamples, and keeps the first for each property. The fault `uncounted` is not included in their numbers of faults.
fn first_of_each(mut best: Vec<Violation>, uncounted: Option<Fault>) -> Vec<Violation> {
    // For one property, a lost lock comes before any other fault, because it is what users of a lock expect least.
    best.sort_by_cached_key(|Violation { harm, execution }| {
        let faults = execution.faults();
        let counted = faults
            .iter()
            .filter(|fault| Some(**fault) != uncounted)
            .count();
        let severity = Story::of(execution, *harm).map(|story| story.finding.severity);
        let needs_fault = !faults.is_empty();
        (
            (needs_fault, counted, severity, *harm),
            faults.len(),
            faults,
            execution.team.members.len(),
        )
    });
    let mut seen = Harms::NONE;
    best.retain(|violation| {
        let is_first = !seen.contains(violation.harm);
        seen |= violation.harm.into();
        is_first
    });
    best
}

impl Searcher {
    /// An assessment without rows. After a violation of a `decisive` property, the others get only a short search.
    pub(super) fn verdicts(
        &mut self,
        design: &Design,
        wanted: Harms,
        decisive: Harms,
    ) -> Assessment {
        let found = self.search(design, Goal::of_report(wanted, decisive, AFTER_FAILURE));
        let (open, covered_workers) = (
            wanted - found.findings.violated(),
            found.findings.covered_workers,
        );
        let is_complete = covered_workers >= design.workers;
        Assessment {
            violations: best(&confirmed(design, &found.findings), &design.faults),
            proved: if is_complete { open } else { Harms::NONE },
            covered_workers,
            cut_off: found.limit.filter(|_| !is_complete && !open.is_empty()),
            relies_on_next_run: found.findings.relies_on_next_run,
            rows: Vec::new(),
        }
    }

    /// The verdicts and the table. The small search of a row can find a counterexample that the verdicts have missed.
    pub(super) fn assess(&mut self, design: &Design, wanted: Harms, decisive: Harms) -> Assessment {
        let mut assessment = self.verdicts(design, wanted, decisive);
        self.begin_part("the table of faults", FOR_PART);
        // More faults only add executions, so a row can violate only what all faults together can violate.
        let possible = wanted - assessment.proved;
        let has_passed =
            (assessment.violated() & decisive).is_empty() && assessment.cut_off.is_none();
        let sought = if has_passed { possible } else { wanted };
        let (mut all, mut rows) = (assessment.violations.clone(), Vec::new());
        for faults in design.rows() {
            let mut is_complete = sought.is_empty();
            let mut relies_on_next_run = assessment.relies_on_next_run;
            if !is_complete {
                let of_row = design.with_faults(&faults);
                let decisive = if has_passed { Harms::NONE } else { decisive };
                let findings = self
                    .search(
                        &of_row,
                        Goal::of_report(sought, decisive, AFTER_FAILURE_IN_ROW),
                    )
                    .findings;
                all.extend(confirmed(design, &findings));
                is_complete = findings.covered_workers >= design.workers;
                relies_on_next_run = findings.relies_on_next_run;
            }
            // `is_complete` says whether the row's own search has covered every state. The row of all faults together has no search of
            // its own, so its flag is `false`.
            rows.push((faults, is_complete, relies_on_next_run));
        }
        let together = (design.faults.clone(), false, assessment.relies_on_next_run);
        rows.extend((design.faults.len() > 1).then_some(together));
        assessment.violations = best(&all, &design.faults);
        assessment.proved = assessment.proved - assessment.violated();
        let row = |(faults, is_complete, relies_on_next_run): (Vec<Fault>, bool, bool)| {
            let mut row = JobRow {
                violations: best(&all, &faults),
                faults,
                is_undecided: false,
                relies_on_next_run,
                tolerates_lost_lock: false,
            };
            row.violations.sort_by_key(|violation| violation.harm);
            row.is_undecided = !is_complete && !(possible - row.violated()).is_empty();
            row
        };
        assessment.rows = rows.into_iter().map(row).collect();
        for index in 0..assessment.rows.len() {
            let row = &assessment.rows[index];
            assessment.rows[index].tolerates_lost_lock = row.is_safe()
                && self.is_safe_with_lost_lock(
                    &design.with_faults(&row.faults),
                    wanted,
                    &assessment,
                );
        }
        assessment
    }

    /// Whether the design stays safe if locks can also be lost. It searches only if the table does not have the answer, and if the jobs
    /// have a lock that could be left out.
    fn is_safe_with_lost_lock(
        &mut self,
        design: &Design,
        wanted: Harms,
        known: &Assessment,
    ) -> bool {
        let faults = BTreeSet::from_iter(design.faults.iter().copied().chain([Fault::LostLock]));
        let faults = Vec::from_iter(faults);
        let covers =
            |row: &JobRow| row.is_safe() && faults.iter().all(|own| row.faults.contains(own));
        let is_refuted = |row: &JobRow| row.violations.iter().any(|own| own.needs_only(&faults));
        let is_plain_lock = |own: &Operation| own.locked_key().is_some() && !own.is_advisory_lock();
        if known.rows.iter().any(covers) {
            return true;
        }
        if known.rows.iter().any(is_refuted) || !design.operations().any(is_plain_lock) {
            return false;
        }
        let goal = Goal::of_report(wanted, wanted, 0);
        let findings = self.search(&design.with_faults(&faults), goal).findings;
        findings.paths.is_empty()
            && findings.covered_workers >= design.workers
            && !findings.relies_on_next_run
    }
}
