//! A renewal replaces the lease before it, so one with a shorter `ttl` brings the end forward.

use std::collections::BTreeMap;

use super::clocks::{Point, Timeline};
use super::lease::Lease;
use crate::event::{Op, Outcome};
use crate::history::Id;
use crate::time::Nanos;

/// Sets the bounds of one client's leases. A renewal counts for the grant of the last lease before it.
pub(super) fn shorten(timeline: &Timeline<'_>, events: &[Id], leases: &mut [Lease]) {
    // Renewals that may still take effect: for each `ttl`, until when.
    let mut pending = BTreeMap::<Nanos, Point>::new();
    // For each lease, the earliest end that the renewals up to the next lease can set.
    let mut cuts = vec![Point::MAX; leases.len()];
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
    for index in (0..leases.len()).rev() {
        let lease = leases[index];
        if let Some(next) = leases.get(index + 1).filter(|it| it.grant == lease.grant) {
            cuts[index] = cuts[index].min(cuts[index + 1]);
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
