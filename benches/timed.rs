//! Measures the zone engine on the catalogue's `defaults` variants, and prints Markdown tables.
//!
//! `cargo bench --bench timed -- --help` lists the tables and the options.

#![allow(
    clippy::print_stdout,
    reason = "a program that prints its measurements"
)]

mod command;
mod figures;

use std::path::{Path, PathBuf};
use std::process::Command;

use fencepost_loader::{ModelFile, Override};
use fencepost_semantics::property::Property;
use serde_json::Value;

use command::{Fallible, Fencepost};
use figures::{count, median, rounded};

const TABLES: [&str; 6] = ["question", "replicas", "largest", "two", "three", "scale"];

/// The models of the smaller tables.
const SYSTEMS: [&str; 6] = [
    "redis-single",
    "redlock",
    "etcd-mutex",
    "zookeeper",
    "kubernetes-lease",
    "consul",
];

/// The models that are slow with three clients and message delays.
const SLOW_SYSTEMS: [&str; 6] = [
    "chubby",
    "redis-failover",
    "patroni",
    "dynamodb-lock-client",
    "etcd-election",
    "redlock",
];

const ROUNDS: usize = 3;

/// Requests take 1 to 50 ms, a pause reaches 8 s, and clocks drift by 1%.
const QUESTION: [&str; 3] = [
    r#"network.delay=["1ms", "50ms"]"#,
    r#"adversary.pauses={ count = 1, length = "8s" }"#,
    "clock.drift=1%",
];

const LIMITS: [&str; 4] = ["--timeout", "120", "--max-memory", "4096"];

#[derive(clap::Parser)]
struct Options {
    /// The tables to print
    ///
    /// question: `check` and `margin` of each `defaults` variant, with delays, a pause and drift
    /// replicas: all properties with three clients, on one thread and on two
    /// largest: the same for the largest models; takes several gigabytes, and ten minutes or more
    /// two, three: safety with that many clients
    /// scale: the effect of the size of the durations
    #[arg(verbatim_doc_comment, value_parser = TABLES, default_values = TABLES)]
    tables: Vec<String>,
    /// Add this executable to `replicas`
    #[arg(long, value_name = "PATH")]
    against: Option<PathBuf>,
    /// Instead, compare both executables on the model files of this directory
    #[arg(long, value_name = "DIR", requires = "against")]
    models: Option<PathBuf>,
    #[command(flatten)]
    fencepost: Fencepost,
}

fn main() -> Fallible<()> {
    let Options {
        tables,
        against,
        models,
        fencepost,
    } = command::options();
    if let Some((other, models)) = against.as_ref().zip(models) {
        return compare(&fencepost, other, &models);
    }
    let other = against.map(|binary| Fencepost { binary });
    tables.iter().try_for_each(|table| match table.as_str() {
        "question" => question(&fencepost),
        "replicas" => replicas(&fencepost, other.as_ref()),
        "largest" => largest(&fencepost),
        "two" => sizes(&fencepost, 2),
        "three" => sizes(&fencepost, 3),
        _ => scale(&fencepost),
    })
}

struct Run {
    report: Value,
    seconds: f64,
    peak_mb: f64,
}

impl Run {
    /// The size of a `check`.
    fn zones(&self) -> String {
        let run = &self.report["runs"][0];
        if run["complete"] == true {
            run["states"].as_u64().map(count).unwrap_or_default()
        } else {
            "cut off".into()
        }
    }

    /// The time of a `check`, without its search for a fix.
    fn search_seconds(&self) -> f64 {
        self.report["runs"][0]["seconds"]
            .as_f64()
            .unwrap_or(f64::NAN)
    }

    /// The longest pause that a `margin` has proved safe. Without a complete search, a longer one may be safe too.
    fn safe_pause(&self) -> Fallible<String> {
        let summary = self.report["summary"].as_str().ok_or("no summary")?;
        let mut phrases = summary.split("; ");
        let safe = phrases.find_map(|phrase| phrase.strip_prefix("safe up to "));
        let is_complete = self.report["cut_off"].is_null() && !summary.contains("unknown");
        let is_exact = is_complete && summary.contains("violated from");
        Ok(match safe {
            Some(pause) if is_exact => pause.to_owned(),
            Some(pause) => format!("at least {pause}"),
            None if summary.contains("violated from 0 s") => "Fails without a pause".to_owned(),
            None => "unknown".to_owned(),
        })
    }
}

/// Runs the command on a `defaults` variant.
fn run(fencepost: &Fencepost, arguments: &[&str]) -> Fallible<Run> {
    let mut command = fencepost.command(arguments);
    command.args(["--variant", "defaults", "--format", "json"]);
    let run = command::Run::of(&mut [command])?;
    Ok(Run {
        report: run.json()?,
        seconds: run.seconds,
        peak_mb: run.megabytes(),
    })
}

