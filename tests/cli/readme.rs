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

const UNSAFE: &[&str] = &["stale-overwrite", "lost-update"];

/// Each suggested check, its exit code, and the violations that the README claims.
const CLAIMS: [(&str, i32, &[&str]); 6] = [
    ("check --fencing on", 0, &["lost-update"]),
    ("check --fencing reads", 0, &[]),
    ("check recheck --variant before-the-write", 1, UNSAFE),
    ("check redis-single --variant as-documented", 1, UNSAFE),
    ("check redlock --variant as-specified", 1, UNSAFE),
    ("check kubernetes-lease --variant defaults-pause", 1, UNSAFE),
];

#[test]
#[ignore = "exhaustive"]
fn the_suggested_checks_run() {
    let rows: Vec<_> = manual::page("README.md")
        .lines()
        .filter(|it| it.starts_with("| `check"))
        .collect();
    assert_eq!(rows.len(), CLAIMS.len());
    for (row, (line, code, violated)) in rows.into_iter().zip(CLAIMS) {
        assert_eq!(row.split('`').nth(1), Some(line));
        let output = run(&format!("{line} --format json"));
        assert_eq!(output.status.code(), Some(code), "{row}");
        let report: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
        if code == 1 && !line.contains("recheck") {
            let fix = report["runs"][0]["fix"]["options"].as_str().expect(row);
            assert!(
                run(&format!("{line} {fix}")).status.success(),
                "{line} {fix}"
            );
        }
        let properties = report["runs"][0]["properties"].as_array().unwrap();
        for name in ["stale-overwrite", "lost-update", "stuck-lock"] {
            let property = properties.iter().find(|it| it["name"] == name).expect(name);
            let verdict = property["verdict"].as_str().unwrap();
            let expected = if violated.contains(&name) {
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
