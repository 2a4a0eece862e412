//! Runs a schedule without faults a second time, with rivals that ask for the lock just before its holder stops.
//!
//! A holder may go on for a short time after its lease has ended. Whether a polling rival asks in that time is a matter of
//! chance, on which the verdict must not depend.

use std::mem::take;

use fencepost_audit::Property as Audited;

use super::Workers;
use super::added_round::is_failure;
use super::setup::Setup;
use crate::error::Result;
use crate::findings::Violation;
use crate::runner::lane::Lane;
use crate::runner::trial::Outcome;
use crate::time::Millis;

fn is_overlap(violation: &Violation) -> bool {
    violation.property == Audited::BeliefOverlap.into()
}

impl Workers {
    /// The length of A's first hold, if that hold may have outlasted its lease although no rival has got the lock.
    fn doubtful_hold(&self, outcome: &Outcome) -> Option<Millis> {
        let (schedule, record) = (&outcome.trial.schedule, &outcome.record);
        let is_plain =
            schedule.faults.is_empty() && !schedule.has_threads && !schedule.adds_round();
        let has_rival = schedule.workload.0.len() > self.options.permits();
        if !is_plain || !has_rival || outcome.violations.iter().any(is_overlap) {
            return None;
        }
        let hold = record.holds_of(0).next()?;
        let dropped = hold.until?.time;
        let length = dropped - hold.from.time;
        let end = record.end_of_grant(hold);
        // A holder that stops before the end of its work relies on a deadline of its own, which no key may show.
        let is_doubtful = end.is_some_and(|(at, _)| at.time < dropped)
            || length < schedule.workload.0[0].duration(self.options.lease);
        (is_doubtful && length > 0).then_some(length)
    }

    /// Returns the second run if only that run has too many holders, and otherwise the `usual` run.
    pub(super) fn try_late_rivals(&self, lane: &mut Lane, mut usual: Outcome) -> Result<Outcome> {
        let Some(length) = self.doubtful_hold(&usual) else {
            return Ok(usual);
        };
        let trial = usual.trial.clone();
        // A rival needs as long as the holder did from its start to its first attempt.
        let setup = Setup {
            rivals_start: Some(trial.schedule.start + length - 1),
            ..self.setup(&trial.schedule)
        };
        let result = self.examine_with(lane, trial, setup);
        let is_new = |violation: &Violation| is_overlap(violation) && is_failure(violation);
        let late = Workers::unless_worker_fails(lane, result)?;
        let Some(mut late) = late.filter(|it| it.violations.iter().any(is_new)) else {
            return Ok(usual);
        };
        // The second run ends when the rivals hold, which is too early to judge progress.
        late.violations.retain(|violation| {
            is_new(violation)
                || usual
                    .violations
                    .iter()
                    .any(|it| it.class() == violation.class())
        });
        // The search adds its faults to the usual run.
        late.record.points = take(&mut usual.record.points);
        late.record.races = take(&mut usual.record.races);
        late.observations = usual.observations;
        Ok(late)
    }
}
