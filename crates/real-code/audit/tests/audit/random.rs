//! The overlap rule against its definition and against exhaustive search, on dense random histories.

use fencepost_audit::{Event, History, Nanos, Op, Options, Property, Report, Verdict, check};
use proptest::prelude::*;

/// An acquisition from `start` to `end`, and the start of its release.
#[derive(Clone, Copy, Debug)]
struct Grant {
    start: Nanos,
    end: Nanos,
    release: Nanos,
    ttl: Nanos,
    host: u8,
}

fn grants() -> impl Strategy<Value = Vec<Grant>> {
    let grant = (0..30_i64, 0..8_i64, 1..12_i64, 1..10_i64, 0..3_u8);
    let grant = grant.prop_map(|(start, call, hold, ttl, host)| Grant {
        start,
        end: start + call,
        release: start + call + hold,
        ttl,
        host,
    });
    prop::collection::vec(grant, 2..6)
}

fn events(grants: &[Grant]) -> Vec<Event<'static>> {
    let calls = grants.iter().enumerate().map(|(client, grant)| {
        let event = |op, at| Event {
            host: Some(grant.host.to_string().into()),
            ..Event::new(op, client.to_string(), at)
        };
        let acquire = Event {
            end: Some(grant.end),
            ttl: Some(grant.ttl),
            ..event(Op::Acquire, grant.start)
        };
        [acquire, event(Op::Release, grant.release)]
    });
    calls.flatten().collect()
}

fn audit(events: &[Event<'_>], skew: Nanos) -> Report {
    let options = Options {
        skew: Some(skew),
        ..Options::default()
    };
    check(&History::of(events).unwrap(), &options).unwrap()
}

fn any_pair_overlaps(grants: &[Grant], skew: Nanos) -> bool {
    let outlasts = |a: &Grant, b: &Grant| {
        a.release.min(a.start + a.ttl) > b.end + if a.host == b.host { 0 } else { skew }
    };
    (grants.iter().enumerate()).any(|(index, a)| {
        grants[..index]
            .iter()
            .any(|b| outlasts(a, b) && outlasts(b, a))
    })
}

/// Whether each grant can begin at a whole time of its call without an overlap.
fn fits(placed: &[(Nanos, Nanos)], rest: &[Grant]) -> bool {
    let Some((grant, rest)) = rest.split_first() else {
        return true;
    };
    (grant.start..=grant.end).any(|from| {
        let until = grant.release.min(from + grant.ttl);
        placed.iter().all(|it| until <= it.0 || it.1 <= from)
            && fits(&[placed, &[(from, until)]].concat(), rest)
    })
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 1_000,
        rng_seed: prop::test_runner::RngSeed::Fixed(1),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn the_verdict_is_that_of_comparing_all_pairs(grants in grants(), skew in 0..4_i64) {
        let expected = match [skew, 0].map(|it| any_pair_overlaps(&grants, it)) {
            [true, _] => Verdict::Violated,
            [_, true] => Verdict::Possible,
            _ => Verdict::NotSeen,
        };
        let mut events = events(&grants);
        prop_assert_eq!(audit(&events, skew).property(Property::GrantOverlap).verdict, expected);
        events.reverse();
        prop_assert_eq!(audit(&events, skew).property(Property::GrantOverlap).verdict, expected);
    }

    #[test]
    fn exhaustive_search_confirms_violations_and_legal_orders(grants in grants()) {
        let (report, is_legal) = (audit(&events(&grants), 0), fits(&[], &grants));
        prop_assert!(!is_legal || report.property(Property::GrantOverlap).verdict == Verdict::NotSeen);
        prop_assert!(is_legal || !report.has_legal_order);
    }
}
