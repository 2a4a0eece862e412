//! Reads the lines by which a worker or its support file speaks to the test. Other output is ignored.

use super::{Run, Silence};
use crate::error::Result;
use crate::findings::Action;
use crate::schedule::{Fault, Kind, Millis, Trigger, Work, named};
use crate::simulation::node::STORE;
use crate::simulation::record::{ErrorKind, Hold, ReportedError};
use crate::simulation::worker::shortened;

/// Precedes each line of a worker's second thread.
const SECOND: &str = "fencepost second ";

fn labelled(text: &str, is_second: bool) -> String {
    if is_second {
        format!("{text} (second thread)")
    } else {
        text.to_owned()
    }
}

impl Run<'_, '_> {
    pub(super) fn read_line(&mut self, worker: usize, line: &str) -> Result<()> {
        let (line, is_second) = line
            .strip_prefix(SECOND)
            .map_or((line, false), |it| (it, true));
        let conduct = &mut self.record.workers[worker];
        let hold = Hold {
            worker,
            is_second,
            ..Hold::default()
        };
        match line.split_whitespace().collect::<Vec<_>>()[..] {
            ["hold"] => self.read_hold(line, hold),
            ["hold", "shared"] => self.read_hold(
                line,
                Hold {
                    is_shared: true,
                    ..hold
                },
            ),
            ["hold", token] => {
                let token = Some(token.parse().map_err(|_| {
                    self.lane.workers[worker]
                        .error("printed `hold` with a token that is not a whole number")
                })?);
                self.read_hold(line, Hold { token, ..hold });
            }
            ["drop"] => self.read_drop(worker, is_second),
            ["accept", "cancel"] => {
                conduct.commands.insert(Kind::Cancel);
                conduct.is_cancellable = true;
            }
            ["accept", "shutdown"] => {
                conduct.commands.insert(Kind::Shutdown);
            }
            ["accept", "threads"] => conduct.accepts_threads = true,
            ["fencepost", "reports", "errors"] => conduct.reports_errors = true,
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
        if !self.record.is_holding(worker) && self.record.holds_left(worker, self.setup.rounds) > 0
        {
            self.extend_horizon(match self.schedule.workload.0[worker] {
                Work::Endless => 0,
                work => work.duration(self.lane.options.lease),
            });
        }
        self.silence(worker, Silence::AtHold(self.record.holds.len()));
        hold.keys = self.lane.majority_keys();
        self.ledger.observe_hold(hold, &mut self.record);
        self.trigger(Trigger::Hold, worker);
    }

    fn read_drop(&mut self, worker: usize, is_second: bool) {
        let hold = self.record.open_hold(worker, is_second);
        self.record
            .mark(worker, Action::Drop, labelled("drop", is_second));
        self.record.workers[worker].has_dropped = true;
        self.record.workers[worker].has_given_up =
            self.record.last_hold(worker).is_none() && self.setup.rounds == 1;
        self.ledger
            .observe_drop(worker, is_second, &mut self.record);
        if let Some(hold) = hold {
            self.trigger(Trigger::Drop, worker);
            self.silence(worker, Silence::AtDrop(hold));
            if self.record.is_waiting(worker, self.setup.rounds) {
                self.extend_horizon(0);
            }
        }
    }

    fn read_error(&mut self, worker: usize, is_second: bool, kind: ErrorKind, text: String) {
        // A waiter that polls would fill the timeline.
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

    /// Isolates the worker, if the setup asks for that here.
    fn silence(&mut self, worker: usize, place: Silence) {
        if self.setup.silence == Some(place) {
            let fault = Fault {
                worker,
                request: 0,
                kind: Kind::Isolate,
                until: None,
            };
            self.record.apply(fault, STORE, Millis::MAX);
            self.faults
                .begin(fault, 0, STORE, Millis::MAX, &self.record);
            self.extend_horizon(0);
        }
    }
}
