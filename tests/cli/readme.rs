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

#[test]
fn the_excerpts_come_from_the_tutorials() {
    let model = manual::page("docs/start/tutorial.md");
    let application = manual::page("docs/start/tutorial-application.md");
    for (start, page) in [("```toml\n", model), ("```toml application\n", application)] {
        let (_, rest) = manual::page("README.md").split_once(start).unwrap();
        let (excerpt, _) = rest.split_once("```").unwrap();
        let mut lines = page.lines();
        for line in excerpt.lines() {
            assert!(lines.any(|it| it.starts_with(line)), "{line}");
        }
    }
}

const UNSAFE: &[&str] = &["stale-overwrite", "lost-update"];

/// Each suggested check, its exit code, and the violations that the README claims for its first variant.
const CLAIMS: [(&str, i32, &[&str]); 7] = [
    ("check --fencing on", 0, &["lost-update"]),
    ("check --fencing reads", 0, &[]),
    ("check --fencing reads --clients any", 0, &[]),
    ("check --set lock.servers=51", 1, UNSAFE),
    ("check recheck", 0, UNSAFE),
    ("check no-expiry", 0, &["stuck-lock"]),
    ("check independent-counters", 0, UNSAFE),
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
