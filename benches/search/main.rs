//! Compares Fencepost with SPIN and stateright, and prints Markdown tables.
//!
//! `cargo bench --bench search -- [spin] [properties] [three]` selects tables; without arguments it prints all. Engines
//! take turns in each round, so that load affects all alike. A ratio is the median of the per-round ratios.

#![allow(
    clippy::print_stdout,
    clippy::cast_precision_loss,
    reason = "a program that prints its measurements"
)]

mod child;
mod models;
mod process;
mod spin;

use child::Engine;
use models::Configuration;
use process::Run;

type Fallible<T> = Result<T, Box<dyn std::error::Error>>;

const ROUNDS: usize = 3;

fn main() -> Fallible<()> {
    let words: Vec<_> = std::env::args()
        .skip(1)
        .filter(|it| !it.starts_with('-'))
        .collect();
    if let Some((child::COMMAND, rest)) = words.split_first().map(|it| (it.0.as_str(), it.1)) {
        return child::main(rest);
    }
    let is_selected = |table: &str| words.is_empty() || words.iter().any(|it| it == table);
    if is_selected("spin") {
        against_spin()?;
    }
    if is_selected("properties") {
        all_properties()?;
    }
    if is_selected("three") {
        three_clients()?;
    }
    Ok(())
}

fn against_spin() -> Fallible<()> {
    header(&[
        "Model",
        "States",
        "Time (s)",
        "Bytes/state",
        "SPIN: time",
        "SPIN: memory",
        "SPIN's compilation (s)",
        "stateright: time",
        "stateright: memory",
        "2 threads: speed",
        "2 processes: speed",
        "2 copies: throughput",
    ]);
    let mut speed_ups = Vec::new();
    for model in models::SAFETY.map(Configuration) {
        let states = Engine::OneThread.run(model)?.states;
        let verifier = spin::Verifier::build(model, states)?;
        let stateright = Engine::Stateright.run(model)?;
        let rounds = rounds(|| {
            let own = Engine::OneThread.run(model)?;
            let others = [
                verifier.run()?,
                Engine::TwoThreads.run(model)?,
                Engine::TwoProcesses.run(model)?,
                Engine::TwoCopies.run(model)?,
            ];
            match others.iter().find(|it| it.states != states) {
                Some(other) => {
                    Err(format!("{model}: {} states instead of {states}", other.states).into())
                }
                None => Ok([own, others[0], others[1], others[2], others[3]]),
            }
        })?;
        let speed_up = median(&rounds, |[own, spin, ..]| spin.seconds / own.seconds);
        speed_ups.push(speed_up);
        println!(
            "| {model} | {states} | {:.1} | {:.1} | {speed_up:.1} | {:.0} | {:.0} | {:.0} | {:.0} | {:.2} | {:.2} | {:.2} |",
            median(&rounds, |[own, ..]| own.seconds),
            median(&rounds, |[own, ..]| own.bytes_per_state()),
            median(&rounds, |[own, spin, ..]| spin.bytes / own.bytes),
            verifier.compilation.as_secs_f64(),
            median(&rounds, |[own, ..]| stateright.seconds_per_state()
                / own.seconds_per_state()),
            median(&rounds, |[own, ..]| stateright.bytes_per_state()
                / own.bytes_per_state()),
            median(&rounds, |[own, _, threads, ..]| own.seconds
                / threads.seconds),
            median(&rounds, |[own, .., processes, _]| own.seconds
                / processes.seconds),
            median(&rounds, |[own, .., copies]| 2.0 * own.seconds
                / copies.seconds),
        );
    }
    let mean = speed_ups.iter().map(|it| it.ln()).sum::<f64>() / speed_ups.len() as f64;
    println!(
        "\nIn the geometric mean, SPIN takes {:.1} times as long.",
        mean.exp()
    );
    Ok(())
}

fn all_properties() -> Fallible<()> {
    header(&[
        "Model",
        "States, safety",
        "States, all",
        "Time, all (s)",
        "Ratio of time per state",
    ]);
    for model in models::ALL_PROPERTIES.map(Configuration) {
        let rounds = rounds(|| {
            Ok([
                Engine::OneThread.run(model)?,
                Engine::AllProperties.run(model)?,
            ])
        })?;
        println!(
            "| {model} | {} | {} | {:.1} | {:.1} |",
            rounds[0][0].states,
            rounds[0][1].states,
            median(&rounds, |[_, all]| all.seconds),
            median(&rounds, |[safety, all]| all.seconds_per_state()
                / safety.seconds_per_state()),
        );
    }
    Ok(())
}

fn three_clients() -> Fallible<()> {
    header(&["Model", "States", "Time (s)", "Peak MB"]);
    for arguments in models::with_three_clients()? {
        let model = Configuration(&arguments);
        let Run {
            states,
            seconds,
            bytes,
            is_complete,
        } = Engine::Check.run(model)?;
        let note = if is_complete { "" } else { ", cut off" };
        println!(
            "| {model} | {states}{note} | {seconds:.1} | {:.0} |",
            bytes / f64::from(1 << 20)
        );
    }
    Ok(())
}

fn header(columns: &[&str]) {
    println!(
        "\n| {} |\n|---|{}",
        columns.join(" | "),
        "--:|".repeat(columns.len() - 1)
    );
}

fn rounds<T>(round: impl Fn() -> Fallible<T>) -> Fallible<Vec<T>> {
    (0..ROUNDS).map(|_| round()).collect()
}

fn median<T>(rounds: &[T], of: impl Fn(&T) -> f64) -> f64 {
    let mut values: Vec<_> = rounds.iter().map(of).collect();
    values.sort_by(f64::total_cmp);
    values[values.len() / 2]
}
