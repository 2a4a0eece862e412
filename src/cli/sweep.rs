//! `sweep`: the verdicts for every value of one or two numbers of a model.

use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use clap::Args;
use fencepost::report::sanitise::Sanitised;
use fencepost::sweep::{
    self, Axis, CellFailure, Formula, Plan, Prediction, SweepOptions, SweepReport, Target, picture,
};
use fencepost_search::Limits;
use fencepost_semantics::property::Property;

use super::check::properties;
use super::errors::{wrong, wrong_plan};
use super::model_args::{WorldArgs, one_model};
use super::output::{emit, emit_picture, wants_color};
use super::search_args::{self, Cells, SearchArgs};
use super::sweep_progress::{Progress, stopped_by_ctrl_c};
use super::{Outcome, Stop};

/// Explore every schedule for every value of one or two numbers of a model
///
/// KEY=FROM..TO takes every whole number from FROM to TO, both included; KEY=FROM..TO..STEP takes every
/// STEPth. The first axis runs across, the second up. A key is that of a number of the model: a parameter
/// by its name, lock.servers, adversary.pauses.length or pause for short. In a model in the short form:
/// lock.ttl and the like, or ttl, servers, pause, pauses, B.arrives, rounds, attempts.
///
/// A sweep is a measurement, not a judgement: it succeeds whatever it finds, once every cell is known.
/// With --formula it fails if the formula is wrong about a cell.
#[derive(Args)]
#[command(after_help = "Examples:
  fencepost sweep pause=1..40 ttl=1..40
  fencepost sweep pause=1..40 ttl=1..40 --fencing on
  fencepost sweep pause=1..40 ttl=1..40 --formula 'pause > max(12, ttl)'
  fencepost sweep servers=1..51..10 study-guide
  fencepost sweep ttl=1..20 my-lock.toml
  fencepost sweep pause=1..40 ttl=1..40 --svg grid.svg --png grid.png --csv grid.csv

Exit codes: 0 every cell is known, and the formula, if there is one, is right; 1 the formula is
wrong; 2 the command line or a model file is wrong; 3 some cells are unknown, because a limit or
Ctrl-C came first. What is known by then is still shown and written. A second Ctrl-C ends at once
and writes nothing.")]
pub(super) struct Sweep {
    /// One or two axes, then a model file or the name of one of the catalogue [default:
    /// pause-against-lease]
    #[arg(value_name = "KEY=FROM..TO[..STEP] | MODEL", required = true)]
    words: Vec<String>,

    #[command(flatten)]
    world: WorldArgs,

    /// Ask for this property only (repeatable)
    #[arg(long, value_name = "NAME", value_parser = properties())]
    property: Vec<String>,

    /// Compare a formula with every cell and list those where it is wrong, such as 'pause > max(12, ttl)'
    ///
    /// It says where stale-overwrite is violated, or, with --property, one of those. Whole numbers, names
    /// of axes, + - * / min max, comparisons, and or not, parentheses.
    #[arg(long, value_name = "FORMULA")]
    formula: Option<String>,

    /// Draw the grid into this file, as SVG
    #[arg(long, value_name = "FILE")]
    svg: Option<String>,

    /// Draw the grid into this file, as PNG
    #[arg(long, value_name = "FILE")]
    png: Option<String>,

    /// Write the cells as a table into this file; - for standard output instead of the grid
    #[arg(long, value_name = "FILE")]
    csv: Option<String>,

    /// Write everything as JSON into this file; - for standard output instead of the grid
    #[arg(long, value_name = "FILE")]
    json: Option<String>,

    #[command(flatten)]
    search: SearchArgs,
}

/// How one of the files is made.
type Form = fn(&SweepReport) -> Result<Content, String>;

/// What is in one of the files.
enum Content {
    Text(Sanitised),
    Pixels(Vec<u8>),
}

impl Content {
    fn text(text: String) -> Content {
        Content::Text(Sanitised::plain(&text))
    }

    fn bytes(&self) -> &[u8] {
        match self {
            Content::Text(text) => text.as_str().as_bytes(),
            Content::Pixels(bytes) => bytes,
        }
    }

    fn show(self) -> Result<(), Stop> {
        match self {
            Content::Text(text) => emit(text),
            Content::Pixels(bytes) => emit_picture(&bytes),
        }
    }
}

