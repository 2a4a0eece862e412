//! Checks two properties about the order in which a lock is granted.
//!
//! `token-order` requires that every grant has a higher fencing token than the earlier grants. `regrant-while-holding` is violated
//! if a client renews a lock that has meanwhile been granted to another client.
//!
//! A *grant* is one acquisition together with its renewals, each of which is a *lease*. The grant took effect between its times
//! `earliest` and `latest`. If the log has sequence numbers (`seq`), they give the exact order. Otherwise times are compared,
//! allowing for the *skew* between the clocks of different hosts.

use super::clocks::Timeline;
use super::collector::{Collector, Evidence};
use super::lease::Lease;
use super::lock::{Grant, Lock};
use super::prefix::PrefixMax;
use crate::history::Id;
use crate::property::Property;
use crate::report::Verdict;

/// A grant (`.0`), its token (`.1`), and the event that states the token (`.2`).
type Issued<'a> = (&'a Grant, u64, Id);

/// Checks `token-order`, and returns whether the tokens give the order of all grants.
pub(super) fn tokens(lock: &Lock, found: &mut Collector<'_>) -> bool {
    let timeline = found.timeline;
    let mut issued: Vec<Issued<'_>> = (lock.grants.iter())
        .filter_map(|it| it.token.map(|(token, event)| (it, token, event)))
        .collect();
    if !issued.is_empty() {
        found.ask(Property::TokenOrder);
    }
    let mut gives_order = issued.len() == lock.grants.len();
    let mut report = |verdict, old: Issued<'_>, new: Issued<'_>| {
        gives_order = false;
        let evidence = || token_evidence(timeline, old, new);
        found.add(Property::TokenOrder, verdict, new.2, evidence);
    };

    // Two grants with the same token are a violation, whatever their order.
    issued.sort_by_key(|it| (it.1, it.0.seq, it.0.latest, it.2));
    for &[old, new] in issued
        .array_windows()
        .filter(|[(_, old, _), (_, new, _)]| old == new)
    {
        report(Verdict::Violated, old, new);
    }
    if issued.iter().all(|it| it.0.seq.is_some()) {
        let highest = PrefixMax::new(issued.iter().map(|it| (it.0.seq, it.1, *it)));
        for new in &issued {
            if let Some((_, old)) = highest.before(new.0.seq).filter(|it| it.0 > new.1) {
                report(Verdict::Violated, old, *new);
            }
        }
    } else if lock.has_calls {
        // The order of `hold` lines says nothing about tokens: a slow client holds after its successor.
        let clock = |it: &Issued<'_>| timeline.clock(it.0.event);
        timeline.compare(&issued, clock, |issued, skew, verdict| {
            let highest = PrefixMax::new(issued.iter().map(|it| (it.0.latest, it.1, *it)));
            for new in issued {
                let earlier = highest.before(new.0.earliest.plus(-skew));
                if let Some((_, old)) = earlier.filter(|it| it.0 > new.1) {
                    report(verdict, old, *new);
                }
            }
        });
    }
    gives_order
}

fn token_evidence(timeline: &Timeline<'_>, old: Issued<'_>, new: Issued<'_>) -> Evidence {
    let [first, second] = [old, new].map(|it| timeline.client(it.2));
    let lead = new.0.earliest.since(old.0.latest);
    let rests_on_times = old.1 != new.1 && old.0.seq.and(new.0.seq).is_none();
    Evidence {
        message: if old.1 == new.1 {
            format!("grants to {first} and {second} share token {}", new.1)
        } else {
            format!("{second} gets token {} after {first} got {}", new.1, old.1)
        },
        events: vec![old.0.event, old.2, new.0.event],
        skew: (timeline.explaining_skew(old.2, new.2, lead)).filter(|_| rests_on_times),
    }
}

/// Finds the first renewal of each grant that follows the whole acquisition of a later grant.
pub(super) fn regrants(lock: &Lock, found: &mut Collector<'_>) {
    let (timeline, property) = (found.timeline, Property::RegrantWhileHolding);
    // Every grant has a first lease, so there is a renewal only if there are more leases than grants.
    if lock.leases.len() <= lock.grants.len() {
        return;
    }
    found.ask(property);
    // A tenure is the leases of one grant: the acquisition, and then its renewals.
    let tenures: Vec<_> = lock.leases.chunk_by(|a, b| a.grant == b.grant).collect();
    let clock = |it: &&[Lease]| timeline.clock(it[0].event);
    let mut is_reported = vec![false; lock.grants.len()];
    timeline.compare(&tenures, clock, |tenures, skew, verdict| {
        let grants = tenures.iter().map(|it| &lock.grants[it[0].grant]);
        let newest = PrefixMax::new(grants.map(|it| (it.latest, it.earliest, it)));
        for leases in tenures {
            let (index, own) = (leases[0].grant, &lock.grants[leases[0].grant]);
            let retaken = leases[1..].iter().find_map(|renewal| {
                let (begin, rival) = newest.before(timeline.start(renewal.event).plus(-skew))?;
                (own.latest.plus(skew) < begin).then_some((renewal.event, rival))
            });
            let Some((renewal, rival)) = retaken.filter(|_| !is_reported[index]) else {
                continue;
            };
            is_reported[index] = true;
            found.add(property, verdict, renewal, || {
                let lead = timeline.start(renewal).since(rival.latest);
                let lead = lead.min(rival.earliest.since(own.latest));
                let [client, other] = [renewal, rival.event].map(|it| timeline.client(it));
                Evidence {
                    message: format!(
                        "{client} renews its lock, although {other} has held the \
                         lock in the meantime"
                    ),
                    events: vec![own.event, rival.event],
                    skew: timeline.explaining_skew(renewal, rival.event, lead),
                }
            });
        }
    });
}
