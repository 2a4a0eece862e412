//! `fencepost new`: creates a model, or a file for `fencepost test`, from a template. It never
//! overwrites a file.
//!
//! A *worker* is a short program that uses the lock library under test. It needs a *support file*,
//! through which it communicates with `fencepost test`.

use std::io;
use std::path::{Path, PathBuf};

use clap::Args;
use fencepost_harness::{APPLICATION_TEMPLATE, Runtime, SERVER_TEMPLATE};
use fencepost_loader::template;

use super::output::emit;
use super::{CliError, CliResult};
use crate::atomic_file;

/// Create a model, or a file for `fencepost test`, from a template
///
/// By default, `new` writes a small, commented model of a lock and a store, which passes `check` without changes. The
/// options write an application file, a worker or a server file instead.
#[derive(Args)]
#[command(after_help = "Examples:
  fencepost new my-lock                   writes my-lock.toml
  fencepost check my-lock.toml
  fencepost new billing --application     writes billing.toml
  fencepost new worker --worker python    writes worker.py and fencepost_job.py")]
pub(super) struct New {
    /// The name of the new file without its extension, made of lower-case letters, digits and single hyphens
    #[arg(value_name = "NAME", value_parser = name)]
    name: String,
    /// Write a worker in this language, which is a short program with which `fencepost test` tests a lock library
    #[arg(long, value_name = "LANGUAGE")]
    worker: Option<Runtime>,
    /// Write a server file, which tells `fencepost test --server` how to start your own lock server
    #[arg(long, conflicts_with = "worker")]
    server: bool,
    /// Write an application file, which tells `fencepost test` how to run and check your program
    #[arg(long, conflicts_with_all = ["worker", "server"])]
    application: bool,
}

fn name(text: &str) -> Result<String, String> {
    let is_fine = text.starts_with(|first: char| first.is_ascii_lowercase())
        && text
            .chars()
            .all(|it| it.is_ascii_lowercase() || it.is_ascii_digit() || it == '-')
        && !text.ends_with('-')
        && !text.contains("--");
    if is_fine {
        Ok(text.to_string())
    } else {
        Err(
            "a name must begin with a letter, and can have only lower-case letters, digits and \
             single hyphens"
                .to_string(),
        )
    }
}

impl New {
    pub(super) fn run(&self) -> CliResult {
        let extension = self.worker.map_or("toml", Runtime::extension);
        let path = PathBuf::from(format!("{}.{extension}", self.name));
        let shown = path.display();
        let (text, next_steps) = match self.worker {
            Some(worker) => (
                worker.template().to_owned(),
                worker.next_steps(&shown.to_string()),
            ),
            None if self.application => (
                APPLICATION_TEMPLATE.replace("THIS-FILE", &shown.to_string()),
                format!("Edit its commands, and then test your program:  fencepost test {shown}\n"),
            ),
            None if self.server => (
                SERVER_TEMPLATE.to_owned(),
                format!(
                    "Edit its commands, and then test a worker:  fencepost test --server {shown} --workers 3 -- python3 worker.py\n"
                ),
            ),
            None => (
                template::text(&self.name),
                format!("Check it:  fencepost check {shown}\n"),
            ),
        };
        // The file that the user has named is created last, because the command cannot be repeated
        // once that file exists.
        let mut files = Vec::new();
        let support = match self.worker.map(Runtime::support_file) {
            None => String::new(),
            Some((name, _)) if Path::new(name).exists() => {
                format!(
                    "Kept {name}, which already exists. If an older release wrote this file, \
                     delete the file and create a worker again\n"
                )
            }
            Some((name, text)) => {
                files.push((Path::new(name), text));
                format!(
                    "Created {name}, which the worker uses to communicate with `fencepost test`\n"
                )
            }
        };
        files.push((&path, &text));
        create(&files)?;
        emit(&format!("Created {shown}\n{support}\n{next_steps}")).map(|()| 0)
    }
}

/// Writes all files under temporary names before it renames any of them, so that a failure does not
/// leave an incomplete file.
fn create(files: &[(&Path, &str)]) -> Result<(), CliError> {
    let error = |path: &Path, error: io::Error| {
        let reason = match error.kind() {
            io::ErrorKind::AlreadyExists => "it already exists".to_string(),
            _ => error.to_string(),
        };
        CliError::invalid(format!("{} cannot be written: {reason}", path.display()))
    };
    let mut staged = Vec::new();
    for &(path, text) in files {
        if path.symlink_metadata().is_ok() {
            return Err(error(path, io::ErrorKind::AlreadyExists.into()));
        }
        let file = atomic_file::stage(path, text.as_bytes()).map_err(|cause| error(path, cause))?;
        staged.extend(file.map(|file| (file, path)));
    }
    let mut staged = staged.into_iter();
    staged.try_for_each(|(file, path)| file.create().map_err(|cause| error(path, cause)))
}
