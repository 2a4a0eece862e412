//! The designs of `designs.tsv`. A separate checker computed its cells, which are model-labelled.

use super::{check, json, run_of, texts, violated};
use crate::process::{check_text, fencepost, outcome, shows, stdout};

const DESIGNS: &str = include_str!("designs.tsv");

pub(super) struct Design {
    pub name: &'static str,
    pub jobs: &'static str,
    /// The cell of each row that applies, in the order of the report.
    pub rows: Vec<&'static str>,
    pub together: &'static str,
}

pub(super) fn all() -> impl Iterator<Item = Design> {
    DESIGNS.lines().skip(1).map(|line| {
        let cells = Vec::from_iter(line.split('\t'));
        Design {
            name: cells[0],
            jobs: cells[1],
            rows: cells[2..8]
                .iter()
                .copied()
                .filter(|cell| *cell != "-")
                .collect(),
            together: cells[8],
        }
    })
}

fn cell(harms: &[&str]) -> String {
    if harms.is_empty() {
        "safe".to_owned()
    } else {
        harms.join(", ")
    }
}

#[test]
fn every_cell_has_its_harms() {
    assert_eq!(all().count(), 21);
    for design in all() {
        let output = check(design.jobs, "--format json");
        let run = run_of(&output);
        let rows = run["job"]["rows"].as_array().unwrap().iter();
        let cells = Vec::from_iter(rows.map(|row| cell(&texts(&row["harms"]))));
        assert_eq!(cells, design.rows, "{}", design.name);
        assert_eq!(cell(&violated(&run)), design.together, "{}", design.name);
        assert_eq!(
            outcome(&output).0,
            i32::from(design.together != "safe"),
            "{}",
            design.name
        );
    }
}

#[test]
#[ignore = "slow"]
fn only_fault_checks_one_row() {
    let words = Vec::from_iter(DESIGNS.lines().next().unwrap().split('\t').skip(2));
    for design in all() {
        for (word, expected) in words.iter().zip(design.rows) {
            let run = json(design.jobs, &format!("--set only-fault={word}"));
            assert_eq!(cell(&violated(&run)), expected, "{}, {word}", design.name);
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_report_has_one_of_three_verdicts_in_forty_lines_and_no_generated_name() {
    for design in all() {
        let verdict = match (design.rows[0], design.together) {
            (_, "safe") => "(safe under all these faults)",
            ("safe", _) => "(safe only while nothing fails)",
            _ => "(broken even while the lock holds)",
        };
        let text = shows(
            &check(design.jobs, ""),
            i32::from(design.together != "safe"),
            &[verdict],
        );
        assert!(text.lines().count() <= 40, "{text}");
        for format in ["markdown", "junit", "github"] {
            let other = stdout(&check(design.jobs, &format!("--format {format}")));
            for name in ["system", "next[", "start-job", "has-"] {
                let is_shown = |text: &str| text.replace("system-out", "").contains(name);
                assert!(
                    !is_shown(&text) && !is_shown(&other),
                    "{name} in\n{text}\n{other}"
                );
            }
        }
    }
}

#[test]
#[ignore = "slow"]
fn the_printed_model_has_the_same_verdicts_in_every_engine() {
    for design in all() {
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

#[test]
fn a_harm_that_needs_two_faults_gets_a_last_row() {
    // Only a rival with the same message gets between the test and the write, and only if the lock is lost.
    let job =
        "on message: lock; skip if done; read row with token; write row and mark done; unlock";
    let run = json(
        job,
        "--property duplicate-effect --set only-fault=lost-lock,redelivery",
    );
    let rows = run["job"]["rows"].as_array().unwrap().iter();
    let cells = Vec::from_iter(rows.map(|row| row["as_it_is"].as_str().unwrap()));
    assert_eq!(cells, ["safe", "safe", "safe", "writes twice"]);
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
fn a_pass_says_what_the_steps_assume() {
    shows(
        &check("on request: read row and write row", ""),
        0,
        &["serializable"],
    );
    shows(
        &check(
            "on request: read a, b; fill cache | on request: write a",
            "",
        ),
        0,
        &["a copy of `b` alone", "the writes of `a` build on no read"],
    );
}
