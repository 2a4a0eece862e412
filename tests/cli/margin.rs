//! `fencepost margin`, and sweeps over durations.

use serde_json::{Value, json};

use crate::process::{fencepost, field, stderr, stdout};

/// B holds the lock from `ttl` after A's grant, and A holds it for up to `work` and one step. So beliefs overlap
/// exactly if `work + step + pause >= ttl`.
pub(super) const MODEL: &str = r#"
name = "lease"
time.step = "10ms"
parameter = { ttl = "3s", work = "1s" }
service.lock = { use = "library/lock", ttl = "ttl" }

[client.worker]
copies = 2
code = '''
wait any
want
if lock.acquire is not none
  hold
  wait work
drop
'''
"#;

/// Runs a command line in which `MODEL` stands for the model above.
fn run(line: &str) -> (i32, String) {
    run_on(MODEL, line)
}

pub(super) fn run_on(model: &str, line: &str) -> (i32, String) {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("lease.toml");
    std::fs::write(&path, model).unwrap();
    let words = line.split(' ').map(|it| {
        if it == "MODEL" {
            path.to_str().unwrap()
        } else {
            it
        }
    });
    let output = fencepost(&words.chain(["--threads", "1"]).collect::<Vec<_>>());
    (
        output.status.code().unwrap(),
        stdout(&output) + &stderr(&output),
    )
}

fn margin(arguments: &str) -> Value {
    let (code, text) = run(&format!("margin {arguments} --format json"));
    let report: Value = serde_json::from_str(&text).unwrap_or_else(|_| panic!("{text}"));
    assert_eq!(report["exit_code"], code);
    report
}

#[test]
fn a_parameter_is_not_assumed_to_be_monotone() {
    let report = margin("MODEL ttl --property belief-overlap");
    assert_eq!(report["monotone"], false);
    assert_eq!(
        report["intervals"][1],
        json!({ "verdict": "safe", "from": 1_011_000_000, "to": 12_000_000_000_i64 })
    );
    assert_eq!(report["edge"]["value"], 1_010_000_000);
    assert!(report["edge"]["check"]["runs"][0]["properties"][0]["counterexample"].is_object());
}

#[test]
#[ignore = "slow"]
fn the_search_can_start_at_a_violation() {
    let report = margin("MODEL work --property belief-overlap --set work=5s");
    assert_eq!(report["edge"]["value"], 2_990_000_000_i64);
    assert_eq!(
        report["edge"]["check"]["runs"][0]["set"],
        json!(["work=2.99s"])
    );
}

#[test]
#[ignore = "slow"]
fn pauses_and_delays_are_monotone() {
    for (arguments, configured) in [
        ("pause", "0 s"),
        ("network.delay --set network.delay=[0,'50ms']", "50 ms"),
    ] {
        let (code, text) = run(&format!(
            "margin MODEL {arguments} --property belief-overlap --resolution 100ms --verbose"
        ));
        assert_eq!(code, 0, "{text}");
        assert!(
            text.contains(&format!(
                "safe up to 1.9 s; violated from 2 s; configured {configured}"
            )),
            "{text}"
        );
        assert!(
            text.contains("A larger value only adds executions")
                && text.contains("The check at 2 s")
        );
    }
}

#[test]
#[ignore = "slow"]
fn a_margin_in_ticks_agrees_with_a_sweep() {
    let model = "pause-against-lease --property stale-overwrite";
    let edge = &margin(&format!("{model} pause"))["edge"]["value"];
    let (_, sweep) = run(&format!("sweep {model} pause=1..20"));
    assert!(
        sweep.contains(&format!("pause >= {edge}.")),
        "{edge}: {sweep}"
    );
}

#[test]
fn a_stopped_search_is_not_safe() {
    let report = margin("pause-against-lease pause --max-states 2");
    assert_eq!(report["exit_code"], 3);
    assert_eq!(report["points"].as_array().unwrap().len(), 1);
    assert_eq!(report["points"][0]["verdict"], "unknown");
}

#[test]
#[ignore = "slow"]
fn axes_of_durations_share_a_unit() {
    let sweep = "sweep MODEL work=500ms..3s..500ms ttl=1s..3s --property belief-overlap";
    let (code, text) = run(&format!("{sweep} --formula work+10>=ttl"));
    assert_eq!(code, 0, "{text}");
    assert!(
        text.contains("work >= ttl,") && text.contains("`ttl`, in ms"),
        "{text}"
    );
    assert!(
        run(&format!("{sweep} --csv -"))
            .1
            .contains("\n1.5s,2s,clean,")
    );
}

