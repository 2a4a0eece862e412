//! The subcommands `check` and `explore` of a program that checks its own actors.
//!
//! `check` searches the system, prints the report and suggests the next command. `explore` does the same search, and then serves
//! stateright's Explorer, a web page on which the user steps through the counterexamples. A `Plan` has the system, its properties
//! and the limits of the search.

#![allow(
    clippy::disallowed_methods,
    reason = "this crate's only output; reports and errors are already escaped"
)]

mod explorer;
mod flags;
mod junit;
mod memory;
mod next;
mod printing;
mod server;

use std::io::{self, Write};
use std::net::{Ipv4Addr, TcpListener};
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;
use std::{env, fs};

use clap::{ArgMatches, Args, CommandFactory, FromArgMatches, Parser, Subcommand};
use fencepost_escape::printable;

use self::printing::print;
use crate::error::Error;
use crate::limit::Limit;
use crate::output::wording::LABEL;
use crate::plan::Plan;
use crate::report::{Paths, Report, Verdict};
use crate::semantics::reaction::Checkable;
use crate::system::System;

/// The number of states that the search spends on the other properties after it has found a counterexample. This takes about a
/// second. The limit does not apply if the user has named the properties with `--property`.
const STATES_AFTER_FAILURE: usize = 25_000;

/// The subcommands `check` and `explore`, with your own options `O`. Without options, use [`System::main`].
///
/// ```no_run
/// use std::{process::ExitCode, time::Duration};
/// use clap::Parser;
/// use fencepost_actors::{Command, System};
///
/// #[derive(clap::Args)]
/// struct Options {
///     /// How many messages can be lost
///     #[arg(long, default_value_t = 0)]
///     losses: u32,
/// }
///
/// fn main() -> ExitCode {
///     Command::parse().run(|options: Options| system().losses(options.losses))
/// }
/// # fn system() -> System<()> { System::new(Duration::from_secs(1)) }
/// ```
///
/// For further subcommands, make this a variant of your own enum, with `#[command(flatten)]`.
#[derive(Debug)]
pub struct Command<O: Args>(Verb<O>);

/// Checks a system of actors
#[derive(Debug, Parser)]
enum Verb<O: Args> {
    /// Check the properties. Exits with 1 if one is violated and not tolerated, or else 3 if one is vacuous or unknown
    Check {
        #[command(flatten)]
        options: O,
        #[command(flatten)]
        search: SearchOptions,
        /// Write the verdicts to this file too, as JUnit XML
        #[arg(long, value_name = "FILE")]
        junit: Option<PathBuf>,
    },
    /// Check the properties, and show the counterexamples in stateright's Explorer
    Explore {
        #[command(flatten)]
        options: O,
        #[command(flatten)]
        search: SearchOptions,
        /// The port on 127.0.0.1, or 0 for any free one
        #[arg(long, default_value_t = 3000)]
        port: u16,
    },
}

#[derive(Args, Debug)]
#[group(skip)]
struct SearchOptions {
    /// Check only this property, and tolerate no violation of it. Can be repeated
    #[arg(long, value_name = "NAME")]
    property: Vec<String>,
    /// Stop after this many states
    #[arg(long, value_name = "N")]
    max_states: Option<usize>,
    /// Stop after this time, such as 30s
    #[arg(long, value_name = "DURATION", value_parser = parse_duration)]
    timeout: Option<Duration>,
    #[command(flatten)]
    max_memory: memory::MaxMemory,
    #[command(flatten)]
    flags: flags::Flags,
}

fn parse_duration(text: &str) -> Result<Duration, jiff::Error> {
    let span: jiff::Span = text.parse()?;
    span.to_duration(jiff::SpanRelativeTo::days_are_24_hours())?
        .try_into()
}

impl SearchOptions {
    /// Applies these options to the plan, runs the check and prints its report.
    fn check(&self, plan: &mut Plan) -> Result<(Report, Paths), Error> {
        if self.property.is_empty() {
            plan.states_after_failure = Limit::AtMost(STATES_AFTER_FAILURE);
        } else {
            plan.select(&self.property)?;
        }
        plan.max_states = self.max_states.map_or(plan.max_states, Limit::AtMost);
        plan.timeout = self.timeout.map_or(plan.timeout, Limit::AtMost);
        plan.max_memory = self
            .max_memory
            .megabytes
            .map_or(plan.max_memory, Limit::AtMost);
        plan.uses_reduction &= !self.flags.no_reductions;
        printing::check(plan, self.flags.is_verbose)
    }
}

/// # The command line
impl<A: Checkable> System<A> {
    /// Runs `check` or `explore`, as the program's arguments say. [`Command`] adds options of your own.
    #[must_use = "return the exit code from `main`"]
    pub fn main(self) -> ExitCode {
        Command::parse().run(|()| self)
    }
}

