//! [`Trials`]: checks configurations within a count of states, and none of them twice.

use fencepost_language::pace::has_fast_steps;
use fencepost_loader::Settings;

use super::effect::Assessments;
use crate::plan::CheckPlanExt;
use crate::result::CheckResultExt;
use crate::{CheckPlan, CheckResult, Query, Session};

/// A zone takes about as long as this many states.
const STATES_PER_ZONE: usize = 20;

const MAX_STATES_WITH_FAST_STEPS: usize = 2_000_000;

pub(super) struct Trials<'a> {
    done: Vec<Done>,
    states_left: usize,
    session: &'a mut Session,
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

impl<'a> Trials<'a> {
    /// It reuses the results of the variants among `checks`, and takes nothing that a later verdict may need.
    pub(super) fn new(checks: &[CheckResult], states: usize, session: &'a mut Session) -> Self {
        let variants = checks.iter().filter(|it| it.plan.checks_expectations());
        let done = variants.map(|check| Done {
            settings: check.plan.settings.clone(),
            has_any_clients: check.plan.any_clients.is_some(),
            assessments: Assessments::of(check),
        });
        Trials {
            done: done.collect(),
            states_left: if session.budget.is_reserved() {
                0
            } else {
                states
            },
            session,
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
        let left = self.states_left / cost(plan, 1);
        let max_states = |query: &Query, _: &_, spent| match has_fast_steps(&query.model.program) {
            // This search follows only one that has finished within the count.
            true => MAX_STATES_WITH_FAST_STEPS,
            false => left.saturating_sub(spent),
        };
        let check = self
            .session
            .check_repeatably(plan.clone(), &max_states)
            .ok()?;
        self.states_left = self
            .states_left
            .saturating_sub(cost(plan, check.statistics().states));
        Some(check)
    }
}
