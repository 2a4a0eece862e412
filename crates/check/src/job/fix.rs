//! The search for corrected lines. It tries each edit that bears on a violation that is left, and goes on from the
//! candidate with the fewest violations.
//!
//! Every candidate is judged under all faults, even if the user has asked for fewer. Otherwise an edit could trade a violation
//! for another violation that only a crash shows.

use std::collections::{HashSet, VecDeque};

use fencepost_job_line::{Design, Edit, Fault, Harm, Harms, Job};

use super::result::{JobAdvice, JobCheck, JobFix};
use super::searcher::{FOR_PART, Goal, Searcher};

const MAX_EDITS: usize = 8;

/// The most candidates in one search.
const MAX_CANDIDATES: usize = 150;

/// The states in which a candidate that has failed is searched for its other violations, which rank it.
const FOR_RANKING: usize = 200;

struct Search<'a> {
    searcher: &'a mut Searcher,
    /// The user's design, with all faults.
    design: Design,
    /// The violations that a candidate must not have.
    forbidden: Harms,
    /// The edits that are of no use to this user.
    excluded: Vec<Edit>,
    /// Whether a limit has kept a candidate from being judged.
    is_stopped: bool,
    /// The first such candidate that has an edit.
    unchecked: Option<Vec<Job>>,
}

pub(super) fn search(check: &JobCheck, searcher: &mut Searcher) -> JobAdvice {
    searcher.begin_part("the fix", FOR_PART);
    let (plan, own) = (&check.plan, &check.plan.jobs.design);
    let design = own.with_faults(&Fault::possible(&own.jobs));
    let failures = Harms::from_iter(check.failures().iter().map(|violation| violation.harm));
    // A violation that the user tolerates, or whose faults are turned off, may stay. But no edit may add a violation.
    let all_but = |tolerated: Harms, searcher: &mut Searcher| {
        let may_stay = |harm: &Harm| {
            let is_excused = tolerated.contains(*harm)
                || check.assessment.proved.contains(*harm) && *own != design;
            is_excused
                && design.harms().contains(*harm)
                && searcher.has(&design, *harm) == Some(true)
        };
        Harms::ALL - Harm::ALL.into_iter().filter(may_stay).collect()
    };
    let forbidden = all_but(plan.tolerated(), searcher);
    let mut search = Search {
        searcher,
        design: design.clone(),
        forbidden,
        // The tokens of a real lock may not increase.
        excluded: Vec::from_iter(plan.named_lock.as_ref().map(|_| Edit::AddToken)),
        is_stopped: false,
        unchecked: None,
    };
    let mut advice = JobAdvice {
        was_sought: true,
        ..JobAdvice::default()
    };
    advice.fix = search.whole_fix();
    // With `--property`, a fix ends the other violations too, unless no edit can.
    if advice.fix.is_none() && !search.is_stopped && plan.asked_by_name {
        search.forbidden = all_but(Harms::ALL - plan.properties, search.searcher);
        advice.fix = search.whole_fix();
    }
    if advice.fix.is_none() {
        (advice.unchecked, advice.is_fix_cut_off) = (search.unchecked.take(), search.is_stopped);
    }
    if advice.fix.is_none() && !search.is_stopped && failures.iter().count() > 1 {
        let mut partial = Vec::from_iter(failures.iter()).into_iter().rev();
        advice.fix = partial.find_map(|harm| {
            search
                .best_edits(search.unchanged(Some(harm)), false)
                .filter(|fix| !fix.edits.is_empty())
        });
    }
    if (advice.fix.as_ref())
        .is_some_and(|fix| fix.remaining.is_none() && fix.edits.contains(&Edit::AddKey))
    {
        search.excluded.push(Edit::AddKey);
        let choices = [Harm::LostWork, Harm::DuplicateEffect].into_iter();
        advice.without_key = choices
            .filter_map(|harm| search.best_edits(search.unchanged(Some(harm)), true))
            .collect();
    }
    if let Some(fix) = &advice.fix {
        searcher.begin_part("the verdicts with the fix", FOR_PART);
        let fixed = searcher.with_jobs(own, &fix.jobs);
        advice.with_fix = searcher.assess(&fixed, Harms::ALL, Harms::NONE);
    }
    advice
}

impl Searcher {
    /// `None` if a limit has stopped the search.
    fn has(&mut self, design: &Design, harm: Harm) -> Option<bool> {
        Some(
            !self
                .some_violations(design, Goal::any_of(harm.into(), 0))?
                .is_empty(),
        )
    }
}

