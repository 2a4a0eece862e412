//! `--storage`: the catalogue's locks with each storage, and fixes that can be carried out.

use std::process::Output;

use fencepost::Checker;
use serde_json::Value;

use super::fixtures::{assert_check, model};
use crate::process::{check_text, directory_with, fencepost, run_in, shows, stdout, unwrapped};

const RULES: [(&str, &[&str]); 3] = [
    ("sql", &["off", "on", "reads", "cas", "issued"]),
    ("s3", &["off", "if-match", "if-match-nonce"]),
    ("api", &["off", "idempotency-key"]),
];

/// A lease, and a row of the library.
const OWN_MODEL: &str = "format = 9\nname = 'm'\n[parameter]\nversion = 3\n\
    [service.lock]\nuse = 'library/lock'\nttl = 'version'\n\
    [service.db]\nuse = 'library/sql'\nfencing = 'off'\n\
    [client.app]\ncopies = 2\ncode = '''\nloop\n  wait any\n  take: want\n  retry lock.acquire\n  \
    hold\n  load: loaded = db.read\n  save: db.write(loaded)\n  free: drop\n  lock.release\n'''\n\
    [adversary]\npauses = { count = 1, length = 9 }\n";

fn run(line: &str) -> Output {
    fencepost(&Vec::from_iter(line.split(' ')))
}

#[test]
fn each_storage_gets_a_fix_that_it_offers_and_that_passes() {
    for (storage, harm, rule, advice) in [
        ("sql", "lost-update", "cas", "AND version = :read"),
        ("s3", "lost-update", "if-match", "first look for that id"),
        ("api", "duplicate-effect", "idempotency-key", "the job's id"),
    ] {
        let command = format!("check redisson --storage {storage}");
        let [failed, fix] = [
            format!("FAILED (violated: {harm}"),
            format!("`--fencing {rule}` (checked)"),
        ];
        shows(&run(&command), 1, &[&failed, &fix, advice]);
        shows(&run(&format!("{command} --fencing {rule}")), 0, &[advice]);
    }
}

#[test]
fn a_proof_with_the_token_says_where_to_get_it() {
    let output = run(
        "check redisson --storage sql --fencing reads --verbose --set only-fault=pause --property token-order,lost-update",
    );
    shows(&output, 0, &["token-order always", "lockAndGetToken()"]);
}

#[test]
#[ignore = "slow"]
fn the_work_the_pause_and_the_delay_are_upper_bounds() {
    let base = "check redis-single --storage sql --property lost-update --set";
    shows(
        &run(&format!("{base} pause=0 --set only-fault=none")),
        0,
        &["passed without faults", "ttl=30s", "work=5s"],
    );
    for (settings, code) in [
        ("pause=20s", 0),
        ("pause=26s", 1),
        ("pause=0 --set work=45s", 1),
        ("pause=0 --set work=any", 1),
        ("pause=0 --set storage-delay=5s", 0),
        ("pause=0 --set storage-delay=9s", 1),
    ] {
        let row = if settings.starts_with("pause=0") {
            "none"
        } else {
            "pause"
        };
        shows(
            &run(&format!("{base} {settings} --set only-fault={row}")),
            code,
            &[],
        );
    }
}

#[test]
#[ignore = "slow"]
fn the_margin_of_unbounded_work_starts_at_no_work() {
    let output = run("margin redisson work --storage sql --set pause=0 --set watchdog=false");
    shows(&output, 0, &["safe at 0 s, 29.979 s"]);
}

#[test]
#[ignore = "slow"]
fn a_rule_can_have_the_name_of_a_parameter() {
    let output = run(
        "check etcd-mutex --storage sql --fencing reads --property lost-update --set only-fault=pause",
    );
    shows(&output, 0, &["the create revision"]);
}

#[test]
#[ignore = "slow"]
fn what_does_not_apply_is_an_error_with_its_reason() {
    for (arguments, reason) in [
        ("kafka-leader --storage sql", "the partition's own log"),
        ("--storage sql", "name a lock from the catalogue"),
        (
            "redlock --storage sql --fencing reads",
            "this lock does not give out fencing tokens",
        ),
        ("redisson --storage s3 --fencing on", "`if-match`"),
        ("redisson --fencing on", "name your storage too"),
        (
            "redisson --storage sql --set fenced=true",
            "the model's own store",
        ),
        (
            "redisson --storage sql --variant pauses-fenced",
            "the model's own store",
        ),
        (
            "redisson --storage sql --set job=45s",
            "`work`: the longest time",
        ),
    ] {
        let (code, text) = crate::process::outcome(&run(&format!("check {arguments}")));
        assert!(code == 2 && text.contains(reason), "{arguments}: {text}");
    }
}

