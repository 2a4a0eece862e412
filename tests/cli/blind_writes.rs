//! What a pass may claim about blind writes, and when they excuse two holders.

use super::fixtures::{assert_check, model};
use crate::process::{check_text, directory_with, run_in, shows, stdout};

const FAILED: &str = "FAILED (violated: unlocked-write)";
const BOTH_FAILED: &str = "FAILED (violated: belief-overlap, unlocked-write)";
const NO_GRANT: &str = "The store accepts a blind write (a write that does not depend on a read) from a client without the lock";
const FENCED: &str = "name = 'fenced'\n[service.lock]\nuse = 'library/lock'\nttl = 3\n\
        [service.db]\ncode = '''\nstate\n  value: data\n  seen: counter\noperation put(token: counter)\n  \
        refuse if token < seen\n  seen = token\n  write value blind\n'''\n\
        [client.job]\ncopies = 2\npace = 'any'\ncode = '''\nwant\nretry token = lock.acquire\nhold with token\n\
        save: db.put(token)\nfree: drop\n'''\n";

#[test]
fn a_holder_that_writes_without_a_grant_fails_in_every_engine() {
    let text = model("cli/models/fail-open");
    for engine in ["fast", "plain", "stateright"] {
        shows(
            &check_text(&text, &["--engine", engine]),
            1,
            &[BOTH_FAILED, NO_GRANT],
        );
    }
    let timed = text.replace("pace   = \"any\"\n", "") + "[time]\nstep = '10ms'\n";
    assert_check(&timed, 1, &[BOTH_FAILED, NO_GRANT]);
    let fixed = text.replace("if call was refused\n            stop", "stop");
    shows(
        &check_text(&fixed, &["--deny-warnings", "--verbose"]),
        0,
        &["belief-overlap never"],
    );
}

#[test]
fn neither_an_unrelated_refusal_nor_a_check_of_other_data_excuses_it() {
    let text = model("cli/models/fail-open");
    let refusing = text.replace("refuse if full", "full = any yes/no\n  refuse if full");
    shows(
        &check_text(&refusing, &["--accept", "false-rejection"]),
        1,
        &["FAILED (violated: unlocked-write", NO_GRANT],
    );
    let counting = text
        .replace("full:   yes/no", "total:  data")
        .replace("refuse if full", "read total\n  write total");
    assert_check(&counting, 1, &[FAILED, NO_GRANT, "lost-update never"]);
}

#[test]
fn a_client_that_goes_on_without_the_lock_fails_unless_that_is_accepted() {
    let text = model("cli/models/goes-on-unlocked");
    let repair = "`--set gives-up=true` (checked)";
    assert_check(&text, 1, &[FAILED, NO_GRANT, repair]);
    shows(&check_text(&text, &["--set", "gives-up=true"]), 0, &[]);
    shows(&check_text(&text, &["--accept", "unlocked-write"]), 0, &[]);
    let outsider = "[client.script]\ncode = '''\nwait any\nsave: store.put\n'''\n";
    let never_asks = text.replace("gives-up = false", "gives-up = true") + outsider;
    assert_check(&never_asks, 1, &[FAILED, NO_GRANT]);
}

#[test]
fn a_saved_write_without_a_grant_fails_its_run() {
    let directory = directory_with(&[("m.toml", &model("cli/models/goes-on-unlocked"))]);
    shows(
        &run_in(&directory, "check m.toml --trace-out bug.toml"),
        1,
        &[],
    );
    shows(
        &run_in(&directory, "run bug-unlocked-write.toml"),
        1,
        &["unlocked-write"],
    );
}

#[test]
fn a_write_without_a_grant_counts_for_shared_values_and_against_readers() {
    let correct =
        model("cli/models/goes-on-unlocked").replace("gives-up = false", "gives-up = true");
    let heartbeat = correct
        .replace(
            "  row: data\n",
            "  row: data\n  beat: data per client\n\noperation ping\n  write beat[caller] blind\n",
        )
        .replace("wait any\n", "wait any\nalive: store.ping\nask: wait 1\n");
    assert_check(&heartbeat, 0, &[]);
    let one_row = heartbeat.replace(" per client", "").replace("[caller]", "");
    assert_check(&one_row, 1, &["unlocked-write violated"]);
    assert_check(
        &model("cli/models/writer-ignores-readers"),
        1,
        &["unlocked-write violated"],
    );
}

#[test]
fn unlocked_write_can_be_required_and_expected_with_either_word() {
    assert_check(FENCED, 0, &["tolerated violations: belief-overlap"]);
    assert_check(
        &format!("require = ['unlocked-write']\n{FENCED}"),
        1,
        &[FAILED],
    );
    shows(
        &check_text(FENCED, &["--property", "unlocked-write"]),
        1,
        &[FAILED],
    );
    for word in ["reached", "violated"] {
        let variant = format!("[[variant]]\nname = 'v'\nexpect.unlocked-write = '{word}'\n");
        assert_check(&format!("{FENCED}{variant}"), 0, &["as expected"]);
    }
}

