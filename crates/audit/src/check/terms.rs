//! Who held a lock when, for the table in a report.

use std::collections::HashMap;

use super::clocks::Timeline;
use super::lock::{Lock, Span};
use crate::history::Id;
use crate::report::Term;
use crate::time::{FOREVER, Nanos};

/// The terms of one lock, sorted by time. `log_end` is the last time in the history.
pub(super) fn of(timeline: &Timeline<'_>, lock: &Lock, log_end: Nanos) -> Vec<Term> {
    let leases = lock.leases.iter();
    let last_leases =
        HashMap::<Id, _>::from_iter(leases.map(|lease| (lock.grants[lease.grant].event, lease)));
    let mut terms = Vec::from_iter(lock.beliefs.iter().map(|belief| {
        let mut term = term(timeline, belief);
        // A server does not log the end of a lease that expires.
        if timeline.history.is_server_log
            && !term.has_end
            && let Some(lease) = last_leases.get(&belief.first)
        {
            match lease.ttl {
                Some(FOREVER) => (term.until, term.possibly_until) = (log_end, log_end),
                Some(ttl) => {
                    let expiry = timeline.end(lease.event).expiry(ttl).time;
                    term.possibly_until = term.until.max(expiry);
                }
                None => term.possibly_until = log_end,
            }
        }
        term
    }));
    terms.sort_by_key(|term| (term.from, term.until));
    terms
}

fn term(timeline: &Timeline<'_>, belief: &Span) -> Term {
    let possible = belief.possible(timeline);
    Term {
        event: belief.first as usize,
        // A server can log the end of an acquisition after the start of its release.
        from: belief.from.min(belief.until).time,
        until: belief.until.time,
        possibly_from: possible.from.min(belief.until).time,
        possibly_until: possible.until.time,
        has_end: belief.has_end(timeline),
        is_only_possible: belief.is_only_possible(timeline),
    }
}
