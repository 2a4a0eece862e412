//! Each property has a defect that violates it, in a schedule that the sound lock survives.

use crate::common::{findings, seeded, verdict};

fn assert_only_defect_violates(property: &str, defect: &str, schedule: &str) {
    let options = format!("--schedule {schedule}");
    let report = seeded(&options, defect);
    let causes: Vec<_> = findings(&report, property)
        .iter()
        .map(|it| it["cause"].clone())
        .collect();
    assert_eq!(causes, ["library"], "{}", report.text());
    let sound = seeded(&options, "");
    assert_ne!(verdict(&sound, property), "violated", "{}", sound.text());
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_set_without_nx_grants_twice() {
    for property in ["grant-overlap", "belief-overlap", "lost-update"] {
        assert_only_defect_violates(property, "no-nx", "short,short");
    }
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_token_that_is_taken_after_the_grant_is_out_of_order() {
    assert_only_defect_violates("token-order", "late-token", "short,short/A:2:pause");
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_late_plain_delete_releases_the_next_holder() {
    assert_only_defect_violates(
        "foreign-release",
        "plain-delete",
        "short,short/A:4:delay-until-hold",
    );
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_renewal_by_set_retakes_the_lock() {
    assert_only_defect_violates(
        "regrant-while-holding",
        "renews-by-set",
        "long,short/A:3:delay",
    );
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_late_reply_needs_a_check_of_the_time() {
    assert_only_defect_violates(
        "hold-after-expiry",
        "no-time-check",
        "short,short/A:1:delay-reply",
    );
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_lock_without_expiry_outlives_its_holder() {
    assert_only_defect_violates("stuck-lock", "no-expiry", "short,short/A:2:crash");
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_lease_that_is_counted_from_the_first_attempt_aborts_a_waiter() {
    assert_only_defect_violates("work-done", "counts-waiting", "long,short");
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_renewal_without_a_timeout_leaves_an_isolated_holder_believing() {
    let report = seeded("--schedule endless,short/A:3:isolate", "");
    assert_eq!(
        findings(&report, "belief-without-end")[0]["cause"],
        "library"
    );
    let connected_again = seeded("--schedule endless,short/A:3:partition", "");
    assert_eq!(verdict(&connected_again, "belief-without-end"), "not found");
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_pause_before_the_write_defeats_a_sound_lease() {
    let report = seeded("--schedule short,short/A:3:pause", "");
    for property in [
        "belief-overlap",
        "stale-overwrite",
        "lost-update",
        "unlocked-write",
    ] {
        assert_eq!(
            findings(&report, property)[0]["cause"],
            "lease",
            "{property}"
        );
    }
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_server_that_forgets_grants_twice() {
    let overlap = |kind: &str| {
        let report = seeded(&format!("--schedule short,short/B:2:{kind}"), "");
        verdict(&report, "grant-overlap")
    };
    assert_eq!(overlap("restart-empty"), "violated");
    assert_eq!(overlap("restart"), "not found");
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_server_whose_clock_jumps_grants_twice() {
    let report = seeded(
        "--accept lease --schedule short,short/B:1:server-clock-jump",
        "",
    );
    let overlap = &findings(&report, "grant-overlap")[0];
    assert!(
        overlap["cause"] == "server" && overlap["decides"] == true,
        "{overlap}"
    );
}
