//! Judges the errors and exits of workers in one run of `fencepost test`: `unexpected-error` and `worker-failure`.
//!
//! A *worker* is a real process that uses the lock library under test. The test injects faults, and the `Judge` reads
//! the record of the run afterwards. An error is a violation only if nothing excuses it, such as a fault or the end of
//! a lease.
//!
//! - A *round* is one acquisition, the work under the lock, and the release.
//! - A *hold* lasts from a worker's `hold` to its `drop` or its end, so it is what the worker believes. A *grant* is
//!   the time in which it owns the lock's key on a majority of the servers. Grants show only if that key is known.
//! - A *support file* is the code from `fencepost new` that runs a worker's rounds and reports its exceptions. Without
//!   one, the test has only the worker's exit status and standard error to go by.
//! - A *contact* is a moment at which a lock server executes a request of a worker, or sends it something.
//! - A run is *fault-free* if at most the order of its events was changed. When only the last round is judged, the run
//!   counts as fault-free too.

use std::collections::BTreeSet;

use super::{Judge, Violation, defect, thread_name};
use crate::defect::Defect;
use crate::fault_kind::Kind;
use crate::findings::Ambiguity;
use crate::names::worker_name;
use crate::property::Property;
use crate::runner::record::{Applied, End, ErrorKind, Hold, Moment, ReportedError};

use crate::server::node::STORE;

