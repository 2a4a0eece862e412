//! Checks the README's output and commands, and the manual's table of fencing rules.

use fencepost_loader::Fencing;
use fencepost_semantics::property::Property;
use fencepost_test_support::manual;

use crate::process::{command, run, stdout};

#[test]
fn the_counterexample_is_quoted_exactly() {
    let (_, quoted) = manual::page("README.md").split_once("```text\n").unwrap();
    let (quoted, _) = quoted.split_once("```").unwrap();
    let printed = stdout(&command(&["check", "--fencing", "off"]).output().unwrap());
    for paragraph in quoted.split("\n\n") {
        assert!(printed.contains(paragraph), "{printed}");
    }
}

const LOST: Option<&str> = Some("lost-update");

/// For each suggested check: its exit code, the harm that the README claims, and its fix.
const CLAIMS: [(i32, Option<&str>, Option<&str>); 6] = [
    (1, LOST, Some("--fencing cas")),
    (1, LOST, Some("--fencing if-match")),
    (
        1,
        Some("duplicate-effect"),
        Some("--fencing idempotency-key"),
    ),
    (1, LOST, Some("--set locking=transaction --fencing cas")),
    (0, None, None),
    (0, LOST, Some("--fencing reads")),
];

#[test]
#[ignore = "slow"]
fn the_suggested_checks_run() {
    let rows: Vec<_> = manual::page("README.md")
        .lines()
        .filter(|it| it.starts_with("| `check"))
        .collect();
    assert_eq!(rows.len(), CLAIMS.len());
    for (row, (code, harm, fix)) in rows.into_iter().zip(CLAIMS) {
        let line = row.split('`').nth(1).unwrap();
        let output = run(&format!("{line} --format json"));
        assert_eq!(output.status.code(), Some(code), "{row}");
        let report: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
        assert_eq!(report["runs"][0]["fix"]["options"].as_str(), fix, "{row}");
        if let Some(fix) = fix.filter(|_| code == 1) {
            assert!(
                run(&format!("{line} {fix}")).status.success(),
                "{line} {fix}"
            );
        }
        let properties = report["runs"][0]["properties"].as_array().unwrap();
        for name in [harm.unwrap_or("lost-update"), "stuck-lock"] {
            let property = properties.iter().find(|it| it["name"] == name).expect(name);
            let verdict = property["verdict"].as_str().unwrap();
            let expected = if harm == Some(name) || line.contains("pooled=true") {
                "violated"
            } else {
                "proved"
            };
            assert!(verdict.starts_with(expected), "{name} is {verdict}: {row}");
        }
    }
}

#[test]
fn fencing_rules_tolerate_the_documented_violations() {
    for rule in Fencing::ALL {
        let start = format!("| `{}` |", rule.name());
        let row = manual::page("docs/reference/short-form.md")
            .lines()
            .find(|it| it.starts_with(&start))
            .expect(&start);
        let tolerated = row.split('|').nth(3).unwrap();
        let model = crate::common::study_guide(rule);
        for property in Property::ALL.into_iter().filter(|it| !it.is_note()) {
            let name = property.name();
            assert_eq!(
                model.decides(property),
                !tolerated.contains(name),
                "{name} in {row}"
            );
        }
    }
}
