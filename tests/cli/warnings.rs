//! A warning and a vacuous proof reach every format.

use crate::process::{check_text, shows, unwrapped};

const MODEL: &str = include_str!("models/plain-lock.toml");
const VARIANT: &str = r#"
[[variant]]
name = "alone"
set = { "client.worker.copies" = 1 }
[variant.expect]
grant-overlap = "proved"
double-grant = "proved"
belief-overlap = "proved"
belief-without-end = "proved"
stuck-lock = "proved"
"#;

#[test]
#[ignore = "slow"]
fn a_warning_is_in_every_format_and_fails_only_if_denied() {
    let model = MODEL.replace("wait 1", "wait size")
        + "[parameter]\nsize = 2\n[[limit]]\nrule = 'size < 2'\n";
    let message = "size";
    for (format, allowed, denied) in [
        ("human", "Warning ", "FAILED BY WARNINGS"),
        (
            "github",
            "::warning file=model.toml",
            "::error file=model.toml",
        ),
        ("junit", "<testcase name=\"warnings\"", "type=\"warning\""),
        (
            "markdown",
            "### Warnings",
            "The check fails because of --deny-warnings",
        ),
        ("html", "<strong>Warning:</strong>", "FAILED BY WARNINGS"),
        ("json", "\"kind\": \"code\"", "\"exit_code\": 1"),
    ] {
        let output = check_text(&model, &["--format", format]);
        shows(&output, 0, &[message, allowed]);
        assert!(!unwrapped(&output).1.contains(denied), "{format}");
        let output = check_text(&model, &["--format", format, "--deny-warnings"]);
        shows(&output, 1, &[message, denied]);
    }
}

#[test]
fn a_proof_that_turns_vacuous_is_reported_at_its_expectation() {
    let model = format!("{MODEL}{VARIANT}");
    let line = model
        .lines()
        .position(|line| line.starts_with("double-grant"))
        .unwrap()
        + 1;
    for (format, part) in [
        (
            "human",
            format!("model.toml:{line}: the proof of double-grant is vacuous"),
        ),
        ("github", format!("line={line}")),
        ("junit", "type=\"vacuous\"".to_owned()),
        ("json", "too few clients".to_owned()),
    ] {
        shows(&check_text(&model, &["--format", format]), 3, &[&part]);
    }
}

#[test]
fn an_intended_vacuous_proof_passes() {
    let variant = VARIANT
        .replace("overlap = \"proved", "overlap = \"proved vacuously")
        .replace("grant = \"proved", "grant = \"proved vacuously");
    let model = format!("{MODEL}{variant}");
    for (option, code) in [
        ("--format=human", 0),
        ("--variant=alone", 0),
        ("--clients=1", 3),
    ] {
        shows(&check_text(&model, &["--deny-warnings", option]), code, &[]);
    }
}

#[test]
fn a_new_model_has_no_warning() {
    let model = fencepost_loader::template::text("t");
    shows(
        &check_text(&model, &["--deny-warnings"]),
        0,
        &["AS EXPECTED"],
    );
}
