//! The option `--max-memory`.
//!
//! The option is added to the command line of the user's program, unless the program already has its own option of that name.
//! That is why clap's traits are implemented by hand.

use clap::{Arg, ArgMatches, Args, Command, Error, FromArgMatches, value_parser};

const ID: &str = "fencepost-max-memory";
const NAME: &str = "max-memory";

#[derive(Debug)]
pub(super) struct MaxMemory {
    pub(super) megabytes: Option<usize>,
}

impl Args for MaxMemory {
    fn augment_args(command: Command) -> Command {
        if command
            .get_arguments()
            .any(|own| own.get_long() == Some(NAME))
        {
            return command;
        }
        let option = Arg::new(ID)
            .long(NAME)
            .value_name("MB")
            .value_parser(value_parser!(usize));
        command.arg(option.help("Stop when the process uses this many megabytes"))
    }

    fn augment_args_for_update(command: Command) -> Command {
        Self::augment_args(command)
    }
}

impl FromArgMatches for MaxMemory {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, Error> {
        Ok(MaxMemory {
            megabytes: matches.try_get_one(ID).ok().flatten().copied(),
        })
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), Error> {
        self.megabytes = Self::from_arg_matches(matches)?
            .megabytes
            .or(self.megabytes);
        Ok(())
    }
}
