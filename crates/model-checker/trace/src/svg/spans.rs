//! Computes the bars of a sequence diagram and their labels: pauses, downtime, beliefs, leases and timers.
//!
//! A *span* is the period that one bar shows, on the *lifeline* (the vertical line) of a client, thread or server. A *belief* is a
//! period in which a client thinks that it holds the lock. A *promise* is a lease that is still valid although its server no longer
//! records it. A *position* is the index of a step, and a `LeaseKey` is the tuple `(lock, server, client)`.

use std::ops::Range;

use fencepost_language::program::{ClientId, Machine, ServerId, ServiceId, ThreadId};
use fencepost_semantics::interpreter::Observation;

use super::elements::{Actor, Condition};
use super::rows::{Label, Moment, Rows};
use crate::frame::LeaseKey;
use crate::leases::lease_of;
use crate::timers::{self, Period};
use crate::{Frame, LeaseEnd, LeaseInterval, changes, phrase, time};

/// A period in which a condition holds.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Span {
    pub condition: Condition,
    pub from: Moment,
    pub to: Moment,
    /// Whether the condition still holds at the end of the trace.
    pub lasts: bool,
    pub labels: Vec<Label>,
}

/// The spans on an actor's lifeline.
pub(super) fn of(rows: &Rows<'_>, timers: &[Period], actor: Actor) -> Vec<Span> {
    let program = rows.trace.program();
    let mut spans = Spans {
        rows,
        all: Vec::new(),
    };
    match actor {
        Actor::Thread(client, thread) => spans.add_faults(client, Some(thread)),
        Actor::Client(client) => {
            if program.clients[client].threads.len() <= 1 {
                spans.add_faults(client, None);
            }
            spans.add_beliefs(client);
        }
        Actor::Server(service, server) => spans.add_server(service, server),
    }
    spans.add_timers(timers, actor);
    spans.all
}

struct Spans<'a> {
    rows: &'a Rows<'a>,
    all: Vec<Span>,
}

