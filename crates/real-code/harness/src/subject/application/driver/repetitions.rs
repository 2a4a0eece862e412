//! Saves time in the test of an application, by leaving out the parts of a run that would only repeat an earlier run.
//!
//! A *copy* is one instance of the application, which starts again after each exit. The *state* is the data on the servers and in the
//! test's files, and a *digest* is a hash by which states are compared. A *segment* is a part of an earlier run's record, which is copied
//! into this run's record in place of the steps that are left out. A *mark* is a position in a record.
//!
//! There are two rules, and both apply just before a copy starts:
//!
//! - The run ends if no process is alive, and a passing run has had the same state.
//! - The copy does not start if an earlier run has shown that this process would change nothing. Such a process is *idle*.
//!
//! Both rules compare the time and the seeds of the processes too, so they hold for a program that uses the date or random values.

use std::collections::BTreeSet;
use std::hash::Hash;
use std::sync::Arc;

use super::Copies;
use crate::error::Result;
use crate::runner::lane::Lane;
use crate::runner::proxy::Request;
use crate::runner::record::{Mark, Record, digest};
use crate::runner::run::Run;
use crate::runner::segment::Segment;
use crate::subject::application::earlier_runs::{EarlierRuns, Ending, IdleProcess};
use crate::subject::application::state::{Schemas, State};

/// The latest process, which may turn out to be an [`IdleProcess`].
struct Candidate {
    copy: usize,
    /// See [`Run::start_digest`].
    start: u64,
    state: State,
    mark: Mark,
    /// How many faults had begun when the process started, and how many were in effect.
    fault_counts: (usize, usize),
    /// The servers that have received a request since the process started.
    nodes: BTreeSet<usize>,
}

/// Compares one run with the earlier runs.
pub(in crate::subject::application) struct Observer {
    earlier: Arc<EarlierRuns>,
    /// Whether this run may be shortened. If it may not, it only adds to what is known about earlier runs.
    can_shorten: bool,
    schemas: Schemas,
    /// The connections that could notice the requests of another client, even if those leave the data unchanged.
    watchers: BTreeSet<usize>,
    candidate: Option<Candidate>,
    /// The ending that completes the record, and the point at which the run has stopped.
    ending: Option<(Ending, Mark)>,
}

impl Observer {
    /// Call this after `setup`. `None` if the data of some server cannot be observed.
    pub(in crate::subject::application) fn new(
        lane: &mut Lane,
        earlier: &Arc<EarlierRuns>,
        can_shorten: bool,
    ) -> Result<Option<Observer>> {
        Ok(Schemas::read(lane)?.map(|schemas| Observer {
            earlier: Arc::clone(earlier),
            can_shorten,
            schemas,
            watchers: BTreeSet::new(),
            candidate: None,
            ending: None,
        }))
    }

    pub(super) fn note_request(&mut self, connection: usize, node: usize, request: &Request) {
        if request.subscribes() || request.shape().contains("WATCH") {
            self.watchers.insert(connection);
        }
        if let Some(candidate) = &mut self.candidate {
            candidate.nodes.insert(node);
        }
    }

    /// Completes the record if the run has ended early.
    pub(super) fn finish(self, record: &mut Record) {
        if let Some((ending, mark)) = self.ending {
            ending.segment.append(record, ending.from, mark);
            (record.has_known_ending, record.recovering_copies) = (true, ending.recovering_copies);
        }
    }
}

