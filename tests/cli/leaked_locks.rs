//! `leaked-lock`, and the marks that let a holder keep its lock.

use fencepost_check::{Conclusion, Options};
use fencepost_loader::ModelFile;
use fencepost_semantics::property::PropertyId;

use super::fixtures::{assert_check, assert_proved, assert_report, model};
use crate::process::{run_in, shows};

#[test]
fn a_mark_names_its_locks_and_a_proof_lists_it() {
    let named = model("soundness/mark-names-both-locks");
    assert_report(
        &named,
        &[],
        0,
        "a holder may keep `lock.lead` and `lock.row` indefinitely at line",
    );
    let unnamed = named.replace(" lock.lead, lock.row", "");
    assert_report(&unnamed, &[], 1, "as in `indefinitely lock.lead`");
}

#[test]
fn a_property_of_the_model_can_be_called_leaked_lock() {
    let model = model("soundness/waiters-give-up");
    let own = "[property.leaked-lock]\nalways = 'lock.owner is nobody'";
    assert_report(
        &format!("{model}{own}"),
        &[],
        1,
        "leaked-lock violated not true:",
    );
}

#[test]
fn a_leak_has_its_own_search_only_without_a_proof() {
    let first = "first search (built-in properties): ";
    let text = assert_report(
        &model("soundness/siblings-take-turns"),
        &["--verbose"],
        3,
        first,
    );
    assert!(!text.contains("(leaked-lock)"), "{text}");
    assert_report(
        &model("soundness/waiters-give-up"),
        &["--verbose"],
        1,
        "a search for a loop (leaked-lock): ",
    );
}

#[test]
fn a_watchdog_that_may_hide_a_defect_is_an_omission() {
    let correct = model("soundness/watchdog-stops-the-work");
    assert_report(&correct, &[], 0, "passed");
    assert_report(
        &correct.replace("loop", "loop indefinitely"),
        &[],
        3,
        "this `indefinitely` can hide a lock that is never released",
    );
}

#[test]
fn a_leak_alone_fails_the_check() {
    let file = ModelFile::parse("model.toml", &model("soundness/waiters-give-up")).unwrap();
    let check = crate::runs::check(&file, Options::default());
    assert_eq!(check.conclusion(), Conclusion::Fails);
    let failures = check.properties().filter(|row| row.status.is_failure());
    assert_eq!(
        Vec::from_iter(failures.map(|row| row.id)),
        [PropertyId::LEAKED_LOCK]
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
            &["although it is not a running leader that keeps it on purpose"],
        );
    }
}

#[test]
fn a_quorum_that_is_released_and_acquired_server_by_server_is_no_leak() {
    let text = "name = 'm'\nrequire = ['leaked-lock']\n\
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
