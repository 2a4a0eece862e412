//! `fencepost completions`: generates shell completion scripts.

use clap::{Args, Command};
use clap_complete::Shell;

use super::output::emit;
use super::{CliError, CliResult};

/// Print a script that adds tab completion to your shell
///
/// Save the script where your shell looks for completions. The examples show the usual places.
#[derive(Args)]
#[command(after_help = "Examples:
  fencepost completions bash > ~/.local/share/bash-completion/completions/fencepost
  fencepost completions zsh  > ~/.zfunc/_fencepost
  fencepost completions fish > ~/.config/fish/completions/fencepost.fish")]
pub(super) struct Completions {
    /// The shell that will use the script
    #[arg(value_name = "SHELL", value_enum)]
    shell: Shell,
}

impl Completions {
    pub(super) fn run(&self, mut command: Command) -> CliResult {
        let name = command.get_name().to_string();
        let mut script = Vec::new();
        clap_complete::generate(self.shell, &mut command, name, &mut script);
        let script = String::from_utf8(script).map_err(CliError::internal)?;
        emit(&script).map(|()| 0)
    }
}
