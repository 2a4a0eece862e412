//! Finds the copies of an application that do not recover from a fault, or that die without a fault, although the user's checks pass.
//!
//! A *copy* is one instance of the application, and a *lone* copy runs without rivals and shows what is *usual*. A copy *deviates* if it
//! has stopped sending its usual requests, or has lately exited with an unusual error. Such a copy may only be backing off, or be a
//! *standby* that waits for its turn. An experiment decides: the schedule (the faults of the run) runs again, the rivals are stopped at
//! its end, and the copy gets a long time to return to its usual behaviour.

use super::ApplicationTest;
use super::comparison::Harm;
use super::driver::end_of_faults;
use super::usual::open_exchanges;
use super::writes::Targets;
use crate::defect::{Defect, Evidence, Reason};
use crate::error::Result;
use crate::fault_kind::Kind;
use crate::findings::{Findings, Premise, Violation};
use crate::names::worker_name;
use crate::property::{Cause, Property};
use crate::runner::lane::{Lane, SECOND};
use crate::runner::record::{Deviation, Record};
use crate::runner::trial::Trial;
use crate::schedule::Schedule;
use crate::server::codec::text::shortened_request;
use crate::server::ending;
use crate::time::{Millis, duration_literal, shown_duration};

const LONGEST_REQUEST: usize = 80;

fn violation(defect: Defect, copy: usize, record: &Record, message: String) -> Violation {
    let steps = record.steps.len();
    Violation {
        property: Property::CopyRecovery,
        cause: Cause::Library,
        evidence: vec![Evidence {
            reason: Reason::Defect(defect),
            worker: copy,
            time: record.now,
            steps,
        }],
        message,
        steps,
    }
}

/// Whether a fault of the schedule affects this copy, directly or through a server.
fn is_struck(schedule: &Schedule, copy: usize) -> bool {
    let mut faults = schedule.faults.iter().filter(|it| !it.kind.is_order());
    faults.any(|it| it.worker == copy || it.kind == Kind::Outage || it.kind.strikes_server())
}

/// Without a fault, a late copy never starts.
fn started_copies(schedule: &Schedule) -> usize {
    if schedule.is_late && schedule.faults.is_empty() {
        1
    } else {
        schedule.workload.0.len()
    }
}

/// Why a schedule cannot show a violation of this property.
fn obstacle(property: Property, schedule: &Schedule) -> Option<&'static str> {
    match property {
        // A kind of fault has a clock shift if it makes a clock wrong. The length of the lease, here 0, does not matter for that.
        Property::CopyRecovery if schedule.has(|it| it.clock_shift(0).is_some()) => {
            Some("a wrong clock is a fault that never ends")
        }
        Property::CopyExit
            if schedule.has(|it| !it.is_order()) || started_copies(schedule) == 1 =>
        {
            Some("the check needs a run of several copies without faults")
        }
        _ => None,
    }
}

impl ApplicationTest {
    /// Whether a copy has lately exited with an unusual error. That no longer counts for a daemon that has been restarted and has then
    /// run for as long as a pause.
    fn has_failed(&self, record: &Record, copy: usize) -> bool {
        let after = end_of_faults(record, self.application.lease);
        let conduct = &record.workers[copy];
        self.usual.failure(record, copy, after).is_some()
            && (conduct.exit.is_some() || record.now - conduct.started < self.baseline.pause)
    }

    /// The index and the deviation of each copy that deviates at the end of the run.
    fn deviations(&self, schedule: &Schedule, record: &Record) -> Vec<(usize, Deviation)> {
        let deviation = |copy| Deviation {
            missing: self.usual.overdue(record, copy),
            has_failed: self.has_failed(record, copy),
        };
        let all = (0..started_copies(schedule)).map(|it| (it, deviation(it)));
        all.filter(|it| !it.1.is_none()).collect()
    }

    /// The harmless deviations in a run without faults.
    pub(super) fn find_standbys(
        &self,
        lane: &mut Lane,
        schedule: &Schedule,
        record: &Record,
    ) -> Result<Vec<Deviation>> {
        let mut standbys = Vec::new();
        for (copy, deviation) in self.deviations(schedule, record) {
            if self.conduct_alone(lane, schedule, copy)?.is_none() {
                standbys.push(deviation);
            }
        }
        Ok(standbys)
    }

