//! `fencepost run`: executes one schedule file and reports its violations.
//!
//! A *schedule* fixes one execution of a model or of jobs. A counterexample is saved as a schedule
//! with a `path`, which lists every event.

use std::path::Path;

use clap::Args;
use fencepost_check::Conclusion;
use fencepost_check::plan::arguments::all_arguments;
use fencepost_document::SpecError;
use fencepost_document::wording::for_a_shell;
use fencepost_loader::jobs::harms;
use fencepost_loader::origin::is_built_in;
use fencepost_loader::{Override, Properties};
use fencepost_report::formats::run as report;
use fencepost_report::job::run::JobRun;
use fencepost_schedule::{ScheduleFile, catalogue};

use super::errors::{spec_error, spec_errors};
use super::failure::{Failure, Outcome};
use super::invocation::{invocation, report_options};
use super::model_args::{OverrideArgs, print_omissions, print_problems};
use super::output_files::OutputFiles;
use super::outputs::SingleOutput;
use super::property_arg::PropertyName;
use super::unfinished::Schema;
use super::{CliError, CliResult};
use crate::PropertyId;
use crate::resolve::file_kind::SCHEDULE;

/// Run a model through one given sequence of steps, and report what goes wrong
///
/// The sequence is called a schedule, and lists who acts at which tick of the model's clock. If the schedule has a step that
/// the model does not allow, `run` reports an error.
///
/// `run` exits with 1 if the run violates a required property. As in `check`, you can choose the required properties with
/// --property, or with `require` in the model. A run without a violation proves nothing about other schedules. Use `check`
/// to search all of them.
#[derive(Args)]
#[command(after_help = "Examples:
  fencepost run study-guide              run a built-in schedule
  fencepost run study-guide --fencing on
  fencepost run kleppmann-2016
  fencepost run recheck-too-early --set lock.ttl=9
  fencepost run my-story.toml            run your own schedule")]
pub(super) struct Run {
    /// A schedule file, or the name of a built-in schedule: study-guide, kleppmann-2016,
    /// recheck-too-early, restart-forgets-the-fence
    #[arg(value_name = "SCHEDULE")]
    schedule: String,

    #[command(flatten)]
    changes: OverrideArgs,

    /// Fail only if this property is violated; it can be built in or declared by the model (repeatable)
    #[arg(long, value_name = "NAME", value_parser = PropertyName, hide_possible_values = true, value_delimiter = ',')]
    property: Vec<PropertyId>,

    /// Show the source lines, the calls and the changed variables of every step
    #[arg(long, short)]
    verbose: bool,

    #[command(flatten)]
    output: SingleOutput,
}

impl Run {
    pub(super) fn run(&self) -> CliResult {
        let mut files = OutputFiles::default();
        files.inputs.add([&self.schedule]);
        self.output.outputs().add_to(&mut files, Schema::Run);
        files.during(|files| {
            fencepost_memory::within(None, || self.execute(files)).map_err(|_| {
                CliError::invalid(
                    "the run needs more memory than the system has left\n  stop the run earlier \
                     with `until`, or increase `time.step`",
                )
            })?
        })
    }

    /// Adds to the error a command that saves the schedule again. This applies only to a saved
    /// counterexample that its built-in model no longer allows.
    fn with_upgrade_step(
        &self,
        error: SpecError,
        file: &ScheduleFile,
        subject: &dyn Properties,
    ) -> SpecError {
        // A saved schedule names its property only in its summary.
        let mut words = file
            .summary
            .iter()
            .flat_map(|summary| summary.split([' ', ':', ',']));
        let property =
            words.find(|word| subject.check_known((*word).into(), &SpecError::new).is_ok());
        // If the schedule runs without overrides, the cause is the user's options and not a change
        // of the model.
        if !is_built_in(&file.model.origin) || !file.has_path() || file.run(&[]).is_ok() {
            return error;
        }
        let model = file.model.argument();
        let mut words = vec!["check".to_owned(), model.to_owned()];
        for (flag, value) in [("--variant", file.variant()), ("--property", property)] {
            words.extend(
                value
                    .into_iter()
                    .flat_map(|value| [flag, value])
                    .map(String::from),
            );
        }
        words.extend(file.overrides(&[]).iter().flatten().flat_map(all_arguments));
        words.extend(["--trace-out".to_owned(), self.schedule.clone()]);
        let words = Vec::from_iter(words.iter().map(|word| for_a_shell(word)));
        error
            .note(format!(
                "if an earlier release saved this schedule, the built-in model `{model}` has \
                 changed since then"
            ))
            .help([format!("save it again: fencepost {}", words.join(" "))])
    }

