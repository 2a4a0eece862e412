//! Finds the safety violations in one run of `fencepost test`: the violations that happen at one step, such as two holders at the same
//! time or a lost update. The checker of `fencepost audit` finds the violations that concern grants and the data.
//!
//! A *hold* is a time in which a worker believes that it has the lock, so `belief-overlap` is a failure of mutual exclusion. A *grant* is
//! a time in which the servers show that the worker owns the lock's key, and its end is a pair of a moment and a reason. A holder is
//! *stale* if it no longer has the lock. The *blame* for a violation is its cause with the evidence: either the *defects* (known kinds of
//! bug), or an *excuse*, such as a pause, which shows that no lock library could have prevented the violation.

use fencepost_audit::{History, Op, Property as Audited, Verdict, show_duration};

use super::excuses::excused;
use super::{Blame, Judge, Violation, defect, thread_name};
use crate::defect::{Defect, Excuse};
use crate::error::{Error, Result};
use crate::names::worker_name;
use crate::property::{Cause, Property};
use crate::runner::record::{End, Hold, Moment, Write, nanos};

/// How long after the end of its grant a worker does something.
fn lateness(at: Moment, (ended, end): (Moment, End)) -> String {
    let event = if end == End::Released {
        "release"
    } else {
        "lease has ended"
    };
    match at.time - ended.time {
        0 => format!("after its {event}"),
        time => format!("{} after its {event}", show_duration(nanos(time))),
    }
}

