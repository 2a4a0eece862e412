//! Measures `fencepost check` from its start to its verdict, and prints Markdown tables.
//!
//! `cargo bench --bench search -- --help` lists the tables and the options.

#![allow(
    clippy::print_stdout,
    reason = "a program that prints its measurements"
)]

mod catalogue;
mod check;
mod clients;
#[path = "../command/mod.rs"]
mod command;
#[path = "../figures/mod.rs"]
mod figures;
mod jobs;
mod memory;
mod models;
mod promela;
mod speed;
mod spin;
mod table;
mod waits;

use std::time::Instant;

use clap::{Parser, ValueEnum};

use command::{Fallible, Fencepost};

/// Measures `fencepost check`, and prints each row when it is known
#[derive(Parser)]
struct Options {
    /// The tables to print. The default ones are in BENCHMARKS.md
    #[arg(default_values = [
        "promela", "systems", "storage", "jobs", "leases", "clients", "threads", "bytes", "cluster"
    ])]
    tables: Vec<Name>,
    /// Measure only the rows whose model contains one of these texts (repeatable)
    #[arg(long, value_name = "TEXT")]
    only: Vec<String>,
    /// Measure this model instead of a table's own, such as 'zookeeper --variant pauses' (repeatable)
    #[arg(long, value_name = "ARGUMENTS")]
    model: Vec<String>,
    /// How often a row with a ratio of times is repeated
    #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u8).range(1..))]
    rounds: u8,
    /// The time limit of each check of `clients`, `waits` and `three`
    #[arg(long, value_name = "SECONDS", default_value_t = 30)]
    timeout: u32,
    #[command(flatten)]
    fencepost: Fencepost,
}

#[derive(Clone, Copy, PartialEq, ValueEnum)]
enum Name {
    /// One thread against SPIN on Promela written for it; needs SPIN and a C compiler
    Promela,
    /// One thread against SPIN, on the exports of lock services
    Spin,
    /// One thread against SPIN, on the exports of published algorithms
    Published,
    /// One thread against SPIN, on models whose only command reads the whole state
    OneCommand,
    /// Two threads against two independent searches
    Threads,
    /// All properties against safety, per state
    Properties,
    /// Bytes per state
    Bytes,
    /// Four processes against one, by peak memory, processor time and traffic; needs Linux
    Cluster,
    /// All variants of each model in the catalogue, on two threads
    Systems,
    /// Each lock with an SQL database and with an API, without and with a rule, on two threads
    Storage,
    /// The whole report on each design of a job, on one thread
    Jobs,
    /// The catalogue's fixes with two, three and any number of clients, on two threads
    Clients,
    /// Proofs in ticks with long leases, on one thread
    Leases,
    /// The slowest ordinary commands, with delays or three clients, on one thread
    Waits,
    /// Safety with three clients, for every variant with ticks, on two threads, and the verdicts that differ from two
    Three,
}

impl Options {
    /// The rows to measure, given a table's own.
    fn select(&self, own: impl IntoIterator<Item: Into<String>>) -> Vec<String> {
        let mut models = self.model.clone();
        if models.is_empty() {
            models.extend(own.into_iter().map(Into::into));
        }
        models.retain(|it| self.only.is_empty() || self.only.iter().any(|text| it.contains(text)));
        models
    }

    /// The commands of a row take turns, so that load affects all alike.
    fn repeat<T>(&self, round: impl Fn() -> Fallible<T>) -> Fallible<Vec<T>> {
        (0..self.rounds).map(|_| round()).collect()
    }
}

fn main() -> Fallible<()> {
    let options: Options = command::options();
    let (names, mut failed) = (&options.tables, 0);
    for name in names {
        let begin = Instant::now();
        let result = match name {
            Name::Promela => promela::against_spin(&options),
            Name::Spin => speed::against_spin(&options, &models::SAFETY),
            Name::Published => speed::against_spin(&options, &models::PUBLISHED),
            Name::OneCommand => speed::against_spin(&options, &models::ONE_COMMAND),
            Name::Threads => speed::two_threads(&options),
            Name::Properties => speed::all_properties(&options),
            Name::Bytes => memory::bytes_per_state(&options),
            Name::Cluster => memory::cluster(&options),
            Name::Systems => catalogue::systems(&options),
            Name::Storage => catalogue::storage(&options),
            Name::Jobs => jobs::designs(&options),
            Name::Clients => clients::fixes(&options),
            Name::Leases => waits::long_leases(&options),
            Name::Waits => waits::print(&options),
            Name::Three => catalogue::three_clients(&options),
        };
        if let Err(error) = result {
            println!("\nerror: {error}");
            failed += 1;
        }
        let seconds = figures::rounded(begin.elapsed().as_secs_f64());
        println!("\nThis table took {seconds} s.");
    }
    match failed {
        0 => Ok(()),
        _ => Err(format!("{failed} of {} tables are incomplete", names.len()).into()),
    }
}
