//! A model that is large enough for the shortcuts of the search has the result of a small one.

use super::fixtures::model;
use super::saved_schedules::round_trip;
use crate::process::{check_text, directory_with, shows};
use crate::server::{browse, request};

const RETRY: &str =
    "loop\n  ask: if bank.charge within 2   # the retry pays again\n         stop\n  wait 2\n";
const PAID_TWICE: &str = "FAILED (violated: duplicate-effect";

#[track_caller]
fn assert_at_any_size(text: &str, code: i32, part: &str) {
    for size in ["idle=2", "idle=44"] {
        shows(&check_text(text, &["--set", size]), code, &[part]);
    }
}

/// The model whose link fills, with other code in place of the retries.
fn instead_of_retries(code: &str) -> String {
    let text = model("soundness/retry-fills-a-link");
    assert!(text.contains(RETRY));
    text.replace(RETRY, code)
}

#[test]
#[ignore = "slow"]
fn a_thread_can_wait_at_a_lost_call_after_a_timeout() {
    assert_at_any_size(&model("soundness/lost-call-after-timeout"), 1, PAID_TWICE);
}

#[test]
#[ignore = "slow"]
fn a_rule_at_its_deadline_can_precede_an_urgent_rule_at_any_lease() {
    let text = model("soundness/deadline-beside-urgent-rule");
    for ttl in ["ttl=74", "ttl=75", "ttl=120"] {
        let settings = ["--set", ttl, "--set", "idle=60"];
        shows(&check_text(&text, &settings), 1, &[PAID_TWICE]);
    }
}

#[test]
#[ignore = "slow"]
fn a_long_partition_can_end_together_with_a_long_lease() {
    let text = model("soundness/healing-beside-urgent-rule").replace("length = 2", "length = 64");
    let settings = ["--set", "ttl=64", "--set", "idle=16"];
    shows(&check_text(&text, &settings), 1, &[PAID_TWICE]);
}

#[test]
#[ignore = "slow"]
fn a_full_link_grows_until_the_retry_pays_twice() {
    assert_at_any_size(&model("soundness/retry-fills-a-link"), 1, PAID_TWICE);
}

#[test]
#[ignore = "slow"]
fn a_link_that_has_grown_enough_gives_a_proof_without_bounds() {
    let text = instead_of_retries("pay: send bank.charge\nwait 9\nask: send bank.begin\n");
    assert_at_any_size(&text, 0, "Every possible execution was explored");
}

#[test]
#[ignore = "slow"]
fn a_link_that_always_fills_gives_no_proof() {
    let retries = "pay: send bank.charge\nloop\n  wait 4\n  ask: send bank.status\n";
    let status = "operation status\n  wait until settled\n\noperation charge";
    let text = instead_of_retries(retries).replace("operation charge", status);
    assert_at_any_size(&text, 3, "messages pile up");
    // With faster steps, this loop fills any link in one tick.
    assert_at_any_size(&text.replace("  wait 4\n", ""), 3, "messages pile up");
}

/// Only four requests in one tick pay twice.
#[test]
#[ignore = "slow"]
fn a_burst_of_messages_gets_more_room() {
    let charge = "  if burst is over\n    count = 0\n    start burst for 1\n  if count < 4\n    count = count + 1\n  \
                  if count is 4\n    effect pay\n    effect pay\n";
    for calls in [
        "repeat 12\n  ask: send bank.charge\n",
        "loop\n  ask: send bank.charge\n  wait any\n",
    ] {
        let text = instead_of_retries(calls)
            .replace("  effect pay\n  wait until settled\n", charge)
            .replace("  settled: yes/no\n", "  count:   0..4\n  burst:   timer\n");
        assert_at_any_size(&text, 1, PAID_TWICE);
    }
}

