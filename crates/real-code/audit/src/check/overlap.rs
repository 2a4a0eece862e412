//! Checks the two properties of mutual exclusion in a recorded history.
//!
//! `grant-overlap` is violated if two clients have a lease on the same lock at the same time. `belief-overlap` is violated if two
//! clients believe at the same time that they hold the lock, even if the lease of one client has expired.
//!
//! A lease or a belief is represented by a `Span`, the period that it certainly covers. A belief is also called a *hold*, and its
//! *possible extent* is the longest period that the log allows for it. An overlap is `Violated` if it is certain, and `Possible` if
//! clock skew, rounded times or missing lines could explain it.

use std::collections::BTreeMap;

use super::clocks::{Point, Timeline};
use super::collector::{Collector, Evidence};
use super::lease::Lease;
use super::lock::{Lock, Span};
use super::longest::Longest;
use crate::event::Op;
use crate::history::{Begins, Id, Lacks, Name};
use crate::property::Property;
use crate::report::Verdict;
use crate::time::{FOREVER, Nanos, show};

/// A lease with a guaranteed length.
#[derive(Clone, Copy)]
struct Claim {
    client: Name,
    /// The lease begins between `earliest` and `latest`.
    earliest: Point,
    latest: Point,
    ttl: Nanos,
    given_up: Point,
    token: Option<u64>,
}

impl Claim {
    fn of(timeline: &Timeline<'_>, lock: &Lock, lease: &Lease) -> Option<Claim> {
        Some(Claim {
            client: timeline.record(lease.event).client,
            earliest: timeline.start(lease.event),
            latest: timeline.end(lease.event),
            ttl: lease.least_ttl?,
            given_up: lease.given_up.map_or(Point::MAX, |it| timeline.start(it)),
            token: lock.grants[lease.grant].token.map(|it| it.0),
        })
    }

    /// When the lease ends if it has begun at this point.
    fn end_if_begun(&self, at: Point) -> Point {
        at.expiry(self.ttl).min(self.given_up)
    }
}

/// Checks `grant-overlap`. A lease is certainly valid from the end of its call until its length has passed since the start of the
/// call, or until the client gives it up.
pub(super) fn grants(lock: &Lock, found: &mut Collector<'_>) {
    let timeline = found.timeline;
    // Rounded times cannot measure the part of a lease that is shorter than their precision. That *excess* is left out of the search
    // for certain overlaps, and included in a second search for possible overlaps.
    let excess = |ttl: Nanos| {
        ttl.checked_rem(timeline.precision)
            .filter(|_| ttl != FOREVER)
            .unwrap_or(0)
    };
    let span = |lease: &Lease, verdict| {
        let mut claim = Claim::of(timeline, lock, lease)?;
        if verdict == Verdict::Violated {
            claim.ttl -= excess(claim.ttl);
        }
        let until = claim.end_if_begun(claim.earliest);
        Some(Span {
            first: lease.event,
            last: lease.given_up.filter(|_| until == claim.given_up),
            from: claim.latest,
            until,
        })
    };
    let has_excess = lock
        .leases
        .iter()
        .filter_map(|it| it.least_ttl)
        .any(|it| excess(it) > 0);
    for verdict in [Verdict::Violated]
        .into_iter()
        .chain(has_excess.then_some(Verdict::Possible))
    {
        let mut spans = Vec::with_capacity(lock.leases.len());
        spans.extend(lock.leases.iter().filter_map(|it| span(it, verdict)));
        find(
            &mut spans,
            Property::GrantOverlap,
            verdict,
            found,
            |old, new| {
                let mut evidence = evidence(timeline, old, new, "have a lease");
                if verdict == Verdict::Possible {
                    evidence.message += &timeline.rounding_doubt();
                }
                evidence
            },
        );
    }
    grants_without_ttl(lock, found);
}

/// A lock server logs each release, so a grant without a duration may last until its release.
fn grants_without_ttl(lock: &Lock, found: &mut Collector<'_>) {
    let timeline = found.timeline;
    if !timeline.history.is_server_log || lock.leases.iter().all(|lease| lease.ttl.is_some()) {
        return;
    }
    let mut spans = Vec::from_iter(lock.leases.iter().map(|lease| {
        let start = timeline.start(lease.event);
        let expiry = lease
            .least_ttl
            .map_or(lease.replaced_by, |ttl| start.expiry(ttl));
        let given_up = lease.given_up.map_or(Point::MAX, |id| timeline.start(id));
        Span {
            first: lease.event,
            last: lease.given_up.filter(|_| given_up <= expiry),
            from: timeline.end(lease.event),
            until: expiry.min(given_up),
        }
    }));
    let evidence = |old: &Span, new: &Span| {
        let [first, second] = [old, new].map(|span| timeline.client(span.first));
        Evidence {
            message: format!(
                "The server grants the lock to {second} although {first} has not released it. That is \
                 an overlap unless {first}'s grant had expired. Give the length of a lease with \
                 `--ttl`, or pass `--ttl forever` if grants do not expire"
            ),
            events: [old.first].into_iter().chain(old.last).collect(),
            skew: None,
        }
    };
    find(
        &mut spans,
        Property::GrantOverlap,
        Verdict::Possible,
        found,
        evidence,
    );
}

