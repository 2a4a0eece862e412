//! Continues a run after a check has failed, because the copies may only need more time.
//!
//! A *copy* is one running instance of the application under test. A *check* is the user's query or command that examines the data
//! after a run. The *sequel* of a failure says whether it persists, or *heals* because the check passes later. For a failure that
//! heals, the report suggests a longer `recovery`, which is the time that a run goes on after its faults.

use std::ops::Range;

use super::driver::end_of_faults;
use super::{ApplicationTest, checks};
use crate::application::{Check, DURATIONS};
use crate::error::{Error, Result};
use crate::findings::{Example, Sequel};
use crate::property::Property;
use crate::runner::lane::{Lane, SECOND};
use crate::runner::record::Record;
use crate::schedule::Schedule;
use crate::time::Millis;

const MINUTE: Millis = 60 * SECOND;

impl ApplicationTest {
    /// Adds what the check of an example sees later.
    pub(super) fn with_sequel(&self, lane: &mut Lane, mut example: Example) -> Result<Example> {
        if let (Property::Check(check), Some(failure)) =
            (example.violation.property, &mut example.failure)
        {
            failure.sequel = self.sequel(lane, &example.schedule, check)?;
        }
        Ok(example)
    }

    fn sequel(
        &self,
        lane: &mut Lane,
        schedule: &Schedule,
        check: &'static Check,
    ) -> Result<Option<Sequel>> {
        lane.news.begin(format!("running {schedule} again"));
        let mut run = self.run_to_usual_end(lane, schedule)?;
        let usual_end = run.record.now;
        run.extend();
        let (news, name, mut shown) = (run.lane.news.clone(), &check.name, None);
        let record = run.finish_when(&mut |record| {
    let minutes = (record.now - usual_end) / MINUTE;
    if shown.replace(minutes) != Some(minutes) {
        news.begin(format!("letting {schedule} go on, to see whether {name} holds later ({minutes} min of virtual time so far)"));
    }
    false
})?;
        let faults_end = end_of_faults(&record, self.application.lease);
        if !checks::run(self, lane, check, record.now)?.has_passed {
            return Ok(Some(Sequel::Persists(record.now - usual_end)));
        }
        news.begin(format!(
            "measuring how long the copies need to recover from {schedule}"
        ));
        match self.time_of_healing(lane, schedule, check, usual_end..record.now) {
            Err(Error::Interrupted) => Ok(Some(Sequel::Unmeasured)),
            time => Ok(time?.and_then(|it| self.healing(it - faults_end))),
        }
    }

    /// The time of the write that makes the check pass, in a run that skips no start of a copy. Returns `None` if no write does that.
    fn time_of_healing(
        &self,
        lane: &mut Lane,
        schedule: &Schedule,
        check: &'static Check,
        span: Range<Millis>,
    ) -> Result<Option<Millis>> {
        // Runs the copies until `early` milliseconds before `end`, and the check at `end`. Returns whether it passed, and the record.
        let mut run_until = |end: Millis, early: Millis| -> Result<(bool, Record)> {
            let mut timing = self.timing(Some(end - early));
            timing.recovery = end + 1;
            let record = self.run_copies(lane, schedule, timing, None)?;
            lane.set_time(end)?;
            Ok((checks::run(self, lane, check, end)?.has_passed, record))
        };
        // Double the extra time until the check passes. Then find the decisive write by binary search.
        let (mut failing, mut length) = (span.start, self.baseline.recovery);
        let record = loop {
            match run_until(span.start + length, 0)? {
                (true, record) => break record,
                (_, record) if record.now >= span.end || record.early_end.is_some() => {
                    return Ok(None);
                }
                (_, record) => (failing, length) = (record.now, 2 * length),
            }
        };
        let writes = record.exchanges.iter().filter(|it| it.is_write);
        let mut times = Vec::from_iter(
            writes
                .map(|it| it.point.at.time)
                .filter(|it| *it >= failing),
        );
        times.dedup();
        let (mut low, mut high) = (0, times.len());
        while low < high {
            let middle = low.midpoint(high);
            if run_until(times[middle], 0)?.0 {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        // If the check also passes without that write, the evidence of the failure has merely expired.
        match times.get(low) {
            Some(&time) if !run_until(time, 1)?.0 => Ok(Some(time)),
            _ => Ok(None),
        }
    }

    /// Suggests a `recovery` for a failure that heals `after` the faults. It has a margin for the schedules that take a little longer.
    fn healing(&self, after: Millis) -> Option<Sequel> {
        let recovery = (after + after / 4 + self.application.every).max(2 * self.baseline.recovery);
        let recovery = recovery.next_multiple_of(if recovery > MINUTE { MINUTE } else { SECOND });
        DURATIONS
            .contains(&recovery)
            .then_some(Sequel::Heals { after, recovery })
    }
}
