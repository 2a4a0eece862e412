//! Long jobs and many workers.

use super::{check, json, texts, violated};
use crate::process::{directory_with, fencepost_in, shows};

const SAGA: &str = "on message: lock order; skip if done; read order; call reserve; write order; lock stock; read stock; write stock; \
                    unlock stock; call payment; lock ledger; read ledger; write ledger; unlock ledger; call shipping; write status; \
                    publish done; mark done; unlock order";

#[test]
#[ignore = "slow"]
fn a_long_job_gets_its_whole_table_and_a_fix_that_passes() {
    let job = &json(SAGA, "")["job"];
    assert!(
        job["rows"]
            .as_array()
            .unwrap()
            .iter()
            .all(|row| row["as_it_is"] != "undecided")
    );
    let fixed = texts(&job["fix"]["jobs"]).join(" | ");
    shows(&check(&fixed, ""), 0, &["safe under all these faults"]);
}

#[test]
fn a_counterexample_of_few_workers_runs_with_many() {
    // The late request has another number among eight workers than among two.
    let (job, directory) = (
        "on request: lock; read row; write row; unlock",
        directory_with(&[]),
    );
    let options =
        "--clients 8 --set only-fault=late-request --property lost-update --trace-out late.toml";
    let arguments = Vec::from_iter(
        ["check", "--job", job]
            .into_iter()
            .chain(options.split(' ')),
    );
    shows(&fencepost_in(directory.path(), &arguments), 1, &["late"]);
    shows(
        &fencepost_in(directory.path(), &["run", "late.toml"]),
        1,
        &["lost-update"],
    );
}

#[test]
fn a_counterexample_without_a_fault_is_worth_a_further_worker() {
    // With two workers, the index falls behind only if a copy is repeated.
    let jobs = "on message: read row; write index | on request: write row";
    let run = json(jobs, "--property stale-decision");
    assert_eq!(violated(&run), ["stale-decision"]);
    shows(
        &check(jobs, "--property stale-decision"),
        1,
        &["stale-decision: no fault"],
    );
}

#[test]
fn a_proof_for_many_workers_says_how_many_it_has_covered() {
    let ledger = "on message: claim and insert ledger";
    shows(&check(ledger, "--clients 5"), 0, &["up to 5 workers"]);
    shows(
        &check(ledger, "--clients 8 --max-states 5000"),
        3,
        &["The search finished for up to 4 workers"],
    );
}

#[test]
fn a_proof_beyond_the_limit_says_how_to_go_on() {
    let output = check(
        "on message: read pending row; write row if unchanged",
        "--clients 8 --max-states 500",
    );
    shows(&output, 3, &["CUT OFF", "--max-states"]);
}

#[test]
fn a_read_of_many_rows_from_a_replica_has_few_states() {
    let rows = Vec::from_iter(('a'..='l').map(String::from)).join(", ");
    let run = json(
        &format!("on request: read {rows} from replica; write {rows} if unchanged"),
        "--clients 2",
    );
    assert!(
        violated(&run).is_empty() && run["states"].as_u64() < Some(1_000),
        "{run}"
    );
}

#[test]
fn the_verbose_report_lists_the_searches() {
    let output = check("on request: read row; write row", "--verbose");
    shows(&output, 1, &["for the verdicts: ", "for the fix: "]);
}

#[test]
#[ignore = "slow"]
fn an_edit_whose_proof_is_cut_off_is_not_called_useless() {
    let job = "on schedule: lock; skip if done; call mail; mark done; unlock";
    let output = check(job, "--clients 8 --max-states 20000");
    shows(&output, 1, &["The search for a fix stopped at a limit"]);
    assert!(!String::from_utf8_lossy(&output.stdout).contains("None of the changes"));
}
