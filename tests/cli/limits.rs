//! Limits, signals and resource exhaustion stop a command, which then reports its partial results.

#![cfg(unix)]

use std::assert_matches;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};
use std::time::Duration;

use fencepost_loader::Fencing;
use tempfile::TempDir;

use crate::common::{short_form, workers};
use crate::process::{WATCHDOG, command, signal, stderr, stdout, wait, wait_until_searching};

/// A model of tens of millions of states, in a directory of its own.
struct Large {
    _directory: TempDir,
    path: PathBuf,
}

impl Large {
    fn new(fencing: Fencing) -> Large {
        Large::with(fencing, "")
    }

    /// With `more` appended to the file.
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

/// The combined output, which must contain no debug formatting or panic message.
fn readable_output(output: &Output) -> String {
    let printed = stderr(output) + &stdout(output);
    for pattern in [
        "Os {",
        "kind:",
        "os error",
        "panicked",
        "RUST_BACKTRACE",
        "allocation of",
    ] {
        assert!(!printed.contains(pattern), "{pattern} in: {printed}");
    }
    printed
}

fn start(mut command: Command) -> Child {
    let command = command.stdout(Stdio::piped()).stderr(Stdio::piped());
    command.spawn().unwrap()
}

/// No variant can finish. With a timeout each, they would outlast the watchdog.
#[test]
#[ignore = "slow"]
fn variants_share_the_timeout() {
    let (count, timeout) = (50, 4);
    assert!(Duration::from_secs(timeout) * count > WATCHDOG);
    let variants: String = (1..=count)
        .map(|ttl| {
            format!(
                "[[variant]]\nname = \"v{ttl}\"\nset = {{ \"lock.ttl\" = {} }}\n",
                1000 + ttl
            )
        })
        .collect();
    let large = Large::with(Fencing::Reads, &variants);
    let check = ["check", large.name(), "--timeout", &timeout.to_string()];
    let printed = readable_output(&wait(start(command(&check))));
    let limit = format!("  cut off by the limit of {timeout} s");
    assert_eq!(printed.matches(&limit).count(), count as usize, "{printed}");
}

/// The three variants of the study guide have a few hundred states each.
#[test]
#[ignore = "slow"]
fn variants_share_the_state_limit() {
    let report = |options: &[&str]| {
        let output = crate::process::fencepost(&[&["check", "--format", "json"], options].concat());
        let report: serde_json::Value = serde_json::from_str(&stdout(&output)).unwrap();
        report["runs"].as_array().unwrap().clone()
    };
    let states = |run: &serde_json::Value| run["states"].as_u64().unwrap();
    let all = report(&[]);
    let max = states(&all[0]) + states(&all[1]);
    let cut = report(&["--max-states", &max.to_string()]);
    let complete: Vec<_> = cut.iter().map(|run| run["complete"] == true).collect();
    let expected: Vec<_> = (0..all.len()).map(|variant| variant < 2).collect();
    assert_eq!(complete, expected, "the limit covers two variants");
}

/// The limit is spent in cell order, for any number of threads.
#[test]
#[ignore = "slow"]
fn sweep_cells_share_the_state_limit() {
    let sweep_with = |options: &[&str]| {
        let sweep = ["sweep", "ttl=3..12", "--csv", "-"];
        crate::process::fencepost(&[&sweep, options].concat())
    };
    let one = sweep_with(&["--max-states", "2000", "--threads", "1"]);
    assert_eq!(one.status.code(), Some(3));
    let text = stdout(&one);
    assert!(text.contains("unknown"), "{text}");
    assert_ne!(
        text.matches("unknown").count(),
        stdout(&sweep_with(&[])).lines().count()
    );
    for threads in ["2", "5"] {
        let several = sweep_with(&["--max-states", "2000", "--threads", threads]);
        assert_eq!(stdout(&several), text, "{threads} threads");
    }
}

/// The signal arrives in the middle of a search.
#[test]
#[ignore = "slow"]
fn a_signal_stops_every_subcommand_with_partial_results() {
    let large = Large::new(Fencing::Reads);
    let subcommands: [(&[&str], &str); 5] = [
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
    for (arguments, expected) in subcommands {
        for sent in ["-INT", "-TERM"] {
            let mut child = start(command(arguments));
            wait_until_searching(&mut child);
            signal(&child, sent);
            let output = wait(child);
            let printed = readable_output(&output);
            assert!(
                printed.contains(expected),
                "{arguments:?} {sent}: {printed}"
            );
            assert_matches!(output.status.code(), Some(1 | 3), "{printed}");
        }
    }
}

/// Runs the program with its address space limited by `ulimit -v`.
#[cfg(target_os = "linux")]
pub(super) fn limited(kib: u32, arguments: &[&str]) -> Output {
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
#[ignore = "slow"]
fn running_out_of_memory_cuts_off_the_search() {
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
        let printed = readable_output(&output);
        assert_eq!(output.status.code(), Some(3), "{arguments:?}: {printed}");
        assert!(
            printed.contains("CUT OFF by a lack of memory"),
            "{arguments:?}: {printed}"
        );
    }
}

#[cfg(target_os = "linux")]
#[test]
fn a_failure_to_start_threads_is_a_readable_error() {
    for threads in ["64", "128"] {
        let output = limited(600_000, &["check", "--fencing", "on", "--threads", threads]);
        let printed = readable_output(&output);
        assert_eq!(output.status.code(), Some(3), "{printed}");
        let expected = format!("error: cannot start {threads} threads");
        assert!(printed.starts_with(&expected), "{printed}");
    }
}

/// Runs the program and returns its peak memory in MiB and its output.
#[cfg(target_os = "linux")]
pub(super) fn peak(arguments: &[&str]) -> (usize, String) {
    let measured = fencepost_test_support::process::measure(&mut [command(arguments)]).unwrap();
    let words: Vec<_> = measured.output.split_whitespace().collect();
    (measured.bytes >> 20, words.join(" "))
}

#[cfg(target_os = "linux")]
#[test]
#[ignore = "slow"]
fn the_zone_engine_keeps_the_memory_limit() {
    let check = [
        "check",
        "redlock",
        "--variant",
        "defaults",
        "--clients",
        "4",
    ];
    let (peak, printed) = peak(&[&check[..], &["--max-memory", "60"]].concat());
    assert!(
        printed.contains("CUT OFF by the limit of 60 MiB of memory"),
        "{printed}"
    );
    assert!(peak <= 72, "{peak} MiB");
}

#[cfg(target_os = "linux")]
#[test]
#[ignore = "slow"]
fn peak_memory_stays_near_the_limit() {
    let large = Large::new(Fencing::Reads);
    for (threads, room) in [("1", 20), ("3", 30)] {
        let options = ["--property", "lost-update", "--no-reductions"];
        let check = ["check", large.name(), "--threads", threads];
        // The program's own code can exceed a fixed limit, by an amount that depends on the build.
        let (base, _printed) = peak(&[&check[..], &options, &["--max-memory", "1"]].concat());
        let max = base + room;
        let limit = max.to_string();
        let (peak, printed) = peak(&[&check[..], &options, &["--max-memory", &limit]].concat());
        let expected = format!("CUT OFF by the limit of {max} MiB of memory");
        assert!(printed.contains(&expected), "{printed}");
        assert!(
            peak <= max + 16,
            "{threads} threads had {peak} of {max} MiB"
        );
    }
}

/// Messages must format errors with `Display`, not `Debug`.
#[test]
fn no_message_has_the_debug_form_of_an_error() {
    let mut pending = vec![PathBuf::from("src"), PathBuf::from("crates")];
    while let Some(path) = pending.pop() {
        if path.ends_with("tests") {
            continue; // Users never see test output.
        }
        if path.is_dir() {
            let entries = path.read_dir().unwrap();
            pending.extend(entries.map(|entry| entry.unwrap().path()));
            continue;
        }
        for (number, line) in (1..).zip(std::fs::read_to_string(&path).unwrap().lines()) {
            let patterns = ["error:?", "err:?", "failure:?", "panic:?", "trouble:?"];
            let is_debug = patterns.iter().any(|pattern| line.contains(pattern));
            assert!(!is_debug, "{}:{number}: {line}", path.display());
        }
    }
    assert!(Path::new("src/lib.rs").exists(), "the source was scanned");
}

#[test]
fn a_cut_off_search_names_its_largest_variable_and_the_setting_behind_it() {
    let line = "check redis-single --variant as-documented --set ttl=600 --max-states 500";
    let output = crate::process::fencepost(&line.split(' ').collect::<Vec<_>>());
    let note = stderr(&output);
    assert_eq!(output.status.code(), Some(3), "{note}");
    assert!(note.contains("`left of redis.owner` (601)"), "{note}");
    assert!(note.contains("try `--set ttl=300`"), "{note}");
    assert!(note.contains("instead of your `--set`"), "{note}");
}

/// `endless` comes first and has a billion states; `quick` is violated by the first step.
const SLOW_AND_QUICK: &str = "name = 'meter'
[parameter]
top = 200
[service.meter]
code = '''
state
  n: 0..top per client
operation add
  refuse if n[caller] is top
  n[caller] = n[caller] + 1
'''
[client.worker]
copies = 4
pace = 'any'
code = '''
loop
  add: meter.add
'''
[property.endless]
always = 'meter.n[A] + meter.n[B] < 1000'
[property.quick]
always = 'meter.n[A] is 0'
";

#[test]
#[ignore = "slow"]
fn an_endless_search_leaves_time_for_the_next_property() {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("meter.toml");
    std::fs::write(&path, SLOW_AND_QUICK).unwrap();
    let run = |arguments: &[&str]| {
        let common = [path.to_str().unwrap(), "--timeout", "8", "--threads", "1"];
        let properties = ["--property", "endless", "--property", "quick"];
        stdout(&crate::process::fencepost(
            &[arguments, &common, &properties].concat(),
        ))
    };
    let report = run(&["check"]);
    assert!(
        report.contains("(violated: quick; unknown: endless)"),
        "{report}"
    );
    let table = run(&["sweep", "top=200..200", "--csv", "-"]);
    assert!(table.contains("unknown,violated"), "{table}");
}
