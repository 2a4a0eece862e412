//! Repeats a schedule with equal clocks in the other situations in which two workers can choose the same owner value.
//!
//! Processes on one machine have the same host name, and containers have the same process id. An owner value must be unique in
//! both cases. The two cases are not combined, because a host name together with a process id is unique in practice.
//!
//! Each case also runs with rivals that start after the first lease. Their first attempt then succeeds, so a counter of
//! attempts does not distinguish them from the first holder.

use super::added_round::is_failure;
use super::setup::Setup;
use super::{Workers, owner_value};
use crate::defect::Defect;
use crate::error::Result;
use crate::findings::Violation;
use crate::property::Property;
use crate::runner::lane::Lane;
use crate::runner::trial::Outcome;

fn has_shared_owner(violation: &Violation) -> bool {
    violation.defects().contains(&Defect::SharedOwner)
}

impl Workers {
    /// Returns the first further run which shows that the workers share an owner value, and otherwise the `usual` run.
    ///
    /// The other violations of a further run do not count. A simulated process id can break a worker that looks for it in
    /// `/proc`, and a rival that starts late also gets the lock late.
    pub(super) fn try_equal_owners(&self, lane: &mut Lane, usual: Outcome) -> Result<Outcome> {
        let known = &usual.violations;
        if owner_value::is_shared(&usual.record) || known.iter().any(has_shared_owner) {
            return Ok(usual);
        }
        let is_known =
            |violation: &Violation| known.iter().any(|it| it.class() == violation.class());
        let is_news = |violation: &Violation| {
            has_shared_owner(violation)
                || matches!(violation.property, Property::Audited(_))
                    && is_failure(violation)
                    && !is_known(violation)
        };
        // The first lease has ended by then, and a holder that has paused is still paused.
        let late = Some(self.options.lease * 3 / 2);
        for (is_in_containers, rivals_start) in [(true, None), (false, late), (true, late)] {
            let setup = Setup {
                is_in_containers,
                rivals_start,
                ..self.setup(&usual.trial.schedule)
            };
            let result = self.examine_with(lane, usual.trial.clone(), setup);
            if let Some(mut outcome) = Workers::unless_worker_fails(lane, result)?
                && (owner_value::is_shared(&outcome.record)
                    || outcome.violations.iter().any(is_news))
            {
                outcome.violations.retain(|it| is_news(it) || is_known(it));
                return Ok(outcome);
            }
        }
        Ok(usual)
    }
}
