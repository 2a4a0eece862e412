//! Names the *defects* (known kinds of bug) that explain why a worker believes that it holds a lock which it does not have.
//!
//! - A *hold* is a time in which a worker believes that it has the lock. A *grant* is a time in which the servers show that the worker
//!   owns the lock's key. Grants are visible only if that key is known.
//! - A *contact* is a moment at which a lock server executes a request of a worker, or sends it something. A response is *usual* if a
//!   worker that runs alone gets it too.
//! - A holder is *stalled* if a pause, or a delayed request to the data store, kept it from noticing the loss of its lock.
//! - *Evidence* is a defect with its worker and its moment. A moment with the step `usize::MAX` is the very end of that time.

use super::{Judge, defect};
use crate::defect::{Defect, Evidence};
use crate::fault_kind::Kind;
use crate::findings::Action;
use crate::property::Property;
use crate::runner::record::{Applied, Change, End, ErrorKind, Grant, Hold, Moment};
use crate::server::node::{PRIMARY, STORE};

/// Whether a running worker's requests to a lock server get no answer while the fault lasts.
fn withholds_answers(applied: &Applied) -> bool {
    let kind = applied.fault.kind;
    kind.is_partition()
        || applied.node != STORE && matches!(kind, Kind::Slow | Kind::Delay | Kind::DelayReply)
}

/// Whether a request to a lock server ends in an error.
fn causes_error(applied: &Applied) -> bool {
    applied.fault.kind.fails_one_node() || applied.fault.kind == Kind::Reset
}

pub(crate) fn breaks_connection(applied: &Applied) -> bool {
    causes_error(applied) && applied.fault.kind != Kind::ErrorReply
}

