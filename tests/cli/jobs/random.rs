//! The whole report on random jobs. The crate `fencepost-job` compares their verdicts with a reference checker.

use fencepost_test_support::random_jobs;
use fencepost_test_support::rng::{each_seed, seeds};

use super::schedules::run_text;
use super::{check, json, texts, violated};
use crate::process::{outcome, shows, stdout};

fn design(seed: u64) -> (String, usize) {
    let count_steps = |text: &str| {
        Some(
            fencepost_job_line::parse(&Vec::from_iter(text.split(" | ")))
                .ok()?
                .last()?
                .steps
                .len(),
        )
    };
    random_jobs::design(seed, &count_steps)
}

/// Returns the number of counterexamples.
fn assert_report(jobs: &str, workers: usize) -> usize {
    let options = format!("--clients {workers} --max-states 30000");
    let run = json(jobs, &options);
    let (code, page) = outcome(&check(jobs, &format!("{options} --format html")));
    assert!([0, 1, 3].contains(&code), "`{jobs}`: {page}");
    for name in violated(&run) {
        let schedule = stdout(&check(
            jobs,
            &format!("{options} --property {name} --trace-format schedule"),
        ));
        shows(&run_text(&schedule, &["--property", name]), 1, &[]);
    }
    let choices = run["job"]["without_key"].as_array().unwrap().iter();
    for fix in choices.chain(Some(&run["job"]["fix"]).filter(|fix| !fix.is_null())) {
        shows(&check(&texts(&fix["jobs"]).join(" | "), &options), 0, &[]);
    }
    violated(&run).len()
}

#[test]
#[ignore = "slow"]
fn every_counterexample_of_random_jobs_runs_again_and_every_fix_holds() {
    let counts = each_seed(seeds(20, 200), |seed| {
        let (jobs, workers) = design(seed);
        Ok(assert_report(&jobs, workers))
    });
    assert!(counts.len() < 10 || counts.iter().sum::<usize>() > 0);
}
