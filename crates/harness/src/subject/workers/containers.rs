//! Runs a schedule with equal clocks a second time, as if each worker had a container of its own.
//!
//! Processes on one machine have the same host name, and containers have the same process id. An owner value must be unique in
//! both cases. The two cases are not combined, because a host name together with a process id is unique in practice.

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
    /// Returns the run in containers if only that run shows that the workers share an owner value.
    ///
    /// Its other violations do not count, because a simulated process id can break a worker that looks for it in `/proc`.
    pub(super) fn try_containers(&self, lane: &mut Lane, on_one_host: Outcome) -> Result<Outcome> {
        let known = &on_one_host.violations;
        if owner_value::is_shared(&on_one_host.record) || known.iter().any(has_shared_owner) {
            return Ok(on_one_host);
        }
        let trial = on_one_host.trial.clone();
        let setup = Setup {
            is_in_containers: true,
            ..self.setup(&trial.schedule)
        };
        let result = self.examine_with(lane, trial, setup);
        let is_new_safety_failure = |violation: &Violation| {
            matches!(violation.property, Property::Audited(_))
                && is_failure(violation)
                && known.iter().all(|old| old.class() != violation.class())
        };
        let in_containers = Workers::unless_worker_fails(lane, result)?.filter(|outcome| {
            let mut violations = outcome.violations.iter();
            owner_value::is_shared(&outcome.record)
                || violations.any(|it| has_shared_owner(it) || is_new_safety_failure(it))
        });
        Ok(in_containers.unwrap_or(on_one_host))
    }
}
