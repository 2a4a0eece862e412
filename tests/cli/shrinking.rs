//! Timed counterexamples have only the faults, attempts and drift that they need.

use serde_json::Value;

use super::saved_schedules::round_trip;
use super::stateright::{last_step, path_of};
use crate::process::{run, stdout, words};
use crate::server::{browse, request};

const SECOND: u64 = 1_000_000_000;

const NEEDS_NO_DRIFT: &str = "tests/timed/swallowed-error.toml --property belief-overlap";

const NEEDS_A_FAST_SERVER: &str = "tests/timed/drift.toml --property grant-overlap";

/// The time and the description of each step.
fn steps(arguments: &str) -> Vec<(u64, String)> {
    let output = run(&format!(
        "check {arguments} --trace-format json --trace-out -"
    ));
    let trace: Value = serde_json::from_str(&stdout(&output)).unwrap();
    let step = |it: &Value| Some((it["tick"].as_u64()?, it["event"].as_str()?.to_string()));
    let steps = trace["steps"].as_array().unwrap().iter();
    steps.map(|it| step(it).unwrap()).collect()
}

#[test]
#[ignore = "slow"]
fn a_rival_starts_when_the_lease_ends_and_has_no_fault() {
    let steps = steps("etcd-mutex --variant defaults --property lost-update");
    assert!(steps.len() <= 400, "{}", steps.len());
    let times = |client: &str, text: &str| {
        let own = steps.iter().filter(|it| it.1.starts_with(client));
        Vec::from_iter(own.filter(|it| it.1.contains(text)).map(|it| it.0))
    };
    // A rests for 1 s, and its first lease of 60 s expires.
    let seconds = |client| {
        Vec::from_iter(
            times(client, "grant-lease")
                .iter()
                .map(|time| time / SECOND),
        )
    };
    assert_eq!([seconds("A"), seconds("B")], [[1], [61]]);
    // From about 21.5 s on, a keep-alive is due every 510 ms at the latest.
    assert_eq!(times("A", "no answer").len(), 78);
    assert_eq!(times("B", "no answer").len(), 0);
}

#[test]
fn drift_that_is_not_needed_is_removed() {
    let steps = steps(NEEDS_NO_DRIFT);
    assert_eq!(steps[0].1, "all clocks show true time");
    assert!(steps.iter().all(|it| it.0 % 1_000_000 == 0), "{steps:?}");
}

#[test]
fn only_the_clock_that_causes_the_violation_drifts() {
    assert_eq!(
        steps(NEEDS_A_FAST_SERVER)[0].1,
        "the clock of lock runs at 101/100"
    );
}

#[test]
fn a_clock_drifts_if_its_range_excludes_true_time() {
    let steps = steps(
        "tests/timed/single.toml --set work=30s --set clock.rate=[1.01,1.02] --property belief-overlap",
    );
    assert_eq!(steps[0].1.matches("runs at").count(), 3, "{steps:?}");
}

#[test]
#[ignore = "slow"]
fn a_lasso_has_no_needless_drift() {
    let steps = steps(
        "tests/timed/swallowed-error.toml --set network.partition=1 --property belief-without-end",
    );
    assert_eq!(steps[0].1, "all clocks show true time");
}

#[test]
#[ignore = "slow"]
fn schedules_with_exact_clocks_run_again() {
    for arguments in [NEEDS_NO_DRIFT, NEEDS_A_FAST_SERVER] {
        assert_eq!(round_trip(&words(arguments)), 1);
    }
}

#[test]
fn the_explorer_opens_a_counterexample_with_exact_clocks() {
    let (server, link) = browse(NEEDS_A_FAST_SERVER);
    let route = link.split_once(&server.addr.to_string()).unwrap().1;
    let redirect = request(server.addr, "GET", route);
    let path = path_of(redirect.lines().last().unwrap());
    let action = last_step(server.addr, path, "action");
    assert!(action.contains("B acquires"), "{action}");
}
