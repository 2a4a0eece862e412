//! Measures `fencepost test` on redis-py, and prints Markdown tables. Needs `redis-server`, and a `python3` with `redis`.
//!
//! `cargo bench --bench clients -- --help` lists the tables and the options.

#![allow(
    clippy::print_stdout,
    reason = "a program that prints its measurements"
)]

mod command;
mod figures;

use std::collections::{BTreeMap, BTreeSet};

use command::{Fallible, Fencepost, Run};
use figures::rounded;

const WORKERS: &str = concat!(
    env!("CARGO_MANIFEST_DIR"),
    "/crates/real-code/harness/tests/workers"
);
const LIBRARIES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/target/libraries");
/// A name, a directory, and the arguments. The first three have traced servers.
const SERVERS: [(&str, &str, &str); 5] = [
    (
        "Go on etcd",
        LIBRARIES,
        "--server etcd --store etcd -- bin/etcd",
    ),
    (
        "Python on S3",
        WORKERS,
        "--server s3 --store s3 --fork -- python3 services/on_s3.py fixed s3",
    ),
    (
        "Go on Kubernetes",
        LIBRARIES,
        "--server kubernetes --lease 15s -- bin/client-go",
    ),
    ("Go on Redis", LIBRARIES, "-- bin/redsync"),
    (
        "Java on ZooKeeper",
        LIBRARIES,
        "--server zookeeper -- java @bin/java.options -XX:SharedArchiveFile=bin/CuratorMutex.jsa CuratorMutex",
    ),
];
const FILES_AND_REPLICAS: [(&str, &str, &str); 5] = [
    (
        "Python on Redis with a replica",
        WORKERS,
        "--replicas 1 --fork -- python3 replicas/on_redis.py",
    ),
    (
        "Python on MariaDB",
        WORKERS,
        "--server mariadb --fork -- python3 server_files/on_mariadb.py",
    ),
    (
        "Python on MongoDB",
        WORKERS,
        "--server mongodb --fork -- python3 server_files/on_mongodb.py",
    ),
    (
        "Python on Consul",
        WORKERS,
        "--server consul --lease 10s --fork -- python3 server_files/on_consul.py",
    ),
    (
        "Python on DynamoDB",
        WORKERS,
        "--server dynamodb --fork -- python3 server_files/on_dynamodb.py",
    ),
];
const REPETITIONS: usize = 20;

#[derive(clap::Parser)]
struct Options {
    /// The tables to print
    ///
    /// template: the default test of the Python template
    /// speed: redis-py's lock, by threads and `--fork`
    /// repeat: compares the findings of twenty runs on Redis under load
    /// servers: other libraries; needs their servers, psycopg2, and examples/libraries/generate.py
    /// files: a replica and the shipped server files; needs their servers, pymysql and pymongo
    /// repeat-servers, repeat-files: compare the findings of ten runs of those
    #[arg(verbatim_doc_comment)]
    #[arg(value_parser = ["template", "speed", "repeat", "servers", "repeat-servers", "files", "repeat-files"], default_values = ["template", "speed", "repeat"])]
    tables: Vec<String>,
    #[command(flatten)]
    fencepost: Fencepost,
}

fn main() -> Fallible<()> {
    let Options { tables, fencepost } = command::options();
    tables.iter().try_for_each(|table| match table.as_str() {
        "template" => template(&fencepost),
        "speed" => speed(&fencepost),
        "servers" => servers(&fencepost, &SERVERS),
        "files" => servers(&fencepost, &FILES_AND_REPLICAS),
        "repeat-servers" => repeat_servers(&fencepost, &SERVERS[..3]),
        "repeat-files" => repeat_servers(&fencepost, &FILES_AND_REPLICAS),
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
    let used = processor_seconds()?;
    let run = Run::of(&mut [command])?;
    let schedules = run.json()?["schedules"]["run"].take();
    println!(
        "The template: {schedules} schedules in {} s, and {} s of processor time\n",
        rounded(run.seconds),
        rounded(processor_seconds()? - used)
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

fn test_in(fencepost: &Fencepost, directory: &str, arguments: &str) -> Fallible<Run> {
    let mut command = fencepost.command(["test", "--workload", "short", "--format", "json"]);
    command.args(arguments.split(' ')).current_dir(directory);
    Run::of(&mut [command])
}

fn servers(fencepost: &Fencepost, tests: &[(&str, &str, &str)]) -> Fallible<()> {
    println!(
        "\n| Test | Schedules | Diverged | Seconds | Processor seconds |\n|---|--:|--:|--:|--:|"
    );
    for (name, directory, arguments) in tests {
        let used = processor_seconds()?;
        let run = test_in(fencepost, directory, arguments)?;
        let (schedules, used) = (run.json()?["schedules"].take(), processor_seconds()? - used);
        println!(
            "| {name} | {} | {} | {} | {} |",
            schedules["run"],
            schedules["diverged"],
            rounded(run.seconds),
            rounded(used)
        );
    }
    Ok(())
}

/// Ten runs on each server should have the same findings.
fn repeat_servers(fencepost: &Fencepost, tests: &[(&str, &str, &str)]) -> Fallible<()> {
    println!(
        "\n| Test | Sets of findings | Digests | Schedules | Diverged |\n|---|--:|--:|--:|--:|"
    );
    for (name, directory, arguments) in tests {
        let kinds = if arguments.contains("--replicas") {
            "lag-failover,lag-demote"
        } else {
            "pause,lose-reply"
        };
        let (mut findings, mut digests, mut run, mut diverged) =
            (BTreeSet::new(), BTreeSet::new(), 0, 0);
        for _ in 0..10 {
            let report = test_in(
                fencepost,
                directory,
                &format!("--kinds {kinds} {arguments}"),
            )?
            .json()?;
            let properties = report["properties"].as_array().into_iter().flatten();
            let found = properties
                .filter_map(|it| it["findings"].as_array())
                .flatten();
            findings.insert(
                found
                    .map(|it| format!("{}{}{}", it["cause"], it["schedule"], it["message"]))
                    .collect::<Vec<_>>(),
            );
            let schedules = &report["schedules"];
            digests.insert(schedules["digest"].to_string());
            run += schedules["run"].as_u64().ok_or("no count")?;
            diverged += schedules["diverged"].as_u64().ok_or("no count")?;
        }
        println!(
            "| {name} | {} | {} | {run} | {diverged} |",
            findings.len(),
            digests.len()
        );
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