/// Checks `belief-overlap`. `zones` gives a client the number of its time zone, and holds in different zones are not compared. A
/// client without an entry may be in any zone.
pub(super) fn beliefs(lock: &Lock, zones: &BTreeMap<Name, usize>, found: &mut Collector<'_>) {
    let timeline = found.timeline;
    for zone in 0..=zones.values().copied().max().unwrap_or(0) {
        let spans = lock.beliefs.iter().filter(|it| {
            let own = zones.get(&timeline.client_name(it.first));
            it.from <= it.until && own.is_none_or(|it| *it == zone)
        });
        compare_beliefs(spans.copied().collect(), found);
    }
}

/// If several clients acquire a lock and nothing ends a grant, no overlap can be ruled out.
pub(super) fn without_ends(lock: &Lock, events: &[Id], found: &mut Collector<'_>) {
    let timeline = found.timeline;
    let is_end = |id: &Id| matches!(timeline.record(*id).op, Op::Release | Op::Lost | Op::Drop);
    if timeline.history.has_possible_extents
        || timeline.history.is_server_log
        || lock.leases.iter().any(|lease| lease.ttl.is_some())
        || events.iter().any(is_end)
        // Repeated `hold` lines show how long a hold lasts.
        || !lock.has_calls && lock.beliefs.iter().any(|span| span.from < span.until)
    {
        return;
    }
    let mut grants = Vec::from_iter(lock.grants.iter().map(|grant| grant.event));
    grants.sort_by_key(|id| timeline.start(*id));
    let is_change =
        |&&[old, new]: &&[Id; 2]| timeline.client_name(old) != timeline.client_name(new);
    if let Some(&[old, new]) = grants.array_windows().find(is_change) {
        let [first, second] = [old, new].map(|id| timeline.client(id));
        let advice = if lock.has_calls {
            "Log the releases too, or give the length of a lease with `--ttl`"
        } else {
            "Log a `drop` for each `hold`"
        };
        found.add(Property::BeliefOverlap, Verdict::Possible, new, || {
            Evidence {
                message: format!(
                    "{first} and then {second} acquire the lock, and the history does not show \
                     when any grant ends. {advice}"
                ),
                events: vec![old],
                skew: None,
            }
        });
    }
}

fn compare_beliefs(mut spans: Vec<Span>, found: &mut Collector<'_>) {
    let (timeline, property) = (found.timeline, Property::BeliefOverlap);
    let doubtful = Vec::from_iter(spans.extract_if(.., |span| span.is_only_possible(timeline)));
    find(
        &mut spans,
        property,
        Verdict::Violated,
        found,
        |old, new| evidence(timeline, old, new, "believe that they hold the lock"),
    );
    if !timeline.history.extents.is_empty() {
        spans.extend(doubtful);
        spans.sort_by_key(|span| (span.from, span.until, span.first));
        let mut spans = Vec::from_iter(spans.iter().map(|it| it.possible(timeline)));
        find(
            &mut spans,
            property,
            Verdict::Possible,
            found,
            |old, new| possible_evidence(timeline, old, new),
        );
    }
    if timeline.history.logs_only_holds {
        for [old, new] in spans.array_windows() {
            if let Some(evidence) = unlogged_overlap(timeline, old, new) {
                found.add(property, Verdict::Possible, new.first, || evidence);
            }
        }
        shared_names(&spans, found);
    }
}

/// Reports the names that two processes use at the same time. Holds under one name are never compared, so an overlap between these
/// processes would be missed.
fn shared_names(spans: &[Span], found: &mut Collector<'_>) {
    let timeline = found.timeline;
    let mut shared = timeline.history.shared_clients.clone();
    for span in spans {
        if let Some(processes) = shared.remove(&timeline.client_name(span.first)) {
            let [first, second] = processes.map(|it| timeline.history.text(it));
            found.add(Property::BeliefOverlap, Verdict::Possible, span.first, || Evidence {
                message: format!(
                    "{first} and {second} both log under the name {} during the same period, so \
                     the audit cannot detect an overlap between them. Give each process its own \
                     name, or leave out a log that is a copy",
                    timeline.client(span.first)
                ),
                events: Vec::new(),
                skew: None,
            });
        }
    }
}

