//! The command line: parses arguments, runs a subcommand (one module each) and maps errors to exit codes.

mod check;
mod completions;
mod ctrl_c;
mod errors;
mod explore;
mod export;
mod fmt;
mod invocation;
mod man;
mod model_args;
mod models;
mod new;
mod outcome;
mod output;
mod outputs;
mod progress;
mod run;
mod schema;
mod search_args;
mod study;
mod sweep;
mod sweep_progress;
mod trace_args;
mod write;

use std::process::ExitCode;

use clap::{CommandFactory, FromArgMatches, Parser, Subcommand};

use outcome::{Outcome, Stop, WRONG_INPUT};

#[derive(Parser)]
#[command(
    name = "fencepost",
    version,
    about = "A model checker for distributed locks",
    long_about = "Explores every schedule of a distributed lock, its clients and the resource they \
                  protect, and says which promises hold, with the cheapest schedule that breaks each \
                  one that does not.",
    after_help = "Examples:
  fencepost check --fencing off    the study guide's world, and how it goes wrong
  fencepost models                 what else there is
  fencepost check my-lock.toml     a model file of your own

Exit codes: 0 every deciding property holds, or every expectation is met; 1 one \
                  does not; 2 the command line or a model file is wrong; 3 unknown, because a limit, \
                  Ctrl-C or the loss of another process stopped the search first.",
    disable_help_subcommand = true
)]
struct Cli {
    #[command(subcommand)]
    verb: Verb,
}

#[derive(Subcommand)]
enum Verb {
    Check(check::Check),
    Explore(explore::Explore),
    Sweep(sweep::Sweep),
    Run(run::Run),
    Study(study::Study),
    Models(models::Models),
    New(new::New),
    Fmt(fmt::Fmt),
    Export(export::Export),
    Schema(schema::Schema),
    Completions(completions::Completions),
    #[command(name = "man")]
    Manual(man::Manual),
}

/// An error in a subcommand's options shows the usage of that subcommand.
fn read() -> Result<Cli, clap::Error> {
    let mut command = Cli::command();
    let matches = command.try_get_matches_from_mut(std::env::args_os())?;
    Cli::from_arg_matches(&matches).map_err(|error| {
        let verb = matches.subcommand_name().unwrap_or_default();
        match command.find_subcommand_mut(verb) {
            Some(verb) => error.format(verb),
            None => error.format(&mut command),
        }
    })
}

pub(crate) fn main() -> ExitCode {
    output::silence_panics();
    let verb = match read() {
        Ok(cli) => cli.verb,
        Err(error) => return output::refuse(&error),
    };
    let outcome = std::panic::catch_unwind(|| match verb {
        Verb::Check(check) => check.run(),
        Verb::Explore(explore) => explore.run(),
        Verb::Sweep(sweep) => sweep.run(),
        Verb::Run(run) => run.run(),
        Verb::Study(study) => study.run(),
        Verb::Models(models) => models.run(),
        Verb::New(new) => new.run(),
        Verb::Fmt(fmt) => fmt.run(),
        Verb::Export(export) => export.run(),
        Verb::Schema(schema) => schema.run(),
        Verb::Completions(completions) => completions.run(Cli::command()),
        Verb::Manual(manual) => manual.run(Cli::command()),
    });
    match outcome.unwrap_or_else(|_| Err(Stop::Defect(output::defect()))) {
        Ok(code) => ExitCode::from(code),
        Err(Stop::WrongInput(message)) => {
            output::complain(&message);
            ExitCode::from(WRONG_INPUT)
        }
        Err(Stop::Mistake(message)) => {
            output::complain(message);
            ExitCode::from(WRONG_INPUT)
        }
        Err(Stop::Defect(message)) => {
            output::complain(&message);
            ExitCode::from(fencepost::check::Conclusion::Unknown.exit_code())
        }
    }
}
