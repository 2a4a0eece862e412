//! The search for corrected lines: it tries each edit that bears on the first harm that is left, and goes on from the
//! candidate that has got past the most harms.
//!
//! Every candidate is judged under all faults, even if the user has asked for fewer. Otherwise an edit could trade a harm for
//! one that only a crash shows.

use std::cmp::Reverse;
use std::collections::{HashSet, VecDeque};

use fencepost_job::{Design, Edit, Fault, Harm, Job};
use fencepost_semantics::property::PropertyId;

use crate::table::job::answer::{JobAnswer, JobFix};
use crate::table::job::assessor::Assessor;

const MAX_EDITS: usize = 8;

/// Those of one search.
const MAX_CANDIDATES: usize = 200;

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

pub(super) fn search(answer: &mut JobAnswer, own: &Design, assessor: &mut Assessor<'_>) {
    let (design, check) = (own.with_faults(&Fault::possible(&own.jobs)), assessor.check);
    // A proof for many workers could use up the limit before any edit is tried.
    let usual = design.with_workers(design.workers.min(Design::usual_workers(&design.jobs)));
    let failures = Vec::from_iter(check.rows().filter(|row| row.status.is_failure()));
    let is_present = |harm: &Harm| {
        failures.iter().any(|row| row.name() == harm.name())
            || assessor.has(&usual, *harm) == Some(true)
    };
    let (mut present, absent): (Vec<_>, Vec<_>) = Harm::ALL.into_iter().partition(is_present);
    // A harm that the user tolerates, or whose faults are turned off, may stay. But no edit may add one.
    present.retain(|harm| {
        check.plan.requires(PropertyId::Named(harm.name()))
            && assessor.has(own, *harm) != Some(false)
    });
    // Few edits bear on the cache and most fail, so the search learns that before it tries the others.
    let mut forbidden = [&present[..], &absent].concat();
    forbidden[..present.len()].sort_by_key(|harm| *harm != Harm::StaleCache);
    let mut search = Search {
        assessor,
        design,
        forbidden,
        // The tokens of a real lock may not increase.
        excluded: Vec::from_iter(check.plan.named_lock.as_ref().map(|_| Edit::AddToken)),
        is_stopped: false,
        unchecked: None,
    };
    answer.fix = search.first_fix(None);
    if answer.fix.is_none() {
        answer.unchecked = search.unchecked.take();
        answer.is_fix_cut_off = search.is_stopped;
    }
    if answer.fix.is_none() && !search.is_stopped {
        let mut partial = present.iter().rev().filter_map(|harm| match harm {
            // It has ended the search for a whole fix before any other edit was tried.
            Harm::StaleCache => search.first_fix(Some(*harm)),
            _ => search.best_edits(search.unchanged(Some(*harm)), false),
        });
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

    fn first_fix(&mut self, remaining: Option<Harm>) -> Option<JobFix> {
        let starts = self.starts(remaining);
        starts
            .into_iter()
            .find_map(|start| self.best_edits(start, false))
    }

    /// Where a search begins, the best first. A step outside the lock is mended even if other edits
    /// would hide it, and an outbox is the last resort, since it adds a job.
    fn starts(&mut self, remaining: Option<Harm>) -> Vec<JobFix> {
        let own = self.unchanged(remaining);
        let extensions = self.edited(&own, &[Edit::ExtendLock]);
        let outboxes = self.edited(&own, &[Edit::Outbox, Edit::OutboxBeforeCall]);
        let mut faultless_harms = |jobs: &[Job]| {
            let design = self.design.with_jobs(jobs).with_faults(&[]);
            let may_have = |harm: &&Harm| self.assessor.has(&design, **harm) != Some(false);
            self.forbidden.iter().filter(may_have).count()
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
            let design = self.design.with_jobs(&candidate.jobs);
            match self.judge(&design, remaining) {
                Judgement::Safe if design.omits_more_than(&self.design) => {}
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
        // Most candidates have a harm with two workers, which takes a fraction of the states that a proof for more does.
        for workers in [2, design.workers] {
            let design = design.with_workers(workers);
            let faultless = design.with_faults(&[]);
            for &harm in &self.forbidden {
                let design = if remaining == Some(harm) {
                    &faultless
                } else {
                    &design
                };
                match self.assessor.has(design, harm) {
                    Some(false) => {}
                    Some(true) => return Judgement::Harmful(harm),
                    None => return Judgement::Undecided,
                }
            }
        }
        Judgement::Safe
    }

    /// Whether a harm that may stay could now follow a fault that did not cause it.
    fn is_worse(&mut self, design: &Design, remaining: Option<Harm>) -> bool {
        let may_stay = |harm: &Harm| remaining == Some(*harm) || !self.forbidden.contains(harm);
        let harms = Vec::from_iter(Harm::ALL.into_iter().filter(may_stay));
        let mut rows = design.rows().into_iter().chain([design.faults.clone()]);
        rows.any(|faults| {
            let [before, after] = [&self.design, design].map(|own| own.with_faults(&faults));
            harms.iter().any(|harm| {
                self.assessor.has(&before, *harm) != Some(true)
                    && self.assessor.has(&after, *harm) != Some(false)
            })
        })
    }
}