#[test]
fn the_library_takes_the_keys_in_any_order() {
    for (rule, passes) in [("cas", true), ("on", false)] {
        let checker = Checker::from_catalogue("redisson").unwrap();
        let checker = checker
            .set("resource.fencing", rule)
            .set("resource.storage", "sql");
        assert_eq!(checker.run().unwrap().passed(), passes);
    }
}

#[test]
#[ignore = "slow"]
fn a_saved_counterexample_keeps_its_storage() {
    let directory = directory_with(&[]);
    let save = "check redisson --storage api --property duplicate-effect --trace-out bug.toml";
    shows(&run_in(&directory, save), 1, &[]);
    shows(
        &run_in(&directory, "run bug.toml"),
        1,
        &["duplicate-effect"],
    );
    shows(
        &run_in(&directory, "run bug.toml --fencing idempotency-key"),
        0,
        &[],
    );
}

#[test]
#[ignore = "slow"]
fn a_version_column_passes_unless_its_stale_writes_are_named() {
    let text = OWN_MODEL.replace("'off'", "'cas'");
    assert_check(&text, 0, &["stale-overwrite tolerated"]);
    let accepted = format!("accept = ['stale-overwrite', 'false-rejection']\n{text}");
    assert_check(&accepted, 0, &["stale-overwrite tolerated"]);
    shows(
        &check_text(&accepted, &["--property", "lost-update,stale-overwrite"]),
        1,
        &[],
    );
    let directory = directory_with(&[("m.toml", &accepted)]);
    let margin = stdout(&run_in(&directory, "margin m.toml pause"));
    assert!(
        margin.contains("MARGIN") && !margin.contains("violated from"),
        "{margin}"
    );
}

#[test]
fn a_fix_tries_each_flag_and_choice_of_a_users_model() {
    let text = model("cli/models/payment");
    let described = text.replace(
        "idempotent = false",
        "# true: Send a key.\nidempotent = false",
    );
    assert_check(
        &described,
        1,
        &["`--set idempotent=true` (checked).", "Send a key."],
    );
    let choice = text
        .replace("= false", "= { value = 'a', one-of = ['a', 'b', 'c'] }")
        .replace("if idempotent", "if idempotent is c");
    assert_check(&choice, 1, &["`--set idempotent=c` (checked)."]);
}

#[test]
#[ignore = "slow"]
fn a_pass_or_a_fix_without_pauses_says_so_beside_other_faults() {
    let pass = run("check chubby --variant fail-over --property lost-update");
    shows(
        &pass,
        0,
        &["without pauses", "No pauses were tried", "Suspend the work"],
    );
    let fixed = run("check redisson --variant lease-time");
    shows(
        &fixed,
        1,
        &[
            "--set fenced=true` (checked)",
            "With one pause added, no update is lost",
        ],
    );
}

#[test]
#[ignore = "slow"]
fn redis_does_not_survive_a_restart() {
    for lock in ["redis-single --variant no-pauses", "redisson"] {
        let restart = "--set adversary.redis.restart=1 --property lost-update";
        shows(&run(&format!("check {lock} {restart}")), 1, &[]);
    }
}

#[test]
#[ignore = "slow"]
fn a_kubernetes_leader_that_takes_back_a_released_lease_keeps_its_old_token() {
    let output = run(
        "check kubernetes-lease --variant pauses-fenced --set release=then-stop-the-work \
        --property work-done",
    );
    shows(&output, 1, &["FAILED (violated: work-done"]);
}

#[test]
#[ignore = "slow"]
fn a_kubernetes_leader_that_shuts_down_must_release_after_its_work() {
    let line = "check kubernetes-lease --storage sql --set only-fault=none";
    for (settings, code, row) in [
        ("release=then-stop-the-work", 0, "No fault safe"),
        (
            "release=then-stop-the-work --set stopping=1s",
            1,
            "No fault loses an update",
        ),
        (
            "release=then-stop-the-work --set unlock=before-commit",
            1,
            "No fault loses an update",
        ),
        (
            "release=after-the-work --set stopping=1s --set storage-delay=200ms",
            0,
            "No fault safe",
        ),
    ] {
        shows(&run(&format!("{line} --set {settings}")), code, &[row]);
    }
}

