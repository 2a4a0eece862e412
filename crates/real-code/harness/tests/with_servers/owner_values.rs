//! Owner values that two workers can share, and the statement that shows it.

use serde_json::json;

use super::cleanup::test;
use crate::common::{json, supported};

#[test]
#[ignore = "needs Redis and Python"]
fn an_owner_value_must_differ_between_workers() {
    for (arguments, faults, is_shared) in [
        ("reentrant setting", "--faults 0", true),
        ("reentrant wall", "--faults 0", true),
        ("reentrant monotonic", "--faults 0", true),
        ("counting setting", "--faults 0", true),
        ("reads-back wall", "--faults 0", true),
        ("plain wall", "--kinds pause", true),
        ("plain pid", "--kinds pause", true),
        ("counted pid", "--kinds pause", true),
        ("counted setting", "--kinds pause", true),
        ("counted host", "--kinds pause", true),
        ("counted host-and-pid", "--kinds pause", false),
        ("counted random", "--kinds pause", false),
        ("reentrant pid-and-time", "--faults 0", true),
        ("reentrant host-and-time", "--faults 0", true),
        ("reentrant pid-and-thread", "--faults 0", true),
        ("reentrant host-file-and-pid", "--faults 0", false),
        ("reentrant host-and-pid", "--faults 0", false),
        ("reentrant random", "--faults 0", false),
        ("counting random", "--faults 0", false),
    ] {
        let options =
            format!("--accept lease --workload short --workers 2 --rounds 1 --yields 0 {faults}");
        let report = test(&options, &format!("owner_values {arguments}"));
        let expected = json!(Vec::from_iter(is_shared.then_some("shared-owner")));
        assert_eq!(json(&report)["failures"], expected, "{}", report.text());
    }
}

#[test]
#[ignore = "needs Redis, PostgreSQL, Python and pinned libraries"]
fn a_row_that_admits_its_holder_needs_different_owner_values() {
    for (source, is_shared) in [("setting", true), ("wall", true), ("random", false)] {
        let options = "--server postgres --schedule short,short/same-clock";
        let report = supported(options, &format!("keyless/own_row.py {source}"));
        let expected = json!(Vec::from_iter(is_shared.then_some("shared-owner")));
        assert_eq!(json(&report)["failures"], expected, "{}", report.text());
        for text in [report.brief_text(), report.json()] {
            assert!(text.contains("OR ends_at <= clock_timestamp())"), "{text}");
        }
    }
}