impl Spans<'_> {
    /// Returns the maximal ranges of consecutive steps after which the condition holds.
    fn runs(&self, holds: impl Fn(usize, &Frame) -> bool) -> Vec<Range<usize>> {
        let states = self.rows.trace.steps.iter().enumerate();
        let states: Vec<_> = states.map(|(at, it)| (at, holds(at, &it.after))).collect();
        let runs = states.chunk_by(|one, next| one.1 == next.1);
        let runs = runs.filter(|it| it[0].1);
        runs.map(|it| it[0].0..it[0].0 + it.len()).collect()
    }

    fn add(&mut self, condition: Condition, holds: impl Fn(usize, &Frame) -> bool) {
        for steps in self.runs(holds) {
            self.push(condition, steps, []);
        }
    }

    /// Adds a span unless it has no height. Each label has a step, a name and a text.
    fn push(
        &mut self,
        condition: Condition,
        steps: Range<usize>,
        labels: impl IntoIterator<Item = (usize, String, String)>,
    ) {
        let (rows, lasts) = (self.rows, steps.end == self.rows.trace.steps.len());
        let from = rows.moment(steps.start);
        let to = if lasts {
            rows.end()
        } else {
            rows.moment(steps.end)
        };
        let label = |(position, name, text)| {
            let row = rows.index(position).unwrap_or(0).max(from.row);
            (row < to.row).then_some(Label { row, name, text })
        };
        if from < to {
            self.all.push(Span {
                condition,
                from,
                to,
                lasts,
                labels: labels.into_iter().filter_map(label).collect(),
            });
        }
    }

    /// The pauses and downtime of a client, or of one of its threads.
    fn add_faults(&mut self, client: ClientId, thread: Option<ThreadId>) {
        let program = self.rows.trace.program();
        let machine = Machine::Node(program.clients[client].node);
        self.add(Condition::Paused, |_, now| match thread {
            Some(thread) => now.node.state.pause_of(program, thread).is_some(),
            None => now.is_paused(program, client),
        });
        self.add(Condition::Down, |_, now| !now.node.state.is_up(machine));
    }

    fn add_beliefs(&mut self, client: ClientId) {
        for lock in self.rows.trace.program().locks.keys() {
            let acts = self.rows.acts_as_holder(client, lock);
            self.add(Condition::Holder(client, lock), |at, _| acts(at));
        }
    }

    fn add_server(&mut self, service: ServiceId, server: ServerId) {
        let (trace, program) = (self.rows.trace, self.rows.trace.program());
        let machine = Machine::Server(service, server);
        self.add(Condition::Down, |_, now| !now.node.state.is_up(machine));
        let leases = trace.leases_with_steps();
        let broken: Vec<_> = leases.filter(|it| is_broken(it.1)).collect();
        let granted = program
            .locks
            .iter_enumerated()
            .filter(|it| it.1.service == service);
        for (lock, it) in granted.filter(|_| !program.sharing.is_implicit()) {
            let server = if it.shared { 0 } else { server };
            for client in trace.client_ids() {
                let lease = (lock, server, client);
                let is_recorded = |now: &Frame| now.records(program, lease);
                for steps in self.runs(|_, now| is_recorded(now)) {
                    let label = self.lease_label(steps.clone(), lease);
                    self.push(Condition::Lease(client, lock), steps, label);
                }
                let mut broken = broken.clone();
                broken.retain(|(_, it)| it.key() == lease);
                self.add(Condition::Promise(client, lock), |position, now| {
                    let time = trace.steps[position].seen_at();
                    let is_valid =
                        |it: &(usize, &LeaseInterval)| it.0 <= position && it.1.covers(time);
                    !is_recorded(now) && broken.iter().any(is_valid)
                });
            }
        }
    }

    /// Labels a lease with the length that its last grant or renewal in these steps promises. Returns the step, the name and the
    /// text, or `None` if the lease does not end, or if its row already gives this information.
    fn lease_label(&self, steps: Range<usize>, of: LeaseKey) -> Option<(usize, String, String)> {
        let (trace, program) = (self.rows.trace, self.rows.trace.program());
        let (position, lease) = steps.rev().find_map(|position| {
            let mut seen = trace.steps[position].seen.iter().rev();
            seen.find_map(|seen| match *seen {
                Observation::Granted { lease, .. } if lease_of(seen) == Some(of) => {
                    Some((position, lease))
                }
                _ => None,
            })
        })?;
        let (client, lock) = (phrase::name(program, of.2), phrase::of_lock(program, of.0));
        let length = time::length(program, lease?);
        let due = trace.steps[position].seen_at() + length;
        let mut text = self.length(length, "", Some(due));
        if !program.adversary.clocks.all.is_empty() {
            // The server's clock can end it earlier or later.
            let length = time::duration(program, length);
            text = format!("{length}, promised until {}", self.rows.instant(due));
        } else if self.rows.moment(position).is_at_marks {
            return None;
        }
        Some((position, format!("{client}'s lease{lock}"), text))
    }

    fn add_timers(&mut self, timers: &[Period], actor: Actor) {
        let (trace, program) = (self.rows.trace, self.rows.trace.program());
        let own = timers
            .iter()
            .filter(|it| Actor::owners(program, it.timer.scope).contains(&actor));
        let (client, owner) = match actor {
            Actor::Client(client) | Actor::Thread(client, _) => {
                (Some(client), phrase::name(program, client))
            }
            Actor::Server(service, _) => (None, phrase::service(program, service)),
        };
        for period in own.clone() {
            let track = own
                .clone()
                .take_while(|it| it.timer != period.timer)
                .count();
            let name = format!(
                "{owner}'s timer {}",
                changes::part(program, &period.timer).0
            );
            let start = (
                period.started,
                name.clone(),
                self.length(period.length, "", period.due),
            );
            let rest = period.outlasts.and_then(|position| {
                let step = &trace.steps[position];
                let left = timers::left(program, &step.after, &period.timer)?;
                let due = period.due.map(|_| step.seen_at() + left);
                Some((position, name, self.length(left, " left", due)))
            });
            let labels = [Some(start), rest].into_iter().flatten();
            self.push(
                Condition::Timer(client, track),
                period.steps.clone(),
                labels,
            );
        }
    }

    /// "61 s, due at t=62 s".
    fn length(&self, length: u64, suffix: &str, due: Option<u64>) -> String {
        let length = time::duration(self.rows.trace.program(), length);
        match due {
            Some(due) => format!("{length}{suffix}, due at {}", self.rows.instant(due)),
            None => format!("{length}{suffix} by its clock"),
        }
    }
}

/// Whether the server dropped the lease while its promise remained in force.
pub(super) fn is_broken(lease: &LeaseInterval) -> bool {
    !matches!(
        lease.ended,
        None | Some(LeaseEnd::Expired | LeaseEnd::Released | LeaseEnd::Revoked)
    )
}
