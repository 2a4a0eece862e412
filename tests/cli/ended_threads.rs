//! What a property sees of the locals of a thread that no longer runs.

use super::fixtures::named;
use crate::process::{check_text, shows};

/// Checks on the compiled model, on the interpreter, and with real durations.
#[track_caller]
fn assert_everywhere(text: &str, code: i32, phrase: &str) {
    for options in [
        &[][..],
        &["--engine", "plain"],
        &["--set", "time.step=10ms"],
    ] {
        shows(&check_text(text, options), code, &[phrase]);
    }
}

fn client(code: &str, invariant: &str) -> String {
    format!(
        "name = 'locals'\n[service.db]\ncode = '''\nstate\n  gone: yes/no\noperation delete\n  gone = yes\n'''\n\
         [client.app]\ncode = '''\n{code}\n'''\n[property.kept]\nalways = '{invariant}'\n"
    )
}

#[test]
fn a_property_sees_the_values_of_the_last_step() {
    let text = named("ended-local");
    assert_everywhere(&text, 1, "violated: committed-file-exists");
    let fixed = text.replace("table.delete(mine)", "stop");
    assert_everywhere(&fixed, 0, "committed-file-exists proved");
}

#[test]
fn every_kind_of_last_step_counts() {
    for code in [
        "used = yes\ndb.delete\nstop",
        "one: used = yes\ntwo: send db.delete",
        "thread job\n  used = yes\n  db.delete\n  stop job",
    ] {
        let text = client(code, "not (app.used and db.gone)");
        assert_everywhere(&text, 1, "violated: kept");
    }
}

#[test]
fn a_local_keeps_its_value_after_its_thread_has_ended() {
    for code in [
        "thread job\n  used = yes\n  wait any\nthread main\n  wait 2\n  stop job\n  db.delete",
        "thread job\n  used = yes\nthread main\n  wait until job is stopped\n  db.delete",
    ] {
        let text = client(code, "not (app.used and db.gone)");
        assert_everywhere(&text, 1, "FAILED");
    }
}

#[test]
fn a_goal_can_need_the_last_step() {
    let text = client("used = yes\ndb.delete", "app.used and db.gone");
    assert_everywhere(&text.replace("always", "reachable"), 0, "kept reached");
}

fn mutex(property: &str) -> String {
    format!(
        "name = 'mutex'\n[service.lock]\nuse = 'library/lock'\nexpiry = 'never'\n[client.job]\ncopies = 2\n\
         code = '''\nwant\nretry lock.acquire\nhold\ninside = yes\nfree: drop\nlock.release\n'''\n[property.own]\n{property}\n"
    )
}

#[test]
#[ignore = "slow"]
fn a_property_that_needs_a_reset_passes_once_the_last_step_clears_the_local() {
    for property in [
        "always = '(count c in job: c.inside) <= 1'",
        "always = 'A.inside implies A holds'",
        "always = 'A.inside implies lock.owner is A'",
        "reachable = 'A at free and not A.inside'",
        "whenever = 'A.inside'\neventually = 'not A.inside'",
    ] {
        let text = mutex(property);
        assert_everywhere(&text, 1, "FAILED");
        let cleared = text.replace("lock.release", "lock.release\ninside = no");
        shows(&check_text(&cleared, &["--deny-warnings"]), 0, &["passed"]);
    }
}

#[test]
fn a_local_of_an_ended_thread_counts_beside_a_running_one() {
    let exclusion =
        "always = 'not (A.inside and B.inside or A.inside and A at free and B at free)'";
    assert_everywhere(&mutex(exclusion), 1, "violated: own");
    let text = named("ended-thread");
    assert_everywhere(&text, 1, "violated: inside-needs-the-lock");
}

#[test]
fn a_new_start_and_a_crash_reset_a_local() {
    let again = "thread job\n  if used\n    db.delete\n  used = yes\nthread main\n  wait until job is stopped\n  start job";
    assert_everywhere(
        &client(again, "not (app.used and db.gone)"),
        0,
        "kept proved",
    );
    let crashing = client(
        "used = yes\ndb.delete",
        "app is down and db.gone implies not app.used",
    ) + "[adversary]\napp.crash = 1\n";
    assert_everywhere(&crashing, 0, "kept proved");
}
