//! The `defaults` variants under small faults, and the inequalities and options on the systems' pages.

use proptest::strategy::{Strategy, ValueTree};
use proptest::test_runner::TestRunner;
use serde_json::{Value, json};

use super::catalogue_claims::{file, holds, rows, settings, text};
use crate::process::{fencepost, stdout};

const PAUSE: &str = "adversary.pauses.length";

/// The faults that lose an update. Each has its reason in `docs/results/real-systems.md`.
const HARMFUL: [(&str, &str); 12] = [
    ("consul", "partition restart crash"),
    ("dynamodb-lock-client", "partition crash loss lost-answer"),
    ("etcd-election", "crash"),
    ("etcd-mutex", "crash"),
    ("hazelcast-fenced-lock", "crash"),
    (
        "redis-raft",
        "partition restart crash loss lost-answer duplicate",
    ),
    ("redis-failover", "partition"),
    ("redis-single", "restart crash"),
    ("redisson", "restart crash"),
    ("redlock", "restart crash"),
    ("shedlock", "duplicate"),
    ("zookeeper", "delay duplicate reorder"),
];

/// Defines a module of tests for each model.
macro_rules! timed_models {
    ($($model:ident),+) => {
        const TIMED_MODELS: &[&str] = &[$(stringify!($model)),+];

        $(mod $model {
            #[test]
            #[ignore = "slow"]
            fn a_small_fault_loses_an_update_only_for_a_known_reason() {
                super::check_small_faults(&super::row(stringify!($model)));
            }

            #[test]
            #[ignore = "slow"]
            fn an_update_is_lost_wherever_the_inequality_of_its_page_says_so() {
                super::check_inequality(&super::row(stringify!($model)));
            }
        })+
    };
}

timed_models! {
    redis_single, redlock, redis_failover, redis_raft, zookeeper,
    etcd_mutex, etcd_election, consul, kubernetes_lease, chubby,
    dynamodb_lock_client, hazelcast_fenced_lock, shedlock, redisson, patroni
}

fn module_name(row: &Value) -> String {
    text(row, "model").replace('-', "_")
}

fn row(module: &str) -> Value {
    let row = rows().into_iter().find(|it| module_name(it) == module);
    row.expect(module)
}

#[test]
fn every_timed_model_has_its_tests() {
    let timed = rows().into_iter().filter(|it| it["untimed"].is_null());
    assert_eq!(
        Vec::from_iter(timed.map(|it| module_name(&it))),
        TIMED_MODELS
    );
}

/// Whether no update is lost in the configuration of a system's inequality, with further settings.
fn is_safe(row: &Value, more: &[String]) -> bool {
    let claim = json!({ "variant": "defaults", "set": row["inequality"]["set"] });
    holds(row, &claim, more.iter().map(String::as_str))
}

fn one_pause(length: &str) -> String {
    format!("adversary.pauses={{count=1,length='{length}'}}")
}