/// Only the sixth request pays again. The counters make the search large, as timers would not in a timed model.
#[test]
#[ignore = "slow"]
fn a_link_of_a_large_timed_model_grows() {
    let text = "name = 'm'\nparameter.size = 1\ntime.step = '10ms'\nnetwork.delay = '1s'\nclient.other.code = 'stop'\n\
        service.bank.code = '''\nstate\n  begun: yes/no\n  pad: 0..size per 1..3\n  count: 0..6\n\
        action grow for any n in 1..3, when not begun and pad[n] < size\n  pad[n] = pad[n] + 1\n\
        operation begin\n  begun = yes\n  for each n in 1..3\n    pad[n] = 0\n\
        operation charge\n  if count < 6\n    count = count + 1\n  if count is 1 or count is 6\n    effect pay\n  wait until not begun\n'''\n\
        client.worker.code = '''\nwait any\nbank.begin\nloop\n  ask: bank.charge within 3s\n  wait 2s\n'''\n";
    for size in ["size=1", "size=18"] {
        shows(&check_text(text, &["--set", size]), 1, &[PAID_TWICE]);
    }
}

/// The first request waits for 4 ticks. Only faster steps send the second before it ends.
#[test]
#[ignore = "slow"]
fn a_link_grows_if_only_faster_steps_fill_it() {
    let calls = "one: send bank.charge\nwait 4\na: flag = yes\nb: flag = no\nc: flag = yes\nd: flag = no\n\
                 two: if not flag\n       send bank.charge\n";
    let charge = "  if settled\n    effect pay\n    effect pay\n  settled = yes\n  start busy for 4\n  \
                  wait until busy is over\n  settled = no\n";
    let text = instead_of_retries(calls)
        .replace("  effect pay\n  wait until settled\n", charge)
        .replace(
            "  begun:   yes/no\n",
            "  begun:   yes/no\n  busy:    timer\n",
        );
    assert_at_any_size(&text, 1, "less than a tick");
}

/// With faster steps, the polling thread can always take another step, which looks like progress.
#[test]
#[ignore = "slow"]
fn time_that_stops_in_lockstep_is_an_error() {
    let code = "effect pay\nsend bank.charge\nloop\n  poll: bank.begin\non notice again\n  send bank.charge\n";
    let text = instead_of_retries(code)
        .replace("wait any\n", "thread main\nwait any\n")
        .replace(
            "  effect pay\n  wait until settled\n",
            "  refuse if settled\n  notify caller of again\n",
        )
        .replace("[network]\ndelay = 1\n", "");
    let (before, thread) = text.split_once("thread main\n").unwrap();
    let (thread, after) = thread.split_once("\non notice").unwrap();
    let text = format!(
        "{before}thread main\n  {}\non notice{after}",
        thread.replace('\n', "\n  ")
    );
    assert_at_any_size(&text, 2, "no time can pass");
}

#[test]
fn an_error_that_needs_a_larger_link_has_its_path() {
    let text = instead_of_retries(
        "state\n  tries: 0..2\nloop\n  ask: bank.charge within 2\n  tries = tries + 1\n  wait 2\n",
    );
    let text = text.replace("wait any\nbank.begin\nwait 60\n", "").replace(
        "  effect pay\n",
        "  if not begun\n    effect pay\n  begun = yes\n",
    );
    shows(
        &check_text(&text, &[]),
        2,
        &[
            "3 is outside the bounds",
            "the shortest path that leads there",
        ],
    );
}

#[test]
fn a_counterexample_that_needs_a_larger_link_runs_and_opens_in_the_explorer() {
    // `run` joins the ticks of a long wait, so its steps would differ from those of `check`.
    let text = model("soundness/retry-fills-a-link").replace("wait 60", "wait 6");
    let directory = directory_with(&[("model.toml", &text)]);
    let file = directory.path().join("model.toml");
    assert_eq!(round_trip(&[file.to_str().unwrap()]), 1);

    let (server, link) = browse("tests/soundness/retry-fills-a-link.toml");
    let (_, steps) = link.split_once("#/steps").unwrap();
    let (before_last, _) = steps.rsplit_once('/').unwrap();
    let states = request(server.addr, "GET", &format!("/.states{before_last}"));
    assert!(
        states.contains("200 OK") && states.contains("charge arrives"),
        "{states}"
    );
}
