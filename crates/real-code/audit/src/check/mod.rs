//! Checks a recorded history against all properties of `audit`, one lock at a time.
//!
//! A *history* is the list of events that were read from the logs, and an `Id` is the index of an event. A *grant* is a client's
//! acquisition of the lock with its renewals. A *belief* is a period in which a client acts as the holder. Each submodule has one
//! rule or a helper for the rules, and the rules add their findings to a `Collector`.
//!
//! Every rule sorts the items that it examines and keeps a running maximum, so an audit takes O(n log n). The items come as one
//! sorted run for each client. The large sorts are stable sorts, which merge such runs.

mod clocks;
mod collector;
mod coverage;
mod cursor;
mod fence;
mod grant_order;
mod lease;
mod lock;
mod longest;
mod near_misses;
mod one_client;
mod outsiders;
mod overlap;
mod pairing;
mod prefix;
mod renewals;
mod stale_overwrite;
mod terms;
mod ties;
mod versions;
mod zones;

use crate::error::Error;
use crate::event::{Op, Outcome};
use crate::history::{History, Id, Name};
use crate::report::Report;
use crate::time::Nanos;

use clocks::Timeline;
use collector::Collector;
use fence::Fenced;
use lock::Lock;
use versions::Versions;

/// What is known beyond the events.
#[derive(Clone, Debug)]
pub struct Options {
    /// The most by which the clocks of two hosts differ. Required if the events name several hosts.
    pub skew: Option<Nanos>,
    /// The guaranteed lease of acquisitions that have no `ttl`.
    pub ttl: Option<Nanos>,
    /// Whether clients act as holder only from `hold` to `drop`, even for a lock that has no `hold`.
    pub explicit_holds: bool,
    /// The number of findings to keep for each property.
    pub examples: usize,
}

impl Default for Options {
    fn default() -> Options {
        Options {
            skew: None,
            ttl: None,
            explicit_holds: false,
            examples: 3,
        }
    }
}

/// Judges a history.
///
/// # Errors
/// If it has several hosts and no skew is given, or one client uses a lock from two hosts.
pub fn check(history: &History, options: &Options) -> Result<Report, Error> {
    let (mut terms, mut intrusions) = (Vec::new(), Vec::new());
    let timeline = &Timeline::of(history, options)?;
    let mut found = Collector::new(timeline, options.examples);
    let versions = Versions::of(timeline);
    versions.lost_updates(&mut found);
    let (mut grants, mut has_legal_order) = (0, true);
    let mut fenced = Fenced::default();
    let log_end = history.records.iter().map(|record| record.end).max();
    for events in by_lock(timeline).chunk_by(|a, b| a.0 == b.0) {
        let mut events: Vec<Id> = events.iter().map(|it| it.2).collect();
        for of_client in
            events.chunk_by_mut(|a, b| timeline.client_name(*a) == timeline.client_name(*b))
        {
            ties::order(timeline, options.ttl, of_client);
        }
        fenced.begin_lock(&found);
        let lock = Lock::of(timeline, options, &versions, &events, &mut found)?;
        grants += lock.grants.len();
        if history.logs_only_holds || history.is_server_log {
            terms.extend(terms::of(timeline, &lock, log_end.unwrap_or(0)));
        }
        overlap::grants(&lock, &mut found);
        let zones = zones::find(&lock, &mut found);
        overlap::beliefs(&lock, &zones, &mut found);
        fenced.end_lock(&lock, &found);
        let unpaired = pairing::find(&lock, &events, options.ttl, &mut found);
        outsiders::unread_grants(&lock, &unpaired, &mut found);
        overlap::without_ends(&lock, &events, &mut found);
        has_legal_order = has_legal_order && overlap::has_legal_order(timeline, &lock);
        let tokens_rise = grant_order::tokens(&lock, &mut found);
        grant_order::regrants(&lock, &mut found);
        stale_overwrite::find(&lock, &versions, tokens_rise, &mut found);
        intrusions.extend(outsiders::find(timeline, &lock));
    }
    outsiders::report(intrusions, &mut found);
    one_client::find(&mut found);
    fenced.tolerate(&mut found);
    let records = history.records.iter();
    let refused = records.filter(|it| (it.op, it.result) == (Op::Write, Outcome::Refused));
    Ok(Report {
        properties: found.results(),
        near_misses: found.near_misses(),
        refused_writes: refused.count(),
        grants,
        terms,
        has_legal_order,
        assumptions: (timeline.assumptions(options).into_iter())
            .chain(versions.assumption())
            .collect(),
        warnings: [history.warnings.clone(), found.warnings()].concat(),
    })
}

/// Returns `(lock, client, event)` for every event, sorted by lock, then by client, and then by time.
fn by_lock(timeline: &Timeline<'_>) -> Vec<(Option<Name>, Name, Id)> {
    let records = &timeline.history.records;
    let mut keys: Vec<_> = (0..)
        .zip(records)
        .map(|(id, record)| (timeline.lock_name(record), record.client, id))
        .collect();
    keys.sort_by_key(|it| (it.0, it.1));
    for of_client in keys.chunk_by_mut(|a, b| (a.0, a.1) == (b.0, b.1)) {
        of_client.sort_by_key(|&(.., id)| (timeline.start(id), timeline.record(id).end));
    }
    keys
}