impl Judge<'_> {
    pub(super) fn safety_violations(&self) -> Result<Vec<Violation>> {
        let record = self.record;
        let mut found = self.audit()?;
        for seen in &record.key_violations {
            let name = match seen.property {
                Property::ShortLease => Defect::ShortLease,
                _ => Defect::UncheckedRenewal,
            };
            found.push(Violation::of_library(
                seen.property,
                [defect(name, seen.worker, seen.at)],
                seen.message.clone(),
                seen.at,
            ));
        }
        for hold in &record.holds {
            let violations = [
                self.hold_without_grant(hold),
                self.hold_after_expiry(hold),
                self.belief_overlap(hold),
            ];
            found.extend(violations.into_iter().flatten());
        }
        found.extend(
            record
                .writes
                .iter()
                .filter_map(|it| self.unlocked_write(it)),
        );
        Ok(found)
    }

    fn audit(&self) -> Result<Vec<Violation>> {
        let record = self.record;
        // An audit knows only exclusive locks.
        let is_reader = |name: &str| {
            record
                .holds
                .iter()
                .any(|it| it.is_shared && worker_name(it.worker) == name)
        };
        // `indices` maps each event that the audit gets back to its position in the record.
        let (indices, events): (Vec<_>, Vec<_>) = (record.events.iter().cloned().enumerate())
            .filter(|(_, it)| it.op == Op::Write || !is_reader(&it.client))
            .unzip();
        let options = fencepost_audit::Options {
            explicit_holds: true,
            examples: events.len(),
            ..Default::default()
        };
        let report = History::of(&events).and_then(|it| fencepost_audit::check(&it, &options));
        let results = report.map_err(Error::new)?.properties.into_iter();
        let mut found = Vec::new();
        for result in results.filter(|it| it.verdict == Verdict::Violated) {
            for finding in result.findings {
                let at = record.event_moments[indices[finding.culprit]];
                let by_last_request = |name| {
                    let evidence = self.change_before(at).map(|it| defect(name, it.worker, at));
                    (Cause::Library, Vec::from_iter(evidence))
                };
                let blame = match result.property {
                    // The record says more about these properties than the history does, so other functions of this file judge them.
                    Audited::BeliefOverlap | Audited::HoldAfterExpiry | Audited::UnlockedWrite => {
                        continue;
                    }
                    Audited::ForeignRelease
                        if self
                            .change_before(at)
                            .is_some_and(|it| self.is_acquisition(it)) =>
                    {
                        by_last_request(Defect::EarlyTakeover)
                    }
                    Audited::ForeignRelease => by_last_request(Defect::UncheckedRelease),
                    Audited::RegrantWhileHolding => by_last_request(Defect::UncheckedRenewal),
                    Audited::GrantOverlap => {
                        let mut grants = record.grants.iter();
                        let taken = grants
                            .rfind(|it| it.end.is_some_and(|it| it.0 <= at && it.1.is_early()));
                        self.blame(
                            Vec::from_iter(taken.and_then(|it| self.taking(it))),
                            &[],
                            at,
                        )
                    }
                    Audited::TokenOrder => self.blame(Vec::new(), &[], at),
                    Audited::StaleOverwrite | Audited::LostUpdate => {
                        let is_involved = |write: &&Write| {
                            finding.events.iter().any(|it| indices[*it] == write.event)
                        };
                        self.blame_for_conflict(record.writes.iter().filter(is_involved), at)
                    }
                };
                found.push(Violation::new(result.property, blame, finding.message, at));
            }
        }
        Ok(found)
    }

    /// The blame for a stale overwrite or a lost update between these writes.
    fn blame_for_conflict<'a>(&self, writes: impl Iterator<Item = &'a Write>, at: Moment) -> Blame {
        let record = self.record;
        let mut writes: Vec<_> = writes
            .filter_map(|it| Some((&record.holds[it.hold?], record.event_moments[it.event])))
            .collect();
        let holds: Vec<_> = writes.iter().map(|it| it.0).collect();
        // Two writers are bound to conflict once both hold, so an excuse must date from then.
        let decided = match holds[..] {
            [a, b] if a.from != b.from => a.from.max(b.from),
            _ => at,
        };
        if let Some(excuse) = holds.iter().find_map(|it| self.write_excuse(it, decided)) {
            return (Cause::Lease, vec![excuse]);
        }
        writes.retain(|(hold, at)| self.write_excuse(hold, *at).is_none());
        self.blame(self.defects_of(writes), &holds, decided)
    }

    fn hold_without_grant(&self, hold: &Hold) -> Option<Violation> {
        if !self.lacks_grant(hold) {
            return None;
        }
        let reason = match self.rival_with_same_owner(hold.worker, hold.from) {
            Some(rival) => format!("the lock belongs to {}", worker_name(rival)),
            None if self.has_asked(hold) => "it was not granted the lock".to_owned(),
            None => "none of its requests has reached a lock server".to_owned(),
        };
        let message = format!(
            "{} believes that it holds the lock, but {reason}",
            worker_name(hold.worker)
        );
        Some(Violation::new(
            Property::HoldWithoutGrant,
            self.blame(vec![self.missing_grant(hold)], &[], hold.from),
            message,
            hold.from,
        ))
    }

    fn hold_after_expiry(&self, hold: &Hold) -> Option<Violation> {
        let at = hold.from;
        let end = self
            .record
            .end_of_grant(hold)
            .filter(|it| it.0 <= at && matches!(it.1, End::Expired | End::Disconnected))?;
        // The library can check the time after the reply, but the worker can pause just after that check.
        let blame = if self.was_stalled(hold, at) {
            (Cause::Lease, vec![excused(Excuse::Stalled, hold, at)])
        } else if self.stopped_after_disconnection(hold, at) {
            (Cause::Lease, vec![excused(Excuse::Disconnected, hold, at)])
        } else {
            self.blame(self.defects_of([(hold, at)]), &[hold], at)
        };
        let message = format!(
            "{} begins to use the lock {}",
            worker_name(hold.worker),
            lateness(at, end)
        );
        Some(Violation::new(Audited::HoldAfterExpiry, blame, message, at))
    }

    /// Whether more workers hold than the lock admits.
    pub(super) fn are_too_many(&self, holds: &[&Hold]) -> bool {
        holds.len() > self.settings.permits && holds.iter().any(|it| !it.is_shared)
    }

    /// The holds at a moment, the oldest first.
    pub(super) fn holds_at(&self, at: Moment) -> Vec<&Hold> {
        self.record
            .holds
            .iter()
            .filter(|it| it.includes(at))
            .collect()
    }

    /// Whether too many workers held the lock at some time during this hold.
    pub(super) fn is_overlapped(&self, hold: &Hold) -> bool {
        self.record
            .holds
            .iter()
            .any(|it| hold.includes(it.from) && self.are_too_many(&self.holds_at(it.from)))
    }

    pub(super) fn belief_overlap(&self, new: &Hold) -> Option<Violation> {
        let at = new.from;
        let mut holds = Some(self.holds_at(at)).filter(|it| self.are_too_many(it))?;
        let names: Vec<_> = holds
            .iter()
            .map(|it| thread_name(it.worker, it.is_second))
            .collect();
        let (last, others) = names.split_last()?;
        let length = match holds.iter().map(|it| self.end(it).time).min()? - at.time {
            0 => "at the same time".to_owned(),
            time => format!("for at least {}", show_duration(nanos(time))),
        };
        let all = if others.len() == 1 { "both" } else { "all" };
        let message = format!(
            "{} and {last} {all} believe that they hold the lock {length}",
            others.join(", ")
        );
        let excuses = holds.iter().filter_map(|it| self.excuse(it, at)).collect();
        holds.retain(|it| self.excuse(it, at).is_none());
        // `holds` now has only the holds without an excuse. If those alone are not too many, the lease is the cause.
        let blame = if let Some(sibling) = self.sibling_hold(new) {
            let is_shared = new.grant.is_some() && new.grant == sibling.grant;
            (
                Cause::Library,
                Vec::from_iter(is_shared.then(|| defect(Defect::SharedGrant, new.worker, at))),
            )
        } else if self.are_too_many(&holds) {
            // The overlap lasts, so what a stale holder does later is a part of it.
            let stale = holds.iter().filter(|it| self.is_stale(it, at));
            self.blame(
                self.defects_of(stale.map(|it| (*it, self.end(it)))),
                &holds,
                at,
            )
        } else {
            (Cause::Lease, excuses)
        };
        Some(Violation::new(Audited::BeliefOverlap, blame, message, at))
    }

    fn unlocked_write(&self, write: &Write) -> Option<Violation> {
        let at = self.record.event_moments[write.event];
        let when = match self.record.last_grant(write.worker, at) {
            None => "without a grant".to_owned(),
            // A lease that was taken early is another property's violation.
            Some(grant) => lateness(at, grant.end.filter(|it| it.0 <= at && !it.1.is_early())?),
        };
        let hold = write.hold.map(|it| &self.record.holds[it]);
        let blame = match hold.and_then(|it| self.write_excuse(it, at)) {
            Some(excuse) => (Cause::Lease, vec![excuse]),
            None => self.blame(self.defects_of(hold.map(|it| (it, at))), &[], at),
        };
        let message = format!("{} writes {when}", worker_name(write.worker));
        Some(Violation::new(Audited::UnlockedWrite, blame, message, at))
    }
}