impl Search<'_> {
    fn unchanged(&self, remaining: Option<Harm>) -> JobFix {
        JobFix {
            jobs: self.design.jobs.clone(),
            edits: Vec::new(),
            remaining,
        }
    }

    fn whole_fix(&mut self) -> Option<JobFix> {
        self.starts()
            .into_iter()
            .find_map(|start| self.best_edits(start, false))
    }

    /// Where a search begins, the best first. A step outside the lock is corrected even if other edits
    /// would hide it, and an outbox is the last resort, since it adds a job.
    fn starts(&mut self) -> Vec<JobFix> {
        let own = self.unchanged(None);
        let extensions = self.edited(&own, &[Edit::ExtendLock]);
        let outboxes = self.edited(&own, &[Edit::Outbox, Edit::OutboxBeforeCall]);
        let mut is_safe_without_fault = |jobs: &[Job]| {
            let design = self.searcher.with_jobs(&self.design, jobs).with_faults(&[]);
            self.searcher
                .some_violations(&design, Goal::any_of(self.forbidden, 0))
                == Some(Harms::NONE)
        };
        let is_needed = !extensions.is_empty() && !is_safe_without_fault(&own.jobs);
        let extended = extensions
            .into_iter()
            .find(|start| is_needed && is_safe_without_fault(&start.jobs));
        extended.into_iter().chain([own]).chain(outboxes).collect()
    }

    /// The `remaining` violation of `start` is allowed after a fault. Unless `may_trade`, only after a fault that causes it already.
    fn best_edits(&mut self, start: JobFix, may_trade: bool) -> Option<JobFix> {
        let remaining = start.remaining;
        let mut seen = HashSet::from([start.jobs.clone()]);
        let (mut next, mut open) = (VecDeque::from([start]), Vec::<(Harms, JobFix)>::new());
        for _ in 0..MAX_CANDIDATES {
            while next.is_empty() {
                let rank =
                    |index: &usize| open[*index].0.iter().count() + open[*index].1.edits.len();
                let (harms, candidate) = open.remove((0..open.len()).min_by_key(rank)?);
                next.extend(
                    harms
                        .iter()
                        .flat_map(|harm| self.edited(&candidate, Edit::against(harm))),
                );
                next.retain(|candidate| seen.insert(candidate.jobs.clone()));
            }
            let candidate = next.pop_front()?;
            let design = self.searcher.with_jobs(&self.design, &candidate.jobs);
            match self.violations(&design, remaining) {
                Some(Harms::NONE) if design.omits_more_than(&self.design) => {}
                Some(Harms::NONE) if may_trade || !self.is_worse(&design, remaining) => {
                    return Some(candidate);
                }
                Some(Harms::NONE) => {}
                Some(harms) if candidate.edits.len() < MAX_EDITS => open.push((harms, candidate)),
                Some(_) => {}
                None => {
                    if self.unchecked.is_none() && !candidate.edits.is_empty() {
                        self.unchecked = Some(candidate.jobs);
                    }
                    self.is_stopped = true;
                    return None;
                }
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
                remaining: candidate.remaining,
            }))
        };
        edits
            .iter()
            .filter(|edit| !self.excluded.contains(edit))
            .flat_map(results)
            .collect()
    }

    /// Some of the forbidden violations, or none after a proof. `None` if a limit has stopped the search.
    fn violations(&mut self, design: &Design, remaining: Option<Harm>) -> Option<Harms> {
        let remaining = Harms::from_iter(remaining);
        if !remaining.is_empty() {
            let without_fault = self
                .searcher
                .some_violations(&design.with_faults(&[]), Goal::any_of(self.forbidden, 0))?;
            if !without_fault.is_empty() {
                return Some(without_fault);
            }
        }
        self.searcher.some_violations(
            design,
            Goal {
                tries_more_workers: true,
                ..Goal::any_of(self.forbidden - remaining, FOR_RANKING)
            },
        )
    }

    /// Whether a violation that may stay could now follow a fault that did not cause it.
    fn is_worse(&mut self, design: &Design, remaining: Option<Harm>) -> bool {
        let harms = (Harms::ALL - self.forbidden) | Harms::from_iter(remaining);
        design.rows().into_iter().any(|faults| {
            let [before, after] = [&self.design, design].map(|own| own.with_faults(&faults));
            harms.iter().any(|harm| {
                self.searcher.has(&after, harm) != Some(false)
                    && self.searcher.has(&before, harm) != Some(true)
            })
        })
    }
}
