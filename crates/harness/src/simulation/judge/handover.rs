//! How soon the lock passes to a waiter. A release must be faster than the holder's silence, which needs no key to see.

use fencepost_audit::show_duration;

use super::{Control, Judge, Violation, defect};
use crate::defect::{Defect, Evidence};
use crate::error::Result;
use crate::findings::{Action, Ambiguity, Observations};
use crate::property::Property;
use crate::schedule::{Kind, Millis, Work, worker_name};
use crate::simulation::record::{End, Hold, Moment, Record, nanos};
use crate::simulation::run::Silence;

/// The words of requests that ask for notifications.
const SUBSCRIPTIONS: [&str; 4] = ["subscribe", "psubscribe", "ssubscribe", "listen"];

/// The time from a `drop` to the end of its grant, if they come in that order.
fn time_kept(record: &Record, hold: &Hold) -> Option<Millis> {
    let (end, _) = record.end_of_grant(hold)?;
    end.time.checked_sub(hold.until?.time)
}

impl Judge<'_> {
    /// The first hold of a rival that was waiting when this one ended, if nobody holds in between.
    fn successor(&self, hold: &Hold) -> Option<&Hold> {
        let end = hold.until.filter(|it| self.holds_at(*it).is_empty())?;
        let next = self.record.holds.iter().find(|it| it.from > end)?;
        let was_waiting = self
            .contacts(next.worker, Moment::default(), end)
            .next()
            .is_some()
            && self.record.holds_of(next.worker).all(|it| it.from > end);
        was_waiting.then_some(next)
    }

    /// The time from a holder's crash, if that is the only fault, to the next `hold`.
    pub(super) fn takeover(&self) -> Option<Millis> {
        let [only] = self.record.applied[..] else {
            return None;
        };
        let mut holds = self.record.holds_of(only.fault.worker);
        let hold = holds.find(|it| only.fault.kind == Kind::Crash && it.includes(only.from))?;
        let next = self
            .record
            .holds
            .iter()
            .find(|it| it.from > self.end(hold))?;
        Some(next.from.time - only.from.time)
    }

    pub(super) fn slow_handovers(
        &self,
        control: &mut Control<'_>,
        observations: &mut Observations,
    ) -> Result<Vec<Violation>> {
        let mut found = Vec::new();
        for (index, hold) in self.record.holds.iter().enumerate() {
            let Some(next) = self.successor(hold) else {
                continue;
            };
            let dropped = self.end(hold);
            let delay = next.from.time - dropped.time;
            if self.outlives(hold) && self.death(hold.worker).is_none() {
                observations.handover = observations.handover.max(Some(delay));
            }
            if delay <= self.settings.reaction_time()
                || !self.should_release(hold)
                || self.is_stale(hold, dropped)
                || self.unreleased_lock(hold).is_some()
            {
                continue;
            }
            let silent = control(self.schedule, Silence::AtDrop(index))?;
            let position = self.record.holds.partition_point(|it| it.from < next.from);
            if silent
                .holds
                .get(position)
                .is_none_or(|it| next.from.time + self.settings.rounding() < it.from.time)
            {
                continue;
            }
            let (holder, waiter) = (worker_name(hold.worker), worker_name(next.worker));
            let message = format!(
                "{waiter} holds {} after {holder}'s drop, no sooner than if {holder} had fallen silent",
                show_duration(nanos(delay))
            );
            // After a whole lease of work, a minimum holding time is over.
            let may_keep_minimum = self.length(hold) < self.settings.lease
                && !self.expires_from_drop(index, control)?;
            match self.defects_of_handover(hold, next, may_keep_minimum) {
                Some(evidence) => found.push(Violation::of_library(
                    Property::SlowHandover,
                    evidence,
                    message,
                    next.from,
                )),
                None => observations
                    .ambiguities
                    .extend([(Ambiguity::LateHandover, (self.schedule.clone(), message))]),
            }
        }
        Ok(found)
    }

    /// Whether a grant expires a fixed time after its `drop`. A minimum holding time counts from the grant instead,
    /// so longer work leaves less of it.
    fn expires_from_drop(&self, index: usize, control: &mut Control<'_>) -> Result<bool> {
        let (record, hold) = (self.record, &self.record.holds[index]);
        let (Some(kept), Some((_, End::Expired))) =
            (time_kept(record, hold), record.end_of_grant(hold))
        else {
            return Ok(false);
        };
        let mut schedule = self.schedule.clone();
        schedule.workload.0[hold.worker] = Work::Long;
        let longer = control(&schedule, Silence::AtDrop(index + 1))?;
        let later = self.end(hold).time + self.settings.reaction_time();
        // If it cannot hold for longer, only a whole new lease is evidence.
        let expected = longer
            .holds
            .get(index)
            .filter(|it| it.until.is_some_and(|end| end.time > later))
            .and_then(|it| time_kept(&longer, it))
            .unwrap_or(self.settings.lease);
        Ok(kept.abs_diff(expected) <= self.settings.rounding())
    }

    /// `None` if slow polling or a minimum holding time explains the delay.
    fn defects_of_handover(
        &self,
        hold: &Hold,
        next: &Hold,
        may_keep_minimum: bool,
    ) -> Option<Vec<Evidence>> {
        let dropped = self.end(hold);
        let listens = self.listens(next.worker, dropped);
        if let Some((freed, End::Released)) = self.record.end_of_grant(hold) {
            let is_stalled = listens && freed.time + self.settings.reaction_time() < next.from.time;
            return is_stalled.then(|| vec![defect(Defect::StalledWaiter, next.worker, freed)]);
        }
        let mut counts = self.record.workers[hold.worker].connections.windows(2);
        if self.traits.ends_with_connection
            && counts.any(|it| it[1].0 >= dropped && it[1].1 < it[0].1)
        {
            // Closing the connection is the release.
            return None;
        }
        let mut changes = self.record.changes.iter();
        let has_written = changes.any(|it| {
            it.worker == hold.worker && it.at > dropped && (it.is_of_lock || !self.sees_grants())
        });
        if has_written && may_keep_minimum {
            return None;
        }
        let mut requests = self.contacts(hold.worker, dropped, next.from);
        let Some(release) = requests.rfind(|it| self.may_be_release(hold, *it)) else {
            return Some(vec![defect(Defect::NoRelease, hold.worker, dropped)]);
        };
        match self.is_refused_after(release, next) {
            true => Some(vec![defect(Defect::FailedRelease, hold.worker, release)]),
            false => listens.then(Vec::new),
        }
    }

    /// Whether a waiter relies on the server to wake it: it is in a blocking request, or has subscribed.
    fn listens(&self, waiter: usize, at: Moment) -> bool {
        let steps = || {
            self.contacts(waiter, Moment::default(), at)
                .map(|it| self.step(it))
        };
        let mut words = steps().flat_map(|it| it.text.split([' ', '"']));
        steps()
            .rfind(|it| it.action != Action::Call)
            .is_some_and(|it| it.action == Action::Request)
            || words.any(|it| SUBSCRIPTIONS.contains(&it.to_lowercase().as_str()))
    }

    /// Whether the waiter repeats a request after the release, and still has to wait. Its heartbeats do not count.
    fn is_refused_after(&self, release: Moment, next: &Hold) -> bool {
        self.contacts(next.worker, release, next.from).any(|it| {
            let mut earlier = self.contacts(next.worker, Moment::default(), release);
            it.time + self.settings.reaction_time() < next.from.time
                && self.may_concern_lock(it)
                && !self.traits.heartbeats.contains(self.pattern(it))
                && earlier.any(|earlier| self.request(earlier) == self.request(it))
        })
    }
}
