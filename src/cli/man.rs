//! `fencepost man`: generates man pages from the command-line definitions.

use std::path::PathBuf;

use clap::{Args, Command};
use clap_mangen::Man;

use super::output::emit;
use super::overwrite::Inputs;
use super::{CliError, CliResult, write};

/// Print a man page, or write all of them to a directory
#[derive(Args)]
#[command(after_help = "Examples:
  fencepost man | man -l -              read the page of fencepost
  fencepost man check | man -l -        read the page of a command
  fencepost man --dir ~/.local/share/man/man1")]
pub(super) struct Manual {
    /// The command whose page you want [default: the main page]
    #[arg(value_name = "COMMAND", conflicts_with = "dir")]
    subcommand: Option<String>,

    /// Write all pages to this directory
    #[arg(long, value_name = "DIR")]
    dir: Option<PathBuf>,
}

impl Manual {
    pub(super) fn run(&self, program: Command) -> CliResult {
        let pages = pages(program);
        if let Some(directory) = &self.dir {
            return write_all(directory, pages);
        }
        let wanted = match &self.subcommand {
            None => "fencepost".to_string(),
            Some(subcommand) => format!("fencepost-{subcommand}"),
        };
        let page = pages.iter().find(|(name, _)| *name == wanted);
        let (_, page) =
            page.ok_or_else(|| unknown_subcommand(self.subcommand.as_deref(), &pages))?;
        emit(&rendered(page)?).map(|()| 0)
    }
}

/// The name and the page of the program, followed by the name and the page of each subcommand.
fn pages(program: Command) -> Vec<(String, Man)> {
    let mut program = program.disable_help_subcommand(true);
    program.build();
    let subcommands: Vec<Command> = program.get_subcommands().cloned().collect();
    std::iter::once(program)
        .chain(subcommands)
        .map(|command| {
            let name = command.get_display_name().unwrap_or(command.get_name());
            let name = name.to_string();
            let source = concat!("fencepost ", env!("CARGO_PKG_VERSION"));
            (
                name.clone(),
                Man::new(command).title(name.to_uppercase()).source(source),
            )
        })
        .collect()
}

fn rendered(page: &Man) -> Result<String, CliError> {
    let mut text = Vec::new();
    page.render(&mut text).map_err(CliError::internal)?;
    String::from_utf8(text).map_err(CliError::internal)
}

fn write_all(directory: &std::path::Path, pages: Vec<(String, Man)>) -> CliResult {
    let mut files = Vec::new();
    for (name, page) in pages {
        files.push((directory.join(format!("{name}.1")), rendered(&page)?));
    }
    // `None` means that a page may not replace any kind of file that Fencepost reads.
    Inputs::default().check_outputs(files.iter().map(|(file, _)| (file, None)))?;
    write::replace(&files).map(|()| 0)
}

fn unknown_subcommand(subcommand: Option<&str>, pages: &[(String, Man)]) -> CliError {
    let subcommands: Vec<_> = pages
        .iter()
        .filter_map(|(name, _)| name.strip_prefix("fencepost-"))
        .collect();
    CliError::invalid(format!(
        "there is no command `{}`; the commands are {}",
        subcommand.unwrap_or_default(),
        subcommands.join(", ")
    ))
}
