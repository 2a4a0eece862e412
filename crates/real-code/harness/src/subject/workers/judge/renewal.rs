//! Judges how a holder renews its lease, in one run of `fencepost test`. It recognises a renewal that the server has rejected, a renewal
//! that leaves no time to spare (`renewal-margin`), and a lease that gets longer with each renewal (`growing-lease`).
//!
//! - A *hold* is a time in which a worker believes that it has the lock. A *grant* is a time in which the servers show that the worker
//!   owns the lock's key. Grants are visible only if that key is known.
//! - A *life* is the time to live that an acquisition or a renewal gives the key.
//! - A *contact* is a moment at which a lock server executes a request of a worker, or sends it something.
//! - A *lone* holder runs without rivals, and shows which requests and responses are *usual*.
//! - A *control* is a further run to compare with, in which workers may be cut off from the lock servers (*silence*).

use std::collections::{BTreeMap, BTreeSet};

use fencepost_audit::{FOREVER, Op};

use super::commands::{bare_request, carries, resumes_session};
use super::{Control, Judge, Violation, defect};
use crate::defect::Defect;
use crate::error::Result;
use crate::findings::{Action, Observations};
use crate::names::{MOST_WORKERS, worker_name};
use crate::property::Property;
use crate::runner::record::{Hold, Moment, Record, nanos};
use crate::subject::workers::setup::Silence;
use crate::time::{Millis, shown_duration};
use crate::workload::Work;

/// The lives keep growing if this many of the last renewals each give the longest life so far.
const GROWING_RENEWALS: usize = 2;

/// Identifies a series of periodic requests: their pattern, and their exact commands if those recur.
type Series<'a> = (&'a str, Option<&'a [String]>);

/// How long a key lasts after a request has set its expiry.
#[derive(Clone, Copy)]
struct Life {
    from: Moment,
    length: Millis,
}

/// The life that the acquisition gives the key, and one life for each instant with a renewal. The list is empty if no expiry is visible.
fn lives(record: &Record, hold: &Hold) -> Vec<Life> {
    let Some(grant) = hold.grant.map(|index| &record.grants[index]) else {
        return Vec::new();
    };
    let mut lives: Vec<Life> = Vec::new();
    for (event, &from) in record.events.iter().zip(&record.event_moments) {
        if matches!(event.op, Op::Acquire | Op::Renew)
            && event.client == worker_name(hold.worker)
            && grant.from <= from
            && hold.until.is_none_or(|until| from < until)
            && let Some(ttl) = event.ttl.filter(|ttl| *ttl != FOREVER)
        {
            lives.pop_if(|last| last.from.time == from.time);
            // The history counts up to the first millisecond in which the key is gone.
            let length = (ttl / nanos(1)).unsigned_abs().saturating_sub(1);
            lives.push(Life { from, length });
        }
    }
    lives
}

