//! `models/confirmed.csv`, from which the catalogue takes its marks.

use std::collections::BTreeSet;
use std::fs;

use super::{compiled, services};
use crate::common::verdict;

const MODELS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../models");

/// One half of a row: a program that must suffer the fault, or one that must withstand it.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Case {
    /// A worker with its arguments, or an application file.
    pub(super) program: String,
    pub(super) options: String,
    pub(super) is_violated: bool,
    model: String,
    /// Empty if the model has no variant that lacks the fence.
    variant: String,
    property: String,
}

pub(super) fn cases() -> BTreeSet<Case> {
    let text = fs::read_to_string(format!("{MODELS}/confirmed.csv")).unwrap();
    let mut cases = BTreeSet::new();
    for row in text.lines().skip(1) {
        let cells: [_; 10] = Vec::from_iter(row.split(',')).try_into().unwrap();
        let [
            model,
            variant,
            property,
            repair,
            _,
            options,
            work,
            faults,
            broken,
            repaired,
        ] = cells;
        // The repaired program may have another number for the same request.
        let (fault, same_fault) = faults.split_once(' ').unwrap_or((faults, faults));
        let case = |program: &str, variant: &str, fault: &str, is_violated| Case {
            program: program.into(),
            options: match work {
                "" => format!("--schedule {fault}"),
                _ => format!("{options} --schedule {work},short/{fault}"),
            },
            is_violated,
            model: model.into(),
            variant: variant.into(),
            property: property.into(),
        };
        cases.insert(case(broken, variant, fault, true));
        cases.extend((!repair.is_empty()).then(|| case(repaired, repair, same_fault, false)));
    }
    cases
}

fn confirm_workers(is_selected: fn(&str) -> bool) {
    let mut cases = cases();
    cases.retain(|it| !it.program.ends_with(".toml") && is_selected(&it.program));
    assert!(!cases.is_empty());
    for case in cases {
        let report = match case.program.strip_prefix("on_s3 ") {
            Some(arguments) => services::test("on_s3", arguments, &case.options),
            None => compiled::test(&case.options, &case.program),
        };
        let expected = if case.is_violated {
            "violated"
        } else {
            "not found"
        };
        assert_eq!(
            verdict(&report, &case.property),
            expected,
            "{}",
            report.text()
        );
    }
}

#[test]
fn each_case_expects_what_its_variant_does() {
    for case in cases().iter().filter(|it| !it.variant.is_empty()) {
        let (model, variant) = (&case.model, &case.variant);
        let file = fs::read_to_string(format!("{MODELS}/{model}.toml")).unwrap();
        let (_, rest) = file
            .split_once(&format!("name    = \"{variant}\""))
            .expect(variant);
        let mut lines = rest.split("[[variant]]").next().unwrap().lines();
        // A variant without a release has no expectation for `foreign-release`.
        let is_violated = lines.any(|it| it.starts_with(&case.property) && it.contains("violated"));
        assert_eq!(is_violated, case.is_violated, "{model}, {variant}");
    }
}

#[test]
#[ignore = "needs all servers, and the Go and Java workers"]
fn the_catalogue_holds_on_real_libraries() {
    confirm_workers(|it| !it.contains("client-go"));
}

#[test]
#[ignore = "needs Kubernetes, and a worker that takes minutes to build"]
fn the_catalogue_holds_on_client_go() {
    confirm_workers(|it| it.contains("client-go"));
}
