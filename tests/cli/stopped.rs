//! Limits, signals and resource exhaustion stop a command, which then reports its partial results.

#![cfg(unix)]

use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};
use std::time::{Duration, Instant};

use fencepost_loader::Fencing;
use tempfile::TempDir;

use crate::common::{short_form, workers};
use crate::process::{command, signal, stderr, stdout};

/// A model of tens of millions of states, in a directory of its own.
struct Large {
    _directory: TempDir,
    path: PathBuf,
}

impl Large {
    fn new(fencing: Fencing) -> Large {
        Large::with(fencing, "")
    }

    /// With more at the end of the file.
    fn with(fencing: Fencing, more: &str) -> Large {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("large.toml");
        let lock = "servers = 5\nttl = 1000";
        let text = short_form(lock, &workers(4, ""), fencing, r#""any""#);
        std::fs::write(&path, text + more).unwrap();
        Large {
            _directory: directory,
            path,
        }
    }

    fn name(&self) -> &str {
        self.path.to_str().unwrap()
    }
}

/// No message has a form that only a programmer reads.
fn in_words(output: &Output) -> String {
    let said = stderr(output) + &stdout(output);
    for form in [
        "Os {",
        "kind:",
        "os error",
        "panicked",
        "RUST_BACKTRACE",
        "allocation of",
    ] {
        assert!(!said.contains(form), "{form} in: {said}");
    }
    said
}

fn start(mut command: Command) -> Child {
    let command = command.stdout(Stdio::piped()).stderr(Stdio::piped());
    command.spawn().unwrap()
}

#[test]
fn a_timeout_is_that_of_the_command_and_not_of_each_world() {
    let variants: String = (1..=5)
        .map(|ttl| {
            format!(
                "[[variant]]\nname = \"v{ttl}\"\nset = {{ \"lock.ttl\" = {} }}\n",
                1000 + ttl
            )
        })
        .collect();
    let large = Large::with(Fencing::Reads, &variants);
    let begin = Instant::now();
    let output = crate::process::fencepost(&["check", large.name(), "--timeout", "2"]);
    let took = begin.elapsed();
    assert!(took < Duration::from_secs(7), "five worlds in {took:?}");
    let said = in_words(&output);
    assert_eq!(said.matches("the limit of 2 s").count(), 5, "{said}");
}

/// The three worlds of the study guide have some hundreds of states each.
#[test]
#[ignore = "exhaustive"]
fn states_are_counted_in_all_worlds_together() {
    let report = |options: &[&str]| {
        let output = crate::process::fencepost(&[&["check", "--format", "json"], options].concat());
        let report: serde_json::Value = serde_json::from_str(&stdout(&output)).unwrap();
        report["runs"].as_array().unwrap().clone()
    };
    let states = |run: &serde_json::Value| run["states"].as_u64().unwrap();
    let all = report(&[]);
    let most = states(&all[0]) + states(&all[1]);
    let cut = report(&["--max-states", &most.to_string()]);
    let complete: Vec<_> = cut.iter().map(|run| run["complete"] == true).collect();
    let expected: Vec<_> = (0..all.len()).map(|world| world < 2).collect();
    assert_eq!(complete, expected, "there was enough for two of them");
}

/// In the order of the cells, however many threads there are.
#[test]
#[ignore = "exhaustive"]
fn a_sweep_counts_the_states_of_its_cells() {
    let told = |options: &[&str]| {
        let sweep = ["sweep", "ttl=3..12", "--csv", "-"];
        crate::process::fencepost(&[&sweep, options].concat())
    };
    let one = told(&["--max-states", "2000", "--threads", "1"]);
    assert_eq!(one.status.code(), Some(3));
    let text = stdout(&one);
    assert!(text.contains("unknown"), "{text}");
    assert_ne!(
        text.matches("unknown").count(),
        stdout(&told(&[])).lines().count()
    );
    for threads in ["2", "5"] {
        let several = told(&["--max-states", "2000", "--threads", threads]);
        assert_eq!(stdout(&several), text, "{threads} threads");
    }
}

/// A search of each verb, in the middle of a world that it has begun. What is violated was found by then.
#[test]
#[ignore = "exhaustive"]
fn a_signal_ends_every_verb_at_once_and_what_was_found_is_told() {
    let large = Large::new(Fencing::Off);
    let verbs: [(&[&str], &str); 5] = [
        (&["check", large.name()], "CUT OFF by an interruption"),
        (
            &["check", large.name(), "--engine", "plain"],
            "CUT OFF by an interruption",
        ),
        (
            &["explore", large.name(), "--addr", "127.0.0.1:0"],
            "CUT OFF by an interruption",
        ),
        (
            &["sweep", "ttl=1..9999", large.name()],
            "STOPPED by an interruption before",
        ),
        (
            &["study", "6.5", "--engine", "plain"],
            "CUT OFF by an interruption",
        ),
    ];
    for (arguments, says) in verbs {
        for sent in ["-INT", "-TERM"] {
            let child = start(command(arguments));
            std::thread::sleep(Duration::from_secs(2));
            signal(&child, sent);
            let begin = Instant::now();
            let output = child.wait_with_output().unwrap();
            let took = begin.elapsed();
            assert!(
                took < Duration::from_secs(5),
                "{arguments:?} {sent}: {took:?}"
            );
            let said = in_words(&output);
            assert!(said.contains(says), "{arguments:?} {sent}: {said}");
            assert!(matches!(output.status.code(), Some(1 | 3)), "{said}");
        }
    }
}

/// The program with so many KiB of addresses, as `ulimit -v` has it.
fn limited(kib: u32, arguments: &[&str]) -> Output {
    let binary = command(&[]).get_program().to_owned();
    let mut shell = Command::new("sh");
    shell
        .args(["-c", &format!("ulimit -v {kib}; exec \"$0\" \"$@\"")])
        .arg(binary)
        .args(arguments)
        .env_remove("CARGO_MANIFEST_DIR")
        .env("NO_COLOR", "1");
    shell.output().unwrap()
}

#[cfg(target_os = "linux")]
#[test]
#[ignore = "exhaustive"]
fn where_memory_runs_out_the_search_is_cut_off() {
    let large = Large::new(Fencing::Reads);
    let searches: [&[&str]; 2] = [
        &["check", "--engine", "plain", "--property", "lost-update"],
        &[
            "check",
            "--engine",
            "stateright",
            "--property",
            "lost-update",
        ],
    ];
    for arguments in searches {
        let output = limited(400_000, &[arguments, &[large.name()]].concat());
        let said = in_words(&output);
        assert_eq!(output.status.code(), Some(3), "{arguments:?}: {said}");
        assert!(
            said.contains("CUT OFF by a lack of memory"),
            "{arguments:?}: {said}"
        );
    }
}

#[cfg(target_os = "linux")]
#[test]
fn threads_that_cannot_be_started_are_told_in_words() {
    for threads in ["64", "128"] {
        let output = limited(600_000, &["check", "--fencing", "on", "--threads", threads]);
        let said = in_words(&output);
        assert_eq!(output.status.code(), Some(3), "{said}");
        let says = format!("error: cannot start {threads} threads");
        assert!(said.starts_with(&says), "{said}");
    }
}

/// The most that a process has had in memory, in MiB, and how it ended.
#[cfg(target_os = "linux")]
fn peak(arguments: &[&str]) -> (usize, Output) {
    let child = start(command(arguments));
    let mut peak = 0;
    while let Some(bytes) = fencepost_test_support::memory::peak_bytes(child.id()) {
        peak = bytes >> 20;
        std::thread::sleep(Duration::from_millis(5));
    }
    (peak, child.wait_with_output().unwrap())
}

#[cfg(target_os = "linux")]
#[test]
#[ignore = "exhaustive"]
fn memory_ends_near_what_was_asked() {
    let large = Large::new(Fencing::Reads);
    for (threads, most) in [("1", 20), ("3", 30)] {
        let limit = most.to_string();
        let options = ["--property", "lost-update", "--no-reductions"];
        let check = ["check", large.name(), "--threads", threads];
        let (peak, output) = peak(&[&check[..], &options, &["--max-memory", &limit]].concat());
        let said = in_words(&output);
        let says = format!("CUT OFF by the limit of {most} MiB of memory");
        assert!(said.contains(&says), "{said}");
        assert!(peak <= most + 32, "{threads} threads had {peak} MiB");
    }
}

/// An error has a form for programmers, and a form for people. Only the second is for messages.
#[test]
fn no_message_has_the_debug_form_of_an_error() {
    let mut waiting = vec![PathBuf::from("src"), PathBuf::from("crates")];
    while let Some(path) = waiting.pop() {
        if path.ends_with("tests") {
            continue; // Nobody but us reads what they say.
        }
        if path.is_dir() {
            let entries = path.read_dir().unwrap();
            waiting.extend(entries.map(|entry| entry.unwrap().path()));
            continue;
        }
        for (number, line) in (1..).zip(std::fs::read_to_string(&path).unwrap().lines()) {
            let forms = ["error:?", "err:?", "failure:?", "panic:?", "trouble:?"];
            let is_debug = forms.iter().any(|form| line.contains(form));
            assert!(!is_debug, "{}:{number}: {line}", path.display());
        }
    }
    assert!(Path::new("src/lib.rs").exists(), "that was the source");
}

#[test]
fn a_cut_off_search_names_its_largest_variable_and_the_setting_behind_it() {
    let line = "check redis-single --variant no-pauses --set ttl=600 --max-states 500";
    let output = crate::process::fencepost(&line.split(' ').collect::<Vec<_>>());
    let note = stderr(&output);
    assert_eq!(output.status.code(), Some(3), "{note}");
    assert!(note.contains("`left of redis.owner` (601)"), "{note}");
    assert!(note.contains("try `--set ttl=300`"), "{note}");
    assert!(note.contains("in place of your `--set`"), "{note}");
}
