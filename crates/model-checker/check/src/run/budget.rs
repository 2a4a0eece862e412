//! A [`Budget`] runs the searches of several checks under the user's shared limits on time and states.
//!
//! A check consists of *queries*, and each query is answered by one search. A search's *allowance* is the time that it may use: all the
//! time that is left, except a *reserve* for each search that is still to come. The reserve is half of an equal share. A search that
//! has run out of time starts again if the other searches leave it more than twice the time that it had.

mod concurrent;

use std::sync::Arc;
use std::time::Duration;

use fencepost_search::{Limit, Limits, Stop};
use web_time::Instant;

use crate::plan::check_plan::CheckPlan;
use crate::run::notice::{Notify, observer};
use crate::run::search::{Query, Search};
use crate::verdict::searched::{Answer, Searched};

pub(crate) use concurrent::on_threads;

/// What is left of the limits of a command.
#[derive(Debug)]
pub struct Budget {
    limits: Limits,
    /// Whether the limit on states covers all searches together, instead of each search alone.
    sums_states: bool,
    /// Whether a search that has run out of time may start again.
    may_repeat: bool,
    /// Whether the engine may use reductions.
    pub(crate) has_reductions: bool,
    /// The number of searches that have not begun.
    waiting: u32,
    /// The time that is kept for each waiting search.
    reserve: Duration,
    /// The callback that is told of violations while the searches run.
    pub(crate) notify: Option<Notify>,
    /// The clock, which tests replace.
    now: fn() -> Instant,
}

/// One query of a check, and its answer once it has been searched.
struct Slot {
    query: Query,
    /// The answer, with the time that its search was allowed.
    answer: Option<(Answer, Duration)>,
}

impl Budget {
    /// The timeout starts now, unless it is running. The limit on states covers all searches together.
    #[must_use]
    pub fn new(limits: &Limits) -> Budget {
        Budget {
            limits: limits.begun(),
            sums_states: true,
            may_repeat: true,
            has_reductions: true,
            waiting: 0,
            reserve: Duration::ZERO,
            notify: None,
            now: Instant::now,
        }
    }

    /// Applies the limit on states to each search alone.
    pub(crate) fn with_states_per_search(mut self) -> Budget {
        self.sums_states = false;
        self
    }

    /// Turns off repeated searches, because the processes of a cluster would not agree on when to repeat a search.
    #[must_use]
    pub fn without_repeats(mut self) -> Budget {
        self.may_repeat = false;
        self
    }

    /// Reserves time for the searches of these plans, which one or more calls of [`Budget::run`] will run.
    pub fn reserve_for(&mut self, plans: &[Arc<CheckPlan>]) {
        self.waiting = search_count(plans);
        self.reserve = self.time_left() / 2 / self.waiting.max(1);
    }

    /// Whether searches that have not begun share a limit with any other search.
    pub(crate) fn is_reserved(&self) -> bool {
        self.waiting > 0 && (self.limits.time.is_some() || self.limits.states.is_some())
    }

    /// Gives up the reserve for this many searches.
    pub(crate) fn release(&mut self, searches: u32) {
        self.waiting = self.waiting.saturating_sub(searches);
    }

    /// Returns a new budget with half of the time that is left, and without any reserve.
    pub(crate) fn half(&self) -> Budget {
        Budget::new(&self.limits_for(self.time_left() / 2, None))
    }

    pub(crate) fn limits(&self) -> &Limits {
        &self.limits
    }

    pub(crate) fn limits_time(&self) -> bool {
        self.limits.time.is_some()
    }

    /// The limit of the user's that has been reached, or the interruption.
    pub(crate) fn end(&self) -> Option<Limit> {
        (self.limits.is_over((self.now)())).or(self.limits.too_many(0))
    }

    pub(crate) fn limits_states(&self) -> bool {
        self.limits.states.is_some()
    }

    pub(crate) fn spent_states(&self) -> usize {
        self.limits.spent.states
    }