impl Sweep {
    pub(super) fn run(&self) -> Outcome {
        let stop = stopped_by_ctrl_c();
        let cells = self.search.cells("sweep", &stop)?;
        let targets = self.targets()?;
        let plan = self.plan(&cells.limits)?;
        let prediction = self.prediction(&plan)?;
        let measured = self.computed(&plan, prediction.as_ref(), cells, &stop)?;
        let mut is_shown = false;
        for (target, form) in targets {
            let content =
                form(&measured).map_err(|error| Stop::Defect(format!("error: {error}")))?;
            match target {
                Target::Standard => {
                    content.show()?;
                    is_shown = true;
                }
                Target::File(_) => target.write(content.bytes()).map_err(unwritable)?,
            }
        }
        if !is_shown {
            emit(Sanitised::painted(wants_color(), |color| {
                sweep::report(&measured, color)
            }))?;
        }
        Ok(measured.conclusion().exit_code())
    }

    fn plan(&self, limits: &Limits) -> Result<Plan, Stop> {
        let (axes, models): (Vec<_>, Vec<_>) =
            self.words.iter().partition(|word| Axis::is_meant(word));
        let file = match models.as_slice() {
            [] => one_model("sweep", sweep::DEFAULT_MODEL)?,
            [model] => one_model("sweep", model)?,
            [_, second, ..] => {
                return Err(Stop::WrongInput(format!(
                    "error: `sweep` takes one model, and `{second}` would be another; an axis is \
                     KEY=FROM..TO"
                )));
            }
        };
        let axes = axes.into_iter().map(|axis| Axis::of_model(axis, &file));
        let axes = axes.collect::<Result<_, _>>().map_err(wrong)?;
        let overrides = self.world.overrides()?;
        let by_name: Vec<_> = self
            .property
            .iter()
            .filter_map(|name| Property::from_name(name))
            .collect();
        let variant = self.world.variant.as_deref();
        Plan::new(&file, variant, &overrides, axes, &by_name, limits).map_err(wrong_plan)
    }

    fn prediction(&self, plan: &Plan) -> Result<Option<Prediction>, Stop> {
        let predict = |text: &String| -> Result<Prediction, fencepost_loader::SpecError> {
            Prediction::new(&Formula::parse(text, plan.axes())?, plan)
        };
        self.formula
            .as_ref()
            .map(predict)
            .transpose()
            .map_err(wrong)
    }

    /// Where to write what. Whether it can be written shows before anything is computed.
    fn targets(&self) -> Result<Vec<(Target, Form)>, Stop> {
        let forms: [(&Option<String>, Form); 4] = [
            (&self.svg, |measured| {
                picture::svg(&measured.grid)
                    .map(Content::text)
                    .map_err(told)
            }),
            (&self.png, |measured| {
                picture::png(&measured.grid)
                    .map(Content::Pixels)
                    .map_err(told)
            }),
            (&self.csv, |measured| {
                sweep::csv(&measured.grid).map(Content::text).map_err(told)
            }),
            (&self.json, |measured| {
                sweep::json(measured)
                    .map(|text| Content::Text(Sanitised::json(&text)))
                    .map_err(told)
            }),
        ];
        let asked = forms
            .into_iter()
            .filter_map(|(word, form)| Some((Target::named(word.as_ref()?), form)));
        let targets: Vec<_> = asked.collect();
        Target::all_apart(targets.iter().map(|(target, _)| target)).map_err(unwritable)?;
        Ok(targets)
    }

    fn computed(
        &self,
        plan: &Plan,
        prediction: Option<&Prediction>,
        cells: Cells,
        stop: &Arc<AtomicBool>,
    ) -> Result<SweepReport, Stop> {
        let progress = Progress::of(plan.cells());
        let effort = SweepOptions {
            engine: cells.engine.as_ref(),
            limits: cells.limits,
            threads: Some(cells.threads),
            stop,
            on_cell: &|| progress.step(),
        };
        let grid = plan.compute(&effort);
        progress.finish();
        let grid = grid.map_err(|wrong| failed(&wrong))?;
        let comparison = prediction.map(|prediction| prediction.compare(&grid));
        Ok(SweepReport { grid, comparison })
    }
}

/// What ended the sweep, and in which cell.
fn failed(wrong: &CellFailure) -> Stop {
    let in_cell = |message: String| format!("in the cell {}:\n\n{message}", wrong.cell);
    match search_args::told(&wrong.failure, &wrong.model) {
        Stop::WrongInput(message) => Stop::WrongInput(in_cell(message)),
        Stop::Defect(message) => Stop::Defect(in_cell(message)),
        other @ Stop::Mistake(_) => other,
    }
}

fn unwritable(error: impl std::fmt::Display) -> Stop {
    Stop::WrongInput(error.to_string())
}

fn told(error: impl std::fmt::Display) -> String {
    error.to_string()
}
