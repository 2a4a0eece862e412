//! An ignored field may be the lease or the basis of a write.

use fencepost_audit::Verdict::{NotSeen, Possible, Violated};

use crate::calls::assert_calls;

/// The verdict on the `calls` depends on whether `field` is `ours`.
#[track_caller]
fn assert_decides(calls: &str, ours: &str, field: &str) {
    let option = format!("{ours}={field}");
    assert_calls(calls, "", Possible, &format!("`--map {option}`"));
    assert_calls(calls, &option, Violated, "");
    assert_calls(calls, &format!("{ours}=-"), NotSeen, "");
}

#[test]
fn an_ignored_lease_may_show_an_overlap() {
    for (field, value) in [("lease_ms", "30000"), ("leaseDuration", "30s")] {
        let calls =
            format!("a acquire 0 {field}={value}; b acquire 5 {field}={value}; b release 6");
        assert_decides(&calls, "ttl", field);
        assert_calls(&format!("{calls}; a release 4"), "", NotSeen, "");
    }
    let ids = "a acquire 0 lease_id=30000; b acquire 5 lease_id=30001; b release 6 lease_id=30001";
    assert_calls(ids, "", NotSeen, "");
}

#[test]
fn an_ignored_basis_may_show_a_lost_update() {
    for field in ["prev", "expected_version"] {
        let calls = |basis| {
            format!(
                "a acquire 0 ttl=10s; a write 1 version=v2 {field}=v1; a release 2;
                 b acquire 5 ttl=10s; b write 6 version=v3 {field}={basis}; b release 7"
            )
        };
        assert_decides(&calls("v1"), "based-on", field);
        assert_calls(&calls("v2"), "", NotSeen, "");
    }
}
