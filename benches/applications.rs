//! Measures `fencepost test` on `examples/applications`, in processor time of the whole process tree. The examples must be
//! prepared as their README says.
//!
//! `cargo bench --bench applications -- --help` lists the options.

#![allow(
    clippy::print_stdout,
    reason = "a program that prints its measurements"
)]

mod command;

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use fencepost_test_support::process::processor_seconds;
use serde_json::Value;

use command::{Fallible, Fencepost};

const EXAMPLES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/examples/applications");
const REPEATED: &str = "billing/plain.toml --fork --kinds pause-reply,restart --yields 0";
const PARTS: usize = 8;

/// A name, the arguments of both releases, and the options that release 0.6.0 lacks or refuses there. `--expect` gets a
/// file of that release's format, so that both run the same schedules.
const COMPARED: [(&str, &str, &str); 6] = [
    ("answer", "billing/plain.toml --fork", "--fail-fast"),
    ("guard", "billing/guard.toml --fork --expect", ""),
    ("module", "billing/module.toml --expect", "--fork"),
    (
        "invoices",
        "invoices/key.toml --kinds pause,crash --yields 0 --expect",
        "",
    ),
    (
        "kafka",
        "kafka/shared-id.toml --kinds pause --yields 0 --expect",
        "",
    ),
    (
        "hdfs",
        "hdfs/stops.toml --kinds crash --yields 0 --expect",
        "",
    ),
];

#[derive(clap::Parser)]
struct Options {
    /// What to measure
    ///
    /// `answer` is billing's first failure, and `partition` its fix, whole and in eight parts.
    /// `guard` and `module` run only the kinds of fault of release 0.6.0. `repeat` compares the
    /// findings of several searches. The other names are those of examples.
    #[arg(default_values = ["answer", "guard", "partition", "repeat"])]
    #[arg(value_parser = Vec::from_iter(COMPARED.iter().map(|it| it.0).chain(["partition", "repeat", "celery", "rq", "bullmq"])))]
    work: Vec<String>,
    /// How many searches `repeat` compares
    #[arg(long, default_value_t = 10)]
    runs: usize,
    /// The prepared examples
    #[arg(long, value_name = "DIR", default_value = EXAMPLES)]
    examples: PathBuf,
    /// Compare with this executable
    #[arg(long, value_name = "PATH", requires = "its_examples")]
    against: Option<PathBuf>,
    /// The prepared examples of its release
    #[arg(long, value_name = "DIR", requires = "against")]
    its_examples: Option<PathBuf>,
    #[command(flatten)]
    fencepost: Fencepost,
}

struct Release<'a> {
    binary: &'a Path,
    examples: &'a Path,
}

struct Test {
    seconds: f64,
    report: Value,
}

impl Options {
    fn own(&self) -> Release<'_> {
        let (binary, examples) = (&self.fencepost.binary, &self.examples);
        Release { binary, examples }
    }

    fn other(&self) -> Option<Release<'_>> {
        let (binary, examples) = (self.against.as_ref()?, self.its_examples.as_ref()?);
        Some(Release { binary, examples })
    }
}

impl Release<'_> {
    /// On one thread. `billing/module.toml` is `guard.toml` with `python3 -m`.
    fn test(&self, arguments: &str) -> Fallible<Test> {
        let billing = self.examples.join("billing");
        let module = tempfile::Builder::new()
            .suffix(".toml")
            .tempfile_in(&billing)?;
        let guard = fs::read_to_string(billing.join("guard.toml"))?;
        fs::write(&module, guard.replace("billing.py", "-m billing"))?;

        let expectations = tempfile::NamedTempFile::new()?;
        fs::write(&expectations, "format = 4")?;

        let mut command = Command::new(std::path::absolute(self.binary)?);
        command.args(["test", "--threads=1", "--format=json"]);
        for word in arguments.split_whitespace() {
            match word {
                "billing/module.toml" => command.arg(std::path::absolute(module.path())?),
                "--expect" => command.arg(word).arg(expectations.path()),
                _ => command.arg(word),
            };
        }
        let (seconds, output) = processor_seconds(command.current_dir(self.examples))?;
        let report =
            serde_json::from_str(&output).map_err(|_| format!("{arguments}: no report"))?;
        Ok(Test { seconds, report })
    }
}

