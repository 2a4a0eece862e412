//! The command line: parses arguments, runs a subcommand (one module each) and maps errors to exit codes.

mod audit;
mod check;
mod completions;
mod ctrl_c;
mod errors;
mod explain;
mod explore;
mod export;
mod failure;
mod fmt;
mod format;
mod help;
mod invocation;
mod job_args;
mod lsp;
mod man;
mod margin;
mod model_args;
mod models;
mod new;
mod output;
mod output_files;
mod outputs;
mod overwrite;
mod progress;
mod property_arg;
mod report_directory;
mod result;
mod run;
mod save_expect;
mod schema;
mod search_args;
mod shrink;
mod site;
mod study;
mod sweep;
mod test;
mod test_progress;
mod trace_args;
mod unfinished;
mod watch;
mod worker_command;
mod write;

use std::process::ExitCode;

use clap::{CommandFactory, FromArgMatches, Parser, Subcommand};

use result::{CliError, CliResult};

#[derive(Parser)]
#[command(
    name = "fencepost",
    bin_name = "fencepost",
    version,
    about = "A model checker and tester for distributed locks",
    long_about = "Fencepost finds out whether a distributed lock protects your data. `check` tries every possible order of \
                  steps and faults in a model of your design. `test` runs your real code against real servers, and injects \
                  faults. `audit` looks for violations in the logs of a real system.",
    after_help = "Examples:
  fencepost check --fencing off         see a paused client corrupt the data
  fencepost check --job 'on request: lock; read row; write row; unlock'
  fencepost check lease --storage sql   check a lock with your storage
  fencepost models                      list the built-in models
  fencepost check my-lock.toml          check your own model
  fencepost test billing.toml           test an application
  fencepost test -- python3 w.py        test a lock library through a worker
  fencepost audit a.log b.log           look for overlapping lock holders in logs
  fencepost explain write skew          look up a term

Exit codes:
  0  No required property is violated, or all results are as the model file expects.
  1  A required property is violated, or a result is not as expected.
  2  The arguments are invalid, or the model has an error.
  3  A property could not be decided. The report says why."
)]
struct Cli {
    #[command(subcommand)]
    subcommand: Action,
}

#[derive(Subcommand)]
enum Action {
    Check(check::Check),
    Test(test::Test),
    Audit(audit::Audit),
    Explain(explain::Explain),
    Explore(explore::Explore),
    Sweep(sweep::Sweep),
    Margin(margin::Margin),
    Run(run::Run),
    Study(study::Study),
    Models(models::Models),
    New(new::New),
    Fmt(fmt::Fmt),
    Lsp(lsp::Lsp),
    Export(export::Export),
    Schema(schema::Schema),
    Completions(completions::Completions),
    #[command(name = "man")]
    Manual(man::Manual),
}

/// An error in a subcommand's options shows the usage of that subcommand.
fn read() -> Result<Cli, clap::Error> {
    let mut command = help::arranged(Cli::command());
    let matches = command
        .try_get_matches_from_mut(std::env::args_os())
        .map_err(test::explain_conflict)?;
    Cli::from_arg_matches(&matches).map_err(|error| {
        let subcommand = matches.subcommand_name().unwrap_or_default();
        match command.find_subcommand_mut(subcommand) {
            Some(subcommand) => error.format(subcommand),
            None => error.format(&mut command),
        }
    })
}

/// The definition of all commands and their options.
#[must_use]
pub fn command_line_definition() -> clap::Command {
    Cli::command()
}

/// Runs the `fencepost` command with the arguments of this process.
pub fn run_command_line() -> ExitCode {
    output::silence_panics();
    match read() {
        Ok(cli) => ExitCode::from(run(cli.subcommand).unwrap_or_else(CliError::report)),
        Err(error) => output::print_clap_error(&error),
    }
}

fn run(subcommand: Action) -> CliResult {
    let outcome = std::panic::catch_unwind(|| match subcommand {
        Action::Check(check) => check.run(),
        Action::Test(test) => test.run(),
        Action::Audit(audit) => audit.run(),
        Action::Explain(explain) => explain.run(),
        Action::Explore(explore) => explore.run(),
        Action::Sweep(sweep) => sweep.run(),
        Action::Margin(margin) => margin.run(),
        Action::Run(run) => run.run(),
        Action::Study(study) => study.run(),
        Action::Models(models) => models.run(),
        Action::New(new) => new.run(),
        Action::Fmt(fmt) => fmt.run(),
        Action::Lsp(lsp) => lsp.run(),
        Action::Export(export) => export.run(),
        Action::Schema(schema) => schema.run(),
        Action::Completions(completions) => completions.run(Cli::command()),
        Action::Manual(manual) => manual.run(Cli::command()),
    });
    outcome.unwrap_or_else(|_| Err(CliError::Internal(output::panic_message())))
}
