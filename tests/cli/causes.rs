//! Models with one planted bug each. The cause must name it within four rows, and the report must quote its line.

use crate::process::{run, shows, stdout};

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
        "A's `acquire` on server 3 is lost at tick 1. B sets `votes` to 2 at tick 2 (line 45). B acts as holder at \
         tick 3 with 1 of 3 leases, after `if votes >= 2` (line 46). B reads at tick 3, misses A's write at tick \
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
         s on. A's lease expires at 30.01 s. A's `update` is executed without a check. A reads at 22 ms, misses \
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
         at tick 8, misses A's write at tick 9, and overwrites it.",
    );
}

#[test]
fn a_job_that_takes_the_next_token_is_named() {
    assert_cause(
        "job-outlives-its-term",
        "stale-overwrite",
        "57 | resign: drop",
        "A pauses from tick 1 to 5. A's lease expires at tick 4. A stops acting as holder at tick 6 (line 57), but \
         its compactor keeps working. B pauses from tick 6 on. A's elector sets `term` to 3 at tick 8 (line 49). A's \
         write at tick 8, under an older grant, overwrites B's write.",
    );
}

#[test]
fn a_rule_that_does_not_run_is_named() {
    assert_cause(
        "dead-waiter",
        "stuck-lock",
        "24 | rule sweep for any c in line, when heard[c] is over and owner is not nobody",
        "B crashes at tick 0. A repeats `poll`, which is refused after `refuse unless owner is nobody and first …` \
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
         lease expires at 10 s. A's `put` is executed without a check. A reads at 5 ms, misses B's write at 11.02 s, \
         and overwrites it.",
    );
}

#[test]
fn a_notice_that_is_taken_for_a_grant_is_named() {
    assert_cause(
        "wake-up-as-grant",
        "belief-overlap",
        "46 | if not woken",
        "C's `children` is refused at tick 2 (line 44). B's `delete` wakes C with the notice `deleted` (line 35). \
         C acts as holder at tick 6 without a grant, after `if not woken` (line 46). Now 2 clients act as holder \
         of the lock: A since tick 2 and C since tick 6.",
    );
}
