//! What `Cause` names however long it gets.

use crate::process::{check_text, field, stdout, words};

const DAMAGED_ENTRY: &str = include_str!("../../cli/models/damaged-entry.toml");
const SLOW_COMMIT: &str = include_str!("../../cli/models/slow-commit.toml");

fn cause(model: &str, options: &str) -> String {
    let output = check_text(model, &words(options));
    field(&stdout(&output), "Cause").unwrap_or_else(|| panic!("{output:?}"))
}

#[test]
fn each_kind_of_fault_and_the_violating_assignment_are_named() {
    for service in ["bookie", "storage-node-of-the-ledger"] {
        let cause = cause(&DAMAGED_ENTRY.replace("bookie", service), "");
        for part in [
            "is lost",
            "fault `damage` occurs",
            "recoverer's `close` sets `ledger`",
        ] {
            assert!(cause.contains(part), "{cause}");
        }
    }
}

#[test]
fn the_check_is_that_of_the_stale_write() {
    for options in ["", "--clients 3"] {
        let cause = cause(SLOW_COMMIT, options);
        assert!(cause.ends_with("overwrites B's write."), "{cause}");
        assert!(
            cause.contains("A's `commit`") && !cause.contains("B's `commit`"),
            "{cause}"
        );
    }
}
