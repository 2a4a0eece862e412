//! Lists who held a lock when, for the table in a report.
//!
//! A *term* is one row of that table. It comes from a *belief*, which is a period in which a client believes that it holds the lock.
//! A term has a period that it certainly covers (`from` to `until`), and a period that it may cover (`possibly_from` to
//! `possibly_until`). A *grant* is one acquisition together with its renewals, each of which obtains a *lease*.

use std::collections::HashMap;

use super::clocks::Timeline;
use super::lock::{Lock, Span};
use crate::event::Op;
use crate::history::Id;
use crate::report::Term;
use crate::time::{FOREVER, Nanos};

/// The terms of one lock, sorted by time. `log_end` is the last time in the history.
pub(super) fn of(timeline: &Timeline<'_>, lock: &Lock, log_end: Nanos) -> Vec<Term> {
    let leases = lock.leases.iter();
    // The last lease of each grant, by the grant's first event. A later lease overwrites an earlier lease in the map.
    let last_leases =
        HashMap::<Id, _>::from_iter(leases.map(|lease| (lock.grants[lease.grant].event, lease)));
    let mut terms = Vec::from_iter(lock.beliefs.iter().map(|belief| {
        let mut term = term(timeline, belief);
        // When a lease expires, a server logs that late or not at all. In a server's log, the end of such a term therefore comes
        // from the term's last lease.
        let last = belief.last.map(|id| timeline.record(id));
        let logged_expiry = last.filter(|it| it.op == Op::Lost).map(|it| it.start);
        if timeline.history.is_server_log
            && (!term.has_end || logged_expiry.is_some())
            && let Some(lease) = last_leases.get(&belief.first)
        {
            let end = logged_expiry.unwrap_or(log_end);
            match lease.ttl {
                Some(FOREVER) => (term.until, term.possibly_until) = (end, end),
                Some(ttl) => {
                    let expiry = timeline.end(lease.event).expiry(ttl).time;
                    let expiry = logged_expiry.map_or(expiry, |logged| logged.min(expiry));
                    term.possibly_until = term.until.max(expiry);
                }
                None => term.possibly_until = end,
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
