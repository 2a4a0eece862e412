//! The corrected lines.

use serde_json::Value;

use super::{OUTBOX, check, designs, json, texts, violated};
use crate::process::{check_text, shows};

fn fix_of(jobs: &str, options: &str) -> Option<String> {
    let run = json(jobs, options);
    Some(texts(run["job"]["fix"].get("jobs")?).join(" | "))
}

/// Pastes every line that a report on jobs has printed.
pub(super) fn assert_advice_holds(run: &Value) {
    let job = &run["job"];
    let choices = job["without_key"].as_array().unwrap().iter();
    for fix in choices.chain(Some(&job["fix"]).filter(|fix| !fix.is_null())) {
        shows(&check(&texts(&fix["jobs"]).join(" | "), ""), 0, &[]);
    }
    for question in job["restatements"].as_array().unwrap() {
        let run = json(&texts(&question["jobs"]).join(" | "), "");
        let ends = texts(&question["ends"]);
        assert!(
            violated(&run).iter().all(|harm| !ends.contains(harm)),
            "{question}"
        );
    }
}

/// Takes back each phrase that the fix has added, in the text of the lines.
fn assert_each_phrase_is_needed(jobs: &str, fix: &str) {
    for phrase in [" with key", " if unchanged", " with token", "claim and "] {
        for (start, _) in fix.match_indices(phrase).filter(|_| !jobs.contains(phrase)) {
            let smaller = fix[..start].to_owned() + &fix[start + phrase.len()..];
            assert!(!check(&smaller, "").status.success(), "`{smaller}` passes");
        }
    }
}

#[test]
#[ignore = "slow"]
fn every_printed_line_does_what_the_report_says() {
    let mut without_fix = Vec::new();
    for design in designs::all().filter(|design| design.together != "safe") {
        let run = json(design.jobs, "");
        assert_advice_holds(&run);
        match run["job"]["fix"].get("jobs") {
            Some(fix) => assert_each_phrase_is_needed(design.jobs, &texts(fix).join(" | ")),
            None => without_fix.push(design.name),
        }
    }
    assert_eq!(
        without_fix,
        ["two writes", "purge beside a payment", "cache of two rows"]
    );
}

#[test]
fn a_fix_has_only_the_edits_that_it_needs() {
    for (jobs, fixed) in [
        // A record of the row's id would skip a ticket that becomes due again.
        (
            "on schedule: lock; read pending tickets; write tickets; call notify; unlock",
            "on schedule: lock; read pending tickets; call notify with key; write tickets; unlock",
        ),
        (
            "on request: lock a; read a; write a; unlock | on request: lock b in database; read b; write b; unlock",
            "on request: lock a; read a; write a if unchanged; unlock | on request: lock b in database; read b; write b; unlock",
        ),
        (
            "on request: read a and write a | on request: read b; write b",
            "on request: read a and write a | on request: read b; write b if unchanged",
        ),
        (
            "on message: call log at least once; call pay",
            "on message: call log at least once; call pay with key",
        ),
        (
            "on request: lock in database; read counter; write counter; unlock; commit",
            "on request: lock in database; read counter; write counter; commit; unlock",
        ),
    ] {
        assert_eq!(fix_of(jobs, "").as_deref(), Some(fixed));
    }
}

#[test]
fn a_fix_never_makes_a_transaction_outside_the_main_database() {
    for jobs in [
        "on request: insert events; insert buffer in redis",
        "on request: write file in s3; write checksum in s3",
        "on message: increment total in redis",
        "on request: write status in redis; publish changed",
    ] {
        assert_eq!(fix_of(jobs, ""), None, "{jobs}");
        shows(
            &check(jobs, ""),
            1,
            &["A transaction of the main database cannot include"],
        );
    }
    assert_eq!(
        fix_of("on message: set flag in redis; insert a; insert b", "").unwrap(),
        "on message: set flag in redis; claim and insert a and insert b"
    );
}

#[test]
fn a_fix_says_which_rows_it_assumes_to_be_in_one_database() {
    for (jobs, things) in [
        ("on request: insert a; insert b", "`a` and `b`"),
        (
            "on message: increment total",
            "`total` and the deduplication record",
        ),
        ("on request: insert a; publish created", "`a` and `outbox`"),
    ] {
        let assumption = format!("{things} must be in one database. If a row is elsewhere");
        shows(&check(jobs, ""), 1, &[&assumption, " in s3`"]);
    }
    for jobs in [
        "on request: insert a in database; insert b in database",
        "on request: read a, b; write a, b",
    ] {
        let text = shows(&check(jobs, ""), 1, &[]);
        assert!(!text.contains("elsewhere"), "{text}");
    }
}

