//! Measures the zone engine on the catalogue's `defaults` variants, and prints Markdown tables.
//!
//! `cargo bench --bench timed -- [question] [two] [three] [scale]` selects tables; without arguments it prints all.

#![allow(
    clippy::print_stdout,
    reason = "a program that prints its measurements"
)]

use std::error::Error;
use std::process::Command;

use fencepost_loader::Override;
use fencepost_semantics::property::Property;
use serde_json::Value;

type Fallible<T> = Result<T, Box<dyn Error>>;

/// The models of the smaller tables.
const SYSTEMS: [&str; 6] = [
    "redis-single",
    "redlock",
    "etcd-mutex",
    "zookeeper",
    "kubernetes-lease",
    "consul",
];

/// Requests take 1 to 50 ms, a pause reaches 8 s, and clocks drift by 1%.
const QUESTION: [&str; 3] = [
    r#"network.delay=["1ms", "50ms"]"#,
    r#"adversary.pauses={ count = 1, length = "8s" }"#,
    "clock.drift=1%",
];

const LIMITS: [&str; 4] = ["--timeout", "120", "--max-memory", "4096"];

fn main() -> Fallible<()> {
    let words: Vec<String> = std::env::args()
        .skip(1)
        .filter(|it| !it.starts_with('-'))
        .collect();
    let is_selected = |table: &str| words.is_empty() || words.iter().any(|it| it == table);
    if is_selected("question") {
        question()?;
    }
    for (table, clients) in [("two", 2), ("three", 3)] {
        if is_selected(table) {
            sizes(clients)?;
        }
    }
    if is_selected("scale") {
        scale()?;
    }
    Ok(())
}

struct Run {
    report: Value,
    seconds: f64,
    peak_mb: usize,
}

impl Run {
    /// The size of a `check`.
    fn zones(&self) -> String {
        let run = &self.report["runs"][0];
        match run["complete"] == true {
            true => run["states"].to_string(),
            false => "cut off".into(),
        }
    }

    /// The result of a `margin`.
    fn edges(&self) -> Fallible<String> {
        let summary = self.report["summary"].as_str().ok_or("no summary")?;
        let mut phrases: Vec<_> = summary
            .split("; ")
            .filter(|it| !it.contains("configured"))
            .collect();
        phrases.extend((!self.report["cut_off"].is_null()).then_some("cut off"));
        Ok(phrases.join("; "))
    }
}

/// Runs the command on a `defaults` variant, and samples its peak memory.
fn run(arguments: &[&str]) -> Fallible<Run> {
    let mut command = Command::new(env!("CARGO_BIN_EXE_fencepost"));
    command
        .args(arguments)
        .args(["--variant", "defaults", "--format", "json"]);
    let measured = fencepost_test_support::process::measure(&mut [command])?;
    Ok(Run {
        report: serde_json::from_str(&measured.output)
            .map_err(|_| format!("no report from {arguments:?}"))?,
        seconds: measured.seconds,
        peak_mb: measured.bytes >> 20,
    })
}

/// Checks every safety property that applies.
fn safety(system: &str, clients: usize, settings: &[&str]) -> Fallible<Run> {
    on_safety(&["check", system], clients, settings)
}

/// Runs a command, whose second word is the model, on the safety properties. A margin leaves out notes.
fn on_safety(command: &[&str], clients: usize, settings: &[&str]) -> Fallible<Run> {
    let (is_margin, system) = (command[0] == "margin", command[1]);
    let file = fencepost::catalogue::get(system).ok_or("unknown model")?;
    let overrides = settings
        .iter()
        .map(|it| Override::parse(it).map_err(|error| error.to_string()));
    let model = file
        .model(Some("defaults"), &overrides.collect::<Result<Vec<_>, _>>()?)
        .map_err(|errors| errors[0].to_string())?;
    let asked = Property::ALL
        .into_iter()
        .filter(|it| !it.is_about_loops() && !it.is_note() && model.not_asked(*it).is_none())
        .filter(|it| !is_margin || model.requires((*it).into()));
    let count = clients.to_string();
    let mut arguments = [command, &LIMITS[..]].concat();
    if model.program.clients.len() != clients {
        arguments.extend(["--clients", &count]);
    }
    arguments.extend(asked.flat_map(|it| ["--property", it.name()]));
    arguments.extend(settings.iter().flat_map(|it| ["--set", it]));
    run(&arguments)
}

/// The question for every `defaults` variant. The targets are 30 s for each command, and 2 s for `redis-single` and
/// `kubernetes-lease`.
fn question() -> Fallible<()> {
    println!(
        "\n| Model | Zones | `check` (s) | Peak MB | `margin … pause` | Time (s) | With progress (s) |\n|---|--:|--:|--:|---|--:|--:|"
    );
    for (system, _) in fencepost::catalogue::entries() {
        let file = fencepost::catalogue::get(system).ok_or("unknown model")?;
        let Ok(model) = file.model(Some("defaults"), &[]) else {
            continue;
        };
        // A service's own delay takes precedence over the general one.
        let program = &model.program;
        let delayed = (0..)
            .zip(&program.services)
            .filter(|it| program.network.delay(it.0).is_some());
        let own: Vec<_> = delayed
            .map(|it| QUESTION[0].replacen('.', &format!(".{}.", it.1.name), 1))
            .collect();
        let settings: Vec<_> = QUESTION
            .into_iter()
            .chain(own.iter().map(String::as_str))
            .collect();
        let mut arguments = [&["margin", system, "pause"], &LIMITS[..]].concat();
        arguments.extend(settings.iter().flat_map(|it| ["--set", it]));
        let runs = safety(system, 2, &settings).and_then(|check| {
            let margin = on_safety(&["margin", system, "pause"], 2, &settings)?;
            Ok((check, margin, run(&arguments)?))
        });
        match runs {
            Ok((check, margin, with_progress)) => println!(
                "| `{system}` | {} | {:.1} | {} | {} | {:.1} | {:.1} |",
                check.zones(),
                check.seconds,
                check.peak_mb,
                margin.edges()?,
                margin.seconds,
                with_progress.seconds
            ),
            Err(error) => println!("| `{system}` | | | | {error} | | |"),
        }
    }
    Ok(())
}

fn sizes(clients: usize) -> Fallible<()> {
    println!(
        "\n| {clients} clients | Pauses | Zones | Time (s) | Peak MB |\n|---|---|--:|--:|--:|"
    );
    for system in SYSTEMS {
        for pauses in ["none", "any"] {
            let run = safety(system, clients, &[&format!("adversary.pauses={pauses}")])?;
            println!(
                "| `{system}` | {pauses} | {} | {:.1} | {} |",
                run.zones(),
                run.seconds,
                run.peak_mb
            );
        }
    }
    Ok(())
}

fn scale() -> Fallible<()> {
    println!("\n| Model | From | To | Ratio of zones | Ratio of time |\n|---|---|---|--:|--:|");
    let steps = SYSTEMS.map(|it| (it, "time.step=100ms", "time.step=1ms"));
    for (system, from, to) in steps
        .into_iter()
        .chain([("redis-single", "ttl=30s", "ttl=1h")])
    {
        let (before, after) = (safety(system, 2, &[from])?, safety(system, 2, &[to])?);
        let zones = |run: &Run| run.report["runs"][0]["states"].as_f64().ok_or("no count");
        println!(
            "| `{system}` | `{from}` | `{to}` | {:.2} | {:.2} |",
            zones(&after)? / zones(&before)?,
            after.seconds / before.seconds
        );
    }
    Ok(())
}
