//! The search for corrected lines: it tries each edit that bears on the first harm that is left, and goes on from the
//! candidate that has got past the most harms.
//!
//! Every candidate is judged under all faults, even if the user has asked for fewer. Otherwise an edit could trade a harm for
//! one that only a crash shows.

use std::cmp::Reverse;
use std::collections::{HashSet, VecDeque};

use fencepost_job::{Design, Edit, Fault, Harm, Job};
use fencepost_semantics::property::PropertyId;

use crate::table::job::answer::{Finding, JobAnswer, JobFix};
use crate::table::job::assessor::Assessor;
use crate::verdict::result::CheckResult;

const MAX_EDITS: usize = 4;

/// A job with more steps takes longer to search than to load, if it is retried.
const LARGE_JOB: usize = 6;

/// Those of one search.
const MAX_CANDIDATES: usize = 20;

struct Search<'a, 'b> {
    assessor: &'a mut Assessor<'b>,
    /// The user's, with all faults.
    design: Design,
    /// The harms that a candidate must not have. Those of the user's design come first.
    forbidden: Vec<Harm>,
    /// The edits that are of no use to this user.
    excluded: Vec<Edit>,
    /// Whether a limit has kept a candidate from being judged.
    is_stopped: bool,
    /// The first such candidate that has an edit.
    unchecked: Option<Vec<Job>>,
}

enum Judgement {
    Safe,
    Harmful(Harm),
    Undecided,
}

pub(super) fn search(
    answer: &mut JobAnswer,
    check: &CheckResult,
    own: &Design,
    assessor: &mut Assessor<'_>,
) {
    let design = Design {
        faults: Fault::possible(&own.jobs),
        ..own.clone()
    };
    let is_present = |harm: &Harm| matches!(assessor.assess(&design, *harm), Finding::Present(_));
    let (mut present, absent): (Vec<_>, Vec<_>) = Harm::ALL.into_iter().partition(is_present);
    // A harm that the user tolerates, or whose faults are turned off, may stay. But no edit may add one.
    present.retain(|harm| {
        check.plan.requires(PropertyId::Named(harm.name()))
            && !matches!(assessor.assess(own, *harm), Finding::Absent)
    });
    let mut search = Search {
        assessor,
        design,
        forbidden: [&present[..], &absent].concat(),
        // The tokens of a real lock may not increase.
        excluded: Vec::from_iter(check.plan.named_lock.as_ref().map(|_| Edit::AddToken)),
        is_stopped: false,
        unchecked: None,
    };
    let starts = search.starts(&present);
    answer.fix = starts
        .into_iter()
        .find_map(|start| search.best_edits(start, false));
    if answer.fix.is_none() {
        answer.unchecked = search.unchecked.take();
    }
    if answer.fix.is_none() && !search.is_stopped {
        let mut partial = (present.iter().rev())
            .filter_map(|harm| search.best_edits(search.unchanged(Some(*harm)), false));
        answer.fix = partial.find(|fix| !fix.edits.is_empty());
    }
    if (answer.fix.as_ref())
        .is_some_and(|fix| fix.remaining.is_none() && fix.edits.contains(&Edit::AddKey))
    {
        search.excluded.push(Edit::AddKey);
        let choices = [Harm::LostWork, Harm::DuplicateEffect];
        answer.without_key = choices
            .into_iter()
            .filter_map(|harm| search.best_edits(search.unchanged(Some(harm)), true))
            .collect();
    }
}

impl Search<'_, '_> {
    fn unchanged(&self, remaining: Option<Harm>) -> JobFix {
        JobFix {
            jobs: self.design.jobs.clone(),
            edits: Vec::new(),
            remaining,
            rows: Vec::new(),
        }
    }

    /// Where the search for a whole fix begins, the best first. A step outside the lock is mended even if other edits
    /// would hide it, and an outbox is the last resort, since it adds a job.
    fn starts(&mut self, present: &[Harm]) -> Vec<JobFix> {
        let own = self.unchanged(None);
        let extensions = self.edited(&own, &[Edit::ExtendLock]);
        let mut outboxes = self.edited(&own, &[Edit::Outbox, Edit::OutboxBeforeCall]);
        outboxes.retain(|_| !present.contains(&Harm::StaleCache));
        let mut faultless_harms = |jobs: &[Job]| {
            let design = Design {
                jobs: jobs.to_vec(),
                faults: Vec::new(),
                ..self.design.clone()
            };
            let findings = self
                .forbidden
                .iter()
                .map(|harm| self.assessor.assess(&design, *harm));
            findings
                .filter(|finding| !matches!(finding, Finding::Absent))
                .count()
        };
        let before = faultless_harms(&own.jobs);
        let extended = extensions
            .into_iter()
            .find(|start| before > 0 && faultless_harms(&start.jobs) == 0);
        extended.into_iter().chain([own]).chain(outboxes).collect()
    }

