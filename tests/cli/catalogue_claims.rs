//! The claims of the table that compares the systems, `models/comparison.json`.

use std::path::Path;
use std::sync::LazyLock;

use fencepost_catalogue as catalogue;
use fencepost_language::program::{Instruction, LossKind};
use fencepost_loader::{ModelFile, VariantKind};
use serde_json::{Value, json};

use crate::process::{fencepost, stderr, stdout};

/// The models and variants whose proof with three clients takes too long for a test.
const SLOW_WITH_THREE: [(&str, &str); 15] = [
    ("dynamodb-lock-client", "defaults"),
    ("etcd-election", "defaults"),
    ("etcd-mutex", "defaults"),
    ("hdfs-qjm", "as-documented"),
    ("kafka-leader", "as-documented"),
    ("kafka-leader", "restarts"),
    ("kafka-producer", "pauses"),
    ("kubernetes-lease", "pauses-fenced"),
    ("redis-failover", "defaults"),
    ("redis-failover", "sql-fence"),
    ("redis-failover", "wait-for-all"),
    ("redis-raft", "defaults"),
    ("redis-raft", "incr-of-requests"),
    ("redis-raft", "sql-fence"),
    ("redlock", "defaults"),
];

/// Likewise, any claim with this setting.
const SLOW_SETTING: &str = "adversary.zk.lose-leader=1";

/// The model file of a system. The tests share these, because loading all of them takes seconds.
pub(crate) fn file(name: &str) -> &'static ModelFile {
    static FILES: LazyLock<Vec<ModelFile>> = LazyLock::new(|| {
        let load = |row: &Value| catalogue::get(text(row, "model")).unwrap();
        rows().iter().map(load).collect()
    });
    FILES.iter().find(|it| it.name == name).expect(name)
}

pub(crate) fn rows() -> Vec<Value> {
    serde_json::from_str(include_str!("../../models/comparison.json")).unwrap()
}

pub(crate) fn text<'a>(value: &'a Value, key: &str) -> &'a str {
    value[key].as_str().unwrap()
}

pub(crate) fn settings(value: &Value) -> impl Iterator<Item = &str> {
    let list = value["set"].as_array().into_iter().flatten();
    list.map(|it| it.as_str().unwrap())
}

fn property(claim: &Value) -> &str {
    claim["property"].as_str().unwrap_or("lost-update")
}

/// The claims of a row, each with whether it says that its property holds.
fn claims(row: &Value) -> impl Iterator<Item = (&Value, bool)> {
    ["breaks", "pauses", "fixes"]
        .into_iter()
        .flat_map(move |column| {
            let claims = row[column].as_array().unwrap().iter();
            claims.map(move |it| (it, column != "breaks" && it["pause"] != "none"))
        })
}

/// The pause or delay that a claim calls tolerable, lengthened by `extra`, as a setting.
fn tolerated(claim: &Value, extra: &str) -> Option<String> {
    match (claim["pause"].as_str(), claim["delay"].as_str()) {
        (None, None) => None,
        (None, Some(delay)) => Some(format!("network.store.delay=[0, \"{delay}{extra}\"]")),
        (Some(word @ ("none" | "any")), _) => Some(format!("adversary.pauses={word}")),
        (Some(length), _) => Some(format!(
            "adversary.pauses={{ count = 1, length = \"{length}{extra}\" }}"
        )),
    }
}

/// Checks the property of a claim with further settings. Panics if it is unknown.
pub(crate) fn holds<'a>(
    row: &Value,
    claim: &'a Value,
    more: impl IntoIterator<Item = &'a str>,
) -> bool {
    let mut arguments = vec!["check", text(row, "model"), "--format=json"];
    arguments.extend(["--variant", text(claim, "variant")]);
    arguments.extend(["--property", property(claim)]);
    for setting in settings(claim).chain(more) {
        arguments.extend(["--set", setting]);
    }
    let output = fencepost(&arguments);
    let report: Value = serde_json::from_str(&stdout(&output))
        .unwrap_or_else(|_| panic!("{arguments:?}: {}", stderr(&output)));
    let mut properties = report["runs"][0]["properties"].as_array().unwrap().iter();
    let found = properties.find(|it| it["name"] == property(claim)).unwrap();
    match text(found, "verdict") {
        "proved" | "proved within bounds" => true,
        "violated" => false,
        other => panic!("{arguments:?}: {other}"),
    }
}