impl Judge<'_> {
    /// The defects of the holds that had lost the lock, each by the moment that is paired with it. The result is empty if any of those
    /// holds fits no defect, so that `--accept` for the other defects cannot hide it.
    pub(super) fn defects_of<'a>(
        &self,
        holds: impl IntoIterator<Item = (&'a Hold, Moment)>,
    ) -> Vec<Evidence> {
        let each = holds
            .into_iter()
            .filter_map(|(hold, by)| self.defects_of_hold(hold, by));
        let each: Vec<_> = each.collect();
        if each.iter().any(Vec::is_empty) {
            Vec::new()
        } else {
            each.concat()
        }
    }

    /// The defects of one hold, or `None` if nothing shows that the hold had lost the lock by the moment `by`.
    fn defects_of_hold(&self, hold: &Hold, by: Moment) -> Option<Vec<Evidence>> {
        if self.lacks_grant(hold) {
            return Some(vec![self.missing_grant(hold)]);
        }
        if let Some(evidence) = self.shared_row(hold) {
            return Some(vec![evidence]);
        }
        let (lost, end) = self.loss(hold).filter(|it| it.0 <= by)?;
        let mut found = match hold
            .grant
            .and_then(|it| self.taking(&self.record.grants[it]))
        {
            Some(taking) => vec![taking],
            None if self.has_short_lease(lost) => {
                vec![defect(Defect::ShortLease, hold.worker, lost)]
            }
            None => self.lapse(hold, lost, end),
        };
        if self.traits.is_session_only() {
            return Some(found);
        }
        let last = by.min(self.end(hold));
        found.extend(self.unchecked_renewal(hold, by));
        found.extend(
            self.ignored_refusal(hold, lost, last)
                .filter(|_| end != End::Released),
        );
        let noticed_by = self.resumption(hold).max(lost.time) + self.settings.detection_time();
        // The server has lost the key, and the only defect so far says so. A holder that renews should have noticed the loss by now.
        if end == End::Lost && found.len() == 1 && self.traits.renews && last.time > noticed_by {
            found.push(defect(Defect::UnwatchedKey, hold.worker, lost));
        }
        if found.is_empty() && self.was_stalled(hold, by) {
            found.extend(self.silence_after_stall(hold));
        }
        Some(found)
    }

    /// Whether the run shows that the holder did not have the lock at this moment.
    pub(super) fn is_stale(&self, hold: &Hold, at: Moment) -> bool {
        self.lacks_grant(hold)
            || self.shared_row(hold).is_some()
            || self.loss(hold).is_some_and(|it| it.0 <= at)
    }

    /// Whether the worker had a contact with a lock server before this hold. A hold before the judged part of the run passes too.
    pub(super) fn has_asked(&self, hold: &Hold) -> bool {
        self.contacts(hold.worker, self.start_of(hold.worker), hold.from)
            .next()
            .is_some()
            || hold.from <= self.start_of(hold.worker)
    }

    pub(super) fn lacks_grant(&self, hold: &Hold) -> bool {
        !self.has_asked(hold) || self.sees_grants() && hold.grant.is_none()
    }

    /// The defect of a hold without a grant. The worker is assumed to have mistaken an error for a grant, unless the server has responded
    /// as usual since that error, or has rejected a further attempt.
    pub(super) fn missing_grant(&self, hold: &Hold) -> Evidence {
        // A fault at the first request of the hold has the same moment as the hold.
        let faults = self.faults_in_round(hold, hold.from);
        // A fault that has made the previous release fail is not an error of this acquisition.
        let mut errors = self.record.workers[hold.worker].errors.iter();
        let last_error = errors.rfind(|error| error.at < hold.from);
        let released = last_error
            .filter(|error| error.kind == ErrorKind::Release)
            .map(|error| error.at);
        let has_failed = faults
            .filter(|fault| {
                fault.from < hold.from
                    && (released <= Some(fault.from) || fault.until > hold.from.time)
            })
            .any(|it| {
                let has_timed_out = withholds_answers(it) && it.until > hold.from.time;
                has_timed_out
                    || causes_error(it)
                        && !self.has_usual_answer(hold, it.from, hold.from)
                        && !self.has_asked_again(hold, it)
            });
        let name = if has_failed {
            Defect::ErrorAsGrant
        } else {
            Defect::AssumedGrant
        };
        defect(name, hold.worker, hold.from)
    }

    /// Whether the server that failed has since responded to a request of a kind that a lone worker sends too. This does not count after
    /// a failover, because a former primary may go on failing.
    fn has_asked_again(&self, hold: &Hold, fault: &Applied) -> bool {
        let server = Some(fault.node.max(PRIMARY));
        let mut contacts = self.contacts(hold.worker, fault.from, hold.from);
        !fault.fault.kind.promotes_replica()
            && contacts.any(|contact| {
                let pattern = self.pattern(contact);
                let mut usual = self.traits.usual_exchanges.iter();
                *self.record.sendings.get(&contact).unwrap_or(&contact) > fault.from
                    && self.step(contact).action == Action::Call
                    && pattern.node == server
                    && usual.any(|usual| usual.has_request_of(pattern))
            })
    }

    /// When and how the holder lost the lock. If grants are not visible, this is a moment by which a whole lease had passed without
    /// a renewal.
    fn loss(&self, hold: &Hold) -> Option<(Moment, End)> {
        if self.sees_grants() {
            return self.record.end_of_grant(hold);
        }
        if let Some(at) = self.disconnection(hold, self.end(hold)) {
            return Some((at, End::Disconnected));
        }
        let lease = self.shortest_life()?;
        // The reply that granted the lock was held back for at least a whole lease.
        let is_late = self.faults_in_round(hold, hold.from).any(|it| {
            matches!(it.fault.kind, Kind::DelayReply | Kind::PauseReply)
                && it.until == hold.from.time
                && it.from.time + lease <= it.until
        });
        if is_late {
            return Some((hold.from, End::Expired));
        }
        let replaced = self
            .replacement(hold)
            .filter(|_| !self.traits.is_session_only())?;
        let since = Moment {
            time: replaced.time.checked_sub(lease)?,
            step: usize::MAX,
        };
        let has_lapsed = hold.from <= since && !self.has_usual_answer(hold, since, replaced);
        has_lapsed.then_some((replaced, End::Expired))
    }

    /// Whether a lock server answered between these moments as it answers a worker that is alone.
    fn has_usual_answer(&self, hold: &Hold, after: Moment, by: Moment) -> bool {
        self.contacts(hold.worker, after, by)
            .any(|it| self.is_usual(it))
    }

    pub(super) fn is_usual(&self, contact: Moment) -> bool {
        self.traits.usual_exchanges.contains(self.pattern(contact))
    }

    /// The defects that explain why the worker still held the lock when its lease or its session ended, at the moment `lost`.
    fn lapse(&self, hold: &Hold, lost: Moment, end: End) -> Vec<Evidence> {
        let named = |name, at| vec![defect(name, hold.worker, at)];
        if self.end(hold) < lost || self.was_stalled(hold, lost) {
            return Vec::new();
        } else if end == End::Disconnected {
            let name = if self.traits.renews {
                Defect::FailedRenewal
            } else {
                Defect::UnwatchedSession
            };
            return named(name, lost);
        } else if lost <= hold.from {
            return named(Defect::LateGrant, hold.from);
        } else if !self.traits.renews && self.has_renewed(hold, lost) {
            return named(Defect::LateRenewal, self.resumed_at(hold, lost));
        }
        let faults = self
            .faults_in_round(hold, lost)
            .filter(|_| self.traits.renews);
        let found: Vec<_> = faults
            .filter_map(|it| self.effect_on_renewal(hold, it, lost))
            .flat_map(|it| named(it, lost))
            .collect();
        if found.is_empty() {
            named(Defect::MissedRenewal, lost)
        } else {
            found
        }
    }

    /// How a fault has kept a holder from renewing the lease that it then lost, if it has.
    fn effect_on_renewal(&self, hold: &Hold, fault: &Applied, lost: Moment) -> Option<Defect> {
        if withholds_answers(fault) && lost.time <= fault.until {
            return Some(Defect::HungRenewal);
        }
        // In the fault's last instant, the server may execute a request whose answer is lost, or whose sender has timed out.
        let ended = Moment {
            time: fault.until,
            step: usize::MAX,
        };
        // The usual responses might belong only to a new connection, so the lease must have lasted too.
        let has_recovered = self.has_usual_answer(hold, ended, lost)
            && lost.time > fault.until.saturating_add(self.settings.longest_lease());
        let is_in_hold = fault.from >= hold.from || fault.until > hold.from.time;
        let has_failed =
            (causes_error(fault) || withholds_answers(fault)) && is_in_hold && !has_recovered;
        has_failed.then_some(Defect::FailedRenewal)
    }

    /// The first step at which no fault that had begun by then keeps an answer from the holder.
    fn resumed_at(&self, hold: &Hold, at: Moment) -> Moment {
        // A fault of a reply is recorded just before its request.
        let faults = self.faults_in_round(hold, at).filter(|it| {
            let kind = it.fault.kind;
            kind.is_pause() || kind.is_partition() || kind == Kind::DelayReply
        });
        match faults.map(|it| it.until).max().filter(|it| *it > at.time) {
            Some(time) => self.moment_at(time),
            None => at,
        }
    }

    /// A request during the hold that has taken the lock again, or has extended a rival's grant.
    fn unchecked_renewal(&self, hold: &Hold, by: Moment) -> Option<Evidence> {
        let grants = self.record.grants.iter().map(|it| (it.worker, it.from));
        let extensions = self
            .record
            .key_violations
            .iter()
            .filter(|it| it.property != Property::ShortLease);
        let mut all = grants.chain(extensions.map(|it| (it.worker, it.at)));
        let (worker, at) =
            all.find(|&(worker, at)| worker == hold.worker && hold.includes(at) && at <= by)?;
        Some(defect(Defect::UncheckedRenewal, worker, at))
    }

    /// A refused renewal after the loss, if the holder then goes on for a quarter of a lease.
    fn ignored_refusal(&self, hold: &Hold, lost: Moment, by: Moment) -> Option<Evidence> {
        let mut answers = self.contacts(hold.worker, lost.max(hold.from), self.end(hold));
        let refusal = answers.find(|it| self.is_refusal(hold.worker, *it))?;
        let told = self.resumed_at(hold, refusal);
        let could_stop = told.time.max(self.resumption(hold));
        let goes_on =
            self.end(hold).time.saturating_sub(could_stop) > self.settings.reaction_time();
        // After a stall, going on is what ends the excuse, even for an earlier write.
        let matters = told <= by || self.was_stalled(hold, by);
        (goes_on && matters).then(|| defect(Defect::RefusedRenewal, hold.worker, told))
    }

    /// The defect of a holder that resumes after a stall, and then lets a whole lease pass without contacting a lock server.
    fn silence_after_stall(&self, hold: &Hold) -> Option<Evidence> {
        let resumed = self.moment_at(self.resumption(hold));
        let lease = resumed.time..=resumed.time + self.settings.lease;
        let mut contacts = self.contacts(hold.worker, hold.from, self.end(hold));
        let is_silent = contacts.all(|it| !lease.contains(&it.time));
        is_silent.then(|| defect(Defect::MissedRenewal, hold.worker, resumed))
    }

    /// Whether a request has given its worker a grant under which it then holds.
    pub(super) fn is_acquisition(&self, change: &Change) -> bool {
        let mut grants = self
            .record
            .holds_of(change.worker)
            .filter_map(|it| it.grant);
        grants.any(|it| {
            let from = self.record.grants[it].from;
            from.time == change.at.time && self.change_before(from) == Some(change)
        })
    }

    /// The defect of whoever ended a grant before its time.
    pub(super) fn taking(&self, grant: &Grant) -> Option<Evidence> {
        let (at, end) = grant.end?;
        if end == End::Lost {
            let is_failover = self
                .record
                .failovers
                .iter()
                .any(|it| it.at.time == at.time && it.at <= at);
            let name = if is_failover {
                Defect::UnreplicatedGrant
            } else {
                Defect::LostGrant
            };
            return Some(defect(name, grant.worker, at));
        }
        let change = self.change_before(at)?;
        let taker = change.worker;
        let last_hold = self.record.holds_of(taker).rfind(|it| it.from < at);
        // A renewal can consist of several requests, of which only the first leaves during the hold.
        let is_renewing = last_hold.is_some_and(|hold| {
            hold.includes(at)
                || change.sent < self.end(hold).time
                || self.faults_of(taker).any(|it| {
                    withholds_answers(it)
                        && it.node != STORE
                        && hold.includes(it.from)
                        && it.until == at.time
                })
        });
        let name = match end {
            // The release of an earlier round has arrived late.
            End::Released if change.sent < grant.from.time => Defect::UncheckedRelease,
            End::Released => Defect::EarlyRelease,
            End::Replaced | End::Deleted if self.is_acquisition(change) => Defect::EarlyTakeover,
            End::Replaced if last_hold.is_none() => Defect::EarlyTakeover,
            End::Replaced if is_renewing => Defect::UncheckedRenewal,
            End::Replaced | End::Deleted => Defect::UncheckedRelease,
            End::Expired | End::Disconnected | End::Lost => return None,
        };
        Some(defect(name, taker, at))
    }
}
