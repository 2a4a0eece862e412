//! `--trace-format`, `--trace-out` and `--report`: validates destinations and writes counterexamples.

use std::path::{Path, PathBuf};

use clap::Args;
use clap::builder::PossibleValuesParser;
use fencepost::check::{Conclusion, Run};
use fencepost::report::sanitise::Sanitised;
use fencepost::report::{Invocation, TraceFormat, files};

use super::Stop;
use super::output::{complain, emit};
use super::write;

const STANDARD_OUTPUT: &str = "-";

#[derive(Args)]
#[command(next_help_heading = "Counterexamples in other forms")]
pub(super) struct TraceArgs {
    /// Counterexample format
    ///
    /// timeline: the report's text table. svg: an image. html: a self-contained interactive page with
    /// all verdicts and counterexamples. mermaid: a sequence diagram. itf: the Informal Trace Format of
    /// Apalache and Quint. json: every step and the resulting state. Without --trace-out, it replaces
    /// the report on standard output.
    #[arg(long, value_name = "FORM", value_parser = forms())]
    trace_format: Option<String>,

    /// Write counterexamples to this file; `-` prints them instead of the report
    ///
    /// The extension (.txt, .svg, .html, .mmd, .itf.json, .json) selects the format unless
    /// --trace-format is given. HTML holds all counterexamples; other formats hold one per file. With
    /// one --property and one configuration, that file is FILE. Otherwise the property (and, for several
    /// configurations, the model and variant) is added to the name: cex.svg becomes cex-lost-update.svg.
    /// Examples of notes such as unlocked-write are written too. If there is no counterexample, only
    /// HTML is written.
    #[arg(long, value_name = "FILE")]
    trace_out: Option<String>,

    /// Write an HTML page, report.json and every counterexample in every format to this directory
    ///
    /// The directory is created if needed. It must be empty or hold an earlier report; files with the
    /// same names are replaced.
    #[arg(long, value_name = "DIR")]
    report: Option<PathBuf>,
}

fn forms() -> PossibleValuesParser {
    PossibleValuesParser::new(TraceFormat::ALL.iter().map(|form| form.name()))
}

/// Output destinations, validated before the search starts.
pub(super) struct Destinations {
    trace: Option<(TraceFormat, Target)>,
    report: Option<PathBuf>,
}

enum Target {
    StandardOutput,
    /// The path, and whether to use it without a per-counterexample suffix.
    File(PathBuf, bool),
}

impl TraceArgs {
    /// `is_one` means that there can be at most one counterexample.
    pub(super) fn destinations(&self, is_one: bool) -> Result<Destinations, Stop> {
        let trace = match (self.trace_out.as_deref(), self.form()?) {
            (None, None) => None,
            (None | Some(STANDARD_OUTPUT), Some(form)) => Some((form, Target::StandardOutput)),
            (Some(file), Some(form)) => {
                let file = PathBuf::from(file);
                write::check_file(&file)?;
                Some((
                    form,
                    Target::File(file, is_one || form == TraceFormat::Html),
                ))
            }
            (Some(file), None) => return Err(unknown_form(file)),
        };
        if let Some(directory) = &self.report {
            write::check_directory(directory)?;
        }
        let report = self.report.clone();
        Ok(Destinations { trace, report })
    }

    fn form(&self) -> Result<Option<TraceFormat>, Stop> {
        let named = self
            .trace_format
            .as_deref()
            .and_then(TraceFormat::from_name);
        let of_file = || self.trace_out.as_deref().and_then(TraceFormat::of_file);
        Ok(named.or_else(of_file))
    }
}

impl Destinations {
    pub(super) fn take_standard_output(&self) -> bool {
        matches!(self.trace, Some((_, Target::StandardOutput)))
    }

