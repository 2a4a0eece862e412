//! The field `Needs`.

use super::{OUTBOX, check, json, texts};
use crate::process::shows;

const NO_FAULT: &str = "--set only-fault=none";

fn needs(jobs: &str, options: &str) -> Vec<String> {
    let run = json(jobs, options);
    Vec::from_iter(texts(&run["job"]["needs"]).into_iter().map(String::from))
}

/// Asserts that the jobs pass, and that the text report has each of these conditions.
#[track_caller]
fn passes_if(jobs: &str, options: &str, conditions: &[&str]) {
    shows(&check(jobs, options), 0, conditions);
}

/// Asserts that there are exactly these conditions, each of which is given by a part of its text.
#[track_caller]
fn assert_needs(jobs: &str, options: &str, parts: &[&str]) {
    let all = needs(jobs, options);
    let fits =
        all.len() == parts.len() && all.iter().zip(parts).all(|(it, part)| it.contains(part));
    assert!(fits, "{jobs}: {all:#?}");
}

#[test]
fn a_run_that_cron_does_not_repeat_fails_or_needs_a_retry() {
    let steps = "try lock; skip if done; call invoice with key; mark done; unlock";
    shows(
        &check(&format!("on schedule: {steps}"), ""),
        1,
        &["is never sent"],
    );
    let retry = "Something must repeat a failed run, with the same id";
    passes_if(&format!("on schedule with retry: {steps}"), "", &[retry]);
    passes_if(
        "on message: claim and insert ledger",
        "",
        &["have it redelivered"],
    );
    passes_if(
        "on schedule: try lock; delete expired; unlock",
        "",
        &["The next run must"],
    );
}

#[test]
fn a_commit_must_come_before_the_unlock_and_before_a_call() {
    let job = "on request: lock room in database; read stays; insert stays; unlock";
    passes_if(job, "", &["Commit `insert stays` before `unlock`"]);
    shows(
        &check(&format!("{job}; commit"), ""),
        1,
        &["broken even while the lock holds"],
    );
    passes_if(
        "on message: claim; call sms at most once",
        "",
        &["Commit `claim` before `call sms at most once`"],
    );
}

#[test]
fn a_phantom_from_any_job_needs_serializable_transactions() {
    for (jobs, row) in [
        (
            "on request: read team and insert members | on request: read members and delete team",
            "members",
        ),
        (
            "on request: read tags and write count | on request: ensure tags",
            "tags",
        ),
        ("on request: delete plans and insert plans", "plans"),
        (
            "on request: ensure a and write b | on request: delete a and write b",
            "a",
        ),
        (
            "on message: skip if done and increment a and mark done",
            "done_jobs",
        ),
    ] {
        let reason = format!("cannot lock rows of `{row}`");
        let level = "Run every transaction of these jobs at `SERIALIZABLE`";
        passes_if(jobs, "", &[level, &reason]);
        assert!(
            !needs(jobs, "")
                .concat()
                .contains("unique index that rejects"),
            "{jobs}"
        );
    }
    passes_if(
        "on request: read seats and insert seats",
        "",
        &["A unique index that rejects the insert is enough too"],
    );
}

#[test]
fn ensure_needs_its_unique_index() {
    for job in [
        "on request: ensure customer",
        "on request: lock; ensure customer; unlock",
    ] {
        passes_if(job, "", &["`ensure` needs a unique index on `customer`"]);
    }
}

#[test]
fn find_or_create_without_a_unique_index_fails() {
    shows(
        &check("on request: read customer; insert customer", ""),
        1,
        &["acts on old data"],
    );
}

#[test]
fn a_read_under_the_lock_must_not_come_from_an_earlier_snapshot() {
    passes_if(
        "on request: read user; lock; read credit; write credit; unlock | on request: write user",
        "--set only-fault=none --property lost-update",
        &[
            "`read credit` must get current data, and must not reuse an earlier fetch, an ORM's cache or an old snapshot",
        ],
    );
}

#[test]
fn a_locked_read_must_not_come_from_the_cache_of_an_orm() {
    for job in [
        "on request: read credit; read credit and write credit",
        "on request: read credit and write credit",
    ] {
        passes_if(
            job,
            "",
            &[
                "`read credit` must get current data, and must not reuse an earlier fetch, an ORM's cache",
            ],
        );
    }
}

