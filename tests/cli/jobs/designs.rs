//! The designs of `designs.tsv` and `decisions.tsv`, with the cell of each fault alone for two workers. All cells are model-labelled.

use std::collections::BTreeSet;

use fencepost_test_support::effort::{sample, scale};

use super::{check, json, lines_without_needs, run_of, texts, violated};
use crate::process::{in_formats, outcome, shows};

const DESIGNS: &str = include_str!("designs.tsv");

/// The designs that decide on a read, insert, delete, or have other forms of `lock`.
const DECISIONS: &str = include_str!("decisions.tsv");

pub(super) struct Design {
    pub name: &'static str,
    pub jobs: &'static str,
    /// The cell of each fault that applies, by its value of `only-fault`.
    pub rows: Vec<(&'static str, &'static str)>,
    pub together: &'static str,
}

pub(super) fn all() -> impl Iterator<Item = Design> {
    read(DESIGNS).chain(read(DECISIONS))
}

fn read(table: &'static str) -> impl Iterator<Item = Design> {
    table.lines().skip(1).map(|line| {
        let cells = Vec::from_iter(line.split('\t'));
        let faults = table.split('\t').skip(2).zip(cells[2..8].iter().copied());
        Design {
            name: cells[0],
            jobs: cells[1],
            rows: faults.filter(|(_, cell)| *cell != "-").collect(),
            together: cells[8],
        }
    })
}

fn cell(harms: &[&str]) -> String {
    if harms.is_empty() {
        "safe".to_owned()
    } else {
        Vec::from_iter(BTreeSet::from_iter(harms.iter().copied())).join(", ")
    }
}

fn assert_table(design: &Design) {
    let output = check(design.jobs, "--clients 2 --format json");
    let run = run_of(&output);
    let rows = run["job"]["rows"].as_array().unwrap();
    for (fault, expected) in &design.rows {
        let found = match rows.iter().find(|row| row["only_fault"] == *fault) {
            Some(row) => cell(&texts(&row["harms"])),
            None => {
                assert_eq!(
                    rows[1]["only_fault"], "lost-lock,redelivery",
                    "{}",
                    design.name
                );
                cell(&violated(&json(design.jobs, "--set only-fault=lost-lock")))
            }
        };
        assert_eq!(found, *expected, "{}, {fault}", design.name);
    }
    assert_eq!(cell(&violated(&run)), design.together, "{}", design.name);
    assert_eq!(
        outcome(&output).0,
        i32::from(design.together != "safe"),
        "{}",
        design.name
    );
}

#[test]
fn every_cell_has_its_violations() {
    assert_eq!(read(DESIGNS).inspect(assert_table).count(), 21);
}

#[test]
fn every_cell_of_a_decision_has_its_violations() {
    assert_eq!(read(DECISIONS).inspect(assert_table).count(), 37);
}

