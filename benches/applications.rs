//! Measures `fencepost test` on `examples/applications/billing`. Needs Redis, PostgreSQL, and a `python3` with that
//! example's requirements.
//!
//! `cargo bench --bench applications -- [first-failure] [search] [repeat] [-- OPTION...]` selects measurements, and passes
//! options such as `--fork` to each test. `kafka` and `hdfs` search the pauses of those examples, which `maven.sh` builds.

#![allow(
    clippy::print_stdout,
    reason = "a program that prints its measurements"
)]

mod command;

use std::collections::BTreeMap;

use command::{Fallible, Fencepost, Run};

const EXAMPLES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/examples/applications");
const FIRST_FAILURE_TARGET: u32 = 15;
const SEARCH_TARGET: u32 = 120;
const PAUSES_TARGET: u32 = 300;

#[derive(clap::Parser)]
struct Options {
    /// What to measure
    #[arg(value_parser = ["first-failure", "search", "repeat", "kafka", "hdfs"], default_values = ["first-failure", "search", "repeat"])]
    measurements: Vec<String>,
    /// How many searches `repeat` compares
    #[arg(long, default_value_t = 10)]
    runs: usize,
    #[command(flatten)]
    fencepost: Fencepost,
    /// More options for `fencepost test`
    #[arg(last = true)]
    test_options: Vec<String>,
}

fn main() -> Fallible<()> {
    let options: Options = command::options();
    println!("Options: --threads 2 {}\n", options.test_options.join(" "));
    let mut measurements = options.measurements.iter();
    measurements.try_for_each(|it| match it.as_str() {
        "first-failure" => first_failure(&options),
        "search" => search(&options, "billing/guard.toml", SEARCH_TARGET),
        "kafka" => search(
            &options,
            "kafka/shared-id.toml --kinds pause --yields 0",
            PAUSES_TARGET,
        ),
        "hdfs" => search(
            &options,
            "hdfs/stops.toml --kinds pause --yields 0",
            PAUSES_TARGET,
        ),
        _ => repeat(&options),
    })
}

fn test(options: &Options, arguments: &str) -> Fallible<Run> {
    let line = format!("test --threads 2 --format json {arguments}");
    let mut command = options.fencepost.command(line.split(' '));
    command.args(&options.test_options).current_dir(EXAMPLES);
    Run::of(&mut [command])
}

/// Finds the shortest `--timeout`, in whole seconds, with which the search of the bug fails.
fn first_failure(options: &Options) -> Fallible<()> {
    let fails_within = |seconds: u32| {
        test(options, &format!("billing/plain.toml --timeout {seconds}s"))
            .map(|it| it.exit_code == 1)
    };
    let (mut too_short, mut enough) = (0, FIRST_FAILURE_TARGET);
    while !fails_within(enough)? {
        if enough >= SEARCH_TARGET {
            return Err(format!("plain.toml does not fail within {enough} s").into());
        }
        (too_short, enough) = (enough, 2 * enough);
    }
    while enough - too_short > 1 {
        let middle = too_short.midpoint(enough);
        if fails_within(middle)? {
            enough = middle;
        } else {
            too_short = middle;
        }
    }
    println!("plain.toml fails within {enough} s; the target is {FIRST_FAILURE_TARGET} s");
    Ok(())
}

/// A search that must pass.
fn search(options: &Options, arguments: &str, target: u32) -> Fallible<()> {
    let run = test(options, arguments)?;
    if run.exit_code != 0 {
        return Err(format!("{arguments} ends with exit code {}", run.exit_code).into());
    }
    let schedules = run.json()?["schedules"].take();
    println!(
        "{arguments} passes {} schedules, of which {} diverge, in {:.1} s; the target is {target} s",
        schedules["run"], schedules["diverged"], run.seconds
    );
    Ok(())
}

/// Repeats the search of the bug. Runs with the same steps and findings share a row, so there should be only one.
fn repeat(options: &Options) -> Fallible<()> {
    let mut results = BTreeMap::<String, usize>::new();
    for _ in 0..options.runs {
        let report = test(options, "billing/plain.toml")?.json()?;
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
