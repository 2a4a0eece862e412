//! `stale-overwrite`.

use super::clocks::{Point, Timeline};
use super::collector::{Collector, Evidence};
use super::lock::{Grant, Lock};
use super::prefix::PrefixMax;
use super::versions::Write;
use crate::property::Property;
use crate::report::Verdict;
use crate::time::Nanos;

/// The position of a grant in the order of grants.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    /// A token or a `seq`.
    Number(u64),
    Time(Point),
}

/// A write whose grant has a known position.
#[derive(Clone, Copy)]
struct Ranked<'a> {
    write: Write,
    start: Point,
    seq: Option<u64>,
    grant: Option<&'a Grant>,
    /// The grant's position is between these.
    earliest: Rank,
    latest: Rank,
}

impl Ranked<'_> {
    fn is_older_than(&self, rank: Rank, skew: Nanos) -> bool {
        match self.latest {
            Rank::Time(latest) => Rank::Time(latest.plus(skew)) < rank,
            Rank::Number(_) => self.latest < rank,
        }
    }
}

/// Grants are ordered by `seq` if all have one, else by their tokens if those are in order, else by time.
pub(super) fn find(lock: &Lock, tokens_give_order: bool, found: &mut Collector<'_>) {
    let timeline = found.timeline;
    let has_seq = !lock.grants.is_empty() && lock.grants.iter().all(|it| it.seq.is_some());
    let rank = |&(write, grant): &(Write, Option<usize>)| {
        let (record, grant) = (
            timeline.record(write.event),
            grant.map(|it| &lock.grants[it]),
        );
        let [earliest, latest] = if has_seq {
            [Rank::Number(grant?.seq?); 2]
        } else if tokens_give_order {
            let token = grant.and_then(|it| it.token).map(|it| it.0);
            [Rank::Number(token.or(record.token())?); 2]
        } else {
            [grant?.earliest, grant?.latest].map(Rank::Time)
        };
        Some(Ranked {
            write,
            start: timeline.start(write.event),
            seq: record.seq(),
            grant,
            earliest,
            latest,
        })
    };
    let mut writes: Vec<Ranked<'_>> = lock.writes.iter().filter_map(rank).collect();
    let data = |it: &Ranked<'_>| timeline.record(it.write.event).data;
    writes.sort_by_cached_key(|it| (data(it), it.start));
    for writes in writes.chunk_by(|a, b| data(a) == data(b)) {
        found.ask(Property::StaleOverwrite);
        let accepted = writes.iter().filter(|it| it.write.is_accepted);
        let accepted: Vec<&Ranked<'_>> = accepted.collect();
        by_seq(&accepted, found);
        if writes
            .iter()
            .any(|it| it.seq.is_none() || !it.write.is_accepted)
        {
            by_time(&accepted, found);
            unordered(writes, found);
        }
    }
}

fn by_seq(writes: &[&Ranked<'_>], found: &mut Collector<'_>) {
    let timeline = found.timeline;
    let writes: Vec<_> = writes.iter().filter(|it| it.seq.is_some()).collect();
    let clock = |it: &&&Ranked<'_>| it.grant.map(|it| timeline.clock(it.event));
    timeline.compare(&writes, clock, |writes, skew, verdict| {
        let newest = PrefixMax::new(writes.iter().map(|it| (it.seq, it.earliest, **it)));
        for late in writes {
            let early = newest.before(late.seq);
            report(late, early, skew, verdict, found);
        }
    });
}

fn by_time(writes: &[&Ranked<'_>], found: &mut Collector<'_>) {
    let timeline = found.timeline;
    let clocks = |it: &&Ranked<'_>| {
        let grant = it.grant.filter(|_| matches!(it.latest, Rank::Time(_)));
        let grant = grant.map(|it| timeline.clock(it.event));
        (timeline.clock(it.write.event), grant)
    };
    timeline.compare(writes, clocks, |writes, skew, verdict| {
        let newest = Newest::of(writes.iter().copied(), |it| it.write.latest);
        for late in writes {
            let early = newest.before(late, late.start.plus(-skew));
            report(late, early, skew, verdict, found);
        }
    });
}

/// Finds the writes that may have taken effect after one under a later grant.
fn unordered(writes: &[Ranked<'_>], found: &mut Collector<'_>) {
    let newest = Newest::of(writes.iter(), |it| it.start);
    for late in writes {
        let early = newest.before(late, late.write.latest);
        report(late, early, 0, Verdict::Possible, found);
    }
}

/// The write under the newest grant, among those before a time. Two writes that `seq` orders are not compared.
struct Newest<'a> {
    all: PrefixMax<Point, Rank, &'a Ranked<'a>>,
    without_seq: PrefixMax<Point, Rank, &'a Ranked<'a>>,
}

impl<'a> Newest<'a> {
    fn of(
        writes: impl Iterator<Item = &'a Ranked<'a>>,
        time: impl Fn(&Ranked<'_>) -> Point,
    ) -> Newest<'a> {
        let keyed = writes.map(|it| (time(it), it.earliest, it));
        let keyed: Vec<_> = keyed.collect();
        Newest {
            without_seq: PrefixMax::new(keyed.iter().copied().filter(|it| !has_seq(it.2))),
            all: PrefixMax::new(keyed.into_iter()),
        }
    }

    fn before(&self, write: &Ranked<'_>, time: Point) -> Option<(Rank, &'a Ranked<'a>)> {
        match has_seq(write) {
            true => self.without_seq.before(time),
            false => self.all.before(time),
        }
    }
}

fn has_seq(write: &Ranked<'_>) -> bool {
    write.seq.is_some() && write.write.is_accepted
}

fn report(
    late: &Ranked<'_>,
    early: Option<(Rank, &Ranked<'_>)>,
    skew: Nanos,
    verdict: Verdict,
    found: &mut Collector<'_>,
) {
    if let Some((_, early)) = early.filter(|it| late.is_older_than(it.0, skew)) {
        let timeline = found.timeline;
        let evidence = || evidence(timeline, early, late);
        found.add(
            Property::StaleOverwrite,
            verdict,
            late.write.event,
            evidence,
        );
    }
}

fn evidence(timeline: &Timeline<'_>, early: &Ranked<'_>, late: &Ranked<'_>) -> Evidence {
    let (first, second) = (early.write.event, late.write.event);
    let has_seq = has_seq(early) && has_seq(late);
    let is_ordered = has_seq || late.write.is_accepted && early.write.latest < late.start;
    let lead = late.start.since(early.write.latest);
    let of_writes = (timeline.explaining_skew(first, second, lead)).filter(|_| !has_seq);
    let of_grants = match (early.grant, late.grant, late.latest) {
        (Some(new), Some(old), Rank::Time(_)) => {
            timeline.explaining_skew(new.event, old.event, new.earliest.since(old.latest))
        }
        _ => None,
    };
    let grants = [early, late].map(|it| it.grant.map(|it| it.event));
    let events = [Some(first), early.write.seen_by, late.write.seen_by];
    let skews = [of_writes, of_grants].into_iter().flatten();
    Evidence {
        message: format!(
            "{}'s write {} {}'s, which is under a later grant",
            timeline.client(second),
            if is_ordered {
                "replaces"
            } else {
                "may replace"
            },
            timeline.client(first),
        ),
        events: events.into_iter().chain(grants).flatten().collect(),
        skew: skews.min().filter(|_| is_ordered),
    }
}