    /// Reserves time for further plans, and has `run` check them. Their states count from `spent`,
    /// and not against later searches.
    pub(crate) fn with_further<T>(
        &mut self,
        plans: &[Arc<CheckPlan>],
        spent: usize,
        run: impl FnOnce(&mut Budget) -> T,
    ) -> T {
        self.waiting = self.waiting.saturating_add(search_count(plans));
        let spent = std::mem::replace(&mut self.limits.spent.states, spent);
        let result = run(self);
        self.limits.spent.states = spent;
        result
    }

    /// The unanswered queries of each plan.
    fn slots(&self, plans: &[Arc<CheckPlan>]) -> Vec<Vec<Slot>> {
        let of_plan = |plan: &Arc<CheckPlan>| {
            let slot = |mut query: Query| {
                query.hints.observer = self.notify.map(|notify| observer(plan, &query, notify));
                Slot {
                    query,
                    answer: None,
                }
            };
            plan.queries().into_iter().map(slot).collect()
        };
        plans.iter().map(of_plan).collect()
    }

    /// Answers the queries of the plans, one at a time.
    pub(crate) fn answer_in_turn<E>(
        &mut self,
        plans: &[Arc<CheckPlan>],
        search: impl FnMut(&Query, &Limits) -> Result<Answer, E>,
    ) -> Result<Vec<Searched>, E> {
        self.complete(plans, self.slots(plans), search)
    }

    /// Answers the queries that have no answer yet, one at a time, and concludes each check.
    fn complete<E>(
        &mut self,
        plans: &[Arc<CheckPlan>],
        mut checks: Vec<Vec<Slot>>,
        mut search: impl FnMut(&Query, &Limits) -> Result<Answer, E>,
    ) -> Result<Vec<Searched>, E> {
        self.answer(&mut checks, &mut search)?;
        let checks = plans.iter().zip(checks);
        Ok(checks.map(|(plan, slots)| result(plan, slots)).collect())
    }

    /// Answers the queries of each check, up to its first model error.
    fn answer<E>(
        &mut self,
        checks: &mut [Vec<Slot>],
        search: &mut impl FnMut(&Query, &Limits) -> Result<Answer, E>,
    ) -> Result<(), E> {
        for slots in checks.iter_mut() {
            let mut has_error = false;
            for index in 0..slots.len() {
                follow_first(slots, index);
                let slot = &mut slots[index];
                if slot.answer.is_none() {
                    self.waiting = self.waiting.saturating_sub(1);
                    if !has_error {
                        self.attempt(slot, self.allowance(0), search)?;
                    }
                }
                has_error |= slot.has_error();
            }
        }
        while self.may_repeat && self.repeat_stopped(checks, search)? {}
        Ok(())
    }

    /// Repeats each search that has run out of time, if it can now get enough more time. Returns whether a search was repeated.
    fn repeat_stopped<E>(
        &mut self,
        checks: &mut [Vec<Slot>],
        search: &mut impl FnMut(&Query, &Limits) -> Result<Answer, E>,
    ) -> Result<bool, E> {
        let valid = checks
            .iter_mut()
            .filter(|it| !it.iter().any(Slot::has_error));
        let stopped = valid
            .flatten()
            .filter_map(|it| Some((it.timed_out_after()?, it)));
        let mut stopped: Vec<_> = stopped.collect();
        let mut has_repeated = false;
        stopped.reverse();
        while let Some((had, slot)) = stopped.pop() {
            let allowance = self.allowance(u32::try_from(stopped.len()).unwrap_or(u32::MAX));
            if allowance > 2 * had.max(self.reserve) {
                self.attempt(slot, allowance, search)?;
                has_repeated = true;
            }
        }
        Ok(has_repeated)
    }

    fn attempt<E>(
        &mut self,
        slot: &mut Slot,
        allowance: Duration,
        search: &mut impl FnMut(&Query, &Limits) -> Result<Answer, E>,
    ) -> Result<(), E> {
        let answer = self.search_within(&slot.query, allowance, None, search)?;
        // With bad luck, the longer search is stopped before it finds the counterexamples of the shorter search. Keep the old answer
        // then.
        let kept = match (slot.answer.take(), answer) {
            (Some((Ok(old), _)), Ok(new)) if lacks_a_violation(&new, &old) => Ok(old),
            (_, new) => new,
        };
        slot.answer = Some((kept, allowance));
        Ok(())
    }