#[test]
fn transactions_cannot_choose_between_row_locks_and_serializable() {
    assert_needs(
        "on request: read x, y and write x | on request: read x, y and write y",
        "",
        &[
            "`read x, y` must get current data, and must not reuse",
            "Read `x` and `y` with `FOR UPDATE` in every transaction",
            "No other code may change `x` or `y`",
        ],
    );
}

#[test]
fn a_version_must_survive_a_delete() {
    passes_if(
        "on request: read cart; write cart if unchanged | on request: delete cart and insert cart",
        "",
        &["Keep the version of `cart` in a row that is never deleted"],
    );
}

#[test]
fn a_version_test_that_matches_no_row_must_roll_back_the_claim() {
    assert_needs(
        "on message: read credit; claim and write credit if unchanged",
        "",
        &[
            "If `write credit if unchanged` does not match a row, roll back",
            "Every change of `credit`, in any code, must increment its version",
            "Identify a message",
            "`claim` must insert the id of the work into a deduplication table with a unique key",
            "have it redelivered",
        ],
    );
}

#[test]
fn the_id_of_a_message_has_the_name_of_the_job() {
    passes_if(
        "on message: claim and decrement stock | on message: claim and insert invoices",
        "",
        &["Identify a message by the job's name plus the message id that the sender has set"],
    );
}

#[test]
fn an_idempotency_key_has_the_number_of_the_step() {
    passes_if(
        "on message: publish event with key; publish event with key",
        "",
        &[
            "plus the number of the step",
            "the consumers of `event` must ignore duplicates too",
        ],
    );
}

#[test]
fn a_job_that_polls_is_identified_by_its_row_and_the_version() {
    let job = "on schedule: try lock; read pending users; call sync with key; write users if unchanged; unlock";
    passes_if(
        job,
        "",
        &[
            "the id of the row in `users`, never by the scheduled time",
            "If a row can become pending again, add the row's version",
        ],
    );
    shows(
        &check(&format!("{job} | on request: write users"), ""),
        1,
        &[],
    );
}

#[test]
fn a_fetch_of_data_that_can_change_is_a_read_that_fails() {
    let jobs = "on message: read plan in stripe; write copy | on request: write plan";
    shows(&check(jobs, ""), 1, &["broken even while nothing fails"]);
}

#[test]
fn other_steps_have_their_conditions() {
    for (jobs, condition) in [
        (
            "on schedule: read source; set flag | on request: increment source",
            "`set flag` must store a constant",
        ),
        (
            "on request: lock in database; read row; write row; unlock",
            "do not let a connection pooler share",
        ),
        (
            "on request: lock; write row with token; unlock",
            "Store the lock's fencing token in `row`",
        ),
        (
            "on schedule: claim and insert ledger",
            "the job's name plus its scheduled time",
        ),
        (
            "on request: read a in redis and write a",
            "atomic with a script or a transaction",
        ),
        (
            "on request: read a, b; insert report | on request: write a and write b",
            "Get the rows of `read a, b` with one query",
        ),
        (
            "on request: read user; read seats; write user if unchanged and insert seats",
            "All work that shares `seats` must write the same row of `user`",
        ),
        (
            "on schedule: read pending mails; call send with key; delete mails | on request: insert mails",
            "Delete only the rows that you read from `mails`",
        ),
        (
            "on request: insert items | on request: write items",
            "must replace the inserted rows too",
        ),
        (
            "on request: read pending a and set a | on request: delete a",
            "After `delete a`, a row that still needs work must still match the query that `read pending`",
        ),
        (
            "on request: insert outbox | on schedule with retry: publish event with key",
            "If a run sends a row of `outbox`, use the row's id instead of the time, and select all unsent rows",
        ),
    ] {
        passes_if(jobs, "", &[condition]);
    }
}

