//! `--trace-format`, `--trace-out` and `--report`: validates destinations and writes
//! counterexamples.
//!
//! A *trace* is a counterexample in a format for people or for other tools. A counterexample can
//! also be saved as a *schedule*, which `fencepost run` replays. A *stem* is the part of a file
//! name that identifies one counterexample, such as `lost-update`.

use std::path::{Path, PathBuf};

use clap::Args;
use clap::builder::PossibleValuesParser;
use fencepost_check::Plans;
use fencepost_output::sanitise::Sanitised;
use fencepost_report::formats::{files, schedules};
use fencepost_report::{Invocation, Results, TraceFormat};

use super::output::{emit, emit_stderr};
use super::output_files::{Content, OutputFiles};
use super::unfinished::Schema;
use super::{CliError, format, write};
use crate::atomic_file::directory_of;
use crate::resolve::file_kind::SCHEDULE;

#[derive(Args)]
#[command(next_help_heading = "Counterexample output")]
pub(super) struct TraceArgs {
    /// The format in which counterexamples are written
    ///
    /// Without --trace-out, the counterexamples are printed to standard output instead of the report.
    #[arg(long, value_name = "FORMAT", value_parser = formats())]
    trace_format: Option<String>,

    /// Write the counterexamples to this file, or use `-` to print them instead of the report
    ///
    /// The file's extension (.txt, .svg, .html, .mmd, .itf.json, .json or .toml) selects the format, unless you pass
    /// --trace-format. An HTML file contains all counterexamples, and is written even if there are none.
    ///
    /// In the other formats, each counterexample gets a file of its own, so cex.svg becomes cex-lost-update.svg. If several
    /// configurations are checked, the name also includes the model and the variant. To write to exactly FILE, check one
    /// --property in one configuration.
    ///
    /// If a file with one of these names already exists, it is emptied before the search starts. A saved schedule is not
    /// emptied.
    #[arg(long, value_name = "FILE")]
    trace_out: Option<String>,

    /// Write an HTML report, report.json and all counterexamples to this directory
    ///
    /// Each counterexample is written in every format except `schedule`. The directory is created if it does not exist. An
    /// existing directory must be empty or contain an earlier report, and files with the same names are replaced.
    #[arg(long, value_name = "DIR")]
    report: Option<PathBuf>,

    /// The tool that will read the traces in ITF (Informal Trace Format); the tools represent `None` differently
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

    /// The format that a file's extension selects. `.itf.json` is tried before `.json`, so the
    /// longer match wins.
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