    pub(super) fn write(
        &self,
        runs: &[Run],
        conclusion: Conclusion,
        invocation: &Invocation,
    ) -> Result<(), Stop> {
        if let Some((form, target)) = &self.trace {
            let drawn = files::in_form(*form, runs, invocation).map_err(defect)?;
            match target {
                Target::StandardOutput => print(*form, &drawn)?,
                Target::File(file, as_it_is) => put(*form, file, *as_it_is, drawn)?,
            }
        }
        if let Some(directory) = &self.report {
            let files = files::everything(runs, conclusion, invocation).map_err(defect)?;
            write::into_directory(directory, &files)?;
        }
        Ok(())
    }
}

fn print(form: TraceFormat, drawn: &[files::File]) -> Result<(), Stop> {
    match drawn {
        [] => {
            complain("note: there is no counterexample, so there is nothing to write");
            Ok(())
        }
        [one] => match form {
            TraceFormat::Json | TraceFormat::Itf => emit(Sanitised::json(&one.content)),
            _ => emit(&one.content),
        },
        several => Err(Stop::WrongInput(format!(
            "error: `--trace-format {}` writes one counterexample to standard output, and there are \
             {}: {}\n  choose a world and a --property, or write to files with --trace-out FILE",
            form.name(),
            several.len(),
            stems(form, several).join(", ")
        ))),
    }
}

fn put(
    form: TraceFormat,
    file: &Path,
    as_it_is: bool,
    drawn: Vec<files::File>,
) -> Result<(), Stop> {
    if drawn.is_empty() {
        complain(&format!(
            "note: there is no counterexample, so {} was not written",
            file.display()
        ));
    }
    let stems = stems(form, &drawn);
    let name = |stem: &String| match as_it_is {
        true => file.to_path_buf(),
        false => beside(form, file, stem),
    };
    let names: Vec<_> = stems.iter().map(name).collect();
    let contents = drawn.into_iter().map(|file| file.content);
    write::replace(&names.into_iter().zip(contents).collect::<Vec<_>>())
}

fn stems(form: TraceFormat, files: &[files::File]) -> Vec<String> {
    let stem = |file: &files::File| file.name.trim_end_matches(form.extension()).to_string();
    files.iter().map(stem).collect()
}

/// `cex.svg` for `lost-update`: `cex-lost-update.svg`.
fn beside(form: TraceFormat, file: &Path, stem: &str) -> PathBuf {
    let name = file.file_name().unwrap_or_default().to_string_lossy();
    let end = if name.to_ascii_lowercase().ends_with(form.extension()) {
        name.len() - form.extension().len()
    } else {
        name.rfind('.').filter(|dot| *dot > 0).unwrap_or(name.len())
    };
    file.with_file_name(format!("{}-{stem}{}", &name[..end], &name[end..]))
}

fn unknown_form(file: &str) -> Stop {
    let known = TraceFormat::ALL.map(|form| format!("{} for {}", form.extension(), form.name()));
    Stop::WrongInput(format!(
        "error: the name {file:?} does not say which form the counterexample is to have\n  \
         say it with --trace-format, or with the extension: {}",
        known.join(", ")
    ))
}

fn defect(error: serde_json::Error) -> Stop {
    Stop::Defect(format!("error: {error}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_property_stands_before_the_extension() {
        let beside = |form, file: &str| beside(form, Path::new(file), "lost-update");
        assert_eq!(
            beside(TraceFormat::Svg, "a/b.svg"),
            Path::new("a/b-lost-update.svg")
        );
        assert_eq!(
            beside(TraceFormat::Itf, "b.itf.json"),
            Path::new("b-lost-update.itf.json")
        );
        assert_eq!(
            beside(TraceFormat::Svg, "b.x"),
            Path::new("b-lost-update.x")
        );
        assert_eq!(beside(TraceFormat::Svg, "b"), Path::new("b-lost-update"));
        assert_eq!(beside(TraceFormat::Svg, ".b"), Path::new(".b-lost-update"));
    }
}