#[test]
fn a_fence_excuses_two_holders_whether_or_not_it_has_to_refuse() {
    shows(
        &check_text(FENCED, &["--deny-warnings"]),
        0,
        &["tolerated violations: belief-overlap"],
    );
    let idle = FENCED
        .replace("pace = 'any'\n", "")
        .replace("free:", "wait 5\nfree:");
    assert_check(&idle, 0, &["tolerated violations: belief-overlap"]);
}

#[test]
fn the_order_of_a_holders_own_writes_is_checked_or_named_as_unchecked() {
    let text = model("cli/models/late-put");
    let claim = "stale writes under an older lease cannot happen.";
    let limit = "Not checked: the order of a holder's own blind writes.";
    assert_check(&text, 0, &[claim, limit]);
    let asserting = text.replace(
        "  seen = token",
        "  assert token is seen implies n >= part\n  seen = token",
    );
    assert_check(&asserting, 1, &["violated: assertions"]);
    shows(
        &check_text(&asserting, &["--set", "fixed=true"]),
        0,
        &["assertions proved"],
    );
    let computed = text.replace(" blind", "").replace("copies = 2", "");
    assert_check(&computed, 1, &["violated: lost-update"]);
}

#[test]
fn a_write_before_the_first_lock_is_no_holders_write() {
    let store = FENCED.replace("operation put", "  ready: yes/no\noperation init\n  refuse if ready\n  ready = yes\n  write value blind\noperation put");
    for start in ["db.init\nlock: want", "want\ndb.init\nwait 1"] {
        let text = store.replace("want", start);
        for engine in ["fast", "plain"] {
            shows(
                &check_text(&text, &["--engine", engine, "--deny-warnings"]),
                0,
                &["tolerated violations: belief-overlap"],
            );
        }
    }
}

#[test]
fn failing_open_counts_after_an_initialisation_and_without_a_hold() {
    let text = model("cli/models/fail-open");
    let initialising = text.replace("lock:   want", "init:   bucket.upload\nlock:   want");
    let after_drop = initialising.replace("upload: ", "leave:  drop\nupload: ");
    let without_hold = FENCED
        .replace(
            "operation put",
            "operation force\n  write value blind\noperation put",
        )
        .replace(
            "retry token = lock.acquire",
            "token = lock.acquire\nif token is none\n  anyway: db.force\n  stop",
        );
    for (text, reason) in [
        (initialising, NO_GRANT),
        (after_drop, "no two holders in this model write"),
        (without_hold, NO_GRANT),
    ] {
        for engine in ["fast", "plain"] {
            shows(
                &check_text(&text, &["--engine", engine]),
                1,
                &["FAILED (violated: ", reason],
            );
        }
    }
}

#[test]
fn margin_and_sweep_do_not_excuse_it_either() {
    let text = model("cli/models/fail-open");
    let directory = directory_with(&[("m.toml", &text)]);
    let sweep = run_in(&directory, "sweep m.toml client.job.copies=1..2");
    shows(
        &sweep,
        3,
        &["is violated: belief-overlap or unlocked-write"],
    );
    assert!(!stdout(&sweep).contains("tolerated"));
    let margin = run_in(&directory, "margin m.toml pause");
    shows(&margin, 0, &["At 0, belief-overlap fails"]);
}

#[test]
fn a_tolerated_overlap_does_not_end_the_search_for_a_margin() {
    let text = model("cli/models/unfenced-note");
    let fence = "  refuse if token < seen\n  seen = token\n  write note blind";
    let directory = directory_with(&[
        ("m.toml", &text),
        ("fenced.toml", &text.replace("  write note blind", fence)),
    ]);
    let margin = |file: &str| {
        let line = format!("margin {file} lock.ttl --from 10s --to 10s");
        run_in(&directory, &line)
    };
    let phrases = ["violated at 10 s", "stale-overwrite fails"];
    shows(&margin("m.toml"), 0, &phrases);
    // The list of properties lacks `belief-overlap`, which does not hold.
    let phrases = ["safe at 10 s", "token-order, stale-overwrite"];
    shows(&margin("fenced.toml"), 0, &phrases);
}

#[test]
fn accepting_stale_overwrites_hides_no_unlocked_write_from_margins_or_tried_faults() {
    let accept = "accept = ['stale-overwrite']\n";
    let fails_open = model("cli/models/fail-open");
    let timed = fails_open.replace("pace   = \"any\"\n", "") + "[time]\nstep = '10ms'\n";
    for text in [fails_open.clone(), timed] {
        let directory = directory_with(&[("m.toml", &format!("{accept}{text}"))]);
        shows(&run_in(&directory, "check m.toml"), 1, &[BOTH_FAILED]);
        let margin = run_in(&directory, "margin m.toml pause");
        shows(&margin, 0, &["violated from 0", "belief-overlap fails"]);
    }
    let without_loss = fails_open.replace("[network.lock.acquire]\nloss = \"any\"", "");
    let directory = directory_with(&[("m.toml", &without_loss)]);
    let line = "check m.toml --accept stale-overwrite --try-faults";
    let row = "1 lost request to lock breaks: belief-overlap, unlocked-write";
    shows(&run_in(&directory, line), 0, &[row]);
}
