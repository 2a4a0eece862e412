//! Checks the README's output and commands, and the manual's table of fencing rules.

use fencepost_loader::Fencing;
use fencepost_semantics::property::Property;
use fencepost_test_support::manual;

use crate::process::{command, stdout};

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

#[test]
#[ignore = "exhaustive"]
fn the_suggested_checks_run() {
    let rows: Vec<_> = manual::page("README.md")
        .lines()
        .filter(|it| it.starts_with("| `check"))
        .collect();
    assert!(!rows.is_empty());
    for row in rows {
        let arguments: Vec<_> = row.split('`').nth(1).unwrap().split(' ').collect();
        let status = command(&arguments).output().unwrap().status;
        let fails = arguments.contains(&"lock.servers=51");
        assert_eq!(status.code(), Some(i32::from(fails)), "{row}");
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