#[test]
#[ignore = "slow"]
fn a_kubernetes_leader_that_cannot_renew_releases_before_it_stops_its_work() {
    let line = "check kubernetes-lease --storage sql --set only-fault=lost-messages";
    for (release, code) in [("never", 0), ("after-the-work", 1)] {
        shows(&run(&format!("{line} --set release={release}")), code, &[]);
    }
}

#[test]
#[ignore = "slow"]
fn a_restarted_hazelcast_client_does_not_get_its_old_fence() {
    let output = run(
        "check hazelcast-fenced-lock --storage sql --fencing reads --set storage-delay=1s \
        --set only-fault=crash",
    );
    shows(&output, 0, &["The holder crashes safe"]);
}

/// Checks each rule of the catalogue's table, for the locks and storages that `is_meant` selects.
fn assert_table(is_meant: impl Fn(&str, &str) -> bool) {
    let rows: Vec<Value> =
        serde_json::from_str(include_str!("../../models/comparison.json")).unwrap();
    for row in rows {
        let lock = row["model"].as_str().unwrap();
        let passing = row["passing_rules"].as_array();
        for (storage, rules) in RULES
            .into_iter()
            .filter(|(storage, _)| is_meant(lock, storage))
        {
            for rule in rules {
                let mut command = format!("check {lock} --storage {storage} --fencing {rule}");
                if *rule == "reads" && passing.is_some_and(|rules| rules.contains(&"reads".into()))
                {
                    command += " --set only-fault=none,pause";
                }
                let output = run(&format!("{command} --deny-warnings"));
                let (code, report) = unwrapped(&output);
                let error = crate::process::stderr(&output);
                let is_right = match passing {
                    None => error.contains("cannot be used with `--storage`"),
                    Some(passing) if passing.contains(&(*rule).into()) => code == 0,
                    Some(_) => {
                        code == 1 && report.contains("(checked")
                            || error.contains("does not give out fencing tokens")
                    }
                };
                assert!(is_right, "{command}\n{report}{error}");
                if *rule == "off" && passing.is_some() {
                    super::storage_rows::assert_defaults(lock, storage, &output);
                }
                if code == 0 && report.contains("whatever the lock does") {
                    let harm = if storage == "api" {
                        "duplicate-effect"
                    } else {
                        "lost-update"
                    };
                    shows(
                        &run(&format!("{command} --property {harm} --no-reductions")),
                        0,
                        &["safe within the bounds"],
                    );
                }
            }
        }
    }
}

#[test]
#[ignore = "slow"]
fn the_table_of_storages_is_right_for_one_redis_server() {
    assert_table(|lock, _| lock == "redis-single");
}

#[test]
#[ignore = "slow"]
fn the_table_of_storages_is_right_for_sql() {
    assert_table(|_, storage| storage == "sql");
}

#[test]
#[ignore = "slow"]
fn the_table_of_storages_is_right_for_s3() {
    assert_table(|_, storage| storage == "s3");
}

#[test]
#[ignore = "slow"]
fn the_table_of_storages_is_right_for_api() {
    assert_table(|_, storage| storage == "api");
}

#[test]
fn a_fault_that_does_harm_fails_the_check_and_its_command_shows_the_harm() {
    let command = "check redisson --storage api --set pause=2s";
    let output = run(&format!("{command} --deny-warnings"));
    shows(
        &output,
        1,
        &[
            "FAILED (it sends twice if the holder crashes)",
            "--set 'only-fault=crash'",
            "An idempotency key is assumed not to have expired.",
        ],
    );
    assert!(stdout(&output).lines().count() <= 40);
    shows(
        &run(&format!("{command} --format github")),
        1,
        &["::error", "--fencing idempotency-key"],
    );
    let junit = run(&format!("{command} --format junit"));
    shows(&junit, 1, &["It sends twice if the holder crashes"]);
    let report = shows(
        &run(&format!("{command} --set only-fault=crash")),
        1,
        &[
            "The same job is done twice",
            "The holder pauses for up to 2 s safe",
        ],
    );
    assert!(
        ["outside-call", "(line", "succeeds"]
            .iter()
            .all(|name| !report.contains(name)),
        "{report}"
    );
}