fn smallest_faults(model: &str) -> [(&'static str, Vec<String>); 12] {
    let file = fencepost_catalogue::get(model).unwrap();
    let program = file.program(Some("defaults"), &[]).unwrap();
    let each = |key| {
        Vec::from_iter(
            program
                .services
                .iter()
                .map(|it| format!("network.{}.{key}=1", it.name)),
        )
    };
    let one = |setting: &str| vec![setting.to_owned()];
    // The splits of Redlock's six machines are too many.
    let sides = if model == "redlock" {
        ",between=['worker','store']"
    } else {
        ""
    };
    let delay = "network.delay=[0,'1ms']";
    let delayed = |setting: &str| vec![delay.to_owned(), setting.to_owned()];
    let mut reordered = delayed("network.reorder=true");
    // Its messages pile up if later ones overtake them, so only a stated bound gives a proof.
    reordered.extend((model == "redis-single").then(|| "network.under-way=3".to_owned()));
    [
        ("pause", vec![one_pause("1ms")]),
        (
            "partition",
            vec![format!("network.partition={{times=1,length='1ms'{sides}}}")],
        ),
        ("restart", one("adversary.restart=1")),
        ("crash", one("adversary.crash=1")),
        ("loss", each("loss")),
        ("lost-answer", each("lost-answers")),
        ("delay", one(delay)),
        ("duplicate", delayed(&each("duplicates")[0])),
        ("reorder", reordered),
        ("drift", one("clock.drift=100ppm")),
        ("offset", one("clock.offset=1ms")),
        ("jump", one("clock.jump={ahead='1ms',back='1ms',times=1}")),
    ]
}

fn check_small_faults(row: &Value) {
    let model = text(row, "model");
    for (fault, more) in smallest_faults(model) {
        let lists = |it: &(&str, &str)| it.0 == model && it.1.split(' ').any(|it| it == fault);
        let is_harmful = HARMFUL.iter().any(lists);
        assert_eq!(is_safe(row, &more), !is_harmful, "{model}: {fault}");
    }
}

/// Changes each duration of an inequality by up to 20%, and adds the shortest pause that satisfies it, unless none is
/// needed.
fn random_settings(inequality: &Value, runner: &mut TestRunner) -> Option<Vec<String>> {
    let (mut all, mut sum) = (Vec::new(), 0);
    for term in inequality["terms"].as_array().unwrap() {
        let number = |pointer| term.pointer(pointer).unwrap().as_i64().unwrap();
        if term["key"] == PAUSE {
            assert_eq!(term["coefficient"], json!([1, 1]));
            continue;
        }
        let mut value = number("/value");
        if let Some(key) = term["key"].as_str() {
            // Multiples of 3 ns keep thirds exact.
            value = value / 3000 * 3 * (800..=1200_i64).new_tree(runner).unwrap().current();
            all.push(if key.ends_with(".delay") {
                format!("{key}=['1ms','{value}ns']")
            } else {
                format!("{key}={value}ns")
            });
        }
        value -= value % number("/multiple_of");
        sum += value * number("/coefficient/0") / number("/coefficient/1");
    }
    let pause = i64::from(inequality["strict"] == true) - sum;
    all.push(one_pause(&format!("{pause}ns")));
    (pause > 0).then_some(all)
}

fn check_inequality(row: &Value) {
    let mut runner = TestRunner::deterministic();
    let (model, expected) = (text(row, "model"), &row["inequality"]);
    let edge = text(expected, "pause");
    let pause = one_pause(edge);
    let mut arguments = vec!["margin", model, "pause", "--from", edge, "--to", edge];
    arguments.extend([
        "--variant=defaults",
        "--property=lost-update",
        "--format=json",
    ]);
    arguments.extend(
        settings(expected)
            .chain([&*pause])
            .flat_map(|it| ["--set", it]),
    );
    let report: Value = serde_json::from_str(&stdout(&fencepost(&arguments))).unwrap();
    let inequality = &report["reason"]["inequality"];
    assert_eq!(inequality["simplified"], expected["text"], "{model}");
    let random = std::iter::repeat_with(|| random_settings(inequality, &mut runner));
    for more in random.flatten().take(20) {
        assert!(!is_safe(row, &more), "{model}: {more:?}");
    }
}

#[test]
#[ignore = "slow"]
fn every_real_option_maps_to_a_key_of_its_model() {
    for row in rows() {
        let file = file(text(&row, "model"));
        for option in row["options"].as_array().unwrap() {
            let key = option[1].as_str().unwrap();
            let is_valid = match fencepost_loader::Override::parse(key) {
                Ok(setting) => file.model(None, &[setting]).is_ok(),
                Err(_) => file.quantity(key).is_some() || file.parameters().contains(&key.into()),
            };
            assert!(is_valid, "{}: {key}", file.name);
        }
    }
}

#[test]
#[ignore = "slow"]
fn late_pings_and_truncated_leases_count() {
    let pause = one_pause("3s");
    for (model, set, is_proved) in [
        // A third of the session must outlast the follower's 10 s.
        (
            "zookeeper",
            ["adversary.zk.lose-leader=1", "session=30s"],
            false,
        ),
        (
            "zookeeper",
            ["adversary.zk.lose-leader=1", "session=31s"],
            true,
        ),
        ("kubernetes-lease", [&pause, "lease-duration=15.9s"], false),
        ("kubernetes-lease", [&pause, "lease-duration=16s"], true),
    ] {
        let claim = json!({ "model": model, "variant": "defaults", "set": set });
        assert_eq!(holds(&claim, &claim, []), is_proved, "{claim}");
    }
}
