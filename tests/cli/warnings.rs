//! Every kind of warning reaches every format, and `--deny-warnings`.

use serde_json::Value;

use crate::process::{check_text, field, shows, stdout, unwrapped};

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

/// A model for each kind, with a part of its message.
fn models() -> [(&'static str, String, &'static str); 2] {
    [
        ("vacuous", MODEL.replace(r#"["A", "B"]"#, "1"), "acuous"),
        (
            "code",
            format!("{MODEL}[time]\nstep = '1ms'\n"),
            "has no unit",
        ),
    ]
}

#[test]
#[ignore = "slow"]
fn a_warning_is_in_every_format_and_fails_only_if_denied() {
    for (kind, model, message) in models() {
        for (format, allowed, denied) in [
            ("human", "Warning ", "FAILED BY WARNINGS"),
            (
                "github",
                "::warning file=model.toml",
                "::error file=model.toml",
            ),
            ("junit", "<testcase name=\"warnings\"", "type=\"warning\""),
            ("markdown", "### Warnings", "--deny-warnings fails on"),
            ("html", "<strong>Warning:</strong>", "FAILED BY WARNINGS"),
            ("json", &format!("\"kind\": \"{kind}\""), "\"exit_code\": 1"),
        ] {
            let output = check_text(&model, &["--format", format]);
            shows(&output, 0, &[message, allowed]);
            assert!(!unwrapped(&output).1.contains(denied), "{kind} in {format}");
            let output = check_text(&model, &["--format", format, "--deny-warnings"]);
            shows(&output, 1, &[message, denied]);
        }
    }
}

#[test]
fn a_proof_that_turns_vacuous_is_reported_at_its_expectation() {
    let model = format!("{MODEL}{VARIANT}");
    let block = field(&stdout(&check_text(&model, &[])), "Warning").unwrap();
    let named =
        "Vacuous proof in plain-lock, variant alone: grant-overlap, double-grant, belief-overlap.";
    assert!(block.starts_with(named), "{block}");
    let report: Value =
        serde_json::from_slice(&check_text(&model, &["--format=json"]).stdout).unwrap();
    let warning = &report["runs"][0]["warnings"][1];
    assert_eq!(warning["property"], "double-grant");
    let line = model.lines().position(|it| it.starts_with("double-grant"));
    assert_eq!(warning["line"], line.unwrap() + 1);
}

#[test]
fn an_intended_vacuous_proof_has_no_warning() {
    let variant = VARIANT
        .replace("overlap = \"proved", "overlap = \"proved vacuously")
        .replace("grant = \"proved", "grant = \"proved vacuously");
    let model = format!("{MODEL}{variant}");
    for (option, code) in [
        ("--format=human", 0),
        ("--variant=alone", 0),
        ("--clients=1", 1),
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
