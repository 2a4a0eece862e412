//! Signs that logs without a zone are in different ones. That moves their holds, which hides an overlap or makes one up.

use std::collections::BTreeMap;
use std::ops::Range;

use super::clocks::Timeline;
use super::collector::{Collector, Evidence};
use super::lock::{Lock, Span};
use crate::history::Name;
use crate::property::Property;
use crate::report::Verdict;
use crate::time::{Nanos, SECOND, show};

const MINUTE: Nanos = 60 * SECOND;

/// The differences that two zones can explain. Zones are at least 15 minutes apart, and an overlap shortens a gap.
const ZONE_DIFFERENCES: Range<Nanos> = 10 * MINUTE + 1..27 * 60 * MINUTE;

/// The gaps after a leader's last line that are too long to show a handover.
const SILENCES: Range<Nanos> = MINUTE + 1..ZONE_DIFFERENCES.end;

/// Returns a number for the zone of each client whose expiry times show it.
pub(super) fn find(lock: &Lock, found: &mut Collector<'_>) -> BTreeMap<Name, usize> {
    let history = found.timeline.history;
    if history.first_lines_without_zone.is_empty() {
        return BTreeMap::new();
    }
    let mut holds = Vec::from_iter(&lock.beliefs);
    holds.sort_by_key(|it| it.from);
    if history.is_election {
        gaps(&holds, found);
    }
    expiries(&holds, found)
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
        if next.saturating_sub(old.until.time) >= ZONE_DIFFERENCES.start
            && SILENCES.contains(&gap)
            && let Some(hold) = without_zone(timeline, old, new)
        {
            doubt(old, new, found, |first, second| {
                format!(
                    "{second}'s {what} begins {} after the last sign of {first}'s hold, so different zones may hide an overlap. If all logs are in UTC, pass `--time-zone=UTC`. Otherwise give each file its zone, as in `--time-zone={}=+01:00`",
                    show(gap),
                    file(timeline, hold)
                )
            });
        }
    }
}

/// The holders of a lock ask for the same lease, and state its expiry with a zone.
fn expiries(holds: &[&Span], found: &mut Collector<'_>) -> BTreeMap<Name, usize> {
    let timeline = found.timeline;
    let mut leases = BTreeMap::new();
    for hold in holds {
        if let Some(lease) = lease(timeline, hold) {
            leases.insert(timeline.client_name(hold.first), (lease, *hold));
        }
    }
    let mut leases = Vec::from_iter(leases.into_values());
    leases.sort_by_key(|(lease, _)| *lease);
    let (mut zones, mut zone, mut previous) = (BTreeMap::new(), 0, None);
    for (longer, old) in leases {
        if let Some((shorter, new)) = previous.replace((longer, old))
            && let difference = longer.saturating_sub(shorter)
            && ZONE_DIFFERENCES.contains(&difference)
            && let Some(hold) = without_zone(timeline, old, new)
        {
            zone += 1;
            let sign = if hold.first == new.first { '+' } else { '-' };
            let minutes = (difference + 15 * MINUTE / 2) / (15 * MINUTE) * 15;
            doubt(old, new, found, |first, second| {
                format!(
                    "By the expiry times that they log, {second}'s clock is {} ahead of {first}'s, so their holds cannot be compared. Give each file its zone, as in `--time-zone={}={sign}{:02}:{:02}`. If their leases differ instead, give both the same zone",
                    show(difference),
                    file(timeline, hold),
                    minutes / 60,
                    minutes % 60
                )
            });
        }
        zones.insert(timeline.client_name(old.first), zone);
    }
    zones
}

fn lease(timeline: &Timeline<'_>, hold: &Span) -> Option<Nanos> {
    let extent = hold.extent(timeline)?;
    Some(extent.expiry?.saturating_sub(hold.from.time))
}

/// One of two clients' holds whose times have no zone.
fn without_zone<'a>(timeline: &Timeline<'_>, old: &'a Span, new: &'a Span) -> Option<&'a Span> {
    let client = |it: &Span| timeline.client_name(it.first);
    let first_lines = &timeline.history.first_lines_without_zone;
    let hold = [new, old]
        .into_iter()
        .find(|it| first_lines.contains_key(&client(it)));
    hold.filter(|_| client(old) != client(new))
}

fn file(timeline: &Timeline<'_>, hold: &Span) -> String {
    timeline
        .history
        .place(hold.first as usize)
        .file
        .unwrap_or_default()
}

fn doubt(
    old: &Span,
    new: &Span,
    found: &mut Collector<'_>,
    message: impl Fn(&str, &str) -> String,
) {
    let timeline = found.timeline;
    found.add(
        Property::BeliefOverlap,
        Verdict::Possible,
        new.first,
        || Evidence {
            message: message(timeline.client(old.first), timeline.client(new.first)),
            events: vec![old.last.unwrap_or(old.first)],
            skew: None,
        },
    );
}
