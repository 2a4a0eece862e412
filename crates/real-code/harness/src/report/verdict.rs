//! Decides the result of `fencepost test` for each property, in two steps.
//!
//! 1. [`Report::verdict`] says what the search has shown, whatever the user expects. If no violation was found, but
//!    [`Report::doubt`] has a reason why the search may have missed a violation, the verdict is unknown.
//! 2. [`Report::judge`] turns the verdict into a status. A violation that the [rules](super::rules) do not allow fails the test.
//!    Otherwise, a doubt makes the status unknown. Otherwise, an expected violation that was not found fails the test.
//!
//! A *schedule* is the work and the faults of one run, and an *example* is a violation with the schedule that shows it. A violation is
//! *confirmed* when a second run shows it again. It is *excused* if the lease ended under a holder that could not know, so that the lock
//! library is not to blame. The *horizon* is the time at which a run normally ends.

use std::collections::BTreeSet;

use fencepost_document::collections::IntoTree;

use super::wording::{count, joined};
use super::{Report, Status};
use crate::expectations::Expected;
use crate::findings::{EarlyEnd, Example, Lifetime, UndelayedCommit};
use crate::names::{name_of, worker_name};
use crate::property::{Cause, Property};

pub(super) enum Verdict {
    Violated,
    NotFound,
    Unknown(String),
    /// The property is not applicable to the program under test, for this reason.
    NotAsked(&'static str),
    /// The property applies to the program under test, but the schedules that ran have not decided it.
    NotJudged(String),
}

impl Verdict {
    pub(super) fn name(&self) -> &'static str {
        match self {
            Verdict::Violated => "violated",
            Verdict::NotFound => "not found",
            Verdict::Unknown(_) => "unknown",
            Verdict::NotAsked(_) | Verdict::NotJudged(_) => "not asked",
        }
    }
}

/// The combinations of kinds of fault that these examples have, such as `pause` or `pause+crash`.
pub(super) fn kinds(examples: &[&Example]) -> BTreeSet<String> {
    examples.iter().map(|it| it.schedule.kinds()).into_set()
}

impl Report {
    /// Why the search may have missed a violation within its bounds.
    pub(super) fn doubt(&self, property: Property) -> Option<String> {
        let findings = &self.findings;
        if let Some(example) = self.undecided(property) {
            return Some(format!(
                "the search was stopped before it confirmed the failure in {}",
                example.schedule
            ));
        }
        if findings.was_stopped {
            return Some(format!(
                "the search was stopped after {}",
                count(self.schedules(), "schedule")
            ));
        }
        let mut untested = self.untested().into_iter();
        if let Some((kind, reason)) = untested.find(|it| {
            self.options.names_kind(it.0)
                && (it.0.must_happen_if_named() || self.options.application.is_some())
        }) {
            return Some(format!("--kinds names {}, but {reason}", name_of(&kind)));
        }
        let unconfirmed = findings.unconfirmed.iter().find_map(|(class, schedule)| {
            // An unconfirmed violation matters if it would fail the test, or if the property has no confirmed violation.
            let matters = self.rules().decides(class) || self.examples_of(property).is_empty();
            let is_known = findings.examples.contains_key(class);
            (class.property == property && matters && !is_known).then_some(schedule)
        });
        let unconfirmed = unconfirmed.map(|it| {
            format!(
                "a violation was seen once in {it}, but not when that \
                 schedule ran again"
            )
        });
        unconfirmed
            .or_else(|| self.early_end())
            .or_else(|| self.missing_rival())
            .or_else(|| self.divergence())
            .or_else(|| self.unconfirmed_lease(property))
            .or_else(|| self.undelayed_commit())
    }

    /// The doubt that arises if a waiter has given up, because that waiter can never meet a holder that has outlasted its lease.
    /// A waiter that gives up after a fault of the server raises no doubt, because it is like a worker that crashes.
    fn missing_rival(&self) -> Option<String> {
        let (worker, schedule) = self.findings.gave_up.iter().find(|(_, schedule)| {
            let mut faults = schedule.faults.iter();
            !faults.any(|fault| fault.kind.strikes_server())
        })?;
        Some(format!(
            "worker {} gives up in {schedule} without a fault of its own, so the workers do not \
             compete (make the worker retry in a loop until it holds the lock)",
            worker_name(*worker)
        ))
    }

    /// The doubt that arises if a violation is excused by the lock's expiry, although no experiment has confirmed that the lock expires.
    fn unconfirmed_lease(&self, property: Property) -> Option<String> {
        let mut examples = self.examples_of(property).into_iter();
        let excused = examples.find(|example| example.violation.cause == Cause::Lease)?;
        (self.findings.traits.lifetime == Lifetime::Unconfirmed).then(|| {
            format!(
                "the violation in {} is excusable only if the lock expired, but the waiting \
                 worker may instead have given up and continued without the lock. Print `hold` \
                 only after the lock is acquired, and store the expiry in the lock or renew the \
                 lock. For an exclusive lock, it is enough if the command can also run as \
                 worker C",
                excused.schedule
            )
        })
    }

