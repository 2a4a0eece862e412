//! Works out how the renewals of a lock can shorten its leases.
//!
//! A renewal replaces the running lease, so a renewal with a shorter `ttl` makes the lock expire earlier. A *grant* is one
//! acquisition together with its renewals, each of which obtains a *lease*. A call takes effect at an unknown time between its start
//! and its end, so overlapping renewals can take effect in either order. A renewal whose outcome is unknown can take effect at any
//! later time.

use std::collections::BTreeMap;

use super::clocks::{Point, Timeline};
use super::lease::Lease;
use crate::event::{Op, Outcome};
use crate::history::Id;
use crate::time::Nanos;

/// Sets `least_ttl` and `replaced_by` in the leases of one client. A renewal belongs to the grant of the last lease before it.
pub(super) fn shorten(timeline: &Timeline<'_>, events: &[Id], leases: &mut [Lease]) {
    // The calls that may still take effect. The map has, for each `ttl`, the latest time at which a call with that `ttl` can do so.
    let mut pending = BTreeMap::<Nanos, Point>::new();
    // For each lease, the earliest end that the renewals up to the next lease can set.
    let mut cuts = vec![Point::MAX; leases.len()];
    // The number of leases that the loop has passed, which is also the index of the next lease.
    let mut count = 0;
    for &id in events {
        let (record, start) = (timeline.record(id), timeline.start(id));
        let is_lease = leases.get(count).is_some_and(|it| it.event == id);
        let (ttl, latest) = match (record.op, record.result) {
            _ if is_lease => (leases[count].ttl, timeline.end(id)),
            (Op::Renew, Outcome::Unknown) => (record.ttl(), Point::MAX),
            _ => continue,
        };
        if count == 0 || is_lease && leases[count - 1].grant != leases[count].grant {
            pending.clear();
        } else if let Some(ttl) = ttl {
            cuts[count - 1] = cuts[count - 1].min(start.expiry(ttl));
        }
        if let Some(ttl) = ttl {
            let until = pending.entry(ttl).or_insert(latest);
            *until = latest.max(*until);
        }
        if is_lease {
            // Forget the shortest `ttl` as long as its calls have certainly taken effect before this lease. The shortest `ttl` that
            // remains may still replace this lease.
            while pending
                .first_key_value()
                .is_some_and(|it| *it.1 <= start && *it.1 < latest && Some(*it.0) != ttl)
            {
                pending.pop_first();
            }
            leases[count].least_ttl = ttl.and(pending.keys().next().copied());
            count += 1;
        }
    }
    // Go backwards, so that each lease is also limited by all later renewals of its grant.
    for index in (0..leases.len()).rev() {
        let lease = leases[index];
        if let Some(next) = leases.get(index + 1).filter(|it| it.grant == lease.grant) {
            cuts[index] = cuts[index].min(cuts[index + 1]);
            // Two calls with exactly the same time can have taken effect in either order.
            let is_tied = timeline.start(lease.event) == timeline.end(next.event);
            if timeline.end(lease.event) <= timeline.start(next.event) && !is_tied {
                let end = next.ttl.map(|it| timeline.end(next.event).expiry(it));
                leases[index].replaced_by = next.replaced_by.min(end.unwrap_or(Point::MAX));
            }
        }
        if cuts[index] != Point::MAX {
            let left = cuts[index].since(timeline.start(lease.event));
            leases[index].least_ttl = lease.least_ttl.map(|it| it.min(left));
        }
    }
}