#[test]
#[ignore = "slow"]
fn invalid_arguments_name_the_cause() {
    for (line, cause) in [
        ("margin MODEL tll", "did you mean `ttl`"),
        ("margin MODEL ttl --resolution 5", "needs a unit"),
        ("margin MODEL ttl --resolution 0s", "invalid --resolution"),
        ("margin MODEL ttl --from 2s --to 1s", "invalid --to"),
        (
            "margin MODEL ttl --property lost-update",
            "cannot be checked",
        ),
        ("margin MODEL network.nope.delay", "unknown key `nope`"),
        ("margin study-guide ttl --to 5s", "without a unit"),
        ("sweep MODEL ttl=1..3", "has no unit"),
        ("sweep MODEL ttl=1s..3", "needs a unit"),
        ("sweep MODEL ttl=1s..3s..0s", "must be positive"),
        ("sweep MODEL ttl=1ms..1h", "too precise"),
        ("sweep ttl=1s..3s", "requires `time.step`"),
    ] {
        let (code, text) = run(line);
        assert!(code == 2 && text.contains(cause), "{line}: {text}");
    }
}

#[test]
fn a_rule_that_overrides_the_key_is_named() {
    let (_, text) =
        run("margin MODEL network.delay --set network.lock.delay=1ms --to 4ms --format json");
    assert!(
        text.contains("`network.lock.delay` takes precedence"),
        "{text}"
    );
}

#[test]
fn the_pauses_of_one_kind_of_client_can_be_varied_while_they_are_off() {
    let (code, text) = run("margin MODEL adversary.worker.pauses.length --resolution 1s");
    assert_eq!(code, 0, "{text}");
    assert!(text.contains("safe up to 1 s; violated from 2 s"), "{text}");
}

#[test]
fn the_summary_claims_nothing_between_checked_values() {
    let model = "tests/cli/models/margin-spans-a-violation.toml --property belief-overlap";
    assert_eq!(run(&format!("check {model} --set poll=6s")).0, 1);
    let report = margin(&format!("{model} poll --from 1s --to 9s"));
    let others = report["points"].as_array().unwrap().len() - 2;
    assert_eq!(
        report["summary"],
        format!("safe at 1 s, 9 s and {others} checked values between; configured 2 s")
    );
}

#[test]
fn an_empty_check_is_not_safe() {
    let model = "tests/cli/models/margin-of-an-empty-check.toml --property lost-update";
    assert_eq!(run(&format!("check {model}")).0, 3);
    for (key, summary) in [
        ("pause", "vacuous up to 40 s;"),
        (
            "pause --from 1s",
            "vacuous as configured; vacuous up to 40 s;",
        ),
        ("client.w.copies --from 1 --to 2", "vacuous from 1 to 2;"),
    ] {
        let report = margin(&format!("{model} {key}"));
        let found = report["summary"].as_str().unwrap();
        assert!(found.starts_with(summary), "{found}");
        assert_eq!(report["exit_code"], 3);
        assert_eq!(report["points"][0]["verdict"], "vacuous");
        assert_eq!(report["as_configured"]["verdict"], "vacuous");
    }
}

fn inequality(arguments: &str) -> Value {
    margin(arguments)["reason"]["inequality"]["text"].clone()
}

pub(super) fn suggestions(report: &Value) -> Value {
    let all = report["tolerate"]["suggestions"].as_array().unwrap();
    all.iter().map(|it| it["set"].clone()).collect()
}

#[test]
#[ignore = "slow"]
fn the_inequality_names_the_durations_of_the_counterexample() {
    for (arguments, expected) in [
        ("pause", "pause + work + 2 steps >= ttl"),
        ("ttl", "work + 1 step >= ttl"),
        // This counterexample needs `work >= ttl`, but another one remains beyond that.
        ("pause --set work=5s", "work + 1 step >= ttl"),
        // Equal values stay apart.
        ("pause --set work=10ms", "pause + work + 2 steps >= ttl"),
        (
            "ttl --set clock.drift=1%",
            "work / 0.99 + 1 step >= ttl / 1.01",
        ),
    ] {
        assert_eq!(
            inequality(&format!("MODEL {arguments} --property belief-overlap")),
            expected
        );
    }
    assert_eq!(
        inequality("shedlock pause --variant defaults-node-time --property lost-update"),
        "pause + task + clock.offset + 3 steps >= at-most"
    );
}

#[test]
#[ignore = "slow"]
fn the_reason_covers_constants_rounding_and_plain_order() {
    for (wait, expected) in [
        ("wait work + 4s", "4 s + work + 1 step >= ttl"),
        (
            "wait round-down(work, 1s)",
            "1 s + 2 * 10 ms >= 3 s, with work rounded down",
        ),
        (
            "wait work\nelse\n  hold\n  wait work",
            "The durations do not matter",
        ),
    ] {
        let line = "margin MODEL pause --property belief-overlap --set work=1.9s";
        let (_, text) = run_on(&MODEL.replace("wait work", wait), line);
        assert!(text.contains(expected), "{text}");
    }
    let (code, text) = run_on(
        &MODEL.replace("wait work", "wait round-down(work, 0)"),
        "check MODEL",
    );
    assert!(
        code == 2 && text.contains("the unit of `round-down` must be greater than 0"),
        "{text}"
    );
}