/// Why two consecutive holds may overlap although their logged times do not.
fn unlogged_overlap(timeline: &Timeline<'_>, old: &Span, new: &Span) -> Option<Evidence> {
    let [first, second] = [old, new].map(|it| timeline.client(it.first));
    if timeline.record(new.first).begins == Begins::EarlierHold && !old.has_end(timeline) {
        let message = match missing_role(timeline, new).or_else(|| missing_role(timeline, old)) {
            Some(reason) => {
                format!("{first} and {second} may both believe that they hold the lock. {reason}")
            }
            None => format!(
                "{second} still believes that it holds the lock after {first} has taken it. The \
                 log does not show when {second} got the lock; add its earlier lines"
            ),
        };
        return Some(Evidence {
            message,
            events: [old.first].into_iter().chain(new.last).collect(),
            skew: None,
        });
    }
    let is_one_client = timeline.client_name(old.first) == timeline.client_name(new.first);
    let extent = old.extent(timeline).filter(|_| is_one_client)?;
    let until = extent.until.as_ref();
    let may_still_run = until.is_some_and(|it| it.time >= new.from.time);
    if may_still_run && let Some(reason) = unplaced_release(timeline, old) {
        return Some(Evidence {
            message: format!("{first} may get the lock again before its release. {reason}"),
            events: [old.first].into_iter().chain(old.last).collect(),
            skew: None,
        });
    }
    let reason = if may_still_run && !timeline.history.is_election {
        "may run two tasks at the same time: it starts a task without having logged the end of \
         the previous task"
    } else if extent.is_acquired_again {
        "acquires the lock again without having logged that it gave up the lock, so its log may \
         mix two leaders. Give a file for each process, or name a field that distinguishes the \
         processes with `--map client=NAME`"
    } else {
        return None;
    };
    Some(Evidence {
        message: format!("{first} {reason}{}", restart_advice(timeline, old)),
        events: vec![old.first],
        skew: None,
    })
}

/// Says why a process may be a holder although no line shows it, and what the user can do about that.
fn missing_role(timeline: &Timeline<'_>, hold: &Span) -> Option<String> {
    let client = timeline.client(hold.first);
    timeline.has_unknown_role(hold.first).then(|| {
        format!("The log does not show whether {client} holds the lock; add its earlier lines")
    })
}

/// Says why the end of a hold is not known although a line announces it, and what the user can do about that.
fn unplaced_release(timeline: &Timeline<'_>, hold: &Span) -> Option<String> {
    let extent = hold.extent(timeline)?;
    let advice = match extent.release_lacks? {
        Lacks::Zone => "zone. Give the time zone of the hosts with `--time-zone=ZONE`",
        Lacks::Date => "date. Export the log with dates",
    };
    Some(format!(
        "The time of the release that {} announces is unknown, because the line's own time has \
         no {advice}",
        extent.until.as_ref()?.place
    ))
}

