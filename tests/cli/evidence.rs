//! Exit code 0 needs evidence: harm gives 1, a gap gives 3, and an option that cannot be obeyed gives 2.

use fencepost::Checker;

use super::fixtures::{assert_check, named};
use crate::process::{check_text, directory_with, run_in, shows};

fn run(model: &str, line: &str) -> std::process::Output {
    let directory = directory_with(&[("m.toml", model)]);
    run_in(&directory, line)
}

fn with_two_clients() -> String {
    named("one-client").replace("[client.worker]", "[client.worker]\ncopies = 2")
}

#[test]
fn a_forgotten_second_client_is_a_gap_in_every_command() {
    let model = named("one-client");
    let text = shows(&check_text(&model, &[]), 3, &["add `copies = 2`"]);
    assert!(!text.contains("is safe"), "{text}");
    shows(&run(&model, "margin m.toml pause"), 3, &["vacuous up to"]);
    shows(
        &run(&model, "sweep m.toml pause=1..2"),
        3,
        &["In 2 cells a proof is vacuous"],
    );
    shows(
        &check_text(&model, &["--property", "lost-update"]),
        3,
        &["the lock has only one client"],
    );
    shows(
        &check_text(&model, &["--clients", "any"]),
        1,
        &["lost-update"],
    );
    let report = Checker::from_toml("m.toml", &model).unwrap().run().unwrap();
    assert!(!report.passed());
    assert_check(&with_two_clients(), 1, &["lost-update"]);
}

#[test]
fn a_saved_expectation_allows_a_vacuous_proof() {
    let directory = directory_with(&[("m.toml", &named("one-client"))]);
    shows(
        &run_in(&directory, "check m.toml --save-expect"),
        0,
        &["proved vacuously"],
    );
    for line in [
        "check m.toml",
        "check m.toml --variant default --set pause=3",
    ] {
        shows(&run_in(&directory, line), 0, &[]);
    }
}

#[test]
fn a_write_that_never_runs_is_a_gap_until_its_fault_is_enabled() {
    let model = named("never-runs");
    assert_check(&model, 3, &["no holder ever reaches `write result`"]);
    assert_check(&model.replace("if refused", "if not refused"), 0, &[]);
    let repairing = named("repair-log");
    assert_check(&repairing, 3, &["no holder ever reaches `write log blind`"]);
    let crash = [
        "--set",
        "adversary.job.crash=1",
        "--property",
        "stale-overwrite,lost-update",
    ];
    shows(&check_text(&repairing, &crash), 0, &[]);
}

#[test]
fn a_marked_watchdog_is_a_gap_and_no_report_advises_the_mark() {
    let model = named("watchdog");
    assert_check(
        &model,
        3,
        &["this `indefinitely` can hide a lock that is never released"],
    );
    let unmarked = model.replace("loop indefinitely", "loop");
    let text = shows(&check_text(&unmarked, &["--verbose"]), 1, &["leaked-lock"]);
    assert!(!text.contains("indefinitely"), "{text}");
}

#[test]
fn a_time_needs_a_unit_unless_it_is_0_or_1() {
    let model = named("no-unit");
    assert_check(&model, 3, &["`45` has no unit", "450 ms"]);
    assert_check(&model.replace("0..45", "0..45s"), 1, &["lost-update"]);
    assert_check(&model.replace("0..45", "0..1"), 0, &[]);
}

#[test]
fn an_option_that_loses_to_a_narrower_key_is_refused() {
    let model = with_two_clients().replace(
        "pauses = { count = 1, length = 20 }",
        "worker.pauses = { count = 1, length = 1 }",
    );
    assert_check(&model, 0, &[]);
    for command in [
        "check m.toml",
        "margin m.toml lock.ttl",
        "sweep m.toml lock.ttl=9..10",
        "export m.toml --format promela",
    ] {
        let output = run(&model, &format!("{command} --set pause=100"));
        shows(&output, 2, &["`adversary.worker.pauses`"]);
    }
}

#[test]
fn a_property_that_is_required_and_accepted_is_required() {
    let model = with_two_clients();
    let both = format!("require = ['lost-update']\naccept = ['lost-update']\n{model}");
    assert_check(&both, 1, &["violated: lost-update"]);
}

#[test]
fn a_variant_with_an_old_bug_does_not_replace_the_check_of_the_design() {
    let model = named("own-settings");
    assert_check(
        &model,
        1,
        &["lost-update is violated with the file's own settings"],
    );
    let fence =
        "operation read(token: counter)\n  if fenced\n    refuse if token < seen\n    seen = token";
    assert_check(
        &model.replace("operation read(token: counter)", fence),
        0,
        &[],
    );
}

#[test]
fn a_fenced_design_passes_with_every_pause() {
    for pause in 0..=5 {
        let option = format!("pause={pause}");
        shows(
            &check_text(&named("shorter-pause"), &["--set", &option]),
            0,
            &[],
        );
    }
}

#[test]
fn a_setting_that_removes_a_named_property_is_no_remedy() {
    let line = "margin m.toml pause --property lost-update,stale-overwrite --tolerate 30s";
    let text = shows(&run(&named("tolerate"), line), 0, &[]);
    assert!(!text.contains("reads-first=false"), "{text}");
}

#[test]
fn a_fault_is_not_survived_if_a_required_property_is_not_judged() {
    let model = with_two_clients().replace("length = 20", "length = 1");
    let row = "1 crash of lock partly judged";
    shows(&check_text(&model, &["--try-faults"]), 0, &[row]);
}

#[test]
fn a_variant_whose_fault_loses_to_a_narrower_key_passes_in_no_command() {
    let model = with_two_clients().replace(
        "pauses = { count = 1, length = 20 }",
        "worker.pauses = { count = 1, length = 1 }",
    ) + "[[variant]]\nname = 'long'\nset = { pause = 100 }\n";
    for command in [
        "check m.toml",
        "margin m.toml lock.ttl",
        "sweep m.toml lock.ttl=9..10",
    ] {
        let output = run(&model, &format!("{command} --variant long"));
        assert_eq!(output.status.code(), Some(3), "{command}: {output:?}");
    }
}