#[test]
fn a_fix_keeps_every_step_under_its_lock() {
    for (jobs, fixed) in [
        (
            "on request: lock seat; insert a; unlock; insert b",
            "on request: lock seat; insert a and insert b; unlock",
        ),
        (
            "on request: lock seat; read bookings; unlock; insert bookings",
            "on request: lock seat; read bookings and insert bookings; unlock",
        ),
        (
            "on request: lock account; insert a; call provision; unlock",
            "on request: lock account; insert a and insert outbox; unlock | on schedule with retry: lock account; skip if done; call provision with key; mark done; unlock",
        ),
    ] {
        assert_eq!(fix_of(jobs, "").as_deref(), Some(fixed));
    }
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
            "If `mail` does not take an idempotency key, accept a repeated call: --job 'on schedule: lock; skip if done; call mail at least once; mark done; unlock'",
            "Or accept a lost call: --job 'on schedule: lock; claim; call mail at most once; unlock'",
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
fn an_edit_that_leaves_a_violation_is_not_printed() {
    let job = "on request: lock; read row; write row; unlock; write copy in redis";
    let text = shows(
        &check(job, ""),
        1,
        &["None of the changes that Fencepost tried"],
    );
    assert!(!text.contains("if unchanged"), "{text}");
}

#[test]
fn a_call_that_may_be_lost_follows_the_commit_without_an_outbox() {
    let job = &json("on message: read balance; call pay; write balance", "")["job"];
    assert_eq!(
        texts(&job["without_key"][1]["jobs"]),
        ["on message: read balance; claim and write balance if unchanged; call pay at most once"]
    );
}

#[test]
fn a_call_without_any_fix_can_be_accepted_as_lost() {
    shows(
        &check("on request: write status in redis; publish changed", ""),
        1,
        &[
            "The check passes if you accept a lost call: --job 'on request: write status in redis; publish changed at most once'",
        ],
    );
}

#[test]
fn fewer_faults_do_not_change_a_fix_that_passes_under_all_faults() {
    let job = "on message: lock; read points; write points; call notify; unlock";
    let fix = fix_of(job, "").unwrap();
    assert_eq!(fix_of(job, "--set only-fault=crash"), Some(fix));
}

#[test]
fn a_fix_passes_with_denied_warnings() {
    let options = "--accept duplicate-effect --deny-warnings";
    let fixed = fix_of(
        "on schedule: call mail | on request: read a; write a",
        options,
    )
    .unwrap();
    shows(&check(&fixed, options), 0, &[]);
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
    let both = "mail at least once; mark done; unlock' --job 'on request: read row; write row if unchanged'";
    shows(&output, 1, &[both]);
}

#[test]
fn a_stale_cache_is_fixed_with_a_lifetime() {
    let jobs =
        "on request: lock; read row; fill cache; unlock | on request: write row; delete cache";
    shows(
        &check(jobs, ""),
        1,
        &["fill cache with ttl", "can be stale until it expires"],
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
            "--job 'on schedule with retry: lock user; skip if done; call pay with key; mark done; unlock'",
            "the second job must store it with `claim`",
        ],
    );
    let storing = "on schedule with retry: lock user; skip if done; call pay with key; claim and insert responses; unlock";
    shows(&check(storing, ""), 0, &[]);
}

#[test]
fn the_cause_names_a_step_outside_the_lock() {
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
        let fixed = job.replace("write stock", "write stock if unchanged");
        shows(&check(job, ""), 1, &[outside, &fixed]);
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
fn a_limit_never_lets_an_unchecked_fix_be_printed() {
    let job = "on schedule: lock; skip if done; read a; write a; call mail; mark done; unlock";
    for states in [400, 2_000, 10_000] {
        let options = format!("--max-states {states}");
        match fix_of(job, &options) {
            Some(fix) => shows(&check(&fix, &options), 0, &[]),
            None => shows(
                &check(job, &options),
                1,
                &["The search for a fix stopped at a limit"],
            ),
        };
    }
}
