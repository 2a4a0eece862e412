//! [`Trials`]: checks configurations within a count of states, and none of them twice.

use fencepost_language::pace::has_fast_steps;
use fencepost_loader::Settings;
use fencepost_search::Limits;

use super::effect::Assessments;
use crate::check::{Answer, Budget, CheckPlan, CheckResult, Query, limited};

/// A zone takes about as long as this many states.
const STATES_PER_ZONE: usize = 20;

const MAX_STATES_WITH_FAST_STEPS: usize = 2_000_000;

/// Answers a query; `None` after an internal error.
pub(crate) type Searcher<'a> = dyn FnMut(&Query, &Limits) -> Option<Answer> + 'a;

pub(super) struct Trials<'a, 'b> {
    done: Vec<Done>,
    states_left: usize,
    budget: &'a mut Budget,
    search: &'a mut Searcher<'b>,
}

struct Done {
    settings: Settings,
    has_any_clients: bool,
    assessments: Assessments,
}

/// The states or zones of a search, as a number of states.
pub(super) fn cost(plan: &CheckPlan, count: usize) -> usize {
    match plan.model.program.timing {
        Some(_) => count.saturating_mul(STATES_PER_ZONE),
        None => count,
    }
}

impl<'a, 'b> Trials<'a, 'b> {
    /// It reuses the results of the variants among `checks`, and takes nothing that a later verdict may need.
    pub(super) fn new(
        checks: &[CheckResult],
        states: usize,
        budget: &'a mut Budget,
        search: &'a mut Searcher<'b>,
    ) -> Self {
        let variants = checks.iter().filter(|it| it.plan.checks_expectations());
        let done = variants.map(|check| Done {
            settings: check.plan.settings.clone(),
            has_any_clients: check.plan.any_clients.is_some(),
            assessments: Assessments::of(check),
        });
        Trials {
            done: done.collect(),
            states_left: if budget.is_reserved() { 0 } else { states },
            budget,
            search,
        }
    }

    /// The results for the plan's properties. `settings` are those of its configuration.
    pub(super) fn check(&mut self, plan: &CheckPlan, settings: &Settings) -> Assessments {
        let has_any_clients = plan.any_clients.is_some();
        let same = self
            .done
            .iter()
            .filter(|it| it.settings == *settings && it.has_any_clients == has_any_clients);
        let mut known = same.filter_map(|it| it.assessments.only(&plan.properties));
        if let Some(assessments) = known.next() {
            return assessments;
        }
        let assessments = match self.run(plan) {
            Some(check) => Assessments::of(&check),
            None => Assessments::unfinished(&plan.properties),
        };
        self.done.push(Done {
            settings: settings.clone(),
            has_any_clients,
            assessments: assessments.clone(),
        });
        assessments
    }

    fn run(&mut self, plan: &CheckPlan) -> Option<CheckResult> {
        if self.states_left == 0 {
            return None;
        }
        let search = |query: &Query, limits: &Limits| {
            // This search follows only one that has finished within the count.
            if has_fast_steps(&query.model.program) {
                return (self.search)(query, &limited(limits, MAX_STATES_WITH_FAST_STEPS))
                    .ok_or(());
            }
            let limits = limited(limits, self.states_left / cost(plan, 1));
            let answer = (self.search)(query, &limits).ok_or(())?;
            let states = answer.as_ref().map_or(0, |it| it.found.statistics.states);
            self.states_left = self.states_left.saturating_sub(cost(plan, states));
            Ok::<_, ()>(answer)
        };
        self.budget.run_one(plan.clone(), search).ok()
    }
}