/// How to state that the lines which extend a hold are from a new process.
fn restart_advice(timeline: &Timeline<'_>, hold: &Span) -> &'static str {
    if hold.has_end(timeline) {
        ""
    } else {
        ". If the process had restarted, use `--restart=PATTERN` to name the first line that it \
         logs when it starts"
    }
}

/// Reports the overlaps among the spans. Two spans of different clients overlap if each lasts until after the other has begun.
/// `strongest` is the strongest verdict that a finding can get, and is `Possible` for spans that may be too long.
fn find(
    spans: &mut [Span],
    property: Property,
    strongest: Verdict,
    found: &mut Collector<'_>,
    evidence: impl Fn(&Span, &Span) -> Evidence,
) {
    let timeline = found.timeline;
    if !spans.is_empty() {
        found.ask(property);
    }
    spans.sort_by_key(|it| (it.from, it.until, it.first));
    let clock = |it: &Span| timeline.clock(it.first);
    // `prefixes[n]` gives the latest end among the first `n` spans, leaving out any one client. Each span is therefore compared only
    // with the longest-lasting span of another client that has begun before it ends.
    let mut prefixes = Vec::with_capacity(spans.len() + 1);
    timeline.compare(spans, clock, |spans, skew, verdict| {
        prefixes.clear();
        prefixes.push(Longest::default());
        for (index, new) in (0..).zip(spans) {
            let (client, seen) = (timeline.client_name(new.first), index as usize);
            let has_begun = |it: &Span| it.from.plus(skew) < new.until;
            let begun = if spans[..seen].last().is_none_or(has_begun) {
                seen
            } else {
                spans[..seen].partition_point(has_begun)
            };
            if let Some((until, old)) = prefixes[begun].except(client)
                && new.from.plus(skew) < until
            {
                // A pair has the same culprit with its certain and its possible extents.
                let mut pair = [&spans[old as usize], new];
                pair.sort_by_key(|it| timeline.end(it.first));
                let [old, new] = pair;
                // `Possible` is greater than `Violated`, so the maximum is the weaker verdict.
                found.add(property, verdict.max(strongest), new.first, || {
                    evidence(old, new)
                });
            }
            prefixes.push(prefixes[seen].with(client, new.until, index));
        }
    });
}

fn evidence(timeline: &Timeline<'_>, old: &Span, new: &Span, verb: &str) -> Evidence {
    let length = match old.until.min(new.until) {
        Point::MAX => " from then on".to_owned(),
        until if until.time > new.from.time && !timeline.history.is_untimed => {
            format!(" for at least {}", show(until.since(new.from)))
        }
        _ => " at the same time".to_owned(),
    };
    let lead = |a: &Span, b: &Span| (a.until != Point::MAX).then(|| a.until.since(b.from));
    let lead = [lead(old, new), lead(new, old)].into_iter().flatten().min();
    let [first, second] = [old, new].map(|it| timeline.client(it.first));
    let events = [Some(old.first), old.last, new.last];
    let from = timeline
        .history
        .calendar_time(new.from.time)
        .map(|it| format!(", from {it}"));
    Evidence {
        message: format!(
            "{first} and {second} both {verb}{length}{}",
            from.unwrap_or_default()
        ),
        events: events.into_iter().flatten().collect(),
        skew: lead.and_then(|it| timeline.explaining_skew(old.first, new.first, it)),
    }
}

/// The evidence for a possible overlap. `old` and `new` are the possible extents of two holds.
fn possible_evidence(timeline: &Timeline<'_>, old: &Span, new: &Span) -> Evidence {
    let history = timeline.history;
    let [first, second] = [old, new].map(|it| timeline.client(it.first));
    let (from, until) = (old.from.max(new.from), old.until.min(new.until));
    let mut message = format!("{first} and {second} may both believe that they hold the lock");
    let unplaced = unplaced_release(timeline, old);
    if from.time < until.time && unplaced.is_none() {
        message += &format!(" for {}", show(until.since(from)));
    }
    message.extend(
        history
            .calendar_time(from.time)
            .map(|it| format!(", from {it}")),
    );
    if let Some(reason) = unplaced.or_else(|| missing_role(timeline, old)) {
        message += &format!(". {reason}");
    } else if let Some(bound) = old.extent(timeline).and_then(|it| it.until.as_ref()) {
        let reason = if old.has_end(timeline) {
            "may still be stepping down"
        } else {
            "does not log that it gave up the lock, and is still running"
        };
        message += &format!(". {first} {reason} at {}", bound.place);
        message += restart_advice(timeline, old);
    }
    if let Some(reason) = missing_role(timeline, new) {
        message += &format!(". {reason}");
    } else if let Some(bound) = new.extent(timeline).and_then(|it| it.from.as_ref()) {
        message += &format!(
            ". {second} does not log when it got the lock, which may be as early as {}",
            bound.place
        );
        if history.lacks_start_rule && timeline.record(new.first).op == Op::Hold {
            message += ". If a holder logs a `hold` line repeatedly, that line does not show \
                 when it got the lock. In the profile, give `op = [\"idle\", \"hold\"]` to the \
                 rule for the line that shows this";
        }
    }
    Evidence {
        message,
        events: [old.first].into_iter().chain(old.last).collect(),
        skew: None,
    }
}

/// Whether the leases fit one after another, in one of the orders that are likely to work.
///
/// Three leases may not fit although each pair of them does, and deciding that for all orders is NP-hard.
pub(super) fn has_legal_order(timeline: &Timeline<'_>, lock: &Lock) -> bool {
    let claim = |lease| Claim::of(timeline, lock, lease);
    let mut claims = Vec::with_capacity(lock.leases.len());
    claims.extend(lock.leases.iter().filter_map(claim));
    type Key = (Option<u64>, Point);
    // Try the leases by their latest start, by their token, and by their earliest end.
    let orders: [fn(&Claim) -> Key; 3] = [
        |it| (None, it.latest),
        |it| (it.token, it.latest),
        |it| (None, it.end_if_begun(it.earliest)),
    ];
    orders.into_iter().any(|order| {
        claims.sort_by_key(|it| (order(it), it.given_up, it.earliest));
        let mut placed = Longest::default();
        claims.iter().all(|claim| {
            let free = placed.except(claim.client).map_or(Point::MIN, |it| it.0);
            let begin = free.max(claim.earliest);
            placed = placed.with(claim.client, claim.end_if_begun(begin).max(begin), 0);
            begin <= claim.latest
        })
    })
}