/// Checks every safety property that applies.
fn safety(fencepost: &Fencepost, system: &str, clients: usize, settings: &[&str]) -> Fallible<Run> {
    on_safety(fencepost, &["check", system], clients, settings)
}

/// Runs a command, whose second word is the model, on the safety properties. A margin leaves out notes.
fn on_safety(
    fencepost: &Fencepost,
    command: &[&str],
    clients: usize,
    settings: &[&str],
) -> Fallible<Run> {
    let (is_margin, system) = (command[0] == "margin", command[1]);
    let file = fencepost_catalogue::get(system).ok_or("unknown model")?;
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
    let number = clients.to_string();
    let mut arguments = [command, &LIMITS[..]].concat();
    if model.program.clients.len() != clients {
        arguments.extend(["--clients", &number]);
    }
    arguments.extend(asked.flat_map(|it| ["--property", it.name()]));
    arguments.extend(settings.iter().flat_map(|it| ["--set", it]));
    run(fencepost, &arguments)
}

/// The question for every `defaults` variant. The targets are 30 s for each command, and 2 s for `redis-single` and
/// `kubernetes-lease`.
fn question(fencepost: &Fencepost) -> Fallible<()> {
    println!(
        "\n| Model | Zones | `check` (s) | Peak MB | Longest safe pause | `margin` (s) | With progress (s) |\n|---|--:|--:|--:|--:|--:|--:|"
    );
    for (system, _) in fencepost_catalogue::entries() {
        let file = fencepost_catalogue::get(system).ok_or("unknown model")?;
        let Ok(model) = file.model(Some("defaults"), &[]) else {
            continue;
        };
        // A service's own delay takes precedence over the general one.
        let program = &model.program;
        let delayed = program
            .services
            .iter_enumerated()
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
        let runs = safety(fencepost, system, 2, &settings).and_then(|check| {
            let margin = on_safety(fencepost, &["margin", system, "pause"], 2, &settings)?;
            Ok((check, margin, run(fencepost, &arguments)?))
        });
        match runs {
            Ok((check, margin, with_progress)) => println!(
                "| `{system}` | {} | {} | {:.0} | {} | {} | {} |",
                check.zones(),
                rounded(check.seconds),
                check.peak_mb,
                margin.safe_pause()?,
                rounded(margin.seconds),
                rounded(with_progress.seconds)
            ),
            Err(error) => println!(
                "| `{system}` | | | | {} | | |",
                error.to_string().replace('\n', " ")
            ),
        }
    }
    Ok(())
}

/// All properties with three clients, on one and on two threads. The commands of a row take turns.
fn replicas(fencepost: &Fencepost, other: Option<&Fencepost>) -> Fallible<()> {
    println!(
        "\n| Model | Zones | Time (s) | Peak MB | Two threads: speed | Without `Fix` | Memory | Other executable: time | Without `Fix` | Memory |"
    );
    println!("|---|--:|--:|--:|--:|--:|--:|--:|--:|--:|");
    for system in SLOW_SYSTEMS {
        let check = |fencepost, threads| {
            let options = ["--clients=3", threads, "--set", QUESTION[0]];
            run(fencepost, &[&["check", system][..], &options].concat())
        };
        let mut rounds = Vec::new();
        for _ in 0..ROUNDS {
            let mut runs = vec![
                check(fencepost, "--threads=1")?,
                check(fencepost, "--threads=2")?,
            ];
            if runs[0].zones() != runs[1].zones() {
                return Err(format!("the zones of {system} depend on the threads").into());
            }
            runs.extend(other.map(|it| check(it, "--threads=1")).transpose()?);
            rounds.push(runs);
        }
        let ratios = |slow: usize, fast: usize| {
            format!(
                " {:.2} | {:.2} | {:.2} |",
                median(&rounds, |it| it[slow].seconds / it[fast].seconds),
                median(&rounds, |it| it[slow].search_seconds()
                    / it[fast].search_seconds()),
                median(&rounds, |it| it[slow.max(fast)].peak_mb / it[0].peak_mb)
            )
        };
        println!(
            "| `{system}` | {} | {:.1} | {:.0} |{}{}",
            rounds[0][0].zones(),
            median(&rounds, |it| it[0].seconds),
            median(&rounds, |it| it[0].peak_mb),
            ratios(0, 1),
            other.map(|_| ratios(2, 0)).unwrap_or_default()
        );
    }
    Ok(())
}

