//! A hint names its line, and following it makes a correct model pass.

use crate::process::{check_text, shows, stderr, with_file, words};

fn model(name: &str) -> String {
    let path = format!("{}/tests/soundness/{name}.toml", env!("CARGO_MANIFEST_DIR"));
    std::fs::read_to_string(path).unwrap()
}

fn assert_hint(model: &str, code: i32, hint: &str) {
    let text = words(&shows(&check_text(model, &[]), code, &[hint])).join(" ");
    assert_eq!(text.matches(hint).count(), 1, "{text}");
}

fn assert_passes(model: &str) {
    shows(&check_text(model, &[]), 0, &["passed"]);
}

#[test]
fn a_full_notice_queue_is_explained_once() {
    let model = model("wakeups-pile-up");
    assert_hint(
        &model,
        3,
        "at `notify c of freed` (model.toml:25), more than 4",
    );
    let handler = "state\n  woken: yes/no\non notice freed\n  woken = yes\nloop\n  wait any";
    assert_passes(
        &model
            .replace("loop\n  wait any", handler)
            .replace("await freed", "wait until woken\n    woken = no"),
    );
}

#[test]
fn an_unacknowledged_write_is_to_be_repeated() {
    let model = model("unacknowledged-write");
    assert_hint(
        &model,
        1,
        "`retry` the call at `save: db.put from majority` (model.toml:31)",
    );
    assert_passes(&model.replace("db.put", "retry db.put"));
}

#[test]
fn a_follower_redirects_with_a_word() {
    let model = model("follower-refusal");
    assert_hint(
        &model,
        1,
        "(model.toml:18) only sends the client to another server",
    );
    assert_passes(
        &model
            .replace(
                "refuse unless me is 1",
                "if me is not 1\n    return redirected",
            )
            .replace("blind", "blind\n  return stored")
            .replace(
                "if not db.put at any server",
                "answer = db.put at any server\n      if answer is redirected",
            ),
    );
}

#[test]
fn a_replicated_write_is_one_call() {
    let model = model("two-operations-two-writes");
    assert_hint(&model, 1, "counts as a new write");
    assert_passes(&model.replace("  refuse if me is primary\n", "").replace(
        "apply from any\nupdate: if not mysql.update from any\n          go to select",
        "apply to all",
    ));
}

#[test]
fn a_thread_at_work_during_a_release_is_to_be_stopped() {
    for (name, thread) in [
        ("callback-drops-and-releases", "main"),
        ("job-calls-the-lock", "long"),
        ("job-or-timeout", "other"),
    ] {
        assert_hint(&model(name), 1, &format!("Stop `{thread}` (model.toml:"));
    }
}

#[test]
fn a_thread_that_is_only_a_timeout_is_to_be_declared_background() {
    let (text, fix) = (model("job-or-timeout"), "thread other, stopped, background");
    assert_hint(&text, 1, fix);
    assert_passes(&text.replace("thread other, stopped", fix));
}

#[test]
fn a_margin_is_not_safe_while_a_thread_is_at_work() {
    let text = model("job-or-timeout").replace("wait 6", "wait work") + "[parameter]\nwork = 6\n";
    let line = "margin model.toml work --from 5 --to 7 --property belief-overlap";
    let output = with_file("model.toml", &text, &Vec::from_iter(line.split(' ')));
    shows(&output, 0, &["violated from 5"]);
}

#[test]
fn leaked_minorities_are_to_be_released() {
    assert_hint(
        &model("minority-leak"),
        1,
        "Release the lock on all servers after a failed attempt",
    );
    assert_passes(&model("minority-released"));
}

#[test]
fn only_a_lock_that_expires_needs_a_ttl() {
    let short = "name = 'short'\n[lock]\nservers = 1\ntoken = 'counter'\nexpiry = \"never\"\n\
                 [[client]]\nname = 'A'\nprogram = ['acquire', 'read', 'write', 'release']\n\
                 [[client]]\nname = 'B'\nprogram = ['acquire', 'read', 'write', 'release']\n\
        [resource]\nfencing = 'on'\n[adversary]\npauses = 'none'\n";
    for model in [&model("replica-by-replica"), short] {
        assert_passes(model);
        assert_passes(&format!("{model}[time]\nstep = '1s'\n"));
        for expiry in ["", "expiry = 'clock'"] {
            let output = check_text(&model.replace("expiry = \"never\"", expiry), &[]);
            assert_eq!(output.status.code(), Some(2));
            assert!(stderr(&output).contains("ttl"), "{}", stderr(&output));
        }
    }
}

const DRIFT: &str = include_str!("../../docs/examples/drift.toml");

/// The example without its variants, and with another grant.
fn with_drift(grant: &str) -> String {
    let (model, _) = DRIFT.split_once("[[variant]]").unwrap();
    model.replace("owner = caller for ttl promised ttl - drift", grant)
}

#[test]
fn a_lease_on_a_fast_clock_is_to_promise_less() {
    let model = with_drift("owner = caller for ttl");
    assert_hint(&model, 1, "`owner = caller for ttl` (model.toml:16)");
    let report = words(&shows(&check_text(&model, &[]), 1, &[])).join(" ");
    assert!(
        report.contains("add `promised ttl - allowance`"),
        "{report}"
    );
    assert_passes(&with_drift("owner = caller for ttl promised ttl - 2"));
}

#[test]
fn other_overlaps_get_no_hint_about_promises() {
    for model in [
        with_drift("owner = caller for ttl promised ttl - 1"),
        with_drift("owner = caller for ttl").replace("refuse unless owner is nobody", ""),
        include_str!("models/shortened-lease.toml").to_owned(),
    ] {
        let output = check_text(&model, &["--property", "grant-overlap"]);
        let report = words(&shows(&output, 1, &["OVERLAP"])).join(" ");
        assert!(!report.contains("add `promised"), "{report}");
    }
}
