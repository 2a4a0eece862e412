//! What `fencepost margin` says about the cause of a violation, and the settings that it suggests.

use serde_json::{Value, json};

use super::margin::{MODEL, run_on, suggestions};

const LATE_NOTICE: &str = include_str!("models/incidental-inequality.toml");

const OVERLAP: &str = "MODEL pause --property belief-overlap";

fn report(model: &str, arguments: &str) -> Value {
    let (code, text) = run_on(model, &format!("margin {arguments} --format json"));
    assert_eq!(code, 0, "{text}");
    serde_json::from_str(&text).unwrap()
}

fn assert_says(model: &str, arguments: &str, expected: &str) {
    let (_, text) = run_on(model, &format!("margin {arguments}"));
    let unwrapped = Vec::from_iter(text.split_whitespace()).join(" ");
    assert!(unwrapped.contains(expected), "{text}");
}

fn proved_alternative(remedies: &Value) -> &Value {
    let mut all = remedies["alternatives"].as_array().unwrap().iter();
    all.find(|it| it["verdict"] == "safe")
        .unwrap_or_else(|| panic!("{remedies}"))
}

fn with_limits(rules: [&str; 2]) -> String {
    MODEL.to_owned()
        + &rules
            .map(|it| format!("[[limit]]\nrule = '{it}'\n"))
            .concat()
}

/// The heartbeat also bounds the counterexample's schedule, but no heartbeat prevents the overlap.
#[test]
#[ignore = "slow"]
fn a_failure_without_a_pause_has_a_fault_an_inequality_and_a_remedy() {
    let found = report(LATE_NOTICE, "MODEL pause --set network.lock.acquire.loss=1");
    assert_eq!(found["cause"]["faults"], json!(["network.lock.renew.loss"]));
    assert_eq!(
        found["reason"]["inequality"]["text"],
        "notice + 1 step >= block"
    );
    assert_eq!(
        found["cause"]["remedies"]["suggestions"][0]["set"],
        "block=3s"
    );
    assert_says(
        LATE_NOTICE,
        "MODEL pause --tolerate 1s",
        "notice + 1 step >= block",
    );
}

#[test]
#[ignore = "slow"]
fn an_inequality_is_left_out_if_the_violation_remains_beyond_it() {
    // The holder ignores the notice.
    let model = LATE_NOTICE.replace(
        "  drop\n  stop main\n",
        "  start other\n\nthread other, stopped, background\n  wait beat\n",
    );
    let found = report(&model, OVERLAP);
    assert_eq!(found["points"][0]["verdict"], "violated");
    assert_eq!(found["reason"], Value::Null);
}

#[test]
#[ignore = "slow"]
fn every_kind_of_unneeded_fault_is_turned_off() {
    for fault in [
        "network.partition={times=1,length='1s'}",
        "clock.jump={ahead='1ms',times=1}",
        "clock.rate=['1','5/4']",
        "clock.offset=1ms",
        "adversary.lock.crash=1",
        "network.delay=[0,'1ms'] --set network.reorder=true --set network.duplicates=1 --set network.under-way=2",
    ] {
        let found = report(MODEL, &format!("{OVERLAP} --set work=5s --set {fault}"));
        assert_eq!(found["cause"]["faults"], json!([]), "{fault}");
    }
}

/// The lock can lose its holder. That loses no update, because each client changes the value in one step.
const EVICTING: &str = r#"
name = "evicting"
time.step = "10ms"
accept = ["stale-overwrite"]
adversary.lock.evict = 1

[service.lock]
code = '''
state
  owner: grant
operation acquire
  refuse unless owner is nobody
  owner = caller for 3s
fault evict
  owner = nobody
'''

[service.store]
code = '''
state
  value: data
operation increment
  read value
  write value
'''

[client.worker]
copies = 2
code = '''
wait any
want
if lock.acquire
  hold
  work: store.increment
  wait 1s
drop
'''
"#;

#[test]
fn a_declared_fault_can_have_the_name_of_a_built_in_key() {
    for name in ["evict", "jump", "loss"] {
        let cause = format!("through the fault adversary.lock.{name}.");
        assert_says(&EVICTING.replace("evict", name), OVERLAP, &cause);
    }
}

/// Only a wrong clock excuses an overlap of grants enough for the data to get a margin of its own.
#[test]
fn a_clock_fault_that_is_off_or_has_no_effect_does_not_count() {
    for (setting, counts) in [
        ("drift=1%", true),
        ("drift=0", false),
        ("drift=0%", false),
        ("rate=['1']", false),
        ("offset=1s", false),
    ] {
        let found = report(EVICTING, &format!("MODEL pause --set clock.{setting}"));
        assert_eq!(!found["data"].is_null(), counts, "{setting}");
    }
}

#[test]
fn a_duration_of_zero_can_be_the_remedy() {
    let found = report(
        LATE_NOTICE.replace("for block", "for block + 1ms").as_str(),
        "MODEL pause --set block=0",
    );
    let remedy = &found["cause"]["remedies"]["suggestions"][0];
    assert_eq!(remedy["key"], "block");
}

