//! Checks `stale-overwrite` in a recorded history: a write of an earlier holder of the lock replaces a write of a later holder.
//!
//! A *grant* is one successful acquisition of the lock. The check needs the order of the grants and the order of the writes. Either
//! order can come from the field `seq`, which numbers events, or from recorded times. Grants can also be ordered by their fencing
//! tokens, and writes by the versions in `based-on`. Times from different clocks can differ by up to the *skew*.
//!
//! In each pair of writes, `early` takes effect first, and `late` is the write that may be stale.

use super::clocks::{Point, Timeline};
use super::collector::{Collector, Evidence};
use super::lock::{Grant, Lock};
use super::prefix::PrefixMax;
use super::versions::{Versions, Write};
use crate::history::Name;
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

/// A write whose grant has a known position in the order of the grants.
#[derive(Clone, Copy)]
struct Ranked<'a> {
    write: Write,
    data: Option<Name>,
    start: Point,
    /// The position of the write in the store's order, taken from `seq` or from `based-on`.
    seq: Option<u64>,
    grant: Option<&'a Grant>,
    /// The position of the grant is between `earliest` and `latest`.
    earliest: Rank,
    latest: Rank,
}

impl Ranked<'_> {
    /// Whether this write's grant is certainly older than a grant with this rank, allowing for the skew.
    fn is_older_than(&self, rank: Rank, skew: Nanos) -> bool {
        match self.latest {
            Rank::Time(latest) => Rank::Time(latest.plus(skew)) < rank,
            Rank::Number(_) => self.latest < rank,
        }
    }
}

/// Reports the stale overwrites under one lock. Grants are ordered by `seq` if all of them have that field, otherwise by their tokens
/// if `tokens_give_order` is true, and otherwise by time.
pub(super) fn find(
    lock: &Lock,
    versions: &Versions<'_>,
    tokens_give_order: bool,
    found: &mut Collector<'_>,
) {
    let timeline = found.timeline;
    let has_seq = !lock.grants.is_empty() && lock.grants.iter().all(|it| it.seq.is_some());
    let rank = |&(write, grant): &(Write, Option<usize>)| {
        let (record, grant) = (
            timeline.record(write.event),
            grant.map(|it| &lock.grants[it]),
        );
        let bounds = |grant: Option<&Grant>| {
            Some(if has_seq {
                [Rank::Number(grant?.seq?); 2]
            } else if tokens_give_order {
                let token = grant.and_then(|it| it.token).map(|it| it.0);
                [Rank::Number(token.or(record.token())?); 2]
            } else {
                [grant?.earliest, grant?.latest].map(Rank::Time)
            })
        };
        let oldest = lock
            .older_grants
            .get(&write.event)
            .map(|it| &lock.grants[*it]);
        // `bounds` returns the earliest and the latest rank of a grant.
        let (earliest, latest) = (bounds(oldest.or(grant))?[0], bounds(grant)?[1]);
        Some(Ranked {
            write,
            data: record.data,
            start: timeline.start(write.event),
            seq: record.seq().filter(|_| write.is_accepted),
            grant,
            earliest,
            latest,
        })
    };
    let mut writes = Vec::with_capacity(lock.writes.len());
    writes.extend(lock.writes.iter().filter_map(rank));
    writes.sort_by_key(|it| (it.data, it.start));
    for writes in writes.chunk_by_mut(|a, b| a.data == b.data) {
        found.ask(Property::StaleOverwrite);
        let numbered = writes
            .iter()
            .filter_map(|it| Some((it.seq?, it.write.event)));
        if found.repeats_seq(numbered.collect()) {
            writes.iter_mut().for_each(|it| it.seq = None);
        }
        if writes.iter().all(|it| it.seq.is_none()) {
            let chain =
                versions.longest_chain(&writes.iter().map(|it| it.write).collect::<Vec<_>>());
            for (position, index) in (0..).zip(chain.into_iter().rev()) {
                writes[index].seq = Some(position);
            }
        }
        let accepted = writes.iter().filter(|it| it.write.is_accepted);
        let accepted: Vec<&Ranked<'_>> = accepted.collect();
        by_seq(&accepted, found);
        if writes.iter().any(|it| it.seq.is_none()) {
            by_time(&accepted, found);
            unordered(writes, found);
        }
    }
}

/// Compares the accepted writes whose order in the store is known.
fn by_seq(writes: &[&Ranked<'_>], found: &mut Collector<'_>) {
    let writes: Vec<_> = writes
        .iter()
        .copied()
        .filter(|it| it.seq.is_some())
        .collect();
    compare_grants(found.timeline, &writes, |writes, skew, verdict| {
        let newest = PrefixMax::new(writes.iter().map(|it| (it.seq, it.earliest, *it)));
        for late in writes {
            report(late, newest.before(late.seq), skew, verdict, found);
        }
    });
}

/// Compares the accepted writes by their times. The writes and their grants may have different clocks, so the skew is allowed for
/// separately for each.
fn by_time(writes: &[&Ranked<'_>], found: &mut Collector<'_>) {
    let timeline = found.timeline;
    let clock = |it: &&Ranked<'_>| timeline.clock(it.write.event);
    timeline.compare(writes, clock, |writes, write_skew, of_writes| {
        compare_grants(timeline, writes, |writes, grant_skew, of_grants| {
            let newest = Newest::of(writes.iter().copied(), |it| it.write.latest);
            for late in writes {
                let early = newest.before(late, late.start.plus(-write_skew));
                report(late, early, grant_skew, of_writes.max(of_grants), found);
            }
        });
    });
}

/// Like [`Timeline::compare`], for a rule that compares the grants of writes.
fn compare_grants<'a>(
    timeline: &Timeline<'_>,
    writes: &[&'a Ranked<'a>],
    mut rule: impl FnMut(&[&'a Ranked<'a>], Nanos, Verdict),
) {
    let clock = |it: &&Ranked<'_>| it.grant.map(|it| timeline.clock(it.event));
    match writes.first().map(|it| it.latest) {
        Some(Rank::Time(_)) => timeline.compare(writes, clock, rule),
        _ => rule(writes, 0, Verdict::Violated),
    }
}

/// Finds the writes that may have taken effect after a write that was made under a later grant.
fn unordered(writes: &[Ranked<'_>], found: &mut Collector<'_>) {
    let newest = Newest::of(writes.iter(), |it| it.start);
    for late in writes {
        let early = newest.before(late, late.write.latest);
        report(late, early, 0, Verdict::Possible, found);
    }
}

/// Finds the write with the newest grant among the writes before a given time. Two writes that both have a `seq` are not compared by
/// time.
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
            without_seq: PrefixMax::new(keyed.iter().copied().filter(|it| it.2.seq.is_none())),
            all: PrefixMax::new(keyed.into_iter()),
        }
    }

    fn before(&self, write: &Ranked<'_>, time: Point) -> Option<(Rank, &'a Ranked<'a>)> {
        if write.seq.is_some() {
            self.without_seq.before(time)
        } else {
            self.all.before(time)
        }
    }
}

/// Reports `late` if its grant is older than the grant of `early`, which is a write together with the earliest rank of its grant.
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
    let has_seq = early.seq.is_some() && late.seq.is_some();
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
            "{}'s write {} {}'s, which was made under a later acquisition of the lock",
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
