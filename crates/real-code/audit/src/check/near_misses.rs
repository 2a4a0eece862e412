//! Measures how close one client came to using the lock after its lease had expired. The report shows these *near misses*.
//!
//! A *grant* is one acquisition of the lock together with its renewals, each of which obtains a *lease*. A lease is guaranteed to
//! last for its `ttl` from the start of the request that obtained it.

use super::clocks::Point;
use super::collector::Collector;
use super::lease::Lease;
use super::prefix::PrefixMax;
use super::versions::Write;
use crate::event::Outcome;
use crate::history::Id;
use crate::report::NearMissKind;

/// Measures the guaranteed lease that is left at the end of each renewal and write of a client. Each write comes with the index of
/// its grant, if it has a grant.
pub(super) fn measure(
    leases: &[Lease],
    writes: &[(Write, Option<usize>)],
    found: &mut Collector<'_>,
) {
    let timeline = found.timeline;
    let expiry = |lease: &Lease| Some(timeline.start(lease.event).expiry(lease.ttl?));
    let mut measure = |kind, expiry: Option<Point>, event: Id| {
        if let Some(expiry) = expiry.filter(|it| *it != Point::MAX) {
            found.measure(kind, expiry.since(timeline.end(event)), event);
        }
    };
    for [old, new] in leases
        .array_windows()
        .filter(|[old, new]| old.grant == new.grant)
    {
        measure(NearMissKind::RenewalSlack, expiry(old), new.event);
    }
    // This finds the expiry of the last lease that the client had obtained before a write. That lease counts only if it belongs to
    // the write's grant.
    let expiries = PrefixMax::new(leases.iter().filter_map(|it| {
        let key = (it.grant, timeline.end(it.event));
        Some((key, key, expiry(it)?))
    }));
    for (write, grant) in writes {
        if let Some(grant) = *grant
            && timeline.record(write.event).result == Outcome::Ok
            && let Some(((of, _), expiry)) = expiries.up_to((grant, write.latest))
        {
            let expiry = (of == grant).then_some(expiry);
            measure(NearMissKind::LeaseLeftAtWrite, expiry, write.event);
        }
    }
}

/// Measures the time between two events of a holder.
pub(super) fn gap(from: Point, until: Point, event: Id, found: &mut Collector<'_>) {
    if until.time > from.time {
        found.measure(NearMissKind::LongestGap, until.since(from), event);
    }
}
