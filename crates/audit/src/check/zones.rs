//! Signs that logs without a zone are in different ones. That moves their holds apart, and hides an overlap.

use std::collections::BTreeMap;

use super::clocks::Timeline;
use super::collector::{Collector, Evidence};
use super::lock::{Lock, Span};
use crate::property::Property;
use crate::report::Verdict;
use crate::time::{Nanos, SECOND, show};

/// The differences that two zones can explain. Zones are at least 15 minutes apart, and an overlap shortens a gap.
const ZONE_DIFFERENCES: std::ops::Range<Nanos> = 600 * SECOND + 1..27 * 3600 * SECOND;

pub(super) fn find(lock: &Lock, found: &mut Collector<'_>) {
    let history = found.timeline.history;
    if history.first_lines_without_zone.is_empty() {
        return;
    }
    let mut holds = Vec::from_iter(&lock.beliefs);
    holds.sort_by_key(|it| it.from);
    if history.is_election {
        gaps(&holds, found);
    }
    expiries(&holds, found);
}

/// An election soon replaces its leader.
fn gaps(holds: &[&Span], found: &mut Collector<'_>) {
    let timeline = found.timeline;
    for pair in holds.windows(2) {
        let (old, new) = (pair[0], pair[1]);
        let first_lines = &timeline.history.first_lines_without_zone;
        let first_line = first_lines.get(&timeline.client_name(new.first));
        // A leader that logs neither renewals nor an end may lead in silence, so only the start of the next log tells.
        let is_silent = old.from == old.until && !old.has_end(timeline);
        let (next, what) = match first_line.filter(|_| is_silent) {
            Some(time) => (*time, "log"),
            None => (new.from.time, "hold"),
        };
        let gap = next.saturating_sub(old.possible(timeline).until.time);
        doubt(old, new, gap, found, |first, second| {
            format!(
                "{second}'s {what} begins {} after the last sign of {first}'s hold",
                show(gap)
            )
        });
    }
}

/// The holders of a lock ask for the same lease, and state its expiry with a zone.
fn expiries(holds: &[&Span], found: &mut Collector<'_>) {
    let timeline = found.timeline;
    let mut leases = BTreeMap::new();
    for hold in holds {
        if let Some(lease) = lease(timeline, hold) {
            leases.insert(timeline.client_name(hold.first), (lease, *hold));
        }
    }
    let mut leases = Vec::from_iter(leases.into_values());
    leases.sort_by_key(|(lease, _)| *lease);
    for pair in leases.windows(2) {
        let [(shorter, new), (longer, old)] = [pair[0], pair[1]];
        let difference = longer.saturating_sub(shorter);
        doubt(old, new, difference, found, |first, second| {
            format!(
                "By the expiry times that they log, {second}'s clock is {} ahead of {first}'s",
                show(difference)
            )
        });
    }
}

fn lease(timeline: &Timeline<'_>, hold: &Span) -> Option<Nanos> {
    let extent = timeline.history.extents.get(&(hold.first as usize))?;
    Some(extent.expiry?.saturating_sub(hold.from.time))
}

fn doubt(
    old: &Span,
    new: &Span,
    difference: Nanos,
    found: &mut Collector<'_>,
    sign: impl Fn(&str, &str) -> String,
) {
    let (timeline, history) = (found.timeline, found.timeline.history);
    let clients = [old, new].map(|it| timeline.client_name(it.first));
    let without_zone = [new, old].into_iter().find(|it| {
        let client = timeline.client_name(it.first);
        history.first_lines_without_zone.contains_key(&client)
    });
    let is_doubtful = clients[0] != clients[1] && ZONE_DIFFERENCES.contains(&difference);
    let Some(hold) = without_zone.filter(|_| is_doubtful) else {
        return;
    };
    found.add(Property::BeliefOverlap, Verdict::Possible, new.first, || Evidence {
        message: format!(
            "{}, so different zones may hide an overlap. If all logs are in UTC, pass `--time-zone=UTC`. Otherwise give each file its zone, as in `--time-zone={}=+01:00`",
            sign(history.text(clients[0]), history.text(clients[1])),
            history.place(hold.first as usize).file.unwrap_or_default()
        ),
        events: vec![old.last.unwrap_or(old.first)],
        skew: None,
    });
}
