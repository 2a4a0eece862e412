//! Finds the copies that do not recover from a fault, although the checks hold.
//!
//! A copy that deviates from a lone one may only be waiting for its turn, or backing off. An experiment decides: the schedule
//! runs again, the rivals are stopped at its end, and the copy gets a long time to take up its usual conduct.

use fencepost_document::wording::truncated;

use super::ApplicationTest;
use super::comparison::Harm;
use super::driver::end_of_faults;
use super::usual::{Deviation, open_exchanges};
use super::writes::Targets;
use crate::defect::{Defect, Evidence, Reason};
use crate::error::Result;
use crate::findings::{Premise, Violation};
use crate::property::{Cause, Property};
use crate::runner::lane::{Lane, SECOND};
use crate::runner::record::Record;
use crate::runner::trial::Trial;
use crate::schedule::{Kind, Millis, Schedule, duration_literal, shown_duration, worker_name};
use crate::server::ending;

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

fn is_struck(schedule: &Schedule, copy: usize) -> bool {
    let mut faults = schedule.faults.iter().filter(|it| !it.kind.is_order());
    faults.any(|it| it.worker == copy || it.kind == Kind::Outage || it.kind.strikes_server())
}

impl ApplicationTest {
    /// A daemon that has been restarted, and has run for as long as a pause, has not failed lately.
    fn has_failed(&self, record: &Record, copy: usize) -> bool {
        let after = end_of_faults(record, self.application.lease);
        let conduct = &record.workers[copy];
        self.usual.failure(record, copy, after).is_some()
            && (conduct.exit.is_some() || record.now - conduct.started < self.baseline.pause)
    }

    fn deviations(&self, schedule: &Schedule, record: &Record) -> Vec<(usize, Deviation)> {
        let deviation = |copy| Deviation {
            missing: self.usual.overdue(record, copy),
            has_failed: self.has_failed(record, copy),
        };
        // Without a fault, a late copy never starts.
        let copies = if schedule.is_late && schedule.faults.is_empty() {
            1
        } else {
            schedule.workload.0.len()
        };
        let all = (0..copies).map(|it| (it, deviation(it)));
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

    /// At most one for each defect.
    pub(super) fn failures_to_recover(
        &self,
        lane: &mut Lane,
        trial: &Trial,
        record: &Record,
    ) -> Result<Vec<Violation>> {
        let schedule = &trial.schedule;
        // A wrong clock is a fault that never ends.
        if schedule.has(|it| it.clock_shift(0).is_some()) {
            return Ok(Vec::new());
        }
        let mut deviations = self.deviations(schedule, record);
        if deviations.len() < schedule.workload.0.len() {
            deviations
                .retain(|(copy, it)| is_struck(schedule, *copy) || !self.standbys.contains(it));
        }
        let mut violations: Vec<Violation> = Vec::new();
        for (copy, deviation) in deviations {
            let suspected = if deviation.has_failed {
                Defect::CrashLoop
            } else {
                Defect::StalledCopy
            };
            let is_known = self.found.contains(&(suspected, schedule.kinds()))
                || violations
                    .iter()
                    .any(|it| it.defects().contains(&suspected))
                || !trial.is_new(
                    &violation(suspected, copy, record, String::new()),
                    self.options.policy,
                );
            if !is_known
                && let Some((defect, message)) = self.conduct_alone(lane, schedule, copy)?
            {
                violations.push(violation(defect, copy, record, message));
            }
        }
        Ok(violations)
    }

    /// A copy that keeps failing is like a check of the data that its last process has read.
    pub(super) fn compare_failed_copy(&self, record: &mut Record, violations: &[Violation]) {
        for violation in violations {
            let copy = violation.evidence[0].worker;
            let is_stalled = violation.defects().contains(&Defect::StalledCopy);
            let mut exits = record
                .exits
                .iter()
                .filter(|it| it.copy == copy && !is_stalled)
                .map(|it| it.at);
            let (end, start) = (exits.next_back(), exits.next_back().unwrap_or_default());
            let requests = record.exchanges.iter().filter(|it| {
                it.point.worker == copy && (start..end.unwrap_or(start)).contains(&it.point.at)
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
                "after {} alone and without faults, {name} has again {}{}",
                alone_until(exit.at.time),
                ending(exit.status),
                error.unwrap_or_default(),
            );
            let has_recovered = missing.is_empty() && !self.has_failed(&record, copy);
            return Ok((!has_recovered).then_some((Defect::CrashLoop, message)));
        }
        if !missing.is_empty() {
            // The copies may have finished a backlog together. A lone one then does so in this longer run.
            let mut timing = self.longest_timing(None);
            timing.recovery *= schedule.workload.0.len() as Millis + 1;
            let healthy =
                self.run_copies(lane, &Schedule::of_copies(copy + 1), timing, Some(copy))?;
            missing = &missing - &self.usual.overdue(&healthy, copy);
        }
        let requests = missing.iter().map(|it| &self.usual.requests[it]);
        Ok(requests.min_by_key(|it| it.interval).map(|request| {
            let text = request.text.rsplit_once(" → ").map_or(&*request.text, |it| it.0);
            let habit = match request.interval {
                Some(interval) => format!("sends one at least every {}", shown_duration(interval)),
                None => "keeps one open".to_owned(),
            };
            let message = format!(
                "in {} alone and without faults, {name} has no successful request like `{}`, although a healthy copy {habit}",
                alone_until(record.now),
                truncated(text, LONGEST_REQUEST)
            );
            (Defect::StalledCopy, message)
        }))
    }
}
