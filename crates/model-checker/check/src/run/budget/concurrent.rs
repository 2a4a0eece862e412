//! Answers several queries concurrently.
//!
//! Most searches are too small to occupy several threads, and the zone search uses only one.
//!
//! A check consists of *queries*, and one search answers each query. A *slot* holds a query and, later, its answer. A search's
//! *allowance* is the time that it may use. A *timed* query is about a model with real durations, and the *zone search* is the engine
//! for such models.

use std::panic::resume_unwind;
use std::sync::{Arc, Mutex, PoisonError};
use std::thread;
use std::time::Duration;

use fencepost_document::collections::OrderBy;
use fencepost_search::{Limit, Limits};

use super::{Answer, Budget, CheckPlan, Query, Searched, Slot, follow_first};

/// The stack size of a search's thread, which is as much as a main thread usually has.
const STACK_BYTES: usize = 8 << 20;

/// The index of a check, and of a query in it.
type Position = (usize, usize);

/// What the threads share.
struct Schedule<'a, E> {
    budget: &'a mut Budget,
    checks: &'a mut [Vec<Slot>],
    /// The queries that have not started. The next query is at the end.
    queue: Vec<Position>,
    failures: Vec<(Position, E)>,
}

/// Runs `work` on each thread, the caller's included. Uses fewer threads if the system refuses some.
pub(crate) fn on_threads(threads: usize, work: &(dyn Fn() + Sync)) {
    thread::scope(|scope| {
        let builder = || thread::Builder::new().stack_size(STACK_BYTES);
        let start = |_| builder().spawn_scoped(scope, work).ok();
        let helpers: Vec<_> = (1..threads).map_while(start).collect();
        work();
        for helper in helpers {
            helper.join().unwrap_or_else(|panic| resume_unwind(panic));
        }
    });
}

impl Budget {
    /// Whether searches may run at the same time. With a limit on states or memory, each search's share would depend on timing.
    pub(crate) fn allows_concurrency(&self) -> bool {
        self.limits.states.is_none() && self.limits.memory.is_none()
    }

    /// Returns a budget for one of several threads. It has the same limits, but its own counters of progress.
    pub(crate) fn for_thread(&self) -> Budget {
        let watch = self.limits.watch.as_ref().map(|_| Arc::default());
        let limits = Limits {
            watch,
            ..self.limits.clone()
        };
        Budget { limits, ..*self }
    }

    /// Answers the queries of the plans, up to `threads` at a time.
    pub(crate) fn answer_concurrently<E: Send>(
        &mut self,
        plans: &[Arc<CheckPlan>],
        threads: usize,
        search: impl Fn(&Query, &Limits) -> Result<Answer, E> + Sync,
    ) -> Result<Vec<Searched>, E> {
        let mut checks = self.slots(plans);
        let threads = threads.min(checks.iter().map(Vec::len).sum());
        if threads > 1 && self.allows_concurrency() {
            // The first query runs alone, because the size of the check's other searches can depend on its answer.
            for slots in &mut checks {
                if !slots[0].query.hints.demand.decisive.is_empty() {
                    self.release(1);
                    self.attempt(&mut slots[0], self.allowance(0), &mut &search)?;
                    (1..slots.len()).for_each(|index| follow_first(slots, index));
                }
            }
            Schedule::new(self, &mut checks).run(threads, &search)?;
        }
        self.complete(plans, checks, &search)
    }
}

impl<'a, E: Send> Schedule<'a, E> {
    /// Timed queries go first: they are slow, and cannot use the threads that are idle at the end.
    fn new(budget: &'a mut Budget, checks: &'a mut [Vec<Slot>]) -> Self {
        let queries = checks.iter().map(Vec::len).enumerate();
        let positions = queries.flat_map(|(check, count)| (0..count).map(move |it| (check, it)));
        let mut queue: Vec<Position> = positions.rev().collect();
        queue.order_by(|(check, _)| checks[*check][0].query.model.program.timing.is_some());
        Schedule {
            budget,
            checks,
            queue,
            failures: Vec::new(),
        }
    }

