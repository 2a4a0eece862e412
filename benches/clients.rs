//! Measures `fencepost test` on redis-py, and prints Markdown tables. Needs `redis-server`, and a `python3` with `redis`.
//!
//! `cargo bench --bench clients -- [template] [speed] [repeat]` selects tables; without arguments it prints all.

#![allow(
    clippy::print_stdout,
    reason = "a program that prints its measurements"
)]

mod command;

use std::collections::BTreeMap;

use command::{Fallible, Fencepost, Run};

const WORKERS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/crates/harness/tests/workers");
const REPETITIONS: usize = 20;

#[derive(clap::Parser)]
struct Options {
    /// The tables to print
    #[arg(value_parser = ["template", "speed", "repeat"], default_values = ["template", "speed", "repeat"])]
    tables: Vec<String>,
    #[command(flatten)]
    fencepost: Fencepost,
}

fn main() -> Fallible<()> {
    let Options { tables, fencepost } = command::options();
    tables.iter().try_for_each(|table| match table.as_str() {
        "template" => template(&fencepost),
        "speed" => speed(&fencepost),
        _ => repeat(&fencepost),
    })
}

/// Runs all single faults of the short workload.
fn test(fencepost: &Fencepost, options: &str, worker: &[&str]) -> Fallible<Run> {
    let mut command = fencepost.command(["test", "--workload", "short", "--format", "json"]);
    command.args(options.split(' ')).args(["--", "python3"]);
    command.args(worker).current_dir(WORKERS);
    Run::of(&mut [command])
}

/// The user and system time of all children that have ended.
fn processor_seconds() -> Fallible<f64> {
    let status = std::fs::read_to_string("/proc/self/stat")?;
    let after_name = status.rsplit(')').next().unwrap_or_default();
    let ticks = after_name
        .split_whitespace()
        .skip(13)
        .take(2)
        .map(str::parse::<f64>);
    Ok(ticks.sum::<Result<f64, _>>()? / 100.0)
}

/// The default test of the Python template, as `fencepost new` suggests it.
fn template(fencepost: &Fencepost) -> Fallible<()> {
    let mut command = fencepost.command(["test", "--fork", "--format", "json", "--", "python3"]);
    command
        .arg("../../templates/worker.py")
        .current_dir(WORKERS);
    let run = Run::of(&mut [command])?;
    let schedules = run.json()?["schedules"]["run"].take();
    println!(
        "The template: {schedules} schedules in {:.1} s\n",
        run.seconds
    );
    Ok(())
}

fn speed(fencepost: &Fencepost) -> Fallible<()> {
    println!(
        "| Options | Schedules | Seconds | Processor seconds | Speed-up |\n|---|--:|--:|--:|--:|"
    );
    let mut first = None;
    for options in ["--threads 2", "--threads 1 --fork", "--threads 2 --fork"] {
        let used = processor_seconds()?;
        let run = test(fencepost, options, &["plain_lock.py"])?;
        let (schedules, seconds) = (run.json()?["schedules"]["run"].take(), run.seconds);
        let used = processor_seconds()? - used;
        let ratio = *first.get_or_insert(seconds) / seconds;
        println!("| `{options}` | {schedules} | {seconds:.1} | {used:.1} | {ratio:.1} |");
    }
    Ok(())
}

/// Repeats the fenced worker, with more threads than cores as its load. All runs should share one row.
fn repeat(fencepost: &Fencepost) -> Fallible<()> {
    let mut results = BTreeMap::<String, usize>::new();
    for _ in 0..REPETITIONS {
        let report = test(fencepost, "--threads 8 --fork", &["fenced.py", "reads"])?.json()?;
        let (status, schedules) = (&report["status"], &report["schedules"]);
        let row = format!("{status} | {} | {}", schedules["run"], schedules["digest"]);
        *results.entry(row.replace('"', "")).or_default() += 1;
    }
    println!("\n| Runs | Status | Schedules | Digest |\n|--:|---|--:|---|");
    for (row, runs) in results {
        println!("| {runs} | {row} |");
    }
    Ok(())
}
