//!
//! Such events are *tied*. They keep the order of their lines if a client can take its steps in that order. Otherwise they are put
//! in the order of the usual *cycle*: acquire, hold, drop and release. `hold` and `drop` say that the client starts and stops acting
//! as the holder. The code compares values of `Op`, whose variants are declared in the order of this cycle.
//! Orders the events of one client that a coarse clock has given the same time.

use std::collections::{BTreeMap, VecDeque};

use super::clocks::{Point, Timeline};
use crate::event::{Op, Outcome};
use crate::history::Id;
use crate::time::{FOREVER, Nanos};

/// Reorders the tied events of one client. The events must be sorted by time, and then by line.
pub(super) fn order(timeline: &Timeline<'_>, default_ttl: Option<Nanos>, events: &mut [Id]) {
    let interval = |id: Id| (timeline.start(id), timeline.end(id));
    let steps = || {
        events
            .array_windows()
            .filter(|&&[one, next]| interval(one) != interval(next))
    };
    let count = steps().count();
    if count + 1 == events.len() {
        return;
    }
    // An `Id` grows with the line. If most later events stand on earlier lines, the file lists its newest event first.
    let is_newest_first = 2 * steps().filter(|it| it[0] > it[1]).count() > count;
    let mut state = State {
        is_new: true,
        last: Op::Release,
        expiry: None,
        ttl: default_ttl,
        token: None,
        holds: false,
        may_release: false,
    };
    for tied in events.chunk_by_mut(|a, b| interval(*a) == interval(*b)) {
        if is_newest_first {
            tied.reverse();
        }
        let mut trial = state;
        if tied.len() > 1 && !tied.iter().all(|id| trial.step(timeline, *id)) {
            follow_cycle(timeline, state.last, tied);
        }
        for id in tied {
            state.step(timeline, *id);
        }
    }
}

/// What a client's events so far say about its lock.
#[derive(Clone, Copy)]
struct State {
    /// Whether the client has taken no step in the cycle.
    is_new: bool,
    /// The client's latest step in the cycle.
    last: Op,
    /// The end of the lease, unless the client has given it up.
    expiry: Option<Point>,
    ttl: Option<Nanos>,
    token: Option<u64>,
    holds: bool,
    may_release: bool,
}

impl State {
    /// Applies an event, and returns whether the event is usual in this state.
    fn step(&mut self, timeline: &Timeline<'_>, id: Id) -> bool {
        let (record, start) = (timeline.record(id), timeline.start(id));
        let may_be_free = self
            .expiry
            .is_none_or(|it| it < start.plus(timeline.precision));
        let is_usual = match record.op {
            Op::Acquire => {
                (may_be_free || self.holds)
                    && record.token().is_none_or(|it| Some(it) >= self.token)
            }
            Op::Renew => self.expiry.is_some() || record.result != Outcome::Ok,
            Op::Drop => self.holds,
            Op::Lost => self.may_release || self.holds,
            Op::Release => self.may_release,
            Op::Hold => self.last != Op::Release || self.is_new,
            Op::Read | Op::Write => true,
        };
        match record.op {
            Op::Acquire | Op::Renew if record.result == Outcome::Ok => {
                (self.ttl, self.token) = (record.ttl().or(self.ttl), record.token().or(self.token));
                (self.expiry, self.may_release) =
                    (Some(start.expiry(self.ttl.unwrap_or(FOREVER))), true);
            }
            Op::Hold | Op::Drop => self.holds = record.op == Op::Hold,
            Op::Lost => self.expiry = None,
            Op::Release => {
                (self.expiry, self.may_release) = (None, record.result == Outcome::Unknown);
            }
            Op::Acquire | Op::Renew | Op::Read | Op::Write => {}
        }
        if is_in_cycle(timeline, id) {
            self.is_new = false;
            // The steps that end a grant can come in any order.
            self.last = if record.op < Op::Drop {
                record.op
            } else {
                self.last.max(record.op)
            };
        }
        is_usual
    }
}

fn is_in_cycle(timeline: &Timeline<'_>, id: Id) -> bool {
    let record = timeline.record(id);
    match record.op {
        Op::Acquire => record.result == Outcome::Ok,
        op => op != Op::Renew && !op.accesses_data(),
    }
}

/// Puts tied events into the order of the cycle, continuing after the client's `last` step.
fn follow_cycle(timeline: &Timeline<'_>, mut last: Op, tied: &mut [Id]) {
    let op = |id: &Id| timeline.record(*id).op;
    tied.sort_by_key(|id| timeline.record(*id).token());
    let mut queues = BTreeMap::<Op, VecDeque<Id>>::new();
    let (mut ordered, mut attempts, mut uses) = (Vec::new(), Vec::new(), Vec::new());
    for &id in &*tied {
        match op(&id) {
            op if is_in_cycle(timeline, id) => queues.entry(op).or_default().push_back(id),
            Op::Acquire => attempts.push(id),
            _ => uses.push(id),
        }
    }
    // Take the next operation after `last` in the cycle. If there is none, start the cycle again.
    while let Some((next, queue)) =
        (queues.iter_mut().filter(|it| !it.1.is_empty())).min_by_key(|it| *it.0 <= last)
    {
        last = *next;
        ordered.extend(queue.pop_front());
    }
    // Failed attempts precede the last grant, and renewals, reads and writes follow it.
    let grant = ordered.iter().rposition(|id| op(id) == Op::Acquire);
    let (before, after) = grant.map_or((ordered.len(), 0), |it| (it, it + 1 + attempts.len()));
    ordered.splice(before..before, attempts);
    ordered.splice(after..after, uses);
    tied.copy_from_slice(&ordered);
}
