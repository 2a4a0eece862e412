//! The corrected lines.

use super::{OUTBOX, check, designs, json, texts};
use crate::process::shows;

#[test]
#[ignore = "slow"]
fn every_printed_line_does_what_the_report_says() {
    let mut without_fix = Vec::new();
    for design in designs::all().filter(|design| design.together != "safe") {
        let job = &json(design.jobs, "")["job"];
        let choices = job["without_key"].as_array().unwrap().iter();
        for edit in choices.chain(Some(&job["fix"]).filter(|fix| !fix.is_null())) {
            let lines = texts(&edit["jobs"]).join(" | ");
            let accept = edit["remaining"]
                .as_str()
                .map(|harm| format!("--accept {harm}"));
            shows(&check(&lines, &accept.unwrap_or_default()), 0, &[]);
            shows(&check(&lines, "--set only-fault=none"), 0, &[]);
        }
        if job["fix"].is_null() || !job["fix"]["remaining"].is_null() {
            without_fix.push(design.name);
        }
    }
    assert_eq!(
        without_fix,
        [
            "row and event",
            "cache, unlocked delete",
            "cache, locked delete"
        ]
    );
}

#[test]
fn a_claim_is_no_fix_even_if_no_crash_is_asked_for() {
    for options in [
        "",
        "--set only-fault=lost-lock",
        "--property duplicate-effect",
        "--accept lost-work",
    ] {
        let job = &json(OUTBOX, options)["job"];
        assert_eq!(
            texts(&job["fix"]["jobs"]),
            [OUTBOX.replace("mail", "mail with key")],
            "{options}"
        );
    }
}

#[test]
fn without_a_key_the_report_offers_both_choices() {
    shows(
        &check(OUTBOX, ""),
        1,
        &[
            "at most once, with `--accept lost-work`: --job 'on schedule: lock; claim; call mail; unlock'",
            "at least once, with `--accept duplicate-effect`: as it is",
        ],
    );
}

#[test]
fn an_edit_that_leaves_a_harm_is_not_called_a_fix() {
    let output = check(
        "on request: lock; read row; write row; call broker; unlock",
        "",
    );
    shows(
        &output,
        1,
        &[
            "With the edit",
            "is no fix",
            "write row if unchanged",
            "No edit that was tried ends lost-work",
            "outbox",
        ],
    );
}

#[test]
fn a_token_is_not_advised_for_a_named_lock() {
    let job = "on request: lock; write row; unlock";
    shows(&check(job, ""), 1, &["write row with token"]);
    let text = shows(
        &check(job, "lease"),
        1,
        &["No edit that was tried ends stale-overwrite"],
    );
    assert!(!text.contains("with token"), "{text}");
}

#[test]
fn the_fix_completes_what_the_jobs_have() {
    for (jobs, fixed) in [
        (
            "on request: lock; read row; write row with token; unlock",
            "on request: lock; read row with token; write row with token; unlock",
        ),
        (
            "on request: lock; write x with token | on request: lock; read x; write x if unchanged",
            "on request: lock; write x with token | on request: lock; read x; write x if unchanged with token",
        ),
        (
            "on message: read row; claim and write row if unchanged; call pay with key",
            "on message: read row; call pay with key; claim and write row if unchanged",
        ),
    ] {
        assert_eq!(
            texts(&json(jobs, "")["job"]["fix"]["jobs"]).join(" | "),
            fixed
        );
    }
}

#[test]
fn a_choice_lists_every_job() {
    let output = check(&format!("{OUTBOX} | on request: read row; write row"), "");
    let both = format!(
        "duplicate-effect`: --job '{OUTBOX}' --job 'on request: read row; write row if unchanged'"
    );
    shows(&output, 1, &[&both]);
}

#[test]
fn an_edit_that_suffices_for_the_chosen_faults_says_so() {
    let jobs =
        "on request: lock; read row; fill cache; unlock | on request: write row; delete cache";
    shows(
        &check(jobs, "--set only-fault=none"),
        1,
        &["passes with your faults"],
    );
}
