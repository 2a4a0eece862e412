//! Measures the zone engine on the catalogue's `defaults` variants, and prints Markdown tables.
//!
//! `cargo bench --bench timed -- [two] [three] [scale] [margins]` selects tables; without arguments it prints all.

#![allow(
    clippy::print_stdout,
    reason = "a program that prints its measurements"
)]

use std::error::Error;
use std::io::Seek;
use std::process::Command;
use std::time::{Duration, Instant};

use fencepost_semantics::property::Property;
use serde_json::Value;

type Fallible<T> = Result<T, Box<dyn Error>>;

/// Each model, its kind of client, and the service that stores the data.
const SYSTEMS: [(&str, &str, &str); 6] = [
    ("redis-single", "worker", "store"),
    ("redlock", "worker", "store"),
    ("etcd-mutex", "worker", "store"),
    ("zookeeper", "worker", "store"),
    ("kubernetes-lease", "candidate", "objects"),
    ("consul", "worker", "store"),
];

fn main() -> Fallible<()> {
    let words: Vec<String> = std::env::args()
        .skip(1)
        .filter(|it| !it.starts_with('-'))
        .collect();
    let is_selected = |table: &str| words.is_empty() || words.iter().any(|it| it == table);
    for (table, clients) in [("two", 2), ("three", 3)] {
        if is_selected(table) {
            sizes(clients)?;
        }
    }
    if is_selected("scale") {
        scale()?;
    }
    if is_selected("margins") {
        margins()?;
    }
    Ok(())
}

struct Run {
    report: Value,
    seconds: f64,
    peak_mb: usize,
}

/// Runs the command on a `defaults` variant, and samples its peak memory.
fn run(arguments: &[&str]) -> Fallible<Run> {
    let (mut output, begin) = (tempfile::tempfile()?, Instant::now());
    let mut child = Command::new(env!("CARGO_BIN_EXE_fencepost"))
        .args(arguments)
        .args(["--variant", "defaults", "--format", "json"])
        .stdout(output.try_clone()?)
        .spawn()?;
    let mut peak = 0;
    while child.try_wait()?.is_none() {
        peak = fencepost_test_support::memory::peak_bytes(child.id()).unwrap_or(peak);
        std::thread::sleep(Duration::from_millis(5));
    }
    let seconds = begin.elapsed().as_secs_f64();
    output.rewind()?;
    Ok(Run {
        report: serde_json::from_reader(std::io::BufReader::new(output))?,
        seconds,
        peak_mb: peak >> 20,
    })
}

/// Checks every safety property that applies.
fn safety(system: &str, settings: &[&str]) -> Fallible<Run> {
    let file = fencepost::catalogue::get(system).ok_or("unknown model")?;
    let model = file
        .model(Some("defaults"), &[])
        .map_err(|errors| errors[0].to_string())?;
    let asked = Property::ALL
        .into_iter()
        .filter(|it| !it.is_about_loops() && !it.is_note() && model.not_asked(*it).is_none());
    let mut arguments = vec!["check", system, "--timeout", "120", "--max-memory", "4096"];
    arguments.extend(asked.flat_map(|it| ["--property", it.name()]));
    arguments.extend(settings.iter().flat_map(|it| ["--set", it]));
    run(&arguments)
}

fn sizes(clients: usize) -> Fallible<()> {
    println!(
        "\n| {clients} clients | Pauses | Zones | Time (s) | Peak MB |\n|---|---|--:|--:|--:|"
    );
    for (system, kind, _) in SYSTEMS {
        for pauses in ["none", "any"] {
            let Run {
                report,
                seconds,
                peak_mb,
            } = safety(
                system,
                &[
                    &format!("client.{kind}.copies={clients}"),
                    &format!("adversary.pauses={pauses}"),
                ],
            )?;
            let run = &report["runs"][0];
            let zones = if run["complete"] == true {
                run["states"].to_string()
            } else {
                "cut off".into()
            };
            println!("| `{system}` | {pauses} | {zones} | {seconds:.1} | {peak_mb} |");
        }
    }
    Ok(())
}

fn scale() -> Fallible<()> {
    println!("\n| Model | From | To | Ratio of zones | Ratio of time |\n|---|---|---|--:|--:|");
    let steps = SYSTEMS.map(|it| (it.0, "time.step=100ms", "time.step=1ms"));
    for (system, from, to) in steps
        .into_iter()
        .chain([("redis-single", "ttl=30s", "ttl=1h")])
    {
        let (before, after) = (safety(system, &[from])?, safety(system, &[to])?);
        let zones = |run: &Run| run.report["runs"][0]["states"].as_f64().ok_or("no count");
        println!(
            "| `{system}` | `{from}` | `{to}` | {:.2} | {:.2} |",
            zones(&after)? / zones(&before)?,
            after.seconds / before.seconds
        );
    }
    Ok(())
}

/// The table of docs/time.md.
fn margins() -> Fallible<()> {
    println!(
        "\n| Model | One pause | Delay of each message to and from the storage |\n|---|---|---|"
    );
    for (system, _, store) in SYSTEMS {
        let margin = |key: &str| -> Fallible<String> {
            let options = [
                "--property",
                "lost-update",
                "--resolution",
                "100ms",
                "--to",
                "32s",
                "--timeout",
                "60",
            ];
            let report = run(&[&["margin", system, key], &options[..]].concat())?.report;
            let summary = report["summary"].as_str().ok_or("no summary")?;
            Ok(summary
                .split("; ")
                .filter(|it| !it.contains("configured"))
                .collect::<Vec<_>>()
                .join("; "))
        };
        println!(
            "| `{system}` | {} | {} |",
            margin("pause")?,
            margin(&format!("network.{store}.delay"))?
        );
    }
    Ok(())
}
