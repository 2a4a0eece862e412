//! `fencepost sweep`: checks a grid of parameter values and writes it as text, images or tables.
//!
//! An *axis* is a setting with a range of values, and a *cell* is one combination of values, which
//! gets its own check. A *target* is an output that `--svg`, `--png`, `--csv` or `--json` asks for.

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use clap::Args;
use fencepost_analyses::sweep::{
    self, Axis, CellError, CellFailure, Formula, Plan, Prediction, SweepOptions, SweepReport,
    picture,
};
use fencepost_output::sanitise::Sanitised;
use fencepost_search::Limits;
use fencepost_semantics::property::PropertyId;

use super::errors::{plan_error, spec_error};
use super::failure::{Failure, Outcome};
use super::format;
use super::model_args::{ModelArgs, one_model};
use super::output::{emit, emit_picture};
use super::output_files::{Content, OutputFiles, text_file};
use super::outputs::SingleOutput;
use super::overwrite::Inputs;
use super::property_arg::PropertyName;
use super::search_args::{SearchArgs, SweepSearch};
use super::unfinished::Schema;
use super::{CliError, CliResult, ctrl_c, progress, write};

const STOPPING: &str = "note: stopping; finished cells will be reported";

/// Check a model for every value of one or two numeric parameters
///
/// The result is a grid with a cell for each combination of values. Give each axis as KEY=FROM..TO, which covers the
/// integers from FROM to TO inclusive, or as KEY=FROM..TO..STEP. The first axis is horizontal, and the second is vertical.
/// If the model uses real durations, an axis can have units, as in ttl=10s..1m..5s.
///
/// KEY is the name of a parameter, or a numeric setting such as lock.servers or adversary.pauses.length, which you can
/// shorten to pause. A short-form model has settings such as lock.ttl, and also accepts the short names ttl, servers, pause,
/// pauses, B.arrives, rounds and attempts.
///
/// A violation does not make a sweep fail: the sweep succeeds if every cell has a result. With --formula, it fails if the
/// formula is wrong for any cell.
#[derive(Args)]
#[command(after_help = "Examples:
  fencepost sweep pause=1..40 ttl=1..40
  fencepost sweep pause=1..40 ttl=1..40 --fencing on
  fencepost sweep pause=1..40 ttl=1..40 --formula 'pause > max(12, ttl)'
  fencepost sweep servers=1..51..10 study-guide
  fencepost sweep ttl=1..20 my-lock.toml
  fencepost sweep pause=1..40 ttl=1..40 --svg grid.svg --png grid.png --csv grid.csv

Exit codes:
  0  Every cell has a result.
  1  The formula is wrong for at least one cell.
  2  The arguments are invalid, or the model has an error.
  3  The results of some cells are unknown.

If a limit or Ctrl-C stops the sweep, the results so far are still shown and written. \
A second Ctrl-C ends the command immediately, and leaves the output files without a result.")]
pub(super) struct Sweep {
    /// One or two axes, followed by a model file or the name of a built-in model [default: pause-against-lease]
    #[arg(value_name = "KEY=FROM..TO[..STEP] | MODEL", required = true)]
    arguments: Vec<String>,

    #[command(flatten)]
    model_args: ModelArgs,

    /// Check only this property, which can be built in or declared by the model (repeatable)
    #[arg(long, value_name = "NAME", value_parser = PropertyName, value_delimiter = ',')]
    property: Vec<PropertyId>,

    /// Test a formula that predicts the violations, such as 'pause > max(12, ttl)', and list the cells where it is wrong
    ///
    /// The formula should be true exactly where stale-overwrite is violated. With --property, it should be true where any of
    /// the selected properties is violated. It can use integers, the names of the axes, parentheses, comparisons, the
    /// operators `+`, `-`, `*` and `/`, and `min`, `max`, `and`, `or` and `not`.
    #[arg(long, value_name = "FORMULA")]
    formula: Option<String>,

    /// Write the grid to this file as an SVG image
    #[arg(long, value_name = "FILE")]
    svg: Option<String>,

    /// Write the grid to this file as a PNG image
    #[arg(long, value_name = "FILE")]
    png: Option<String>,

    /// Write the cells to this file as CSV, or use `-` to print them instead of the grid
    #[arg(long, value_name = "FILE")]
    csv: Option<String>,

    /// Write the full result to this file as JSON, or use `-` to print it instead of the grid
    #[arg(long, value_name = "FILE")]
    json: Option<String>,

    #[command(flatten)]
    output: SingleOutput,

    #[command(flatten)]
    search: SearchArgs,
}

/// The formats that have an option of their own.
#[derive(Clone, Copy)]
enum Format {
    Svg,
    Png,
    Csv,
    Json,
}

/// A file, or `None` for standard output, and its format.
type Target<'a> = (Option<&'a Path>, Format);

impl Format {
    fn content(self) -> Content {
        match self {
            Format::Json => Content::Report(format::Format::Json, Schema::Sweep),
            Format::Svg | Format::Png | Format::Csv => Content::Data,
        }
    }

    /// `file` is `None` for standard output.
    fn write(
        self,
        files: &mut OutputFiles,
        result: &SweepReport,
        file: Option<&Path>,
    ) -> Result<(), CliError> {
        let grid = &result.grid;
        let text = match self {
            Format::Svg => Sanitised::plain(&picture::svg(grid).map_err(CliError::internal)?),
            Format::Csv => Sanitised::plain(&sweep::csv(grid).map_err(CliError::internal)?),
            Format::Json => Sanitised::json(&sweep::json(result).map_err(CliError::internal)?),
            Format::Png => {
                let pixels = picture::png(grid).map_err(CliError::internal)?;
                return match file {
                    None => emit_picture(&pixels),
                    Some(file) => files.write(vec![(file.to_path_buf(), pixels)]),
                };
            }
        };
        match file {
            None => emit(text),
            Some(file) => files.write(vec![text_file(file, &text)]),
        }
    }
}

