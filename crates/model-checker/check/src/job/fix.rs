//! The search for corrected lines. It tries each edit that can prevent a remaining violation, and continues from the
//! candidate with the fewest violations. Once a candidate passes, the search takes back every edit that is not needed.
//!
//! Every candidate is judged under all faults, even if the user has asked for fewer. Otherwise an edit could trade a violation
//! for another violation that only a crash shows.
//!
//! A *job* is the user's description of some work as one *line* of steps, and a *design* is a set of jobs with their faults and
//! workers. A *candidate* (`Revision`) is the jobs with some *edits*, such as adding an idempotency key. A `Harm` is a property of
//! jobs, and `Harms` is a set of them.

use std::collections::{HashSet, VecDeque};

use fencepost_job_line::{Design, Edit, Fault, Harm, Harms, Operation, Revision};
use indexmap::IndexSet;

use super::plan::JobPlan;
use super::result::{JobAdvice, JobCheck};
use super::searcher::{FOR_PART, Goal, Searcher};

/// The most edits in one candidate.
const MAX_EDITS: usize = 8;

/// The most candidates from one starting point.
const MAX_CANDIDATES: usize = 150;

/// The states in which a candidate that has failed is searched for its other violations, which rank it.
const FOR_RANKING: usize = 200;

struct Search<'a> {
    searcher: &'a mut Searcher,
    plan: &'a JobPlan,
    /// The user's design, with all faults.
    design: Design,
    /// The violations that a candidate must not have.
    forbidden: Harms,
    /// Whether the search is for lines without an idempotency key, whose calls may be lost.
    is_without_key: bool,
    /// Whether a limit has kept a candidate from being judged.
    is_stopped: bool,
}

pub(super) fn search(check: &JobCheck, searcher: &mut Searcher) -> JobAdvice {
    searcher.begin_part("the fix", FOR_PART);
    let (plan, own) = (&check.plan, &check.plan.jobs.design);
    let design = own.with_faults(&Fault::possible(&own.jobs));
    // Returns the violations to forbid: all except the `excused` violations that the user's design already has.
    // A violation that may stay must already be possible, so that no edit adds a violation.
    let all_but = |excused: Harms, searcher: &mut Searcher| {
        let is_denied =
            |harm| plan.denies_warnings && check.accepted_without_fault().contains(harm);
        let may_stay =
            |harm: &Harm| !is_denied(*harm) && searcher.has(&design, *harm) == Some(true);
        Harms::ALL - (excused & design.harms()).iter().filter(may_stay).collect()
    };
    let forbidden = all_but(plan.tolerated(), searcher);
    let mut search = Search {
        searcher,
        plan,
        design: design.clone(),
        forbidden,
        is_without_key: false,
        is_stopped: false,
    };
    let mut fix = search.fix();
    // If no edit can prevent the other violations, `--property` and `only-fault` excuse them.
    if fix.is_none() && (plan.asked_by_name || *own != design) {
        let unselected = (Harms::ALL - plan.properties) | check.assessment.proved;
        search.forbidden = all_but(plan.tolerated() | unselected, search.searcher);
        fix = search.fix();
    }
    let mut advice = JobAdvice {
        was_sought: true,
        is_fix_cut_off: fix.is_none() && search.is_stopped,
        fix,
        ..JobAdvice::default()
    };
    let needs_key = |fix: &Revision| fix.edits().contains(&Edit::AddKey);
    if advice.fix.as_ref().is_none_or(needs_key) && own.operations().any(Operation::is_call) {
        let repeating =
            (advice.fix.as_ref()).and_then(|fix| fix.replacing(Edit::AddKey, Edit::AllowRepeat));
        (advice.without_key).extend(repeating.filter(|own| search.trial(own) == Trial::Passes));
        search.is_without_key = true;
        advice.without_key.extend(search.fix());
    }
    if let Some(fix) = &advice.fix {
        searcher.begin_part("the verdicts with the fix", FOR_PART);
        let fixed = searcher.with_jobs(own, &fix.jobs);
        advice.with_fix = searcher.assess(&fixed, Harms::ALL, Harms::NONE);
    }
    advice
}

