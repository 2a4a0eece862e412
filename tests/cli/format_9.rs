//! Only the user accepts a violation, work is judged for each value, and no option is ignored.

use super::format_6::{assert_check, in_format, model};
use crate::process::{check_text, directory_with, field, run, run_in, shows, stdout};

const LINE: &str = r#"accept = ["stale-overwrite", "false-rejection"]"#;

fn named(name: &str) -> String {
    model(&format!("cli/models/{name}"))
}

fn accepting(name: &str) -> String {
    format!("{LINE}\n{}", named(name))
}

#[test]
fn no_proof_excuses_a_broken_fence_except_in_format_8() {
    let (lone, line) = (
        "without a rival or a fault",
        r#"accept = ["stale-overwrite"]"#,
    );
    for (name, property, repair, advice) in [
        ("second-write", "false-rejection", "strict=false", lone),
        ("zombie-append", "stale-overwrite", "records=true", line),
    ] {
        let text = named(name);
        let report = shows(&check_text(&text, &[]), 1, &[property, repair]);
        assert!(!report.contains("accept ="), "{report}");
        shows(
            &check_text(&text, &["--set", repair, "--deny-warnings"]),
            0,
            &[],
        );
        shows(
            &check_text(&in_format(8, &text), &["--deny-warnings"]),
            0,
            &["Format 9 would fail", advice],
        );
    }
    let strict = "check strict-two-writes --set adversary.pauses=none";
    shows(&run(strict), 1, &["FAILED (violated: false-rejection"]);
    shows(&run(&format!("{strict} --fencing on")), 0, &[]);
    shows(
        &run("check --fencing writes"),
        0,
        &["the model accepts lost-update"],
    );
}

#[test]
fn a_version_column_is_one_line_from_passing() {
    assert_check(
        &named("version-column"),
        1,
        &["FAILED The lock works. No update is lost. But", LINE],
    );
    assert_check(&accepting("version-column"), 0, &["the model accepts"]);
    let by_name = ["--property", "stale-overwrite"];
    shows(&check_text(&accepting("version-column"), &by_name), 1, &[]);
    shows(
        &check_text(&accepting("version-column"), &["--fencing", "off"]),
        1,
        &["FAILED (violated: lost-update"],
    );
}

#[test]
fn a_fix_accepts_no_refusal_that_a_lone_client_meets() {
    let twice = named("two-puts");
    let once = twice.replace("  finish:  store.write(loaded)\n", "");
    for (text, accepts) in [(&once, true), (&twice, false)] {
        let fix = field(&stdout(&check_text(text, &[])), "Fix").unwrap();
        assert_eq!(fix.contains("--accept false-rejection"), accepts, "{fix}");
        let report = shows(&check_text(text, &["--fencing", "if-match-nonce"]), 1, &[]);
        assert_eq!(report.contains("accept ="), accepts, "{report}");
        let older = check_text(&in_format(8, text), &["--fencing", "if-match-nonce"]);
        let report = shows(&older, 0, &["Format 9 would fail"]);
        assert_eq!(report.contains("`accept ="), accepts, "{report}");
    }
}

#[test]
#[ignore = "slow"]
fn every_command_honours_an_accepted_violation() {
    let directory = directory_with(&[("m.toml", &accepting("version-column"))]);
    let run = |line| run_in(&directory, line);
    let report = shows(&run("check m.toml --try-faults"), 0, &[]);
    assert!(!report.contains("already violated"), "{report}");
    shows(&run("check m.toml --max-states 500"), 3, &[]);
    run("check m.toml --property stale-overwrite --trace-format schedule --trace-out s.toml");
    shows(&run("run s.toml"), 0, &[]);
    shows(&run("run s.toml --property stale-overwrite"), 1, &[]);
    shows(&run("check m.toml --save-expect"), 0, &[]);
    let report = shows(&run("check m.toml"), 0, &["safe from lost updates"]);
    assert!(
        !report.contains("STALE") && !report.contains("no fix"),
        "{report}"
    );
}

#[test]
fn an_invalid_acceptance_is_an_error() {
    let text = named("version-column");
    for (value, message) in [
        ("['stale-overwite']", "did you mean `stale-overwrite`"),
        (
            "['work-done']\nrequire = ['work-done']",
            "every required property is accepted",
        ),
        ("'stale-overwrite'", "must be a list"),
        ("[{ properties = ['lost-update'] }]", "when"),
        (
            "[{ properties = ['lost-update'], when = { fence = 'on' } }]",
            "no key `fence`",
        ),
    ] {
        let output = check_text(&format!("accept = {value}\n{text}"), &[]);
        shows(&output, 2, &[message]);
    }
    shows(
        &check_text(&in_format(8, &accepting("version-column")), &[]),
        2,
        &["needs format 9"],
    );
}

