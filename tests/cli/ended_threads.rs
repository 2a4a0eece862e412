//! What a property sees of the locals of a thread that no longer runs.

use super::format_6::model;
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
        "format = 6\nname = 'locals'\n[service.db]\ncode = '''\nstate\n  gone: yes/no\noperation delete\n  gone = yes\n'''\n\
         [client.app]\ncode = '''\n{code}\n'''\n[property.kept]\nalways = '{invariant}'\n"
    )
}

#[test]
fn a_property_sees_the_values_of_the_last_step() {
    let text = model("cli/models/ended-local");
    assert_everywhere(&text, 1, "violated: committed-file-exists");
    let fixed = text.replace("table.delete(mine)", "stop");
    assert_everywhere(&fixed, 0, "committed-file-exists proved");
}

#[test]
fn a_local_outlives_every_kind_of_stop() {
    for code in [
        "used = yes\ndb.delete\nstop",
        "thread job\n  used = yes\n  db.delete\n  stop job",
        "thread job\n  used = yes\n  wait any\nthread main\n  wait 2\n  stop job\n  db.delete",
        "thread job\n  used = yes\nthread main\n  wait until job is stopped\n  db.delete",
    ] {
        assert_everywhere(
            &client(code, "not (app.used and db.gone)"),
            1,
            "violated: kept",
        );
    }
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
