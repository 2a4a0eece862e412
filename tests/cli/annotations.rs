//! `indefinitely`, `under` and `want` in models that have or lack them.

use crate::process::{check_text, shows, unwrapped};

const LEADER: &str = include_str!("models/healthy-leader.toml");

/// The exit code, and the output with its lines unwrapped.
fn check(model: &str) -> (i32, String) {
    unwrapped(&check_text(model, &[]))
}

fn marked_leader() -> String {
    LEADER.replace("wait any", "wait any indefinitely")
}

#[test]
fn a_missing_annotation_names_its_line() {
    for (model, advice, code) in [
        (LEADER, "with `indefinitely`", 1),
        (
            include_str!("models/ordered-locks.toml"),
            "stays at `wait any` (model.toml:",
            1,
        ),
        (
            include_str!("models/hold-while-in-loop.toml"),
            "add `want` before `lock.acquire`",
            3,
        ),
    ] {
        shows(
            &check_text(model, &["--property", "stuck-lock"]),
            code,
            &[advice],
        );
    }
}

#[test]
#[ignore = "slow"]
fn a_branching_loop_and_a_shared_release_need_their_annotations() {
    let leader = include_str!("../../models/cases/released-while-the-work-runs.toml");
    let heartbeat = include_str!("../../models/cases/heartbeat-revives-a-released-lock.toml");
    for (model, annotation, advice) in [
        (leader, " indefinitely", "with `indefinitely`"),
        (heartbeat, " under  ", "foreign-release is violated"),
    ] {
        shows(
            &check_text(&model.replace(annotation, ""), &[]),
            1,
            &[advice],
        );
    }
}

#[test]
fn a_marked_leader_passes_without_a_warning() {
    let (code, text) = unwrapped(&check_text(&marked_leader(), &["--verbose"]));
    assert_eq!(code, 0, "{text}");
    assert!(
        text.contains("stuck-lock never") && !text.contains("warning"),
        "{text}"
    );
}

#[test]
fn a_holder_that_hangs_in_a_call_is_not_healthy() {
    let hangs = marked_leader()
        .replace("  read value", "  refuse")
        .replace("load: store.read", "load: retry store.read");
    let (code, text) = check(&hangs);
    assert_eq!(code, 1, "{text}");
    assert!(text.contains("stuck-lock violated"), "{text}");
}

#[test]
fn the_annotations_remain_valid_names() {
    let variables =
        "  indefinitely = 2\n  under = 1\n  wait indefinitely\n  wait under\n  wait any";
    let leader = marked_leader();
    let procedure = leader
        .replace("  load:", "  under\n  load:")
        .replace("acquire: want", "procedure under\n  wait 2\nacquire: want");
    for model in [leader.replace("  wait any", variables), procedure] {
        let (code, text) = check(&model);
        assert_eq!(code, 0, "{text}");
    }
}

#[test]
fn a_mark_on_a_statement_that_cannot_wait_is_an_error() {
    let (code, text) = check(&LEADER.replace(
        "  wait any",
        "  wait any\n  x = 1 indefinitely\n  assert x is 1",
    ));
    assert_eq!(code, 2, "{text}");
    assert!(
        text.contains("a thread cannot stay at this statement"),
        "{text}"
    );
}

#[test]
fn a_request_that_waits_at_the_server_without_a_want_leaves_progress_unknown() {
    let model = include_str!("../soundness/sent-acquisition-waits.toml");
    let output = check_text(model, &["--property", "stuck-lock"]);
    shows(&output, 3, &["add `want` before `ask: send lock.acquire`"]);
}

#[test]
fn a_write_before_hold_states_the_rule_for_writes_under_no_grant() {
    let rule = "counts as an unlocked write, but never as a stale write";
    let check = |model: &str| unwrapped(&check_text(model, &["--verbose"]));
    assert!(!check(LEADER).1.contains(rule));
    let (_, text) = check(&LEADER.replace("acquire: want", "early: store.write\nacquire: want"));
    assert!(text.contains(rule), "{text}");
}

#[test]
#[ignore = "slow"]
fn a_timed_leader_with_a_long_loop_needs_its_mark() {
    let unmarked = include_str!("../../models/consul.toml").replace(" indefinitely", "");
    let options = ["--variant", "defaults", "--property", "stuck-lock"];
    shows(
        &check_text(&unmarked, &options),
        1,
        &["with `indefinitely`"],
    );
}
