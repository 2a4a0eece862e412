//! Looks for signs that logs which do not state a time zone were written in different zones.
//!
//! A wrong zone moves a client's *holds* (the periods in which it acts as the holder), which can hide an overlap or make one up.
//! There are two signs. A *candidate*, which is a client that waits for the lock, gets a free lock only much later. Or the leases of
//! two clients, computed from the expiry times that they log, differ by as much as two zones can. Either sign is reported as a
//! possible `belief-overlap`.

use std::collections::BTreeMap;
use std::ops::Range;

use super::clocks::Timeline;
use super::collector::{Collector, Evidence};
use super::lock::{Lock, Span};
use crate::history::{Name, Wait};
use crate::property::Property;
use crate::report::Verdict;
use crate::time::{MINUTE, Nanos, show};

/// The differences that two zones can explain. Zones are at least 15 minutes apart.
const ZONE_DIFFERENCES: Range<Nanos> = 10 * MINUTE + 1..27 * 60 * MINUTE;

/// Returns a number for the zone of each client whose expiry times show it.
pub(super) fn find(lock: &Lock, found: &mut Collector<'_>) -> BTreeMap<Name, usize> {
    if found.timeline.history.clients_without_zone.is_empty() {
        return BTreeMap::new();
    }
    let mut holds = Vec::from_iter(&lock.beliefs);
    holds.sort_by_key(|it| it.from);
    waits(&holds, found);
    expiries(&holds, found)
}

/// Reports a candidate that waits a long time for a free lock without logging an error. It should have got the lock soon.
fn waits(holds: &[&Span], found: &mut Collector<'_>) {
    let timeline = found.timeline;
    for &[old, new] in holds.array_windows() {
        // A leader that logs neither renewals nor an end may lead in silence.
        let is_silent = old.from == old.until && !old.has_end(timeline);
        let free_since = old.possible(timeline).until.time;
        let gap = new.from.time.saturating_sub(free_since);
        if let Some(wait) = new.extent(timeline).and_then(|it| it.wait)
            && wait
                .last_error
                .is_none_or(|it| it.saturating_add(MINUTE) < free_since)
            && !is_silent
            && (Wait::SILENCE..ZONE_DIFFERENCES.end).contains(&gap)
            && let Some(hold) = without_zone(timeline, old, new)
        {
            doubt(old, new, found, |first, second| {
                format!(
                    "{second} waits for the lock without an error, but gets it only {} after the \
                     last line that shows {first} as the holder. Different time zones would \
                     explain that, and may hide an overlap. If all logs are in UTC, pass \
                     `--time-zone=UTC`. Otherwise give each file its zone, as in \
                     `--time-zone={}=+01:00`",
                    show(gap),
                    file(timeline, hold)
                )
            });
        }
    }
}

/// Compares the lengths of the clients' leases. The holders of a lock usually ask for the same lease, and state its expiry with a
/// zone. A difference therefore means either different zones or a changed lease. It does not matter which, if there is no overlap
/// either way.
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
    // How far the clock of each zone is behind the clock of the first zone.
    let mut lags = vec![0];
    let (mut zones, mut differences, mut previous) = (BTreeMap::new(), Vec::new(), None);
    for (longer, old) in leases {
        if let Some((shorter, new)) = previous.replace((longer, old))
            && let difference = longer.saturating_sub(shorter)
            && ZONE_DIFFERENCES.contains(&difference)
            && let Some(hold) = without_zone(timeline, old, new)
        {
            // Round the difference to the nearest quarter of an hour.
            let minutes = (difference + 15 * MINUTE / 2) / (15 * MINUTE) * 15;
            lags.push(lags[lags.len() - 1] + minutes * MINUTE);
            differences.push((old, new, hold, difference, minutes));
        }
        zones.insert(timeline.client_name(old.first), lags.len() - 1);
    }
    let overlaps = |lags: &[Nanos]| zones_overlap(timeline, holds, &zones, lags);
    if !differences.is_empty() && (overlaps(&lags) || overlaps(&vec![0; lags.len()])) {
        for (old, new, hold, difference, minutes) in differences {
            let sign = if hold.first == new.first { '+' } else { '-' };
            doubt(old, new, found, |first, second| {
                format!(
                    "By the expiry times that they log, {second}'s clock is {} ahead of \
                     {first}'s, so the times at which they held the lock cannot be compared. \
                     Give each file its zone, as in `--time-zone={}={sign}{:02}:{:02}`. If \
                     their leases differ instead, give both the same zone",
                    show(difference),
                    file(timeline, hold),
                    minutes / 60,
                    minutes % 60
                )
            });
        }
    }
    zones
}

/// Whether holds of two zones may overlap, once each is moved by the lag of its zone.
fn zones_overlap(
    timeline: &Timeline<'_>,
    holds: &[&Span],
    zones: &BTreeMap<Name, usize>,
    lags: &[Nanos],
) -> bool {
    let mut periods = Vec::from_iter(holds.iter().filter_map(|hold| {
        let zone = *zones.get(&timeline.client_name(hold.first))?;
        let Span { from, until, .. } = hold.possible(timeline);
        Some((
            [from, until].map(|it| it.time.saturating_add(lags[zone])),
            zone,
        ))
    }));
    periods.sort_unstable();
    let mut ends = vec![Nanos::MIN; lags.len()];
    periods.into_iter().any(|([from, until], zone)| {
        ends[zone] = ends[zone].max(until);
        let mut others = ends.iter().enumerate().filter(|(it, _)| *it != zone);
        others.any(|(_, end)| from < *end)
    })
}

fn lease(timeline: &Timeline<'_>, hold: &Span) -> Option<Nanos> {
    let extent = hold.extent(timeline)?;
    Some(extent.expiry?.saturating_sub(hold.from.time))
}

/// If the two holds belong to different clients, returns a hold whose times do not have a zone.
fn without_zone<'a>(timeline: &Timeline<'_>, old: &'a Span, new: &'a Span) -> Option<&'a Span> {
    let client = |it: &Span| timeline.client_name(it.first);
    let clients = &timeline.history.clients_without_zone;
    let hold = [new, old]
        .into_iter()
        .find(|it| clients.contains(&client(it)));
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
