//! [`OutputFiles`]: decides when the output files of a command change.
//!
//! A command with a report lists its outputs, and then runs inside [`OutputFiles::during`] in three steps:
//!
//! 1. It validates all of its arguments. An error in this step is a usage error, and changes no file.
//! 2. It calls [`OutputFiles::start`], which checks the outputs and replaces them with a "did not finish" report.
//! 3. It does its work, and calls [`OutputFiles::write`], which fails unless the second step has happened.
//!
//! Some arguments can only be validated after an input has been parsed. An error in the text of that input is not a usage
//! error, so the command marks it with [`Failure::in_input_if`], and the outputs then show the error.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::{Path, PathBuf};

use fencepost_output::sanitise::Sanitised;
use fencepost_report::formats::files::{File, PAGE, REPORT};

use super::failure::{Failure, Outcome};
use super::format::Format;
use super::output::{emit, emit_stderr, panic_message};
use super::overwrite::Inputs;
use super::unfinished::{Schema, Unfinished};
use super::{CliError, CliResult, report_directory, write};
use crate::atomic_file::is_stream;
use crate::resolve::file_kind::{FileKind, TEST_HISTORY};
use crate::resolve::report_file::{is_report, with_checksum};

/// What an output file contains. This decides what the file contains while the command has no result.
#[derive(Clone, Copy)]
pub(super) enum Content {
    /// A report, which says that the run did not finish.
    Report(Format, Schema),
    /// A picture, a table, a counterexample or an export. An existing file is emptied.
    Data,
    /// The history of a test. An existing file is emptied.
    History,
    /// A schedule or expectations. The file stays as it is, because it is the input of later commands and states no verdict.
    Saved(FileKind),
    /// A counterexample in the directory of `--report`. The directory's list of hashes decides whether it is removed.
    Listed,
}

impl Content {
    /// The kind of input that the output is allowed to replace.
    pub(super) fn purpose(self) -> Option<FileKind> {
        match self {
            Content::History => Some(TEST_HISTORY),
            Content::Saved(kind) => Some(kind),
            Content::Report(..) | Content::Data | Content::Listed => None,
        }
    }
}

struct OutputFile {
    path: PathBuf,
    content: Content,
    has_result: bool,
    /// See [`OutputFiles::spare_other_files`].
    is_spared: bool,
}

#[derive(Default)]
pub(super) struct OutputFiles {
    /// The files that the command reads, and that no output may replace.
    pub(super) inputs: Inputs,
    files: Vec<OutputFile>,
    /// The reports that go to standard output.
    printed: Vec<(Format, Schema)>,
    /// The directory of `--report`, until it has the result.
    directory: Option<PathBuf>,
    has_started: bool,
}

impl OutputFiles {
    pub(super) fn beside(inputs: Inputs) -> OutputFiles {
        OutputFiles {
            inputs,
            ..OutputFiles::default()
        }
    }

    pub(super) fn add(&mut self, path: impl Into<PathBuf>, content: Content) {
        self.files.push(OutputFile {
            path: path.into(),
            content,
            has_result: false,
            is_spared: false,
        });
    }

    /// Checks and adds an output whose name was not known at the start. It does nothing if the output is listed already.
    pub(super) fn add_late(&mut self, path: &Path, content: Content) -> Result<(), CliError> {
        if self.files.iter().any(|file| file.path == path) {
            return Ok(());
        }
        self.inputs.check_outputs([(path, content.purpose())])?;
        self.add(path, content);
        Ok(())
    }

    /// Adds a report that goes to a file, or to standard output if `file` is `None`.
    pub(super) fn add_report(&mut self, file: Option<&Path>, format: Format, schema: Schema) {
        match file {
            Some(file) => self.add(file, Content::Report(format, schema)),
            None => self.printed.push((format, schema)),
        }
    }

    pub(super) fn add_directory(&mut self, directory: &Path) {
        self.directory = Some(directory.to_path_buf());
        for name in [PAGE, REPORT] {
            self.add(directory.join(name), Content::Listed);
        }
    }

    /// Lets only a result replace an existing file that is not a report. This is for errors that can be either
    /// a usage error or an error in an input.
    pub(super) fn spare_other_files(&mut self) {
        for OutputFile {
            path, is_spared, ..
        } in &mut self.files
        {
            *is_spared = path.is_file() && !is_stream(path) && !is_report(path);
        }
    }

    /// Runs a command. If it fails after its arguments were accepted, the outputs that have no result show the error.
    pub(super) fn during(mut self, command: impl FnOnce(&mut OutputFiles) -> Outcome) -> CliResult {
        // The other arguments can take long to validate. The check is repeated when all inputs and outputs are known.
        self.check_files()?;
        let outcome = catch_unwind(AssertUnwindSafe(|| command(&mut self)));
        let crash = |_| Err(CliError::Internal(panic_message()).into());
        outcome
            .unwrap_or_else(crash)
            .map_err(|failure| match self.show(&failure) {
                Err(error) if error.message() != failure.error.message() => {
                    emit_stderr(failure.error.message());
                    error
                }
                _ => failure.error,
            })
    }

    /// Checks the outputs, and then replaces them. Call it when all arguments are valid, before the work starts.
    pub(super) fn start(&mut self) -> Result<(), CliError> {
        self.check()?;
        self.has_started = true;
        self.replace(&Unfinished::at_start())
    }