impl Judge<'_> {
    /// Whether a contact answers a renewal, and not as the server answers a lone holder.
    pub(super) fn is_refusal(&self, worker: usize, contact: Moment) -> bool {
        let mut steps = self
            .contacts(worker, Moment::default(), contact)
            .rev()
            .map(|at| self.step(at));
        let request = match (steps.next(), steps.next()) {
            (Some(call), _) if call.action == Action::Call => call,
            (Some(notice), Some(request))
                if (notice.action, request.action) == (Action::Notice, Action::Request) =>
            {
                request
            }
            _ => return false,
        };
        let renewals = || self.traits.renewals.iter();

        let is_renewal = resumes_session(request)
            || renewals().any(|renewal| carries(request, &renewal.request));
        is_renewal
            && !self.is_usual(contact)
            && renewals().all(|renewal| renewal.success.as_ref() != Some(self.pattern(contact)))
    }

    /// The violations of `growing-lease` and `renewal-margin`. The run must have no faults. If a late renewal has already caused one of
    /// the `known` violations, it is not reported again.
    pub(super) fn faulty_renewals(
        &self,
        known: &[Violation],
        control: &mut Control<'_>,
        observations: &mut Observations,
    ) -> Result<Vec<Violation>> {
        let is_known = known
            .iter()
            .any(|violation| violation.defects().contains(&Defect::MissedRenewal));
        let mut found = Vec::new();
        let mut observed = BTreeMap::new();
        for hold in &self.record.holds {
            if hold.from > self.start_of(hold.worker) {
                found.extend(self.growing_lease(hold, control)?);
                if !is_known {
                    found.extend(self.late_renewal(hold, control, &mut observed)?);
                }
            }
        }
        let renews = self
            .traits
            .renewals
            .iter()
            .any(|renewal| renewal.is_periodic);
        let mut holds = self.record.holds.iter();
        let has_renewal = holds.any(|hold| !self.periodic_requests(hold).is_empty());
        if !self.sees_grants()
            && (renews && !has_renewal || observed.values().any(|is_observed| !is_observed))
        {
            observations.without_rival.insert(Property::RenewalMargin);
        }
        Ok(found)
    }

    fn keeps_growing(&self, lives: &[Life]) -> bool {
        let [first, .., last] = lives else {
            return false;
        };
        let is_longest = |index: usize| {
            lives[..index]
                .iter()
                .all(|life| life.length + self.settings.rounding() < lives[index].length)
        };
        // The position of an expiry within its second.
        let fraction = |life: &Life| (life.from.time + life.length) % 1000;
        // An expiry that is rounded up to a whole second (1000 ms) drifts against the renewals, which is not growth.
        let is_rounded = last.length < first.length + 1000
            && lives.iter().all(|life| fraction(life) == fraction(first));
        lives.len() > GROWING_RENEWALS
            && (lives.len() - GROWING_RENEWALS..lives.len()).all(is_longest)
            && last.length > self.settings.longest_lease()
            && !is_rounded
    }

    /// A life may grow up to a limit, so it must still grow at the end of endless work.
    fn growing_lease(&self, hold: &Hold, control: &mut Control<'_>) -> Result<Option<Violation>> {
        let seen = lives(self.record, hold);
        if !self.keeps_growing(&seen) {
            return Ok(None);
        }
        if hold.until.is_some() {
            let mut schedule = self.schedule.clone();
            schedule.workload.0.fill(Work::Endless);
            schedule.faults.clear();
            let longest = control(&schedule, None)?;
            if !longest
                .holds
                .iter()
                .any(|hold| self.keeps_growing(&lives(&longest, hold)))
            {
                return Ok(None);
            }
        }
        let (first, last) = (seen[0], seen[seen.len() - 1]);
        let message = format!(
            "the time to live of {}'s key grows with each renewal, from {} to {}, and a crash \
             would block the lock for that long",
            worker_name(hold.worker),
            shown_duration(first.length),
            shown_duration(last.length)
        );
        let evidence = [defect(Defect::NoExpiry, hold.worker, last.from)];
        Ok(Some(Violation::of_library(
            Property::GrowingLease,
            evidence,
            message,
            last.from,
        )))
    }

    /// The requests of a hold that a lone holder repeats, in series. A series has the same text if
    /// that recurs, and otherwise the same pattern.
    fn periodic_requests(&self, hold: &Hold) -> Vec<(Moment, Series<'_>)> {
        let contacts = self.contacts(hold.worker, hold.from, self.end(hold));
        let periodic = Vec::from_iter(contacts.filter(|at| {
            let (mut known, request) = (self.traits.renewals.iter(), bare_request(self.step(*at)));
            known.any(|renewal| renewal.is_periodic && renewal.request == request)
        }));
        let series = |at: Moment| {
            let step = self.step(at);
            let mut others = periodic.iter().filter(|other| other.time != at.time);
            let recurs = others.any(|other| self.step(*other).commands == step.commands);
            (bare_request(step), recurs.then_some(&step.commands[..]))
        };
        Vec::from_iter(periodic.iter().map(|at| (*at, series(*at))))
    }

    /// The violation if a holder renews too late. Messages take no virtual time, so a renewal in the last instant of the lease succeeds
    /// in the test, although no real renewal would.
    ///
    /// If the expiry is not visible, this adds the pattern of each request that may be late to `observed`, with a flag that says whether
    /// a rival has tested that request.
    fn late_renewal<'a>(
        &'a self,
        hold: &Hold,
        control: &mut Control<'_>,
        observed: &mut BTreeMap<&'a str, bool>,
    ) -> Result<Option<Violation>> {
        let lives = lives(self.record, hold);
        let (mut last, mut tried) = (BTreeMap::new(), BTreeSet::new());
        for (at, series) in self.periodic_requests(hold) {
            let mut gap = at.time - last.insert(series, at.time).unwrap_or(hold.from.time);
            // With a visible expiry, a request is late if it extends the key in its last millisecond, or if it comes after a whole life in
            // which the key has ended. Otherwise only a gap of at least a lease is examined, with one conclusive control for each series.
            let is_late = match lives.iter().rfind(|life| life.from < at) {
                Some(life) if life.from.time + life.length == at.time => {
                    gap = life.length;
                    lives.iter().any(|next| next.from.time == at.time)
                }
                Some(life) => life.from.time + life.length < at.time && gap >= life.length,
                None if gap < self.settings.lease || tried.contains(&series) => false,
                None if self.stops_at_refusal(hold, at, gap) => true,
                None => {
                    let ends = self.ends_if_delayed(hold, at.time, control)?;
                    tried.extend(ends.map(|_| series));
                    *observed.entry(series.0).or_default() |= ends.is_some();
                    ends == Some(true)
                }
            };
            if is_late {
                let message = format!(
                    "{} waits {} before a renewal, so on a real network the renewal would arrive \
                     after the lease has expired",
                    worker_name(hold.worker),
                    shown_duration(gap)
                );
                let evidence = [defect(Defect::MissedRenewal, hold.worker, at)];
                return Ok(Some(Violation::of_library(
                    Property::RenewalMargin,
                    evidence,
                    message,
                    at,
                )));
            }
        }
        Ok(None)
    }

    /// Whether a holder that never extends its lock asks only after a `gap` of the lock's whole
    /// life, gets an unusual answer, and leaves its work. That needs no rival.
    fn stops_at_refusal(&self, hold: &Hold, request: Moment, gap: Millis) -> bool {
        let end = self.end(hold);
        let mut contacts = self.contacts(hold.worker, hold.from, end);
        !self.traits.extends_lease
            && self.shortest_life().is_some_and(|life| life <= gap)
            && contacts.any(|at| request <= at && !self.is_usual(at))
            && end.time <= request.time + self.settings.instant()
            && self.length(hold) < self.work_of(hold.worker)
    }

    /// Tests a renewal whose expiry no key shows. Returns whether a rival gets the lock if the holder's requests of that `time` arrive
    /// slightly later (`Settings::instant`). The rival's last attempt is postponed until then. `None` if no rival asks at that time.
    fn ends_if_delayed(
        &self,
        hold: &Hold,
        time: Millis,
        control: &mut Control<'_>,
    ) -> Result<Option<bool>> {
        let until = time + self.settings.instant();
        let holders = self.holds_at(Moment {
            time: until,
            step: usize::MAX,
        });
        let is_rival = |worker: &usize| {
            let earlier = self
                .record
                .holds_of(*worker)
                .filter(|own| own.from.time <= until);
            earlier.count() < self.settings.rounds
                && holders.iter().all(|other| other.worker != *worker)
        };
        let rivals = Vec::from_iter(self.workers().filter(is_rival));
        if holders.len() < self.settings.permits || rivals.is_empty() {
            return Ok(None);
        }
        // The time after which each worker is held back: the holder's last contact before the renewal, and each rival's last attempt
        // but one.
        let mut after = [None; MOST_WORKERS];
        for worker in self.workers() {
            let contacts = self.contacts(worker, hold.from, self.record.moment());
            let last = if worker == hold.worker {
                contacts.map(|at| at.time).rfind(|sent| *sent < time)
            } else if rivals.contains(&worker) {
                let attempts = contacts.filter(|at| at.time <= until && self.may_concern_lock(*at));
                let times = BTreeSet::from_iter(attempts.map(|at| at.time));
                times.into_iter().nth_back(1)
            } else {
                continue;
            };
            after[worker] = Some(last.unwrap_or(hold.from.time));
        }
        let holder = hold.worker;
        let delayed = control(
            self.schedule,
            Some(Silence::Until {
                holder,
                after,
                until,
            }),
        )?;
        let begun = |record: &Record| record.holds.partition_point(|hold| hold.from.time <= until);
        let has_ended = begun(&delayed) > begun(self.record);
        let delayed = Judge {
            record: &delayed,
            ..*self
        };
        let has_asked = rivals.iter().any(|&rival| {
            let mut contacts = delayed.contacts(rival, hold.from, delayed.record.moment());
            self.is_blocked(rival, self.moment_at(time))
                || contacts.any(|at| at.time == until && delayed.may_be_attempt(at))
        });
        Ok((has_ended || has_asked).then_some(has_ended))
    }
}
