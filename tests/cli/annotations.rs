//! `indefinitely`, `under` and `want` in files of format 4 and in older ones.

use crate::process::{check_text, stderr, stdout, unwrapped};

const LEADER: &str = include_str!("older/healthy-leader.toml");

/// The exit code, and the output with its lines unwrapped.
fn check(model: &str) -> (i32, String) {
    unwrapped(&check_text(model, &[]))
}

#[test]
fn a_missing_annotation_names_its_line_and_fails_only_format_4() {
    let models = [
        (LEADER, "with `indefinitely`", 1),
        (
            include_str!("older/ordered-locks.toml"),
            "stays at `wait any` (model.toml:",
            1,
        ),
        (
            include_str!("older/hold-while-in-loop.toml"),
            "add `want` before `lock.acquire`",
            3,
        ),
    ];
    for (model, advice, code) in models {
        let (older, text) = check(model);
        assert_eq!(older, 0, "{text}");
        assert!(
            text.contains("warning: ") && text.contains(advice),
            "{text}"
        );
        let (current, text) = check(&format!("format = 4\n{model}"));
        assert_eq!(current, code, "{text}");
        assert!(
            !text.contains("does not fail a file of format 4:") && text.contains(advice),
            "{text}"
        );
    }
}

#[test]
#[ignore = "slow"]
fn older_cases_warn_about_a_branching_loop_and_a_shared_release() {
    let leader = include_str!("../../models/cases/released-while-the-work-runs.toml");
    // Only format 6 has this violation.
    let leader = &*leader.replace("release    = \"violated\"", "release = \"proved\"");
    let heartbeat = include_str!("../../models/cases/heartbeat-revives-a-released-lock.toml");
    for (current, annotation, advice) in [
        (leader, " indefinitely", "with `indefinitely`"),
        (
            heartbeat,
            " under  ",
            "add `under` before `table.release(mine)`",
        ),
    ] {
        let (code, text) = check(&current.replace("format  = 9", "").replace(annotation, ""));
        assert_eq!(code, 0, "{text}");
        assert!(
            text.contains("warning: ") && text.contains(advice),
            "{text}"
        );
    }
}

#[test]
fn a_marked_leader_passes_without_a_warning() {
    let marked = LEADER.replace("wait any", "wait any indefinitely");
    let (code, text) = unwrapped(&check_text(
        &format!("format = 4\n{marked}"),
        &["--verbose"],
    ));
    assert_eq!(code, 0, "{text}");
    assert!(
        text.contains("stuck-lock never") && !text.contains("warning"),
        "{text}"
    );
}

#[test]
fn a_holder_that_hangs_in_a_call_fails_an_older_file() {
    let hangs = LEADER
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
    let procedure = LEADER
        .replace("  wait any", "  wait any\n  under")
        .replace("acquire: want", "procedure under\n  wait 2\nacquire: want");
    for model in [LEADER.replace("  wait any", variables), procedure] {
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
fn a_request_that_waits_at_the_server_leaves_an_older_file_undecided() {
    let model = include_str!("../soundness/sent-acquisition-waits.toml");
    let (code, text) = check(model);
    assert_eq!(code, 3, "{text}");
}

#[test]
fn a_write_before_hold_states_the_rule_for_writes_under_no_grant() {
    let rule = "is an unlocked write but never a stale one";
    let check = |model: &str| unwrapped(&check_text(model, &["--verbose"]));
    assert!(!check(LEADER).1.contains(rule));
    let (_, text) = check(&LEADER.replace("acquire: want", "early: store.write\nacquire: want"));
    assert!(text.contains(rule), "{text}");
}

#[test]
#[ignore = "slow"]
fn a_timed_leader_with_a_long_loop_passes_in_an_older_file() {
    let current = include_str!("../../models/consul.toml");
    let older = current
        .replace("format  = 9", "")
        .replace("\nkind    =", "\n# kind =")
        .replace(" indefinitely", "");
    let output = check_text(
        &older,
        &["--variant", "defaults", "--property", "stuck-lock"],
    );
    let text = stdout(&output) + &stderr(&output);
    assert_eq!(output.status.code(), Some(0), "{text}");
    assert!(
        text.contains("warning: ") && text.contains("`indefinitely`"),
        "{text}"
    );
}
