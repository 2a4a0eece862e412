//! The violations that happen at one step. The audit's checker finds those of grants and of the data.

use fencepost_audit::{History, Op, Property as Audited, Verdict, show_duration};

use super::{Judge, Violation};
use crate::error::{Error, Result};
use crate::property::{Cause, Property};
use crate::schedule::worker_name;
use crate::simulation::record::{End, Hold, Moment, Write, nanos};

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
        for (property, message, at) in record.key_violations.iter().cloned() {
            found.push(Violation::new(property, Cause::Library, message, at));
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
                let cause = match result.property {
                    // The record says more about these than the history does.
                    Audited::BeliefOverlap | Audited::HoldAfterExpiry | Audited::UnlockedWrite => {
                        continue;
                    }
                    Audited::ForeignRelease | Audited::RegrantWhileHolding => Cause::Library,
                    Audited::GrantOverlap | Audited::TokenOrder => self.cause(false, &[], at),
                    Audited::StaleOverwrite | Audited::LostUpdate => {
                        let is_involved = |write: &&Write| {
                            finding.events.iter().any(|it| indices[*it] == write.event)
                        };
                        self.cause_of_conflict(record.writes.iter().filter(is_involved), at)
                    }
                };
                found.push(Violation::new(result.property, cause, finding.message, at));
            }
        }
        Ok(found)
    }

    fn cause_of_conflict<'a>(&self, writes: impl Iterator<Item = &'a Write>, at: Moment) -> Cause {
        let holds: Vec<_> = writes
            .filter_map(|it| Some(&self.record.holds[it.hold?]))
            .collect();
        // Two writers are bound to conflict once both hold, so an excuse must date from then.
        let decided = match holds[..] {
            [a, b] if a.from != b.from => a.from.max(b.from),
            _ => at,
        };
        self.cause(
            holds.iter().any(|it| self.is_write_excused(it, decided)),
            &holds,
            decided,
        )
    }

    fn hold_without_grant(&self, hold: &Hold) -> Option<Violation> {
        let first_contact = self.record.workers[hold.worker].contacts.first();
        let reason = if first_contact.is_none_or(|it| *it > hold.from) {
            "no request of it has reached a lock server"
        } else if self.sees_grants() && hold.grant.is_none() {
            "it was not granted the lock"
        } else {
            return None;
        };
        let message = format!("{} acts as holder, but {reason}", worker_name(hold.worker));
        Some(Violation::new(
            Property::HoldWithoutGrant,
            self.cause(false, &[], hold.from),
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
        let is_excused = self.was_stalled(hold, at) || self.stopped_after_disconnection(hold, at);
        let message = format!(
            "{} begins to act as holder {}",
            worker_name(hold.worker),
            lateness(at, end)
        );
        Some(Violation::new(
            Audited::HoldAfterExpiry,
            self.cause(is_excused, &[hold], at),
            message,
            at,
        ))
    }

    /// Whether more workers hold than the lock admits.
    pub(super) fn are_too_many(&self, holds: &[&Hold]) -> bool {
        holds.len() > self.options.permits() && holds.iter().any(|it| !it.is_shared)
    }

    /// The holds at a moment, the oldest first.
    pub(super) fn holds_at(&self, at: Moment) -> Vec<&Hold> {
        self.record
            .holds
            .iter()
            .filter(|it| it.includes(at))
            .collect()
    }

    fn belief_overlap(&self, new: &Hold) -> Option<Violation> {
        let at = new.from;
        let mut holds = Some(self.holds_at(at)).filter(|it| self.are_too_many(it))?;
        let names: Vec<_> = holds.iter().map(|it| worker_name(it.worker)).collect();
        let (last, others) = names.split_last()?;
        let length = match holds.iter().map(|it| self.end(it).time).min()? - at.time {
            0 => "at once".to_owned(),
            time => format!("for at least {}", show_duration(nanos(time))),
        };
        let all = if others.len() == 1 { "both" } else { "all" };
        let message = format!(
            "{} and {last} {all} act as holder {length}",
            others.join(", ")
        );
        holds.retain(|it| !self.is_excused(it, at));
        let cause = self.cause(!self.are_too_many(&holds), &holds, at);
        Some(Violation::new(Audited::BeliefOverlap, cause, message, at))
    }

    fn unlocked_write(&self, write: &Write) -> Option<Violation> {
        let at = self.record.event_moments[write.event];
        let when = match self.record.last_grant(write.worker, at) {
            None => "without a grant".to_owned(),
            // A lease that was taken early is another property's violation.
            Some(grant) => lateness(at, grant.end.filter(|it| it.0 <= at && !it.1.is_early())?),
        };
        let is_excused = write
            .hold
            .is_some_and(|it| self.is_write_excused(&self.record.holds[it], at));
        let message = format!("{} writes {when}", worker_name(write.worker));
        Some(Violation::new(
            Audited::UnlockedWrite,
            self.cause(is_excused, &[], at),
            message,
            at,
        ))
    }
}