    /// The copies that need the experiment.
    fn suspects(&self, schedule: &Schedule, record: &Record) -> Vec<(usize, Deviation)> {
        if obstacle(Property::CopyRecovery, schedule).is_some() {
            return Vec::new();
        }
        let mut deviations = self.deviations(schedule, record);
        // If some copy works as usual, a copy without a fault may be a standby. The workload has one entry for each copy.
        if deviations.len() < schedule.workload.0.len() {
            deviations
                .retain(|(copy, it)| is_struck(schedule, *copy) || !self.standbys.contains(it));
        }
        deviations
    }

    /// The first exit without a fault that no lone copy has.
    fn unexpected_exit(&self, schedule: &Schedule, record: &Record) -> Option<Violation> {
        let mut unusual = record.exits.iter().filter(|it| !self.usual.has_exit(it));
        let exit = unusual.find(|it| !self.has_found_lock_taken(record, it))?;
        let error = exit.error.as_ref().map(|it| format!(": {it}"));
        obstacle(Property::CopyExit, schedule)
            .is_none()
            .then(|| Violation {
                property: Property::CopyExit,
                cause: Cause::Library,
                evidence: vec![Evidence {
                    reason: Reason::Defect(Defect::UnexpectedExit),
                    worker: exit.copy,
                    time: exit.at.time,
                    steps: exit.at.step,
                }],
                message: format!(
                    "{} {}{}",
                    worker_name(exit.copy),
                    ending(exit.status),
                    error.unwrap_or_default()
                ),
                steps: exit.at.step,
            })
    }

    /// Notes the properties for which a run is no evidence. After a failed check, its copies are not examined.
    pub(super) fn note_unjudged(
        &self,
        schedule: &Schedule,
        record: &Record,
        findings: &mut Findings,
    ) {
        for property in [Property::CopyRecovery, Property::CopyExit] {
            let has_sign = || match property {
                Property::CopyExit => self.unexpected_exit(schedule, record).is_some(),
                _ => !self.suspects(schedule, record).is_empty(),
            };
            if let Some(reason) = obstacle(property, schedule) {
                findings.count_unjudged(property, reason);
            } else if !record.failures.is_empty() && has_sign() {
                findings
                    .unexamined
                    .entry(property)
                    .or_insert_with(|| schedule.clone());
            }
        }
    }

    /// The violations of the copies that do not recover or that exit unexpectedly, with at most one violation for each defect.
    pub(super) fn failures_to_recover(
        &self,
        lane: &mut Lane,
        trial: &Trial,
        record: &mut Record,
    ) -> Result<Vec<Violation>> {
        let schedule = &trial.schedule;
        let (mut violations, mut has_known_loop) = (Vec::<Violation>::new(), false);
        for (copy, deviation) in self.suspects(schedule, record) {
            let suspected = if deviation.has_failed {
                Defect::CrashLoop
            } else {
                Defect::StalledCopy
            };
            let is_known = self.found.contains(&(suspected, schedule.kinds()))
                || violations
                    .iter()
                    .any(|it| it.defects().contains(&suspected))
                || !trial.is_new(&violation(suspected, copy, record, String::new()));
            has_known_loop |= is_known && deviation.has_failed;
            let suspect = (copy, deviation);
            if is_known || record.recovering_copies.contains(&suspect) {
                continue;
            }
            match self.conduct_alone(lane, schedule, copy)? {
                Some((defect, message)) => {
                    violations.push(violation(defect, copy, record, message));
                }
                None => record.recovering_copies.push(suspect),
            }
        }
        let is_loop = |it: &Violation| it.defects().contains(&Defect::CrashLoop);
        if !has_known_loop && !violations.iter().any(is_loop) {
            violations.extend(self.unexpected_exit(schedule, record));
        }
        Ok(violations)
    }

