//! The option `--verbose`. A program that has its own option of that name keeps it, and always gets the full report.

use clap::{Arg, ArgAction, ArgMatches, Args, Command, Error, FromArgMatches};

const ID: &str = "fencepost-verbose";
const NAME: &str = "verbose";

#[derive(Debug)]
pub(super) struct Verbose {
    pub(super) is_on: bool,
}

fn add_unless_taken(command: Command) -> Command {
    let is_taken = command.get_arguments().any(|own| {
        own.get_long() == Some(NAME)
            || own
                .get_all_aliases()
                .is_some_and(|aliases| aliases.contains(&NAME))
    });
    if is_taken {
        return command;
    }
    let option = Arg::new(ID).long(NAME).action(ArgAction::SetTrue);
    command.arg(option.help("Show every property, every counterexample and every step"))
}

impl Args for Verbose {
    /// A subcommand gets the program's global options only when it is built, so this waits until then.
    fn augment_args(command: Command) -> Command {
        command.defer(add_unless_taken)
    }

    fn augment_args_for_update(command: Command) -> Command {
        Self::augment_args(command)
    }
}

impl FromArgMatches for Verbose {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, Error> {
        let flag = matches.try_get_one(ID).ok().flatten();
        Ok(Verbose {
            is_on: flag.copied().unwrap_or(true),
        })
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), Error> {
        self.is_on |= Self::from_arg_matches(matches)?.is_on;
        Ok(())
    }
}
