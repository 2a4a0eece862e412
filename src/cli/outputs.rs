//! `--format` and `--out`: pairs each report format with its destination and writes the reports.

use std::path::{Path, PathBuf};

use clap::error::ErrorKind;
use clap::{Arg, ArgAction, ArgMatches, Args, Command, FromArgMatches, value_parser};
use fencepost_check::WantedFixes;
use fencepost_output::sanitise::Sanitised;
use fencepost_pipeline::Reports;
use fencepost_report::formats::text;

use super::format::{Format, base, name};
use super::invocation::invocation;
use super::output::{emit, emit_report, for_stdout, painted, wants_color};
use super::output_files::{OutputFiles, text_file};
use super::unfinished::Schema;
use super::{CliError, write};

#[derive(Clone, Debug, PartialEq, Eq)]
struct Output {
    format: Format,
    /// `None` for standard output.
    file: Option<PathBuf>,
}

/// The requested reports, in order. Defaults to the text report on standard output.
#[derive(Clone, Debug)]
pub(super) struct Outputs(Vec<Output>);

const DEFAULT: Output = Output {
    format: Format::Human,
    file: None,
};

const FORMAT: &str = "format";
const OUT: &str = "out";

/// Not derived, because each `--out` belongs to the preceding `--format`.
impl Args for Outputs {
    fn augment_args(command: Command) -> Command {
        command.arg(format()).arg(out())
    }

    fn augment_args_for_update(command: Command) -> Command {
        Outputs::augment_args(command)
    }
}

fn format() -> Arg {
    Arg::new(FORMAT)
        .long(FORMAT)
        .value_name("FORMAT")
        .action(ArgAction::Append)
        .value_parser(value_parser!(Format))
        .help("The format of the report (repeatable) [default: human]")
        .long_help(
            "The format of the report [default: human]\n\nRepeat this option to get several formats. \
             Each report goes to the file of the --out that follows its --format, or else to standard output. \
             Only `human` and `github` can share standard output.",
        )
}

fn out() -> Arg {
    Arg::new(OUT)
        .long(OUT)
        .value_name("FILE")
        .action(ArgAction::Append)
        .value_parser(value_parser!(PathBuf))
        .help("Write the preceding --format to this file instead of standard output")
        .long_help(
            "Write the preceding --format to this file instead of standard output\n\nThe file's directory is \
             created if it does not exist. As soon as the arguments are known to be valid, the file is replaced with a \
             report that says that the run did not finish, so that an interrupted run does not leave an old result behind. \
             The final report then replaces the file atomically. If the arguments are invalid, no file is changed.",
        )
}

impl FromArgMatches for Outputs {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Outputs, clap::Error> {
        let mut outputs: Vec<(usize, Output)> = indexed_values::<Format>(matches, FORMAT)
            .map(|(place, format)| (place, Output { format, file: None }))
            .collect();
        for (place, file) in indexed_values::<PathBuf>(matches, OUT) {
            let before = outputs.iter_mut().rfind(|(other, _)| *other < place);
            let (_, output) = before.ok_or_else(|| no_format(&file))?;
            match output.file.replace(file) {
                None => {}
                Some(first) => return Err(two_files(output, &first)),
            }
        }
        let outputs = outputs.into_iter().map(|(_, output)| output).collect();
        Outputs::validated(outputs)
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), clap::Error> {
        *self = Outputs::from_arg_matches(matches)?;
        Ok(())
    }
}

/// Each value of an option, with its position on the command line.
fn indexed_values<T: Clone + Send + Sync + 'static>(
    matches: &ArgMatches,
    option: &str,
) -> impl Iterator<Item = (usize, T)> {
    let places = matches.indices_of(option).into_iter().flatten();
    let values = matches.get_many::<T>(option).into_iter().flatten().cloned();
    places.zip(values)
}

impl Outputs {
    /// Adds the default report if no format is given, and rejects formats that cannot share
    /// standard output.
    fn validated(mut outputs: Vec<Output>) -> Result<Outputs, clap::Error> {
        if outputs.is_empty() {
            outputs.push(DEFAULT);
        }
        let together = |output: &Output| matches!(output.format, Format::Human | Format::Github);
        let on_stdout: Vec<_> = outputs.iter().filter(|one| one.file.is_none()).collect();
        if on_stdout.len() > 1
            && let Some(alone) = on_stdout.iter().find(|output| !together(output))
        {
            return Err(stdout_conflict(alone.format));
        }
        for (index, output) in on_stdout.iter().enumerate() {
            if on_stdout[..index].contains(output) {
                return Err(conflict(format!(
                    "`--format {}` was given twice; give one of them a file with --out",
                    name(output.format)
                )));
            }
        }
        Ok(Outputs(outputs))
    }

    /// Drops the text report from standard output, to make way for a counterexample.
    pub(super) fn without_stdout(&self) -> Result<Outputs, CliError> {
        let others = self.0.iter().filter(|output| output.file.is_some());
        let on_stdout = self.0.iter().filter(|output| output.file.is_none());
        match on_stdout
            .map(|output| output.format)
            .find(|format| *format != Format::Human)
        {
            None => Ok(Outputs(others.cloned().collect())),
            Some(format) => Err(CliError::invalid(format!(
                "`--format {0}` and a counterexample both use standard output\n  give one of \
                 them a file: --format {0} --out FILE, or --trace-out FILE",
                name(format)
            ))),
        }
    }

