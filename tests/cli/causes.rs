//! Models with one planted bug each. The cause must name it within four rows, and the report must quote its line.

use super::fixtures::named;
use crate::process::{check_text, field, run, shows, stdout};

fn assert_cause(model: &str, property: &str, line: &str, cause: &str) {
    let file = format!("tests/cli/models/{model}.toml");
    let output = run(&format!("check {file} --threads 1 --property {property}"));
    shows(
        &output,
        1,
        &[&format!("Cause {cause}"), &format!("--> {file}:")],
    );
    assert!(textwrap::wrap(cause, 72).len() <= 4);
    let report = stdout(&output);
    assert_eq!(
        report.lines().filter(|it| *it == line).count(),
        1,
        "{report}"
    );
}

#[test]
fn a_sum_that_lets_a_client_hold_is_named() {
    assert_cause(
        "votes-added-up",
        "lost-update",
        "45 | votes = votes + n",
        "A's `acquire` on server 3 is lost at tick 1. B sets `votes` to 2 at tick 2 (line 45). B wrongly believes at \
         tick 3 that it holds the lock with 1 of 3 leases, after `if votes >= 2` (line 46). B reads at tick 3, does not see A's write at tick \
         3, and overwrites it.",
    );
}

#[test]
fn a_call_that_blocks_the_watchdog_is_named() {
    assert_cause(
        "blocked-watchdog",
        "lost-update",
        "60 | renew: if not lock.renew within 60s",
        "A's `renew` is lost at 10.02 s. A's watchdog waits at `if not lock.renew within 60s` (line 60) from 10.012 \
         s on. A's lease expires at 30.01 s. A's `update` is executed without a check. A reads at 22 ms, does not see \
         B's write at 40.1 s, and overwrites it.",
    );
}

#[test]
fn a_write_that_lowers_the_fence_is_named() {
    assert_cause(
        "lowered-fence",
        "lost-update",
        "29 | epoch = token",
        "A pauses before open from tick 1 to 7. A's lease expires at tick 6. A's `attach` sets `epoch` to 1 at \
         tick 7 (line 29). A's `put` passes `refuse if token < epoch` (line 36) with token = 1, epoch = 1. B reads \
         at tick 8, does not see A's write at tick 9, and overwrites it.",
    );
}

#[test]
fn a_job_that_takes_the_next_token_is_named() {
    assert_cause(
        "job-outlives-its-term",
        "stale-overwrite",
        "57 | resign: drop",
        "A pauses from tick 1 to 5. A's lease expires at tick 4. A gives up the lock at tick 6 (line 57), but \
         its compactor keeps working. B pauses from tick 6 on. A's elector sets `term` to 3 at tick 8 (line 49). A's \
         write at tick 8, under an older lease, overwrites B's write.",
    );
}

#[test]
fn a_rule_that_does_not_run_is_named() {
    assert_cause(
        "dead-waiter",
        "stuck-lock",
        "24 | rule sweep for any c in line, when heard[c] is over and owner is not nobody",
        "B crashes at tick 0. A repeats `poll`, which is rejected after `refuse unless owner is nobody and first …` \
         (line 16) with line = [B, A], owner = nobody. The rule `sweep` (line 24) does not run. From tick 3 on, A \
         wants the lock, but nobody gets it again.",
    );
}

#[test]
fn a_thread_that_stops_the_heartbeat_is_named() {
    assert_cause(
        "heartbeat-stopped-early",
        "lost-update",
        "52 | stop heart",
        "A's main stops `heart` at 6 ms (line 52). A's job waits at `wait 1s..25s` (line 64) from 5 ms to 11.03 s. A's \
         lease expires at 10 s. A's `put` is executed without a check. A reads at 5 ms, does not see B's write at 11.02 s, \
         and overwrites it.",
    );
}

#[test]
fn a_notice_that_is_taken_for_a_grant_is_named() {
    assert_cause(
        "wake-up-as-grant",
        "belief-overlap",
        "46 | if not woken",
        "C's `children` is rejected at tick 2 (line 44). B's `delete` wakes C with the notification `deleted` (line 35). \
         C wrongly believes at tick 6 that it holds the lock, after `if not woken` (line 46). Now 2 clients believe that they hold \
         the lock: A since tick 2 and C since tick 6.",
    );
}

#[test]
fn a_writer_without_a_grant_is_named() {
    let once = named("goes-on-unlocked");
    let again = once
        .replace("wait any\nwant", "wait any\nagain: want")
        .replace("      lock.release\n", "      lock.release\ngo to again\n");
    for model in [once, again] {
        let output = check_text(
            &model,
            &["--set", "reads=true", "--property", "lost-update"],
        );
        shows(
            &output,
            1,
            &[
                "`acquire` is rejected at",
                "writes without holding the lock.",
            ],
        );
    }
}

