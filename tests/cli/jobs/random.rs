//! Random jobs have the same harms in each row as in the [`reference`] checker.

use std::collections::BTreeSet;

use fencepost_job::Fault;
use fencepost_test_support::rng::{Rng, seeds};

use super::{json, reference, texts, violated};

const STEPS: [&str; 24] = [
    "lock",
    "unlock",
    "lock k",
    "unlock k",
    "read a",
    "read a",
    "read b",
    "read a, b",
    "read a, b from replica",
    "read a with token",
    "write a",
    "write b",
    "write a, b",
    "write a if unchanged",
    "write a if unchanged",
    "write b if unchanged",
    "write a with token",
    "skip if done",
    "mark done",
    "claim",
    "call x",
    "call y with key",
    "fill cache",
    "delete cache",
];

fn lines(seed: u64) -> Vec<String> {
    let (mut rng, mut lines) = (Rng::new(seed), Vec::<String>::new());
    let count = 1 + usize::from(rng.once_in(3));
    for _ in 0..count {
        let trigger = rng.one(&["request", "message", "schedule"]);
        let mut line = format!(
            "on {trigger}: {}",
            rng.one(&["lock", "lock", "lock k", "read a"])
        );
        for _ in 0..3 + rng.below(6) {
            let longer = format!(
                "{line}{} {}",
                rng.one(&[";", ";", ";", " and"]),
                rng.one(&STEPS)
            );
            let all = Vec::from_iter(lines.iter().chain([&longer]).map(String::as_str));
            if fencepost_job::parse(&all)
                .is_ok_and(|jobs| jobs.iter().all(|job| job.steps.len() + count <= 6))
            {
                line = longer;
            }
        }
        lines.push(line);
    }
    lines
}

#[test]
#[ignore = "slow"]
fn random_jobs_have_the_harms_of_the_reference() {
    let mut seen = BTreeSet::new();
    for seed in seeds(12, 200) {
        let lines = lines(seed);
        let jobs = fencepost_job::parse(&Vec::from_iter(lines.iter().map(String::as_str))).unwrap();
        let run = json(&lines.join(" | "), "");
        let compare = |faults: &[Fault], found: Vec<&str>| {
            let found = BTreeSet::from_iter(found);
            // A harm that needs more faults shows with a larger budget.
            let expected = (2..=4)
                .map(|budget| reference::harms(&jobs, faults, budget))
                .find(|expected| !expected.is_subset(&found) || *expected == found);
            assert_eq!(expected.as_ref(), Some(&found), "{lines:?} with {faults:?}");
        };
        for row in run["job"]["rows"].as_array().unwrap() {
            let words = Vec::from_iter(row["only_fault"].as_str().unwrap().split(','));
            let faults = Vec::from_iter(
                Fault::ALL
                    .into_iter()
                    .filter(|fault| words.contains(&fault.word())),
            );
            compare(&faults, texts(&row["harms"]));
        }
        compare(&Fault::ALL, violated(&run));
        for property in run["properties"].as_array().unwrap() {
            let counterexample = &property["counterexample"];
            assert!(
                counterexample.is_null() || counterexample["timeline"].is_array(),
                "{lines:?}"
            );
        }
        seen.extend(violated(&run).into_iter().map(String::from));
    }
    assert!(seen.len() >= 3, "{seen:?}");
}
