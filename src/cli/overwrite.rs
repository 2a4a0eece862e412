//! The check that every output passes before it is changed: an output never replaces a file that Fencepost reads.

use std::ffi::OsStr;
use std::path::{Path, PathBuf};

use fencepost_audit::Dialect;
use fencepost_loader::Override;
use fencepost_report::formats::files::resolved;
use same_file::is_same_file;

use super::{CliError, write};
use crate::atomic_file::is_stream;
use crate::resolve;
use crate::resolve::file_kind::{EXPECTATIONS, FileKind, SCHEDULE, has_extension};
use crate::resolve::report_file::is_report;

/// The files that a command reads. They can have any name and any content.
#[derive(Default)]
pub(super) struct Inputs {
    paths: Vec<PathBuf>,
    /// The options with which `audit` reads its logs, and `None` for other commands. They are
    /// needed to recognise a log that is not among the `paths`, such as the first file that the
    /// shell substitutes in `--out *.log`.
    dialect: Option<Dialect>,
}

impl Inputs {
    /// The model files that the arguments name, and the code files that these models include.
    pub(super) fn of_models(arguments: &[impl AsRef<Path>], is_recursive: bool) -> Inputs {
        let mut inputs = Inputs::default();
        for argument in arguments {
            for model in resolve::paths(argument.as_ref(), is_recursive) {
                inputs.add_model(&model, &[]);
            }
        }
        inputs
    }

    pub(super) fn in_dialect(dialect: &Dialect) -> Inputs {
        Inputs {
            paths: Vec::new(),
            dialect: Some(dialect.clone()),
        }
    }

    /// Adds a model, and the code files that it includes with these overrides.
    pub(super) fn add_model(&mut self, model: impl AsRef<Path>, overrides: &[Override]) {
        let model = model.as_ref();
        // Reading a pipe here would take its content away from the command.
        if model.is_file() && !is_stream(model) {
            self.add(fencepost_loader::code_files(model, overrides));
        }
        self.add([model]);
    }

    pub(super) fn add(&mut self, files: impl IntoIterator<Item = impl AsRef<Path>>) {
        let files = files.into_iter().map(|file| file.as_ref().to_path_buf());
        // Opening a pipe to compare it with an output would block.
        self.paths.extend(files.filter(|file| file.is_file()));
    }

    /// Checks that the outputs are distinct and writable, and replace nothing that Fencepost reads. It changes no file.
    ///
    /// Each output comes with its purpose: the kind of input that its option is meant to write, and so may replace.
    pub(super) fn check_outputs(
        &self,
        outputs: impl IntoIterator<Item = (impl AsRef<Path>, Option<FileKind>)>,
    ) -> Result<(), CliError> {
        let mut taken: Vec<PathBuf> = Vec::new();
        // The outputs that exist already, and so can be hard links to the same file.
        let mut existing: Vec<PathBuf> = Vec::new();
        for (output, purpose) in outputs {
            let output = output.as_ref();
            let place = resolved(output);
            let overlaps = |other: &PathBuf| other.starts_with(&place) || place.starts_with(other);
            // The name can have an extension that the target of a link does not have.
            let file = if output.exists() { output } else { &place };
            write::check_file(output)?;
            let cause = if taken.iter().any(overlaps) || is_among(file, &existing) {
                Some("that would overwrite another output".to_owned())
            } else {
                self.conflict(file, purpose)
            };
            if let Some(cause) = cause {
                return Err(write::error(
                    output,
                    &(cause + "; choose another name for the output"),
                ));
            }
            existing.extend(place.is_file().then(|| place.clone()));
            taken.push(place);
        }
        Ok(())
    }

    /// The reason why an output must not replace this file, or `None` if it may.
    fn conflict(&self, output: &Path, purpose: Option<FileKind>) -> Option<String> {
        // If a report had one of these extensions, later commands would mistake it for a broken
        // input.
        let is_reserved = has_extension(output, "lock")
            || has_extension(output, "toml") && !matches!(purpose, Some(SCHEDULE | EXPECTATIONS));
        match FileKind::of_existing(output, self.dialect.as_ref()) {
            Some(kind) if Some(kind) != purpose => {
                Some(format!("that would overwrite {}", kind.with_article()))
            }
            _ if is_among(output, &self.paths) => {
                Some("that would overwrite an input of this command".to_owned())
            }
            _ if is_reserved => Some("names that end in .toml or .lock are reserved for input files".to_owned()),
            Some(_) => None,
            None => self.lookalike(output).map(|input| {
                format!(
                    "that would overwrite a file that has the same extension as the input {}, and is not a \
                     Fencepost report",
                    write::shown(input)
                )
            }),
        }
    }

    /// If `output` is an existing file that is not a report, returns an input with the same
    /// extension. The shell expands `--out *.log` to several names, so that `--out` gets a file
    /// that was meant as an input.
    fn lookalike(&self, output: &Path) -> Option<&Path> {
        if !output.is_file() || is_stream(output) {
            return None;
        }
        let is_audit = self.dialect.is_some();
        let input = self.paths.iter().find(|input| {
            let extension = input.extension().and_then(OsStr::to_str);
            extension.is_some_and(|extension| has_extension(output, extension))
                || is_audit && is_sibling_log(input, output)
        })?;
        (!is_report(output)).then_some(input)
    }
}

/// Whether `file` looks like a log of the same kind as `log`, although their last extensions do not
/// match. Logs often have no extension, and a rotated log has a second extension, as in `app.log.1`
/// or `app.log.gz`.
fn is_sibling_log(log: &Path, file: &Path) -> bool {
    let name = log.file_name().unwrap_or_default().to_string_lossy();
    match file.extension().and_then(OsStr::to_str) {
        Some(extension) => name.contains(&format!(".{extension}.")),
        None => log.extension().is_none(),
    }
}

/// Whether `file` is the same file as one of the `others`. The comparison follows links, and
/// ignores letter case on file systems that ignore it.
fn is_among(file: &Path, others: &[PathBuf]) -> bool {
    let is_same = |other: &PathBuf| is_same_file(other, file).unwrap_or(false);
    file.is_file() && others.iter().any(is_same)
}
