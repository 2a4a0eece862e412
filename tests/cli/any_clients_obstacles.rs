//! What keeps `--clients any` from a proof, and what only seems to.

use super::fixtures::{assert_report, model};

#[test]
#[ignore = "slow"]
fn a_lock_that_more_clients_break_does_not_pass() {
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
        assert_report(
            &model,
            &["--clients", "any", "--property", property],
            code,
            phrase,
        );
    }
}

#[test]
#[ignore = "slow"]
fn a_correct_lock_without_a_proof_for_any_number_is_unknown() {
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
            "forever within one tick",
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
        let text = assert_report(&model, &options, 3, reason);
        assert!(
            text.contains(&format!("no violation with {counts} clients; ")),
            "{text}"
        );
    }
}

#[test]
fn commands_repeat_a_result_for_any_number() {
    let options = ["--clients", "any", "--set", "workers=3"];
    assert_report(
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
    assert_report(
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
    assert_report(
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
    assert_report(
        &unread,
        &["--clients", "any"],
        0,
        "For any number of clients",
    );
}

#[test]
fn a_pass_for_any_number_of_clients_says_what_it_leaves_out() {
    let model = model("cli/models/any-property-not-covered");
    assert_report(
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
        .replace("helper, stopped", "helper, stopped, background")
        .replace("copies = 2", "copies = 2\npace = 'lockstep'")
        .replace("thread main", "state\n  seen: 0..1\nthread main")
        .replace(
            "operation release",
            "operation poke\n  if owner is not nobody\n    notify owner of poked\noperation release",
        );
    let options = ["--clients", "any", "--property", "double-grant"];
    assert_report(&model, &options, 0, "any number");
}

#[test]
fn time_that_stops_only_with_three_clients_prevents_a_proof_for_any_number() {
    let model = model("cli/models/any-ring-of-three");
    let clients = |count| ["--property", "double-grant", "--clients", count];
    assert_report(&model, &clients("2"), 0, "double-grant never");
    assert_report(&model, &clients("3"), 2, "no time can pass");
    assert_report(&model, &clients("any"), 3, "may repeat forever");
}

#[test]
fn clients_that_only_may_loop_within_a_tick_let_time_pass_for_any_number() {
    let model = fencepost_catalogue::text("postgres-locks").unwrap();
    let options = [
        "--variant=session-lock",
        "--clients=any",
        "--property=lost-update",
    ];
    assert_report(model, &options, 0, "any number");
}

#[test]
fn a_rule_that_empties_a_queue_lets_time_pass_for_any_number() {
    let model = model("cli/models/any-emptied-queue");
    let options = ["--clients", "any", "--property", "grant-overlap"];
    assert_report(&model, &options, 0, "grant-overlap never");
    let endless = model.replace("remove first of line from line", "joined = 3");
    assert_report(&endless, &options, 3, "may repeat forever");
}
