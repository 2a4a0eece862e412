//! The earliest and latest ends of timed calls to several servers, whose replies the zone engine delivers early or late.

use fencepost_semantics::property::Property;
use fencepost_test_support::rng::{Rng, each_seed, seeds};

use super::grid::agrees_with_grid;
use super::model;
use super::thresholds::check;

const TAKE: &str = "owner = caller";

/// `A` holds the lock for one step if `code` says so, and `B` runs `rival`.
fn program(operation: &str, code: &str, rival: &str, faults: &str) -> String {
    let shared = if operation.contains("arrivals") {
        "shared\n  arrivals: 0..4"
    } else {
        ""
    };
    let operation = operation.replace('\n', "\n  ");
    format!(
        "name = 'quorum'
time.step = '1s'
network.delay = ['1s', '3s']
{faults}
[service.lock]
servers = 3
quorum = 'majority'
code = '''
{shared}
state
  owner: grant
operation take
  {operation}
'''
[client.A]
code = '''
{code}
  hold
  leave: drop
'''
[client.B]
code = '''
{rival}
'''"
    )
}

/// Overlaps with a holder at this time or later.
fn late(time: &str) -> String {
    format!("wait {time}\nhold\nwait any")
}

/// Overlaps with a holder up to two steps after this time.
fn early(time: &str) -> String {
    format!("hold\nwait {time}\ndrop")
}

/// The first step takes up to 1 s, a round trip 2 to 6 s, and each of the next two steps 1 s.
#[test]
fn a_majority_answers_within_a_round_trip() {
    let verdict = |rival: String| {
        let text = program(TAKE, "if lock.take from majority", &rival, "");
        check(&text, "belief-overlap", &[]).1
    };
    assert_eq!(
        [late("9s"), late("9001ms")].map(verdict),
        ["violated", "proved"]
    );
}

#[test]
fn the_first_reply_can_be_overtaken_if_its_value_matters() {
    let operation = format!("{TAKE}\narrivals = arrivals + 1\nreturn arrivals");
    for (lowest, expected) in [(2, "violated"), (3, "proved")] {
        let code = format!("first = lowest of lock.take from majority\nif first is {lowest}");
        let text = program(&operation, &code, &late("1s"), "");
        assert_eq!(check(&text, "belief-overlap", &[]).1, expected);
    }
}

#[test]
#[ignore = "slow"]
fn random_calls_end_at_the_same_times_as_on_a_grid() {
    let violated = each_seed(seeds(4, 24), |seed| {
        let mut rng = Rng::new(seed);
        let operation = rng.one(&[
            "",
            "either\n  refuse\nor\n  owner = caller\n",
            "arrivals = arrivals + 1\nrefuse if arrivals is 1\n",
            "arrivals = arrivals + 1\nno answer if arrivals is 2\nrefuse if arrivals is 3\n",
            "arrivals = arrivals + 1\nif arrivals is 2\n  wait 2s\n",
        ]);
        let targets = rng.one(&[
            "from majority",
            "from majority",
            "from any",
            "from all",
            "at any server",
        ]);
        let timeout = rng.one(&["", " within 3s", " within 5s", " within 7s"]);
        let call = format!("lock.take {targets}{timeout}");
        let code = match rng.below(4 + usize::from(!timeout.is_empty())) {
            0 | 1 => format!("wait 3s\nask: ok = {call}\nif ok"),
            2 => format!("wait 3s\nask: ok = {call}\nif not ok"),
            3 => format!("wait 3s\nask: {call}\nif call was refused"),
            _ => format!("wait 3s\nask: {call}\nif call timed out"),
        };
        let faults = rng.one(&[
            "",
            "",
            "adversary.A.pauses = { count = 1, length = '1s' }",
            "network.loss = 1",
            "network.lost-answers = 1",
            "network.duplicates = 1",
        ]);
        // Bisection finds the time at which the verdict changes, and the grid confirms both sides.
        let rival = [early, late][rng.below(2)];
        let is_violated = |time: u32, confirms: bool| {
            let rival = rival(&format!("{time}s"));
            let text = program(&format!("{operation}{TAKE}"), &code, &rival, faults);
            let (findings, _) = check(&text, "belief-overlap", &[]);
            if confirms {
                let is_complete = agrees_with_grid(&model(&text)?.program, &findings, 100_000);
                assert_eq!(is_complete, Ok(true), "{text}");
            }
            Ok::<_, String>(
                findings
                    .violations
                    .contains_key(&Property::BeliefOverlap.into()),
            )
        };
        let (mut low, mut high, at_first) = (1, 20, is_violated(1, false)?);
        while high - low > 1 {
            let middle = u32::midpoint(low, high);
            if is_violated(middle, false)? == at_first {
                low = middle;
            } else {
                high = middle;
            }
        }
        Ok(is_violated(low, true)? != is_violated(high, true)?)
    });
    let edges = violated.iter().filter(|it| **it).count();
    assert!(2 * edges >= violated.len(), "{edges} of {}", violated.len());
}