#[test]
fn a_flag_or_a_variant_can_be_the_remedy() {
    let model = MODEL
        .replace("  wait work", "  if slow\n    wait any\n  wait work")
        .replace("{ ttl", "{ slow = true, ttl");
    assert_says(
        &model,
        OVERLAP,
        "To prevent that, use slow=false (proved safe)",
    );
    let model = MODEL.replace("wait work", "wait any\n  wait work")
        + "[[variant]]\nname = 'no-expiry'\nset = { 'lock.expiry' = 'never' }";
    assert_says(
        &model,
        OVERLAP,
        "To prevent that, use --variant no-expiry (proved safe)",
    );
}

/// A pause of 2.5 s needs `work + 2.52 s < ttl`.
#[test]
#[ignore = "slow"]
fn suggestions_stay_within_the_limits() {
    let tolerate = |pause| format!("{OVERLAP} --set require=['belief-overlap'] --tolerate {pause}");
    let model = with_limits(["ttl <= 4s", "work >= 500ms"]);
    let found = report(&model, &tolerate("2.5s"));
    assert_eq!(suggestions(&found), json!(["ttl=4s"]));
    assert_eq!(found["tolerate"]["beyond_limits"][0]["set"], "work=470ms");

    let found = report(&model, &tolerate("3.2s"));
    assert_eq!(suggestions(&found), json!([]));
    assert_eq!(
        proved_alternative(&found["tolerate"])["set"],
        json!(["ttl=4s", "work=770ms"])
    );

    assert_says(
        &model,
        &tolerate("3.5s"),
        "No setting within the system's limits was found",
    );
}

/// A pause of 3.2 s needs `work + 3.22 s < ttl`, so a longer lease needs longer work too.
#[test]
#[ignore = "slow"]
fn a_pair_can_move_both_sides_of_a_limit() {
    let model = with_limits(["ttl <= 3 * work", "work >= 1s"]);
    let found = report(
        &model,
        &format!("{OVERLAP} --set require=['belief-overlap'] --tolerate 3.2s"),
    );
    assert_eq!(
        proved_alternative(&found["tolerate"])["set"],
        json!(["work=2s", "ttl=6s"])
    );
}

/// The drift takes 10.1 ms of the work and 29.7 ms of the lease, and two steps take 20 ms.
#[test]
fn drift_and_steps_make_one_allowance() {
    assert_says(
        MODEL,
        &format!("{OVERLAP} --set clock.drift=1%"),
        "pause + work + allowance >= ttl With the current values, that is 1.941 s + 1 s + 60 ms >= 3 s. \
         The allowance covers clock drift and 2 steps.",
    );
}

/// The watchdog fires after 25 s / 0.99, and the key expires after 30 s / 1.01. Two steps lie between.
#[test]
#[ignore = "slow"]
fn the_data_has_its_own_margin_beside_a_fast_clock() {
    let found = report(
        "",
        "patroni pause --variant defaults-watchdog --set clock.drift=1%",
    );
    assert_eq!(found["cause"]["property"], "grant-overlap");
    assert_eq!(found["data"]["edge"]["value"], 4_431_000_000_i64);
}

#[test]
#[ignore = "slow"]
fn watchdogs_and_lease_times_follow_their_sources() {
    let patroni = "patroni pause --variant defaults-watchdog --set safety-margin";
    for (arguments, milliseconds) in [
        (format!("{patroni}=-1"), 14_980_i64),
        // This watchdog would fire during the sleep, so Patroni does not use it.
        (
            format!("{patroni}=15s --set loop-wait=20s --set retry-timeout=5s"),
            0,
        ),
        (
            "redisson pause --variant defaults --set watchdog=false --set work=5s".into(),
            24_970,
        ),
    ] {
        let found = report("", &format!("{arguments} --property lost-update"));
        assert_eq!(
            found["edge"]["value"],
            milliseconds * 1_000_000,
            "{arguments}"
        );
    }
}

#[test]
#[ignore = "slow"]
fn a_remedy_that_is_no_real_setting_says_so() {
    let arguments = format!("{OVERLAP} --set work=5s");
    let found = report(MODEL, &arguments);
    let remedy = &found["cause"]["remedies"]["suggestions"][0];
    assert_eq!(remedy["not_configurable"], json!([]));

    let key = remedy["key"].as_str().unwrap();
    let (before, rest) = MODEL.split_once(&format!("{key} = ")).unwrap();
    let (value, after) = rest.split_at(rest.find([',', '}']).unwrap());
    let model = format!("{before}{key} = {{ value = {value}, configurable = false }}{after}");
    assert_says(
        &model,
        &arguments,
        &format!(
            "needs a change to the code, because the real system does not have the setting `{key}`"
        ),
    );
    // The search goes on to the other duration.
    assert_says(&model, &arguments, "To prevent that, use ");
}

#[test]
fn a_variant_supplies_a_flag_that_is_no_real_setting() {
    assert_says(
        include_str!("models/flag-without-a-setting.toml"),
        "MODEL pause --tolerate 30s --resolution 2s",
        "forever=true (proved safe) needs a change to the code",
    );
}