    pub(crate) fn search_within<E>(
        &mut self,
        query: &Query,
        allowance: Duration,
        most_states: Option<usize>,
        search: &mut impl FnMut(&Query, &Limits) -> Result<Answer, E>,
    ) -> Result<Answer, E> {
        let answer = search(query, &self.limits_for(allowance, most_states))?;
        Ok(self.charge(answer))
    }

    /// `most_states` applies if the user has limited neither the time nor the states.
    fn limits_for(&self, allowance: Duration, most_states: Option<usize>) -> Limits {
        let mut limits = self.limits.clone();
        if limits.time.is_some() {
            (limits.time, limits.spent.since) = (Some(allowance), Some((self.now)()));
        } else if limits.states.is_none() {
            (limits.states, limits.spent.states) = (most_states, 0);
        }
        limits
    }

    /// Counts the states of a search, and makes it report the user's timeout instead of its allowance.
    fn charge(&mut self, mut answer: Answer) -> Answer {
        if let Ok(Search { found, .. }) = &mut answer {
            if let (Stop::Limit(Limit::Time(reported)), Some(timeout)) =
                (&mut found.stop, self.limits.time)
            {
                *reported = timeout;
            }
            if self.sums_states {
                self.limits.spent.states += found.statistics.states;
            }
        }
        answer
    }

    fn time_left(&self) -> Duration {
        let spent = self.limits.spent.since.map(|it| (self.now)() - it);
        let timeout = self.limits.time.unwrap_or_default();
        timeout.saturating_sub(spent.unwrap_or_default())
    }

    /// The time for the next search, if the waiting searches and `others` further searches follow it. It is at least an equal share.
    pub(crate) fn allowance(&self, others: u32) -> Duration {
        let (left, others) = (self.time_left(), self.waiting.saturating_add(others));
        let unreserved = left.saturating_sub(self.reserve.saturating_mul(others));
        unreserved.max(left / others.saturating_add(1))
    }
}

/// Limits the states of the query at `index`, if the first query of the same check has found a violation that fails the check.
fn follow_first(slots: &mut [Slot], index: usize) {
    let Slot {
        query,
        answer: Some((Ok(search), _)),
    } = &slots[0]
    else {
        return;
    };
    let mut decisive = query
        .hints
        .demand
        .decisive
        .iter()
        .map(|id| id.id(&query.model.program));
    if index > 0 && decisive.any(|id| search.verdict(id).counterexample().is_some()) {
        let demand = &mut slots[index].query.hints.demand;
        demand.states_left = Some(demand.states_after_failure);
    }
}

impl Slot {
    fn has_error(&self) -> bool {
        matches!(self.answer, Some((Err(_), _)))
    }

    fn timed_out_after(&self) -> Option<Duration> {
        let (Ok(search), allowance) = self.answer.as_ref()? else {
            return None;
        };
        matches!(search.found.limit(), Some(Limit::Time(_))).then_some(*allowance)
    }
}

/// Returns these limits, tightened so that a search also stops after this many states of its own.
pub(crate) fn limited(limits: &Limits, states: usize) -> Limits {
    let most = limits.spent.states.saturating_add(states);
    Limits {
        states: Some(limits.states.map_or(most, |it| it.min(most))),
        ..limits.clone()
    }
}

fn search_count(plans: &[Arc<CheckPlan>]) -> u32 {
    let searches: usize = plans.iter().map(|it| it.search_count()).sum();
    u32::try_from(searches).unwrap_or(u32::MAX)
}

fn lacks_a_violation(new: &Search, old: &Search) -> bool {
    let has = |search: &Search, id| search.verdict(id).counterexample().is_some();
    new.found.limit().is_some() && old.properties().any(|id| has(old, id) && !has(new, id))
}

