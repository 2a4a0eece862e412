//! Reads the lines by which a worker or its support file speaks to the test. Other output is ignored.
//!
//! A *worker* is a process that uses the lock library under test. A *support file* is the code from `fencepost new` that runs a
//! worker's rounds and reports its exceptions. A *hold* is the time between a worker's output lines `hold` and `drop`, in which the
//! worker believes that it holds the lock. A *round* is one acquisition of the lock, the work and the release. A worker *lingers* if it
//! stays alive after its last round. The *horizon* is the time at which the run ends unless more happens.
//!
//! A line `accept …` opts in to a kind of fault or to a second thread. To *silence* a holder is to cut it off from the lock servers,
//! which is done in runs that serve for comparison. The *ledger* builds the history of holds and writes.

use super::{LINGER, Rounds};
use crate::error::Result;
use crate::fault::{Fault, Trigger};
use crate::fault_kind::Kind;
use crate::findings::Action;
use crate::names::named;
use crate::runner::faults::Impact;
use crate::runner::record::{ErrorKind, Hold, ReportedError};
use crate::runner::run::Run;
use crate::runner::worker::shortened;
use crate::server::node::STORE;
use crate::subject::workers::setup::Silence;
use crate::time::Millis;
use crate::workload::Work;

/// Precedes each line of a worker's second thread.
const SECOND: &str = "fencepost second ";

fn labelled(text: &str, is_second: bool) -> String {
    if is_second {
        format!("{text} (second thread)")
    } else {
        text.to_owned()
    }
}

impl Run<'_, Rounds<'_>> {
    /// Records a worker's new output lines, and its exit.
    pub(super) fn observe_contract(&mut self, worker: usize) -> Result<()> {
        for line in self.lane.workers[worker].take_lines() {
            self.read_line(worker, &line)?;
        }
        let process = &self.lane.workers[worker];
        if let (Some(status), None) = (process.status, self.record.workers[worker].exit) {
            let has_failed = !status.success() && self.record.fault_count(worker, Kind::Crash) == 0;
            let cause = process
                .last_error()
                .or_else(|| process.logged_error())
                .filter(|_| has_failed);
            let cause = cause.map(|it| format!(": {it}")).unwrap_or_default();
            self.record
                .mark(worker, Action::Drop, crate::server::ending(status) + &cause);
            self.record.digest_fact((worker, status.code()));
            self.record.workers[worker].exit = Some((self.record.moment(), status));
            // An exit ends the holds of both threads.
            for is_second in [false, true] {
                self.driver
                    .ledger
                    .observe_drop(worker, is_second, &mut self.record);
            }
        }
        // A worker whose latest timer is `LINGER` away has begun its final sleep. If it has rounds left, it has given up.
        let lingers = process
            .last_timer
            .is_some_and(|it| it.deadline.abs_diff(self.record.now + LINGER) <= 1);
        if lingers && self.record.is_waiting(worker, self.driver.setup.rounds) {
            self.record.note(Some(worker), "gives up");
            self.record.workers[worker].lingers_since = Some(self.record.moment());
            self.record.workers[worker].has_given_up = true;
        }
        Ok(())
    }

    fn read_line(&mut self, worker: usize, line: &str) -> Result<()> {
        let (line, is_second) = line
            .strip_prefix(SECOND)
            .map_or((line, false), |it| (it, true));
        let conduct = &mut self.record.workers[worker];
        let mut hold = Hold {
            worker,
            is_second,
            ..Hold::default()
        };
        match line.split_whitespace().collect::<Vec<_>>()[..] {
            ["hold"] => self.read_hold(line, hold),
            ["hold", word] => {
                (hold.is_shared, hold.token) = (word == "shared", word.parse().ok());
                if !hold.is_shared && hold.token.is_none() {
                    let problem = "printed `hold` with a token that is not a whole number";
                    let process = &mut self.lane.workers[worker];
                    return Err(process.blame(process.error(problem)));
                }
                self.read_hold(line, hold);
            }
            ["drop"] => self.read_drop(worker, is_second),
            ["accept", "cancel"] => {
                conduct.consents.insert(Kind::Cancel);
                conduct.is_cancellable = true;
                conduct.announcements.push(self.record.now);
            }
            ["accept", "shutdown"] => {
                conduct.consents.insert(Kind::Shutdown);
            }
            ["accept", "work-error"] => {
                conduct.consents.insert(Kind::WorkError);
            }
            ["accept", "threads"] => conduct.accepts_threads = true,
            ["fencepost", "reports", "errors"] => {
                conduct.reports_errors = true;
                conduct.consents.insert(Kind::WorkError);
            }
            ["fencepost", "error", kind, ref text @ ..] => {
                if let Ok(kind) = named(kind, "a kind of error") {
                    self.read_error(worker, is_second, kind, shortened(&text.join(" ")));
                }
            }
            _ => {}
        }
        Ok(())
    }

