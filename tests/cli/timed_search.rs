//! The order of a timed check, its counterexamples with repetitions, and the margins of large timed models.

use serde_json::Value;

use crate::process::{check_text, fencepost, stderr, stdout};

const POLLING: &str =
    "check tests/soundness/polling-for-a-long-lease.toml --property belief-overlap";

fn run(line: &str) -> (Option<i32>, String) {
    let output = fencepost(&line.split_whitespace().collect::<Vec<_>>());
    (output.status.code(), stdout(&output) + &stderr(&output))
}

fn json(line: &str) -> Value {
    let output = fencepost(&Vec::from_iter(
        line.split_whitespace().chain(["--format", "json"]),
    ));
    serde_json::from_str(&stdout(&output)).unwrap()
}

fn verdict<'a>(report: &'a Value, property: &str) -> &'a Value {
    let mut all = report["runs"][0]["properties"].as_array().unwrap().iter();
    &all.find(|it| it["name"] == property).unwrap()["verdict"]
}

#[test]
fn a_limit_in_the_search_for_progress_keeps_the_proofs_of_safety() {
    // At any pace, only the search for safety has client symmetry, so it is the smaller one.
    let check =
        "check tests/timed/single.toml --set client.worker.pace=any --property grant-overlap";
    let zones = json(check)["runs"][0]["states"].as_u64().unwrap();
    let report = json(&format!(
        "{check} --property stuck-lock --max-states {}",
        zones + 1
    ));
    assert_eq!(verdict(&report, "grant-overlap"), "proved");
    assert_eq!(verdict(&report, "stuck-lock"), "unknown");
}

#[test]
#[ignore = "slow"]
fn the_cause_of_a_timed_split_vote_names_it() {
    let (code, text) = run("check redlock --variant defaults --clients 3");
    assert_eq!(code, Some(1), "{text}");
    assert!(
        text.contains("attempts of A, B and C keep splitting"),
        "{text}"
    );
}

pub(super) fn remove_times(report: &mut Value) {
    match report {
        Value::Object(fields) => {
            fields.remove("seconds");
            fields.values_mut().for_each(remove_times);
        }
        Value::Array(items) => items.iter_mut().for_each(remove_times),
        _ => {}
    }
}

#[test]
#[ignore = "slow"]
fn timed_results_are_the_same_on_one_and_two_threads() {
    let model = "tests/timed/single.toml --property belief-overlap --property stuck-lock";
    for line in [
        format!("check {model}"),
        format!("check {model} --max-states 20"),
        format!("margin {model} pause"),
    ] {
        let [one, two] = [1, 2].map(|threads| {
            let mut report = json(&format!("{line} --threads {threads}"));
            remove_times(&mut report);
            report
        });
        assert_eq!(one, two, "{line}");
    }
}

#[test]
fn a_counterexample_does_not_grow_with_the_lease() {
    let lines = |ttl: &str, rounds: &str| {
        let (code, text) = run(&format!("{POLLING} --set ttl={ttl}"));
        assert_eq!(code, Some(1), "{text}");
        assert!(text.contains(&format!("×{rounds}")), "{text}");
        let trace = run(&format!("{POLLING} --set ttl={ttl} --trace-format json")).1;
        trace.lines().count()
    };
    // One round takes 10 ms, and the first and the last have rows of their own.
    assert_eq!(lines("10m", "5999"), lines("12h", "431999"));
}

#[test]
fn a_saved_repetition_runs_only_after_its_round() {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("saved.toml");
    let name = path.to_str().unwrap();
    assert_eq!(run(&format!("{POLLING} --trace-out {name}")).0, Some(1));
    let (code, text) = run(&format!("run {name}"));
    assert!(code == Some(1) && text.contains("belief-overlap"), "{text}");

    // No whole number of rounds ends at this time.
    let saved = std::fs::read_to_string(&path).unwrap();
    let entry = saved
        .lines()
        .find(|it| it.contains("the last round has repeated"))
        .unwrap();
    let early = r#"  "1h1ms the last round has repeated","#;
    std::fs::write(&path, saved.replace(entry, early)).unwrap();
    let (code, text) = run(&format!("run {name}"));
    assert!(
        code == Some(2) && text.contains("do not form a round that can repeat"),
        "{text}"
    );
}

#[test]
fn timers_of_one_clock_drift_together_up_to_the_threshold() {
    // The step after the wait takes up to 10.1 ms of a fast clock.
    let check = "check tests/soundness/drift-on-one-clock.toml --property assertions --set client.worker.copies=2";
    assert_eq!(run(&format!("{check} --set work=9989ms")).0, Some(0));
    assert_eq!(run(&format!("{check} --set work=9990ms")).0, Some(1));
}

#[test]
#[ignore = "slow"]
fn a_margin_follows_its_counterexample_to_the_edge() {
    let report = json("margin redis-single pause --variant defaults --property lost-update");
    let points = report["points"].as_array().unwrap();
    let [before, after] = points
        .array_windows()
        .find(|[one, next]| one["verdict"] != next["verdict"])
        .unwrap();
    let value = |point: &Value| point["value"].as_i64().unwrap();
    assert_eq!(value(after) - value(before), 1_000_000);
    // Halving alone takes 13 checks after the 4 that enclose the edge.
    assert!(points.len() <= 12, "{points:?}");
}

/// The server's lease of 30 s ends after 29.703 s at a rate of 1.01, and the holder needs up to 5.42 s besides its pause.
#[test]
#[ignore = "slow"]
fn the_margin_of_a_pause_goes_straight_to_its_edge() {
    let report = json(
        "margin redis-single pause --variant defaults --property grant-overlap --set clock.drift=1% \
         --set adversary.pauses={count=1,length=\"8s\"}",
    );
    let points = report["points"].as_array().unwrap().iter();
    let safe = points.filter(|it| it["verdict"] == "safe");
    let safe = Vec::from_iter(safe.map(|it| it["value"].as_u64().unwrap()));
    assert_eq!(safe, [8_000_000_000, 24_282_000_000]);
}

#[test]
fn a_wait_lasts_exactly_its_length_on_a_drifting_clock() {
    let model = include_str!("../timed/wait-on-a-drifting-clock.toml");
    for (wait, code) in [("wait 5s", 0), ("wait 4.999999999s", 1)] {
        let output = check_text(
            &model.replace("wait 5s", wait),
            &["--property", "assertions"],
        );
        assert_eq!(output.status.code(), Some(code), "{}", stdout(&output));
    }
}

#[test]
#[ignore = "slow"]
fn short_pauses_add_up_unless_their_gap_outlasts_a_step() {
    let check = "check tests/timed/many-short-pauses.toml --property belief-overlap";
    assert_eq!(run(check).0, Some(1));
    assert_eq!(
        run(&format!("{check} --set adversary.pauses.gap=11ms")).0,
        Some(0)
    );
}