impl Searcher {
    /// Whether the design can violate this property. Returns `None` if a limit has stopped the search.
    fn has(&mut self, design: &Design, harm: Harm) -> Option<bool> {
        let violated = self.some_violations(design, Goal::any_of(harm.into(), 0))?;
        Some(!violated.is_empty())
    }
}

/// The result of checking one candidate.
#[derive(PartialEq)]
enum Trial {
    Passes,
    /// Further edits may prevent these violations.
    Violates(Harms),
    Rejected,
}

impl Search<'_> {
    /// An outbox is the last resort, because it adds a job.
    fn fix(&mut self) -> Option<Revision> {
        let own = Revision::unchanged(&self.design.jobs);
        let lossy = self.is_without_key.then(|| own.with(&[Edit::AllowLoss]));
        let own = lossy.flatten().unwrap_or(own);
        let fix = self.passing(own.clone()).or_else(|| {
            let outbox = own.with(&[Edit::Outbox, Edit::OutboxBeforeCall])?;
            self.passing(outbox)
        });
        fix.map(|fix| fix.minimised(|smaller| self.trial(smaller) == Trial::Passes))
    }

    fn may_use(&self, edit: Edit) -> bool {
        match edit {
            Edit::AddKey => !self.is_without_key,
            // The tokens of a real lock may not increase.
            Edit::AddToken => self.plan.named_lock.is_none(),
            _ => true,
        }
    }

    /// Runs a best-first search from `start`, and returns the first candidate that passes.
    fn passing(&mut self, start: Revision) -> Option<Revision> {
        let mut seen = HashSet::from([start.jobs.clone()]);
        // `next` has the candidates to try. `open` has the failed candidates, each after its violations. The failed candidate with
        // the lowest sum of violations and edits is extended first.
        let (mut next, mut open) = (VecDeque::from([start]), Vec::<(Harms, Revision)>::new());
        for _ in 0..MAX_CANDIDATES {
            while next.is_empty() {
                let rank =
                    |index: &usize| open[*index].0.iter().count() + open[*index].1.edits().len();
                let (harms, candidate) = open.remove((0..open.len()).min_by_key(rank)?);
                let edits = IndexSet::<_>::from_iter(harms.iter().flat_map(Edit::against));
                let edits = edits.into_iter().filter(|edit| self.may_use(**edit));
                next.extend(edits.filter_map(|edit| candidate.with(&[*edit])));
                next.retain(|candidate| seen.insert(candidate.jobs.clone()));
            }
            let candidate = next.pop_front().filter(|_| !self.is_stopped)?;
            match self.trial(&candidate) {
                Trial::Passes => return Some(candidate),
                Trial::Violates(harms) if candidate.edits().len() < MAX_EDITS => {
                    open.push((harms, candidate));
                }
                Trial::Violates(_) | Trial::Rejected => {}
            }
        }
        None
    }

    /// A candidate passes only if its check with the user's own options would exit with 0.
    fn trial(&mut self, candidate: &Revision) -> Trial {
        let (plan, design) = (
            self.plan,
            self.searcher.with_jobs(&self.design, &candidate.jobs),
        );
        // With fewer faults, the short search with one more worker reaches further.
        let with_own_faults = design.with_faults(&plan.jobs.design.faults);
        let goal = Goal {
            tries_more_workers: true,
            ..Goal::any_of(self.forbidden, FOR_RANKING)
        };
        for design in [&design, &with_own_faults] {
            match self.searcher.some_violations(design, goal) {
                Some(Harms::NONE) => {}
                Some(harms) => return Trial::Violates(harms),
                None => {
                    self.is_stopped = true;
                    return Trial::Rejected;
                }
            }
        }
        let lacks_property = plan.asked_by_name && !(plan.properties - design.harms()).is_empty();
        if lacks_property || design.omits_more_than(&self.design) || self.is_worse(&design) {
            Trial::Rejected
        } else {
            Trial::Passes
        }
    }

    /// Whether a violation that may stay could now follow a fault that did not cause it.
    fn is_worse(&mut self, design: &Design) -> bool {
        let harms = Harms::ALL - self.forbidden;
        design.rows().into_iter().any(|faults| {
            let [before, after] = [&self.design, design].map(|own| own.with_faults(&faults));
            harms.iter().any(|harm| {
                self.searcher.has(&after, harm) != Some(false)
                    && self.searcher.has(&before, harm) != Some(true)
            })
        })
    }
}
