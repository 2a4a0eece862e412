//! `fencepost margin`: finds the value of one setting at which the verdict changes between safe and
//! unsafe.
//!
//! The search for that value is in the crate `fencepost_analyses`. This file validates the
//! arguments, gives that search a function which checks one value, and writes the report.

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

/// Find the value at which a setting, such as the length of a pause, becomes unsafe
///
/// `margin` starts at the configured value, tries values further and further from it, and then uses binary search to find
/// the boundary between safe and unsafe values. The report explains the violation at that boundary.
///
/// For a pause, a delay, a network partition or a clock offset, a safe value means that all smaller values are safe too. For
/// a parameter of the model, the result covers only the values that were checked.
///
/// If the model uses real durations, the report also shows the inequality between the durations that allows the violation.
/// If no value is safe, the report names the faults that cause the violation, and settings that prevent it.
#[derive(Args)]
#[command(after_help = "Examples:
  fencepost margin pause-against-lease pause
  fencepost margin my-lock.toml pause --tolerate 8s
  fencepost margin my-lock.toml network.delay --variant defaults
  fencepost margin my-lock.toml ttl --to 5m --resolution 100ms --format json

Exit codes:
  0  Every value that was checked has a result. Unsafe values do not make the command fail.
  2  The arguments are invalid, or the model has an error.
  3  The result for a value is unknown, nothing was checked at a value, a limit stopped the search,
     or the model is incomplete.")]
pub(super) struct Margin {
    /// The model file, or the name of a built-in model
    model: String,
    /// The parameter or numeric setting to vary, such as ttl, pause, network.delay or network.partition.length
    key: String,
    #[command(flatten)]
    model_args: ModelArgs,
    /// Count a value as safe only if this property is not violated (repeatable) [default: the properties that the model
    /// requires]
    #[arg(long, value_name = "NAME", value_parser = PropertyName, value_delimiter = ',')]
    property: Vec<PropertyId>,
    /// The precision of the result [default: 1ms for a duration; 1 for a whole number; 0.01% for a fraction, or 1% if the
    /// model counts time in ticks]
    #[arg(long, value_name = "VALUE")]
    resolution: Option<String>,
    /// The lowest value to check [default: the lowest value that KEY accepts]
    #[arg(long, value_name = "VALUE")]
    from: Option<String>,
    /// The highest value to check [default: 4 times the model's longest duration or largest parameter]
    #[arg(long, value_name = "VALUE")]
    to: Option<String>,
    /// Suggest other settings that make this value of KEY safe, and prove that they do
    #[arg(long, value_name = "VALUE")]
    tolerate: Option<String>,
    /// Show the counterexample at the boundary, and all assumptions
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
        // The options that do not need the model are validated first, because an error in the model
        // replaces the output files, and a usage error must not.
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
