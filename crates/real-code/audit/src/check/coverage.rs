//! Checks `hold-after-expiry` and `unlocked-write`: whether a client uses the lock or writes after all its leases have ended.
//!
//! A *hold* is the event with which a client begins to use the lock. A *cover* is the period during which one acquisition or renewal
//! may have given the client a lease. A call's result can be *unknown*, so covers are computed twice: as recorded, and as long as
//! they could possibly be. An event after the recorded cover is a *possible* violation. It is certain only if it is also after the
//! longest cover, allowing for the *skew* between the clocks of two hosts.

use super::clocks::{Point, Timeline};
use super::collector::{Collector, Evidence};
use super::cursor::Cursor;
use super::lease::Lease;
use super::prefix::PrefixMax;
use super::versions::Write;
use crate::event::{Op, Outcome};
use crate::history::Id;
use crate::property::Property;
use crate::report::Verdict;
use crate::time::show;

/// A call that may have started a lease.
#[derive(Clone, Copy)]
struct Cover {
    call: Id,
    /// The time by which the lease has ended.
    until: Point,
    /// The release that ended it.
    release: Option<Id>,
}

/// The latest end of the leases that a client has asked for up to each time.
struct Covers(PrefixMax<Point, Point, Cover>);

impl Covers {
    /// Computes the covers of one client. With `trusts_unknown`, a release with an unknown result takes effect immediately, and an
    /// acquisition or renewal with an unknown result never does. Otherwise it is the other way round, and a lease lasts as long as
    /// rounded times allow.
    fn of(
        timeline: &Timeline<'_>,
        events: &[Id],
        leases: &[Lease],
        trusts_unknown: bool,
    ) -> Covers {
        let counts = |id: &Id| match timeline.record(*id).result {
            Outcome::Unknown => trusts_unknown,
            result => result == Outcome::Ok,
        };
        let releases: Vec<Id> = (events.iter().copied())
            .filter(|id| timeline.record(*id).op == Op::Release && counts(id))
            .collect();
        let cursor = Cursor::default();
        let cover = |call: Id, lease: Option<&Lease>| {
            let end = timeline.end(call);
            let ttl = lease.and_then(|it| it.ttl).or(timeline.record(call).ttl());
            let expiry = ttl.map_or(Point::MAX, |ttl| end.expiry(ttl));
            let expiry = lease.map_or(expiry, |it| it.replaced_by.min(expiry));
            let expiry = expiry.plus(if trusts_unknown {
                0
            } else {
                timeline.precision
            });
            let given_up = lease.map_or(Some(end), |it| Some(timeline.start(it.given_up?)));
            let release = given_up.and_then(|from| {
                let next =
                    cursor.partition_point(&releases, |it| timeline.start(*it) < from.max(end));
                let release = releases.get(next).copied();
                release.filter(|it| timeline.end(*it) < expiry)
            });
            let until = release.map_or(expiry, |it| timeline.end(it));
            Cover {
                call,
                until,
                release,
            }
        };
        let mut leases = leases.iter().peekable();
        let covers = events.iter().filter_map(|&call| {
            let record = timeline.record(call);
            match (record.op, record.result) {
                (Op::Acquire | Op::Renew, Outcome::Ok) => {
                    Some(cover(call, leases.next_if(|it| it.event == call)))
                }
                (Op::Acquire | Op::Renew, Outcome::Unknown) if !trusts_unknown => Some(Cover {
                    call,
                    until: Point::MAX,
                    release: None,
                }),
                _ => None,
            }
        });
        let keyed = covers.map(|it| (timeline.start(it.call), it.until, it));
        Covers(PrefixMax::new(keyed))
    }

    /// Returns the cover that ends last, among the calls that have started by `time`.
    fn at(&self, time: Point) -> Option<Cover> {
        self.0.up_to(time).map(|it| it.1)
    }
}

/// Checks the holds and writes of one client.
pub(super) fn check(
    events: &[Id],
    leases: &[Lease],
    writes: &[(Write, Option<usize>)],
    found: &mut Collector<'_>,
) {
    let timeline = found.timeline;
    let certain = Covers::of(timeline, events, leases, false);
    let recorded = Covers::of(timeline, events, leases, true);
    // The lease that had ended before an event, which took effect by `latest`, and whether that is certain.
    let ended = |event: Id, latest: Point| {
        let start = timeline.start(event);
        let cover = recorded.at(latest).filter(|it| it.until < start)?;
        let skew = timeline.skew_between(event, cover.call);
        let longest = certain.at(latest.plus(skew))?;
        Some((cover, longest.until.plus(skew) < start))
    };
    let evidence = |event: Id, verb: &str, cover: Cover| {
        let late = timeline.start(event).since(cover.until);
        let delay = match late {
            0 => String::new(),
            _ => format!(" {}", show(late)),
        };
        let end = cover.release.map_or("lease has ended", |_| "release");
        let may_be_rounded = cover.release.is_none() && late < timeline.precision;
        let doubt = if may_be_rounded {
            timeline.rounding_doubt()
        } else {
            String::new()
        };
        Evidence {
            message: format!(
                "{} {verb}{delay} after its {end}{doubt}",
                timeline.client(event)
            ),
            events: [cover.call].into_iter().chain(cover.release).collect(),
            skew: timeline.explaining_skew(event, cover.call, late),
        }
    };
    let verdict = |is_certain| {
        if is_certain {
            Verdict::Violated
        } else {
            Verdict::Possible
        }
    };

    let has_ttl = leases.iter().any(|it| it.ttl.is_some());
    for &hold in events {
        if has_ttl && timeline.record(hold).op == Op::Hold {
            let property = Property::HoldAfterExpiry;
            found.ask(property);
            if let Some((cover, is_certain)) = ended(hold, timeline.end(hold)) {
                let evidence = || evidence(hold, "begins to use the lock", cover);
                found.add(property, verdict(is_certain), hold, evidence);
            }
        }
    }
    for (write, _) in writes {
        let (property, event) = (Property::UnlockedWrite, write.event);
        found.ask(property);
        let latest = if write.is_accepted {
            write.latest
        } else {
            timeline.end(event)
        };
        if let Some((cover, is_certain)) = ended(event, latest) {
            let verdict = verdict(is_certain && write.is_accepted);
            let verb = write.is_accepted.then_some("writes");
            let evidence = || evidence(event, verb.unwrap_or("tries to write"), cover);
            found.add(property, verdict, event, evidence);
        } else if recorded.at(latest).is_none() {
            found.add(property, Verdict::Possible, event, || Evidence {
                message: format!(
                    "{} writes without having acquired the lock, unless the acquisition is \
                     missing from the history",
                    timeline.client(event)
                ),
                events: Vec::new(),
                skew: None,
            });
        }
    }
}