#[test]
fn a_value_whose_lock_nobody_takes_is_named() {
    let parts = [
        "FAILED The data is not safe: lost updates can happen.",
        "Cause A and B write db.balance[3] without holding the lock redis.lock[3]. B reads db.balance[3] at tick 1,",
        "Write a value only after its lock has been granted.",
    ];
    shows(&check_text(&named("transfer"), &[]), 1, &parts);
}

#[test]
fn a_table_of_values_is_offered_the_table_of_locks() {
    let model = named("transfer").replace(" guarded by redis.lock", "");
    shows(
        &check_text(&model, &[]),
        2,
        &["`data guarded by redis.lock`"],
    );
}

#[test]
fn a_folded_row_counts_each_round_once() {
    let plain = named("poll-count");
    let with_ids = plain.replace(
        "  try: if",
        "  last = attempt\n  attempt = fresh id\n  if attempt is last\n    stop\n  try: if",
    );
    for model in [plain, with_ids] {
        let report = shows(&check_text(&model, &[]), 1, &[]);
        let (timeline, _) = report.split_once("\nFolded").expect(&report);
        let counts = timeline.split('×').skip(1).map(|rest| {
            let digits = rest.split(|char: char| !char.is_ascii_digit()).next();
            digits.unwrap().parse::<u32>().unwrap()
        });
        // A round takes 100 ms to 170 ms, and the row covers nearly 10 s.
        let [answers, requests] = Vec::from_iter(counts)[..] else {
            panic!("{report}");
        };
        assert!((55..100).contains(&requests), "{report}");
        assert!(answers.abs_diff(requests) <= 1, "{report}");
    }
}

#[test]
fn a_margin_is_suggested_only_for_a_duration_that_ends() {
    let next = |model: &str| field(&stdout(&check_text(model, &[])), "Next").unwrap();
    let literal = named("poll-count");
    assert!(!next(&literal).contains("margin"), "{}", next(&literal));
    for (limit, length) in [("10s", "limit"), ("20s", "limit / 2")] {
        let model = literal.replace("patience for 10s", &format!("patience for {length}"));
        let next = next(&format!("{model}[parameter]\nlimit = \"{limit}\"\n"));
        assert!(next.contains(".toml limit --property"), "{next}");
    }
}

#[test]
fn a_message_is_named_only_if_its_receiver_plays_a_part() {
    let cause = |options| {
        let report = stdout(&run(&format!("check redis-failover --variant {options}")));
        field(&report, "Cause").expect(&report)
    };
    let restart = cause("empty-restart --set wait-for=0 --property grant-overlap");
    assert!(
        restart.starts_with("Server 1's restart forgets A's lease"),
        "{restart}"
    );
    let failover = cause("cut-off --property double-grant");
    assert!(
        failover.contains("The `copy` that redis 1 sends to redis "),
        "{failover}"
    );
}

#[test]
fn the_call_that_blocks_a_polling_loop_is_named() {
    let text = named("poll-cause");
    let attempt = "  try: if table.insert\n         break\n";
    let test_first =
        (text.replace(attempt, "")).replace("  wait 1\n", &format!("{attempt}  wait 1\n"));
    // Here the test could lead to the lock too.
    let takeover = text.replace("         stop\n", "         break\n");
    let read_only = (text.replace(
        "if table.insert\n",
        "if table.is-free\n         add: table.insert\n",
    ))
    .replace(
        "operation insert",
        "operation is-free\n  return row is nobody\n\noperation insert",
    );
    for (model, call) in [
        (&text, "insert"),
        (&test_first, "insert"),
        (&takeover, "insert"),
        (&read_only, "is-free"),
    ] {
        let cause = format!("repeats `{call}`, which is rejected");
        shows(
            &check_text(model, &["--property", "stuck-lock"]),
            1,
            &[&cause],
        );
    }
}

#[test]
fn the_restart_of_a_timer_that_outlasts_the_lock_is_shown() {
    let text = named("timer-restart");
    let longer_timer = text
        .replace("  valid: timer", "  valid: timer\n  shift: timer")
        .replace("take: want", "take: want\n      start shift for 10m")
        .replace("wait 20s", "wait 20s\nwait until shift is over");
    // These restarts are folded, except for the last.
    let frequent = text.replace("repeat 2\n  wait 12s", "repeat 12\n  wait 2s");
    for (model, rows) in [(&text, 2), (&longer_timer, 2), (&frequent, 1)] {
        let output = check_text(model, &["--property", "belief-overlap"]);
        let report = shows(&output, 1, &["A's timer `valid`, restarted at 24"]);
        assert!(report.matches("restarts").count() >= rows, "{report}");
    }
}