#[test]
#[ignore = "slow"]
fn only_fault_checks_one_row() {
    for design in read(DESIGNS).chain(sample(read(DECISIONS))) {
        for (word, expected) in design.rows {
            let run = json(design.jobs, &format!("--clients 2 --set only-fault={word}"));
            assert_eq!(cell(&violated(&run)), expected, "{}, {word}", design.name);
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_report_has_one_of_three_verdicts_on_one_page() {
    for design in all() {
        let verdict = match (design.rows[0].1, design.together) {
            (_, "safe") => "(safe under all these faults)",
            ("safe", _) => "(safe only while nothing fails)",
            _ if design.jobs.contains("lock") => "(broken even while the lock holds)",
            _ => "(broken even while nothing fails)",
        };
        let text = shows(
            &check(design.jobs, "--clients 2"),
            i32::from(design.together != "safe"),
            &[verdict],
        );
        // The longer reports have a second job in their fix, or a question.
        let most = if DESIGNS.contains(design.jobs) {
            42
        } else {
            57
        };
        assert!(lines_without_needs(&text) <= most, "{text}");
        assert!(!text.contains("shows the rest"), "{text}");
        for (code, report) in in_formats(&["markdown", "junit", "github"], |options| {
            check(design.jobs, options)
        }) {
            assert_eq!(code, i32::from(design.together != "safe"), "{report}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn every_engine_has_the_same_verdicts() {
    for design in read(DESIGNS)
        .step_by(scale(3, 1))
        .chain(sample(read(DECISIONS)))
    {
        for engine in ["plain", "stateright"] {
            let run = json(design.jobs, &format!("--clients 2 --engine {engine}"));
            assert_eq!(
                cell(&violated(&run)),
                design.together,
                "{}, {engine}",
                design.name
            );
        }
    }
}

#[test]
fn two_messages_can_mix_their_writes() {
    let text = shows(
        &check("on message: write file; write checksum", ""),
        1,
        &[
            "interleaved-writes: no fault",
            "one after another, in any order, cannot give this result",
        ],
    );
    let marked = text
        .lines()
        .find(|line| line.ends_with("<-- mixes the writes"));
    assert!(
        marked.is_some_and(|line| line.starts_with("write checksum")),
        "{text}"
    );
}

#[test]
fn a_timeline_folds_the_steps_after_the_violation() {
    let job = "on request: lock; read row; write row; increment audit; unlock";
    let has_audit = |options: &str| {
        let text = shows(
            &check(job, &format!("--property lost-update {options}")),
            1,
            &["<-- loses an update"],
        );
        text.split_once("<-- loses an update")
            .unwrap()
            .1
            .lines()
            .any(|line| line.trim().starts_with("increment audit"))
    };
    assert!(!has_audit("") && has_audit("--verbose"));
}

#[test]
fn a_scheduled_run_is_not_repeated_unless_the_line_says_so() {
    let steps = "lock; skip if done; call pay with key; write payouts and mark done; unlock";
    shows(
        &check(&format!("on schedule: {steps}"), "--set only-fault=crash"),
        1,
        &["The failed run is not repeated"],
    );
    shows(
        &check(
            &format!("on schedule with retry: {steps}"),
            "--set only-fault=crash",
        ),
        0,
        &["must repeat a failed run"],
    );
    shows(
        &check("on schedule: try lock; delete expired; unlock", ""),
        0,
        &["next run"],
    );
}

#[test]
fn a_pass_tries_one_more_worker() {
    shows(
        &check("on request: read row; write row if unchanged", ""),
        0,
        &["up to 3 workers"],
    );
    shows(
        &check(
            "on request: read row; write row if unchanged",
            "--clients 2",
        ),
        0,
        &["up to 2 workers"],
    );
    // The second delivery of the first message replaces the file of the second message.
    let upload = "on message: lock in database; write file; claim and write metadata; unlock";
    shows(
        &check(upload, "--set only-fault=redelivery --clients 2"),
        0,
        &[],
    );
    shows(
        &check(upload, "--set only-fault=redelivery"),
        1,
        &["up to 3 workers"],
    );
    shows(
        &check(
            "on schedule: read inbox; write digest and delete inbox",
            "--set only-fault=none",
        ),
        1,
        &[],
    );
}

#[test]
fn ordinary_correct_jobs_pass() {
    for jobs in [
        "on request: read price, cart; write cart if unchanged | on request: write price",
        "on request: lock; read a, b with token; write a with token; unlock | on request: lock; read a, b with token; write b with token; unlock",
        "on message: write row and read row and write index",
        "on message: read balance; claim and write balance if unchanged and write ledger",
        "on message: skip if done; call pay with key; write order and mark done",
        "on request: read a, b and write a | on request: read a, b and write b",
    ] {
        shows(&check(jobs, ""), 0, &[]);
    }
}

#[test]
fn a_long_timeline_keeps_the_steps_of_the_violation() {
    let reads = String::from_iter(('b'..='i').map(|row| format!("read {row}; ")));
    let job =
        format!("on request: lock; read a; {reads}write a; call mail; {reads}unlock; call log");
    let text = shows(
        &check(&format!("{job} | {job}"), "--property lost-update"),
        1,
        &["v2 from v0", "more steps)"],
    );
    assert!(lines_without_needs(&text) <= 40, "{text}");
}

#[test]
fn a_blind_write_keeps_its_grant_after_the_unlock() {
    let run = json(
        "on request: lock; unlock; write row",
        "--set only-fault=none",
    );
    assert_eq!(violated(&run), ["stale-overwrite"]);
    shows(&check("on request: write row; lock; unlock", ""), 0, &[]);
}

fn cells(jobs: &str, options: &str) -> Vec<String> {
    let run = json(jobs, options);
    let rows = run["job"]["rows"].as_array().unwrap().iter();
    Vec::from_iter(rows.map(|row| {
        format!(
            "{}: {}",
            row["only_fault"].as_str().unwrap(),
            row["as_it_is"].as_str().unwrap()
        )
    }))
}

#[test]
fn a_violation_that_needs_two_faults_gets_a_last_row() {
    // A crash repeats the increment, but that shows only if the worker that has lost the lock increments after the last write.
    let job = "on schedule with retry: try lock; increment a; write a; write b; unlock";
    assert_eq!(
        cells(
            job,
            "--clients 2 --property duplicate-effect --set only-fault=lost-lock,crash"
        ),
        [
            "none: safe",
            "lost-lock: safe",
            "crash: safe",
            "lost-lock,crash: writes twice"
        ]
    );
}

#[test]
fn for_a_message_the_row_of_the_lost_lock_has_a_redelivery() {
    let job = "on message: lock; skip if done; call provision; mark done; unlock";
    let rows = cells(job, "--set only-fault=lost-lock,redelivery");
    assert_eq!(
        rows,
        [
            "none: safe",
            "lost-lock,redelivery: sends twice",
            "redelivery: safe"
        ]
    );
    assert_eq!(
        cells(job, "--set only-fault=lost-lock"),
        ["none: safe", "lost-lock: safe"]
    );
}

#[test]
fn a_cycle_of_three_keys_gets_three_workers() {
    let jobs =
        "on request: lock a; lock b | on request: lock b; lock c | on request: lock c; lock a";
    shows(
        &check(jobs, ""),
        1,
        &["C waits for A to release lock `a`", "3 workers"],
    );
    shows(&check(jobs, "--clients 2"), 0, &[]);
}

#[test]
fn two_harmless_jobs_hide_no_deadlock() {
    let circle =
        "on request: lock x; lock y | on request: lock y; lock z | on request: lock z; lock x";
    for gated in [
        "on request: lock gate; lock a; lock b; write s | on request: lock gate; lock b; lock a; write s",
        "on request: lock gate; lock x; lock y | on request: lock gate; lock y; lock x",
    ] {
        shows(&check(gated, "--set only-fault=none"), 0, &[]);
        shows(
            &check(&format!("{gated} | {circle}"), "--set only-fault=none"),
            1,
            &["a deadlock", "3 workers"],
        );
    }
    // A worker that does not wait closes no cycle.
    shows(
        &check(
            "on request: lock a; lock b; write s | on request: lock b; try lock a; write s",
            "--set only-fault=none",
        ),
        0,
        &[],
    );
}

#[test]
fn three_units_of_work_can_miss_each_other_in_a_circle() {
    let jobs = "on request: read a; insert b | on request: read b; insert c | on request: read c; insert a";
    shows(
        &check(jobs, "--set only-fault=none --clients 2"),
        0,
        &["2 workers"],
    );
    shows(
        &check(jobs, "--set only-fault=none"),
        1,
        &["C has acted on a value of `c` that does not include B's change"],
    );
}

#[test]
fn an_old_copy_is_searched_with_three_workers() {
    let writer = "on request: read product and write product";
    let copy = format!("on request: read product; write index | {writer}");
    shows(
        &check(&copy, ""),
        1,
        &[
            "after a more recent read of `product`",
            "3 workers",
            "read product and write index",
        ],
    );
    shows(
        &check(
            &format!("on request: read product and write index | {writer}"),
            "",
        ),
        0,
        &["3 workers"],
    );
}

#[test]
fn a_repeat_can_undo_the_work_of_an_earlier_attempt() {
    for job in [
        "on schedule: lock; delete products; claim and insert products; unlock",
        "on message: write balance; claim and increment balance",
        "on message: read staging and delete staging; claim and insert archive",
        "on schedule: read jobs and delete jobs; call mail with key",
    ] {
        shows(&check(job, ""), 1, &[]);
    }
    for job in [
        "on schedule: claim and delete products and insert products",
        "on message: ensure account; claim and increment account",
        "on message: claim and read staging and delete staging and insert archive",
    ] {
        shows(&check(job, ""), 0, &[]);
    }
    let import = "on schedule: lock; delete products; insert products; unlock";
    shows(
        &check(import, ""),
        1,
        &["lock; delete products and insert products; unlock"],
    );
}

#[test]
fn a_delete_loses_an_insert_unless_it_polls() {
    let sweep = "lock in database; read wallet; delete wallet; unlock";
    shows(
        &check(
            &format!("on request: {sweep} | on request: insert wallet"),
            "",
        ),
        1,
        &["an update of `wallet` can be lost"],
    );
    let poller = format!(
        "on schedule: {} | on request: insert wallet",
        sweep.replace("read", "read pending")
    );
    shows(
        &check(&poller, ""),
        0,
        &["Delete only the rows that you read"],
    );
}

#[test]
fn a_job_knows_its_own_changes() {
    for job in [
        "on request: lock; read order; write order; call pay with key; write order; unlock",
        "on request: lock; read order; insert order; write order if unchanged; unlock",
        "on request: lock; read row; write row; fill cache; unlock",
    ] {
        shows(&check(job, "--set only-fault=none"), 0, &[]);
    }
    // The increment does not show what another has added since the read.
    let run = json(
        "on request: read n; increment n; write n",
        "--set only-fault=none",
    );
    assert!(violated(&run).contains(&"lost-update"));
}

#[test]
fn a_row_that_no_job_changes_keeps_a_check_from_passing() {
    for (jobs, row) in [
        ("on request: read seat; write booking", "seat"),
        (
            "on request: lock; read user; write users with token; unlock",
            "user",
        ),
        ("on request: read café; write cafe", "café"),
        ("on request: read seat; insert booking", "seat"),
        ("on request: read limit; call pay", "limit"),
        ("on request: read pending seats; set seat", "seats"),
        ("on schedule: read event; delete events", "event"),
        (
            "on request: read users; fill cache | on request: write user; delete cache",
            "users",
        ),
    ] {
        shows(
            &check(jobs, ""),
            3,
            &[&format!("no job changes `{row}`"), "As it is"],
        );
    }
    shows(
        &check("on request: write row and write log; delete cache", ""),
        3,
        &["no job fills the cache"],
    );
    shows(
        &check("on request: read price, cart; write cart if unchanged", ""),
        0,
        &[],
    );
}

#[test]
fn a_pass_names_its_blind_writes_and_the_next_command() {
    shows(
        &check("on request: write a", ""),
        0,
        &[
            "the writes of `a` are not computed from a read",
            "new my-job --application",
        ],
    );
}
