//! Tolerates two holders of a lock if the data store has protected the data from the earlier holder.
//!
//! A *fence* is a check by which the store rejects a late write, such as a fencing token or optimistic locking. A *belief* is a
//! period in which a client believes that it holds the lock, and a *grant* is one acquisition of the lock. A *tolerated* property is
//! still reported, but does not fail the audit. The *skew* is the most by which the clocks of two hosts can differ.

use super::clocks::{Point, Timeline};
use super::collector::Collector;
use super::lock::Lock;
use super::longest::Longest;
use crate::history::Id;
use crate::property::Property;
use crate::time::Nanos;

/// The properties about a client's belief that a fence makes harmless.
const BELIEFS: [Property; 2] = [Property::BeliefOverlap, Property::HoldAfterExpiry];

/// Counts the findings about beliefs on the locks whose store has rejected a late write.
#[derive(Default)]
pub(super) struct Fenced {
    /// For each property in `BELIEFS`, the number of its findings on locks that have a fence.
    counts: [usize; BELIEFS.len()],
    /// For each property in `BELIEFS`, the number of all its findings before the check of the current lock began.
    before: [usize; BELIEFS.len()],
}

impl Fenced {
    pub(super) fn begin_lock(&mut self, found: &Collector<'_>) {
        self.before = BELIEFS.map(|property| found.count(property));
    }

    pub(super) fn end_lock(&mut self, lock: &Lock, found: &Collector<'_>) {
        let after = BELIEFS.map(|property| found.count(property));
        if after != self.before && is_fenced(found.timeline, lock) {
            for (index, count) in self.counts.iter_mut().enumerate() {
                *count += after[index] - self.before[index];
            }
        }
    }

    /// Tolerates a property if all its findings are behind a fence, and no write has certainly damaged the data.
    pub(super) fn tolerate(self, found: &mut Collector<'_>) {
        if found.is_violated(Property::StaleOverwrite) || found.is_violated(Property::LostUpdate) {
            return;
        }
        for (property, count) in BELIEFS.into_iter().zip(self.counts) {
            if count > 0 && count == found.count(property) {
                found.tolerate(property);
            }
        }
    }
}

/// Whether the store has rejected a late write, and cannot have accepted one. A write is late if another client got the
/// lock between the writer's grant and the end of the write. All other writes are in the order of their grants.
fn is_fenced(timeline: &Timeline<'_>, lock: &Lock) -> bool {
    let mut grants = lock.grants.clone();
    grants.sort_by_key(|grant| grant.latest);
    // `newest[n]` knows the latest of the first `n` grants, and the latest among the grants of the other clients.
    let newest = Longest::prefixes(timeline, &grants, |grant| (grant.event, grant.latest));
    let is_late = |write: Id, grant: Option<usize>, skew: Nanos| {
        let begun = grants.partition_point(|grant| grant.latest <= timeline.end(write).plus(skew));
        let own = grant.map_or(Point::MIN, |grant| lock.grants[grant].latest);
        let rival = newest[begun].except(timeline.client_name(write));
        rival.is_some_and(|(granted, _)| granted > own)
    };
    // The skew always counts against the fence: a rejected write must be certainly late, and no other write may be possibly late.
    let (mut rejected, mut others) = (lock.rejected_writes.iter(), lock.writes.iter());
    rejected.any(|&(write, grant)| is_late(write, Some(grant), -timeline.skew))
        && !others.any(|&(write, grant)| is_late(write.event, grant, timeline.skew))
}
