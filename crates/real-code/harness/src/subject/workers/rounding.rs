//! Finds out whether a holder has lost its lock early because a time is rounded to whole seconds.
//!
//! No request shows how a library or a server rounds. The evidence is a second run of the schedule, which starts at another
//! fraction of a second and does not have the violation.
//!
//! A *hold* is the time between a worker's output lines `hold` and `drop`, in which the worker believes that it holds the lock. A
//! *clue* is evidence that helps to explain a violation, without naming a kind of bug. A run has *diverged* if its faults did not
//! happen as planned.

use std::collections::BTreeSet;

use super::Workers;
use crate::clue::Clue;
use crate::defect::{Defect, Evidence, Reason};
use crate::error::Result;
use crate::findings::Violation;
use crate::property::{Cause, Property};
use crate::runner::lane::{Lane, SECOND};
use crate::runner::record::{Hold, Record};
use crate::runner::trial::{Outcome, Trial};
use crate::schedule::Schedule;
use crate::time::Millis;

/// Whether a lease that ends too early would explain the violation.
fn may_follow_from_rounding(violation: &Violation) -> bool {
    use Defect::{EarlyTakeover, MissedRenewal, ShortLease};
    let defects = violation.defects();
    violation.cause == Cause::Library
        && defects.is_subset(&[EarlyTakeover, ShortLease, MissedRenewal].into())
        && (!defects.is_empty() || matches!(violation.property, Property::Audited(_)))
}

/// The worker matters, because a start that suits one hold can shorten the lease of another hold.
fn is_same_finding(one: &Violation, other: &Violation) -> bool {
    let worker = |violation: &Violation| violation.evidence.first().map(|it| it.worker);
    one.class() == other.class() && worker(one) == worker(other)
}

/// Finds the first violation that rounding may explain. Returns the oldest hold that is open at that moment, and its age.
fn shortened_hold<'a>(record: &'a Record, violations: &[Violation]) -> Option<(&'a Hold, Millis)> {
    let suspects = violations.iter().filter(|it| may_follow_from_rounding(it));
    let step = suspects.map(|violation| violation.steps).min()?;
    let mut holds = record.holds.iter();
    let hold = holds
        .find(|hold| hold.from.step <= step && hold.until.is_none_or(|end| step < end.step))?;
    Some((hold, record.steps[step - 1].time - hold.from.time))
}

impl Workers {
    /// Adds a clue to the violations that disappear if the run starts at another fraction of a second.
    pub(super) fn note_rounding(&self, lane: &mut Lane, outcome: &mut Outcome) -> Result<()> {
        let schedule = &outcome.trial.schedule;
        let Some((hold, held)) = shortened_hold(&outcome.record, &outcome.violations) else {
            return Ok(());
        };
        let clue = Evidence {
            reason: Reason::Clue(Clue::RoundedTime { held }),
            worker: hold.worker,
            time: hold.from.time,
            steps: hold.from.step,
        };
        let mut suspects = Vec::from_iter(outcome.violations.iter_mut());
        // A holder that has had a whole lease without renewing it has not lost the lease early.
        suspects.retain(|violation| {
            may_follow_from_rounding(violation)
                && (held < self.options.lease
                    || !violation.defects().contains(&Defect::MissedRenewal))
        });
        if suspects.is_empty() {
            return Ok(());
        }
        // With the start `aligned`, the hold would begin at a whole second.
        let aligned = (schedule.start + SECOND - hold.from.time % SECOND) % SECOND;
        let mut starts = BTreeSet::from([0, aligned]);
        // A hold that follows a rounded expiry does not move with the start, so `aligned` may not align it.
        if suspects
            .iter()
            .any(|it| it.defects().contains(&Defect::ShortLease))
        {
            starts.extend(Schedule::LATER_STARTS);
        }
        for start in starts {
            if start == schedule.start {
                continue;
            }
            let shifted = Schedule {
                start,
                ..schedule.clone()
            };
            let control = self.examine_rounds(lane, Trial::of(shifted))?;
            let recurs = |violation: &Violation| {
                let mut others = control.violations.iter();
                others.any(|other| is_same_finding(other, violation))
            };
            if !control.has_diverged() && !suspects.iter().any(|violation| recurs(violation)) {
                for violation in suspects {
                    violation.evidence.push(clue);
                }
                break;
            }
        }
        Ok(())
    }
}