impl Sweep {
    pub(super) fn run(&self) -> CliResult {
        let targets = self.targets()?;
        let models = self.arguments.iter().filter(|word| !Axis::is_meant(word));
        let mut files = OutputFiles::beside(Inputs::of_models(&Vec::from_iter(models), false));
        for (file, format) in &targets {
            if let Some(file) = file {
                files.add(file, format.content());
            }
        }
        self.output.outputs().add_to(&mut files, Schema::Sweep);
        files.during(|files| self.sweep(files, &targets))
    }

    fn sweep(&self, files: &mut OutputFiles, targets: &[Target<'_>]) -> Outcome {
        let stop = ctrl_c::register(Some(STOPPING));
        let cells = self.search.cells(&stop)?;
        let plan = self.plan(files, &cells.limits)?;
        super::model_args::print_omissions(&plan.omissions);
        if plan.is_timed() {
            self.search.check_timed("the model")?;
        }
        let predict = |text| Prediction::new(&Formula::parse(text, plan.axes())?, &plan);
        let prediction = self.formula.as_deref().map(predict);
        let prediction = prediction.transpose().map_err(spec_error)?;
        files.start()?;

        let result = self.compute(&plan, prediction.as_ref(), cells, &stop)?;
        for (file, format) in targets {
            format.write(files, &result, *file)?;
        }
        // A target that goes to standard output replaces the report there.
        let is_shown = targets.iter().any(|(file, _)| file.is_none());
        if !is_shown || self.output.has_file() {
            self.output.write(
                files,
                |color| sweep::report(&result, color),
                || sweep::json(&result),
            )?;
        }
        Ok(result.conclusion().exit_code())
    }

    fn plan(&self, files: &mut OutputFiles, limits: &Limits) -> Result<Plan, Failure> {
        let (axes, models): (Vec<_>, Vec<_>) =
            self.arguments.iter().partition(|word| Axis::is_meant(word));
        // The options that do not need the model are validated first, because an error in the model
        // replaces the output files, and a usage error must not.
        self.model_args.overrides()?;
        let file = match models.as_slice() {
            [] => one_model("sweep", sweep::DEFAULT_MODEL)?,
            [model] => one_model("sweep", model).map_err(|failure| {
                // Without any axis, the arguments are wrong whatever the file contains, so this is
                // a usage error.
                let is_in_input = failure.is_in_input && !axes.is_empty();
                failure.in_input_if(is_in_input)
            })?,
            [_, second, ..] => {
                return Err(CliError::invalid(format!(
                    "`sweep` takes one model, but `{second}` would be a second model; write a \
                     range of values as KEY=FROM..TO"
                ))
                .into());
            }
        };
        if file.has_jobs() {
            return Err(spec_error(fencepost_loader::jobs::not_a_model()).into());
        }
        let axes = axes.into_iter().map(|axis| Axis::of_model(axis, &file));
        let axes = axes.collect::<Result<_, _>>().map_err(spec_error)?;
        let overrides = self.model_args.obeyed_overrides(&file)?;
        files.inputs.add_model(&file.origin, &overrides);
        let variant = self.model_args.variant.as_deref();
        let plan = Plan::new(&file, variant, &overrides, axes, &self.property, limits);
        Ok(plan.map_err(plan_error)?)
    }

    fn targets(&self) -> Result<Vec<Target<'_>>, CliError> {
        let formats = [
            (&self.svg, Format::Svg),
            (&self.png, Format::Png),
            (&self.csv, Format::Csv),
            (&self.json, Format::Json),
        ];
        let asked = formats
            .into_iter()
            .filter_map(|(word, format)| Some((write::file_named(word.as_ref()?), format)));
        let targets: Vec<_> = asked.collect();
        let prints_report = self.output.is_given() && !self.output.has_file();
        let printed = targets.iter().filter(|(file, _)| file.is_none()).count();
        if printed + usize::from(prints_report) > 1 {
            return Err(CliError::invalid(
                "two outputs would go to standard output; give one of them a file",
            ));
        }
        Ok(targets)
    }

    fn compute(
        &self,
        plan: &Plan,
        prediction: Option<&Prediction>,
        cells: SweepSearch,
        stop: &Arc<AtomicBool>,
    ) -> Result<SweepReport, CliError> {
        let progress = progress::of_cells(plan.cells());
        let options = SweepOptions {
            // Each cell is searched on one thread, and several cells run in parallel.
            backend: &|| self.search.local_backend(1),
            limits: cells.limits,
            threads: Some(cells.threads),
            stop,
            on_cell: &|| progress.inc(1),
        };
        let grid = plan.compute(&options);
        progress.finish_and_clear();
        let grid = grid.map_err(failed)?;
        let comparison = prediction.map(|prediction| prediction.compare(&grid));
        Ok(SweepReport { grid, comparison })
    }
}

/// Converts the failure of a cell to an error that names the cell.
fn failed(CellFailure { error, cell }: CellFailure) -> CliError {
    let in_cell = |message: String| format!("in the cell {cell}:\n\n{message}");
    let error = match error {
        CellError::Model(error) => CliError::InvalidInput(error.render(false)),
        CellError::Search(error) => error.into(),
    };
    match error {
        CliError::InvalidInput(message) => CliError::InvalidInput(in_cell(message)),
        CliError::Internal(message) => CliError::Internal(in_cell(message)),
        other @ (CliError::Diagnostic(_) | CliError::TimedOut(_)) => other,
    }
}
