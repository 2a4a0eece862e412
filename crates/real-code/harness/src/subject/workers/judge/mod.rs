//! The *judge* reads the record of one run of a lock library's workers, and finds the violations in it.
//!
//! Each violation has *evidence*: either its *defects*, which are known kinds of bug, or an *excuse*, such as a pause, for which the
//! library is not to blame. Violations with the same property, cause and defects are one *class*.
//!
//! - A *hold* is a time in which a worker believes that it has the lock. A *grant* is a time in which the servers show that the worker
//!   owns the lock's key. Grants are visible only if that key is known.
//! - A *contact* is a moment at which a lock server executes a request of a worker, or sends it something.
//! - The *traits* are what the runs without faults have shown about the lock.
//! - A *control* is a further run to compare with, in which a holder may be cut off from the lock servers (*silence*).
//! - An *ambiguity* may or may not be a defect, and is reported as a warning.

mod cleanup;
mod commands;
mod coverage;
mod errors;
mod excuses;
mod handover;
mod holder;
mod last_round;
mod leftover;
mod progress;
mod recovery;
mod release;
mod renewal;
mod safety;
mod settings;
mod shared_owner;
#[cfg(test)]
mod tests;
mod waiting;
mod work;

pub(super) use self::cleanup::blame_cleanup;
pub(super) use self::commands::{bare_request, is_lock_request};
pub(super) use self::holder::breaks_connection;
pub(super) use self::settings::Settings;

use fencepost_document::collections::OrderBy;

use super::setup::Silence;
use crate::defect::{Defect, Evidence, Reason};
use crate::error::Result;
use crate::fault_kind::Kind;
use crate::findings::{Ambiguity, Observations, Pattern, Step, Traits, Violation};
use crate::names::worker_name;
use crate::property::{Cause, Property};
use crate::runner::record::{Applied, Change, Hold, Moment, Record};
use crate::schedule::Schedule;
use crate::time::Millis;

fn evidence(reason: Reason, worker: usize, at: Moment) -> Evidence {
    Evidence {
        reason,
        worker,
        time: at.time,
        steps: at.step,
    }
}

fn defect(defect: Defect, worker: usize, at: Moment) -> Evidence {
    evidence(Reason::Defect(defect), worker, at)
}

fn thread_name(worker: usize, is_second: bool) -> String {
    let suffix = if is_second { "'s second thread" } else { "" };
    format!("{}{suffix}", worker_name(worker))
}

/// Runs a schedule, in which a holder may fall silent, to compare a run with it.
type Control<'a> = dyn FnMut(&Schedule, Option<Silence>) -> Result<Record> + 'a;

/// Who could have prevented a violation, and what shows it.
type Blame = (Cause, Vec<Evidence>);

impl Violation {
    fn new(
        property: impl Into<Property>,
        (cause, mut evidence): Blame,
        message: String,
        at: Moment,
    ) -> Violation {
        evidence.sort();
        evidence.dedup_by_key(|it| it.reason);
        Violation {
            property: property.into(),
            cause,
            evidence,
            message,
            steps: at.step,
        }
    }

    fn of_library(
        property: Property,
        evidence: impl IntoIterator<Item = Evidence>,
        message: String,
        at: Moment,
    ) -> Violation {
        Violation::new(
            property,
            (Cause::Library, Vec::from_iter(evidence)),
            message,
            at,
        )
    }
}

/// Keeps the first violation of each class, so that an excused or accepted violation cannot hide a later violation of another class.
pub(super) fn keep_first(violations: &mut Vec<Violation>) {
    violations.order_by(|it| (it.class(), it.steps));
    violations.dedup_by_key(|it| it.class());
}