/// Combines the answers of a check. If a search has met a model error, that error is the only result of the check.
fn result(plan: &Arc<CheckPlan>, slots: Vec<Slot>) -> Searched {
    let mut searches = Vec::new();
    for Slot { query, answer, .. } in slots {
        match answer {
            Some((Ok(search), _)) => searches.push(search),
            Some((Err(error), _)) => return Searched::failed(plan, &query, error),
            None => {}
        }
    }
    Searched::new(plan, searches)
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use fencepost_search::Findings;

    use super::*;
    use crate::Request;

    thread_local! {
        static NOW: Cell<Instant> = Cell::new(Instant::now());
    }

    const ENDLESS: u64 = u64::MAX;

    /// Simulates checks whose searches need these seconds. Returns which ones finished, and the seconds used.
    fn simulate(timeout: u64, needs: &[u64]) -> (Vec<bool>, u64) {
        let file = fencepost_catalogue::get("study-guide").unwrap();
        let plan = Request::new(&file, &[], &[]).plan(None).unwrap();
        let plans = (0..needs.len()).map(|index| {
            let mut plan = plan.clone();
            // The number of properties tells the searches apart.
            plan.properties = vec![plan.properties[0]; index + 1];
            Arc::new(plan)
        });
        let plans: Vec<_> = plans.collect();
        let (begin, timeout) = (NOW.get(), Duration::from_secs(timeout));
        let mut limits = Limits {
            time: Some(timeout),
            ..Limits::default()
        };
        limits.spent.since = Some(begin);
        let mut budget = Budget {
            now: || NOW.get(),
            ..Budget::new(&limits)
        };
        budget.reserve_for(&plans);
        let search = |query: &Query, limits: &Limits| {
            let need = Duration::from_secs(needs[query.properties.len() - 1]);
            let allowance = limits.time.unwrap();
            NOW.set(NOW.get() + need.min(allowance));
            let mut findings = Findings::default();
            if need > allowance {
                findings.stop = Stop::Limit(Limit::Time(allowance));
            }
            Ok::<_, ()>(Ok(Search::new(query.clone(), findings)))
        };
        let checks = budget.run(&plans, search).unwrap();
        let mut limits = checks.iter().filter_map(Searched::cut_off);
        assert!(limits.all(|it| it == Limit::Time(timeout)));
        let finished = checks.iter().map(|it| it.cut_off().is_none()).collect();
        (finished, (NOW.get() - begin).as_secs())
    }

    #[test]
    fn no_time_is_kept_for_faster_steps_that_the_only_search_includes() {
        let file = fencepost_catalogue::get("study-guide").unwrap();
        let plan = Request::new(&file, &[], &[]).plan(None).unwrap();
        let timeout = Duration::from_secs(80);
        let mut limits = Limits {
            time: Some(timeout),
            ..Limits::default()
        };
        limits.spent.since = Some(NOW.get());
        let mut budget = Budget {
            now: || NOW.get(),
            ..Budget::new(&limits)
        };
        let first = budget.run_one(plan, |_, limits| Err(limits.time));
        assert_eq!(first.unwrap_err(), Some(timeout));
    }

    #[test]
    fn endless_searches_leave_each_other_one_half_of_an_equal_share() {
        let (finished, used) = simulate(80, &[ENDLESS, ENDLESS, 10, 10]);
        assert_eq!((finished, used), (vec![false, false, true, true], 80));
    }

    #[test]
    fn searches_that_fit_run_once_even_if_one_needs_most_of_the_time() {
        assert_eq!(simulate(80, &[50, 10, 10, 10]), (vec![true; 4], 80));
        assert_eq!(simulate(80, &[1, 1, 1, 77]), (vec![true; 4], 80));
    }

    #[test]
    fn a_stopped_search_is_repeated_with_the_time_that_others_left() {
        let (finished, used) = simulate(160, &[ENDLESS, 30, 0, 0, 0, 0, 0, 0]);
        assert_eq!(finished[..2], [false, true]);
        assert_eq!(used, 90 + 10 + 30);
    }
}
