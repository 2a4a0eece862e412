//! Once the arguments are valid, no error, crash or kill leaves the result of an earlier run in an output.

use std::fs;

use serde_json::Value;
use tempfile::TempDir;

use crate::process::{directory_with, outcome, run_in};

const MODEL: &str = "name = 'mailer'\njobs = ['on request: read row; write row if unchanged']\n";
const HISTORY: &str = include_str!("../../docs/examples/paused-holder.jsonl");

/// Each command that has a JSON report, with the name of its schema. The input `broken.toml` has an error in its text.
const JSON_REPORTS: [(&str, &str); 6] = [
    ("report", "check broken.toml"),
    ("test", "test broken.toml"),
    ("audit", "audit broken.toml"),
    ("sweep", "sweep ttl=1..2 broken.toml"),
    ("margin", "margin broken.toml ttl"),
    ("run", "run broken.toml"),
];

fn read(directory: &TempDir, name: &str) -> String {
    fs::read_to_string(directory.path().join(name)).unwrap()
}

fn json_after_error(command: &str) -> String {
    let earlier = r#"{"format": 1, "fencepost": "0.13.0", "exit_code": 0}"#;
    let directory = directory_with(&[("broken.toml", "name = "), ("r.json", earlier)]);
    let line = format!("{command} --format json --out r.json");
    assert_eq!(outcome(&run_in(&directory, &line)).0, 2, "{line}");
    read(&directory, "r.json")
}

#[test]
fn a_report_directory_shows_the_error_of_a_model() {
    let directory = directory_with(&[("m.toml", MODEL), ("broken.toml", "name = ")]);
    for _ in 0..2 {
        assert_eq!(
            outcome(&run_in(&directory, "check m.toml --report out")).0,
            0
        );
        assert!(read(&directory, "out/index.html").contains("PASSED"));
        assert_eq!(
            outcome(&run_in(&directory, "check broken.toml --report out")).0,
            2
        );
        let page = read(&directory, "out/index.html");
        assert!(!page.contains("PASSED") && page.contains("this is not valid TOML"));
        let report: Value = serde_json::from_str(&read(&directory, "out/report.json")).unwrap();
        assert_eq!(report["exit_code"], 2);
    }
}

/// The input and the output have the same extension, so each run must recognise the report of the run before it.
#[test]
fn every_format_shows_the_error_of_an_input_until_the_input_is_fixed() {
    for (command, text, code) in [("check", MODEL, 0), ("audit", HISTORY, 1)] {
        for format in ["human", "json", "junit", "github", "html", "markdown"] {
            let directory = directory_with(&[]);
            let line = format!("{command} input.txt --format {format} --out report.txt");
            for (text, code) in [(text, code), ("{", 2), (text, code)] {
                fs::write(directory.path().join("input.txt"), text).unwrap();
                let (actual, message) = outcome(&run_in(&directory, &line));
                assert_eq!(actual, code, "{line}: {message}");
                if code == 2 {
                    let report = read(&directory, "report.txt");
                    assert!(
                        report.contains("error") && !report.contains("PASSED"),
                        "{line}: {report}"
                    );
                }
            }
        }
    }
}

#[test]
fn every_json_report_has_the_error_and_the_exit_code() {
    for (_, command) in JSON_REPORTS {
        let report: Value = serde_json::from_str(&json_after_error(command)).unwrap();
        assert_eq!(report["exit_code"], 2, "{command}");
        assert!(
            report["error"].as_str().unwrap().contains("broken.toml"),
            "{command}"
        );
    }
}

#[test]
#[ignore = "needs python3-jsonschema"]
fn every_json_report_of_an_error_matches_its_schema() {
    for (schema, command) in JSON_REPORTS {
        crate::schema::assert_valid(&format!("{schema}.schema.json"), &json_after_error(command));
    }
}

#[test]
fn an_error_empties_data_and_keeps_saved_inputs() {
    const SCHEDULE: &str = "model = 'study-guide'\n[[client]]\nname = 'A'\nsteps = ['0 acquire']\n";
    for (line, file, before, after) in [
        ("sweep ttl=1..2 broken.toml --csv", "old", "earlier", ""),
        ("sweep ttl=1..2 broken.toml --svg", "old", "earlier", ""),
        ("sweep ttl=1..2 broken.toml --png", "old", "earlier", ""),
        (
            "export broken.toml --format promela --out",
            "old",
            "earlier",
            "",
        ),
        (
            "test broken.toml --save-expect",
            "old.toml",
            "# None.",
            "# None.",
        ),
        (
            "check --max-states 1 --variant unfenced --property lost-update --trace-out",
            "old.toml",
            SCHEDULE,
            SCHEDULE,
        ),
    ] {
        let directory = directory_with(&[("broken.toml", "name = "), (file, before)]);
        let (code, text) = outcome(&run_in(&directory, &format!("{line} {file}")));
        assert!(
            code >= 2 && !text.contains("cannot write"),
            "{line}: {text}"
        );
        assert_eq!(read(&directory, file), after, "{line}");
    }
}

