//! The designs of `designs.tsv` and `decisions.tsv`. A separate checker computed the cell of each fault alone,
//! with two workers. All cells are model-labelled.

use std::collections::BTreeSet;

use fencepost_test_support::effort::{sample, scale};

use super::{check, json, run_of, texts, violated};
use crate::process::{check_text, fencepost, in_formats, outcome, shows, stdout};

const DESIGNS: &str = include_str!("designs.tsv");

/// Those that decide on a read, insert, delete, or have other forms of `lock`.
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
fn every_cell_has_its_harms() {
    assert_eq!(read(DESIGNS).inspect(assert_table).count(), 21);
}

#[test]
#[ignore = "slow"]
fn every_cell_of_a_decision_has_its_harms() {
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
fn a_report_has_one_of_three_verdicts_on_one_page_and_no_generated_name() {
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
            40
        } else {
            46
        };
        assert!(text.lines().count() <= most, "{text}");
        assert!(!text.contains("shows the rest"), "{text}");
        let others = in_formats(&["markdown", "junit", "github"], |options| {
            check(design.jobs, options)
        });
        for (_, report) in others.iter().chain([&(0, text)]) {
            for name in ["system", "next[", "start-job", "has-"] {
                let is_shown = report.replace("system-out", "").contains(name);
                assert!(!is_shown, "{name} in\n{report}");
            }
        }
    }
}

#[test]
#[ignore = "slow"]
fn the_printed_model_has_the_same_verdicts_in_every_engine() {
    for design in read(DESIGNS)
        .step_by(scale(3, 1))
        .chain(sample(read(DECISIONS)))
    {
        let jobs = design.jobs.split(" | ").flat_map(|line| ["--job", line]);
        let model = stdout(&fencepost(&Vec::from_iter(
            ["models", "--expanded"].into_iter().chain(jobs),
        )));
        for engine in ["fast", "plain", "stateright"] {
            let run = run_of(&check_text(
                &model,
                &["--engine", engine, "--format", "json"],
            ));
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
fn a_long_timeline_keeps_the_steps_of_the_harm() {
    let reads = String::from_iter(('b'..='i').map(|row| format!("read {row}; ")));
    let job =
        format!("on request: lock; read a; {reads}write a; call mail; {reads}unlock; call log");
    let text = shows(
        &check(&format!("{job} | {job}"), "--property lost-update"),
        1,
        &["v2 from v0", "more steps)"],
    );
    assert!(text.lines().count() <= 40, "{text}");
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
fn a_harm_that_needs_two_faults_gets_a_last_row() {
    // A newer read takes a third attempt, and so a crash. The older one writes last only if it has lost the lock.
    let job = "on schedule: lock; read row; write copy; ensure row; unlock";
    assert_eq!(
        cells(
            job,
            "--property stale-decision --set only-fault=lost-lock,crash"
        ),
        [
            "none: safe",
            "lost-lock: safe",
            "crash: safe",
            "lost-lock,crash: acts on old data"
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
fn three_pieces_of_work_can_miss_each_other_in_a_circle() {
    let jobs = "on request: read a; insert b | on request: read b; insert c | on request: read c; insert a";
    shows(
        &check(jobs, "--set only-fault=none --clients 2"),
        0,
        &["2 workers"],
    );
    shows(
        &check(jobs, "--set only-fault=none"),
        1,
        &["C has acted on `c` without B's change"],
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
            "after a newer read of `product`",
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
fn a_repeat_can_lose_the_work_of_an_earlier_attempt() {
    for (job, cause) in [
        (
            "on schedule: lock; delete products; claim and insert products; unlock",
            "has undone `claim and insert products`",
        ),
        (
            "on message: write balance; claim and increment balance",
            "The repeat of `write balance` has undone",
        ),
        (
            "on message: read staging and delete staging; claim and insert archive",
            "`staging` was already deleted",
        ),
        (
            "on schedule: read jobs and delete jobs; call mail with key",
            "`call mail with key` lacks its data",
        ),
    ] {
        shows(&check(job, "--property lost-work"), 1, &[cause]);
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
        &["claim and delete products and insert products"],
    );
}

#[test]
fn a_delete_loses_an_increment_but_no_insert() {
    let sweep = "on request: lock in database; read wallet; delete wallet; unlock";
    shows(
        &check(&format!("{sweep} | on request: increment wallet"), ""),
        1,
        &["an update of `wallet` can be lost"],
    );
    shows(
        &check(&format!("{sweep} | on request: insert wallet"), ""),
        0,
        &["names the rows that were read"],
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
        ("on request: read limit; call pay with key", "limit"),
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
fn a_pass_says_what_it_needs_of_the_real_system() {
    for (jobs, need) in [
        (
            "on request: read row and write row",
            "`FOR UPDATE` on rows that exist",
        ),
        (
            "on request: read seats and insert seats",
            "needs a unique index or a serializable transaction",
        ),
        (
            "on request: read row; write row if unchanged | on request: increment row",
            "every change of the row must raise",
        ),
        (
            "on request: lock in database; read row; write row; unlock",
            "let no pooler share it",
        ),
        (
            "on message: publish debited with key; publish credited with key",
            "the work's id plus the step's name",
        ),
        (
            "on message: publish debited with key",
            "the consumer must ignore repeats",
        ),
        (
            "on message: claim and insert ledger",
            "the sender's, not the broker's",
        ),
        (
            "on schedule: claim and insert ledger",
            "the job's name plus its scheduled time",
        ),
    ] {
        shows(&check(jobs, ""), 0, &[need, "new my-job --application"]);
    }
    let needs = &json("on request: read seats and insert seats", "")["job"]["needs"];
    assert_eq!(texts(needs).len(), 1, "{needs}");
    shows(
        &check("on request: write a", ""),
        0,
        &["the writes of `a` build on no read"],
    );
}
