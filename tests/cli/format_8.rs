//! The rules of model format 8, and what they do to older files.

use super::format_6::{assert_check, assert_proved, in_format, model};
use crate::process::{check_text, shows, stdout, unwrapped};

fn named(name: &str) -> String {
    model(&format!("cli/models/{name}"))
}

/// The opening of the report names the rule and the edit.
#[track_caller]
fn assert_only_warns(text: &str, rule: &str) {
    let (code, report) = unwrapped(&check_text(text, &[]));
    assert_eq!(code, 0, "{report}");
    let (opening, _) = report
        .split_once("`format = 8` enforces this")
        .expect(&report);
    assert!(opening.contains(rule) && !opening.contains(')'), "{report}");
    shows(
        &check_text(text, &["--deny-warnings"]),
        1,
        &["FAILED BY WARNINGS"],
    );
}

#[test]
fn unlimited_pauses_hide_no_lost_update_in_format_7_either() {
    for (name, bug, fix) in [
        ("cached-value", "cache-ttl = 4", "cache-ttl = 0"),
        ("unawaited-write", "send store.put", "store.put"),
    ] {
        let options = ["--property", "lost-update"];
        for text in [named(name), in_format(7, &named(name))] {
            shows(
                &check_text(&text, &options),
                1,
                &["FAILED (violated: lost-update"],
            );
            shows(&check_text(&text.replace(bug, fix), &options), 0, &[]);
        }
    }
}

#[test]
fn a_lost_wakeup_is_a_stuck_lock() {
    let text = named("late-subscription");
    assert_check(&text, 1, &["FAILED (violated: stuck-lock"]);
    assert_check(
        &text.replace("= caller", "= caller for 20"),
        1,
        &["FAILED (violated: stuck-lock"],
    );
    assert_only_warns(
        &in_format(7, &text),
        "VIOLATED with faster steps: stuck-lock",
    );
    assert_check(
        &text.replace("await released", "await released within 2"),
        0,
        &[],
    );
}

#[test]
fn a_lost_call_can_last_until_its_timeout_on_the_instant_network() {
    let timed = named("slow-timeout");
    let mut in_ticks = timed.replace("[time]\nstep = \"10ms\"", "");
    for (duration, ticks) in [
        ("\"15s\"", "5"),
        ("\"60s\"", "6"),
        ("\"2m\"", "2"),
        ("1s every 2s", "1 every 2"),
        ("5s", "1"),
    ] {
        in_ticks = in_ticks.replace(duration, ticks);
    }
    for (text, fix) in [(&timed, "timeout=3s"), (&in_ticks, "timeout=1")] {
        let options = ["--property", "belief-overlap", "--set", fix];
        shows(
            &check_text(text, &options[..2]),
            1,
            &["FAILED (violated: belief-overlap"],
        );
        shows(&check_text(text, &options), 0, &[]);
    }
    assert_only_warns(&in_format(7, &in_ticks), "VIOLATED if a lost call");
}

#[test]
fn a_lost_call_without_a_timeout_can_fail_on_a_network_with_a_delay() {
    let text = named("retried-charge");
    let timed = text.replace("[1, 2]", "['1s', '2s']\n[time]\nstep = '10ms'");
    for text in [&text, &timed] {
        assert_check(text, 1, &["FAILED (violated: duplicate-effect"]);
        assert_only_warns(&in_format(7, text), "VIOLATED if a lost call");
        assert_check(&text.replace("lost-answers", "loss"), 0, &[]);
    }
}

#[test]
#[ignore = "slow"]
fn a_leader_whose_reads_are_all_refused_does_no_work() {
    let text = named("refused-reads");
    assert_check(&text, 1, &["FAILED (violated: work-done"]);
    assert_only_warns(&in_format(7, &text), "VIOLATED if all refused calls count");
    let late_fence = "read value\n  refuse if token < bar\n  bar = token";
    for reworded in [
        text.replace(
            "refuse if token < bar\n  bar = token\n  read value",
            late_fence,
        ),
        text.replace("store", "table"),
    ] {
        assert_ne!(reworded, text);
        assert_check(&reworded, 1, &["FAILED (violated: work-done"]);
    }
    assert_check(&text.replace("newest", "token"), 0, &[]);
}

