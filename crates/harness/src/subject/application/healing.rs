//! Lets a run go on after which a check has failed, because the copies may only need more time.

use super::driver::end_of_faults;
use super::{ApplicationTest, checks};
use crate::application::{Check, DURATIONS};
use crate::error::Result;
use crate::findings::{Example, Sequel};
use crate::property::Property;
use crate::runner::lane::{Lane, SECOND};
use crate::runner::record::Record;
use crate::schedule::{Millis, Schedule};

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
        let mut run = self.run_to_usual_end(lane, schedule)?;
        let usual_end = run.record.now;
        run.extend();
        let record = run.finish()?;
        let faults_end = end_of_faults(&record, self.application.lease);
        if !checks::run(self, lane, check, record.now)?.has_passed {
            return Ok(Some(Sequel::Persists(record.now - faults_end)));
        }
        let Some(&last_write) = self.work_times(&record, usual_end).last() else {
            return Ok(None);
        };
        let mut run_until = |end| -> Result<(bool, Record)> {
            let mut timing = self.timing(Some(end));
            timing.recovery = end + 1;
            let record = self.run_copies(lane, schedule, timing, None)?;
            Ok((checks::run(self, lane, check, end)?.has_passed, record))
        };
        // The extension has left out starts, so an ordinary run may heal sooner.
        let (has_passed, record) = run_until(last_write + self.baseline.pause)?;
        let times = self.work_times(&record, usual_end);
        let (mut low, mut high) = (0, if has_passed { times.len() } else { 0 });
        while low < high {
            let middle = low.midpoint(high);
            match run_until(times[middle])?.0 {
                true => high = middle,
                false => low = middle + 1,
            }
        }
        // If it passes before that write, its evidence has only expired.
        let healed = times.get(low).filter(|_| has_passed);
        match healed {
            Some(&time) if !run_until(time - 1)?.0 => Ok(self.healing(time - faults_end)),
            _ => Ok(None),
        }
    }

    /// The times after `start` with a write that a lone copy does not repeat when it is idle.
    fn work_times(&self, record: &Record, start: Millis) -> Vec<Millis> {
        let writes = record.exchanges.iter().filter(|it| {
            it.is_write
                && it.point.at.time >= start
                && !self.baseline.idle_patterns.contains(&it.pattern)
        });
        let mut times = Vec::from_iter(writes.map(|it| it.point.at.time));
        times.dedup();
        times
    }

    /// The recovery has a margin for the schedules that take a little longer.
    fn healing(&self, after: Millis) -> Option<Sequel> {
        let recovery = (after + after / 4 + self.application.every).max(2 * self.baseline.recovery);
        let recovery = recovery.next_multiple_of(if recovery > MINUTE { MINUTE } else { SECOND });
        DURATIONS
            .contains(&recovery)
            .then_some(Sequel::Heals { after, recovery })
    }
}