    /// The `remaining` harm of `start` is allowed after a fault. Unless `may_trade`, only after one that causes it already.
    fn best_edits(&mut self, start: JobFix, may_trade: bool) -> Option<JobFix> {
        let remaining = start.remaining;
        let mut seen = HashSet::from([start.jobs.clone()]);
        let (mut next, mut open) = (VecDeque::from([start]), Vec::<(Harm, JobFix)>::new());
        for _ in 0..MAX_CANDIDATES {
            while next.is_empty() {
                let solved = |harm: &Harm| self.forbidden.iter().position(|other| other == harm);
                let best = (0..open.len()).min_by_key(|index| {
                    let (harm, candidate) = &open[*index];
                    (Reverse(solved(harm)), candidate.edits.len())
                })?;
                let (harm, candidate) = open.remove(best);
                next.extend(self.edited(&candidate, Edit::against(harm)));
                next.retain(|candidate| seen.insert(candidate.jobs.clone()));
            }
            let candidate = next.pop_front()?;
            let design = Design {
                jobs: candidate.jobs.clone(),
                ..self.design.clone()
            };
            match self.judge(&design, remaining) {
                Judgement::Safe if may_trade || !self.is_worse(&design, remaining) => {
                    return Some(candidate);
                }
                Judgement::Harmful(harm) if candidate.edits.len() < MAX_EDITS => {
                    open.push((harm, candidate));
                }
                Judgement::Undecided => {
                    if self.unchecked.is_none() && !candidate.edits.is_empty() {
                        self.unchecked = Some(candidate.jobs);
                    }
                    self.is_stopped = true;
                    return None;
                }
                _ => {}
            }
        }
        None
    }

    /// The results of one more of these edits.
    fn edited(&self, candidate: &JobFix, edits: &[Edit]) -> Vec<JobFix> {
        let results = |edit: &Edit| {
            let all = edit.apply(&candidate.jobs).into_iter();
            Vec::from_iter(all.map(|jobs| JobFix {
                jobs,
                edits: [&candidate.edits[..], &[*edit]].concat(),
                ..candidate.clone()
            }))
        };
        edits
            .iter()
            .filter(|edit| !self.excluded.contains(edit))
            .flat_map(results)
            .collect()
    }

    fn judge(&mut self, design: &Design, remaining: Option<Harm>) -> Judgement {
        // Most candidates have a harm that one crash shows, in a fraction of the states that the proof for another takes.
        let is_large = design
            .jobs
            .iter()
            .any(|job| job.trigger.retries() && job.steps.len() > LARGE_JOB);
        let first = is_large.then_some(&[Fault::LostLock, Fault::Crash][..]);
        for faults in first.into_iter().chain([&design.faults[..]]) {
            for &harm in &self.forbidden {
                let mut design = design.clone();
                design
                    .faults
                    .retain(|fault| faults.contains(fault) && remaining != Some(harm));
                match self.assessor.assess(&design, harm) {
                    Finding::Absent => {}
                    Finding::Present(_) => return Judgement::Harmful(harm),
                    Finding::Undecided => return Judgement::Undecided,
                }
            }
        }
        Judgement::Safe
    }

    /// Whether a harm that may stay could now follow a fault that did not cause it.
    fn is_worse(&mut self, design: &Design, remaining: Option<Harm>) -> bool {
        let may_stay = |harm: &Harm| remaining == Some(*harm) || !self.forbidden.contains(harm);
        let harms = Vec::from_iter(Harm::ALL.into_iter().filter(may_stay));
        let before = self.assessor.table(&self.design, &harms);
        let after = self.assessor.table(design, &harms);
        before.iter().zip(&after).any(|(before, after)| {
            after.is_undecided
                || after
                    .violations
                    .iter()
                    .any(|violation| !before.has(violation.name()))
        })
    }
}
