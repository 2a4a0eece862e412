//! Pairs the start of each hold with its end, for each name of a client, to find the names that two holders share. A *hold* starts
//! with `acquire` and ends with `release` or `lost`, or else starts with `hold` and ends with `drop`.
//!
//! A name that starts twice and then ends twice may stand for two holders, such as two threads. This file calls that a *double*. Two
//! other cases look similar and are not reported. A process that crashes and restarts ends only its second hold. A reentrant lock is
//! acquired again while its lease is still valid, by the same thread and in the same file, which is called a *nested* acquisition.

use super::clocks::{Point, Timeline};
use super::collector::{Collector, Evidence};
use super::lock::Lock;
use crate::event::{Op, Outcome};
use crate::history::{Id, Record, Suggests};
use crate::property::Property;
use crate::report::Verdict;
use crate::time::{FOREVER, Nanos};

/// An end that no start explains.
pub(super) struct Unpaired {
    pub(super) end: Id,
    /// The client's previous start or end. If a start is missing from the history, it came after this point.
    pub(super) since: Point,
}

/// A start whose end has not been seen.
struct Open {
    start: Id,
    /// A later start under the same name.
    next: Option<Id>,
    /// Whether that start may have been a nested acquisition of the same holder.
    is_next_nested: bool,
    /// Whether the log shows that the two starts may belong to two holders.
    has_rival: bool,
}

/// The starts and ends of one kind, for all clients of a lock.
#[derive(Default)]
struct Pairs {
    /// Each entry has the first start, the second start and the end of the first hold.
    doubles: Vec<[Id; 3]>,
    unpaired: Vec<Unpaired>,
}

/// Reports the names that may have had two holders, and returns the successful releases without a grant.
/// The events are those of one lock, sorted by client and time.
pub(super) fn find(
    lock: &Lock,
    events: &[Id],
    default_ttl: Option<Nanos>,
    found: &mut Collector<'_>,
) -> Vec<Unpaired> {
    let timeline = found.timeline;
    // The reader has already paired the lines of these logs.
    if timeline.history.logs_only_holds {
        for belief in &lock.beliefs {
            if belief
                .extent(timeline)
                .is_some_and(|extent| extent.is_doubled)
            {
                report(belief.first, Vec::from_iter(belief.last), found);
            }
        }
        return Vec::new();
    }
    let mut calls = Pairs::of(timeline, events, default_ttl, Op::Acquire);
    let holds = Pairs::of(timeline, events, default_ttl, Op::Hold);
    // A `drop` without a `hold` shows that the log records roles, and that a follower repeats the `drop` line. Its doubles are then
    // ignored.
    if calls.doubles.is_empty() && holds.unpaired.is_empty() {
        calls.doubles = holds.doubles;
    }
    for [first, second, end] in calls.doubles {
        report(second, vec![first, end], found);
    }
    calls.unpaired
}

fn report(start: Id, events: Vec<Id>, found: &mut Collector<'_>) {
    let timeline = found.timeline;
    let client = timeline.client(start);
    let field = (events.first()).and_then(|first| distinguishing_field(timeline, *first, start));
    let field = field.unwrap_or("NAME");
    found.add(Property::BeliefOverlap, Verdict::Possible, start, || {
        Evidence {
            message: format!(
                "{client} gets the lock a second time before it has given up the lock, so two \
             threads or processes with this name may both have held it. Give each of them its \
             own name, or name a field that distinguishes them with `--map client={field}`"
            ),
            events,
            skew: None,
        }
    });
}

impl Pairs {
    /// Pairs the events of all clients. `start` is the operation that starts a hold, which is `acquire` or `hold`.
    fn of(timeline: &Timeline<'_>, events: &[Id], default_ttl: Option<Nanos>, start: Op) -> Pairs {
        let mut pairs = Pairs::default();
        if events.iter().all(|id| timeline.record(*id).op != start) {
            return pairs;
        }
        let mut ordered = Vec::new();
        for of_client in
            events.chunk_by(|a, b| timeline.client_name(*a) == timeline.client_name(*b))
        {
            let is_lock_event = |id: &&Id| !timeline.record(**id).op.accesses_data();
            ordered.clear();
            ordered.extend(of_client.iter().filter(is_lock_event));
            // The order within an instant is not reliable. The ends of an instant are sorted last, so that each end finds its start.
            ordered.sort_by_key(|&id| {
                let op = timeline.record(id).op;
                (
                    time(timeline, id),
                    matches!(op, Op::Release | Op::Lost | Op::Drop),
                )
            });
            pairs.follow(timeline, &ordered, default_ttl, start);
        }
        pairs
    }