#[cfg(unix)]
mod unix {
    use std::process::{Command, Stdio};
    use std::time::{Duration, Instant};

    use super::*;
    use crate::process::{WATCHDOG, command, stdout, words};

    /// The audit waits for its standard input, and the check has far too many states to finish.
    #[test]
    fn a_killed_run_leaves_reports_that_fail() {
        let formats = ["human", "markdown", "html", "github", "json", "junit"];
        let outputs = formats.map(|format| format!("--format {format} --out {format}"));
        for work in [
            "audit -",
            "check --fencing reads --clients 6 --no-reductions --threads 1",
        ] {
            let directory = directory_with(&[("m.toml", MODEL)]);
            let earlier = run_in(&directory, &format!("check m.toml {}", outputs.join(" ")));
            assert_eq!(outcome(&earlier).0, 0);
            let line = format!("{work} {}", outputs.join(" "));
            let mut process = command(&words(&line));
            process.current_dir(&directory).stdin(Stdio::piped());
            let mut child = process.stdout(Stdio::null()).spawn().unwrap();
            let deadline = Instant::now() + WATCHDOG;
            while !read(&directory, "junit").contains("did not finish") && Instant::now() < deadline
            {
                std::thread::sleep(Duration::from_millis(10));
            }
            child.kill().unwrap();
            child.wait().unwrap();

            for format in formats {
                let report = read(&directory, format);
                assert!(report.contains("did not finish"), "{work}: {report}");
            }
            let json: Value = serde_json::from_str(&read(&directory, "json")).unwrap();
            assert_eq!(json["exit_code"], 3);
            let junit = read(&directory, "junit");
            let junit = roxmltree::Document::parse(&junit).unwrap();
            assert_eq!(junit.root_element().attribute("errors"), Some("1"));
            assert!(read(&directory, "github").starts_with("::error "));
        }
    }

    #[test]
    fn a_killed_check_leaves_no_old_pass_in_its_report_directory() {
        let directory = directory_with(&[("m.toml", MODEL)]);
        let page = || read(&directory, "out/index.html");
        run_in(&directory, "check m.toml --report out");
        assert!(page().contains("PASSED"));
        let line = "check --fencing reads --clients 6 --no-reductions --threads 1 --report out";
        let mut process = command(&words(line));
        process.current_dir(&directory).stdout(Stdio::null());
        let (mut child, deadline) = (process.spawn().unwrap(), Instant::now() + WATCHDOG);
        while !page().contains("did not finish") && Instant::now() < deadline {
            std::thread::sleep(Duration::from_millis(10));
        }
        child.kill().unwrap();
        child.wait().unwrap();
        assert!(page().contains("did not finish") && !page().contains("PASSED"));
    }

    fn in_shell(directory: &TempDir, script: &str) -> String {
        let mut shell = Command::new("sh");
        shell
            .args(["-c", script, crate::BINARY])
            .current_dir(directory);
        let child = shell
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .unwrap();
        stdout(&crate::process::wait(child))
    }

    #[test]
    fn a_pipe_gets_exactly_one_report() {
        let directory = directory_with(&[("m.toml", MODEL), ("broken.toml", "name = ")]);
        for (model, code) in [("m.toml", 0), ("broken.toml", 2)] {
            let check = format!("\"$0\" check {model} --format json --out");
            for script in [
                format!("{check} /dev/stdout"),
                format!("rm -f pipe; mkfifo pipe; {check} pipe & cat pipe; wait"),
            ] {
                let report: Value = serde_json::from_str(&in_shell(&directory, &script)).unwrap();
                assert_eq!(report["exit_code"], code, "{script}");
            }
        }
    }

    #[test]
    fn a_file_behind_standard_output_is_not_replaced() {
        let directory = directory_with(&[("m.toml", MODEL)]);
        let check = "\"$0\" check m.toml --format junit --out /dev/stdout";
        in_shell(
            &directory,
            &format!("{{ echo before; {check}; echo after; }} > ci.log"),
        );
        let log = read(&directory, "ci.log");
        assert!(
            log.starts_with("before\n<?xml") && log.ends_with("</testsuites>\nafter\n"),
            "{log}"
        );
        assert_eq!(log.matches("<?xml").count(), 1);
    }
}
