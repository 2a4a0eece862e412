//! `fencepost models`: lists the *catalogue* of built-in models, or prints one model.
//!
//! It can print a model's source, its *long form* (the complete model with code that a model with
//! only settings stands for), or its *slots* (the variables of the compiled model's state).

use std::fs;
use std::path::{Path, PathBuf};

use clap::{ArgGroup, Args, ValueEnum};
use fencepost_catalogue as catalogue;
use fencepost_compiler::{Compiled, Options};
use fencepost_loader::ModelFile;
use fencepost_output::sanitise::Sanitised;
use fencepost_report::catalogue as report;
use fencepost_semantics::property::Property;

use super::errors::{spec_error, spec_errors};
use super::job_args::JobArgs;
use super::model_args::{ModelArgs, one_model, print_problems};
use super::output::{emit, emit_report, for_stdout, stdout_is_terminal};
use super::overwrite::Inputs;
use super::{CliError, CliResult, write};

/// List the built-in models, or print the source of a model
///
/// Without NAME, `models` lists the models of real lock systems. With --all, or if the output goes to a pipe, it lists every
/// model, one on each line. With NAME, it prints the source of that model, which you can copy as a starting point for your
/// own model.
#[derive(Args)]
#[command(group(ArgGroup::new("model").args(["name", "job"]).multiple(true)))]
// `--job` is accepted only so that the user gets the error which says why jobs cannot be expanded.
#[command(mut_arg("job", |job| job.requires("expanded").hide(true)))]
#[command(after_help = "Examples:
  fencepost models                            list the built-in models
  fencepost models study-guide --verbose      list a model's variants and expected results
  fencepost models study-guide > my-lock.toml copy a model as a starting point
  fencepost models study-guide --expanded     print the complete model, with its code
  fencepost models --format json
  fencepost models --pages catalogue          write Markdown pages about the models")]
pub(super) struct Models {
    /// The name of a built-in model, or of a component such as library/lock; --expanded and --slots also accept a model file
    #[arg(value_name = "NAME")]
    name: Option<String>,

    /// List every model, including the models of reported bugs, published algorithms and variations of the default model
    #[arg(long, conflicts_with = "name")]
    all: bool,

    /// Print a short-form model, which has only settings, as the complete model with code that it stands for
    #[arg(long, requires = "model", conflicts_with_all = ["format", "slots"])]
    expanded: bool,

    /// Show the variables (slots) of the compiled model's state, and the slots that each group of transitions reads and
    /// writes
    #[arg(long, requires = "name", conflicts_with = "format")]
    slots: bool,

    /// List the variants of each model, and the results that they expect
    #[arg(long, short, conflicts_with_all = ["expanded", "slots"])]
    verbose: bool,

    /// Write Markdown pages about the built-in models to this directory: a comparison of the systems, and the results for
    /// each system
    #[arg(long, value_name = "DIR", conflicts_with_all = ["name", "format", "verbose"])]
    pages: Option<PathBuf>,

    #[command(flatten)]
    jobs: JobArgs,

    #[command(flatten)]
    model_args: ModelArgs,

    /// The format of the output [default: human; with NAME, the model's source]
    #[arg(long, value_name = "FORMAT", value_enum)]
    format: Option<Format>,
}

#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Format {
    /// Plain text
    Human,
    /// JSON in a documented, versioned format
    Json,
    /// Markdown, with the result for every property
    Markdown,
}

impl Models {
    pub(super) fn run(&self) -> CliResult {
        if let Some(directory) = &self.pages {
            return write_pages(directory).map(|()| 0);
        }
        if self.expanded || self.slots {
            let name = self.name.as_deref().unwrap_or(self.jobs.default_model());
            return emit(&self.expanded_or_slots(name)?).map(|()| 0);
        }
        let format = self.format.or(self.verbose.then_some(Format::Human));
        match (self.name.as_deref(), format) {
            (None, None | Some(Format::Human)) if !self.verbose => {
                let list = if self.all || !stdout_is_terminal() {
                    report::list
                } else {
                    report::systems
                };
                emit_report(|| Sanitised::plain(&list(&catalogue::models())))
            }
            (Some(name), None) => emit(match fencepost_loader::library_code(name) {
                Some(code) => code,
                None => catalogue::text(name).map_err(spec_error)?,
            }),
            (None, format) => describe(&catalogue::models(), format.unwrap_or(Format::Human)),
            (Some(name), Some(format)) => {
                catalogue::text(name).map_err(spec_error)?;
                let models: Vec<_> = catalogue::get(name).into_iter().collect();
                describe(&models, format)
            }
        }
        .map(|()| 0)
    }

    fn expanded_or_slots(&self, name: &str) -> Result<String, CliError> {
        let file = one_model("models", name)?;
        let variant = self.model_args.variant.as_deref();
        let overrides = self.jobs.before(self.model_args.overrides()?);
        if self.expanded {
            let is_changed = variant.is_some() || !overrides.is_empty();
            if is_changed && !file.is_short() && !file.has_jobs() {
                return Err(CliError::invalid(format!(
                    "{name} is already in the long form, so it can only be printed \
                     unchanged\n\nLeave out --variant, --fencing and --set here, and pass them \
                     to `check` instead."
                )));
            }
            return file.expanded(variant, &overrides).map_err(spec_errors);
        }
        let model = file.model(variant, &overrides).map_err(spec_errors)?;
        print_problems(&model);
        // Compile the model with every applicable property that is not about infinite executions
        // (loops).
        let asked = Property::ALL
            .into_iter()
            .filter(|property| !property.is_about_loops() && model.not_asked(*property).is_none());
        let compiled = Compiled::new(&model.program, asked.collect(), Options::default())
            .map_err(CliError::invalid)?;
        Ok(compiled.describe().text())
    }
}

fn write_pages(directory: &Path) -> Result<(), CliError> {
    let pages = report::pages(&catalogue::models()).map_err(CliError::internal)?;
    let files = Vec::from_iter(
        pages
            .iter()
            .map(|(name, text)| (directory.join(name), text)),
    );
    Inputs::default().check_outputs(files.iter().map(|(file, _)| (file, None)))?;
    // Most directories have a README.md of their own, and the user has not named that file. An
    // existing file is therefore replaced only if its first line is the first line of the generated
    // page.
    for (file, page) in files.iter().filter(|(file, _)| file.is_file()) {
        let old = fs::read_to_string(file).unwrap_or_default();
        if old.lines().next() != page.lines().next() {
            let why = "the existing file is not a generated page; name another directory";
            return Err(write::error(file, why));
        }
    }
    write::replace(&files)?;
    let written = format!("Wrote {} pages to {}\n", pages.len(), directory.display());
    emit(Sanitised::plain(&written))
}

fn describe(models: &[ModelFile], format: Format) -> Result<(), CliError> {
    match format {
        Format::Human => {
            for_stdout(|| render(models, format)).and_then(|text| emit_report(|| text))
        }
        _ => emit(render(models, format)?),
    }
}

fn render(models: &[ModelFile], format: Format) -> Result<Sanitised, CliError> {
    match format {
        Format::Human => Ok(Sanitised::plain(&report::human(models))),
        Format::Markdown => Ok(Sanitised::plain(&report::markdown(models))),
        Format::Json => report::json(models)
            .map(|text| Sanitised::json(&text))
            .map_err(CliError::internal),
    }
}