#[test]
#[ignore = "slow"]
fn every_system_is_compared_and_has_real_durations_unless_time_does_not_matter() {
    let rows = rows();
    let models = Path::new(env!("CARGO_MANIFEST_DIR")).join("models");
    for (name, _) in catalogue::entries() {
        if ["study-guide", "lease"].contains(name) || !models.join(format!("{name}.toml")).exists()
        {
            continue;
        }
        let row = rows.iter().find(|row| row["model"] == *name).expect(name);
        let variants = &file(name).variants;
        assert!(variants.iter().all(|it| it.kind.is_some()), "{name}");
        let shipped = Some(VariantKind::AsShipped);
        assert!(variants.iter().any(|it| it.kind == shipped), "{name}");
        let is_timed = variants.iter().any(|it| it.name == "defaults");
        assert_eq!(is_timed, row["untimed"].is_null(), "{name}");
    }
}

#[test]
#[ignore = "slow"]
fn no_variant_has_a_warning() {
    for file in catalogue::models() {
        for variant in &file.variants {
            let model = file.model(Some(&variant.name), &[]).unwrap();
            let warnings = model.warnings();
            assert!(warnings.is_empty(), "{}: {warnings:?}", variant.name);
        }
    }
}

#[test]
#[ignore = "slow"]
fn every_claim_agrees_with_the_verdict_that_its_variant_expects() {
    for row in rows() {
        let file = file(text(&row, "model"));
        let is_in = |column: &str, claim| row[column].as_array().unwrap().contains(claim);
        for (claim, is_proof) in claims(&row) {
            let variant = file.variant(text(claim, "variant")).unwrap();
            assert!(is_in("fixes", claim) || variant.kind.unwrap().is_available());
            let is_limit = tolerated(claim, "").is_some();
            assert_eq!(is_limit, is_in("pauses", claim), "{claim}");
            if settings(claim).next().is_some() {
                // No variant records this verdict. The next test checks the limits.
                assert!(is_limit || holds(&row, claim, []) == is_proof, "{claim}");
                continue;
            }
            let mut expectations = variant.expectations.iter();
            let found = expectations.find(|(id, _)| id.name() == property(claim));
            let verdict = if is_proof { "proved" } else { "violated" };
            assert!(found.unwrap().1.word.starts_with(verdict), "{claim}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn every_tolerated_pause_or_delay_is_proved_and_a_longer_one_loses_an_update() {
    for row in rows() {
        for (claim, is_proof) in claims(&row) {
            let Some(limit) = tolerated(claim, "") else {
                continue;
            };
            assert_eq!(holds(&row, claim, [&*limit]), is_proof, "{claim}");
            if let Some(longer) = tolerated(claim, " 100ms").filter(|it| *it != limit) {
                assert!(!holds(&row, claim, [&*longer]), "{claim}");
            }
        }
    }
}

#[test]
#[ignore = "slow"]
fn unbounded_pauses_and_delays_change_no_claim_of_an_untimed_system() {
    for row in rows().iter().filter(|it| !it["untimed"].is_null()) {
        for (claim, is_proof) in claims(row) {
            let unbounded = settings(&row["untimed"]);
            assert_eq!(holds(row, claim, unbounded), is_proof, "{claim}");
        }
    }
}

/// The settings for three clients. Arbitrarily slow clients take the place of unbounded pauses.
fn three_clients(model: &str, claim: &Value) -> Vec<String> {
    let file = file(model);
    let configured = file.settings(Some(text(claim, "variant")), &[]).unwrap();
    let mut faults = configured.faults();
    let has_any_pause = claim["pause"] == "any"
        || faults.any(|(key, value)| key == "adversary.pauses" && value == "\"any\"");
    let mut settings = vec!["clients=3".to_string()];
    if has_any_pause {
        let mut lines = catalogue::text(model).unwrap().lines();
        let client = lines.find_map(|it| it.strip_circumfix("[client.", ']'));
        settings.push(format!("client.{}.pace=any", client.unwrap()));
        settings.push("adversary.pauses=none".to_string());
        // A slow client handles notices promptly, but a paused one does not.
        settings.extend((model == "consul").then(|| "query-hangs=true".to_string()));
    } else {
        settings.extend(tolerated(claim, ""));
    }
    settings
}

#[test]
#[ignore = "slow"]
fn proofs_hold_with_three_clients_or_as_claimed_with_any_number() {
    for row in rows() {
        let model = text(&row, "model");
        for (claim, _) in claims(&row).filter(|(_, is_proof)| *is_proof) {
            if let Some(slow) = claim["any_clients"].as_array() {
                let limit = tolerated(claim, "");
                let slow = slow.iter().map(|it| it.as_str().unwrap());
                let more = limit.as_deref().into_iter().chain(slow);
                assert!(
                    holds(&row, claim, more.chain(["clients=any"])),
                    "{model}: {claim}"
                );
            } else if !SLOW_WITH_THREE.contains(&(model, text(claim, "variant")))
                && !settings(claim).any(|it| it == SLOW_SETTING)
            {
                let more = three_clients(model, claim);
                assert!(
                    holds(&row, claim, more.iter().map(String::as_str)),
                    "{model}: {claim}"
                );
            }
        }
    }
}

#[test]
#[ignore = "slow"]
fn every_note_on_delay_and_drift_names_a_violation() {
    let mut checked = 0;
    for row in rows() {
        for note in row["notes"].as_array().into_iter().flatten() {
            assert!(!holds(&row, note, []), "{note}");
            checked += 1;
        }
    }
    assert!(checked >= 4, "only {checked} notes");
}

/// Without a timeout, a lost message blocks its caller for ever as soon as the user adds a delay.
#[test]
#[ignore = "slow"]
fn every_call_that_can_be_lost_has_a_timeout() {
    // etcd's client repeats a keep-alive on the same stream, so it stays unanswered.
    // ShedLock retries an extension that ends with an error, and `extend-hangs` chooses its call with a timeout.
    let exempt = [("etcd-mutex", "keep-alive"), ("shedlock", "extend")];
    for file in rows().iter().map(|it| file(text(it, "model"))) {
        for variant in &file.variants {
            let program = file.model(Some(&variant.name), &[]).unwrap().program;
            for line in program.codes.iter().flat_map(|it| &it.lines) {
                let Instruction::Call(call) = line else {
                    continue;
                };
                let can_be_lost = program.adversary.losses.iter().any(|it| {
                    it.service == call.service
                        && it.operation.is_none_or(|it| it == call.operation)
                        && it.what != LossKind::Nothing
                        && it.budget != Some(0)
                });
                let name = (&*file.name, &*program.callee(call).name);
                assert!(
                    !can_be_lost || call.within.is_some() || exempt.contains(&name),
                    "{name:?}"
                );
            }
        }
    }
}

/// A rate for one clock would take precedence over the user's `clock.drift`.
#[test]
#[ignore = "slow"]
fn no_defaults_variant_fixes_the_rate_of_a_clock() {
    for row in rows().iter().filter(|it| it["untimed"].is_null()) {
        let settings = file(text(row, "model"))
            .settings(Some("defaults"), &[])
            .unwrap();
        let rate = settings
            .faults()
            .find(|it| it.0.starts_with("clock.") && it.0 != "clock.rate");
        assert_eq!(rate, None, "{}", row["model"]);
    }
}

#[test]
#[ignore = "slow"]
fn a_message_delay_breaks_nothing_that_the_real_client_handles() {
    let (delay, drift) = (r#"network.delay=["1ms", "50ms"]"#, "clock.drift=1%");
    let pause = r#"adversary.pauses={ count = 1, length = "2.5s" }"#;
    let ticks = ["network.delay=1", "network.journal.new-epoch.loss=0"];
    let cases: [(&str, &str, &str, &[&str]); 8] = [
        // A renewal is cancelled at its deadline. 15 s / 1.01 - 12 s / 0.99 leave 2.73 s, less two delays and the steps.
        (
            "kubernetes-lease",
            "defaults",
            "lost-update",
            &[delay, drift, pause],
        ),
        // The read timeout does not wait for the answer to a ping.
        ("zookeeper", "defaults", "belief-overlap", &[delay]),
        // A lost request ends in an error.
        ("consul", "defaults", "stuck-lock", &[delay]),
        ("chubby", "defaults", "stuck-lock", &[delay]),
        // The client counts its lease from before the request, so it needs no margin for the delay.
        (
            "chubby",
            "defaults",
            "belief-overlap",
            &[delay, "lock-delay=0", "reserve=1ms"],
        ),
        // A release waits for the heartbeat in flight, and so has the newest version.
        (
            "dynamodb-lock-client",
            "defaults",
            "grant-overlap",
            &[delay, drift],
        ),
        // Recovery finds an edit whose acknowledgement is in flight.
        ("hdfs-qjm", "as-documented", "lost-update", &ticks),
        ("hdfs-qjm", "as-documented", "token-order", &ticks),
    ];
    for (model, variant, property, settings) in cases {
        let claim =
            json!({ "model": model, "variant": variant, "property": property, "set": settings });
        assert!(holds(&claim, &claim, []), "{claim}");
    }
}

/// One pause postpones the start of the deadline, and the other its end: 2 + 2 + 10 + 2 s outlast the lease of 15 s.
#[test]
#[ignore = "slow"]
fn two_pauses_of_a_kubernetes_leader_add_up() {
    for (length, is_safe) in [("1.4s", true), ("2s", false)] {
        let pauses =
            format!(r#"adversary.pauses={{ count = 2, length = "{length}", gap = "5s" }}"#);
        let claim = json!({ "model": "kubernetes-lease", "variant": "defaults", "set": [pauses] });
        assert_eq!(holds(&claim, &claim, []), is_safe, "{claim}");
    }
}

/// These models take one tick between the read and the write. The others have a parameter for the work, any pace,
/// or `wait any`.
#[test]
#[ignore = "slow"]
fn work_of_any_length_changes_no_summary() {
    let directory = tempfile::tempdir().unwrap();
    for (model, write) in [
        ("dynamodb-lock-client", "release: "),
        ("hazelcast-fenced-lock", "save: "),
        ("kafka-producer", "write: "),
        ("postgres-locks", "save: "),
        ("s3-conditional-writes", "save: "),
        ("terraform-state", "apply: "),
    ] {
        let source = catalogue::text(model).unwrap();
        let at = source.find(&format!("  {write}")).expect(model) + 2;
        let indentation = &source[source[..at].rfind('\n').unwrap()..at];
        let longer = format!("{}wait any{indentation}{}", &source[..at], &source[at..]);
        let path = directory.path().join(format!("{model}.toml"));
        std::fs::write(&path, longer).unwrap();
        let mut arguments = vec!["check", path.to_str().unwrap(), "--format=json"];
        for property in [
            "double-grant",
            "belief-overlap",
            "stale-overwrite",
            "lost-update",
        ] {
            arguments.extend(["--property", property]);
        }
        let report: Value = serde_json::from_str(&stdout(&fencepost(&arguments))).unwrap();
        let runs = report["runs"].as_array().unwrap();
        assert_eq!(runs.len(), file(model).variants.len(), "{model}");
        for run in runs {
            for property in run["properties"].as_array().unwrap() {
                let (found, expected) = (&property["verdict"], &property["expected"]);
                assert_eq!(
                    found, expected,
                    "{model}, {}: {}",
                    run["variant"], property["name"]
                );
            }
        }
    }
}
