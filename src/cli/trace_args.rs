//! `--trace-format`, `--trace-out` and `--report`: validates destinations and writes counterexamples.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::Args;
use clap::builder::PossibleValuesParser;
use fencepost_check::{CheckPlan, CheckResult, Conclusion};
use fencepost_report::formats::{files, schedules};
use fencepost_report::output::sanitise::Sanitised;
use fencepost_report::{Invocation, TraceFormat};
use fencepost_semantics::property::Property;

use super::output::{emit, emit_stderr};
use super::overwrite::Inputs;
use super::{CliError, write};
use crate::atomic_file::directory_of;
use crate::resolve::file_kind::SCHEDULE;

#[derive(Args)]
#[command(next_help_heading = "Counterexample output")]
pub(super) struct TraceArgs {
    /// Counterexample format
    ///
    /// Without --trace-out, it replaces the report on standard output.
    #[arg(long, value_name = "FORMAT", value_parser = formats())]
    trace_format: Option<String>,

    /// Write counterexamples to this file; `-` prints them instead of the report
    ///
    /// The extension (.txt, .svg, .html, .mmd, .itf.json, .json, .toml) selects the format unless
    /// --trace-format is given. HTML holds all counterexamples, and is written even if there is none.
    ///
    /// Other formats get one file for each counterexample: cex.svg becomes cex-lost-update.svg.
    /// With several configurations, the name also has the model and variant. To write exactly FILE, check
    /// one --property in one configuration.
    #[arg(long, value_name = "FILE")]
    trace_out: Option<String>,

    /// Write an HTML page, report.json and every counterexample in every format but `schedule` to this directory
    ///
    /// The directory is created if needed. It must be empty or hold an earlier report; files with the
    /// same names are replaced.
    #[arg(long, value_name = "DIR")]
    report: Option<PathBuf>,

    /// The reader that ITF traces are written for; they differ in the value of `None`
    #[arg(long, value_name = "READER", value_enum, default_value_t = ItfDialect::Quint)]
    itf_dialect: ItfDialect,
}

#[derive(Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
enum ItfDialect {
    Quint,
    Apalache,
}

impl ItfDialect {
    fn apply(self, mut file: files::File) -> files::File {
        if self == ItfDialect::Apalache && file.name.ends_with(TraceFormat::Itf.extension()) {
            file.content = fencepost_trace::itf::for_apalache(&file.content);
        }
        file
    }
}

fn formats() -> PossibleValuesParser {
    PossibleValuesParser::new(Format::all().map(Format::name))
}

#[derive(Clone, Copy, PartialEq)]
enum Format {
    Trace(TraceFormat),
    Schedule,
}

impl Format {
    const HTML: Format = Format::Trace(TraceFormat::Html);

    fn all() -> impl Iterator<Item = Format> {
        let traces = TraceFormat::ALL.into_iter().map(Format::Trace);
        traces.chain([Format::Schedule])
    }

    /// `.itf.json` comes before `.json`, so the longer match wins.
    fn of_file(file: &str) -> Option<Format> {
        Format::all().find(|format| file.to_ascii_lowercase().ends_with(format.extension()))
    }

    fn name(self) -> &'static str {
        match self {
            Format::Trace(format) => format.name(),
            Format::Schedule => "schedule",
        }
    }

    fn extension(self) -> &'static str {
        match self {
            Format::Trace(format) => format.extension(),
            Format::Schedule => schedules::EXTENSION,
        }
    }
}

/// Output destinations, validated before the search starts.
pub(super) struct Destinations {
    /// The format, and the file or `None` for standard output.
    trace: Option<(Format, Option<PathBuf>)>,
    report: Option<PathBuf>,
    itf_dialect: ItfDialect,
}

impl TraceArgs {
    pub(super) fn destinations(&self) -> Result<Destinations, CliError> {
        let trace = match (self.trace_out.as_deref(), self.format()) {
            (None, None) => None,
            (None, Some(format)) => Some((format, None)),
            (Some(file), Some(format)) => {
                Some((format, write::file_named(file).map(Path::to_path_buf)))
            }
            (Some(file), None) => return Err(unknown_format(file)),
        };
        let report = self.report.clone();
        Ok(Destinations {
            trace,
            report,
            itf_dialect: self.itf_dialect,
        })
    }

    fn format(&self) -> Option<Format> {
        let named = Format::all().find(|it| Some(it.name()) == self.trace_format.as_deref());
        named.or_else(|| Format::of_file(self.trace_out.as_deref()?))
    }
}