/// Adds the defect `wall-clock` to each violation that the same schedule does not have without this fault of a clock, and removes the
/// defects that are only its symptoms. `control` has the violations of the run without that fault.
pub(super) fn blame_clock(
    violations: &mut Vec<Violation>,
    record: &Record,
    fault: &Applied,
    control: &[Violation],
) {
    let at = Moment {
        step: fault.from.step + 1,
        ..fault.from
    };
    let is_symptom = |it: &Evidence| match it.defect() {
        // A waiter deletes a key that looks old.
        Some(Defect::UncheckedRelease) => record
            .holds_of(it.worker)
            .all(|hold| hold.from.step > it.steps),
        other => other.is_some_and(Defect::can_follow_from_clock),
    };
    for violation in violations.iter_mut().filter(|it| it.cause != Cause::Lease) {
        let class = violation.class();
        if !control.iter().any(|it| it.class().explains(&class)) {
            let evidence = &mut violation.evidence;
            evidence.retain(|it| !is_symptom(it));
            evidence.push(defect(Defect::WallClock, fault.fault.worker, at));
        }
    }
    keep_first(violations);
}

pub(super) struct Judge<'a> {
    pub(super) settings: Settings,
    pub(super) traits: &'a Traits,
    pub(super) schedule: &'a Schedule,
    pub(super) record: &'a Record,
}

