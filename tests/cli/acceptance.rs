//! Only the user accepts a violation.

use super::fixtures::{assert_check, named};
use crate::process::{check_text, directory_with, field, run, run_in, shows, stdout};

const LINE: &str = r#"accept = ["stale-overwrite", "false-rejection"]"#;

fn accepting(name: &str) -> String {
    format!("{LINE}\n{}", named(name))
}

#[test]
fn no_proof_excuses_a_broken_fence() {
    for (name, property, repair) in [
        ("second-write", "false-rejection", "strict=false"),
        ("zombie-append", "stale-overwrite", "records=true"),
    ] {
        let text = named(name);
        let report = shows(&check_text(&text, &[]), 1, &[property, repair]);
        assert!(!report.contains("accept ="), "{report}");
        shows(
            &check_text(&text, &["--set", repair, "--deny-warnings"]),
            0,
            &[],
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
}

#[test]
fn an_idle_leader_behind_a_fence_is_one_line_from_passing() {
    let (fenced, line) = (named("lazy-fence"), r#"accept = ["belief-without-end"]"#);
    let result =
        "FAILED No write is stale and no update is lost. But a client that has lost the lock";
    let report = shows(&check_text(&fenced, &[]), 1, &[result, line]);
    assert!(
        !field(&report, "Fix").unwrap().contains("lease"),
        "{report}"
    );
    assert_check(&format!("{line}\n{fenced}"), 0, &[]);

    let leased = fenced.replace("owner = caller", "owner = caller for 9");
    assert_check(&leased, 1, &[line, "once a lease has passed"]);

    for rule in ["off", "writes"] {
        let unsafe_data = fenced.replace("\"reads\"", &format!("\"{rule}\""));
        let report = shows(&check_text(&unsafe_data, &[]), 1, &["lost-update"]);
        assert!(!report.contains("accept ="), "{report}");
    }
}
