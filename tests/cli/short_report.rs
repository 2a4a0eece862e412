//! What the report on one configuration shows by default, and what it leaves to `--verbose`.

use fencepost_test_support::manual;

use crate::process::{check_text, field, run, shows, stdout};

fn names_in_table(report: &str) -> Vec<&str> {
    let table = report.split("\n\n").nth(1).unwrap().lines();
    let names = table.filter_map(|row| row.split_whitespace().next());
    names.filter(|name| name.contains('-')).collect()
}

#[test]
fn the_three_fencing_rules_fit_the_first_screen() {
    for (rule, most) in [("off", 40), ("on", 18), ("reads", 18)] {
        let report = stdout(&run(&format!("check --fencing {rule}")));
        assert!(report.lines().count() <= most, "{report}");
        assert_eq!(
            names_in_table(&report),
            ["grant-overlap", "stale-overwrite", "lost-update"]
        );
    }
}

#[test]
fn the_manual_quotes_the_report_of_a_pass() {
    let page = manual::page("docs/reference/checking.md");
    let (_, rest) = page.split_once("short_report.rs. -->\n```text\n").unwrap();
    let (quoted, _) = rest.split_once("```").unwrap();
    let report = stdout(&run("check --fencing on"));
    assert!(report.starts_with(quoted), "{report}");
}

#[test]
fn a_pass_has_a_timeline_only_on_request() {
    let parts = ["<-- lost update", "\nCause ", "\nReplay "];
    let report = stdout(&run("check --fencing on"));
    assert!(parts.iter().all(|part| !report.contains(part)), "{report}");
    assert_eq!(
        field(&report, "Next").unwrap(),
        "fencepost check --fencing on --property lost-update"
    );
    for (request, code) in [("--verbose", 0), ("--property lost-update", 1)] {
        let report = shows(&run(&format!("check --fencing on {request}")), code, &[]);
        assert!(parts.iter().all(|part| report.contains(part)), "{report}");
    }
    let named = run("check --fencing on --property unlocked-write");
    shows(&named, 1, &["unlocked-write violated", "A's lease expires"]);
}

#[test]
fn verbose_shows_the_properties_that_were_counted() {
    shows(&run("check --fencing on"), 0, &["9 more properties"]);
    let report = stdout(&run("check --fencing on --verbose"));
    let rows = report.split("\n\n").nth(1).unwrap().lines();
    let verdicts = ["  never  ", "  always  ", "  tolerated  "];
    let rows = rows.filter(|row| verdicts.iter().any(|word| row.contains(word)));
    assert_eq!(rows.count(), 3 + 9, "{report}");
}

#[test]
fn the_block_claims_that_the_lock_works_only_with_evidence() {
    for (arguments, beginning) in [
        ("--fencing off", "The lock works, but the data is not safe"),
        (
            "--fencing off --max-states 500",
            "It is not known whether the lock works.",
        ),
        (
            "--fencing off --property lost-update",
            "The data is not safe",
        ),
        (
            "no-expiry --variant unfenced",
            "The lock fails: clients ask, but the lock is stuck.",
        ),
    ] {
        let report = stdout(&run(&format!("check {arguments}")));
        let result = field(&report, "FAILED").unwrap();
        assert!(result.starts_with(beginning), "{report}");
    }
    let report = stdout(&run("check --fencing reads --property grant-overlap"));
    assert_eq!(
        field(&report, "PASSED").unwrap(),
        "Leases of one server never overlap."
    );
}

#[test]
fn a_failing_invariant_is_listed_and_the_data_is_not_called_safe() {
    let model = manual::page("docs/examples/second.toml").to_owned()
        + "\n[property.never-taken]\nalways = \"lock.owner is nobody\"\n";
    let output = check_text(&model, &["--set", "fenced=true"]);
    let report = shows(&output, 1, &["never-taken is violated."]);
    assert!(names_in_table(&report).contains(&"never-taken"));
    assert!(!report.contains("is safe"), "{report}");
}

#[test]
fn a_pass_hides_no_defect_that_it_tolerates() {
    let short_lease =
        "check --fencing reads --set lock.ttl=1 --set adversary.pauses=none --accept work-done";
    let defect =
        "the lock has a tolerated defect: two clients both believe that they hold the lock";
    shows(&run(short_lease), 0, &[defect]);
    let unrequired = manual::page("docs/examples/second.toml")
        .replace("[parameter]", "require = ['grant-overlap']\n[parameter]")
        .replace(
            "operation write(token: counter)\n",
            "operation write(token: counter)\n  refuse unless token < seen\n",
        );
    let output = check_text(&unrequired, &["--set", "fenced=true"]);
    shows(
        &output,
        0,
        &["work-done tolerated", "the work can stop forever"],
    );
}

#[test]
fn a_list_of_variants_says_that_fencing_stops_stale_writes() {
    let parts = ["fenced LOST UPDATES with 1 pause; no write is stale fenced-reads"];
    shows(&run("check"), 0, &parts);
}
