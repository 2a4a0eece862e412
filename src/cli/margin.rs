//! `fencepost margin`: finds the value of one key at which the verdict changes.

use clap::Args;
use fencepost_analyses::margin::{self, Plan};
use fencepost_check::Request;
use fencepost_semantics::property::PropertyId;

use super::errors::{plan_error, spec_error};
use super::failure::Outcome;
use super::invocation::{invocation, report_options};
use super::model_args::{ModelArgs, one_model};
use super::output_files::OutputFiles;
use super::outputs::SingleOutput;
use super::overwrite::Inputs;
use super::property_arg::PropertyName;
use super::search_args::SearchArgs;
use super::unfinished::Schema;
use super::{CliError, CliResult};

/// Find the value of one key at which the verdict changes
///
/// Searches outwards from the configured value, bisects, and explains the violation at the edge. For
/// a pause, a delay, a partition or a clock offset, a safe value covers all smaller ones. For a parameter, the
/// result covers only the checked values.
///
/// With real durations, the report also has the inequality that decides the violation. If no value is safe, it
/// names the faults to blame, and settings that prevent the violation.
#[derive(Args)]
#[command(after_help = "Examples:
  fencepost margin pause-against-lease pause
  fencepost margin my-lock.toml pause --tolerate 8s
  fencepost margin my-lock.toml network.delay --variant defaults
  fencepost margin my-lock.toml ttl --to 5m --resolution 100ms --format json

Exit codes: 0 every checked value has a verdict, safe or not; 1 nothing was checked at any value; \
2 invalid arguments or a model error; 3 some verdict is unknown.")]
pub(super) struct Margin {
    /// Model file or built-in model name
    model: String,
    /// A parameter or numeric key, such as ttl, pause, network.delay or network.partition.length
    key: String,
    #[command(flatten)]
    model_args: ModelArgs,
    /// Require this property (repeatable) [default: those that the model requires]
    #[arg(long, value_name = "NAME", value_parser = PropertyName, value_delimiter = ',')]
    property: Vec<PropertyId>,
    /// Precision of the result [default: 1ms for a duration; 1 for a whole number; 0.01% for a fraction, or 1% in ticks]
    #[arg(long, value_name = "VALUE")]
    resolution: Option<String>,
    /// Lowest value to check [default: the lowest that the key accepts]
    #[arg(long, value_name = "VALUE")]
    from: Option<String>,
    /// Highest value to check [default: 4 times the model's longest duration or largest parameter]
    #[arg(long, value_name = "VALUE")]
    to: Option<String>,
    /// Suggest and prove settings with which this value of the key is safe
    #[arg(long, value_name = "VALUE")]
    tolerate: Option<String>,
    /// Also show the counterexample at the edge, and all assumptions
    #[arg(long, short)]
    verbose: bool,
    #[command(flatten)]
    output: SingleOutput,
    #[command(flatten)]
    search: SearchArgs,
}

impl Margin {
    pub(super) fn run(&self) -> CliResult {
        let mut files = OutputFiles::beside(Inputs::of_models(&[&self.model], false));
        self.output.outputs().add_to(&mut files, Schema::Margin);
        files.during(|files| self.measure(files))
    }

    fn measure(&self, files: &mut OutputFiles) -> Outcome {
        // The options that do not need the model come first, because a broken model replaces the outputs.
        let mut session = self.search.local_session("margin")?;
        self.model_args.overrides()?;
        let file = one_model("margin", &self.model)?;
        let variant = self.model_args.variant.as_deref();
        let overrides = self.model_args.obeyed_overrides(&file)?;
        files.inputs.add_model(&file.origin, &overrides);
        let plan =
            Plan::new(&file, variant, &overrides, &self.key, &self.property).map_err(plan_error)?;
        super::model_args::print_omissions(&plan.omissions);
        let range = plan
            .range(
                self.from.as_deref(),
                self.to.as_deref(),
                self.resolution.as_deref(),
            )
            .map_err(spec_error)?;
        plan.validate(range).map_err(plan_error)?;
        let target = plan.target(self.tolerate.as_deref()).map_err(plan_error)?;
        if let Ok(configured) = Request::new(&file, &overrides, &[]).plan(variant) {
            self.search.check_plan(&configured)?;
        }
        files.start()?;

        let mut check = |plan| {
            self.search.check_plan(&plan)?;
            Ok::<_, CliError>(session.check_and_decide(plan, None)?.into())
        };
        let mut found = plan.bisect(range, |plan| check(plan).map(Some))?;
        if let Some(target) = target {
            found.tolerate(target, check)?;
        }
        found
            .explain(self.search.max_states(), &mut |plan, zones| {
                session.check_and_decide(plan, Some(zones)).map(Into::into)
            })
            .map_err(CliError::from)?;
        self.output.write(
            files,
            |color| margin::text(&found, &report_options(color), self.verbose),
            || margin::json(&found, &invocation()),
        )?;
        Ok(found.conclusion().exit_code())
    }
}