#[test]
#[ignore = "slow"]
fn a_late_write_needs_a_rule_and_a_broken_lock_gets_its_own_fix() {
    for (options, code, phrase) in [
        (
            "lease --storage s3 --set only-fault=late-request --set only-fault.network.store.under-way=1",
            1,
            "FAILED (violated: lost-update",
        ),
        (
            "lease --storage s3 --set only-fault=lost-answer --fencing if-match",
            0,
            "safe whatever the lock does",
        ),
        (
            "lease --clients 1 --set only-fault=late-request --property duplicate-effect",
            1,
            "not safe",
        ),
        (
            "lease --set pause=0s",
            1,
            "FAILED (it loses an update if the holder pauses)",
        ),
        ("lease --set work=45s", 1, "To fix the lock: `--set ttl="),
        (
            "lease --set pause=0 --set storage-delay=20s",
            1,
            "To fix the lock: `--set ttl=",
        ),
        ("lease --set work=any", 1, "To fix the lock: `--set renew="),
        (
            "lease --fencing issued --set network.store.duplicates=1 --set storage-delay=1s \
             --property duplicate-effect",
            0,
            "PASSED",
        ),
        (
            "kubernetes-lease --storage sql --set pause=2s",
            1,
            "--set 'only-fault=late-messages'",
        ),
        (
            "postgres-locks --storage sql --set pooled=true --fencing cas",
            1,
            "`pg_advisory_xact_lock`. If the data is in the same database, read and write in that transaction",
        ),
        (
            "postgres-locks --variant select-for-update --set idle-timeout=4",
            0,
            "PASSED",
        ),
    ] {
        shows(&run(&format!("check {options}")), code, &[phrase]);
    }
}

#[test]
#[ignore = "slow"]
fn the_proof_without_the_lock_does_not_cover_a_model_that_touches_the_store() {
    let text = fencepost_catalogue::text("lease").unwrap();
    for meddling in [
        "look: seen = store.read\n    if seen is not none\n      put: store.write(seen)",
        "loaded = none",
    ] {
        let text = text.replace(
            "    work-on-storage\n",
            &format!("    work-on-storage\n    {meddling}\n"),
        );
        let report = shows(
            &check_text(&text, &["--fencing", "cas", "--set", "only-fault=pause"]),
            0,
            &[],
        );
        assert!(!report.contains("whatever the lock does"), "{report}");
    }
}

#[test]
fn a_write_returns_its_version_and_a_key_is_separate_from_its_job() {
    let two_puts = super::fixtures::model("cli/models/two-puts").replace(
        "first:   store.write(loaded)",
        "first:   loaded = store.write(loaded)\n           if loaded is none\n             go to release",
    );
    shows(
        &check_text(&two_puts, &["--fencing", "if-match", "--set", "pause=0"]),
        0,
        &[],
    );
    let api = super::fixtures::model("cli/models/version-column")
        .replace("library/sql", "library/api")
        .replace("\"cas\"", "\"idempotency-key\"");
    let as_job = api.replace("store.write(loaded)", "store.call(token)");
    shows(&check_text(&as_job, &[]), 3, &["call-with-key(job, token)"]);
    for (key, code) in [("loaded", 0), ("token", 1)] {
        let call = format!("store.call-with-key(loaded, {key})\n  record:  store.record(loaded)");
        let text = api.replace("store.write(loaded)", &call);
        shows(
            &check_text(&text, &["--property", "duplicate-effect"]),
            code,
            &[],
        );
    }
}

#[test]
fn the_common_keys_read_durations_alike() {
    for key in ["work", "pause", "storage-delay"] {
        let check = |value| {
            run(&format!(
                "check redis-single --storage api --set {key}={value} --max-states 1"
            ))
        };
        shows(&check("0s"), 3, &[]);
        for value in ["-1", "1", "forever"] {
            shows(&check(value), 2, &["a duration such as `5s`, 0 or `any`"]);
        }
    }
    shows(&run("check k8s --storage s3"), 2, &["`kubernetes-lease`"]);
}

#[test]
fn a_schedule_of_release_0_9_runs_on_the_work_of_the_library() {
    let schedule = r#"model = "redisson"
set = { "resource.storage" = "api" }
path = [
  "0s A/worker runs lock", "0s A/worker runs load", "0s A/worker runs save", "0s A pauses",
  "10s A's renewal has waited 10 s", "30s A's lease expires",
  "30s B/worker runs lock", "30s B/worker runs load", "30s B/worker runs save",
]"#;
    let directory = directory_with(&[("s.toml", schedule)]);
    shows(
        &run_in(&directory, "run s.toml"),
        1,
        &["service again", "<-- duplicate effect"],
    );
}

#[test]
#[ignore = "slow"]
fn a_rule_that_the_table_has_checked_is_not_called_unchecked() {
    let line = "check redis-single --storage sql --set ttl=90s --set work=45s --set only-fault=lost-answer --format html";
    let page = shows(
        &crate::process::run(line),
        1,
        &["checked for each single fault"],
    );
    assert!(!page.contains("A limit stopped the check of whether"));
}
