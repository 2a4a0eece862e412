//! The verdict and the advice that `check` gives for broken or unclear designs.

use super::fixtures::{assert_check, assert_report, model, named};
use crate::process::{check_text, shows, stdout};

#[test]
fn two_operations_on_two_replicas_lose_an_update() {
    let model = named("two-writes-of-two-replicas");
    assert_report(&model, &[], 1, "FAILED (violated: lost-update)");
}

#[test]
#[ignore = "slow"]
fn a_finding_that_may_be_intended_does_not_pass() {
    for (name, code, phrase) in [
        ("waiters-give-up", 1, "leaked-lock violated"),
        ("reentry-counts-as-progress", 1, "leaked-lock violated"),
        (
            "nested-hold",
            1,
            "only acquires the same lock again, add `under`",
        ),
        ("two-threads-hold", 1, "belief-overlap violated"),
        (
            "delegated-write",
            1,
            "this `under` does not start any work under the lock",
        ),
        ("first-one-out-unlocks", 1, "is still working"),
        ("section-skips-its-wait", 3, "at `hold` (model.toml:"),
        (
            "nested-without-end",
            3,
            "runs `hold` again and again in a loop",
        ),
    ] {
        let model = model(&format!("soundness/{name}"));
        assert_report(&model, &[], code, phrase);
    }
    let (shared, options) = (
        model("soundness/two-threads-hold"),
        ["--property=belief-overlap"],
    );
    assert_report(
        &shared,
        &options,
        1,
        "add `under` where a thread starts to use it",
    );
}

#[test]
#[ignore = "slow"]
fn a_broken_lock_fails() {
    for (name, phrase) in [
        ("drop-ends-anothers-hold", "foreign-release violated"),
        ("sibling-ends-attempt", "stuck-lock violated"),
        ("zombie-with-gaps", "belief-without-end violated"),
        ("diverged-replicas", "were both acknowledged"),
    ] {
        let model = model(&format!("soundness/{name}"));
        assert_report(&model, &[], 1, phrase);
    }
}

#[test]
fn the_report_says_what_to_write() {
    for (name, property, code, advice) in [
        (
            "last-one-out-unlocks",
            "double-grant",
            1,
            "add `under` where a thread starts to use it",
        ),
        (
            "nothing-left-to-do",
            "work-done",
            1,
            "end the client with `stop`",
        ),
        (
            "one-step-section",
            "belief-overlap",
            3,
            "at `work: hold` (model.toml:",
        ),
    ] {
        assert_report(
            &model(&format!("soundness/{name}")),
            &["--property", property],
            code,
            advice,
        );
    }
}

#[test]
fn a_belief_without_end_counts_with_or_without_gaps() {
    let variant = "[[variant]]\nname = 'stored'\nexpect.belief-without-end = 'proved'";
    let model = model("soundness/zombie-with-gaps") + variant;
    let only = ["--property", "belief-without-end"];
    assert_report(&model, &only, 1, "NOT AS EXPECTED");
    assert_report(
        &model.replace("rest: drop", "wait 1"),
        &only,
        1,
        "NOT AS EXPECTED",
    );
}

#[test]
fn an_overlap_fails_if_no_property_can_show_its_harm() {
    let store =
        "[service.db]\ncode = '''\nstate\n  value: data\noperation put\n  write value blind\n'''";
    let model = model("soundness/nested-hold")
        .replace("  enter\n  enter\n", "  enter\n  save: db.put\n  enter\n")
        + store;
    assert_report(&model, &[], 1, "FAILED (violated: belief-overlap)");
}

#[test]
fn holding_only_after_a_refusal_makes_a_proof_vacuous() {
    let inverted = model("soundness/helper-outlives-the-hold")
        .replace(
            "retry lock.acquire\n        hold",
            "if not lock.acquire\n          hold",
        )
        .replace("stopped\n  under\n", "stopped, background\n");
    assert_report(
        &inverted,
        &[],
        3,
        "no client ever has a quorum when it runs `hold`",
    );
}

#[test]
fn too_many_holders_leave_a_belief_without_end_unknown() {
    let sections = (0..12).map(|i| format!("want lock.owner[{i}]\nretry lock.acquire({i})\nhold lock.owner[{i}]\nwait 1\ndrop lock.owner[{i}]\nlock.release({i})\nwait 1\n"));
    let model = format!(
        "name = 'table'\n[service.lock]\ncode = '''\nstate\n  owner: grant per 0..11\n\
         operation acquire(i: 0..11)\n  refuse unless owner[i] is nobody\n  owner[i] = caller\n\
         operation release(i: 0..11)\n  owner[i] = nobody\n'''\n\
         [client.worker]\ncopies = 2\ncode = '''\n{}'''\n",
        String::from_iter(sections)
    );
    let only = ["--property", "belief-without-end"];
    assert_report(&model, &only, 3, "more locks and clients");
}

#[test]
fn a_variant_without_a_step_does_not_pass_with_a_silent_default() {
    let model = model("cli/models/variant-without-a-step");
    assert_report(&model, &["--variant", "tight"], 3, "requires `time.step`");
    assert_report(
        &model,
        &["--variant", "tight", "--set", "time.step=10ms"],
        1,
        "belief-overlap violated",
    );
}

#[test]
fn a_value_that_is_read_back_for_a_replica_gets_advice_that_works() {
    let text = model("cli/models/read-back-replica");
    assert_check(&text, 1, &["remove `dump: x = db.get at 1`"]);
    assert_check(
        &text.replace("dump:   x = db.get at 1\n", ""),
        0,
        &["lost-update never"],
    );
}

#[test]
fn unlimited_pauses_hide_no_lost_update() {
    for (name, bug, fix) in [
        ("cached-value", "cache-ttl = 4", "cache-ttl = 0"),
        ("unawaited-write", "send store.put", "store.put"),
    ] {
        let (text, options) = (named(name), ["--property", "lost-update"]);
        assert_report(&text, &options, 1, "FAILED (violated: lost-update");
        shows(&check_text(&text.replace(bug, fix), &options), 0, &[]);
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
    assert_check(
        &text.replace("await released", "await released within 2"),
        0,
        &[],
    );
}

#[test]
fn a_lock_that_needs_rounds_passes_only_in_lockstep() {
    let text = named("rounds");
    assert_check(&text, 1, &["FAILED (violated: mutex)"]);
    let in_rounds = text.replace("copies = 2", "copies = 2\npace = 'lockstep'");
    assert_check(&in_rounds, 0, &["mutex proved"]);
}

#[test]
fn a_requirement_that_cannot_be_checked_is_not_met() {
    let text = named("required-unchecked");
    assert_check(
        &text,
        3,
        &["`stale-overwrite` is required, but cannot be checked"],
    );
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
        shows(&output, 1, &["reads the value for its write (line 35)"]);
        let report = stdout(&output);
        assert!(
            !report.contains("writes 'AB'") && !report.contains("writes 'BA'"),
            "{report}"
        );
    }
}
