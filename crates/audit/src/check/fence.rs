//! Two clients may both believe that they hold the lock if the store rejects the late write, as fencing tokens or
//! optimistic locking make it do.

use super::clocks::Timeline;
use super::collector::Collector;
use super::lock::Lock;
use super::longest::Longest;
use crate::event::Outcome;
use crate::history::Id;
use crate::property::Property;

/// The properties about a client's belief that a fence makes harmless.
const BELIEFS: [Property; 2] = [Property::BeliefOverlap, Property::HoldAfterExpiry];

/// Counts the findings about beliefs on the locks whose store has rejected a late write.
#[derive(Default)]
pub(super) struct Fenced {
    counts: [usize; BELIEFS.len()],
    /// The number of all findings before the current lock.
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

/// Whether the store has rejected a write from a hold that a rival overlapped, and has accepted no late write unchecked.
fn is_fenced(timeline: &Timeline<'_>, lock: &Lock) -> bool {
    let mut beliefs = lock.beliefs.clone();
    beliefs.sort_by_key(|belief| belief.from);
    let starts = Longest::prefixes(timeline, &beliefs, |span| (span.first, span.from));
    let ends = Longest::prefixes(timeline, &beliefs, |span| (span.first, span.until));
    // Whether a rival that began before the write has its start or end after the writer's grant.
    let has_rival = |points: &[Longest], write: Id, grant: usize| {
        let begun = beliefs.partition_point(|belief| belief.from <= timeline.end(write));
        let latest = points[begun].except(timeline.client_name(write));
        latest.is_some_and(|(point, _)| point > lock.grants[grant].latest)
    };
    let mut rejected = lock.rejected_writes.iter();
    // `lost-update` judges only the writes that have `based-on`.
    let mut unchecked = lock.writes.iter().filter(|(write, _)| {
        let record = timeline.record(write.event);
        record.result == Outcome::Ok && record.based_on.is_none()
    });
    rejected.any(|&(write, grant)| has_rival(&ends, write, grant))
        && !unchecked.any(|&(write, grant)| {
            grant.is_some_and(|grant| has_rival(&starts, write.event, grant))
        })
}
