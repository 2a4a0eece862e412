//! Runs a test in this process, and reads its JSON report.

use std::sync::Arc;

use clap::Parser;
use fencepost_harness::{Options, Report, Result};
use serde_json::Value;
use tempfile::TempDir;

#[derive(Parser)]
struct Arguments {
    #[command(flatten)]
    options: Options,
}

/// Makes each case a test, with its own result and time. `check: redis(1),` defines the test `check::redis`, which calls
/// `check("redis", 1)`.
macro_rules! test_each {
    (#[$attribute:meta] $check:ident: $($case:ident($($argument:expr),*),)+) => {
        mod $check {
            $(
                #[test]
                #[$attribute]
                fn $case() {
                    super::$check(stringify!($case), $($argument),*);
                }
            )+
        }
    };
}
pub(crate) use test_each;

pub(crate) fn worker(name: &str) -> String {
    format!("{}/tests/workers/{name}", env!("CARGO_MANIFEST_DIR"))
}

/// `options` are separated by spaces.
pub(crate) fn parse(options: &str, command: &[&str]) -> Options {
    let words = ["test"].into_iter().chain(options.split_whitespace());
    let arguments = Arguments::parse_from(words.chain(["--"]).chain(command.iter().copied()));
    arguments.options
}

pub(crate) fn run(options: &str, command: &[&str]) -> Result<Report> {
    fencepost_harness::run(&parse(options, command), &Arc::default(), &mut |_| {})
}

/// The options for an application file with this text, and its directory.
pub(crate) fn application(options: &str, text: &str) -> Result<(TempDir, Options)> {
    let directory = tempfile::tempdir().unwrap();
    let file = directory.path().join("job.toml");
    std::fs::write(&file, text).unwrap();
    let options = parse(options, &["unused"]).with_application(&file)?;
    Ok((directory, options))
}

pub(crate) fn run_application(options: &str, text: &str) -> Result<Report> {
    let (_directory, options) = application(options, text)?;
    fencepost_harness::run(&options, &Arc::default(), &mut |_| {})
}

/// Tests `seeded.py` with these defects.
pub(crate) fn seeded(options: &str, defects: &str) -> Report {
    let script = worker("seeded.py");
    let command: Vec<_> = ["python3", &script]
        .into_iter()
        .chain(defects.split_whitespace())
        .collect();
    run(&format!("--fork {options}"), &command).unwrap()
}

pub(crate) fn json(report: &Report) -> Value {
    serde_json::from_str(&report.json()).unwrap()
}

/// The findings of one property.
pub(crate) fn findings(report: &Report, name: &str) -> Vec<Value> {
    let properties = json(report)["properties"].as_array().unwrap().clone();
    let property = properties
        .into_iter()
        .find(|it| it["name"] == name)
        .unwrap();
    property["findings"].as_array().unwrap().clone()
}

/// The properties that fail the test, separated by spaces.
pub(crate) fn failures(report: &Report) -> String {
    let failed = report
        .cases()
        .into_iter()
        .filter(|it| it.status != fencepost_harness::Status::Passed);
    failed.map(|it| it.name).collect::<Vec<_>>().join(" ")
}

pub(crate) fn verdict(report: &Report, name: &str) -> &'static str {
    report
        .cases()
        .iter()
        .find(|it| it.name == name)
        .unwrap()
        .verdict
}

/// `FENCEPOST_LIBRARIES` has a directory for each pinned release.
pub(crate) fn library_directory(release: &str) -> String {
    let libraries =
        std::env::var("FENCEPOST_LIBRARIES").expect("`.ci/extra/shell` sets FENCEPOST_LIBRARIES");
    format!("{libraries}/{release}")
}

pub(crate) fn python(options: &str, releases: &[&str], script: &str, arguments: &[&str]) -> Report {
    let directories: Vec<_> = releases.iter().map(|it| library_directory(it)).collect();
    let (path, script) = (
        format!("PYTHONPATH={}", directories.join(":")),
        worker(script),
    );
    let command = [&["env", &path, "python3", &script], arguments].concat();
    let report = run(&format!("--fork {options}"), &command).unwrap();
    assert_eq!(
        json(&report)["schedules"]["diverged"],
        0,
        "{}",
        report.text()
    );
    report
}

/// Tests `habits.py` with these habits.
pub(crate) fn with_habits(options: &str, habits: &str) -> Result<Report> {
    let script = worker("habits.py");
    let command: Vec<_> = ["python3", &script]
        .into_iter()
        .chain(habits.split(' '))
        .collect();
    run(options, &command)
}

/// Tests a worker that uses the support file, with `--accept lease`. `words` are its script and its arguments.
pub(crate) fn supported(options: &str, words: &str) -> Report {
    let libraries = ["redis-8.2.1", "psycopg2-binary-2.9.13", "drivers"]
        .map(library_directory)
        .join(":");
    let path = format!("PYTHONPATH={libraries}");
    let mut words = words.split(' ');
    let script = worker(words.next().unwrap());
    let command: Vec<_> = ["env", &path, "python3", "-B", &script]
        .into_iter()
        .chain(words)
        .collect();
    run(&format!("--fork --accept lease {options}"), &command).unwrap()
}
