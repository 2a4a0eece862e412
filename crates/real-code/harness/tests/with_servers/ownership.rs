//! Whose key the lock is, whatever its type, and who is blamed for what happens to it.

use fencepost_harness::Report;

use crate::common::{findings, json, seeded, verdict, with_habits};

const LAYOUTS: [&str; 4] = ["hash", "set", "zset", "list"];

#[track_caller]
fn assert_cause(report: &Report, property: &str, cause: &str) {
    let found = findings(report, property);
    let causes: Vec<_> = found.iter().map(|it| &it["cause"]).collect();
    assert_eq!(causes, [cause], "{property}: {}", report.text());
}

#[test]
#[ignore = "needs Redis and Python"]
fn an_owner_that_is_overwritten_after_its_lease_is_replaced_legally() {
    for layout in LAYOUTS {
        let report = seeded("--schedule short,short/A:3:pause", layout);
        assert_cause(&report, "stale-overwrite", "lease");
        assert_cause(&report, "belief-overlap", "lease");
        assert_eq!(verdict(&report, "grant-overlap"), "not found", "{layout}");
    }
}

#[test]
#[ignore = "needs Redis and Python"]
fn an_owner_that_is_overwritten_during_its_lease_overlaps() {
    for layout in LAYOUTS {
        let report = seeded(
            "--schedule short,short/A:3:pause",
            &format!("{layout} steals"),
        );
        assert_cause(&report, "grant-overlap", "library");
        assert_eq!(verdict(&report, "foreign-release"), "not found", "{layout}");
    }
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_renewal_by_plain_expire_extends_the_next_holder() {
    for workload in ["long,long", "long,short"] {
        let options = format!("--schedule {workload}/A:3:pause-until-hold");
        assert_cause(
            &seeded(&options, "renews-by-expire"),
            "regrant-while-holding",
            "library",
        );
        assert_eq!(
            verdict(&seeded(&options, ""), "regrant-while-holding"),
            "not found"
        );
    }
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_foreign_release_after_both_reads_does_not_cause_the_lost_update() {
    let report = seeded(
        "--schedule short,short/A:3:pause-until-read",
        "plain-delete",
    );
    assert_cause(&report, "foreign-release", "library");
    assert_cause(&report, "lost-update", "lease");
}

#[test]
#[ignore = "needs Redis and Python"]
fn other_keys_are_not_taken_for_the_lock_unless_named() {
    for (options, key) in [("", "job"), ("--lock-key current-worker", "current-worker")] {
        let report =
            with_habits(&format!("--schedule short,short {options}"), "probe label").unwrap();
        assert_eq!(json(&report)["lock_key"], key);
        assert!(
            report
                .text()
                .contains(&format!("The lock's key is `{key}`"))
        );
    }
}