#[test]
#[ignore = "slow"]
fn suggestions_are_round_and_proved() {
    let shedlock = "shedlock pause --variant defaults --property lost-update --tolerate";
    let report = margin(&format!("{shedlock} 570s"));
    assert_eq!(suggestions(&report), json!(["at-most=640s", "task=29s"]));
    let run = &report["tolerate"]["suggestions"][0]["check"]["runs"][0];
    let mut properties = run["properties"].as_array().unwrap().iter();
    assert!(
        properties.any(|it| it["name"] == "stuck-lock" && it["verdict"] == "proved within bounds")
    );
    // No task is short enough.
    assert_eq!(
        suggestions(&margin(&format!("{shedlock} 20m"))),
        json!(["at-most=1300s"])
    );
    let report = margin(&format!("{shedlock} 8s"));
    assert_eq!(report["tolerate"]["verdict"], "safe");
    assert_eq!(suggestions(&report), json!([]));
}

/// The inequality is about a long task, but a duplicate unlock frees the lock whatever its length.
#[test]
#[ignore = "slow"]
fn a_setting_that_another_schedule_breaks_is_not_suggested() {
    let report = margin(
        "shedlock pause --variant defaults --set task=11m --tolerate 1s \
         --set network.delay=[0,'1ms'] --set network.table.duplicates=1",
    );
    assert_eq!(suggestions(&report), json!([]));
    assert_eq!(report["tolerate"]["rejected"][0]["verdict"], "violated");
}

#[test]
#[ignore = "slow"]
fn a_configuration_that_fails_without_a_pause_gets_remedies() {
    let report = margin(
        "kubernetes-lease pause --variant defaults --tolerate 8s \
         --set lease-duration=35s --set renew-deadline=30s --set retry-period=5s",
    );
    assert_eq!(
        suggestions(&report),
        json!(["lease-duration=44s", "renew-deadline=21s"])
    );
    assert_eq!(
        report["tolerate"]["any_pause"]["variant"],
        "pauses-resource-version"
    );
}

#[test]
#[ignore = "slow"]
fn a_duration_for_a_model_in_ticks_suggests_the_timed_variant() {
    for line in [
        "check shedlock --set at-most=14m",
        "margin shedlock pause --to 8s",
        "margin shedlock pause --tolerate 8s",
    ] {
        let (code, text) = run(line);
        assert!(code == 2 && text.contains("`--variant defaults`"), "{text}");
    }
}

#[test]
fn a_duration_has_a_term_for_each_clock_that_measures_it() {
    let model = MODEL.replace("wait work", "wait work + ttl / 2");
    let (_, text) = run_on(
        &model,
        "margin MODEL pause --property belief-overlap --set clock.drift=1% --format json",
    );
    assert!(
        text.contains("pause + ttl / 1.98 + work / 0.99 + 2 steps >= ttl / 1.01")
            && text.contains("pause + work + allowance >= ttl / 2"),
        "{text}"
    );
}

#[test]
fn no_setting_is_tried_if_the_inequality_has_no_parameter() {
    let model = MODEL
        .replace(r#"parameter = { ttl = "3s", work = "1s" }"#, "")
        .replace("if lock.acquire is not none", "lock.acquire\nif yes")
        .replace(r#"ttl = "ttl""#, r#"ttl = "3s""#)
        .replace("wait work", "wait any");
    let (_, text) = run_on(
        &model,
        "margin MODEL pause --property belief-overlap --tolerate 8s",
    );
    assert!(
        crate::process::words(&text)
            .join(" ")
            .contains("No setting was tried for a pause of 8 s"),
        "{text}"
    );
}

#[test]
fn the_summary_names_a_model_error() {
    let (code, text) =
        run("margin tests/cli/models/any-stopped-time.toml client.worker.copies --from 2 --to 3");
    assert_eq!(code, 2, "{text}");
    assert!(
        text.contains("stopped by a model error; safe at 2"),
        "{text}"
    );
}

#[test]
#[ignore = "slow"]
fn a_limit_that_stops_only_the_explanation_is_reported() {
    let line = r#"margin MODEL ttl --set adversary.pauses={count=1,length="5s"} --to 4s"#;
    let within = |states: usize| run(&format!("{line} --max-states {states}"));
    let (code, text) = within(5);
    assert_eq!(code, 3);
    assert!(text.contains("\nNext "), "{text}");
    // The least limit that completes the bisection leaves too little for the explanation.
    let mut results = (100..1000).step_by(10).map(within);
    let (_, text) = results.find(|(code, _)| *code == 0).unwrap();
    let note = "stopped the search for its explanation";
    assert!(field(&text, "Scope").unwrap().contains(note), "{text}");
    assert!(!field(&run(line).1, "Scope").unwrap().contains(note));
}