impl Run<'_, Copies> {
    /// Returns whether an earlier run has made it unnecessary to start this copy now.
    pub(super) fn skip_start(&mut self, copy: usize) -> Result<bool> {
        self.with_observer(|run, observer| {
            // The copies of the first instant start together, before any of their requests is delivered.
            let is_comparable = run.record.now > run.schedule.start && run.has_usual_order();
            let state = if is_comparable {
                run.observe_state(observer)?
            } else {
                None
            };
            let candidate = observer.candidate.take();
            let Some(state) = state else {
                return Ok(false);
            };
            if let Some(candidate) = candidate {
                run.learn_from(candidate, &state, &observer.earlier);
            }
            Ok(run.end_at_known_state(observer, &state)
                || run.skip_idle_process(observer, state, copy))
        })
    }

    /// Learns from the last process of an instant.
    pub(super) fn review_last_process(&mut self) -> Result<()> {
        self.with_observer(|run, observer| {
            if let Some(candidate) = observer.candidate.take()
                && run.record.workers[candidate.copy].exit.is_some()
                && let Some(state) = run.observe_state(observer)?
            {
                run.learn_from(candidate, &state, &observer.earlier);
            }
            Ok(())
        })
    }

    /// Does nothing if the run has no observer.
    fn with_observer<T: Default>(
        &mut self,
        work: impl FnOnce(&mut Self, &mut Observer) -> Result<T>,
    ) -> Result<T> {
        let Some(mut observer) = self.driver.observer.take() else {
            return Ok(T::default());
        };
        let result = work(self, &mut observer);
        self.driver.observer = Some(observer);
        result
    }

    /// Reads the current state. A server's data counts as unknown while the server delays commits, or while a client waits for it or
    /// watches it, because the data is then not the server's whole state.
    fn observe_state(&mut self, observer: &Observer) -> Result<Option<State>> {
        let mut state = State::observe(self.lane, &observer.schemas, &observer.earlier.inputs)?;
        for (node, data) in state.iter_mut().flat_map(|it| &mut it.servers) {
            let mut connections = self.connections.iter().filter(|it| it.node == *node);
            if self.lane.nodes[*node].delays_commits()
                || connections.any(|it| it.is_unanswered || observer.watchers.contains(&it.id))
            {
                *data = None;
            }
        }
        Ok(state.filter(|_| Segment::can_describe(&self.record)))
    }

    /// A value that determines what all clocks show: the starting date, the time, and each clock's error with its server or copy.
    fn clocks(&self) -> impl Hash {
        let shifts = self.record.applied.iter().filter_map(|it| {
            let (shift, is_server) = (
                it.fault.kind.clock_shift(self.driver.lease)?,
                it.fault.kind.strikes_server(),
            );
            Some((
                shift,
                is_server,
                if is_server { it.node } else { it.fault.worker },
            ))
        });
        (
            self.lane.wall_start,
            self.record.now,
            Vec::from_iter(shifts),
        )
    }

    /// The digest of everything that decides the rest of the run. It must cover each field of [`Copies`] that affects a process
    /// or the end of the run. `None` while a process or a connection is left, or a fault has yet to begin.
    fn run_digest(&self, state: &State) -> Option<u64> {
        let has_all_faults = self.record.applied.len() == self.schedule.faults.len();
        if !has_all_faults || self.is_anyone_running() || !self.connections.is_empty() {
            return None;
        }
        let (driver, end) = (&self.driver, self.recovery_end());
        // A write before this limit cannot postpone the end of the run, so all such times count as equal.
        let longest_quiet_time = driver.timing.work.max(driver.timing.every?);
        let last_write = driver
            .last_write
            .max(end.saturating_sub(longest_quiet_time));
        Some(digest((
            (state.files, state.data(|_| true)?, self.clocks()),
            // The number of starts decides the random values of the next process.
            (driver.due, driver.starts),
            (self.faults.remaining()?, end, last_write, self.is_job()),
        )))
    }

    /// Applies the first rule, and returns whether the run ends here.
    fn end_at_known_state(&mut self, observer: &mut Observer, state: &State) -> bool {
        let Some(digest) = self.run_digest(state) else {
            return false;
        };
        let mark = self.mark();
        self.record.states.push((digest, mark));
        let Some(ending) = observer
            .earlier
            .ending(digest)
            .filter(|_| observer.can_shorten)
        else {
            return false;
        };
        observer.ending = Some((ending, mark));
        (self.driver.due, self.driver.timing.end) = (Default::default(), Some(self.record.now));
        true
    }

    /// The digest of everything that the next process of a copy depends on, apart from the data on the servers.
    fn start_digest(&self, copy: usize, state: &State) -> u64 {
        let process = (copy, self.driver.starts[copy], self.faults.obstacles(copy));
        digest((process, self.clocks(), state.files))
    }

    fn fault_counts(&self) -> (usize, usize) {
        (self.record.applied.len(), self.faults.active_count())
    }

    /// Applies the second rule, and returns whether the start is skipped. A process that is not known to be idle becomes the candidate.
    fn skip_idle_process(&mut self, observer: &mut Observer, state: State, copy: usize) -> bool {
        // A connection of the copy's last process can still have a delayed request.
        if self.connections.iter().any(|it| it.worker == copy) {
            return false;
        }
        let start = self.start_digest(copy, &state);
        let Some(process) = observer.earlier.idle_process(start, &state) else {
            observer.candidate = Some(Candidate {
                copy,
                start,
                state,
                mark: self.mark(),
                fault_counts: self.fault_counts(),
                nodes: BTreeSet::new(),
            });
            return false;
        };
        if !(observer.can_shorten && self.append_process(copy, &process.segment, process.requests))
        {
            return false;
        }
        let (driver, now) = (&mut self.driver, self.record.now);
        driver.starts[copy] += 1;
        driver.due[copy] = driver.timing.every.map(|it| now + it);
        if process.segment.exchanges.iter().any(|it| it.is_write) {
            driver.last_write = now;
        }
        true
    }

    /// Remembers the candidate if it has exited, if nothing has disturbed it, and if the state is as it was before.
    fn learn_from(&self, candidate: Candidate, state: &State, earlier: &EarlierRuns) {
        let Candidate {
            copy, mark, nodes, ..
        } = candidate;
        let has_ended = self.record.workers[copy].exit.is_some()
            && !self.connections.iter().any(|it| it.worker == copy);
        let [before, after] =
            [&candidate.state, state].map(|it| it.data(|node| nodes.contains(&node)));
        let is_unchanged = candidate.state.files == state.files && before == after;
        if has_ended
            && is_unchanged
            && candidate.fault_counts == self.fault_counts()
            && let Some(data) = after
            && let segment = Segment::of(&self.record, mark)
            && segment.is_of(copy)
        {
            let requests = self.mark().requests[copy] - mark.requests[copy];
            earlier.add_idle_process(
                candidate.start,
                IdleProcess {
                    segment,
                    requests,
                    nodes,
                    data,
                },
            );
        }
    }
}
