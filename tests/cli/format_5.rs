//! What format 5 requires, what the report advises, and what only warns in an older file.

use fencepost_check::{Conclusion, Options};
use fencepost_loader::ModelFile;
use fencepost_semantics::property::PropertyId;

use super::format_6::in_format;
use crate::process::{check_text, run_in, shows, stderr, words};

fn model(path: &str) -> String {
    std::fs::read_to_string(format!("{}/tests/{path}.toml", env!("CARGO_MANIFEST_DIR"))).unwrap()
}

fn in_format_4(model: &str) -> String {
    in_format(4, model)
}

/// Asserts the exit code and a phrase, and returns the output with its lines unwrapped.
fn assert_check(model: &str, arguments: &[&str], code: i32, phrase: &str) -> String {
    words(&shows(&check_text(model, arguments), code, &[phrase])).join(" ")
}

#[test]
fn a_violation_fails_an_older_file_if_the_assumed_annotations_decide_nothing() {
    let model = model("cli/older/two-writes-of-two-replicas");
    assert_check(&model, &[], 1, "FAILED (violated: lost-update)");
}

#[test]
#[ignore = "slow"]
fn a_finding_that_may_be_intended_only_warns_in_format_4() {
    for (name, code, phrase) in [
        ("waiters-give-up", 1, "leaked-lock violated"),
        ("reentry-counts-as-progress", 1, "leaked-lock violated"),
        (
            "nested-hold",
            1,
            "only acquires the lock again, add `under`",
        ),
        ("two-threads-hold", 1, "add `under` where a thread joins it"),
        ("delegated-write", 3, "at `under` (model.toml:"),
        ("first-one-out-unlocks", 3, "can be at work"),
        ("section-skips-its-wait", 3, "at `hold` (model.toml:"),
        ("nested-without-end", 3, "keeps nesting holds in a loop"),
    ] {
        let model = in_format(5, &model(&format!("soundness/{name}")));
        assert_check(&model, &[], code, phrase);
        let text = assert_check(
            &in_format_4(&model),
            &[],
            0,
            &phrase.replace("violated", "tolerated"),
        );
        assert!(text.contains("warning: "), "{text}");
    }
}

#[test]
#[ignore = "slow"]
fn a_broken_lock_fails_both_formats() {
    for (name, phrase) in [
        ("drop-ends-anothers-hold", "foreign-release violated"),
        ("sibling-ends-attempt", "stuck-lock violated"),
        ("zombie-with-gaps", "belief-without-end violated"),
        ("diverged-replicas", "were both acknowledged"),
    ] {
        let model = in_format(5, &model(&format!("soundness/{name}")));
        assert_check(&model, &[], 1, phrase);
        assert_check(&in_format_4(&model), &[], 1, phrase);
    }
}

