//! An [`Assessor`] checks the candidates for a fix, within the number of states that the search for
//! a fix may use.
//!
//! A *candidate* is the user's configuration with changed settings. A candidate that works may be
//! checked again with a pause added, and these checks have a budget of their own. A *meter* counts
//! the work of searches.

use fencepost_search::meter::{Meter, Purpose};
use fencepost_semantics::property::PropertyId;

use super::effect::Assessments;
use crate::decide::decided::Decided;
use crate::derived::DerivedCheck;
use crate::derived::limits::StateLimit;
use crate::plan::check_plan::CheckPlan;
use crate::run::session::Session;
use crate::verdict::searched::Searched;

pub(super) struct Assessor<'a> {
    session: &'a mut Session,
    /// The states that the remaining checks may still use.
    left: StateLimit,
    /// The budget for all checks with a pause. `None` once the first of them has begun.
    for_pauses: Option<StateLimit>,
    /// The meter of the check whose fix is sought.
    pub(super) meter: Meter,
}

impl<'a> Assessor<'a> {
    pub(super) fn new(session: &'a mut Session, limit: StateLimit) -> Self {
        Assessor {
            session,
            left: limit,
            for_pauses: Some(limit),
            meter: Meter::default(),
        }
    }

    /// Switches to the budget for the checks with a pause. Only the first call has an effect.
    pub(super) fn begin_pauses(&mut self) {
        self.left = self.for_pauses.take().unwrap_or(self.left);
    }

    /// The results for the plan's properties. After a violation among `decisive`, the others may be unfinished.
    pub(super) fn check(&mut self, plan: &CheckPlan, decisive: Vec<PropertyId>) -> Assessments {
        self.verdicts(plan, decisive).map_or_else(
            || Assessments::unfinished(&plan.properties),
            |check| Assessments::of(&check),
        )
    }

    /// The result that `fencepost check` would have for the plan. `None` if the plan could not be
    /// searched.
    pub(super) fn decide(&mut self, plan: &CheckPlan) -> Option<Decided> {
        let verdicts = self.verdicts(plan, Vec::new())?;
        let plan = plan.clone().metered(&self.meter, Some(Purpose::Fix));
        (self.session.decide_derived(&verdicts, plan)).filter(|check| check.error.is_none())
    }

    fn verdicts(&mut self, plan: &CheckPlan, decisive: Vec<PropertyId>) -> Option<Searched> {
        let check = self.session.check_derived(DerivedCheck {
            plan: plan.clone().metered(&self.meter, None),
            decisive,
            purpose: Purpose::Fix,
            limit: &mut self.left,
        });
        check.ok()
    }
}