impl Destinations {
    /// Checks the files before a long search. Those of counterexamples have no names yet, so it checks each existing
    /// file whose name one could get.
    pub(super) fn check_files<'a>(
        &self,
        plans: &[Arc<CheckPlan>],
        inputs: &Inputs,
        reports: impl Iterator<Item = &'a Path>,
    ) -> Result<(), CliError> {
        let planned = plans.iter().flat_map(|plan| &plan.properties);
        let properties = planned.map(ToString::to_string);
        let properties = Vec::from_iter(
            properties.chain(Property::ALL.map(|property| property.name().to_owned())),
        );
        let mut other_outputs = Vec::from_iter(reports.map(Path::to_path_buf));
        if let Some((format, Some(file))) = &self.trace {
            let purpose = (*format == Format::Schedule).then_some(SCHEDULE);
            let (start, end) = around_stem(*format, file);
            let others = counterexamples_in(directory_of(file), &start, &end, &properties);
            inputs.check_outputs([(file, purpose)])?;
            inputs.check_outputs(others.iter().map(|other| (other, purpose)))?;
            other_outputs.extend(others.into_iter().chain([file.clone()]));
        }
        if let Some(directory) = &self.report {
            write::check_directory(directory, &other_outputs)?;
        }
        if let Some(directory) = self.report.as_ref().filter(|directory| directory.exists()) {
            inputs.check_reports([files::PAGE, files::REPORT].map(|name| directory.join(name)))?;
            for format in TraceFormat::ALL {
                inputs.check_reports(counterexamples_in(
                    directory,
                    "",
                    format.extension(),
                    &properties,
                ))?;
            }
        }
        Ok(())
    }

    pub(super) fn is_empty(&self) -> bool {
        self.trace.is_none() && self.report.is_none()
    }

    /// Whether an HTML page is among them.
    pub(super) fn has_page(&self) -> bool {
        self.report.is_some() || matches!(self.trace, Some((Format::HTML, _)))
    }

    pub(super) fn take_standard_output(&self) -> bool {
        matches!(self.trace, Some((_, None)))
    }

    /// `is_one` means that the options allow at most one counterexample.
    pub(super) fn write(
        &self,
        checks: &[CheckResult],
        is_one: bool,
        conclusion: Conclusion,
        invocation: &Invocation,
    ) -> Result<(), CliError> {
        if let Some((format, target)) = &self.trace {
            let directory = target.as_deref().map_or(Path::new("."), directory_of);
            let drawn = match *format {
                Format::Trace(format) => {
                    files::in_form(format, checks, invocation).map_err(CliError::internal)?
                }
                Format::Schedule => {
                    schedules::files(checks, directory).map_err(CliError::internal)?
                }
            };
            let drawn = Vec::from_iter(drawn.into_iter().map(|file| self.itf_dialect.apply(file)));
            match target {
                None => print(*format, &drawn)?,
                Some(file) => write_files(*format, file, is_one, drawn)?,
            }
        }
        if let Some(directory) = &self.report {
            let files = files::everything(checks, conclusion, invocation);
            super::report_directory::replace(
                directory,
                files.map(|file| Ok(self.itf_dialect.apply(file?))),
            )?;
        }
        Ok(())
    }
}

fn print(format: Format, drawn: &[files::File]) -> Result<(), CliError> {
    match drawn {
        [] => {
            emit_stderr("note: there is no counterexample, so there is nothing to write");
            Ok(())
        }
        [one] => match format {
            Format::Trace(TraceFormat::Json | TraceFormat::Itf) => {
                emit(Sanitised::json(&one.content))
            }
            _ => emit(&one.content),
        },
        several => Err(CliError::invalid(format!(
            "`--trace-format {}` writes one counterexample to standard output, and there are \
             {}: {}\n  choose a --variant and a --property, or write to files with --trace-out FILE",
            format.name(),
            several.len(),
            stems(format, several).join(", ")
        ))),
    }
}

fn write_files(
    format: Format,
    file: &Path,
    is_one: bool,
    drawn: Vec<files::File>,
) -> Result<(), CliError> {
    if drawn.is_empty() {
        emit_stderr(&format!(
            "note: there is no counterexample, so {} was not written",
            write::shown(file)
        ));
    }
    let exact_name = format == Format::HTML || is_one;
    let stems = stems(format, &drawn);
    let (start, end) = around_stem(format, file);
    let names = stems.iter().map(|stem| {
        if exact_name {
            file.to_path_buf()
        } else {
            file.with_file_name(format!("{start}{stem}{end}"))
        }
    });
    let contents = drawn.into_iter().map(|file| file.content);
    write::replace(&names.zip(contents).collect::<Vec<_>>())
}

fn stems(format: Format, files: &[files::File]) -> Vec<String> {
    let stem = |file: &files::File| file.name.trim_end_matches(format.extension()).to_string();
    files.iter().map(stem).collect()
}

/// The parts of a counterexample's name before and after its stem: `cex-` and `.svg` for `cex.svg`.
fn around_stem(format: Format, file: &Path) -> (String, String) {
    let name = file.file_name().unwrap_or_default().to_string_lossy();
    let end = if name.to_ascii_lowercase().ends_with(format.extension()) {
        name.len() - format.extension().len()
    } else {
        name.rfind('.').filter(|dot| *dot > 0).unwrap_or(name.len())
    };
    (format!("{}-", &name[..end]), name[end..].to_owned())
}

/// The files that `--trace-out` may have written for built-in properties, beside the one that it names.
pub(super) fn earlier_counterexamples(file: &Path) -> Vec<PathBuf> {
    let format = Format::of_file(&file.to_string_lossy()).unwrap_or(Format::HTML);
    let (start, end) = around_stem(format, file);
    let properties = Property::ALL.map(|property| property.name().to_owned());
    counterexamples_in(directory_of(file), &start, &end, &properties)
}

/// The files with one of the properties between this start and end of their names. Some file systems ignore case.
fn counterexamples_in(
    directory: &Path,
    start: &str,
    end: &str,
    properties: &[String],
) -> Vec<PathBuf> {
    let fits = |entry: &fs::DirEntry| {
        let name = entry.file_name().to_string_lossy().to_lowercase();
        let rest = name.strip_prefix(&start.to_lowercase());
        let stem = rest.and_then(|rest| rest.strip_suffix(&end.to_lowercase()));
        stem.is_some_and(|stem| {
            properties
                .iter()
                .any(|name| stem.contains(&name.to_lowercase()))
        })
    };
    let entries = fs::read_dir(directory).into_iter().flatten().flatten();
    entries.filter(fits).map(|entry| entry.path()).collect()
}

fn unknown_format(file: &str) -> CliError {
    let known = Format::all().map(|format| format!("{} for {}", format.extension(), format.name()));
    CliError::invalid(format!(
        "cannot infer the counterexample format from {file:?}\n  \
         use --trace-format, or one of these extensions: {}",
        known.collect::<Vec<_>>().join(", ")
    ))
}
