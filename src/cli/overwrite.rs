//! The check that every output passes before its search: it never replaces a file that Fencepost reads.

use std::path::{Path, PathBuf};

use fencepost_audit::Dialect;
use fencepost_loader::Override;
use fencepost_report::formats::files::place;

use super::{CliError, write};
use crate::resolve::file_kind::{EXPECTATIONS, FileKind, SCHEDULE, has_extension};

/// The files that a command reads. They can have any name and any content.
#[derive(Default)]
pub(super) struct Inputs {
    paths: Vec<PathBuf>,
    /// What `audit` is told about its logs. In `--out *.log`, the first of them is not among the `paths`.
    dialect: Option<Dialect>,
}

impl Inputs {
    /// The models and the code files that they include.
    pub(super) fn of_models(origins: &[&str], overrides: &[Override]) -> Inputs {
        // Reading a pipe again would block.
        let models = origins.iter().map(Path::new).filter(|path| path.is_file());
        let code =
            (models.clone()).flat_map(|model| fencepost_loader::code_files(model, overrides));
        Inputs::default().with(models).with(code)
    }

    pub(super) fn in_dialect(dialect: &Dialect) -> Inputs {
        Inputs {
            paths: Vec::new(),
            dialect: Some(dialect.clone()),
        }
    }

    pub(super) fn with(mut self, files: impl IntoIterator<Item = impl AsRef<Path>>) -> Inputs {
        self.paths
            .extend(files.into_iter().map(|file| file.as_ref().to_path_buf()));
        self
    }

    /// Checks that the reports are distinct and writable, and replace nothing that Fencepost reads.
    pub(super) fn check_reports(
        &self,
        reports: impl IntoIterator<Item = impl AsRef<Path>>,
    ) -> Result<(), CliError> {
        self.check_outputs(reports.into_iter().map(|report| (report, None)))
    }

    /// The same for outputs with a purpose: the kind of input that their option is meant to write, and so may replace.
    pub(super) fn check_outputs(
        &self,
        outputs: impl IntoIterator<Item = (impl AsRef<Path>, Option<FileKind>)>,
    ) -> Result<(), CliError> {
        let mut taken = Vec::new();
        for (output, purpose) in outputs {
            let output = output.as_ref();
            // First, because it creates the directories through which the path may lead.
            write::check_file(output)?;
            let cause = if taken.contains(&place(output)) {
                Some("that would overwrite another output".to_owned())
            } else {
                self.conflict(output, purpose)
            };
            if let Some(cause) = cause {
                return Err(write::error(output, &(cause + "; give it another name")));
            }
            taken.push(place(output));
        }
        Ok(())
    }

    /// Why an output must not take the place of this file.
    pub(super) fn conflict(&self, output: &Path, purpose: Option<FileKind>) -> Option<String> {
        // Opening a pipe would block. The comparison also sees through hard links and letter case.
        let is_output = |input: &PathBuf| {
            input.is_file() && same_file::is_same_file(input, output).unwrap_or(false)
        };
        // Under these names, a report would be taken for a broken input from then on.
        let is_reserved = has_extension(output, "lock")
            || has_extension(output, "toml") && !matches!(purpose, Some(SCHEDULE | EXPECTATIONS));
        match FileKind::of_existing(output, self.dialect.as_ref()) {
            Some(kind) if Some(kind) != purpose => {
                Some(format!("that would overwrite {}", kind.with_article()))
            }
            _ if output.is_file() && self.paths.iter().any(is_output) => {
                Some("that would overwrite an input of this command".to_owned())
            }
            _ if is_reserved => Some("names in .toml and .lock are kept for inputs".to_owned()),
            _ => None,
        }
    }
}