#[test]
fn the_report_says_what_to_write() {
    for (name, property, code, advice) in [
        (
            "last-one-out-unlocks",
            "double-grant",
            1,
            "add `under` where a thread joins it",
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
        assert_check(
            &model(&format!("soundness/{name}")),
            &["--property", property],
            code,
            advice,
        );
    }
}

#[test]
fn a_mark_names_its_locks_and_a_proof_lists_it() {
    let named = model("soundness/mark-names-both-locks");
    assert_check(
        &named,
        &[],
        0,
        "a holder may keep `lock.lead` and `lock.row` indefinitely at line",
    );
    let unnamed = named.replace(" lock.lead, lock.row", "");
    assert_check(&unnamed, &[], 2, "as in `indefinitely lock.lead`");
    assert_check(&in_format_4(&unnamed), &[], 0, "A mark is for one lock");
}

#[test]
#[ignore = "slow"]
fn an_older_leader_needs_no_mark() {
    assert_check(&model("cli/older/leader-with-a-retry"), &[], 0, "warning: ");
}

#[test]
fn a_property_of_the_model_can_be_called_leaked_lock() {
    let model = in_format_4(&model("soundness/waiters-give-up"));
    let own = "[property.leaked-lock]\nalways = 'lock.owner is nobody'";
    assert_check(
        &format!("{model}{own}"),
        &[],
        1,
        "leaked-lock violated not true:",
    );
}

#[test]
#[ignore = "slow"]
fn a_lock_that_more_clients_break_fails_both_formats() {
    for (name, property, code, phrase) in [
        (
            "count-parameter",
            "belief-overlap",
            1,
            "--set 'workers=4' --clients 4",
        ),
        ("stopped-time", "belief-overlap", 3, "no time can pass"),
        ("property-not-covered", "stuck-lock", 1, "For 3 clients"),
    ] {
        let model = model(&format!("cli/models/any-{name}"));
        for model in [in_format_4(&model), model] {
            assert_check(
                &model,
                &["--clients", "any", "--property", property],
                code,
                phrase,
            );
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_correct_lock_without_a_proof_for_any_number_only_warns_in_format_4() {
    let scaled =
        model("cli/models/any-count-parameter").replace("caller for 4", "caller for workers + 2");
    let unread = model("cli/models/any-count-parameter").replace("wait workers", "wait 2");
    for (model, property, reason, counts) in [
        (
            scaled,
            "belief-overlap",
            "`workers`, the parameter behind `copies` (model.toml:",
            "up to 5",
        ),
        (
            model("cli/models/any-searched-queue"),
            "grant-overlap",
            "for ever within one tick",
            "up to 5",
        ),
        (
            unread,
            "stuck-lock",
            "does not cover this property",
            "2, 3, 4, 5",
        ),
    ] {
        let options = ["--clients", "any", "--property", property];
        assert_check(&model, &options, 3, reason);
        let text = assert_check(&in_format_4(&model), &options, 0, reason);
        assert!(
            text.contains("is unknown, which does not fail a file of format 4"),
            "{text}"
        );
        assert!(
            text.contains(&format!("no violation with {counts} clients; ")),
            "{text}"
        );
    }
}

#[test]
fn commands_repeat_a_result_for_any_number() {
    let options = ["--clients", "any", "--set", "workers=3"];
    assert_check(
        &model("cli/models/any-count-parameter"),
        &options,
        1,
        "model.toml --set 'workers=4' --clients 4",
    );
    let options = [
        "--clients",
        "any",
        "--property",
        "grant-overlap",
        "--format",
        "github",
    ];
    assert_check(
        &model("cli/models/any-searched-queue"),
        &options,
        3,
        "--clients any --property grant-overlap",
    );
}

#[test]
fn a_named_property_of_a_variant_for_any_number_is_searched_with_more_clients() {
    let variant =
        "\n[[variant]]\nname = 'all'\nset.clients = 'any'\nexpect.stuck-lock = 'proved'\n";
    let model = model("cli/models/any-property-not-covered") + variant;
    assert_check(
        &model,
        &["--property", "stuck-lock"],
        1,
        "violated for 3 clients",
    );
}

#[test]
fn a_comment_is_no_use_of_the_parameter_behind_copies() {
    let unread =
        model("cli/models/any-count-parameter").replace("wait workers", "wait 2 # workers");
    assert_check(
        &unread,
        &["--clients", "any"],
        0,
        "For any number of clients",
    );
}

#[test]
fn a_leak_has_its_own_search_only_without_a_proof() {
    let first = "first search (built-in properties): ";
    let text = assert_check(
        &model("soundness/siblings-take-turns"),
        &["--verbose"],
        0,
        first,
    );
    assert!(!text.contains("(leaked-lock)"), "{text}");
    assert_check(
        &model("soundness/waiters-give-up"),
        &["--verbose"],
        1,
        "a search for a loop (leaked-lock): ",
    );
}

#[test]
fn an_older_expectation_about_a_belief_with_gaps_only_warns() {
    let variant = "[[variant]]\nname = 'stored'\nexpect.belief-without-end = 'proved'";
    let model = model("soundness/zombie-with-gaps") + variant;
    let only = ["--property", "belief-without-end"];
    assert_check(&model, &only, 1, "NOT AS EXPECTED");
    assert_check(&in_format_4(&model), &only, 0, "since format 5");
    assert_check(
        &in_format_4(&model).replace("rest: drop", "wait 1"),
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
    assert_check(&model, &[], 1, "FAILED (violated: belief-overlap)");
    assert_check(
        &in_format_4(&model),
        &[],
        0,
        "tolerated violations: belief-overlap",
    );
}

#[test]
fn a_watchdog_that_may_hide_a_defect_gets_a_warning() {
    let correct = model("soundness/watchdog-stops-the-work");
    assert!(!assert_check(&correct, &[], 0, "passed").contains("warning: "));
    assert_check(
        &correct.replace("loop", "loop indefinitely"),
        &[],
        0,
        "a leak may go unseen",
    );
}

#[test]
fn holding_only_after_a_refusal_makes_a_proof_vacuous() {
    let inverted = model("soundness/helper-outlives-the-hold")
        .replace(
            "retry lock.acquire\n        hold",
            "if not lock.acquire\n          hold",
        )
        .replace("  under\n", "");
    assert_check(
        &inverted,
        &[],
        0,
        "no client ever has a quorum when it says `hold`",
    );
}

#[test]
fn a_pass_for_any_number_of_clients_says_what_it_leaves_out() {
    let model = model("cli/models/any-property-not-covered");
    assert_check(
        &model,
        &["--clients", "any"],
        0,
        "some proofs are only for 2 clients",
    );
}

#[test]
fn handlers_that_relay_a_notice_once_are_proved_for_any_number() {
    let model = model("soundness/helper-outlives-the-hold")
        .replace(
            "  under\n  wait 4\n",
            "  send lock.poke\non notice poked\n  if seen is 0\n    seen = 1\n    send lock.poke\n",
        )
        .replace("thread main", "state\n  seen: 0..1\nthread main")
        .replace(
            "operation release",
            "operation poke\n  if owner is not nobody\n    notify owner of poked\noperation release",
        );
    let options = ["--clients", "any", "--property", "double-grant"];
    assert_check(&model, &options, 0, "any number");
}

#[test]
fn time_that_stops_only_with_three_clients_prevents_a_proof_for_any_number() {
    let model = model("cli/models/any-ring-of-three");
    let clients = |count| ["--property", "double-grant", "--clients", count];
    assert_check(&model, &clients("2"), 0, "double-grant never");
    assert_check(&model, &clients("3"), 2, "no time can pass");
    assert_check(&model, &clients("any"), 3, "may repeat for ever");
}

#[test]
fn clients_that_only_may_loop_within_a_tick_let_time_pass_for_any_number() {
    let model = fencepost_catalogue::text("postgres-locks").unwrap();
    let options = [
        "--variant=session-lock",
        "--clients=any",
        "--property=lost-update",
    ];
    assert_check(model, &options, 0, "any number");
}

#[test]
fn a_rule_that_empties_a_queue_lets_time_pass_for_any_number() {
    let model = model("cli/models/any-emptied-queue");
    let options = ["--clients", "any", "--property", "grant-overlap"];
    assert_check(&model, &options, 0, "grant-overlap never");
    let endless = model.replace("remove first of line from line", "joined = 3");
    assert_check(&endless, &options, 3, "may repeat for ever");
}

#[test]
fn a_leak_alone_fails_the_check() {
    let run = |text: &str| {
        let file = ModelFile::parse("model.toml", text).unwrap();
        let check = crate::runs::check(&file, Options::default());
        let failures = check.rows().filter(|row| row.status.is_failure());
        (
            check.conclusion(),
            Vec::from_iter(failures.map(|row| row.id)),
        )
    };
    let leaking = model("soundness/waiters-give-up");
    assert_eq!(
        run(&leaking),
        (Conclusion::Fails, vec![PropertyId::LEAKED_LOCK])
    );
    assert_eq!(run(&in_format_4(&leaking)), (Conclusion::Holds, vec![]));
}

#[test]
fn an_older_file_with_many_holders_keeps_its_exit_code() {
    let sections = (0..12).map(|i| format!("want lock.owner[{i}]\nretry lock.acquire({i})\nhold lock.owner[{i}]\nwait 1\ndrop lock.owner[{i}]\nlock.release({i})\nwait 1\n"));
    let model = format!(
        "format  = 5\nname = 'table'\n[service.lock]\ncode = '''\nstate\n  owner: grant per 0..11\n\
         operation acquire(i: 0..11)\n  refuse unless owner[i] is nobody\n  owner[i] = caller\n\
         operation release(i: 0..11)\n  owner[i] = nobody\n'''\n\
         [client.worker]\ncopies = 2\ncode = '''\n{}'''\n",
        String::from_iter(sections)
    );
    let only = ["--property", "belief-without-end"];
    assert_check(&model, &only, 3, "more locks and clients");
    assert_check(&in_format_4(&model), &only, 0, "more locks and clients");
}

#[test]
fn a_variant_without_a_step_is_not_checked_with_a_silent_default() {
    let model = model("cli/models/variant-without-a-step");
    let error = check_text(&model, &["--variant", "tight"]);
    assert_eq!(error.status.code(), Some(2));
    assert!(stderr(&error).contains("requires `time.step`"));
    assert_check(
        &model,
        &["--variant", "tight", "--set", "time.step=10ms"],
        1,
        "belief-overlap violated",
    );
    assert_check(
        &in_format_4(&model),
        &["--variant", "tight"],
        0,
        "nothing sets `time.step`",
    );
}

#[test]
fn a_replayed_leak_is_explained_as_a_leak() {
    let directory = tempfile::tempdir().unwrap();
    std::fs::write(
        directory.path().join("m.toml"),
        model("soundness/waiters-give-up"),
    )
    .unwrap();
    let save = "check m.toml --property leaked-lock --trace-format schedule --trace-out s.toml";
    for command in [save, "run s.toml"] {
        shows(
            &run_in(&directory, command),
            1,
            &["without being a healthy holder"],
        );
    }
}
