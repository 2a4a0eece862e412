//! A part of one run, which can be appended to the record of another run that has reached the same state.
//!
//! That record then has the requests, exits, errors and digest of a whole run, so the search plans the same further schedules
//! from it. The texts of the appended steps keep the request numbers of their own run, so no report may show them.
//!
//! The *record* is the log of everything that has happened in a run. Its *digest* is a running hash, to which each *fact* adds. The
//! *prefix* of a fact or a request is the digest before it. A `Mark` is a position in a record, given as the lengths of its lists. An
//! *exchange* is a request with its reply.

use std::collections::HashMap;

use super::record::{ErrorSource, Exchange, Exit, Fact, Mark, Record, SeenError};
use crate::findings::Step;
use crate::names::MOST_WORKERS;
use crate::time::Millis;

/// The connection of an appended request. No connection of the run itself has this id.
const NO_CONNECTION: usize = usize::MAX;

pub(crate) struct Segment {
    pub(crate) start: Mark,
    steps: Vec<Step>,
    pub(crate) exchanges: Vec<Exchange>,
    exits: Vec<Exit>,
    errors: Vec<SeenError>,
    facts: Vec<Fact>,
    /// For each worker at the end, when it has last started and whether it has exited since.
    processes: [(Millis, bool); MOST_WORKERS],
    end: Millis,
}

impl Segment {
    /// Whether a segment can stand for this record. A segment does not keep refused connections or undecoded traffic, about which a
    /// report must warn.
    pub(crate) fn can_describe(record: &Record) -> bool {
        record.refused.is_empty() && record.undecoded.is_empty()
    }

    /// The part of a record from `start` on.
    pub(crate) fn of(record: &Record, start: Mark) -> Segment {
        Segment {
            start,
            steps: record.steps[start.steps..].to_vec(),
            exchanges: record.exchanges[start.exchanges..].to_vec(),
            exits: record.exits[start.exits..].to_vec(),
            errors: record.errors[start.errors..].to_vec(),
            facts: record.facts[start.facts..].to_vec(),
            processes: (record.workers.each_ref()).map(|it| (it.started, it.exit.is_some())),
            end: record.now,
        }
    }

    /// Whether all steps of the segment belong to this worker.
    pub(crate) fn is_of(&self, worker: usize) -> bool {
        self.steps.iter().all(|it| it.worker == Some(worker))
    }

    /// Appends the segment's part after `from`, a position in its original record, to `record`, whose current position is `to`.
    pub(crate) fn append(&self, record: &mut Record, from: Mark, to: Mark) {
        // Maps each prefix in the original record to the corresponding prefix in `record`.
        let mut prefixes = HashMap::new();
        for fact in &self.facts[from.facts - self.start.facts..] {
            prefixes.insert(fact.prefix, record.digest());
            record.add_fact(fact.digest);
        }
        let steps = &self.steps[from.steps - self.start.steps..];
        record.steps.extend_from_slice(steps);
        let moved = |step: usize| step - from.steps + to.steps;
        for exchange in &self.exchanges[from.exchanges - self.start.exchanges..] {
            let mut exchange = exchange.clone();
            let point = &mut exchange.point;
            point.request = point.request - from.requests[point.worker] + to.requests[point.worker];
            point.at.step = moved(point.at.step);
            point.prefix = prefixes[&point.prefix];
            exchange.connection = NO_CONNECTION;
            record.exchanges.push(exchange);
        }
        for exit in &self.exits[from.exits - self.start.exits..] {
            let mut exit = exit.clone();
            exit.at.step = moved(exit.at.step);
            record.workers[exit.copy].exit = Some((exit.at, exit.status));
            record.exits.push(exit);
        }
        for error in &self.errors[from.errors - self.start.errors..] {
            let mut error = error.clone();
            error.at.step = moved(error.at.step);
            if let ErrorSource::Reply(index) = &mut error.source {
                *index = *index - from.exchanges + to.exchanges;
            }
            record.errors.push(error);
        }
        for (worker, &(started, has_exited)) in self.processes.iter().enumerate() {
            if steps.iter().any(|it| it.worker == Some(worker)) {
                let conduct = &mut record.workers[worker];
                conduct.started = started;
                conduct.exit = conduct.exit.filter(|_| has_exited);
            }
        }
        (record.now, record.is_shortened) = (self.end, true);
    }
}
