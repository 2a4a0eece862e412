//! The order of the searches of a check. `margin`, `sweep` and fixes follow it too.
//!
//! 1. The plan's own queries run. In ticks they are in lockstep, which finds the simplest
//!    counterexamples.
//! 2. If the plan asks for any number of clients, `any_clients` extends or refutes the proofs.
//! 3. Both steps are repeated with [faster steps](crate::pace), for all that has no counterexample.
//! 4. What fails in an older file is checked again by the rules of its format.

use std::sync::Arc;

use fencepost_search::Limits;
use fencepost_search::meter::Purpose;

use crate::budget::Budget;
use crate::older_files::changed_rules;
use crate::plan::{CheckPlan, CheckPlanExt};
use crate::result::{Answer, CheckResult};
use crate::search::Query;
use crate::{any_clients, harmless, pace};

type Plans = [Arc<CheckPlan>];
type Checks<E> = Result<Vec<CheckResult>, E>;

/// Runs the first two steps.
type Round<'a, E> = dyn FnMut(&mut Budget, &Plans) -> Checks<E> + 'a;

fn check<E>(budget: &mut Budget, plans: &Plans, round: &mut Round<'_, E>) -> Checks<E> {
    let spent_before = budget.spent_states();
    let mut results = at_each_pace(budget, plans, round)?;
    for (plan, result) in plans.iter().zip(&mut results) {
        if plan.predates_format_8() {
            changed_rules::waive(plan, result, |older| {
                let plans = [Arc::new(
                    older.metered(&plan.meter, Some(Purpose::OlderRules)),
                )];
                let again = |budget: &mut Budget| at_each_pace(budget, &plans, round);
                Ok(budget.with_further(&plans, spent_before, again)?.remove(0))
            })?;
        }
        harmless::turn_into_notes(result);
    }
    Ok(results)
}

fn at_each_pace<E>(budget: &mut Budget, plans: &Plans, round: &mut Round<'_, E>) -> Checks<E> {
    let spent_before = budget.spent_states();
    let mut results = round(budget, plans)?;
    let (open, faster): (Vec<_>, Vec<_>) = results
        .iter_mut()
        .filter_map(|first| pace::second_plan(first).map(|plan| (first, Arc::new(plan))))
        .unzip();
    budget.release(
        plans
            .iter()
            .map(|plan| u32::from(plan.needs_second_search()))
            .sum(),
    );
    let second = budget.with_further(&faster, spent_before, |budget| round(budget, &faster))?;
    for (first, second) in open.into_iter().zip(second) {
        pace::merge(first, second);
    }
    results.iter_mut().for_each(pace::note_settled);
    Ok(results)
}

fn with_any_clients<E>(
    budget: &mut Budget,
    mut results: Vec<CheckResult>,
    mut search: impl FnMut(&Query, &Limits) -> Result<Answer, E>,
) -> Checks<E> {
    for result in &mut results {
        if let Some(family) = result.plan.any_clients.clone() {
            budget.release(1);
            any_clients::extend(result, &family, &mut |query, most_states| {
                // The abstraction leaves time to look for a counterexample.
                let allowance = budget.allowance(u32::from(most_states.is_none()));
                budget.search_within(query, allowance, most_states, &mut search)
            })?;
        }
    }
    Ok(results)
}

/// The released entry points.
impl Budget {
    /// Checks each plan. `search` answers one query.
    ///
    /// # Errors
    /// The first error of `search`.
    pub fn run<E>(
        &mut self,
        plans: &[Arc<CheckPlan>],
        mut search: impl FnMut(&Query, &Limits) -> Result<Answer, E>,
    ) -> Result<Vec<CheckResult>, E> {
        check(self, plans, &mut |budget, plans| {
            let results = budget.answer_in_turn(plans, &mut search)?;
            with_any_clients(budget, results, &mut search)
        })
    }

    /// Like [`Budget::run`], with up to `threads` searches at a time. With a limit on states or
    /// memory there is only one, because what each search gets of these would depend on timing.
    ///
    /// # Errors
    /// An error of `search`.
    pub fn run_concurrently<E: Send>(
        &mut self,
        plans: &[Arc<CheckPlan>],
        threads: usize,
        search: impl Fn(&Query, &Limits) -> Result<Answer, E> + Sync,
    ) -> Result<Vec<CheckResult>, E> {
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
    ) -> Result<CheckResult, E> {
        let plans = [Arc::new(plan)];
        self.reserve_for(&plans);
        Ok(self.run(&plans, search)?.remove(0))
    }
}