    /// Explains each violation by a comparison with passing runs. A copy that keeps failing is treated like a failed check of the data
    /// that its last process has read.
    pub(super) fn compare_failed_copy(&self, record: &mut Record, violations: &[Violation]) {
        for violation in violations {
            let copy = violation.evidence[0].worker;
            let is_loop = violation.defects().contains(&Defect::CrashLoop);
            let is_stalled = violation.defects().contains(&Defect::StalledCopy);
            let mut exits = record
                .exits
                .iter()
                .filter(|it| it.copy == copy && it.at.step <= violation.steps && !is_stalled)
                .map(|it| it.at);
            // The last process ran between the last two exits.
            let (end, start) = (exits.next_back(), exits.next_back().unwrap_or_default());
            let requests = record.exchanges.iter().filter(|it| {
                is_loop
                    && it.point.worker == copy
                    && (start..end.unwrap_or(start)).contains(&it.point.at)
            });
            let harm = Harm {
                message: &violation.message,
                seen: &Targets::of(requests),
                is_untouched: false,
                end: end.map_or(violation.steps, |it| it.step),
                result: end.map(|it| it.step - 1),
            };
            let mut comparison = self.passing.compare(record, &harm);
            if is_stalled && self.has_fallen_silent(record, copy) {
                comparison.premise.get_or_insert(Premise::Silence);
            }
            record.comparisons.insert(violation.class(), comparison);
        }
    }

    /// Whether a fault may have broken the copy's connection, and it sends nothing in place of its usual requests.
    fn has_fallen_silent(&self, record: &Record, copy: usize) -> bool {
        let last = record.exchanges.iter().rfind(|it| it.point.worker == copy);
        let is_trying = last.is_some_and(|it| {
            it.point.at.time > end_of_faults(record, self.application.lease)
                && !self.baseline.idle_patterns.contains(&it.pattern)
        });
        !is_trying
            && record
                .faults()
                .any(|it| !matches!(it.fault.kind, Kind::Pause | Kind::PauseReply | Kind::Crash))
    }

    /// What is wrong with a copy that goes on alone after a schedule, unless it recovers.
    fn conduct_alone(
        &self,
        lane: &mut Lane,
        schedule: &Schedule,
        copy: usize,
    ) -> Result<Option<(Defect, String)>> {
        lane.news.begin(format!(
            "letting {} go on alone after {schedule}, to see whether it recovers",
            worker_name(copy)
        ));
        let mut run = self.run_to_usual_end(lane, schedule)?;
        let (start, mut seen) = (run.record.now, run.record.exchanges.len());
        let mut missing = self.usual.overdue(&run.record, copy);
        run.leave_alone(copy)?;
        run.extend();
        let record = run.finish_when(&mut |record| {
            let new = record.exchanges[seen..]
                .iter()
                .filter(|it| it.point.worker == copy);
            for operation in new
                .chain(open_exchanges(record, copy))
                .flat_map(|it| &it.operations)
            {
                missing.remove(operation);
            }
            seen = record.exchanges.len();
            missing.is_empty() && !self.has_failed(record, copy)
        })?;
        let name = worker_name(copy);
        let alone_until = |time: Millis| duration_literal((time - start) / SECOND * SECOND);
        if let Some(exit) = self.usual.failure(&record, copy, start) {
            let error = exit.error.as_ref().map(|it| format!(": {it}"));
            let message = format!(
                "after running for {} alone and without faults, {name} has again {}{}",
                alone_until(exit.at.time),
                ending(exit.status),
                error.unwrap_or_default(),
            );
            let has_recovered = missing.is_empty() && !self.has_failed(&record, copy);
            return Ok((!has_recovered).then_some((Defect::CrashLoop, message)));
        }
        if !missing.is_empty() {
            // The requests may be missing because the copies have finished a backlog together. A lone copy then finishes it too in this
            // longer run, and the requests that it stops sending do not count.
            let mut timing = self.longest_timing(None);
            timing.recovery *= schedule.workload.0.len() as Millis + 1;
            let healthy =
                self.run_copies(lane, &Schedule::of_copies(copy + 1), timing, Some(copy))?;
            missing = &missing - &self.usual.overdue(&healthy, copy);
        }
        let requests = missing.iter().map(|it| &self.usual.requests[it]);
        Ok(requests.min_by_key(|it| it.interval).map(|request| {
            let text = &request.text;
            let habit = match request.interval {
                Some(interval) => format!(
                    "sends such a request at least every {}",
                    shown_duration(interval)
                ),
                None => "keeps such a request open".to_owned(),
            };
            let message = format!(
                "while it runs for {} alone and without faults, {name} has no successful request \
                 like `{}`, although a healthy copy {habit}",
                alone_until(record.now),
                shortened_request(text, LONGEST_REQUEST)
            );
            (Defect::StalledCopy, message)
        }))
    }
}
