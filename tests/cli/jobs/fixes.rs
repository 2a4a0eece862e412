//! The corrected lines.

use super::{OUTBOX, check, designs, json, texts, violated};
use crate::process::{check_text, shows};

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
        for question in job["restatements"].as_array().unwrap() {
            let run = json(&texts(&question["jobs"]).join(" | "), "");
            let ends = texts(&question["ends"]);
            assert!(
                violated(&run).iter().all(|harm| !ends.contains(harm)),
                "{question}"
            );
        }
        if job["fix"].is_null() || !job["fix"]["remaining"].is_null() {
            without_fix.push(design.name);
        }
    }
    assert_eq!(
        without_fix,
        ["two writes", "purge beside a payment", "cache of two rows"]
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
fn the_choices_without_a_key_leave_a_safe_job_alone() {
    for safe in [
        "on message: claim and increment stock",
        "on message: skip if done and increment stock and mark done",
        "on message: call pay with key; claim and insert ledger",
        "on message: skip if done; call pay with key; mark done",
    ] {
        for mailer in [
            OUTBOX,
            "on schedule: claim; call mail; call sms; mark done; call fax",
        ] {
            let job = &json(&format!("{safe} | {mailer}"), "")["job"];
            let choices = job["without_key"].as_array().unwrap();
            assert!(!choices.is_empty(), "{safe} | {mailer}");
            for choice in choices {
                assert_eq!(texts(&choice["jobs"])[0], safe, "{choice}");
            }
        }
    }
}

#[test]
fn an_edit_that_leaves_a_violation_is_not_called_a_fix() {
    let output = check(
        "on request: lock; read row; write row; unlock; write copy in redis",
        "",
    );
    shows(
        &output,
        1,
        &[
            "With the edit",
            "is no fix",
            "write copy in redis with token",
            "No edit that was tried ends lost-work",
            "in one transaction",
        ],
    );
}

#[test]
fn a_token_is_not_advised_for_a_named_lock() {
    let job = "on request: lock; write row; unlock";
    shows(&check(job, ""), 1, &["write row with token"]);
    let text = shows(&check(job, "lease"), 1, &["lock in database; write row"]);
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
            "on message: claim and increment row; call pay with key",
            "on message: call pay with key; claim and increment row",
        ),
        (
            "on request: lock seat; read bookings; insert bookings; unlock",
            "on request: lock seat; read bookings and insert bookings; unlock",
        ),
        (
            "on message: try lock user; claim and insert order; unlock",
            "on message: lock user; claim and insert order; unlock",
        ),
        // Making the call first would move the read past it.
        (
            "on message: claim and read row and write row; call pay with key",
            "on message: claim and read row and write row and insert outbox | on schedule with retry: skip if done; call pay with key; mark done",
        ),
    ] {
        assert_eq!(
            texts(&json(jobs, "")["job"]["fix"]["jobs"]).join(" | "),
            fixed
        );
    }
}

#[test]
fn a_line_with_an_error_gets_no_fix() {
    let run = json("on schedule: read pending orders; increment total", "");
    assert!(
        run["job"]["fix"].is_null() && run["omissions"].is_array(),
        "{run}"
    );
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
fn a_stale_cache_is_fixed_with_a_lifetime() {
    let jobs =
        "on request: lock; read row; fill cache; unlock | on request: write row; delete cache";
    shows(
        &check(jobs, ""),
        1,
        &["fill cache with ttl", "can be stale until then"],
    );
}

#[test]
fn a_fix_for_a_named_property_ends_the_other_violations_too() {
    let job = "on message: lock user; read balance; call pay; write balance; unlock";
    shows(
        &check(job, "--property stale-decision"),
        1,
        &["claim and write balance if unchanged"],
    );
}

#[test]
fn a_withdrawal_debits_first_and_pays_from_an_outbox() {
    shows(
        &check(
            "on message: lock user; read balance; call pay; write balance; unlock user",
            "",
        ),
        1,
        &[
            "--job 'on message: lock user; read balance; claim and write balance if unchanged and insert outbox; unlock user'",
            "--job 'on schedule with retry: skip if done; call pay with key; mark done'",
            "needs a write that does not use a call's answer",
        ],
    );
}

#[test]
fn a_step_outside_the_lock_is_named_and_moved_inside() {
    for (job, outside) in [
        (
            "on request: lock; read stock; unlock; write stock",
            "`write stock` is outside the lock",
        ),
        (
            "on request: read stock; lock; write stock; unlock",
            "`read stock` is outside the lock",
        ),
    ] {
        let fixed = "'on request: lock; read stock; write stock if unchanged; unlock'";
        shows(
            &check(job, ""),
            1,
            &[outside, fixed, "commit before you unlock"],
        );
    }
}

#[test]
fn the_cause_of_a_repeat_names_the_step_outside_the_lock() {
    for (job, cause) in [
        (
            "on message: lock; skip if done; publish invoice; unlock; mark done",
            "`mark done` is outside the lock.",
        ),
        (
            "on message: skip if done; lock; publish invoice; mark done; unlock",
            "`skip if done` is outside the lock.",
        ),
    ] {
        shows(&check(job, "--set only-fault=redelivery"), 1, &[cause]);
    }
}

#[test]
fn a_restatement_is_a_question_and_never_the_fix() {
    for (jobs, question, restated) in [
        (
            "on schedule: try lock; read orders; call ship with key; write orders if unchanged; unlock",
            "Does `read orders` leave out the rows that are finished?",
            "read pending orders",
        ),
        (
            "on request: read parent; insert child | on request: delete parent and delete child",
            "Is `insert child` independent of `parent`?",
            "insert child; read parent",
        ),
        (
            "on request: lock; write log; unlock",
            "Does `write log` add a new row?",
            "insert log",
        ),
        (
            "on request: call quote; write price",
            "Does `call quote` only fetch data?",
            "'on request: write price'",
        ),
    ] {
        shows(&check(jobs, ""), 1, &[question, restated]);
        let fix = json(jobs, "")["job"]["fix"]["jobs"].to_string();
        assert!(!fix.contains(restated), "{fix}");
    }
}

#[test]
fn the_fix_of_a_file_can_be_pasted_into_it() {
    let job = "on schedule: lock customer-account; skip if done; call the-mail-service; call the-billing-service; mark done; unlock";
    let text = shows(
        &check_text(&format!("name = 'a'\njobs = ['{job}']"), &[]),
        1,
        &[],
    );
    let line = text
        .lines()
        .find_map(|line| line.strip_prefix("Fix "))
        .unwrap();
    shows(
        &check_text(&format!("name = 'a'\njobs = [\n{line}\n]"), &[]),
        0,
        &[],
    );
}

#[test]
fn a_limit_does_not_offer_the_unchanged_job_as_an_edit() {
    let job = "on schedule: lock; skip if done; read a; write a; call mail; mark done; unlock";
    for states in [400, 2_000, 10_000] {
        let unchecked = &json(job, &format!("--max-states {states}"))["job"]["unchecked"];
        assert_ne!(unchecked[0], job);
    }
}