#[test]
fn a_lock_has_conditions_only_if_the_result_relies_on_it() {
    assert_needs(
        "on request: lock; read row; write row; unlock",
        NO_FAULT,
        &[
            "Commit `write row` before `unlock`",
            "`read row` must get current data, and must not reuse",
            "All work that takes `lock` for `row` must use the same key",
            "No other code may change `row`",
        ],
    );
    assert_needs(
        "on request: lock; read row; write row if unchanged; unlock",
        "",
        &[
            "The key of `lock` must expire",
            "roll back",
            "must increment its version",
        ],
    );
}

#[test]
fn a_lock_beside_a_version_has_no_conditions_even_if_it_is_never_lost() {
    for (jobs, options) in [
        (
            "on request: lock; read row; write row if unchanged; unlock",
            NO_FAULT,
        ),
        (
            "on message: lock; read row; write row if unchanged; unlock",
            "",
        ),
    ] {
        let all = needs(jobs, options).concat();
        assert!(all.contains("must increment its version"), "{all}");
        assert!(
            !all.contains("same key") && !all.contains("before `unlock`"),
            "{all}"
        );
    }
}

#[test]
fn conditions_that_the_result_does_not_rely_on_are_left_out() {
    assert_needs("on request: increment a and insert b", "", &[]);
    assert_needs(
        "on request: read a; fill cache with ttl | on request: write a",
        "",
        &[],
    );
    for (jobs, options, absent) in [
        (
            "on message: claim and insert ledger",
            NO_FAULT,
            "redelivered",
        ),
        (
            "on message: claim; call sms at most once",
            "",
            "redelivered",
        ),
        (
            "on message: skip if done; call pay with key; mark done",
            "",
            "Keep the record",
        ),
        (
            "on request: try lock; increment a; unlock",
            "",
            "must expire",
        ),
        (
            "on request: lock in database; delete a and insert a; unlock",
            "",
            "SERIALIZABLE",
        ),
        (
            "on message: claim and ensure a and increment a",
            "",
            "SERIALIZABLE",
        ),
        (
            "on schedule: read pending a and set a | on request: insert a",
            "",
            "SERIALIZABLE",
        ),
        (
            "on request: read a, b; write a, b if unchanged",
            "",
            "one query",
        ),
        (
            "on request: read price, cart; write cart if unchanged | on request: write price",
            "",
            "the same row",
        ),
    ] {
        passes_if(jobs, options, &[]);
        let all = needs(jobs, options);
        assert!(!all.concat().contains(absent), "{jobs}: {all:#?}");
    }
}

#[test]
fn a_failing_report_says_which_column_relies_on_each_condition() {
    assert_needs(
        OUTBOX,
        "",
        &[
            "With the fix: The key of `lock` must expire",
            "With the fix: Make each idempotency key",
            "With the fix: `mail` must remember",
            "In both cases: Identify a run",
            "As it is: Commit `mark done` before `unlock`",
            "As it is: `skip if done` must get current data, and must not reuse",
            "As it is: All instances of a job must use the same key",
            "As it is: Keep the record",
        ],
    );
}

#[test]
fn a_column_without_a_safe_row_has_no_conditions() {
    let all = needs("on request: read row; lock; write row; unlock", "");
    let is_of_fix = |need: &String| need.starts_with("With the fix: ");
    assert!(!all.is_empty() && all.iter().all(is_of_fix), "{all:#?}");
}

#[test]
fn a_pass_with_an_accepted_violation_has_the_conditions_of_its_safe_rows() {
    passes_if(
        "on request: lock; read row; write row; unlock",
        "--accept lost-update",
        &["Commit `write row` before `unlock`"],
    );
}

#[test]
fn a_long_report_prints_every_condition_at_the_start_of_a_line() {
    let jobs = "on message: lock user; read balance; call pay; write balance; unlock";
    let all = needs(jobs, "");
    assert!(all.len() > 8, "{all:#?}");
    let conditions = Vec::from_iter(all.iter().map(|need| need.split_once(": ").unwrap().1));
    let text = shows(&check(jobs, ""), 1, &conditions);
    assert!(text.contains("Needs   With the fix:\n"), "{text}");
    for condition in conditions {
        let start = format!("\n        - {}", &condition[..30]);
        assert!(text.contains(&start), "{condition}\n{text}");
    }
}