#[test]
fn work_on_one_value_does_not_excuse_failing_work_on_another() {
    let reads = named("reads-its-settings");
    let writes = reads.replace("  read config\n", "  read config\n  write config\n");
    let only_writes = writes.replace(
        "  refuse if token < bar\n  bar = token",
        "  if token > bar\n    bar = token",
    );
    let options = ["--property", "work-done"];
    for text in [reads, writes, only_writes] {
        shows(
            &check_text(&text, &options),
            1,
            &["FAILED (violated: work-done"],
        );
        let warning = ["VIOLATED if each value is judged by itself: work-done; `format = 9`"];
        shows(&check_text(&in_format(8, &text), &options), 0, &warning);
        let repaired = text
            .replace("store.read(token)", "store.read(newest)")
            .replace("retry token =", "retry");
        shows(
            &check_text(
                &repaired.replace("store.write(token)", "store.write(newest)"),
                &options,
            ),
            0,
            &[],
        );
    }
}

#[test]
fn an_option_without_effect_names_the_key_that_wins() {
    let ticks = named("own-pauses");
    let timed = ticks
        .replace("ttl = 8", "ttl = '8s'")
        .replace("length = 2", "length = '2s'")
        + "[time]\nstep = '100ms'";
    let lossy = ticks.clone() + "[network]\nstore.loss = 1";
    let derived = ticks.replace("ttl = 8", "ttl = 'lease'") + "[parameter]\nlease = 8";
    for (text, options, winner) in [
        (&ticks, "pause=100", "adversary.worker.pauses"),
        (&ticks, "adversary.pauses=none", "adversary.worker.pauses"),
        (&timed, "pause=100s", "adversary.worker.pauses"),
        (&ticks, "adversary.A.pauses=none", "adversary.worker.pauses"),
        (
            &ticks,
            "drift=50% --set clock.lock.drift=0%",
            "clock.lock.drift",
        ),
        (&lossy, "network.store.read.loss=0", "network.store.loss"),
        (&lossy, "network.loss=0", "network.store.loss"),
        (&derived, "lease=2 --set lock.ttl=9", "lock.ttl"),
        (&ticks, "service.lock.ttl=2 --set lock.ttl=9", "lock.ttl"),
    ] {
        let directory = directory_with(&[("m.toml", text)]);
        let line = format!("check m.toml --property grant-overlap --set {options}");
        let reason = format!("has NO EFFECT, because `{winner}` wins)");
        shows(&run_in(&directory, &line), 0, &[&reason]);
        shows(&run_in(&directory, &(line + " --deny-warnings")), 1, &[]);
    }
    for option in ["lock.ttl=8", "network.loss=any"] {
        let options = [
            "--set",
            option,
            "--property",
            "grant-overlap",
            "--deny-warnings",
        ];
        shows(&check_text(&lossy, &options), 0, &[]);
    }
    let twice = "check --property lost-update --set pause=100 --set adversary.pauses.length=1";
    assert!(stdout(&run(twice)).contains("`pause` has NO EFFECT"));
    shows(
        &run("margin study-guide pause --set client.*.pausable=false"),
        2,
        &["NO EFFECT"],
    );
    let directory = directory_with(&[("m.toml", &ticks), ("t.toml", &timed)]);
    for line in [
        "margin m.toml pause",
        "margin t.toml pause",
        "sweep m.toml --set adversary.pauses.count=1 pause=1..4 lock.ttl=8..9",
    ] {
        shows(
            &run_in(&directory, line),
            2,
            &["`adversary.worker.pauses` wins"],
        );
    }
}

#[test]
fn the_ttl_of_a_lock_without_expiry_has_no_effect() {
    let text = named("version-column").replace("ttl = 8", "expiry = 'never'");
    let directory = directory_with(&[("m.toml", &text)]);
    for (line, code) in [
        ("check m.toml --set lock.ttl=1 --deny-warnings", 1),
        ("check m.toml --set service.lock.ttl=3", 0),
        ("margin m.toml lock.ttl", 2),
        ("sweep m.toml lock.ttl=1..3", 2),
        ("check --set lock.expiry=never --set lock.ttl=3", 0),
    ] {
        let output = run_in(&directory, &format!("{line} --property lost-update"));
        shows(&output, code, &["NO EFFECT, because `lock.expiry` wins"]);
    }
}

#[test]
#[ignore = "slow"]
fn a_fix_that_makes_a_flag_irrelevant_causes_no_warning() {
    let line = "check postgres-locks --storage sql --set pooled=true --deny-warnings";
    let fixed = format!("{line} --set locking=transaction --fencing cas");
    shows(&run(&fixed), 0, &["PASSED"]);
}
