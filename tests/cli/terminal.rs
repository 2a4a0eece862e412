//! Reports fit a terminal, and keep one width in a pipe or a file.

use std::process::{Command, Stdio};

use textwrap::core::display_width;

use crate::process::{run, stdout};

/// The output of a shell command in a terminal of this width.
fn in_terminal(columns: usize, command: &str) -> String {
    let script = format!(
        "stty cols {columns} rows 24; fencepost() {{ \"$BINARY\" \"$@\" 2>/dev/null; }}; {command}"
    );
    let output = Command::new("script")
        .args(["--quiet", "--command", &script, "/dev/null"])
        .envs([
            ("BINARY", env!("CARGO_BIN_EXE_fencepost")),
            ("NO_COLOR", "1"),
            ("SHELL", "/bin/sh"),
        ])
        .env_remove("CARGO_MANIFEST_DIR")
        .stdin(Stdio::null())
        .output()
        .expect("util-linux has `script`");
    stdout(&output).replace('\r', "")
}

fn widest(text: &str) -> usize {
    let lines = text.lines().filter(|it| !it.contains("http://"));
    lines.map(display_width).max().unwrap_or(0)
}

#[test]
#[ignore = "needs script"]
fn every_report_fits_80_columns() {
    for command in [
        "check get-then-del",
        "check get-then-del --verbose",
        "check --fencing on --verbose",
        "check redis-single --variant defaults-pause --property lost-update",
        "check get-then-del --variant script --property grant-overlap --try-faults",
        "margin fischer-mutex wait-time --variant short-wait --to 5",
        "sweep pause=1..45..4",
        "run study-guide",
        "audit docs/examples/paused-holder.jsonl",
        "study 6.1",
        "models",
        "models redis-single --verbose",
        "explain lost-update",
    ] {
        let text = in_terminal(80, &format!("fencepost {command}"));
        assert!((60..=80).contains(&widest(&text)), "{command}\n{text}");
    }
}

#[test]
#[ignore = "needs script"]
fn an_error_wraps_between_words() {
    for options in ["--set job=45s", "--variant none", "--property none"] {
        let text = in_terminal(80, &format!("\"$BINARY\" check redis-single {options}"));
        assert!(text.starts_with("error: ") && widest(&text) <= 80, "{text}");
    }
}

/// The search for progress takes seconds.
#[test]
#[ignore = "needs script"]
fn a_failure_of_safety_is_shown_before_the_report() {
    let check = "TERM=xterm \"$BINARY\" check etcd-mutex --variant defaults --set pause=2m";
    let text = in_terminal(80, check);
    let (before, _) = text.split_once("FAILED").expect(&text);
    assert!(before.contains(" is violated. A "), "{text}");
}

#[test]
#[ignore = "needs script"]
fn a_folded_command_can_be_pasted() {
    let check = "fencepost check --fencing off --set 'adversary.pauses={ count = 1, length = 14 }'";
    let text = in_terminal(80, check);
    let command = &text[text.rfind("fencepost check").unwrap()..];
    assert!(command.contains(" \\\n"), "{text}");
    let pasted = in_terminal(80, command);
    assert!(
        pasted.starts_with("study-guide: FAILED (violated: lost-update)"),
        "{pasted}"
    );
}

#[test]
#[ignore = "needs script"]
fn only_a_terminal_changes_the_width() {
    let piped = stdout(&run("check get-then-del"));
    assert!(widest(&piped) > 80);
    assert_eq!(in_terminal(200, "fencepost check get-then-del"), piped);
    assert_eq!(in_terminal(80, "fencepost check get-then-del | cat"), piped);
    let directory = tempfile::tempdir().unwrap();
    let file = directory.path().join("report.txt");
    in_terminal(
        80,
        &format!(
            "fencepost check get-then-del --format human --out '{}'",
            file.display()
        ),
    );
    let written = std::fs::read_to_string(file).unwrap();
    let (report, _checksum) = written.rsplit_once("\n<!-- ").unwrap();
    assert_eq!(report, piped);
}