    fn run(
        self,
        threads: usize,
        search: &(impl Fn(&Query, &Limits) -> Result<Answer, E> + Sync),
    ) -> Result<(), E> {
        let schedule = Mutex::new(self);
        let lock = || schedule.lock().unwrap_or_else(PoisonError::into_inner);
        let next = || lock().next();
        let work = || {
            while let Some((position, query, limits)) = next() {
                let answer = search(&query, &limits);
                lock().record(position, answer, limits.time.unwrap_or_default());
            }
        };
        on_threads(threads, &work);
        let failures = std::mem::take(&mut lock().failures).into_iter();
        let first = failures.min_by_key(|(position, _)| *position);
        first.map_or(Ok(()), |(_, error)| Err(error))
    }

    /// The next query that no earlier error has made pointless, with its limits.
    fn next(&mut self) -> Option<(Position, Query, Limits)> {
        loop {
            let (check, index) = self.queue.pop().filter(|_| self.failures.is_empty())?;
            let slots = &self.checks[check];
            if slots[index].answer.is_none() && !slots[..index].iter().any(Slot::has_error) {
                self.budget.waiting = self.budget.waiting.saturating_sub(1);
                let limits = self.budget.limits_for(self.budget.allowance(0), None);
                return Some(((check, index), slots[index].query.clone(), limits));
            }
        }
    }

    fn record(&mut self, position: Position, answer: Result<Answer, E>, allowance: Duration) {
        match answer {
            Err(error) => self.failures.push((position, error)),
            // A query that has run out of memory stays unanswered, and so runs again when it has the machine to itself.
            Ok(Ok(search)) if search.found.limit() == Some(Limit::NoMemory) => {
                self.budget.waiting += 1;
            }
            Ok(answer) => {
                let slot = &mut self.checks[position.0][position.1];
                slot.answer = Some((self.budget.charge(answer), allowance));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Barrier;
    use std::sync::atomic::{AtomicUsize, Ordering};

    use fencepost_search::{Findings, Stop};

    use super::*;
    use crate::{Request, Search};

    /// Plans whose only queries have one property, two, and so on.
    fn plans(count: usize) -> Vec<Arc<CheckPlan>> {
        let file = fencepost_catalogue::get("study-guide").unwrap();
        let plan = Request::new(&file, &[], &[]).plan(None).unwrap();

        let plans = (1..=count).map(|properties| {
            let mut plan = plan.clone();
            plan.properties.truncate(properties);
            Arc::new(plan)
        });
        plans.collect()
    }

    /// A search with as many states as properties.
    fn answer(query: &Query, stop: Stop) -> Result<Answer, ()> {
        let mut findings = Findings {
            stop,
            ..Findings::default()
        };
        findings.statistics.states = query.properties.len();
        Ok(Ok(Search::new(query.clone(), findings)))
    }

    #[test]
    fn searches_overlap_and_their_results_keep_the_order_of_the_plans() {
        let both = Barrier::new(2);
        let search = |query: &Query, _: &Limits| {
            both.wait();
            answer(query, Stop::Complete)
        };
        let checks = Budget::new(&Limits::default()).run_concurrently(&plans(4), 2, search);
        let states = checks.unwrap().into_iter().map(|it| it.statistics().states);
        assert!(states.eq(1..=4));
    }

    #[test]
    fn a_search_that_lacks_memory_beside_others_is_repeated_alone() {
        let calls = AtomicUsize::new(0);
        let search = |query: &Query, _: &Limits| match calls.fetch_add(1, Ordering::Relaxed) {
            0 => answer(query, Stop::Limit(Limit::NoMemory)),
            _ => answer(query, Stop::Complete),
        };
        let checks = Budget::new(&Limits::default()).run_concurrently(&plans(2), 2, search);
        assert!(checks.unwrap().iter().all(|it| it.cut_off().is_none()));
        assert_eq!(calls.into_inner(), 3);
    }

    #[test]
    fn a_limit_on_states_is_spent_in_the_order_of_the_plans() {
        let limits = Limits {
            states: Some(100),
            ..Limits::default()
        };
        let spent = Mutex::new(Vec::new());
        let search = |query: &Query, limits: &Limits| {
            spent
                .lock()
                .unwrap()
                .push((limits.spent.states, thread::current().id()));
            answer(query, Stop::Complete)
        };
        Budget::new(&limits)
            .run_concurrently(&plans(4), 4, search)
            .unwrap();
        let expected = [0, 1, 3, 6].map(|it| (it, thread::current().id()));
        assert_eq!(spent.into_inner().unwrap(), expected);
    }
}
