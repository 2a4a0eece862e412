//! Checks the README's output and commands, and the manual's tables of checks and of fencing rules.

use fencepost_loader::Fencing;
use fencepost_semantics::property::Property;
use fencepost_test_support::manual;

use crate::process::{fencepost, run, stdout};

/// Runs a command of the README that fails, and looks for each paragraph of the next quotation.
fn assert_is_quoted(line: &str) {
    let (_, rest) = manual::page("README.md").split_once(line).unwrap();
    let (_, quoted) = rest.split_once("```text\n").unwrap();
    let (quoted, _) = quoted.split_once("```").unwrap();
    let words = shlex::split(line).unwrap();
    let output = fencepost(&Vec::from_iter(words.iter().map(String::as_str)));
    let printed = stdout(&output);
    assert_eq!(output.status.code(), Some(1), "{printed}");
    for paragraph in quoted.split("\n\n") {
        assert!(printed.contains(paragraph), "{printed}");
    }
}

#[test]
fn the_counterexample_is_quoted_exactly() {
    assert_is_quoted("check --fencing off");
}

#[test]
fn the_answer_for_a_job_is_quoted_exactly() {
    assert_is_quoted("check --job 'on schedule: lock; skip if done; call mail; mark done; unlock'");
}

#[test]
fn the_table_of_fences_has_the_verdicts_and_exit_codes() {
    let lines = manual::page("README.md").lines();
    let rows = Vec::from_iter(lines.filter(|line| line.starts_with("| `--fencing ")));
    assert_eq!(rows.len(), 3);
    for row in rows {
        let cells = Vec::from_iter(
            row.split('|')
                .map(|cell| cell.trim_matches([' ', '`', '*'])),
        );
        let ["", option, _, grants, overwrites, updates, code, ""] = cells[..] else {
            panic!("{row}");
        };
        let output = run(&format!("check {option} --format json"));
        assert_eq!(output.status.code(), code.parse().ok(), "{row}");
        let report: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
        let properties = report["runs"][0]["properties"].as_array().unwrap();
        for (name, claim) in [
            ("grant-overlap", grants),
            ("double-grant", grants),
            ("stale-overwrite", overwrites),
            ("lost-update", updates),
        ] {
            let property = properties.iter().find(|entry| entry["name"] == name);
            let verdict = match claim {
                "never" => "proved",
                "possible" => "violated",
                other => panic!("{other} in {row}"),
            };
            assert_eq!(property.expect(name)["verdict"], verdict, "{name}: {row}");
        }
    }
}

const LOST: Option<&str> = Some("lost-update");

/// For each suggested check: its exit code, the harm that the guide claims, and its fix.
const CLAIMS: [(i32, Option<&str>, Option<&str>); 4] = [
    (1, LOST, Some("--fencing if-match")),
    (
        1,
        Some("duplicate-effect"),
        Some("--fencing idempotency-key"),
    ),
    (1, LOST, Some("--set locking=transaction --fencing cas")),
    (0, None, None),
];

#[test]
#[ignore = "slow"]
fn the_suggested_checks_run() {
    let rows: Vec<_> = manual::page("docs/guides/storage.md")
        .lines()
        .filter(|it| it.starts_with("| `check"))
        .collect();
    assert_eq!(rows.len(), CLAIMS.len());
    for (row, (code, harm, fix)) in rows.into_iter().zip(CLAIMS) {
        let line = row.split('`').nth(1).unwrap();
        let output = run(&format!("{line} --format json"));
        assert_eq!(output.status.code(), Some(code), "{row}");
        assert!(row.contains(&format!("| {code} |")), "{row}");
        let report: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
        assert_eq!(report["runs"][0]["fix"]["options"].as_str(), fix, "{row}");
        if let Some(fix) = fix {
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
                model.requires(property.into()),
                !tolerated.contains(name),
                "{name} in {row}"
            );
        }
    }
}
