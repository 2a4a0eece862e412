//! Finds the releases and writes that a client makes without having the lock, while another client holds it.
//!
//! Such a call is an *intrusion*. In this file, a *hold* is either a lease or a *belief*, which is a period in which a client acts
//! as the holder. A *rival* is any other client. The *skew* is the most by which the clocks of two hosts can differ. A *tolerated*
//! finding is reported, but does not fail the audit.

use super::clocks::{Point, Timeline};
use super::collector::{Collector, Evidence};
use super::lock::{Lock, Span};
use super::longest::Longest;
use super::pairing::Unpaired;
use crate::event::Op;
use crate::history::{Id, Name};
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
    let holds = Holds::of(timeline, lock);
    let intrusion = |&call: &Id| {
        let start = timeline.start(call);
        // A release that starts before a hold may be what has let its holder in.
        let latest = if timeline.record(call).op == Op::Release {
            start
        } else {
            timeline.end(call)
        };
        let hold = holds.of_rival(timeline.client_name(call), start, latest)?;
        Some(Intrusion { call, hold })
    };
    lock.outside_calls.iter().filter_map(intrusion).collect()
}

/// Reports each release without a grant, if the missing grant could overlap another client's hold. The client may have
/// acquired the lock in a line that was left out.
pub(super) fn unread_grants(lock: &Lock, releases: &[Unpaired], found: &mut Collector<'_>) {
    let timeline = found.timeline;
    // Lines that `--map` does not translate may have a lease, a lock or a token. If so, a second check with those lines decides.
    let is_needed = !releases.is_empty() && timeline.history.unmapped.is_empty();
    let advice = timeline.history.advice_on_other_lines.as_ref();
    let Some(advice) = advice.filter(|_| is_needed) else {
        return;
    };
    let holds = Holds::of(timeline, lock);
    for &Unpaired { end, since } in releases {
        let Some(hold) = holds.of_rival(timeline.client_name(end), since, timeline.start(end))
        else {
            continue;
        };
        let [client, rival] = [end, hold.first].map(|id| timeline.client(id));
        found.add(Property::BeliefOverlap, Verdict::Possible, end, || Evidence {
            message: format!(
                "{client} releases the lock without a logged grant, so it may have taken the lock \
                 while {rival} held it. {advice}"
            ),
            events: [hold.first].into_iter().chain(hold.last).collect(),
            skew: None,
        });
    }
}

/// The holds of a lock, sorted by their starts. `prefixes[n]` has the latest ends among the first `n` holds.
struct Holds {
    spans: Vec<Span>,
    prefixes: Vec<Longest>,
}

impl Holds {
    fn of(timeline: &Timeline<'_>, lock: &Lock) -> Holds {
        let spans = holds(timeline, lock);
        let prefixes = Longest::prefixes(timeline, &spans, |span| (span.first, span.until));
        Holds { spans, prefixes }
    }

    /// A hold of another client that lasts beyond `from` and begins before `until`.
    fn of_rival(&self, client: Name, from: Point, until: Point) -> Option<Span> {
        let begun = self.spans.partition_point(|hold| hold.from < until);
        let (end, index) = self.prefixes[begun].except(client)?;
        (from < end).then_some(self.spans[index as usize])
    }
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
        let reason = ", and the write does not have a `token` or `based-on` that would let a store reject \
             it";
        found.add(property, verdict, write.call, || {
            evidence(write, "writes without a grant", reason)
        });
    }
}