    /// Follows the events of one name. An end belongs to the latest start that does not have an end yet.
    fn follow(
        &mut self,
        timeline: &Timeline<'_>,
        events: &[Id],
        mut ttl: Option<Nanos>,
        start: Op,
    ) {
        let mut open = Vec::<Open>::new();
        let (mut expiry, mut token, mut is_nested) = (Point::MIN, None, false);
        let mut previous = None;
        for &id in events {
            let record = timeline.record(id);
            let (is_ok, lease_runs) = (record.result == Outcome::Ok, timeline.end(id) < expiry);
            // The reader turns a server's second grant to one name into a renewal.
            let is_grant = record.op == Op::Renew && timeline.history.is_server_log;
            let op = if is_grant { Op::Acquire } else { record.op };
            if is_ok && matches!(op, Op::Acquire | Op::Renew) {
                if op == Op::Acquire {
                    is_nested = lease_runs && (record.token().is_none() || record.token() == token);
                }
                (ttl, token) = (record.ttl().or(ttl), record.token().or(token));
                expiry = lease_end(timeline, id, ttl.unwrap_or(FOREVER));
            }
            let is_end = match op {
                Op::Release | Op::Lost => start == Op::Acquire,
                Op::Drop => start == Op::Hold,
                _ => false,
            };
            // A release of another client's grant is judged by `foreign-release`.
            let is_foreign = record.owner.is_some_and(|owner| owner != record.client);
            if op != start && (!is_end || is_foreign) {
                continue;
            }
            let previous = previous.replace(id);
            // Two starts that are both open after an instant are not a handover with rounded times.
            if previous.is_some_and(|previous| time(timeline, previous) < time(timeline, id))
                && let [.., earlier, _] = &mut open[..]
            {
                earlier.has_rival |= !earlier.is_next_nested;
            }
            if !is_end {
                if is_ok {
                    push_start(&mut open, id, is_nested);
                }
                continue;
            }
            // A reentrant lock accepts every release while its lease is valid, so a rejected release shows that the starts were not
            // nested.
            if record.result == Outcome::Refused && lease_runs {
                for hold in open.iter_mut().rev().take(2) {
                    hold.has_rival = hold.next.is_some();
                }
            }
            // The end needs no further explanation if the latest open start does not have a rival.
            let is_own_end = open.last().is_some_and(|hold| !hold.has_rival);
            if !is_own_end && previous.is_some_and(|id| is_follow_up(timeline.record(id), record)) {
                continue;
            }
            let mut latest = open.iter().rev().take(2);
            (self.doubles).extend(latest.find_map(|hold| interleaved(timeline, hold, id)));
            match open.pop() {
                Some(hold) if !is_own_end => {
                    self.doubles
                        .extend(hold.next.map(|next| [hold.start, next, id]));
                }
                None if is_ok && op != Op::Lost => self.unpaired.push(Unpaired {
                    end: id,
                    since: previous.map_or(Point::MIN, |id| timeline.end(id)),
                }),
                _ => {}
            }
        }
    }
}

/// The two starts and the end, if one file or thread has logged `end` and the start of `hold`, and another has logged a
/// start in between. A rotated log never returns to its earlier file, but a client can use several lock servers.
fn interleaved(timeline: &Timeline<'_>, hold: &Open, end: Id) -> Option<[Id; 3]> {
    let history = timeline.history;
    let is_foreign = |id: Id| {
        history.file(id as usize) != history.file(hold.start as usize)
            || distinguishing_field(timeline, hold.start, id).is_some()
    };
    let next = hold.next.filter(|_| !history.is_server_log)?;
    (time(timeline, next) < time(timeline, end) && is_foreign(next) && !is_foreign(end))
        .then_some([hold.start, next, end])
}

/// An ignored field, such as `thread`, that gives the two events different holders.
fn distinguishing_field<'a>(timeline: &Timeline<'a>, one: Id, other: Id) -> Option<&'a str> {
    let field = timeline.history.spare_fields.iter().find(|field| {
        let [one, other] = [one, other].map(|id| field.of(timeline.record(id)));
        field.suggests == Suggests::Client && one.zip(other).is_some_and(|(a, b)| a != b)
    });
    field.map(|field| field.path.as_str())
}

/// The time by which an event is ordered. An acquisition can wait while another thread holds the lock, so its end counts. For any
/// other event, the start counts.
fn time(timeline: &Timeline<'_>, event: Id) -> Point {
    match timeline.record(event).op {
        Op::Acquire => timeline.end(event),
        _ => timeline.start(event),
    }
}

fn push_start(open: &mut Vec<Open>, start: Id, is_nested: bool) {
    if let Some(last) = open.last_mut().filter(|last| !last.has_rival) {
        (last.next, last.is_next_nested) = (Some(start), is_nested);
    }
    open.push(Open {
        start,
        next: None,
        is_next_nested: false,
        has_rival: false,
    });
}

/// When the lease of a call ends. The lease is taken to begin at most a tenth of its length before the end of the call, because the
/// call may have waited for the lock for a long time.
fn lease_end(timeline: &Timeline<'_>, call: Id, ttl: Nanos) -> Point {
    let begin = timeline.start(call).max(timeline.end(call).plus(-ttl / 10));
    begin.expiry(ttl)
}

/// Whether an end only follows up on the client's previous event: it cleans up after a failure, retries a release, or
/// reports the same loss again.
fn is_follow_up(previous: &Record, end: &Record) -> bool {
    match (previous.op, previous.result) {
        (Op::Acquire | Op::Release, Outcome::Unknown) => true,
        (Op::Acquire, Outcome::Refused) | (Op::Lost, _) => {
            end.op == Op::Release && end.result != Outcome::Ok
        }
        (Op::Release, Outcome::Refused) => end.op == Op::Lost,
        _ => false,
    }
}