#[test]
#[ignore = "slow"]
fn a_leader_that_retries_a_refused_call_for_ever_does_no_work() {
    for call in ["read", "write"] {
        let text = format!(
            "format = 8\nname = 'm'\nrequire = ['work-done']\n\
             [service.lock]\ncode = '''\nstate\n  owner: grant\n  last: counter\n\
             operation take\n  owner = caller\n  raise last\n  return last\n'''\n\
             [service.db]\nuse = 'library/store'\nfencing = 'reads'\n\
             [client.leader]\ncode = '''\nwant\nretry old = lock.take\nhold\n\
             again: new = lock.take\nseal: db.seal(new)\n\
             loop indefinitely\n  try: retry db.{call}(old)\n  save: db.write(old)\n'''\n"
        );
        assert_check(&text, 1, &["FAILED (violated: work-done"]);
        assert_only_warns(&in_format(7, &text), "VIOLATED if all refused calls count");
        assert_check(
            &text.replace(" indefinitely", ""),
            1,
            &["FAILED (violated: work-done"],
        );
    }
}

/// A lock without durations. The holder's handler releases it when the server asks.
const RECALLED: &str = "format = 8\nname = 'm'\n[service.lock]\ncode = '''\n\
    state\n  owner: grant\noperation take\n  refuse unless owner is nobody\n  owner = caller\n  \
    notify caller of recall\noperation free\n  if owner is caller\n    owner = nobody\n'''\n\
    [client.app]\ncopies = 2\ncode = '''\n\
    thread main\n  want\n  retry lock.take\n  hold\n\
    on notice recall\n  drop\n  lock.free\n'''\n";

#[test]
fn a_handler_at_any_pace_runs_eventually() {
    assert_check(RECALLED, 0, &["handlers catch up"]);
    assert_proved(RECALLED, "stuck-lock");
    let wrong = RECALLED.replace("if owner is caller", "if owner is not caller");
    assert_check(&wrong, 1, &["stuck-lock violated"]);
}

#[test]
fn a_handler_cannot_wait_for_a_lost_call() {
    let text = RECALLED.replace("lock.free", "lock.free within 3");
    assert_check(&text, 0, &[]);
    for fault in ["lost-answers = 1", "lost-answers = 'any'"] {
        let lossy = format!("{text}[network.lock.free]\n{fault}\n");
        assert_check(&lossy, 2, &["a handler cannot wait for the timeout"]);
        assert_only_warns(&in_format(7, &lossy), "NOT CHECKED: the timeout");
    }
}

#[test]
fn a_quorum_that_is_released_and_acquired_server_by_server_is_no_leak() {
    let text = "format = 8\nname = 'm'\nrequire = ['leaked-lock']\n\
        [service.lock]\nservers = 3\nquorum = 2\ncode = '''\nstate\n  owner: grant\n\
        operation take\n  owner = caller\noperation free\n  owner = nobody\n'''\n\
        [client.app]\ncode = '''\nloop\n  take: want\n  lock.take from all\n  hold\n  \
        free: drop\n  send lock.free to all\n'''\n[network]\ndelay = 1\n";
    assert_proved(text, "leaked-lock");
    assert_check(
        &text.replace("to all", "to 1"),
        1,
        &["FAILED (violated: leaked-lock"],
    );
}

#[test]
fn a_requirement_that_cannot_be_checked_is_not_met() {
    let text = named("required-unchecked");
    assert_check(
        &text,
        2,
        &["`stale-overwrite` is required, but cannot be checked"],
    );
    let rule = "required but NOT CHECKED: stale-overwrite, lost-update";
    assert_only_warns(&in_format(7, &text), rule);
}

#[test]
fn a_tolerated_harm_gets_a_notice_in_the_formats_of_ci() {
    let text = named("required-unchecked").replace("\"stale-overwrite\", \"lost-update\", ", "");
    for (format, marker) in [
        ("github", "::notice "),
        ("junit", "notice: "),
        ("markdown", "**Notice**"),
    ] {
        let output = check_text(&text, &["--format", format]);
        shows(&output, 0, &[marker, "Effects can still happen twice"]);
    }
}

#[test]
fn the_report_follows_the_read_that_a_write_has_used() {
    let text = named("r7-old-copy");
    let renamed = text.replace(
        "db.update(entity)",
        "old = entity\n          db.update(old)",
    );
    let delayed = text.replacen("[[variant]]", "[network]\ndelay = 1\n[[variant]]", 1);
    for text in [&text, &renamed, &delayed] {
        let output = check_text(text, &["--variant", "bug"]);
        shows(&output, 1, &["reads the copy for its write (line 35)"]);
        let report = stdout(&output);
        assert!(
            !report.contains("writes 'AB'") && !report.contains("writes 'BA'"),
            "{report}"
        );
    }
}

#[test]
fn correct_older_files_keep_their_exit_code() {
    assert_only_warns(&named("ended-thread"), "relies on the reset of locals");
    assert_only_warns(&named("rounds"), "VIOLATED with faster steps: mutex");
    let released = include_str!("../soundness/pause-of-a-shared-node.toml");
    assert_only_warns(released, "VIOLATED with faster steps: duplicate-effect");
}
