//! `models`: what the catalogue has.

use clap::{Args, ValueEnum};
use fencepost::catalogue;
use fencepost::report::catalogue as report;
use fencepost::report::sanitise::Sanitised;
use fencepost_compiler::{Compiled, Options};
use fencepost_loader::ModelFile;
use fencepost_semantics::property::Property;

use super::errors::{all_wrong, wrong};
use super::model_args::{WorldArgs, one_model};
use super::output::emit;
use super::{Outcome, Stop};

/// List the built-in models, or show one of them
///
/// Without NAME, every model of the catalogue with its variants and the verdicts expected of them. With
/// NAME, the text of that model file: a beginning for one of your own.
#[derive(Args)]
#[command(after_help = "Examples:
  fencepost models                            the catalogue
  fencepost models study-guide > my-lock.toml a file to begin with
  fencepost models study-guide --expanded     the same in the long form
  fencepost models --format json
  fencepost models --format markdown > models/README.md")]
pub(super) struct Models {
    /// A model of the catalogue
    #[arg(value_name = "NAME")]
    name: Option<String>,

    /// Show the long form that a short one stands for: a whole model file
    #[arg(long, requires = "name", conflicts_with_all = ["format", "slots"])]
    expanded: bool,

    /// Show what the compiler makes of it: slots, and what each group of transitions reads and writes
    #[arg(long, requires = "name", conflicts_with = "format")]
    slots: bool,

    #[command(flatten)]
    world: WorldArgs,

    /// How to tell it [default: human; with NAME, the text of the model file]
    #[arg(long, value_name = "FORMAT", value_enum)]
    format: Option<Format>,
}

#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Format {
    /// For a person
    Human,
    /// For a program; the shape is documented and versioned
    Json,
    /// A page of tables, with every verdict
    Markdown,
}

impl Models {
    pub(super) fn run(&self) -> Outcome {
        if let Some(name) = self.name.as_deref().filter(|_| self.expanded || self.slots) {
            return emit(&self.made_of(name)?).map(|()| 0);
        }
        let text = match (self.name.as_deref(), self.format) {
            (Some(name), None) => Sanitised::plain(catalogue::text(name).map_err(wrong)?),
            (None, format) => told(&catalogue::models(), format.unwrap_or(Format::Human))?,
            (Some(name), Some(format)) => {
                catalogue::text(name).map_err(wrong)?;
                let models: Vec<_> = catalogue::get(name).into_iter().collect();
                told(&models, format)?
            }
        };
        emit(text).map(|()| 0)
    }
}

impl Models {
    /// The long form of a model, or its slots.
    fn made_of(&self, name: &str) -> Result<String, Stop> {
        let file = one_model("models", name)?;
        let variant = self.world.variant.as_deref();
        let overrides = self.world.overrides()?;
        if self.expanded {
            let is_changed = variant.is_some() || !overrides.is_empty();
            if is_changed && !file.is_short() {
                return Err(Stop::WrongInput(format!(
                    "error: {name} is in the long form already, and its text is printed as it stands\n\n\
                     Leave out --variant, --fencing and --set; `check` takes them with the model."
                )));
            }
            return file.expanded(variant, &overrides).map_err(all_wrong);
        }
        let model = file.model(variant, &overrides).map_err(all_wrong)?;
        let asked = Property::ALL
            .into_iter()
            .filter(|property| !property.is_about_loops() && model.not_asked(*property).is_none());
        let compiled = Compiled::new(&model.program, asked.collect(), Options::default())
            .map_err(|message| Stop::WrongInput(format!("error: {message}")))?;
        Ok(compiled.describe().text())
    }
}

fn told(models: &[ModelFile], format: Format) -> Result<Sanitised, Stop> {
    match format {
        Format::Human => Ok(Sanitised::plain(&report::human(models))),
        Format::Markdown => Ok(Sanitised::plain(&report::markdown(models))),
        Format::Json => report::json(models)
            .map(|text| Sanitised::json(&text))
            .map_err(|error| Stop::Defect(format!("error: {error}"))),
    }
}