impl<O: Args> Command<O> {
    /// Runs the subcommand. Returns the [report's exit code](Report::exit_code), or 2 after an error.
    /// `explore` returns 1 if it cannot listen on its port.
    #[must_use = "return the exit code from `main`"]
    pub fn run<A: Checkable>(self, system: impl FnOnce(O) -> System<A>) -> ExitCode {
        let result = match self.0 {
            Verb::Check {
                options,
                search,
                junit,
            } => check(system(options).plan, &search, junit),
            Verb::Explore {
                options,
                search,
                port,
            } => explore(system(options), &search, port),
        };
        ExitCode::from(result.unwrap_or_else(|error| {
            _ = writeln!(io::stderr(), "error: {}", error.0.trim_end());
            2
        }))
    }
}

/// Runs the subcommand `check`, and returns its exit code.
fn check(mut plan: Plan, search: &SearchOptions, junit: Option<PathBuf>) -> Result<u8, Error> {
    junit.as_deref().map_or(Ok(()), junit::require_no_source)?;
    let result = search.check(&mut plan).map(|(report, _)| report);
    // The JUnit file is written even if the check has ended in an error, which the file then reports.
    if let Some(file) = junit {
        let program = PathBuf::from(env::args_os().next().unwrap_or_default());
        let suite = program.file_stem().unwrap_or_default().to_string_lossy();
        fs::write(&file, junit::xml(&suite, &result))
            .map_err(|error| Error(format!("cannot write {file:?}: {error}")))?;
    }
    let report = result?;
    // Prints a command to run next: the user's own command line, with the subcommand `verb` and these further options.
    let suggest = |label, verb, options: &[&str]| {
        let words = env::args_os().map(|word| word.to_string_lossy().into_owned());
        let line = printable(&next::command(words, verb, options));
        print(&format!("{label:LABEL$}{line}\n"))
    };
    // The search stopped early for these properties, because another property had a counterexample.
    let undecided = report.entries.iter().filter(|entry| entry.is_cut_short);
    let names = Vec::from_iter(undecided.flat_map(|entry| ["--property", &entry.name]));
    if !names.is_empty() {
        suggest("Decide", "check", &names)?;
    }
    if report.has(Verdict::Violated) {
        suggest("Explore", "explore", &[])?;
    } else if let Some(tolerated) = report.entries.iter().find(|entry| entry.is_tolerated) {
        suggest("Next", "check", &["--property", &tolerated.name])?;
    }
    Ok(report.exit_code())
}

/// Runs the subcommand `explore`, and returns its exit code.
fn explore<A: Checkable>(
    mut system: System<A>,
    search: &SearchOptions,
    port: u16,
) -> Result<u8, Error> {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, port));
    let (address, listener) = match listener.and_then(|it| Ok((it.local_addr()?, it))) {
        Ok(bound) => bound,
        Err(error) => {
            _ = writeln!(
                io::stderr(),
                "error: cannot listen on port {port}: {error}; try `--port 0`"
            );
            return Ok(1);
        }
    };
    let (report, paths) = search.check(&mut system.plan)?;

    let mut text = format!("\nThe Explorer is at http://{address}/#/steps/0 until Ctrl-C.\n");
    let viewer = explorer::Viewer::new(system, report, &paths);
    for (entry, link) in viewer.entries() {
        if let Some(link) = link {
            text += &format!("  {}: http://{address}/{link}\n", printable(&entry.name));
        }
    }
    print(&text)?;
    server::serve(viewer, listener)
        .map_err(|error| Error(format!("cannot serve the Explorer: {error}")))?;
    Ok(0)
}

// These traits forward to the private `Verb`. clap derives them only for an enum, whose variants and fields would then be public.
impl<O: Args> Parser for Command<O> {}

impl<O: Args> CommandFactory for Command<O> {
    fn command() -> clap::Command {
        Verb::<O>::command()
    }

    fn command_for_update() -> clap::Command {
        Verb::<O>::command_for_update()
    }
}

impl<O: Args> FromArgMatches for Command<O> {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, clap::Error> {
        Verb::from_arg_matches(matches).map(Command)
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), clap::Error> {
        self.0.update_from_arg_matches(matches)
    }
}

impl<O: Args> Subcommand for Command<O> {
    fn augment_subcommands(command: clap::Command) -> clap::Command {
        Verb::<O>::augment_subcommands(command)
    }

    fn augment_subcommands_for_update(command: clap::Command) -> clap::Command {
        Verb::<O>::augment_subcommands_for_update(command)
    }

    fn has_subcommand(name: &str) -> bool {
        Verb::<O>::has_subcommand(name)
    }
}
