//! `check --try-faults`: the expected tables, and that each command reproduces its row.

use fencepost_loader::template;
use serde_json::Value;

use super::tutorials::shell;
use crate::process::{check_text, directory_with, field, run, run_in, shows, stdout};

/// A lock without expiry or faults. Nobody calls `idle`, and nobody waits for `log`.
const PLAIN: &str = r#"
format = 9
name = "plain"
[service.lock]
use = "library/lock"
expiry = "never"
[service.idle]
code = "operation ping\n  return"
[service.log]
code = "operation note\n  return"
[client.worker]
copies = 2
code = '''
take: want
      retry lock.acquire
      hold
free: drop
      lock.release
tell: send log.note
'''
"#;

const HARM: &str = "breaks stale-overwrite lost-update";
const EMPTY_SERVER: &str = "breaks stale-overwrite lost-update grant-overlap double-grant";
const GRANTS: &str = "breaks grant-overlap double-grant";
const STUCK: &str = "breaks stuck-lock work-done leaked-lock";
const LARGE: &str = "undecided too many states";
const SAFE: &str = "undecided safety is proved";
const ABSENT: &str = "does not apply";

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

fn texts(list: &Value) -> Vec<&str> {
    items(list).filter_map(Value::as_str).collect()
}

/// The table has `count` rows, and all but `others` survive as far as they are judged.
fn assert_table(arguments: &str, count: usize, others: &[(&str, &str)]) {
    let directory = directory_with(&[("new.toml", &template::text("new")), ("plain.toml", PLAIN)]);
    let json = |command: &str| -> Value {
        let output = shell(directory.path(), &format!("{command} --format json")).output();
        serde_json::from_str(&stdout(&output.unwrap())).expect(command)
    };
    let report = json(&format!("fencepost check {arguments} --try-faults"));
    let rows =
        Vec::from_iter(items(&report["runs"]).flat_map(|it| items(&it["tried_faults"]["rows"])));
    assert_eq!((&report["exit_code"], rows.len()), (&0.into(), count));
    assert!(
        others
            .iter()
            .all(|it| rows.iter().any(|row| row["fault"] == it.0)),
        "{rows:?}"
    );
    let mut wrong = Vec::new();
    for row in rows {
        let (result, properties) = (row["result"].as_str().unwrap(), texts(&row["properties"]));
        let is_partial = texts(&row["notes"]).concat().contains("not check");
        assert_eq!(is_partial, result == "partly judged", "{row}");
        let result = if is_partial { "survives" } else { result };
        let found = match result {
            "breaks" => format!("{result} {}", properties.join(" ")),
            "undecided" => format!("{result} {}", texts(&row["notes"]).join(" ")),
            _ => result.to_owned(),
        };
        let expected = others
            .iter()
            .find(|it| row["fault"] == it.0)
            .map_or("survives", |it| it.1);
        if found != expected && !(result == "undecided" && found.starts_with(expected)) {
            wrong.push(format!("{}: {found}", row["fault"]));
        }
        let Some(command) = row["command"].as_str() else {
            assert!(!["survives", "breaks"].contains(&result), "{row}");
            continue;
        };
        let (limit, code, verdict) = match result {
            "survives" => ("", 0, "proved"),
            "breaks" => ("", 1, "violated"),
            _ => (" --max-states 10", 3, "unknown"),
        };
        let again = json(&format!("{command}{limit}"));
        assert_eq!(again["exit_code"], code, "{command}");
        let same = items(&again["runs"][0]["properties"]).filter(|it| {
            it["verdict"].as_str().unwrap().starts_with(verdict) && it["hollow"].is_null()
        });
        assert_eq!(same.count(), properties.len(), "{command}");
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
#[ignore = "slow"]
fn the_template_has_no_margin_for_clocks() {
    let others = [
        ("any pauses of worker", "already enabled"),
        ("clock drift of 25%", GRANTS),
        ("clock offsets of 1 tick", ABSENT),
        ("1 clock jump of 1 tick", GRANTS),
    ];
    assert_table("new.toml", 20, &others);
}

#[test]
#[ignore = "slow"]
fn the_default_model_is_decided_where_its_servers_agree() {
    let others = [
        ("any pauses of clients", "already enabled"),
        ("1 crash of lock", SAFE),
        ("1 lost request to lock", SAFE),
        ("1 duplicate to lock, delay 1 tick", LARGE),
        ("any delay of lock, 2 in flight", LARGE),
        ("1 partition of any length", SAFE),
        ("clock drift of 25%", LARGE),
        ("clock offsets of 1 tick", ABSENT),
        ("1 clock jump of 1 tick", "breaks grant-overlap"),
    ];
    assert_table("--fencing reads", 20, &others);
}

#[test]
#[ignore = "slow"]
fn the_default_model_with_one_server_is_decided() {
    let others = [
        // Unlike the template, it does not wait for its release, whose copy can free its next lease.
        (
            "1 duplicate to lock, delay 1 tick",
            "breaks grant-overlap double-grant foreign-release",
        ),
        ("any pauses of clients", "already enabled"),
        ("clock drift of 25%", GRANTS),
        ("clock offsets of 1 tick", ABSENT),
        ("1 clock jump of 1 tick", GRANTS),
    ];
    assert_table(
        "--fencing reads --set lock.servers=1 --set lock.ttl=5",
        20,
        &others,
    );
}

#[test]
#[ignore = "slow"]
fn a_lock_object_outlives_its_holder() {
    let others = [
        ("any pauses of runner", STUCK),
        ("1 crash of runner", STUCK),
        ("1 restart of runner", STUCK),
        // Nothing repeats a lost delete.
        ("1 lost request to s3", STUCK),
        // The copy arrives before the next request, and is refused, which the model accepts.
        ("1 duplicate to s3, delay 1 tick", "survives"),
        // Clocks count only for the timeout of a lost answer.
        ("clock drift of 25%", SAFE),
        ("clock offsets of 1 tick", ABSENT),
    ];
    assert_table(
        "s3-conditional-writes --variant lost-answers-read-back",
        14,
        &others,
    );
}

#[test]
#[ignore = "slow"]
fn an_unfenced_lease_breaks_when_a_write_is_late() {
    let others = [
        ("any slowness of worker", HARM),
        ("any pauses of worker", HARM),
        ("1 crash of redis", EMPTY_SERVER),
        ("1 restart of redis", EMPTY_SERVER),
        ("any delay of store, 2 in flight", HARM),
        ("clock drift of 25%", GRANTS),
        ("clock offsets of 1 tick", ABSENT),
        ("1 clock jump of 1 tick", GRANTS),
    ];
    assert_table("redis-single --variant no-pauses", 20, &others);
}

#[test]
#[ignore = "slow"]
fn a_short_task_under_a_long_timed_lease_survives_wrong_clocks() {
    let others = [
        ("any slowness of process", HARM),
        ("any pauses of process", HARM),
        // The task starts even if the grant arrives after its lease has ended.
        ("any delay of table, 2 in flight", HARM),
        ("clock offsets of 6 s", ABSENT),
        ("any delay of store, 2 in flight", HARM),
    ];
    assert_table("shedlock --variant defaults", 20, &others);
}

#[test]
fn a_fault_that_cannot_occur_is_not_survived() {
    let parts = [
        "1 lost request to idle does not apply",
        "any delay of idle, 2 in flight does not apply",
        "1 lost request to log survives",
        "1 lost answer from log does not apply",
        "clock drift of 25% does not apply",
        "1 crash of lock partly judged: progress is not checked, and the other properties hold; all its state is durable",
        "1 crash of worker breaks: stuck-lock, leaked-lock fencepost check model.toml --set",
    ];
    shows(&check_text(PLAIN, &["--try-faults"]), 0, &parts);
}

#[test]
fn a_pass_without_faults_suggests_the_option() {
    let text = shows(
        &check_text(PLAIN, &["--accept", "stuck-lock"]),
        0,
        &["plain: passed without faults"],
    );
    assert_eq!(
        field(&text, "Next").unwrap(),
        "fencepost check model.toml --accept stuck-lock --try-faults"
    );
    let text = stdout(&check_text(PLAIN, &["--set", "adversary.lock.restart=1"]));
    assert!(
        text.contains("without pauses") && text.contains("--try-faults"),
        "{text}"
    );
}

#[test]
#[ignore = "slow"]
fn the_options_of_the_check_apply_to_the_table() {
    for (option, value, part) in [
        (
            "--accept",
            "stuck-lock",
            "1 crash of worker breaks: leaked-lock",
        ),
        (
            "--property",
            "stuck-lock",
            "1 crash of lock does not apply: no design",
        ),
        (
            "--max-states",
            "200",
            "1 crash of worker undecided: too many states",
        ),
        (
            "--format",
            "markdown",
            "| 1 crash of worker | breaks | stuck-lock, leaked-lock | fencepost check",
        ),
        (
            "--format",
            "html",
            "1 crash of worker</th><td><span class=\"verdict violated\">breaks",
        ),
    ] {
        shows(
            &check_text(PLAIN, &["--try-faults", option, value]),
            0,
            &[part],
        );
    }
}

#[test]
fn only_a_pass_is_tried() {
    let failed = run("check --fencing off --set lock.servers=1 --set lock.ttl=2 --try-faults");
    shows(
        &failed,
        1,
        &["No further fault was tried: stale-overwrite is already violated."],
    );
    shows(
        &check_text(PLAIN, &["--try-faults", "--max-states", "2"]),
        3,
        &["is already unknown."],
    );
}

#[test]
#[ignore = "slow"]
fn each_model_of_a_directory_gets_one_table_after_all_verdicts() {
    let directory = directory_with(&[("a.toml", PLAIN), ("b.toml", &template::text("b"))]);
    let output = run_in(&directory, "check . --try-faults --max-states 5000");
    let text = shows(
        &output,
        0,
        &["in variant fenced (--variant selects another)"],
    );
    assert_eq!(text.matches("with one more fault").count(), 2);
}

#[test]
#[ignore = "slow"]
fn a_fault_that_makes_a_client_fail_open_breaks_it() {
    let text = super::fixtures::model("cli/models/fail-open").replace("loss = \"any\"", "loss = 0");
    let rows = [
        "1 lost request to lock breaks: belief-overlap, unlocked-write",
        "1 restart of bucket survives",
    ];
    shows(&check_text(&text, &["--try-faults"]), 0, &rows);
    let accepted = check_text(
        &text,
        &["--try-faults", "--accept", "belief-overlap,unlocked-write"],
    );
    shows(
        &accepted,
        0,
        &["1 lost request to lock breaks: leaked-lock"],
    );
}

#[test]
fn a_fault_replaces_the_users_setting_of_its_key() {
    let output = check_text(
        PLAIN,
        &["--set", "adversary.worker.pauses=none", "--try-faults"],
    );
    shows(
        &output,
        0,
        &["check model.toml --set 'adversary.worker.pauses=any' --property"],
    );
}

#[test]
#[ignore = "slow"]
fn a_client_of_the_short_form_does_not_write_after_a_failed_read() {
    for rule in ["owner", "cas", "off --set adversary.pauses=none"] {
        for fault in [
            "network.store.read.lost-answers=1",
            "network.store.read.loss=1",
        ] {
            let options =
                format!("--fencing {rule} --set lock.servers=1 --set lock.ttl=4 --set {fault}");
            shows(
                &run(&format!("check {options} --property lost-update")),
                0,
                &["updates cannot happen"],
            );
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_model_error_under_an_added_fault_leaves_its_row_undecided() {
    // The client then computes with the result of a read that has failed.
    let model = fencepost_catalogue::text("s3-conditional-writes").unwrap();
    let model = model.replace("          if seen is none\n            go to unlock\n", "");
    let options = ["--variant", "lost-answers-read-back", "--try-faults"];
    let text = stdout(&check_text(&model, &options));
    assert!(text.contains("undecided: model error"), "{text}");
}