    /// The doubt that arises if PostgreSQL has committed immediately, although the schedule delays that commit.
    fn undelayed_commit(&self) -> Option<String> {
        let (why, schedule) = self.findings.undelayed_commit.as_ref()?;
        let advice = match why {
            UndelayedCommit::Asynchronous => {
                "set `synchronous_commit` in a separate request, or do not set it"
            }
            UndelayedCommit::Unlogged => "do not use an unlogged table",
        };
        Some(format!(
            "PostgreSQL could not delay a commit, first in {schedule}, so a race within that statement would not be \
             found. For the test, {advice}"
        ))
    }

    /// The number of schedules that could have shown a violation of the property.
    pub(super) fn judged_schedules(&self, property: Property) -> usize {
        // An entry has the number of schedules that could not show a violation, and the reason.
        let unjudged = self.findings.unjudged.get(&property).map_or(0, |it| it.0);
        self.schedules() - self.findings.gave_up.len() - unjudged
    }

    fn why_not_judged(&self, property: Property) -> Option<String> {
        if let Some(schedule) = self.findings.unexamined.get(&property) {
            return Some(format!(
                "the copies were not examined after the failed check in {schedule}"
            ));
        }
        let (_, reason) = self.findings.unjudged.get(&property)?;
        (self.judged_schedules(property) == 0).then(|| (*reason).to_owned())
    }

    pub(super) fn is_complete(&self) -> bool {
        !self.findings.was_stopped && self.findings.cut_short.is_empty()
    }

    /// Why the first run that ended before its horizon did.
    pub(super) fn early_end(&self) -> Option<String> {
        self.findings.cut_short.first().map(|(why, it)| match why {
            EarlyEnd::BusyWait => format!(
                "a worker loops without sleeping in {it}, so the remaining schedules with that \
                 kind of fault were skipped"
            ),
            EarlyEnd::StepLimit => format!(
                "{it} reached the limit of steps before the planned \
                 end of the run"
            ),
        })
    }

    pub(super) fn verdict(&self, property: Property) -> Verdict {
        // The runs that measure the lock's traits come before the first schedule. Without them, nothing is known to be inapplicable.
        let is_calibrated = self.schedules() > 0;
        match self.findings.traits.obstacle(property) {
            _ if !self.examples_of(property).is_empty() => Verdict::Violated,
            Some(reason) if is_calibrated => Verdict::NotAsked(reason),
            _ => self
                .doubt(property)
                .map(Verdict::Unknown)
                .or_else(|| self.why_not_judged(property).map(Verdict::NotJudged))
                .unwrap_or(Verdict::NotFound),
        }
    }

    /// The kinds of fault with which a property fails, and the defects behind that.
    pub(super) fn unexpected(&self, property: Property) -> Option<String> {
        let mut examples = self.examples_of(property);
        examples.retain(|it| self.rules().fails(it));
        let defects = examples
            .iter()
            .flat_map(|it| it.violation.defects())
            .into_set();
        let kinds = joined(kinds(&examples), ", ");
        (!examples.is_empty()).then(|| {
            if defects.is_empty() {
                kinds
            } else {
                format!("{kinds} ({})", joined(defects, ", "))
            }
        })
    }

    /// The kinds of fault with which a property was expected to be violated, but was not. With `--partition` nothing counts as
    /// missing, because another part of the search may find the violation.
    pub(super) fn missing(&self, property: Property) -> Option<String> {
        if self.options.is_part() {
            return None;
        }
        let found = kinds(&self.examples_of(property));
        match &self.options.expectations.properties.get(&property)?.0 {
            Expected::ViolatedBy(kinds) => {
                Some(joined(kinds - &found, ", ")).filter(|it| !it.is_empty())
            }
            Expected::Violated => found.is_empty().then(|| "any fault".to_owned()),
            Expected::NotFound => None,
        }
    }

    /// The status of a property, and the reason in one line.
    pub(super) fn judge(&self, property: Property) -> (Status, String) {
        if let Some(kinds) = self.unexpected(property) {
            let remark = if self.options.expect.is_some() {
                ", which is not expected"
            } else {
                ""
            };
            return (Status::Failed, format!("violated with {kinds}{remark}"));
        }
        let expected = self.options.expectations.properties.get(&property);
        let missing = self.missing(property);
        let schedules = count(self.judged_schedules(property), "schedule");
        match (self.verdict(property), self.doubt(property), missing) {
            (Verdict::NotAsked(reason), ..) if expected.is_some() => (
                Status::Failed,
                format!("has an expectation, but is not applicable: {reason}"),
            ),
            (Verdict::NotAsked(reason), ..) => {
                (Status::Passed, format!("not applicable: {reason}"))
            }
            (Verdict::Unknown(reason), ..) | (_, Some(reason), _) => {
                (Status::Unknown, format!("unknown: {reason}"))
            }
            (_, _, Some(kinds)) => (
                Status::Failed,
                format!("expected with {kinds}, but not found with these faults in {schedules}"),
            ),
            (Verdict::NotJudged(reason), ..) => (Status::Passed, format!("not judged: {reason}")),
            (Verdict::NotFound, ..) => (Status::Passed, format!("not found in {schedules}")),
            (Verdict::Violated, ..) if expected.is_some() => {
                (Status::Passed, "violated, as expected".to_owned())
            }
            (Verdict::Violated, ..) => (
                Status::Passed,
                "violated, which does not fail the test".to_owned(),
            ),
        }
    }
}
