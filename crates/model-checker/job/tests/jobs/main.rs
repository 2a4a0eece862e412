//! Tests of the rule, the search and its reductions.

mod designs;
mod random;
mod reference;

use std::collections::BTreeSet;

use fencepost_job::{Findings, JobModel, Search};
use fencepost_job_line::{Design, Fault, Harm, Harms};

/// A search that decides every property.
const COMPLETE: Search = Search {
    wanted: Harms::ALL,
    decisive: Harms::NONE,
    states_after_failure: 0,
    required_workers: usize::MAX,
    states_for_more_workers: 0,
    has_reductions: true,
};

/// `jobs` are separated by ` | `, and the words of `faults` by commas.
fn design(jobs: &str, workers: usize, faults: &str) -> Design {
    let jobs = fencepost_job_line::parse(&Vec::from_iter(jobs.split(" | ")))
        .unwrap_or_else(|error| panic!("`{jobs}`: {}", error.title));
    let is_named =
        |fault: &Fault| faults == "all" || faults.split(',').any(|word| word == fault.word());
    let faults = Fault::ALL.into_iter().filter(is_named).collect();
    Design {
        jobs,
        workers,
        faults,
    }
}

/// Also checks that each counterexample is confirmed with full values, and that its property applies to the jobs.
fn run(search: Search, model: &JobModel, max_states: usize) -> Findings {
    let findings = search.run(model, &mut |states| states < max_states);
    for (harm, (faults, path)) in &findings.paths {
        let (mut execution, line) = (path.replay(), model.design.line());
        execution.finish();
        assert!(
            execution.violations().contains(*harm),
            "`{line}`: {harm:?} is not confirmed"
        );
        assert_eq!(execution.faults().len(), *faults, "`{line}`");
        assert!(
            execution.team.has_ended(execution.state())
                || execution.violations().contains(Harm::StuckLock),
            "`{line}`: the counterexample to {harm:?} does not end"
        );
        assert!(
            model.design.harms().contains(*harm),
            "`{line}`: {harm:?} does not apply"
        );
    }
    findings
}

fn names(findings: &Findings) -> BTreeSet<&'static str> {
    findings.violated().iter().map(Harm::name).collect()
}

/// The violated properties in alphabetical order, or "safe".
fn verdict(jobs: &str, workers: usize, faults: &str) -> String {
    let findings = run(
        COMPLETE,
        &JobModel::new(&design(jobs, workers, faults)),
        usize::MAX,
    );
    assert_eq!(findings.covered_workers, workers);
    match Vec::from_iter(names(&findings)) {
        names if names.is_empty() => "safe".to_owned(),
        names => names.join(", "),
    }
}
