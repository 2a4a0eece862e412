//! After an error, no output of an earlier run can be taken for its result.

use std::fs;

use crate::process::{directory_with, outcome, run_in};

const MODEL: &str = "name = 'mailer'\njobs = ['on request: read row; write row if unchanged']\n";
const HISTORY: &str = include_str!("../../docs/examples/paused-holder.jsonl");

#[test]
fn a_report_shows_the_error_instead_of_an_earlier_pass() {
    for broken in [
        "check broken.toml --report out",
        "check --job lcok --report=out",
        "check m.toml --report out --no-such-option",
        "--verbose check m.toml --report out",
        "chek m.toml --report out",
    ] {
        let directory = directory_with(&[("m.toml", MODEL), ("broken.toml", "name = ")]);
        let page = || fs::read_to_string(directory.path().join("out/index.html")).unwrap();
        for _ in 0..2 {
            assert_eq!(
                outcome(&run_in(&directory, "check m.toml --report out")).0,
                0
            );
            assert!(page().contains("PASSED"));
            assert_eq!(outcome(&run_in(&directory, broken)).0, 2, "{broken}");
            assert!(
                !page().contains("PASSED") && page().contains("error"),
                "{broken}"
            );
            assert!(
                !directory.path().join("out/report.json").exists(),
                "{broken}"
            );
        }
    }
}

#[test]
fn a_file_shows_the_error_or_is_removed() {
    for (input, command) in [
        ("m.toml", "check input --format json --out old"),
        ("m.toml", "check input --format markdown --out old"),
        ("m.toml", "check input --format junit --out old"),
        ("m.toml", "check input --format html --out old"),
        ("h.jsonl", "audit input --format json --out old"),
        ("h.jsonl", "audit input --format human --out old"),
        ("h.jsonl", "audit input --format markdown --out old"),
        ("h.jsonl", "audit input --format html --out old"),
        ("h.jsonl", "audit input --format junit --out old"),
        ("h.jsonl", "audit input --format github --out old"),
    ] {
        let directory = directory_with(&[("m.toml", MODEL), ("h.jsonl", HISTORY)]);
        let (command, output) = (
            command.replace("input", input),
            directory.path().join("old"),
        );
        assert!(outcome(&run_in(&directory, &command)).0 < 2, "{command}");
        let earlier = fs::read(&output).unwrap();
        fs::write(directory.path().join(input), "name = ").unwrap();
        assert_eq!(outcome(&run_in(&directory, &command)).0, 2, "{command}");
        assert_ne!(fs::read(&output).ok(), Some(earlier), "{command}");
    }
}

#[test]
fn a_usage_error_removes_an_earlier_report() {
    let directory = directory_with(&[("m.toml", MODEL)]);
    let command =
        "check m.toml --format json --out r.json --format junit --out r.xml --format human --out r";
    for (mistake, code) in [("", 0), (" --no-such-option", 2)] {
        let output = run_in(&directory, &format!("{command}{mistake}"));
        assert_eq!(outcome(&output).0, code);
        for file in ["r.json", "r.xml", "r"] {
            assert_eq!(directory.path().join(file).exists(), code == 0, "{file}");
        }
    }
}

#[test]
fn an_error_removes_no_input() {
    let directory = directory_with(&[
        ("m.toml", MODEL),
        ("h.jsonl", HISTORY),
        ("m.txt", "name = "),
        ("worker.py", "import fencepost"),
        ("access.log", "::1 - - GET /lock"),
        ("pod.json", "{\"message\": \"became leader\"}"),
        ("job.log", "UNKNOWN leader\nFAILED  to renew the lease\n"),
        ("pom.xml", "<?xml version=\"1.0\"?>\n<project/>\n"),
        ("index.html", "<!doctype html>\n<title>Shop</title>\n"),
        ("ci.log", "::error::The lease was lost\n"),
    ]);
    for (file, command) in [
        ("m.toml", "check missing.toml --format json --out m.toml"),
        ("m.txt", "check m.txt --format json --out m.txt"),
        ("worker.py", "test --format json --out worker.py"),
        ("worker.py", "test --history worker.py"),
        ("access.log", "audit --format json --out access.log"),
        ("worker.py", "tset --format json --out worker.py"),
        (
            "pod.json",
            "audit --format json --out pod.json missing.json",
        ),
        ("pod.json", "audit --format json --out pod.json"),
        ("h.jsonl", "check --no-such-option --out h.jsonl"),
        ("job.log", "audit --format human --out job.log"),
        ("job.log", "audit --format human --out job.log missing.log"),
        ("pom.xml", "test --format junit --out pom.xml"),
        ("index.html", "audit --format html --out index.html missing"),
        ("ci.log", "audit --format github --out ci.log missing.log"),
    ] {
        let content = || fs::read(directory.path().join(file)).ok();
        let before = content().unwrap();
        assert_eq!(outcome(&run_in(&directory, command)).0, 2, "{command}");
        assert_eq!(content(), Some(before), "{command}");
    }
}
