//! Designs whose verdicts were decided by reasoning about the real system. The labels are model-labelled.

use fencepost_job::JobModel;
use stateright::{Checker, Model};

use crate::{COMPLETE, design, names, reference, run, verdict};

/// The jobs, the fault and the expected verdict of each cell.
fn cells() -> Vec<(&'static str, &'static str, &'static str)> {
    let mut rows = include_str!("verdicts.tsv")
        .lines()
        .map(|line| Vec::from_iter(line.split('\t')));
    let headings = rows.next().expect("the table has headings");
    let of_row = |row: Vec<&'static str>| {
        Vec::from_iter((2..row.len()).map(|column| (row[1], headings[column], row[column])))
    };
    let cells = Vec::from_iter(rows.flat_map(of_row).filter(|cell| cell.2 != "-"));
    assert_eq!(cells.len(), 172);
    cells
}

#[test]
fn every_cell_has_its_verdict() {
    for (jobs, fault, expected) in cells() {
        assert_eq!(verdict(jobs, 2, fault), expected, "`{jobs}` with {fault}");
    }
}

#[test]
fn the_reference_checker_has_the_same_cells() {
    for (jobs, fault, expected) in cells() {
        let found = Vec::from_iter(reference::check(jobs, 2, &[fault], 50_000).violations);
        assert_eq!(
            found.join(", "),
            expected.replace("safe", ""),
            "`{jobs}` with {fault}"
        );
    }
}

#[test]
fn one_more_worker_changes_only_the_cells_that_need_three_workers() {
    let safe = cells().into_iter().filter(|cell| cell.2 == "safe");
    let changed = safe.filter(|(jobs, fault, _)| verdict(jobs, 3, fault) != "safe");
    assert_eq!(
        Vec::from_iter(changed.map(|(jobs, fault, _)| (jobs, fault))),
        [
            // The second delivery of the first message replaces the file of the second message.
            (
                "on message: lock in database; write file; claim and write metadata; unlock",
                "redelivery"
            ),
        ]
    );
}

#[test]
fn stateright_finds_the_same_violations() {
    for (jobs, fault, _) in cells() {
        let model = JobModel::new(&design(jobs, 2, fault));
        let expected = names(&run(COMPLETE, &model, usize::MAX));
        let found = model
            .checker()
            .spawn_bfs()
            .join()
            .discoveries()
            .into_keys()
            .collect();
        assert_eq!(expected, found, "`{jobs}` with {fault}");
    }
}

#[test]
fn violations_beside_the_rule_are_found() {
    let circle =
        "on request: lock a; lock b | on request: lock b; lock c | on request: lock c; lock a";
    let index = "on request: read row; write index | on request: write row";
    let cache = "on request: lock; read row; fill cache; unlock | on request: write row; lock; delete cache; unlock";
    for (jobs, workers, faults, expected) in [
        ("on request: lock; write row; unlock", 2, "none", "safe"),
        (
            "on request: lock; write row; unlock",
            2,
            "lost-lock",
            "stale-overwrite",
        ),
        (
            "on request: lock; write row with token; unlock",
            3,
            "all",
            "safe",
        ),
        ("on request: lock; set row; unlock", 2, "all", "safe"),
        // Two copies differ only if a third worker writes between their reads.
        (index, 2, "none", "safe"),
        (index, 3, "none", "stale-decision"),
        // The later message hides the skipped message in the outcome.
        (
            "on message: try lock; write row; unlock",
            2,
            "none",
            "lost-work",
        ),
        (cache, 2, "none", "safe"),
        (cache, 2, "crash", "stale-cache"),
        (circle, 2, "all", "safe"),
        (circle, 3, "none", "stuck-lock"),
    ] {
        assert_eq!(
            verdict(jobs, workers, faults),
            expected,
            "`{jobs}` with {faults}"
        );
    }
}

#[test]
fn a_replica_returns_the_rows_of_one_earlier_moment() {
    for (jobs, expected) in [
        (
            "on request: lock; read row from replica; write row; unlock",
            "lost-update",
        ),
        (
            "on request: read row from replica; write row if unchanged",
            "safe",
        ),
        // The quote is that of an order in which it came before the change.
        (
            "on request: read a, b from replica; call quote | on request: write a, b",
            "safe",
        ),
        (
            "on request: read a from replica; read b; call quote | on request: write a, b",
            "stale-decision",
        ),
        (
            "on schedule: lock; read pending orders from replica; call ship; set orders; unlock",
            "duplicate-effect",
        ),
    ] {
        assert_eq!(verdict(jobs, 2, "none"), expected, "`{jobs}`");
    }
}

#[test]
fn the_rows_of_two_messages_have_different_values() {
    assert_eq!(
        verdict("on message: read own per message; set a; set b", 2, "none"),
        "stale-decision"
    );
    assert_eq!(
        verdict(
            "on message: read own per message; set a and set b",
            2,
            "none"
        ),
        "safe"
    );
}

#[test]
fn a_third_worker_can_be_needed() {
    // A and B read, A finishes, C runs completely, and B's old digest lands last.
    let digest = "on schedule: read inbox; write digest and delete inbox";
    assert_ne!(verdict(digest, 3, "none"), "safe");
}

/// The inserted item is pending, so the next run fills the cache again.
#[test]
fn an_insert_for_a_later_run_does_not_make_the_cache_of_a_polling_job_stale() {
    let jobs = "on request: insert a | on schedule: read pending a; fill cache";
    assert_eq!(verdict(jobs, 2, "none"), "safe");
    assert!(reference::check(jobs, 2, &[], 50_000).violations.is_empty());
}
