//! Makes a rival wait for a worker's last release. If the lock's key is not known, nothing else shows whether that release works.
//!
//! A *worker* is a process that uses the lock library under test. A *round* is one acquisition of the lock, the work and the release. A
//! worker's *rest* is its sleep between two rounds.
//!
//! The usual rests make a rival wait only if the fault affects worker A and delays nobody, so a further run lengthens the rests.

use super::Workers;
use super::after_fault::start_of_round;
use super::setup::Setup;
use crate::error::Result;
use crate::runner::lane::Lane;
use crate::runner::record::Record;
use crate::schedule::Schedule;
use crate::time::Millis;
use crate::workload::Work;

/// How often to adjust the rests. New rests can change who waits in the earlier rounds, and so can fail to have the intended effect.
const MOST_ATTEMPTS: usize = 5;

impl Workers {
    /// Returns the members of `workers` for which nothing in the run shows whether their release in the last round has worked.
    pub(super) fn unseen_releases(
        &self,
        schedule: &Schedule,
        record: &Record,
        rounds: usize,
        workers: &[usize],
    ) -> Vec<usize> {
        let judge = self.judge_of_last_round(schedule, record, rounds);
        let is_unseen = |worker: &usize| {
            judge
                .as_ref()
                .is_some_and(|judge| judge.has_unseen_release(*worker))
        };
        Vec::from_iter(workers.iter().copied().filter(is_unseen))
    }

    /// Repeats a run so that the rivals begin their last round while `holder` holds the lock in its own last round. Returns `None` if
    /// no rival then waits for the release.
    pub(super) fn run_with_waiting_rival<'a>(
        &self,
        lane: &mut Lane,
        schedule: &Schedule,
        mut setup: Setup<'a>,
        record: &Record,
        holder: usize,
    ) -> Result<Option<(Setup<'a>, Record)>> {
        // The waiter of a semaphore takes any other permit.
        if self.options.permits() > 1 {
            return Ok(None);
        }
        let mut last = None;
        for attempt in 0..MOST_ATTEMPTS {
            let earlier = last.as_ref().unwrap_or(record);
            let Some(delays) = self.delays(schedule, earlier, setup.rounds, holder) else {
                break;
            };
            // Each rest adds to the delay, unless a wait in an earlier round makes up for it. The attempts try both.
            let rests = if attempt % 2 == 0 {
                setup.rounds as Millis - 1
            } else {
                1
            };
            for (rest, delay) in setup.extra_rests.iter_mut().zip(delays) {
                *rest += delay / rests;
            }
            let record = self.run(lane, schedule, setup)?;
            let judge = self.judge_of_last_round(schedule, &record, setup.rounds);
            if record.early_end.is_none()
                && judge.is_some_and(|judge| judge.has_awaited_release(holder))
            {
                return Ok(Some((setup, record)));
            }
            last = Some(record);
        }
        Ok(None)
    }

    /// How much later each worker must begin its last round. Returns `None` if a worker has no such round, or no delay would help.
    fn delays(
        &self,
        schedule: &Schedule,
        record: &Record,
        rounds: usize,
        holder: usize,
    ) -> Option<Vec<Millis>> {
        let start_of = |worker: usize| {
            Some(start_of_round(record, worker, rounds, record.workers[worker].rest)?.time)
        };
        let starts: Vec<Millis> = (0..schedule.workload.0.len())
            .map(start_of)
            .collect::<Option<_>>()?;
        let held = record.holds_of(holder).next_back()?.from.time;
        // The time that the holder needs for a free lock is known only if it has held first.
        let is_first = (0..starts.len()).all(|worker| {
            let mut holds = record.holds_of(worker);
            holds.all(|hold| !(starts[worker]..held).contains(&hold.from.time))
        });
        let acquisition = held.saturating_sub(starts[holder]) * Millis::from(is_first);
        // Half of short work leaves a holder time for one more attempt.
        // The holder should begin this long before its rivals.
        let lead = acquisition + Work::Short.duration(self.options.lease) / 2;
        let arrival = |worker: usize| starts[worker] + lead * Millis::from(worker == holder);
        let latest = (0..starts.len()).map(arrival).max()?;
        let delays = Vec::from_iter((0..starts.len()).map(|worker| latest - arrival(worker)));
        delays.iter().any(|delay| *delay > 0).then_some(delays)
    }
}