impl Test {
    fn failed_checks(&self) -> BTreeSet<String> {
        let properties = self.report["properties"].as_array().into_iter().flatten();
        let failed = properties.filter(|it| !it["findings"][0].is_null());
        failed.map(|it| it["name"].to_string()).collect()
    }

    fn cells(&self) -> String {
        let status = self.report["status"].as_str().unwrap_or_default();
        let schedules = &self.report["schedules"]["run"];
        format!("{status} | {schedules} | {:.1}", self.seconds)
    }
}

fn main() -> Fallible<()> {
    let options: Options = command::options();
    println!(
        "| Work | Result | Schedules | Processor seconds | Other release: result | Schedules | Processor seconds | Speed |"
    );
    println!("|---|---|--:|--:|---|--:|--:|--:|");
    for work in &options.work {
        match (work.as_str(), COMPARED.iter().find(|it| it.0 == work)) {
            (_, Some(row)) => compare(&options, row)?,
            ("partition", _) => partition(&options.own())?,
            ("repeat", _) => repeat(&options)?,
            (queue, _) => {
                let fork = if queue == "bullmq" { "" } else { "--fork" };
                for (file, option) in [("plain", "--fail-fast"), ("key", "")] {
                    let test = options
                        .own()
                        .test(&format!("{queue}/{file}.toml {fork} {option}"))?;
                    println!("| {queue}/{file} | {} |", test.cells());
                }
            }
        }
    }
    Ok(())
}

fn compare(options: &Options, (name, arguments, new_options): &(&str, &str, &str)) -> Fallible<()> {
    let own = options.own().test(&format!("{arguments} {new_options}"))?;
    let Some(other) = options.other().map(|it| it.test(arguments)).transpose()? else {
        println!("| {name} | {} |", own.cells());
        return Ok(());
    };
    let speed = other.seconds / own.seconds;
    println!(
        "| {name} | {} | {} | {speed:.2} |",
        own.cells(),
        other.cells()
    );
    if own.failed_checks() == other.failed_checks() {
        Ok(())
    } else {
        Err(format!("the releases have different findings for {name}").into())
    }
}

/// The slowest part of a search, against the whole.
fn partition(release: &Release<'_>) -> Fallible<()> {
    let test = |option: &str| release.test(&format!("billing/guard.toml --fork {option}"));
    let (whole, mut parts) = (test("")?, Vec::new());
    for part in 1..=PARTS {
        parts.push(test(&format!("--partition {part}/{PARTS}"))?);
    }
    parts.sort_by(|a, b| b.seconds.total_cmp(&a.seconds));
    let speed = whole.seconds / parts[0].seconds;
    println!(
        "| partition | {} | {} | {speed:.2} |",
        parts[0].cells(),
        whole.cells()
    );
    Ok(())
}

/// Repeats the search of the bug. Runs with the same steps and findings share a row, so there should be only one.
fn repeat(options: &Options) -> Fallible<()> {
    let mut results = BTreeMap::<String, usize>::new();
    for _ in 0..options.runs {
        let report = options.own().test(REPEATED)?.report;
        let findings = report["properties"][0]["findings"].as_array();
        let findings = findings.ok_or("the report has no check")?.iter();
        let findings =
            findings.map(|it| format!("{} sees {}", it["schedule"], it["check"]["seen"]));
        let [run, diverged, digest] =
            ["run", "diverged", "digest"].map(|it| &report["schedules"][it]);
        let (status, findings) = (&report["status"], Vec::from_iter(findings).join(", "));
        let row = format!("{status} | {run} | {diverged} | {digest} | {findings}");
        *results.entry(row.replace('"', "")).or_default() += 1;
    }
    println!(
        "\n| Runs | Status | Schedules | Diverged | Digest | Findings |\n|--:|---|--:|--:|---|---|"
    );
    for (row, runs) in results {
        println!("| {runs} | {row} |");
    }
    Ok(())
}