    /// Checks that the named properties fit the model or the jobs of the schedule.
    fn check_properties(
        &self,
        file: &ScheduleFile,
        subject: &dyn Properties,
    ) -> Result<(), CliError> {
        for &id in &self.property {
            let error = |title: String| SpecError::new(title).in_file(&file.model.origin);
            subject.check_known(id, &error).map_err(spec_error)?;
            if let Some(reason) = subject.reason_to_skip(id) {
                return Err(spec_error(error(format!(
                    "`{id}` does not apply: {reason}"
                ))));
            }
        }
        Ok(())
    }

    /// Runs a schedule of jobs, which are described in one line each instead of by a model.
    fn execute_jobs(
        &self,
        file: &ScheduleFile,
        overrides: &[Override],
        files: &mut OutputFiles,
    ) -> Outcome {
        let jobs = &file.job_set(overrides).map_err(spec_errors)?;
        self.check_properties(file, &jobs.design)?;
        files.start()?;
        let execution = file.run_jobs(jobs).map_err(spec_errors)?;
        print_omissions(&jobs.omissions);
        let required = if self.property.is_empty() {
            jobs.required - jobs.accepted
        } else {
            harms(&self.property)
        };
        let run = JobRun {
            file,
            jobs,
            execution,
            required,
        };
        let search = run.search(overrides, &invocation()).map_err(spec_error)?;
        self.output.write(
            files,
            |color| run.text(&self.schedule, &search, &report_options(color)),
            || run.json(),
        )?;
        Ok(run.conclusion().exit_code())
    }

    fn execute(&self, files: &mut OutputFiles) -> Outcome {
        let overrides = self.changes.overrides()?;
        let file = catalogue::resolve(&self.schedule).map_err(|errors| {
            let path = Path::new(&self.schedule);
            let failure = Failure::from(spec_errors(errors)).after_reading(path, SCHEDULE);
            failure.in_input_if(path.exists() && !path.is_dir())
        })?;
        files.inputs.add_model(&file.model.origin, &overrides);
        if file.model.has_jobs() {
            return self.execute_jobs(&file, &overrides, files);
        }
        let model = file.in_model(&overrides).map_err(spec_errors)?;
        self.check_properties(&file, &model)?;
        files.start()?;

        let mut execution = file.run(&overrides).map_err(|errors| {
            let explained =
                (errors.into_iter()).map(|error| self.with_upgrade_step(error, &file, &model));
            spec_errors(explained.collect())
        })?;
        print_problems(&execution.model);
        if !self.property.is_empty() {
            execution = execution.requiring(&self.property);
        }
        // `search` is the `check` command that searches all schedules, for the report to suggest.
        let search =
            report::search(&file, &overrides, &execution, &invocation()).map_err(spec_error)?;
        let text = |color| {
            report::run(
                &self.schedule,
                &file,
                &search,
                &execution,
                &report_options(color),
                self.verbose,
            )
        };
        let conclusion = if !execution.passed() {
            Conclusion::Fails
        } else if execution.model.omissions.is_empty() {
            Conclusion::Holds
        } else {
            Conclusion::Unknown
        };
        self.output.write(files, text, || {
            report::json(&file, &execution, conclusion.exit_code())
        })?;
        Ok(conclusion.exit_code())
    }
}