    pub(super) fn has_started(&self) -> bool {
        self.has_started
    }

    /// Writes results to files.
    pub(super) fn write(&mut self, results: Vec<(PathBuf, Vec<u8>)>) -> Result<(), CliError> {
        self.require_start()?;
        let mut contents = Vec::new();
        for (path, bytes) in results {
            let content = match self.files.iter().find(|file| file.path == path) {
                Some(file) => file.content,
                None => return Err(unlisted(&path)),
            };
            let bytes = as_stored(&path, content, bytes);
            contents.push((path, bytes));
        }
        write::replace(&contents)?;
        for file in &mut self.files {
            file.has_result |= contents.iter().any(|(path, _)| *path == file.path);
        }
        Ok(())
    }

    /// Writes the result to the directory of `--report`, if there is such a directory.
    pub(super) fn write_directory(
        &mut self,
        files: impl Iterator<Item = serde_json::Result<File>>,
    ) -> Result<(), CliError> {
        self.require_start()?;
        if let Some(directory) = &self.directory {
            report_directory::replace(directory, files)?;
        }
        self.directory = None;
        Ok(())
    }

    fn require_start(&self) -> Result<(), CliError> {
        if self.has_started {
            Ok(())
        } else {
            Err(CliError::internal(
                "the command has a result, but it has not checked its outputs",
            ))
        }
    }

    /// Changes no file.
    fn check(&self) -> Result<(), CliError> {
        if let Some(directory) = &self.directory {
            let others = self.files.iter();
            let others = others.filter(|file| !matches!(file.content, Content::Listed));
            report_directory::check(directory, &Vec::from_iter(others.map(|file| &*file.path)))?;
        }
        self.check_files()
    }

    fn check_files(&self) -> Result<(), CliError> {
        let files = self.files.iter();
        self.inputs
            .check_outputs(files.map(|file| (&file.path, file.content.purpose())))
    }

    fn show(&mut self, failure: &Failure) -> Result<(), CliError> {
        let report = Unfinished::after(failure);
        if failure.details.is_some() {
            for &(format, schema) in &self.printed {
                // For the other formats, the message on standard error is enough.
                if matches!(format, Format::Markdown | Format::Junit | Format::Github) {
                    emit(report.render(format, schema, "")?)?;
                }
            }
        }
        if !self.has_started {
            let is_crash = matches!(failure.error, CliError::Internal(_));
            if !failure.is_in_input && !is_crash {
                return Ok(());
            }
            self.check()?;
            if failure.may_be_wrong_file {
                self.spare_other_files();
            }
        }
        self.replace(&report)?;
        // The reader of a pipe gets only one report, so the pipe has received nothing at the start.
        let streams = self.without_result().filter(|file| is_stream(&file.path));
        let reports = streams.filter(|file| matches!(file.content, Content::Report(..)));
        write_unfinished(reports, &report)
    }

    fn replace(&self, report: &Unfinished<'_>) -> Result<(), CliError> {
        let files = self.without_result().filter(|file| !is_stream(&file.path));
        write_unfinished(files, report)?;
        let Some(directory) = &self.directory else {
            return Ok(());
        };
        let file = |name: &str, format| {
            let content = report.render(format, Schema::Check, name)?;
            Ok(File {
                name: name.to_owned(),
                content: content.as_str().to_owned(),
            })
        };
        let files: Result<Vec<_>, CliError> =
            [file(REPORT, Format::Json), file(PAGE, Format::Html)]
                .into_iter()
                .collect();
        report_directory::replace(directory, files?.into_iter().map(Ok))
    }

    fn without_result(&self) -> impl Iterator<Item = &OutputFile> {
        self.files
            .iter()
            .filter(|file| !file.has_result && !file.is_spared)
    }
}

/// A file that is ready for [`OutputFiles::write`].
pub(super) fn text_file(path: &Path, text: &Sanitised) -> (PathBuf, Vec<u8>) {
    (path.to_path_buf(), text.as_str().into())
}

fn write_unfinished<'a>(
    files: impl Iterator<Item = &'a OutputFile>,
    report: &Unfinished<'_>,
) -> Result<(), CliError> {
    let mut contents = Vec::new();
    for OutputFile { path, content, .. } in files {
        let bytes = match *content {
            Content::Report(format, schema) => {
                let text = report.render(format, schema, &path.to_string_lossy())?;
                as_stored(path, *content, text.as_str().into())
            }
            Content::Data | Content::History if path.is_file() => Vec::new(),
            Content::Data | Content::History | Content::Saved(_) | Content::Listed => continue,
        };
        contents.push((path.clone(), bytes));
    }
    write::replace(&contents)
}

/// Adds a checksum to a text report in a regular file, so that a later run can recognise the report.
fn as_stored(path: &Path, content: Content, bytes: Vec<u8>) -> Vec<u8> {
    match content {
        Content::Report(Format::Human | Format::Markdown, _) if !is_stream(path) => {
            with_checksum(&String::from_utf8_lossy(&bytes)).into_bytes()
        }
        _ => bytes,
    }
}

fn unlisted(path: &Path) -> CliError {
    CliError::internal(format!(
        "{} was not listed as an output before the work started",
        write::shown(path)
    ))
}
