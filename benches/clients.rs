//! Measures `fencepost test` on redis-py, and prints Markdown tables. Needs `redis-server`, and a `python3` with `redis`.
//!
//! `cargo bench --bench clients -- [speed] [repeat]` selects tables; without arguments it prints both.

#![allow(
    clippy::print_stdout,
    reason = "a program that prints its measurements"
)]

use std::collections::BTreeMap;
use std::error::Error;
use std::process::Command;
use std::time::Instant;

use serde_json::Value;

type Fallible<T> = Result<T, Box<dyn Error>>;

const WORKERS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/crates/harness/tests/workers");
const REPETITIONS: usize = 20;

fn main() -> Fallible<()> {
    let words: Vec<_> = std::env::args()
        .skip(1)
        .filter(|it| !it.starts_with('-'))
        .collect();
    let is_selected = |table: &str| words.is_empty() || words.iter().any(|it| it == table);
    if is_selected("speed") {
        speed()?;
    }
    if is_selected("repeat") {
        repeat()?;
    }
    Ok(())
}

/// Runs all single faults of the short workload.
fn test(options: &str, worker: &[&str]) -> Fallible<Value> {
    let output = Command::new(env!("CARGO_BIN_EXE_fencepost"))
        .args(["test", "--workload", "short", "--format", "json"])
        .args(options.split(' '))
        .args(["--", "python3"])
        .args(worker)
        .current_dir(WORKERS)
        .output()?;
    serde_json::from_slice(&output.stdout)
        .map_err(|_| String::from_utf8_lossy(&output.stderr).into())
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

fn speed() -> Fallible<()> {
    println!(
        "| Options | Schedules | Seconds | Processor seconds | Speed-up |\n|---|--:|--:|--:|--:|"
    );
    let mut first = None;
    for options in ["--threads 2", "--threads 1 --fork", "--threads 2 --fork"] {
        let (start, used) = (Instant::now(), processor_seconds()?);
        let schedules = test(options, &["plain_lock.py"])?["schedules"]["run"].take();
        let seconds = start.elapsed().as_secs_f64();
        let used = processor_seconds()? - used;
        let ratio = *first.get_or_insert(seconds) / seconds;
        println!("| `{options}` | {schedules} | {seconds:.1} | {used:.1} | {ratio:.1} |");
    }
    Ok(())
}

/// Repeats the fenced worker, with more threads than cores as its load. All runs should share one row.
fn repeat() -> Fallible<()> {
    let mut results = BTreeMap::<String, usize>::new();
    for _ in 0..REPETITIONS {
        let report = test("--threads 8 --fork", &["fenced.py", "reads"])?;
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
