//! Keeps the outputs of an earlier run from standing for one that has failed.
//!
//! The outputs are read from the words of the command line, so that this works for every command, and after a usage error too.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use clap::Subcommand;
use fencepost_check::Conclusion;
use fencepost_loader::Override;
use fencepost_report::formats::files::PAGE;

use super::output::emit_stderr;
use super::overwrite::Inputs;
use super::{Action, CliError, CliResult, report_directory, trace_args, write};
use crate::resolve::file_kind::{FileKind, HISTORY};
use crate::resolve::{self, Skipped};

/// An output, as it was before the run.
struct Output {
    path: PathBuf,
    /// The kind of input that its option is meant to write.
    purpose: Option<FileKind>,
    /// Whether its command reads files of no known kind. In `test --out worker.py`, the option has taken one for its value.
    may_be_input: bool,
    modified: Option<SystemTime>,
}

/// A mistyped command is `None`.
fn names_output(command: Option<&str>, option: &str) -> bool {
    matches!(
        (command, option),
        (
            None | Some("check" | "test" | "audit" | "sweep" | "margin" | "run" | "export"),
            "--out"
        ) | (None | Some("check"), "--report" | "--trace-out")
            | (Some("test"), "--history")
            | (Some("sweep"), "--svg" | "--png" | "--csv" | "--json")
    )
}

fn modified(file: &Path) -> Option<SystemTime> {
    let metadata = fs::metadata(file).ok().filter(fs::Metadata::is_file)?;
    metadata.modified().ok()
}

/// Whether a file is a report of `audit` or `test`, in any format.
pub(super) fn is_report(file: &Path) -> bool {
    /// How a report starts in each format, and a text that it always contains.
    const MARKS: [(&str, &str); 5] = [
        ("::error file=", ",title="),
        ("::warning file=", ",title="),
        ("::notice file=", ",title="),
        ("<!doctype html>", " · Fencepost</title>"),
        ("<?xml", "<testsuites name=\"fencepost\""),
    ];
    let text = file.is_file().then(|| fs::read_to_string(file).ok());
    let text = text.flatten().unwrap_or_default();
    // Markdown indents the text report.
    let has_line = |labels: &[&str]| {
        let mut lines = text.lines().map(str::trim_start);
        lines.any(|line| labels.iter().any(|label| line.starts_with(label)))
    };
    let json = || serde_json::from_str::<serde_json::Value>(&text);
    MARKS
        .iter()
        .any(|(start, mark)| text.starts_with(start) && text.contains(mark))
        || has_line(&["PASSED  ", "FAILED  ", "UNKNOWN "]) && has_line(&["Scope   ", "Next    "])
        || json().is_ok_and(|json| json["fencepost"].is_string())
}

impl Output {
    fn new(path: PathBuf, purpose: Option<FileKind>) -> Output {
        let modified = modified(&path);
        Output {
            path,
            purpose,
            may_be_input: false,
            modified,
        }
    }

    /// A name such as /dev/stdout can lead to a file of the shell.
    fn is_stale(&self, inputs: &Inputs) -> bool {
        self.modified.is_some()
            && self.modified == modified(&self.path)
            && !["/dev", "/proc"]
                .iter()
                .any(|root| self.path.starts_with(root))
            && (self.purpose.is_none() || FileKind::of_existing(&self.path, None) == self.purpose)
            && (!self.may_be_input || is_report(&self.path))
            && inputs.conflict(&self.path, self.purpose).is_none()
            && write::check_editable(&self.path).is_ok()
    }
}

#[derive(Default)]
pub(super) struct EarlierOutputs {
    files: Vec<Output>,
    /// That of each `--report`.
    pages: Vec<Output>,
    /// Any of them may name an input.
    other_words: Vec<String>,
}

impl EarlierOutputs {
    pub(super) fn find() -> EarlierOutputs {
        let arguments = std::env::args_os().skip(1);
        let words = Vec::from_iter(arguments.map(|word| word.to_string_lossy().into_owned()));
        let command = words
            .iter()
            .find(|word| Action::has_subcommand(word))
            .cloned();
        let mut found = EarlierOutputs::default();
        let mut words = words
            .into_iter()
            .flat_map(|word| match word.split_once('=') {
                Some((option, value)) if option.starts_with("--") => {
                    vec![option.to_owned(), value.to_owned()]
                }
                _ => vec![word],
            });
        while let Some(word) = words.next() {
            if word == "--" {
                break;
            } else if !names_output(command.as_deref(), &word) {
                found.other_words.push(word);
            } else if let Some(path) = words.next().filter(|value| !value.starts_with('-')) {
                found.add(command.as_deref(), &word, path.into());
            }
        }
        found.other_words.extend(words);
        found
    }

    fn add(&mut self, command: Option<&str>, option: &str, path: PathBuf) {
        match option {
            "--report" => self.pages.push(Output::new(path.join(PAGE), None)),
            "--history" => self.files.push(Output::new(path, Some(HISTORY))),
            "--trace-out" => {
                let traces = trace_args::earlier_counterexamples(&path)
                    .into_iter()
                    .chain([path]);
                self.files
                    .extend(traces.map(|trace| Output::new(trace, None)));
            }
            _ => self.files.push(Output {
                may_be_input: matches!(command, None | Some("audit" | "test")),
                ..Output::new(path, None)
            }),
        }
    }

    /// Runs a command. After an error or a stop, it removes the outputs that the command has not written.
    pub(super) fn guard(self, run: impl FnOnce() -> CliResult) -> CliResult {
        let result = run();
        match &result {
            Err(error) => self.clear(error.message().as_str()),
            Ok(code) if *code == Conclusion::Unknown.exit_code() => {
                self.clear("The run was stopped before its report.");
            }
            Ok(_) => {}
        }
        result
    }

    /// The page of a report's directory then shows the `error`.
    pub(super) fn clear(self, error: &str) {
        if self
            .files
            .iter()
            .chain(&self.pages)
            .all(|output| output.modified.is_none())
        {
            return;
        }
        let (inputs, error) = (
            self.inputs(),
            anstream::adapter::strip_str(error).to_string(),
        );
        let files = self.files.iter().filter(|file| file.is_stale(&inputs));
        let pages = self.pages.iter().filter(|page| page.is_stale(&inputs));
        let removals = files.map(|file| write::remove(&file.path));
        let replacements = pages.filter_map(|page| {
            Some(report_directory::show_error(
                page.path.parent()?,
                &error,
                &inputs,
            ))
        });
        for failure in removals.chain(replacements).filter_map(Result::err) {
            emit_stderr(CliError::message(&failure));
        }
    }

    fn inputs(&self) -> Inputs {
        let words = &self.other_words;
        let directories = words.iter().filter(|word| Path::new(word).is_dir());
        let is_recursive = words
            .iter()
            .any(|word| word == "--recursive" || word == "-r");
        let models = directories.flat_map(|directory| {
            resolve::inputs(directory, is_recursive, &mut Skipped::default())
        });
        let origins = models.map(|model| {
            model
                .and_then(resolve::Input::load)
                .map_or_else(|failure| failure.origin, |file| file.origin)
        });
        let origins = Vec::from_iter(origins.chain(words.iter().cloned()));
        let overrides = Vec::from_iter(words.iter().filter_map(|word| Override::parse(word).ok()));
        Inputs::of_models(
            &Vec::from_iter(origins.iter().map(String::as_str)),
            &overrides,
        )
    }
}