    fn content(self) -> Content {
        match self {
            Format::HTML => Content::Report(format::Format::Html, Schema::Check),
            Format::Trace(_) => Content::Data,
            Format::Schedule => Content::Saved(SCHEDULE),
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
    /// Lists the outputs whose names do not depend on the models.
    pub(super) fn add_to(&self, files: &mut OutputFiles) {
        if let Some((Format::HTML, Some(file))) = &self.trace {
            files.add(file, Format::HTML.content());
        }
        if let Some(directory) = &self.report {
            files.add_directory(directory);
        }
    }

    /// Lists a file for each counterexample that the plans can produce. `is_one` means that the
    /// options allow at most one counterexample.
    pub(super) fn add_counterexamples(
        &self,
        files: &mut OutputFiles,
        plans: &Plans,
        is_one: bool,
    ) -> Result<(), CliError> {
        let stems = files::planned_stems(plans);
        match &self.trace {
            None | Some((_, None) | (Format::HTML, _)) => {}
            Some((format, Some(file))) if is_one => files.add(file, format.content()),
            Some((format, Some(file))) => {
                // The file itself is not written, only files with a stem added. But if its name is
                // the name of an input, the user has made a mistake.
                files
                    .inputs
                    .check_outputs([(file, format.content().purpose())])?;
                for stem in &stems {
                    files.add(with_stem(*format, file, stem), format.content());
                }
            }
        }
        if let Some(directory) = &self.report {
            let formats = TraceFormat::ALL.into_iter();
            for format in formats.filter(|format| *format != TraceFormat::Html) {
                for stem in &stems {
                    let name = format!("{stem}{}", format.extension());
                    files.add(directory.join(name), Content::Listed);
                }
            }
        }
        Ok(())
    }

    pub(super) fn is_empty(&self) -> bool {
        self.trace.is_none() && self.report.is_none()
    }

    /// Whether an HTML page is among the destinations.
    pub(super) fn has_page(&self) -> bool {
        self.report.is_some() || matches!(self.trace, Some((Format::HTML, _)))
    }

    /// Whether a counterexample goes to standard output, in place of the report.
    pub(super) fn take_standard_output(&self) -> bool {
        matches!(self.trace, Some((_, None)))
    }

    /// Writes the counterexamples. `is_one` means that the options allow at most one
    /// counterexample.
    pub(super) fn write(
        &self,
        outputs: &mut OutputFiles,
        results: Results<'_>,
        is_one: bool,
        invocation: &Invocation,
    ) -> Result<(), CliError> {
        if let Some((format, target)) = &self.trace {
            let directory = target.as_deref().map_or(Path::new("."), directory_of);
            let drawn = match *format {
                Format::Trace(format) => {
                    files::in_form(format, results, invocation).map_err(CliError::internal)?
                }
                Format::Schedule => {
                    schedules::files(results, directory).map_err(CliError::internal)?
                }
            };
            let drawn = Vec::from_iter(drawn.into_iter().map(|file| self.itf_dialect.apply(file)));
            match target {
                None => print(*format, &drawn)?,
                Some(file) => {
                    let named = named(*format, file, is_one, drawn);
                    // These files may not have been listed before the search, because a follow-up
                    // check can report a property that no plan has, such as progress without
                    // faults.
                    for (path, _) in &named {
                        outputs.add_late(path, format.content())?;
                    }
                    outputs.write(named)?;
                }
            }
        }
        let files = files::everything(results, invocation);
        outputs.write_directory(files.map(|file| Ok(self.itf_dialect.apply(file?))))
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

/// The path and the content of each counterexample.
fn named(
    format: Format,
    file: &Path,
    is_one: bool,
    drawn: Vec<files::File>,
) -> Vec<(PathBuf, Vec<u8>)> {
    if drawn.is_empty() {
        emit_stderr(&format!(
            "note: there is no counterexample, so nothing was written to {}",
            write::shown(file)
        ));
    }
    let exact_name = format == Format::HTML || is_one;
    let stems = stems(format, &drawn);
    let names = stems.iter().map(|stem| {
        if exact_name {
            file.to_path_buf()
        } else {
            with_stem(format, file, stem)
        }
    });
    let contents = drawn.into_iter().map(|file| file.content.into_bytes());
    names.zip(contents).collect()
}

fn stems(format: Format, files: &[files::File]) -> Vec<String> {
    let stem = |file: &files::File| file.name.trim_end_matches(format.extension()).to_string();
    files.iter().map(stem).collect()
}

/// The file of one of several counterexamples: `cex-lost-update.svg` for `cex.svg`.
fn with_stem(format: Format, file: &Path, stem: &str) -> PathBuf {
    let name = file.file_name().unwrap_or_default().to_string_lossy();
    let end = if name.to_ascii_lowercase().ends_with(format.extension()) {
        name.len() - format.extension().len()
    } else {
        name.rfind('.').filter(|dot| *dot > 0).unwrap_or(name.len())
    };
    file.with_file_name(format!("{}-{stem}{}", &name[..end], &name[end..]))
}

fn unknown_format(file: &str) -> CliError {
    let known = Format::all().map(|format| format!("{} for {}", format.extension(), format.name()));
    CliError::invalid(format!(
        "cannot infer the counterexample format from {file:?}\n  \
         use --trace-format, or one of these extensions: {}",
        known.collect::<Vec<_>>().join(", ")
    ))
}
