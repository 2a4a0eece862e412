//! The informational subcommands: `models`, `schema`, `completions` and `man`.

use std::process::Command;

use fencepost_catalogue as catalogue;
use serde_json::Value;

use crate::process::fencepost;

fn stdout(arguments: &[&str]) -> String {
    let output = fencepost(arguments);
    assert_eq!(output.status.code(), Some(0), "{arguments:?}");
    String::from_utf8(output.stdout).unwrap()
}

const SUBCOMMANDS: [&str; 17] = [
    "check",
    "test",
    "audit",
    "explain",
    "explore",
    "sweep",
    "margin",
    "run",
    "study",
    "models",
    "new",
    "fmt",
    "lsp",
    "export",
    "schema",
    "completions",
    "man",
];

#[test]
#[ignore = "slow"]
fn models_lists_the_catalogue_as_text() {
    let text = stdout(&["models"]);
    let lines = text.lines().filter(|line| line.starts_with(' '));
    let listed: Vec<_> = lines
        .filter_map(|line| line.split_whitespace().next())
        .collect();
    let names: Vec<_> = catalogue::entries().iter().map(|(name, _)| *name).collect();
    assert_eq!(listed, names);
    let details = stdout(&["models", "study-guide", "--format", "human"]);
    assert_eq!(stdout(&["models", "study-guide", "--verbose"]), details);
    insta::assert_snapshot!(details);
}

#[test]
#[ignore = "slow"]
fn models_lists_the_catalogue_as_json() {
    let catalogue: Value = serde_json::from_str(&stdout(&["models", "--format", "json"])).unwrap();
    let models = catalogue["models"].as_array().unwrap();
    assert_eq!(models.len(), catalogue::entries().len());
    let first = &models[0];
    assert_eq!(first["name"], "study-guide");
    assert_eq!(first["path"], "models/study-guide.toml");
    assert_eq!(first["variants"][1]["name"], "fenced");
    assert_eq!(first["variants"][1]["expect"]["lost-update"], "violated");
}

#[test]
fn a_printed_model_passes_its_check() {
    let text = stdout(&["models", "no-expiry"]);
    let directory = tempfile::tempdir().unwrap();
    let file = directory.path().join("my-lock.toml");
    std::fs::write(&file, text).unwrap();
    assert_eq!(
        fencepost(&["check", file.to_str().unwrap()]).status.code(),
        Some(0)
    );
}

#[test]
fn an_unknown_model_is_an_error_with_a_suggestion() {
    for arguments in [
        &["models", "study-gide"][..],
        &["models", "study-gide", "--format", "json"],
    ] {
        let output = fencepost(arguments);
        let message = String::from_utf8(output.stderr).unwrap();
        assert_eq!(output.status.code(), Some(2));
        assert!(message.contains("did you mean `study-guide`?"), "{message}");
    }
}

#[test]
fn the_schema_is_printed() {
    assert_eq!(
        stdout(&["schema"]),
        include_str!("../../docs/model.schema.json")
    );
}

#[test]
fn completions_cover_every_subcommand_in_every_shell() {
    for shell in ["bash", "zsh", "fish", "elvish", "powershell"] {
        let script = stdout(&["completions", shell]);
        for subcommand in SUBCOMMANDS {
            assert!(script.contains(subcommand), "{shell}: {subcommand}");
        }
    }
}

#[test]
fn every_subcommand_has_a_man_page() {
    let page = stdout(&["man"]);
    assert!(page.contains(".TH FENCEPOST 1"), "{page}");
    let directory = tempfile::tempdir().unwrap();
    stdout(&["man", "--dir", directory.path().to_str().unwrap()]);
    for subcommand in SUBCOMMANDS {
        assert!(
            page.contains(&format!("fencepost\\-{subcommand}")),
            "{subcommand}"
        );
        let file = directory.path().join(format!("fencepost-{subcommand}.1"));
        assert_eq!(
            std::fs::read_to_string(file).unwrap(),
            stdout(&["man", subcommand])
        );
    }
    let output = fencepost(&["man", "chekc"]);
    assert_eq!(output.status.code(), Some(2));
}

#[test]
fn the_help_lists_the_everyday_commands_first() {
    let help = stdout(&["--help"]);
    let (first, rest) = help.split_once("More commands:").unwrap();
    let everyday = [
        "check", "explore", "test", "audit", "study", "models", "new", "explain",
    ];
    for subcommand in SUBCOMMANDS {
        let row = format!("\n  {subcommand} ");
        assert_eq!(
            first.contains(&row),
            everyday.contains(&subcommand),
            "{help}"
        );
        assert_ne!(first.contains(&row), rest.contains(&row), "{help}");
    }
}

#[test]
fn only_the_short_help_leaves_out_the_rarer_options() {
    let completions = stdout(&["completions", "bash"]);
    for (subcommand, everyday, rare) in [
        ("check", "--variant", "--hosts"),
        ("check", "--property", "false-rejection"),
        ("test", "--fail-fast", "--partition"),
        ("test", "fencepost new worker", "--nodes"),
        ("audit", "--skew", "--precision"),
        ("margin", "--tolerate", "--no-reductions"),
    ] {
        let short = stdout(&[subcommand, "-h"]);
        assert!(short.contains(everyday) && !short.contains(rare), "{short}");
        let page = stdout(&["man", subcommand]).replace('\\', "");
        for text in [&stdout(&[subcommand, "--help"]), &page, &completions] {
            assert!(text.contains(rare), "{subcommand} {rare}");
        }
    }
}

#[test]
fn every_help_text_has_examples() {
    for subcommand in SUBCOMMANDS {
        let help = stdout(&[subcommand, "-h"]);
        assert!(
            help.split_once("Examples:")
                .is_some_and(|it| it.1.contains("\n  fencepost ")),
            "{subcommand}: {help}"
        );
    }
    assert!(stdout(&["--help"]).contains("Examples:\n  fencepost "));
}

#[test]
#[ignore = "needs mandoc"]
fn man_pages_pass_mandoc_lint() {
    let directory = tempfile::tempdir().unwrap();
    stdout(&["man", "--dir", directory.path().to_str().unwrap()]);
    for entry in std::fs::read_dir(directory.path()).unwrap() {
        let output = Command::new("mandoc")
            .args(["-T", "lint", "-W", "error"])
            .arg(entry.unwrap().path())
            .output()
            .expect("mandoc is installed");
        let warnings = String::from_utf8_lossy(&output.stdout);
        assert!(output.status.success(), "{warnings}");
    }
}
