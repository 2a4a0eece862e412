//! [`JobCheck`]: the result of one configuration of jobs, and whether it passes.
//!
//! A *job* is the user's description of some work as one line of steps. A `Harm` is a property of jobs, and `Harms` is a set of
//! them. The *assessment* has the verdicts, and a table with a row for each fault, whose first row has no fault. An *omission* is an
//! error in the jobs that prevents a pass. A `Conclusion` is ordered from good to bad, so `max` picks the worse result.

use std::sync::Arc;

use fencepost_job::JobModel;
use fencepost_job_line::{Harm, Harms, Job, Restatement, Revision};
use fencepost_loader::{ExpectedVerdict, Override, jobs};
use fencepost_search::Limit;
use fencepost_search::meter::Work;

use super::assess::{Assessment, JobRow, Violation};
use super::lost_lock::LostLock;
use super::plan::JobPlan;
use super::searcher::SearchWork;
use crate::verdict::status::{Conclusion, Status};

#[derive(Clone, Debug)]
pub struct JobCheck {
    pub plan: Arc<JobPlan>,
    pub assessment: Assessment,
    pub advice: JobAdvice,
    pub lock: Option<LostLock>,
    /// The first entry is the search for the verdicts.
    pub searches: Vec<SearchWork>,
}

/// The result for one property.
#[derive(Clone, Copy, Debug)]
pub struct JobVerdict<'a> {
    pub harm: Harm,
    /// The verdict on the property. A check of jobs never gives the verdict `Reached`.
    pub verdict: ExpectedVerdict,
    pub status: Status,
    pub violation: Option<&'a Violation>,
}

#[derive(Clone, Debug, Default)]
pub struct JobAdvice {
    /// Whether there was a search for a fix.
    pub was_sought: bool,
    /// The revised jobs, with which the check passes under the same options.
    pub fix: Option<Revision>,
    /// The verdicts and the table of the fix.
    pub with_fix: Assessment,
    /// If the fix adds an idempotency key, or if there is no fix: lines that pass because a call may be repeated or lost.
    pub without_key: Vec<Revision>,
    /// Whether a limit has ended the search for a fix.
    pub is_fix_cut_off: bool,
    /// The questions that end the most violations come first.
    pub questions: Vec<JobQuestion>,
}

/// A more precise way to write the user's job that removes some violation. The report asks whether it describes the real code.
#[derive(Clone, Debug)]
pub struct JobQuestion {
    pub restatement: Restatement,
    /// The violations that the restatement removes.
    pub ends: Harms,
    /// Whether no violation is left that would fail the check.
    pub passes: bool,
}

impl JobVerdict<'_> {
    /// Whether the property is violated, and that does not fail the check.
    pub fn is_tolerated(&self) -> bool {
        matches!(self.status, Status::Finding | Status::Note) && self.violation.is_some()
    }
}

impl JobCheck {
    /// The violated properties come first, in the order of their counterexamples.
    pub fn verdicts(&self) -> Vec<JobVerdict<'_>> {
        let violated = self
            .assessment
            .violations
            .iter()
            .map(|violation| violation.harm);
        let others = self.plan.properties - self.assessment.violated();
        violated
            .chain(others.iter())
            .map(|harm| self.verdict(harm))
            .collect()
    }

    fn verdict(&self, harm: Harm) -> JobVerdict<'_> {
        use ExpectedVerdict::*;
        let (plan, violation) = (&self.plan, self.assessment.violation(harm));
        let verdict = match violation {
            Some(_) => Violated,
            None if !self.assessment.proved.contains(harm) => Unknown,
            None if plan.jobs.design.bound().is_some() => ProvedWithinBounds,
            None => Proved,
        };
        let status = match (verdict, plan.expectation(harm)) {
            (Unknown, _) => Status::Unknown,
            (Proved, Some(expected)) if expected.verdict == ProvedWithinBounds => Status::Good,
            (_, Some(expected)) if expected.verdict != verdict => Status::Unexpected(expected),
            (Violated, None) if plan.required().contains(harm) => Status::Violated,
            (Violated, None) if plan.jobs.required.contains(harm) => Status::Finding,
            (Violated, None) => Status::Note,
            _ => Status::Good,
        };
        JobVerdict {
            harm,
            verdict,
            status,
            violation,
        }
    }

    /// Whether a violation of this property is accepted or not required.
    pub fn tolerates(&self, harm: Harm) -> bool {
        !self.plan.required().contains(harm)
    }

    /// The counterexamples that fail the check.
    pub fn failures(&self) -> Vec<&Violation> {
        let verdicts = self
            .verdicts()
            .into_iter()
            .filter(|verdict| verdict.status.is_failure());
        verdicts.filter_map(|verdict| verdict.violation).collect()
    }

    /// The accepted violations that need no fault. Each gets a warning.
    pub fn accepted_without_fault(&self) -> Harms {
        let without_fault = self.assessment.rows.first().map(JobRow::violated);
        without_fault.unwrap_or_default()
            & ((self.plan.accepted | self.plan.jobs.accepted) - self.plan.required())
    }

    pub fn warning_count(&self) -> usize {
        self.plan.lock_warnings().len() + self.accepted_without_fault().iter().count()
    }

    pub fn conclusion(&self) -> Conclusion {
        let is_denied = self.plan.denies_warnings && self.warning_count() > 0;
        let of_warnings = if is_denied {
            Conclusion::Fails
        } else {
            Conclusion::Holds
        };
        self.conclusion_without_warnings().max(of_warnings)
    }

    pub(super) fn conclusion_without_warnings(&self) -> Conclusion {
        let has_gap = self.plan.properties.is_empty() || !self.plan.jobs.omissions.is_empty();
        let best = if has_gap {
            Conclusion::Unknown
        } else {
            Conclusion::Holds
        };
        self.verdicts()
            .iter()
            .map(|verdict| verdict.status.conclusion())
            .fold(best, Ord::max)
    }

    /// Whether the check fails only because of its warnings.
    pub fn fails_by_warnings(&self) -> bool {
        self.conclusion() != self.conclusion_without_warnings()
    }

    /// The work of all searches.
    pub fn work(&self) -> Work {
        let of_part = |part: &SearchWork| Work {
            searches: part.searches as u64,
            states: part.states as u64,
            transitions: part.transitions as u64,
            comparisons: 0,
        };
        self.searches
            .iter()
            .map(of_part)
            .fold(Work::default(), |sum, work| sum + work)
    }

    pub fn was_interrupted(&self) -> bool {
        self.assessment.cut_off == Some(Limit::Interrupted)
    }

    /// The model in which every counterexample of the check is a path.
    pub fn model(&self) -> JobModel {
        let design = &self.plan.jobs.design;
        let sizes = self
            .assessment
            .violations
            .iter()
            .map(|violation| violation.execution.team.members.len());
        JobModel::new(&design.with_workers(sizes.fold(design.workers, usize::max)))
    }

    /// The options of a check of the fix.
    pub fn overrides_with_fix(&self) -> Option<Vec<Override>> {
        let lines = Vec::from_iter(self.advice.fix.as_ref()?.jobs.iter().map(Job::to_string));
        let others = self
            .plan
            .overrides
            .iter()
            .filter(|own| own.key() != jobs::JOBS);
        Some(
            [jobs::option(&lines)]
                .into_iter()
                .chain(others.cloned())
                .collect(),
        )
    }
}
