//! Releases and writes of a client that lacks the lock, while another client holds it.

use super::clocks::{Point, Timeline};
use super::collector::{Collector, Evidence};
use super::lock::{Lock, Span};
use super::longest::Longest;
use crate::event::Op;
use crate::history::Id;
use crate::property::Property;
use crate::report::Verdict;

/// A call without the lock, and the hold of another client during which it was made.
pub(super) struct Intrusion {
    call: Id,
    hold: Span,
}

/// Finds the intrusions among [`Lock::outside_calls`].
pub(super) fn find(timeline: &Timeline<'_>, lock: &Lock) -> Vec<Intrusion> {
    if lock.outside_calls.is_empty() {
        return Vec::new();
    }
    let holds = holds(timeline, lock);
    let mut prefixes = vec![Longest::default()];
    for (index, hold) in (0..).zip(&holds) {
        let client = timeline.client_name(hold.first);
        prefixes.push(prefixes[index as usize].with(client, hold.until, index));
    }
    let intrusion = |&call: &Id| {
        let start = timeline.start(call);
        // A release that starts before a hold may be what has let its holder in.
        let latest = if timeline.record(call).op == Op::Release {
            start
        } else {
            timeline.end(call)
        };
        let begun = holds.partition_point(|hold| hold.from < latest);
        let (until, index) = prefixes[begun].except(timeline.client_name(call))?;
        let hold = holds[index as usize];
        (start < until).then_some(Intrusion { call, hold })
    };
    lock.outside_calls.iter().filter_map(intrusion).collect()
}

/// The beliefs and the leases, sorted by their starts. A lease of unknown length may last until the next grant.
fn holds(timeline: &Timeline<'_>, lock: &Lock) -> Vec<Span> {
    let mut grants = Vec::from_iter(lock.grants.iter().map(|grant| grant.latest));
    grants.sort();
    let leases = lock.leases.iter().map(|lease| {
        let from = timeline.end(lease.event);
        let next_grant = grants.get(grants.partition_point(|start| *start <= from));
        let end = match lease.least_ttl {
            Some(ttl) => timeline.start(lease.event).expiry(ttl),
            None => next_grant.copied().unwrap_or(Point::MAX),
        };
        let given_up = lease.given_up.map_or(Point::MAX, |id| timeline.start(id));
        Span {
            first: lease.event,
            last: lease.given_up.filter(|_| given_up <= end),
            from,
            until: end.min(given_up),
        }
    });
    let all = leases.chain(lock.beliefs.iter().copied());
    let mut holds = Vec::from_iter(all.filter(|hold| hold.from < hold.until));
    holds.sort_by_key(|hold| hold.from);
    holds
}

/// Reports the intrusions of all locks. Such writes replace the tolerated findings of `unlocked-write`.
pub(super) fn report(intrusions: Vec<Intrusion>, found: &mut Collector<'_>) {
    let timeline = found.timeline;
    let (releases, writes): (Vec<_>, Vec<_>) = intrusions
        .into_iter()
        .partition(|intrusion| timeline.record(intrusion.call).op == Op::Release);
    let evidence = |&Intrusion { call, hold }: &Intrusion, verb: &str, rest: &str| Evidence {
        message: format!(
            "{} {verb} while {} holds the lock{rest}",
            timeline.client(call),
            timeline.client(hold.first)
        ),
        events: [hold.first].into_iter().chain(hold.last).collect(),
        skew: None,
    };
    for release in &releases {
        let (property, call) = (Property::ForeignRelease, release.call);
        let advice = ". If the release had no effect, log it as `refused`";
        found.add(property, Verdict::Possible, call, || {
            evidence(release, "releases without a grant", advice)
        });
        found.foreign_releases.push((call, release.hold.first));
    }
    if writes.is_empty() {
        return;
    }
    let property = Property::UnlockedWrite;
    let verdicts = Vec::from_iter(writes.iter().map(|&Intrusion { call, hold }| {
        let skew = timeline.skew_between(call, hold.first);
        let is_within = hold.from.plus(skew) < timeline.start(call)
            && timeline.end(call).plus(skew) < hold.until;
        if is_within && found.is_violation(property, call) {
            Verdict::Violated
        } else {
            Verdict::Possible
        }
    }));
    found.stop_tolerating(property);
    for (write, verdict) in writes.iter().zip(verdicts) {
        let reason =
            ", and the write has no `token` or `based-on` by which a store could refuse it";
        found.add(property, verdict, write.call, || {
            evidence(write, "writes without a grant", reason)
        });
    }
}
