//! The order of the searches for the verdicts of a check. `margin`, `sweep` and fixes follow it too.
//!
//! 1. The rule of a storage may be proved without the lock.
//! 2. The driver answers the plan's other queries.
//! 3. If the plan asks for any number of clients, `any_clients` extends or refutes the proofs.
//! 4. A result that cannot pass without a second check gets it.
//!
//! A *plan* says what to check in one configuration, and consists of *queries* that one search each answers. The *driver* chooses and
//! runs those searches. A storage's *rule* is its protection against concurrent writes, such as a version column.

use std::sync::Arc;

use fencepost_search::Limits;

use crate::plan::check_plan::CheckPlan;
use crate::run::budget::Budget;
use crate::run::search::Query;
use crate::run::{any_clients, second_checks};
use crate::table::storage::alone;
use crate::verdict::searched::{Answer, Searched};

type Plans = [Arc<CheckPlan>];
type Checks<E> = Result<Vec<Searched>, E>;

/// Runs the second and the third step.
type Round<'a, E> = dyn FnMut(&mut Budget, &Plans) -> Checks<E> + 'a;

fn check<E>(budget: &mut Budget, plans: &Plans, round: &mut Round<'_, E>) -> Checks<E> {
    let spent_before = budget.spent_states();
    let (mut rest, mut without_lock) = (plans.to_vec(), None);
    // Step 1. `work` checks the clients and the storage without the lock, and `others` has the remaining properties.
    if let [plan] = plans
        && let Some([work, others]) = alone::split(plan, budget.has_reductions)
    {
        let work = [work];
        let mut checks = budget.with_further(&work, spent_before, |budget| round(budget, &work))?;
        if let Some(proof) = checks.pop().filter(alone::is_proof) {
            (rest, without_lock) = (vec![others], Some(proof));
        }
    }
    let mut results = round(budget, &rest)?;
    if let Some(proof) = without_lock {
        alone::merge(&plans[0], &mut results[0], &proof);
    }
    // Step 4.
    for result in &mut results {
        let mut second = |plan| {
            let plans = [Arc::new(plan)];
            let checks = budget.with_further(&plans, spent_before, |budget| round(budget, &plans));
            checks.map(|mut checks| checks.remove(0))
        };
        while let Some(rest) = second_checks::after_early_end(result) {
            if !second_checks::merge_rest(result, second(rest)?) {
                break;
            }
        }
        if let Some(plan) = second_checks::for_writes_without_grant(result) {
            second_checks::merge(result, second(plan)?);
        }
        result.tolerate_harmless();
    }
    Ok(results)
}

fn with_any_clients<E>(
    budget: &mut Budget,
    mut results: Vec<Searched>,
    mut search: impl FnMut(&Query, &Limits) -> Result<Answer, E>,
) -> Checks<E> {
    for result in &mut results {
        if let Some(family) = result.plan.any_clients.clone() {
            budget.release(1);
            any_clients::extend(result, &family, &mut |query, most_states| {
                // The search of the abstraction has no `most_states`. It reserves time for one more search, which looks for a
                // counterexample.
                let allowance = budget.allowance(u32::from(most_states.is_none()));
                budget.search_within(query, allowance, most_states, &mut search)
            })?;
        }
    }
    Ok(results)
}

impl Budget {
    /// Checks each plan. `search` answers one query.
    ///
    /// # Errors
    /// The first error of `search`.
    pub fn run<E>(
        &mut self,
        plans: &[Arc<CheckPlan>],
        mut search: impl FnMut(&Query, &Limits) -> Result<Answer, E>,
    ) -> Result<Vec<Searched>, E> {
        check(self, plans, &mut |budget, plans| {
            let results = budget.answer_in_turn(plans, &mut search)?;
            with_any_clients(budget, results, &mut search)
        })
    }

    /// Like [`Budget::run`], with up to `threads` searches at a time. With a limit on states or memory, only one search runs at a
    /// time, because each search's share of that limit would otherwise depend on timing.
    ///
    /// # Errors
    /// An error of `search`.
    pub fn run_concurrently<E: Send>(
        &mut self,
        plans: &[Arc<CheckPlan>],
        threads: usize,
        search: impl Fn(&Query, &Limits) -> Result<Answer, E> + Sync,
    ) -> Result<Vec<Searched>, E> {
        check(self, plans, &mut |budget, plans| {
            let results = budget.answer_concurrently(plans, threads, &search)?;
            with_any_clients(budget, results, &search)
        })
    }

    /// Checks one plan, with all the time that is left.
    ///
    /// # Errors
    /// As [`Budget::run`].
    pub fn run_one<E>(
        &mut self,
        plan: CheckPlan,
        search: impl FnMut(&Query, &Limits) -> Result<Answer, E>,
    ) -> Result<Searched, E> {
        let plans = [Arc::new(plan)];
        self.reserve_for(&plans);
        Ok(self.run(&plans, search)?.remove(0))
    }
}