    pub(super) fn is_plain_text(&self) -> bool {
        let Outputs(all) = self;
        all.iter().all(|output| output.format == Format::Human)
    }

    /// Whether the text report goes to standard output. `check` then prints its parts as soon as
    /// they are known.
    pub(super) fn streams_text(&self) -> bool {
        self.0.contains(&DEFAULT)
    }

    /// Says for which checks these reports print a suggested fix. `with_page` means that another
    /// option also writes an HTML page.
    pub(super) fn wanted_fixes(&self, with_page: bool) -> WantedFixes {
        let has = |format| self.0.iter().any(|it| it.format == format);
        match self.0[..] {
            _ if with_page || has(Format::Html) => WantedFixes::All,
            _ if has(Format::Human) || has(Format::Markdown) => WantedFixes::OfOneModel,
            [] => WantedFixes::None,
            _ => WantedFixes::OfConfiguration,
        }
    }

    /// Lists these reports among the outputs of the command.
    pub(super) fn add_to(&self, files: &mut OutputFiles, schema: Schema) {
        for output in &self.0 {
            files.add_report(output.file.as_deref(), output.format, schema);
        }
    }

    /// Writes the reports of a check. The text report on standard output has been streamed already and only
    /// needs its summary.
    pub(super) fn write(
        &self,
        files: &mut OutputFiles,
        reports: &Reports,
        verbose: bool,
    ) -> Result<(), CliError> {
        let invocation = &invocation();
        self.write_each(files, |format, to_file| {
            Ok(match format {
                Format::Human if to_file => reports.text(invocation, verbose),
                Format::Human => {
                    painted(|options| text::summary(reports.results(), options, verbose))
                }
                Format::Json => reports.json(invocation).map_err(CliError::internal)?,
                Format::Junit => reports.junit(invocation).map_err(CliError::internal)?,
                Format::Html => reports.html(invocation).map_err(CliError::internal)?,
                Format::Markdown => reports.markdown(invocation),
                Format::Github => reports.github(invocation, &base()),
            })
        })
    }

    /// Writes what `report` returns for each format. The second argument of `report` says whether
    /// the text goes to a file. Files are written first, so that they exist even if standard output
    /// is closed.
    pub(super) fn write_each(
        &self,
        files: &mut OutputFiles,
        report: impl Fn(Format, bool) -> Result<Sanitised, CliError>,
    ) -> Result<(), CliError> {
        let mut results = Vec::new();
        for output in &self.0 {
            if let Some(file) = &output.file {
                results.push(text_file(file, &report(output.format, true)?));
            }
        }
        files.write(results)?;
        let mut on_stdout = self.0.iter().filter(|output| output.file.is_none());
        on_stdout.try_for_each(|output| match output.format {
            Format::Human => {
                let text = for_stdout(|| report(Format::Human, false))?;
                emit_report(|| text)
            }
            format => emit(report(format, false)?),
        })
    }
}

/// `--format` and `--out` of a command that writes one report, as text or as JSON.
#[derive(Args)]
pub(super) struct SingleOutput {
    /// The format of the report
    #[arg(long, value_name = "FORMAT", value_parser = ["human", "json"], default_value = "human")]
    format: String,
    /// Write the report to this file instead of standard output
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
}

impl SingleOutput {
    pub(super) fn outputs(&self) -> Outputs {
        let format = if self.format == "json" {
            Format::Json
        } else {
            Format::Human
        };
        Outputs(vec![Output {
            format,
            file: self.out.clone(),
        }])
    }

    /// Whether the options ask for anything other than the text report on standard output.
    pub(super) fn is_given(&self) -> bool {
        !self.outputs().streams_text()
    }

    pub(super) fn has_file(&self) -> bool {
        self.out.is_some()
    }

    /// Writes the report. The argument of `text` says whether to use colour.
    pub(super) fn write<E: std::fmt::Display>(
        &self,
        files: &mut OutputFiles,
        text: impl Fn(bool) -> String,
        json: impl Fn() -> Result<String, E>,
    ) -> Result<(), CliError> {
        self.outputs().write_each(files, |format, to_file| {
            Ok(match format {
                Format::Json => Sanitised::json(&json().map_err(CliError::internal)?),
                _ => Sanitised::painted(!to_file && wants_color(), &text),
            })
        })
    }
}

fn conflict(message: impl std::fmt::Display) -> clap::Error {
    clap::Error::raw(ErrorKind::ArgumentConflict, message)
}

fn no_format(file: &Path) -> clap::Error {
    conflict(format!(
        "`--out {}` has no --format before it\n  put the format first, as in --format junit --out \
         {0}",
        write::shown(file)
    ))
}

fn two_files(output: &Output, first: &Path) -> clap::Error {
    let second = output.file.as_deref().unwrap_or(first);
    conflict(format!(
        "`--format {}` has two files, {} and {}\n  repeat --format before the second --out",
        name(output.format),
        write::shown(first),
        write::shown(second)
    ))
}

fn stdout_conflict(format: Format) -> clap::Error {
    let format = name(format);
    conflict(format!(
        "`--format {format}` cannot share standard output with another format\n  give it a file: \
         --format {format} --out FILE"
    ))
}