impl Judge<'_> {
    /// A worker gets the lock and releases it without an error, unless a fault or the end of its lease explains one.
    pub(super) fn unexpected_errors(&self, worker: usize) -> impl Iterator<Item = Violation> {
        let errors = self.record.workers[worker].errors.iter().cloned();
        // After a fault, an attempt may meet a dead connection or session. `stuck-lock` reports a
        // worker whose attempts keep failing.
        let errors = errors
            .filter(|error| self.settings.last_round.is_none() || error.kind != ErrorKind::Acquire);
        errors.chain(self.death(worker)).filter_map(move |error| {
            let (name, stage) = match error.kind {
                ErrorKind::Acquire if self.is_fault_free() => (Defect::AcquireError, "acquisition"),
                ErrorKind::Release if self.should_have_released(worker, &error) => {
                    (Defect::ReleaseError, "release")
                }
                _ => return None,
            };
            let message = format!(
                "the {stage} by {} fails: {}",
                thread_name(worker, error.is_second),
                error.text
            );
            Some(Violation::of_library(
                Property::UnexpectedError,
                [defect(name, worker, error.at)],
                message,
                error.at,
            ))
        })
    }

    /// Adds to each message the error that the worker at fault has just got, if there is one.
    pub(super) fn quote_errors(&self, violations: &mut [Violation]) {
        for violation in violations {
            let is_stuck = violation.property == Property::StuckLock;
            let last_error = |worker: usize, steps: usize| {
                let conduct = &self.record.workers[worker];
                let contact = conduct.contacts.iter().rfind(|at| at.step <= steps)?;
                // Of a waiter's repeated errors, only the first is recorded.
                let since = if is_stuck {
                    self.start_of(worker)
                } else {
                    *contact
                };
                let reported = || {
                    let mut errors = conduct.errors.iter();
                    let error = errors.rfind(|error| since < error.at && error.at.step <= steps);
                    error.map(|error| &error.text)
                };
                Some((
                    worker,
                    self.record.error_replies.get(contact).or_else(reported)?,
                ))
            };
            let error = if is_stuck {
                let waiters = self.workers();
                waiters
                    .filter(|worker| self.record.is_waiting(*worker, self.settings.rounds))
                    .find_map(|worker| last_error(worker, violation.steps))
            } else {
                let defects = violation.evidence.iter();
                defects
                    .filter(|evidence| evidence.defect().is_some())
                    .find_map(|evidence| last_error(evidence.worker, evidence.steps))
            };
            if let Some((worker, text)) = error {
                let text = text.trim_matches('"');
                if !violation.message.contains(text.trim_end_matches('…')) {
                    violation.message +=
                        &format!("; {} got the error `{text}`", worker_name(worker));
                }
            }
        }
    }

    /// The exit of a worker in a run without faults, as an error, unless `worker-failure` reports it. Without a support
    /// file, a worker may exit to give up, so only its death by a signal counts.
    pub(super) fn death(&self, worker: usize) -> Option<ReportedError> {
        let conduct = &self.record.workers[worker];
        let (at, status) = conduct
            .exit
            .filter(|(_, status)| conduct.reports_errors || status.code().is_none())?;
        let kind = match self.record.has_round_left(worker, self.settings.rounds) {
            true => ErrorKind::Acquire,
            false if status.success() && self.has_sent_release(worker) => return None,
            false => ErrorKind::Release,
        };
        (self.is_fault_free() && self.worker_failure(worker).is_none()).then(|| ReportedError {
            kind,
            is_second: false,
            text: format!("it {}", self.step(at).text),
            at,
        })
    }

    /// Whether the worker has sent a request that may concern the lock after its last hold. Other rules judge whether that release works.
    fn has_sent_release(&self, worker: usize) -> bool {
        self.record
            .holds_of(worker)
            .next_back()
            .is_some_and(|hold| {
                self.contacts(worker, self.end(hold), self.record.moment())
                    .any(|it| self.may_concern_lock(it))
            })
    }

    /// Whether the error follows a hold that has done its work and still had the lock.
    fn should_have_released(&self, worker: usize, error: &ReportedError) -> bool {
        let holds = &self.record.holds;
        let Some(index) = holds.iter().rposition(|it| {
            (it.worker, it.is_second) == (worker, error.is_second) && it.from < error.at
        }) else {
            return false;
        };
        let (hold, end) = (&holds[index], self.end(&holds[index]));
        let is_done = !self.is_cut_short(index)
            && (self.has_written(index) || !self.traits.writers.contains(&worker));
        let has_lock = (self.traits.extends_lease
            || self.length(hold) < self.settings.fresh_lease())
            && !self.is_stale(hold, end)
            && !self.is_overlapped(hold);
        // Whether the release has failed immediately and without a contact, so that no server has caused the error.
        let is_local =
            error.at.time == end.time && self.contacts(worker, end, error.at).next().is_none();
        let mut faults = self.record.faults();
        is_done
            && has_lock
            && (self.is_fault_free()
                || is_local && faults.all(|it| self.delays_other_thread(it, hold)))
    }

    /// Whether a fault has delayed a reply for which this holder did not wait, until some time during its hold.
    fn delays_other_thread(&self, applied: &Applied, hold: &Hold) -> bool {
        applied.fault.kind == Kind::DelayReply
            && applied.from < hold.from
            && applied.until < self.end(hold).time
            && (hold.from.time < applied.until || self.schedule.has_threads)
    }

    /// An error without a fault that may only mean that the lock is taken, or that a fixed lease has ended.
    pub(super) fn ambiguous_error(&self, worker: usize) -> Option<(Ambiguity, String)> {
        let conduct = self
            .is_fault_free()
            .then_some(&self.record.workers[worker])?;
        let name = worker_name(worker);
        Some(if conduct.reports_errors {
            let error = conduct
                .errors
                .iter()
                .find(|it| it.kind == ErrorKind::Undeclared)?;
            (
                Ambiguity::UndeclaredError,
                format!("{name}'s acquisition fails with `{}`", error.text),
            )
        } else {
            (
                Ambiguity::UnreportedError,
                format!("{name} prints `{}`", conduct.logged_error.as_ref()?),
            )
        })
    }

    /// The violation if a worker exits with a failure and has no excuse. It may fail if it cannot reach a majority, has
    /// lost its lease, or gives up on a lock that is taken.
    pub(super) fn worker_failure(&self, worker: usize) -> Option<Violation> {
        let record = self.record;
        // An exit is a moment and a status. The end of a grant, below, is a moment and a reason.
        let (at, _) = record.workers[worker].exit.filter(|it| !it.1.success())?;
        let faults = self.faults_of(worker).filter(|it| it.from <= at);
        // Any fault other than the failure of a single lock server is an excuse, and ends the function here.
        let failed_nodes: BTreeSet<_> = faults
            .map(|it| (it.fault.kind.fails_one_node() && it.node != STORE).then_some(it.node))
            .collect::<Option<_>>()?;
        let last_hold = record.holds_of(worker).next_back();
        let has_lost_lease = match record.last_grant(worker, at) {
            Some(grant) => grant
                .end
                .is_some_and(|it| it.0 <= at && it.1 != End::Released),
            None => last_hold.is_some_and(|it| self.expiry(it, self.end(it)).is_some()),
        };
        let is_taken = self
            .workers()
            .any(|it| it != worker && self.may_have_lock(it, at));
        let circumstance = match failed_nodes.len() {
            _ if has_lost_lease || is_taken => return None,
            0 if last_hold.is_some() => "no fault has affected it",
            failed @ 1.. if 2 * failed < self.settings.nodes.into() => {
                "a majority of the servers responds"
            }
            _ => return None,
        };
        let message = format!(
            "although {circumstance}, {} {}",
            worker_name(worker),
            self.step(at).text
        );
        Some(Violation::of_library(
            Property::WorkerFailure,
            None,
            message,
            at,
        ))
    }

    /// Whether a worker has the lock, or has asked for it in that instant and may have a part of it.
    fn may_have_lock(&self, worker: usize, at: Moment) -> bool {
        let record = self.record;
        let has_grant = record
            .last_grant(worker, at)
            .is_some_and(|it| it.end.is_none_or(|it| it.0 > at));
        let has_asked = record.workers[worker]
            .contacts
            .iter()
            .any(|it| it.time == at.time && *it < at);
        // Without grants, a worker with a fault can have left the lock behind.
        let may_have_left_it = !self.sees_grants()
            && self
                .faults_of(worker)
                .any(|it| !it.fault.kind.strikes_server());
        has_grant
            || has_asked
            || may_have_left_it
            || record.holds_of(worker).any(|it| it.includes(at))
    }
}