    fn read_hold(&mut self, line: &str, mut hold: Hold) {
        let worker = hold.worker;
        self.record.workers[worker].is_cancellable = false;
        self.record
            .mark(worker, Action::Hold, labelled(line.trim(), hold.is_second));
        if !self.record.is_holding(worker)
            && self.record.holds_left(worker, self.driver.setup.rounds) > 0
        {
            // Give the worker time for its work. Endless work cannot be waited for.
            self.extend_horizon(match self.schedule.workload.0[worker] {
                Work::Endless => 0,
                work => work.duration(self.driver.options.lease),
            });
        }
        self.silence(worker, Silence::AtHold(self.record.holds.len()));
        hold.keys = self.lane.nodes.majority_keys();
        self.driver.ledger.observe_hold(hold, &mut self.record);
        self.trigger(Trigger::Hold, worker);
    }

    fn read_drop(&mut self, worker: usize, is_second: bool) {
        let hold = self.record.open_hold(worker, is_second);
        self.record
            .mark(worker, Action::Drop, labelled("drop", is_second));
        self.record.workers[worker].has_dropped = true;
        self.record.workers[worker].has_given_up =
            self.record.last_hold(worker).is_none() && self.driver.setup.rounds == 1;
        self.driver
            .ledger
            .observe_drop(worker, is_second, &mut self.record);
        if let Some(hold) = hold {
            self.trigger(Trigger::Drop, worker);
            self.silence(worker, Silence::AtDrop(hold));
            if self.record.is_waiting(worker, self.driver.setup.rounds) {
                self.extend_horizon(self.time_to_added_round());
            }
        }
    }

    /// The longest time until a round after the faults begins, or zero if the schedule has no such round.
    pub(super) fn time_to_added_round(&self) -> Millis {
        if !self.schedule.adds_round_after_faults() {
            return 0;
        }
        let lease = self.driver.options.lease;
        let faults = self
            .schedule
            .faults
            .iter()
            .filter(|fault| !fault.kind.is_permanent());
        let delay: Millis = faults.filter_map(|fault| fault.kind.duration(lease)).sum();
        let rests = self.record.workers.iter().map(|conduct| conduct.rest);
        delay + rests.max().unwrap_or(0)
    }

    fn read_error(&mut self, worker: usize, is_second: bool, kind: ErrorKind, text: String) {
        // Repeated errors of one kind are left out, because a waiter that polls would fill the timeline.
        let last = self.record.workers[worker].errors.last();
        if kind == ErrorKind::Release || last.is_none_or(|it| it.kind != kind) {
            self.record
                .note(Some(worker), labelled(&format!("error: {text}"), is_second));
            let at = self.record.moment();
            self.record.workers[worker].errors.push(ReportedError {
                kind,
                is_second,
                text,
                at,
            });
        }
    }

    /// Cuts the worker off permanently, if the run's setup asks for silence at this `place`.
    fn silence(&mut self, worker: usize, place: Silence) {
        if self.driver.setup.silence == Some(place) {
            self.stop_for(Fault::new(worker, 0, Kind::Isolate), Millis::MAX);
            self.extend_horizon(0);
        }
    }

    /// Stops the workers whose [time](Silence::Until) has come.
    pub(super) fn silence_for_a_while(&mut self) {
        let Some(Silence::Until {
            holder,
            after,
            until,
        }) = self.driver.setup.silence
        else {
            return;
        };
        let now = self.record.now;
        for worker in (0..after.len()).filter(|worker| after[*worker] == Some(now)) {
            if worker == holder {
                self.stop_for(Fault::new(worker, 0, Kind::Partition), until + 1 - now);
            } else {
                self.stop_for(Fault::new(worker, 0, Kind::Pause), until - now);
            }
        }
    }

    /// Applies a fault that is not part of the schedule, and so belongs to no request or connection.
    fn stop_for(&mut self, fault: Fault, duration: Millis) {
        self.record.apply(fault, STORE, duration);
        let impact = Impact {
            node: STORE,
            duration: Some(duration),
            is_total: true,
        };
        self.faults.begin(fault, 0, impact, &self.record);
    }
}