impl Judge<'_> {
    pub(super) fn examine(
        &self,
        control: &mut Control<'_>,
    ) -> Result<(Vec<Violation>, Observations)> {
        let mut observations = Observations::default();
        let holds = &self.record.holds;
        // Nothing shows which of two holding threads has sent a request, so only their overlap can be judged.
        if self.has_two_holding_threads() {
            let mut found = Vec::from_iter(holds.iter().filter_map(|it| self.belief_overlap(it)));
            keep_first(&mut found);
            return Ok((found, observations));
        }
        let mut found = self.safety_violations()?;
        found.extend(self.workers().flat_map(|it| self.unexpected_errors(it)));
        found.extend(self.workers().filter_map(|it| self.spinning(it)));
        if self.record.early_end.is_none() {
            found.extend(self.progress_violations());
            self.examine_cleanup(&mut found, control)?;
        }
        // These checks compare times. Even a change of order can change those times for a correct lock, so the run must have none.
        if self.record.early_end.is_none() && self.record.applied.is_empty() {
            found.extend(self.slow_handovers(control, &mut observations)?);
            found.extend(self.leaked_connections(control)?);
            found.extend(self.wasted_lease());
            observations.wait = self.wait();
            found.extend(self.faulty_renewals(&found, control, &mut observations)?);
            if let Some(text) = self.ignored_renewal(control)? {
                let example = (self.schedule.clone(), text);
                observations
                    .ambiguities
                    .insert(Ambiguity::IgnoredRenewal, example);
            }
        }
        found.extend(self.failures_to_recover(control)?);
        observations.takeover = self.takeover();
        let errors = self.workers().find_map(|it| self.ambiguous_error(it));
        let stop = (0..holds.len()).find_map(|it| self.early_stop(it));
        let ambiguities = errors.into_iter().chain(stop);
        observations
            .ambiguities
            .extend(ambiguities.map(|(kind, text)| (kind, (self.schedule.clone(), text))));
        found.retain(|it| self.traits.obstacle(it.property).is_none());
        self.blame_shared_owner(&mut found);
        keep_first(&mut found);
        self.quote_errors(&mut found);
        Ok((found, observations))
    }

    fn is_fault_free(&self) -> bool {
        self.applied().iter().all(|it| it.fault.kind.is_order())
    }

    fn has_two_holding_threads(&self) -> bool {
        let mut holds = self.record.holds.iter();
        holds.any(|it| self.sibling_hold(it).is_some())
    }

    /// The hold of the same worker's other thread during which this hold began, if there is such a hold.
    fn sibling_hold(&self, hold: &Hold) -> Option<&Hold> {
        self.record
            .holds_of(hold.worker)
            .find(|it| it.is_second != hold.is_second && it.includes(hold.from))
    }

    fn length(&self, hold: &Hold) -> Millis {
        self.end(hold).time - hold.from.time
    }

    /// The blame for a violation by these holds, which have no excuse.
    fn blame(&self, mut defects: Vec<Evidence>, holds: &[&Hold], at: Moment) -> Blame {
        let faults = || {
            self.applied()
                .iter()
                .filter(|it| it.from <= at && !it.fault.kind.is_order())
        };
        let loses_data = |kind: Kind| {
            kind.breaks_server() || kind == Kind::Restart && self.record.has_lost_unlogged_state
        };
        if let Some(fault) = faults().find(|it| loses_data(it.fault.kind)) {
            if defects.is_empty() {
                let worker = holds.first().map_or(fault.fault.worker, |it| it.worker);
                defects.push(defect(Defect::LostGrant, worker, at));
            }
            return (Cause::Server, defects);
        }
        // A lost token, or a lost lock without a key, shows only in the writes that the replica had not received.
        if defects.is_empty() {
            let failovers = self.record.failovers.iter().filter(|it| it.at <= at);
            defects.extend(
                failovers.filter_map(|it| {
                    Some(defect(Defect::UnreplicatedGrant, it.lost_writer?, it.at))
                }),
            );
        }
        if defects
            .iter()
            .any(|it| it.defect() == Some(Defect::UnreplicatedGrant))
        {
            return (Cause::Server, defects);
        }
        let may_have_lost_lock = |hold: &&Hold| {
            let mut faults = self.faults_in_round(hold, at);
            self.expiry(hold, at).is_some()
                || self.disconnection(hold, at).is_none()
                    && !self.lacks_grant(hold)
                    && faults.any(|it| breaks_connection(it) && hold.includes(it.from))
        };
        // Without visible grants, the test cannot know whether a fault has taken the lock away, so it does not blame the library.
        let is_guess = !self.sees_grants()
            && faults().next().is_some()
            && holds.iter().any(may_have_lost_lock);
        (
            if is_guess {
                Cause::Unknown
            } else {
                Cause::Library
            },
            defects,
        )
    }

    fn end(&self, hold: &Hold) -> Moment {
        hold.until.unwrap_or(self.record.moment())
    }

    /// Whether the worker is still alive when its hold ends.
    fn outlives(&self, hold: &Hold) -> bool {
        let exit = self.record.workers[hold.worker].exit;
        exit.is_none_or(|(at, _)| at > self.end(hold))
    }

    fn work_of(&self, worker: usize) -> Millis {
        self.schedule.workload.0[worker].duration(self.settings.lease)
    }

    /// The first step at or after a time, or else the end of the run.
    fn moment_at(&self, time: Millis) -> Moment {
        let step = self.record.steps.partition_point(|it| it.time < time) + 1;
        Moment { time, step }.min(self.record.moment())
    }

    /// When a lock server executed a request of the worker, or sent it something, between these moments.
    fn contacts(
        &self,
        worker: usize,
        after: Moment,
        by: Moment,
    ) -> impl DoubleEndedIterator<Item = Moment> {
        let all = self.record.workers[worker].contacts.iter().copied();
        all.filter(move |it| after < *it && *it <= by)
    }

    /// The step that has just happened at this moment. A moment counts the steps up to and including that step.
    fn step(&self, contact: Moment) -> &Step {
        &self.record.steps[contact.step - 1]
    }

    fn pattern(&self, contact: Moment) -> &Pattern {
        let pattern = self.step(contact).pattern.as_ref();
        pattern.expect("a contact is a message")
    }

    /// Whether two contacts have the same server and the same pattern of request. Their responses may differ.
    fn is_same_request(&self, one: Moment, other: Moment) -> bool {
        self.pattern(one).has_request_of(self.pattern(other))
    }

    /// The last request that had changed the lock's key before then.
    fn change_before(&self, at: Moment) -> Option<&Change> {
        self.record
            .changes
            .iter()
            .rfind(|it| it.is_of_lock && it.at < at)
    }

    fn workers(&self) -> impl Iterator<Item = usize> + use<> {
        0..self.schedule.workload.0.len()
    }

    fn sees_grants(&self) -> bool {
        self.traits.lock_key.is_some()
    }

    /// The faults of a worker, and those of the servers.
    fn faults_of(&self, worker: usize) -> impl Iterator<Item = &Applied> {
        let faults = self.applied().iter().filter(|it| !it.fault.kind.is_order());
        faults.filter(move |it| it.fault.worker == worker || it.fault.kind.strikes_server())
    }
}
