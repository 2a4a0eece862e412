//! A newcomer must read each answer rightly: what breaks a lock, what repairs it, and what a pass means.

use fencepost_loader::template;

use super::fixtures::model;
use crate::process::{
    check_text, command, directory_with, field, run, run_in, shows, stdout, words,
};

#[test]
fn a_report_on_variants_begins_with_what_breaks_and_repairs_the_lock() {
    let text = shows(&run("check"), 0, &["fenced-reads safe with pauses"]);
    let opening = "study-guide: LOST UPDATES with 1 pause (variant unfenced)\nFix for unfenced: `--fencing reads` (checked).";
    assert!(text.starts_with(opening), "{text}");
}

#[test]
#[ignore = "slow"]
fn a_report_on_variants_has_one_line_for_each_and_one_fix() {
    let text = shows(
        &run("check redis-single"),
        0,
        &["The proofs assume: 2 clients"],
    );
    let list = text.split("\n\n").nth(2).unwrap();
    assert_eq!(list.lines().count(), 12, "{text}");
    assert_eq!(text.matches("(checked)").count(), 1, "{text}");
    let rest = [
        "With DEL instead of the script",
        "--set compare=true`",
        "no pause longer than 25 s",
    ];
    shows(&run("check redis-single --verbose"), 0, &rest);
}

#[test]
#[ignore = "slow"]
fn a_broken_variant_says_what_it_spares() {
    let lines = [
        "select-for-update violates stuck-lock with 1 pause; data safe within bounds",
        "version violates stuck-lock with 1 pause; no lost update within bounds",
        "host-fails violates stuck-lock with 1 crash server-restarts",
    ];
    shows(&run("check postgres-locks"), 0, &lines);
}

#[test]
fn a_row_that_says_never_has_a_negative_sentence() {
    for (options, least) in [("", 3), ("--verbose", 10)] {
        let text = stdout(&run(&format!(
            "check --fencing reads --set adversary.pauses=none {options}"
        )));
        let rows = Vec::from_iter(text.lines().filter_map(|line| line.split_once("  never  ")));
        assert!(rows.len() >= least, "{text}");
        for (property, sentence) in rows {
            let is_negative = sentence
                .split(' ')
                .any(|word| matches!(word, "no" | "never"));
            assert!(is_negative, "{property}: {sentence}");
        }
    }
}

#[test]
fn a_sound_first_variant_hides_no_broken_one() {
    let headline =
        "t: safe with pauses (variant fenced); LOST UPDATES with 1 pause (variant unfenced)";
    for format in ["human", "markdown"] {
        let text = stdout(&check_text(&template::text("t"), &["--format", format]));
        assert!(text.trim_start_matches('*').starts_with(headline), "{text}");
    }
}

#[test]
fn a_system_that_breaks_as_shipped_is_not_called_safe_first() {
    let text =
        template::text("t").replace("\n[[variant]]\n", "\n[[variant]]\nkind = \"as-shipped\"\n");
    let text = stdout(&check_text(&text, &[]));
    assert!(text.starts_with("t: LOST UPDATES with 1 pause"), "{text}");
}

#[test]
fn a_pass_over_a_defect_is_not_green() {
    for (line, label) in [
        ("check setnx-then-expire", "AS EXPECTED"),
        ("check --fencing on", "PASSED"),
    ] {
        let mut command = command(&words(line));
        let output = command
            .env_remove("NO_COLOR")
            .env("CLICOLOR_FORCE", "1")
            .output()
            .unwrap();
        let text = shows(&output, 0, &[&format!("\u{1b}[33m{label}")]);
        assert!(!text.starts_with("\u{1b}[32m"), "{text}");
    }
}

#[test]
fn a_tolerated_loss_names_the_flag_that_fails_on_it() {
    let reason = "the model accepts lost-update; `--property lost-update` makes it fail.";
    shows(
        &run("check --fencing on"),
        0,
        &[reason, "stale-overwrite never", "lost-update tolerated"],
    );
    shows(&run("check --fencing on --property lost-update"), 1, &[]);
}

#[test]
fn a_pass_without_faults_says_so_and_suggests_some() {
    shows(
        &run("check redis-single --variant defaults"),
        0,
        &[
            "PASSED Without faults, the lock works",
            "No faults were tried.",
            "margin redis-single pause --variant defaults fencepost",
            "--try-faults",
        ],
    );
}

#[test]
fn a_failure_without_a_fix_has_the_usual_repair_as_not_checked() {
    let options = ["--accept", "belief-overlap"];
    let text = stdout(&check_text(&model("cli/models/fail-open"), &options));
    let fix = field(&text, "Fix").unwrap();
    assert!(
        fix.starts_with("None found: the model has no other variant"),
        "{fix}"
    );
    assert!(
        fix.contains("unlocked-write (not checked): Write a value only after"),
        "{fix}"
    );
}

#[test]
fn an_expected_fail_open_does_not_end_in_passed() {
    let directory = directory_with(&[("m.toml", &model("cli/models/fail-open"))]);
    shows(&run_in(&directory, "check m.toml --save-expect"), 0, &[]);
    let parts = [
        "fail-open: violates belief-overlap with 1 lost message",
        "AS EXPECTED",
    ];
    let text = shows(&run_in(&directory, "check m.toml"), 0, &parts);
    assert!(
        !text.contains("PASSED") && !text.contains("Each variant"),
        "{text}"
    );
}

#[test]
fn a_changed_verdict_has_a_cause_and_no_outdated_summary() {
    let text = template::text("t");
    let summary = text
        .lines()
        .filter(|it| it.starts_with("summary"))
        .nth(1)
        .unwrap();
    let summary = summary.split('"').nth(1).unwrap();
    shows(&check_text(&text, &["--verbose"]), 0, &[summary]);
    let broken = text.replace("token < bar", "token > bar");
    let cause = "fenced: work-done is violated, but \"proved\" is expected. A";
    shows(&check_text(&broken, &[]), 1, &["t: NOT AS EXPECTED", cause]);
    let report = shows(&check_text(&broken, &["--verbose"]), 1, &[]);
    assert!(!words(&report).join(" ").contains(summary), "{report}");
}

#[test]
fn a_stopped_search_lists_its_unknown_properties_once() {
    let text = shows(
        &run("check --fencing off --max-states 5"),
        3,
        &["stopped before 11 properties"],
    );
    assert_eq!(text.matches("double-grant").count(), 1, "{text}");
}

#[test]
fn a_stopped_search_names_the_harm_that_it_tolerates() {
    let output = run("check --fencing on --max-states 2000");
    shows(
        &output,
        3,
        &[
            "Updates can still be lost. The search stopped",
            "--property lost-update",
        ],
    );
}

#[test]
fn the_legend_of_a_bounded_proof_claims_no_more() {
    let output = run("check --fencing reads --set pause=3 --verbose");
    shows(&output, 0, &["are proved only within the listed bounds"]);
}

#[test]
#[ignore = "slow"]
fn a_row_names_clock_drift_only_if_its_counterexample_has_some() {
    let rows = [
        "fast-clocks LOST UPDATES with clock drift",
        "fast-clocks-allowed-for violates work-done without faults",
    ];
    shows(&run("check redlock"), 0, &rows);
}
