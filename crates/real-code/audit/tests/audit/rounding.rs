//! Rounding the times of a correct history adds no violation.

use fencepost_audit::{Dialect, Event, Nanos, Op, Outcome, Property, Report, Verdict};
use proptest::prelude::*;

use crate::{MS, audit, read_with, report};

const TTL: Nanos = 1_500 * MS;

/// One grant. If it ends with only a `drop`, its lease expires.
#[derive(Clone, Debug)]
struct Turn {
    client: u8,
    is_refused_first: bool,
    work: Vec<Op>,
    ending: &'static [Op],
    /// The length of each call and of each gap between them.
    pace: Nanos,
    rest: Nanos,
}

const RELEASE: &[Op] = &[Op::Drop, Op::Release];
const ENDINGS: [&[Op]; 5] = [
    RELEASE,
    &[Op::Drop],
    &[Op::Lost],
    &[Op::Lost, Op::Drop, Op::Release],
    &[Op::Release, Op::Drop],
];

fn turns(endings: &'static [&'static [Op]]) -> impl Strategy<Value = Vec<Turn>> {
    let work = prop::collection::vec(prop::sample::select(&[Op::Renew, Op::Write][..]), 0..3);
    let parts = (
        0..3_u8,
        any::<bool>(),
        work,
        prop::sample::select(endings),
        1..100 * MS,
        1..3_000 * MS,
    );
    let turn = parts.prop_map(
        |(client, is_refused_first, work, ending, pace, rest)| Turn {
            client,
            is_refused_first,
            work,
            ending,
            pace,
            rest,
        },
    );
    prop::collection::vec(turn, 2..12)
}

/// Clients take turns, and each finishes within its lease.
fn history(turns: &[Turn], [has_holds, has_tokens]: [bool; 2]) -> Vec<Event<'static>> {
    let (mut events, mut now, mut version) = (Vec::new(), 0, 0);
    for (turn, token) in turns.iter().zip(1..) {
        let ops = [&[Op::Acquire, Op::Hold][..], &turn.work, turn.ending].concat();
        let ops = ops
            .into_iter()
            .filter(|it| has_holds || !matches!(it, Op::Hold | Op::Drop));
        let refusal = turn
            .is_refused_first
            .then_some((Op::Acquire, Outcome::Refused));
        let mut expiry = now;
        for (op, result) in refusal.into_iter().chain(ops.map(|it| (it, Outcome::Ok))) {
            let mut event = Event::new(op, turn.client.to_string(), now);
            (event.result, event.end) = (result, Some(now + turn.pace * Nanos::from(op.is_call())));
            if op == Op::Write {
                event.based_on = Some(version.to_string().into());
                version += 1;
                event.version = Some(version.to_string().into());
            } else if matches!(op, Op::Acquire | Op::Renew) && result == Outcome::Ok {
                (event.ttl, event.token, expiry) =
                    (Some(TTL), has_tokens.then_some(token), now + TTL);
            }
            events.push(event);
            now += 2 * turn.pace;
        }
        now = turn.rest
            + if turn.ending == [Op::Drop] {
                expiry
            } else {
                now
            };
    }
    events
}

/// `shift` selects between rounding down, to the nearest and up.
fn rounded(
    events: &[Event<'_>],
    precision: Nanos,
    shift: Nanos,
    is_given: bool,
) -> (Report, String) {
    let round = |time: Nanos| (time + shift % precision) / precision * precision;
    let line = |it: &Event<'_>| {
        let event = Event {
            start: round(it.start),
            end: it.end.map(round),
            ..it.clone()
        };
        serde_json::to_string(&event).unwrap() + "\n"
    };
    let (text, mut dialect) = (
        String::from_iter(events.iter().map(line)),
        Dialect::default(),
    );
    dialect.precision = is_given.then_some(precision);
    (report(&read_with(&text, dialect).unwrap()), text)
}

fn precisions() -> impl Strategy<Value = Nanos> {
    prop_oneof![(6..=11_u32).prop_map(|it| 10_i64.pow(it)), 1..10_000 * MS]
}

proptest! {
    #![proptest_config(ProptestConfig {
        max_shrink_iters: 500,
        rng_seed: prop::test_runner::RngSeed::Fixed(1),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn a_rounded_history_has_no_violation(turns in turns(&ENDINGS), fields: [bool; 2], precision in precisions(), shift in 0..10_000 * MS) {
        // A short history shows its precision only if that is a decimal place of a second.
        let is_given = !(0..=9).any(|it| precision == 10_i64.pow(it));
        let (report, text) = rounded(&history(&turns, fields), precision, shift, is_given);
        for result in report.properties {
            prop_assert_ne!(result.verdict, Verdict::Violated, "{:?}\n{}", result, text);
        }
    }

    #[test]
    #[ignore = "slow"]
    fn released_grants_do_not_overlap_in_any_order_of_the_lines(
        events in (turns(&[RELEASE]), any::<[bool; 2]>()).prop_map(|it| history(&it.0, it.1)).prop_shuffle(),
        precision in precisions(),
    ) {
        // With one client name, an overlap is always possible.
        prop_assume!(events.iter().any(|event| event.client != events[0].client));
        let (report, text) = rounded(&events, precision, 0, false);
        for property in [Property::GrantOverlap, Property::BeliefOverlap, Property::TokenOrder] {
            prop_assert!(report.property(property).verdict >= Verdict::NotSeen, "{:?}\n{}", report.property(property), text);
        }
    }
}

#[test]
fn whole_seconds_hide_only_the_fraction_of_a_lease() {
    for (rival, verdict) in [
        (1_000, Verdict::Violated),
        (2_000, Verdict::Possible),
        (2_001, Verdict::Violated),
        (3_000, Verdict::NotSeen),
    ] {
        let report = audit(&format!(
            "op,result,client,start,end,ttl\nacquire,ok,A,0,0,2500\nacquire,ok,B,{rival},{rival},2500"
        ));
        assert_eq!(
            report.property(Property::GrantOverlap).verdict,
            verdict,
            "{rival}"
        );
    }
}
