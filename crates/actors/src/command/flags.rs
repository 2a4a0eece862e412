//! The options `--verbose` and `--no-reductions`.
//!
//! These options are added to the command line of the user's program, which can have options of its own. If the program already
//! has an option with one of these names, Fencepost does not add its option of that name. That is why clap's traits are
//! implemented by hand.

use clap::{Arg, ArgAction, ArgMatches, Args, Command, Error, FromArgMatches};

struct Flag {
    id: &'static str,
    name: &'static str,
    help: &'static str,
}

const VERBOSE: Flag = Flag {
    id: "fencepost-verbose",
    name: "verbose",
    help: "Show every property, every counterexample and every step",
};

const NO_REDUCTIONS: Flag = Flag {
    id: "fencepost-no-reductions",
    name: "no-reductions",
    help: "Search without the partial-order reduction, which gives the same verdicts more slowly",
};

impl Flag {
    fn add_unless_taken(&self, command: Command) -> Command {
        let is_taken = command.get_arguments().any(|own| {
            own.get_long() == Some(self.name)
                || own
                    .get_all_aliases()
                    .is_some_and(|aliases| aliases.contains(&self.name))
        });
        if is_taken {
            return command;
        }
        let option = Arg::new(self.id).long(self.name).action(ArgAction::SetTrue);
        command.arg(option.help(self.help))
    }

    /// Whether the flag was given. Returns `None` if the flag was not added, because the program has its own option of that name.
    fn value(&self, matches: &ArgMatches) -> Option<bool> {
        matches.try_get_one(self.id).ok().flatten().copied()
    }
}

#[derive(Debug)]
pub(super) struct Flags {
    /// A program with its own `--verbose` always gets the full report.
    pub(super) is_verbose: bool,
    pub(super) no_reductions: bool,
}

impl Args for Flags {
    /// A subcommand gets the program's global options only when clap builds it, so the flags are not added until then.
    fn augment_args(command: Command) -> Command {
        command.defer(|command| NO_REDUCTIONS.add_unless_taken(VERBOSE.add_unless_taken(command)))
    }

    fn augment_args_for_update(command: Command) -> Command {
        Self::augment_args(command)
    }
}

impl FromArgMatches for Flags {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, Error> {
        Ok(Flags {
            is_verbose: VERBOSE.value(matches).unwrap_or(true),
            no_reductions: NO_REDUCTIONS.value(matches).unwrap_or(false),
        })
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), Error> {
        let given = Self::from_arg_matches(matches)?;
        self.is_verbose |= given.is_verbose;
        self.no_reductions |= given.no_reductions;
        Ok(())
    }
}