/// Times a check of all properties of the largest models, once, on one thread and for at most ten minutes.
fn largest(fencepost: &Fencepost) -> Fallible<()> {
    println!("\n| Model | Network | Zones | Time (s) | Peak MB |\n|---|---|--:|--:|--:|");
    let delays = ["--set", QUESTION[0]];
    for (system, network, settings) in [
        ("etcd-mutex", "Instant", &[][..]),
        ("etcd-mutex", "Delays", &delays),
        ("zookeeper", "Delays", &delays),
    ] {
        let options = [
            "check",
            system,
            "--clients=3",
            "--threads=1",
            "--timeout=600",
        ];
        let run = run(fencepost, &[&options[..], settings].concat())?;
        let first = &run.report["runs"][0];
        let stopped = if first["complete"] == true {
            ""
        } else {
            "over "
        };
        println!(
            "| `{system}` | {network} | {stopped}{} | {:.0} | {:.0} |",
            first["states"], run.seconds, run.peak_mb
        );
    }
    Ok(())
}

fn sizes(fencepost: &Fencepost, clients: usize) -> Fallible<()> {
    println!(
        "\n| {clients} clients | Pauses | Zones | Time (s) | Peak MB |\n|---|---|--:|--:|--:|"
    );
    for system in SYSTEMS {
        for pauses in ["none", "any"] {
            let run = safety(
                fencepost,
                system,
                clients,
                &[&format!("adversary.pauses={pauses}")],
            )?;
            println!(
                "| `{system}` | {pauses} | {} | {:.1} | {:.0} |",
                run.zones(),
                run.seconds,
                run.peak_mb
            );
        }
    }
    Ok(())
}

fn scale(fencepost: &Fencepost) -> Fallible<()> {
    println!("\n| Model | From | To | Ratio of zones | Ratio of time |\n|---|---|---|--:|--:|");
    let steps = SYSTEMS.map(|it| (it, "time.step=100ms", "time.step=1ms"));
    for (system, from, to) in steps
        .into_iter()
        .chain([("redis-single", "ttl=30s", "ttl=1h")])
    {
        let (before, after) = (
            safety(fencepost, system, 2, &[from])?,
            safety(fencepost, system, 2, &[to])?,
        );
        let zones = |run: &Run| run.report["runs"][0]["states"].as_f64().ok_or("no count");
        println!(
            "| `{system}` | `{from}` | `{to}` | {:.2} | {:.2} |",
            zones(&after)? / zones(&before)?,
            after.seconds / before.seconds
        );
    }
    Ok(())
}

/// The speed and the peak memory of each `defaults` variant, as multiples of those of another executable.
fn compare(fencepost: &Fencepost, other: &Path, models: &Path) -> Fallible<()> {
    // Most of a small check's memory is pages of the executable. How many are mapped depends on how the file was written.
    let directory = tempfile::tempdir()?;
    let copies = ["before", "after"].map(|it| directory.path().join(it));
    std::fs::copy(other, &copies[0])?;
    std::fs::copy(&fencepost.binary, &copies[1])?;
    let row = |name: &str, ratios: &[f64]| {
        let cells = Vec::from_iter(ratios.iter().map(|it| format!("{it:.2}")));
        println!("| {name} | {} |", cells.join(" | "));
    };
    println!("\n| Model | `check`: speed | Memory | `margin … pause`: speed | Memory |");
    println!("|---|--:|--:|--:|--:|");
    let mut all = Vec::new();
    for (system, _) in fencepost_catalogue::entries() {
        let path = models.join(format!("{system}.toml"));
        if !ModelFile::read(&path).is_ok_and(|it| it.variant("defaults").is_ok()) {
            continue;
        }
        let (path, mut ratios) = (path.to_string_lossy(), Vec::new());
        for words in [&["check", &path][..], &["margin", &path, "pause"]] {
            let arguments = [words, &["--variant=defaults", "--threads=1"]].concat();
            ratios.extend(median_ratios(&copies, &arguments)?);
        }
        row(&format!("`{system}`"), &ratios);
        all.push(ratios);
    }
    let columns = all
        .first()
        .ok_or("no model has a `defaults` variant")?
        .len();
    let mean = |at: usize| (all.iter().map(|it| it[at].ln()).sum::<f64>() / all.len() as f64).exp();
    row("Geometric mean", &Vec::from_iter((0..columns).map(mean)));
    Ok(())
}

/// The speed and the memory of the second executable, over as many rounds as begin within five seconds.
fn median_ratios(executables: &[PathBuf; 2], arguments: &[&str]) -> Fallible<[f64; 2]> {
    let run = |executable| {
        let mut command = Command::new(executable);
        command.args(arguments);
        command::Run::of(&mut [command])
    };
    let (mut rounds, mut seconds) = (Vec::new(), 0.0);
    while seconds < 5.0 {
        let (before, after) = (run(&executables[0])?, run(&executables[1])?);
        if before.exit_code != after.exit_code {
            return Err(format!("the exit codes of {arguments:?} differ").into());
        }
        rounds.push([before.seconds / after.seconds, after.bytes / before.bytes]);
        seconds += before.seconds + after.seconds;
    }
    Ok([0, 1].map(|at| median(&rounds, |it| it[at])))
}
