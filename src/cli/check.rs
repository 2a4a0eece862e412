//! `fencepost check`: plans jobs, searches them in turn and writes the reports.

use clap::Args;
use fencepost::check::{Conclusion, Configuration, Job, Request, Run};
use fencepost::report::human;
use fencepost_loader::ModelFile;
use fencepost_semantics::property::PropertyId;

use super::errors::{plan_error, spec_errors};
use super::invocation::invocation;
use super::model_args::ModelArgs;
use super::output::{emit, emit_stderr, painted, wants_color};
use super::outputs::Outputs;
use super::property_arg::PropertyName;
use super::search_args::SearchArgs;
use super::trace_args::TraceArgs;
use super::{CliError, CliResult};

/// Check a model's properties over all schedules
///
/// By default, checks every variant against the verdicts that its file expects. With --fencing, --set or
/// --variant, checks that one configuration and exits with 1 if a deciding property is violated: one
/// that the model states or its fencing rule guarantees, or one selected with --property.
#[derive(Args)]
#[command(after_help = "Examples:
  fencepost check --fencing off          the study-guide model without fencing
  fencepost check --fencing on           the same with fencing tokens
  fencepost check                        every variant of the study guide
  fencepost check models/                every model file of a directory
  fencepost check no-expiry --variant unfenced
  fencepost check --set lock.servers=51 --property stale-overwrite
  fencepost check models/ --format human --format junit --out junit.xml
  fencepost check models/ --format human --format github   in GitHub Actions
  fencepost check --fencing on --report report/
  fencepost check --fencing on --property lost-update --trace-format mermaid")]
pub(super) struct Check {
    /// Model files, directories or built-in model names [default: study-guide]
    #[arg(value_name = "MODEL")]
    models: Vec<String>,

    #[command(flatten)]
    model_args: ModelArgs,

    /// Check only this property, predefined or declared by the model, and require it under any fencing rule (repeatable)
    #[arg(long, value_name = "NAME", value_parser = PropertyName)]
    property: Vec<PropertyId>,

    /// Also show why properties are not asked, the code that never runs, and details of every variant
    #[arg(long, short)]
    verbose: bool,

    #[command(flatten)]
    search: SearchArgs,

    #[command(flatten)]
    outputs: Outputs,

    #[command(flatten)]
    trace: TraceArgs,
}

impl Check {
    pub(super) fn run(&self) -> CliResult {
        let (files, jobs) = self.jobs()?;
        let is_one = jobs.len() == 1 && self.property.len() == 1;
        let destinations = self.trace.destinations(is_one)?;
        let outputs = match destinations.take_standard_output() {
            true => self.outputs.without_stdout()?,
            false => self.outputs.clone(),
        };
        outputs.check_files(&jobs)?;
        // Beside variants in ticks, to which the options apply, timed variants use the zone engine.
        if jobs.iter().all(|job| job.model.program.timing.is_some()) {
            jobs.iter().try_for_each(|job| self.search.check_job(job))?;
        }
        let search = self.search.search()?;
        let options = human::ReportOptions {
            color: wants_color(),
            invocation: invocation(),
        };
        let mut runs: Vec<Run> = Vec::new();
        for model in jobs.chunk_by(|job, next| job.origin == next.origin) {
            let start = runs.len();
            for configuration in model.chunk_by(Job::is_continued_by) {
                runs.extend(search.run_configuration(configuration)?);
            }
            if outputs.streams_text() {
                let gap = if start == 0 { "" } else { "\n" };
                emit(painted(&options, |options| {
                    gap.to_owned() + &human::models(&runs[start..], options, self.verbose)
                }))?;
            }
        }
        if search.is_worker() {
            return search.wait_for_report();
        }
        let conclusion = Configuration::all(&runs)
            .map(Configuration::conclusion)
            .max()
            .unwrap_or(Conclusion::Holds);
        outputs.write(&runs, conclusion, &options, self.verbose)?;
        destinations.write(&runs, conclusion, &options.invocation)?;
        // The limits are shared, so the first search that was cut off has used them up.
        if let Some(run) = runs.iter().find(|run| run.outcome.cut_off.is_some())
            && let Some(file) = files.iter().find(|file| file.origin == run.job.origin)
            && let Some(note) = super::shrink::note(file, run)
        {
            emit_stderr(&note);
        }
        search.finish(conclusion.exit_code())
    }

    fn jobs(&self) -> Result<(Vec<ModelFile>, Vec<Job>), CliError> {
        let overrides = self.model_args.overrides()?;
        let default = [fencepost_loader::DEFAULT_MODEL.to_string()];
        let models = if self.models.is_empty() {
            &default[..]
        } else {
            &self.models
        };
        let (mut files, mut jobs) = (Vec::new(), Vec::new());
        for argument in models {
            for file in fencepost::resolve(argument).map_err(spec_errors)? {
                let variant = self.model_args.variant.as_deref();
                let planned = Request::new(&file, &overrides, &self.property).jobs(variant);
                jobs.extend(planned.map_err(plan_error)?);
                files.push(file);
            }
        }
        Ok((files, jobs))
    }
}
