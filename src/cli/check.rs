//! `fencepost check`: plans the checks, runs them and writes the reports.
//!
//! A *configuration* is a model with a variant and overrides applied, and a *plan* says what to
//! check in one configuration. A `Session` runs the searches under shared limits. With `--watch`, a
//! `Revision` is the state of the model files between two saves.
//!
//! With `--hosts`, several processes form a *cluster* that shares the search. Process 0 writes the
//! reports, and the other processes are called *workers*.
//!
//! `OutputFiles` decides when the output files change. A usage error leaves them unchanged, whereas
//! an error in the text of a model (`is_in_input`) is written to them.

use std::cell::Cell;
use std::collections::HashSet;
use std::sync::Arc;
use std::time::Instant;

use clap::Args;
use fencepost_check::{Backend, CheckPlan, Conclusion, Mode, Options, Plans, Session, WantedFixes};
use fencepost_loader::{ModelFile, Override};
use fencepost_memory::Exhausted;
use fencepost_pipeline::{Error, Stage};
use fencepost_report::Results;
use fencepost_report::formats::files::resolved;
use fencepost_search::parallel::cluster::Cluster;
use fencepost_semantics::property::PropertyId;
use fencepost_trace::escape::printable;
use indexmap::IndexSet;

use super::errors::{cluster_error, plan_failure};
use super::failure::{Failure, Outcome};
use super::invocation::invocation;
use super::job_args::JobArgs;
use super::model_args::ModelArgs;
use super::output::{emit_report, emit_stderr, painted, stderr_is_terminal};
use super::output_files::OutputFiles;
use super::outputs::Outputs;
use super::overwrite::Inputs;
use super::property_arg::PropertyName;
use super::search_args::SearchArgs;
use super::trace_args::{Destinations, TraceArgs};
use super::unfinished::Schema;
use super::watch::{self, Revision};
use super::{CliError, CliResult, progress, save_expect};
use crate::LoadError;
use crate::resolve::file_kind::FileKind;
use crate::resolve::{self, Input, Skipped};

/// Check a lock or a job in every possible order of steps and faults
///
/// A model describes a lock service, its clients and their data. A property is something that can go wrong, such as a lost
/// update. For each property, `check` either proves that it cannot happen in the model, or prints a counterexample: a
/// sequence of steps in which it does happen.
///
/// A model file can have variants, which are named configurations with expected results. By default, `check` checks every
/// variant and compares the results with the expected results. With --job, --storage, --fencing, --clients, --set or
/// --variant, it checks only that configuration, and exits with 1 if a required property is violated.
///
/// You can choose the required properties with --property, or with `require` in the model. --storage has its own list.
/// Otherwise every violation fails the check, unless you accept it with --accept, the model accepts it, or fencing makes it
/// harmless.
#[derive(Args)]
#[command(mut_arg("hosts", |it| it.hide(false)), mut_arg("process", |it| it.hide(false)))]
#[command(after_help = "Examples:
  fencepost check --fencing off          see a paused client corrupt the data
  fencepost check --fencing reads        prove that fencing tokens prevent it
  fencepost check --job 'on schedule: lock; skip if done; call mail; mark done; unlock'
  fencepost check lease --storage sql    check a lock together with an SQL database
  fencepost check --fencing reads --clients any
  fencepost check --fencing reads --try-faults
  fencepost check my-lock.toml --watch   check again whenever you save the file
  fencepost check --variant unfenced --compare fenced-reads
  fencepost check models/ --save-expect  save the results in the model files
  fencepost check models/ --format human --format junit --out junit.xml
  fencepost check --fencing on --report report/")]
pub(super) struct Check {
    /// The model files, directories or built-in models to check [default: study-guide, a lock on five servers with two
    /// clients]
    #[arg(value_name = "MODEL")]
    models: Vec<String>,

    /// Check the models in subdirectories too, except in hidden directories and behind symbolic links
    #[arg(long, short)]
    recursive: bool,

    #[command(flatten)]
    jobs: JobArgs,

    #[command(flatten)]
    model_args: ModelArgs,

    /// Check only this property, and fail if it is violated (repeatable)
    ///
    /// The property can be built in, or declared by the model. `fencepost explain NAME` describes a built-in property.
    #[arg(long, value_name = "NAME", value_parser = PropertyName, value_delimiter = ',')]
    property: Vec<PropertyId>,

    /// Report a violation of this property, but do not fail because of it (repeatable)
    ///
    /// This option applies when a single configuration is checked.
    #[arg(long, value_name = "NAME", value_parser = PropertyName, value_delimiter = ',', hide_possible_values = true, conflicts_with = "property")]
    accept: Vec<PropertyId>,

    /// Replay each counterexample in this variant, and show the first step that has a different outcome
    #[arg(long, value_name = "VARIANT", conflicts_with_all = ["save_expect", "hosts"])]
    compare: Option<String>,

    /// If the check passes, add one kind of fault at a time, and list the faults that violate a required property
    #[arg(long, conflicts_with = "save_expect")]
    try_faults: bool,

    /// Exit with 1 if there is a warning, such as a parameter that the real system would not allow
    #[arg(long)]
    deny_warnings: bool,

    /// Save the results in the model file as each variant's `expect`, and print what changed instead of a report
    #[arg(long, conflicts_with_all = [
        "job", "storage", "fencing", "clients", "set", "accept", "deny_warnings", "watch", "verbose",
        "format", "out", "trace_format", "trace_out", "report",
    ])]
    save_expect: bool,

    /// Show the full report, with every property, counterexample and assumption
    ///
    /// The full report also has the legend of the timelines, says why a property does not apply, and lists the code that
    /// never runs.
    #[arg(long, short)]
    verbose: bool,

    /// Check again whenever you save the model or one of its code files, until you press Ctrl-C
    ///
    /// Saving a file cancels a search that is still running.
    #[arg(long, conflicts_with = "hosts")]
    watch: bool,

    #[command(flatten)]
    search: SearchArgs,

    #[command(flatten, next_help_heading = "Report output")]
    outputs: Outputs,

    #[command(flatten)]
    trace: TraceArgs,
}

impl Check {
    pub(super) fn run(&self) -> CliResult {
        if self.save_expect {
            return Ok(self.save()?);
        }
        let destinations = self.trace.destinations()?;
        // Once `--watch` has accepted its arguments, every later error is caused by a change to the models.
        let was_accepted = Cell::new(false);
        let check = |revision: Option<&Revision>| {
            self.output_files(&destinations).during(|files| {
                let outcome = self.check(files, &destinations, revision);
                was_accepted.set(was_accepted.get() || files.has_started());
                outcome.map_err(|failure| {
                    let is_in_input = failure.is_in_input || was_accepted.get();
                    failure.in_input_if(is_in_input)
                })
            })
        };
        if !self.watch {
            return check(None);
        }
        let overrides = self.model_args.overrides()?;
        watch::repeat(&self.models, self.recursive, overrides, |revision| {
            check(Some(revision))
        })
    }

    fn output_files(&self, destinations: &Destinations) -> OutputFiles {
        let mut files = OutputFiles::beside(Inputs::of_models(&self.models, self.recursive));
        files.inputs.add(&self.search.hosts);
        if !self.search.is_worker() {
            self.outputs.add_to(&mut files, Schema::Check);
            destinations.add_to(&mut files);
        }
        files
    }

    /// Runs the whole check once. `revision` is `None` without `--watch`.
    fn check(
        &self,
        output_files: &mut OutputFiles,
        destinations: &Destinations,
        revision: Option<&Revision>,
    ) -> Outcome {
        let begin = Instant::now();
        // The options that do not need a model are validated first, because an error in a model
        // replaces the output files, and a usage error must not.
        let set = self
            .jobs
            .before(self.model_args.overrides_with_any_clients()?);
        let cluster = self.search.validate()?;
        let outputs = if destinations.take_standard_output() {
            self.outputs.without_stdout()?
        } else {
            self.outputs.clone()
        };
        let (files, skipped) = self.load(Input::load)?;
        let files = Vec::from_iter(&files);
        let fixes = outputs.wanted_fixes(destinations.has_page());
        let options = Options {
            ends_after_failure: outputs.is_plain_text() && !self.verbose && destinations.is_empty(),
            ..self.options(Mode::Automatic, set, fixes)
        };

        for file in &files {
            output_files.inputs.add_model(&file.origin, &options.set);
        }

        // With one configuration and one property, there is at most one counterexample.
        let is_one = |configurations| configurations == 1 && self.property.len() == 1;
        // The pipeline calls `start` once the plans are valid, and `show` whenever a part of the
        // results is final.
        let start = |plans: &Plans| {
            self.check_engine(&plans.all)?;
            if !self.search.is_worker() {
                destinations.add_counterexamples(
                    output_files,
                    plans,
                    is_one(plans.all.len() + plans.jobs.len()),
                )?;
            }
            output_files.start()?;
            self.session(&plans.all, cluster, begin, revision)
        };
        let mut gap = "";
        let is_outdated = || revision.is_some_and(Revision::is_outdated);
        let show = |stage: Stage, results: Results<'_>| {
            progress::clear_notice();
            if is_outdated() {
                // Ends the check. Nothing is printed, and `--watch` starts it again.
                return Err(CliError::invalid("a model has changed"));
            }
            if !outputs.streams_text() {
                return Ok(());
            }
            // An empty line separates the report on one file from the next.
            let gap = std::mem::replace(&mut gap, if stage == Stage::Advice { "\n" } else { "" });
            emit_report(|| {
                painted(|style| {
                    gap.to_owned() + &stage.text(results, files.len() == 1, style, self.verbose)
                })
            })
        };
        let result = fencepost_pipeline::check(&files, &options, start, show);
        if is_outdated() {
            return Ok(Conclusion::Unknown.exit_code());
        }
        let (reports, session) = result.map_err(|error| failure(error, &files))?;
        // A worker does not have a conclusion of its own, and gets its exit code from process 0.
        if session.is_worker() {
            return Ok(finish(session, Conclusion::Unknown)?);
        }

        let (checks, conclusion) = (&reports.checks, reports.conclusion());
        let mut write = || {
            outputs.write(output_files, &reports, self.verbose)?;
            let is_one = is_one(checks.len() + reports.jobs.len());
            destinations.write(output_files, reports.results(), is_one, &invocation())
        };
        if outputs.is_plain_text() && destinations.is_empty() {
            // The text report is the verdict itself, and does not need more memory than the check
            // already has. It is therefore written without the memory limit.
            write()?;
        } else {
            fencepost_memory::within(self.search.max_memory(), write)
                .map_err(report_too_large)??;
        }
        // Explain how to shrink the first search that a limit has stopped, because that search had
        // the largest share of the limits.
        let stopped = checks
            .iter()
            .find_map(|it| Some((&it.plan, it.stopped_search()?)));
        if let Some((plan, search)) = stopped
            && let Some(file) = files.iter().find(|file| file.origin == plan.origin)
            && let Some(note) = super::shrink::note(file, plan, search)
        {
            emit_stderr(&note);
        }
        emit_notes(&[skipped.notes(&origins(&files)), reports.notes].concat());
        Ok(finish(session, conclusion)?)
    }

    /// Runs the check for `--save-expect`, and writes the verdicts into the model files.
    fn save(&self) -> Outcome {
        let begin = Instant::now();
        let cluster = self.search.validate()?;
        let (mut recordings, skipped) = self.load(save_expect::open)?;
        // Two arguments can name the same file, which must be saved only once.
        let mut seen = HashSet::new();
        recordings.retain(|it| seen.insert(resolved(&it.path)));
        let files = Vec::from_iter(recordings.iter().map(|it| &it.file));
        let options = self.options(Mode::Expectations, Vec::new(), WantedFixes::None);
        let start = |plans: &Plans| {
            self.check_engine(&plans.all)?;
            self.session(&plans.all, cluster, begin, None)
        };
        let (reports, session) = fencepost_pipeline::check(&files, &options, start, |_, _| Ok(()))
            .map_err(|error| failure(error, &files))?;
        if session.is_worker() {
            return Ok(finish(session, Conclusion::Unknown)?);
        }
        let conclusion = save_expect::save(&recordings, reports.results())?;
        emit_notes(&[skipped.notes(&origins(&files)), reports.notes].concat());
        Ok(finish(session, conclusion)?)
    }

    /// Rejects `--engine` and `--hosts` if they cannot apply because every plan has real durations.
    fn check_engine(&self, plans: &[Arc<CheckPlan>]) -> Result<(), CliError> {
        // If some variants count ticks, the options apply to those variants, and the variants with
        // real durations use their own engine, the zone engine.
        if plans.iter().all(|it| it.model.program.timing.is_some()) {
            plans.iter().try_for_each(|it| self.search.check_plan(it))?;
        }
        Ok(())
    }

    fn session(
        &self,
        plans: &[Arc<CheckPlan>],
        cluster: Option<Cluster>,
        begin: Instant,
        revision: Option<&Revision>,
    ) -> Result<Session, CliError> {
        progress::clear_notice();
        let mut session = self.search.session(cluster, begin, revision)?;
        session.notify = stderr_is_terminal().then_some(progress::show_notice);
        if matches!(session.backend, Backend::Cluster(..)) && !session.is_worker() {
            emit_notes(unshared(plans).as_slice());
        }
        Ok(session)
    }

    /// Opens every model that the arguments name. Also returns what was skipped in directories. If
    /// any model fails, the failure has the errors of all models.
    fn load<T>(
        &self,
        open: fn(Input) -> Result<T, LoadError>,
    ) -> Result<(Vec<T>, Skipped), Failure> {
        let default = [self.jobs.default_model().to_owned()];
        let models = if self.models.is_empty() {
            &default[..]
        } else {
            &self.models
        };
        let (mut files, mut failures, mut skipped) = (Vec::new(), Vec::new(), Skipped::default());
        // A model that does not exist is a usage error, and not an error in the text of an input.
        let mut all_exist = true;
        for input in models
            .iter()
            .flat_map(|it| resolve::inputs(it, self.recursive, &mut skipped))
        {
            all_exist &= input.is_ok();
            match input.and_then(open) {
                Ok(file) => files.push(file),
                Err(failure) => failures.push(failure),
            }
        }
        if !failures.is_empty() {
            let failure = Failure::of_models(&failures).in_input_if(all_exist);
            return Err(failures.iter().fold(failure, |failure, model| {
                failure.after_reading(&model.origin, FileKind::Model)
            }));
        }
        Ok((files, skipped))
    }

    fn options(&self, mode: Mode, set: Vec<Override>, fixes: WantedFixes) -> Options {
        Options {
            mode,
            variant: self.model_args.variant.clone(),
            set,
            property: self.property.clone(),
            accept: self.accept.clone(),
            compare: self.compare.clone(),
            deny_warnings: self.deny_warnings,
            try_faults: self.try_faults,
            fixes,
            ends_after_failure: false,
        }
    }
}

/// Converts an error of the pipeline. Options that do not fit a model are reported in the same way
/// as a model that does not load.
fn failure(error: Error<CliError>, files: &[&ModelFile]) -> Failure {
    let Error::Plan((origin, error)) = error else {
        return CliError::from(error).into();
    };
    let failed = plan_failure(origin, error);
    // The mistake is in the model if it also occurs without any option.
    let is_in_model = |file: &&ModelFile| {
        let error = Options::default().plan(&[file]).err();
        error.is_some_and(|(origin, error)| plan_failure(origin, error).errors == failed.errors)
    };
    let mut suspects = files.iter().filter(|file| file.origin == failed.origin);
    let is_in_input = suspects.any(is_in_model);
    Failure::of_models(&[failed]).in_input_if(is_in_input)
}

fn report_too_large(exhausted: Exhausted) -> CliError {
    let (limit, remedy) = match exhausted {
        Exhausted::Limit(bytes) => (
            format!("the limit of {} MiB", bytes >> 20),
            "increase --max-memory",
        ),
        Exhausted::System => ("the system has left".to_owned(), "provide more memory"),
    };
    CliError::invalid(format!(
        "a report was not written, because it needs more memory than {limit}\n  {remedy}, or select one --property or one --trace-format"
    ))
}

fn origins<'a>(files: &[&'a ModelFile]) -> Vec<&'a str> {
    files.iter().map(|it| it.origin.as_str()).collect()
}

/// A note that lists the parts of the check which process 0 of a cluster must search alone. `None`
/// if there are no such parts.
fn unshared(plans: &[Arc<CheckPlan>]) -> Option<String> {
    let mut parts = IndexSet::new();
    for plan in plans {
        let program = &plan.model.program;
        let has_progress = plan.properties.iter().any(|id| id.is_liveness(program));
        parts.extend(has_progress.then_some("liveness properties"));
        parts.extend(program.timing.is_some().then_some("timed variants"));
        parts.extend(plan.has_any_clients().then_some("any number of clients"));
        parts.extend(
            program
                .has_ambiguous_snapshots()
                .then_some("snapshots of tables"),
        );
    }
    let parts = Vec::from_iter(parts).join(", and for ");
    (!parts.is_empty()).then(|| {
        format!(
            "process 0 searches alone for {parts}. If it runs out of memory, the other results \
             are still valid"
        )
    })
}

/// Ends the session and returns the exit code. In a cluster, every process gets the exit code of
/// process 0.
fn finish(session: Session, conclusion: Conclusion) -> CliResult {
    let Backend::Cluster(_, cluster) = session.backend else {
        return Ok(conclusion.exit_code());
    };
    let (name, own) = (
        cluster.name(),
        cluster.reports().then(|| conclusion.exit_code()),
    );
    let code = cluster.finish(own).map_err(cluster_error)?;
    if own.is_none() {
        emit_stderr(&format!("{name} has finished; process 0 prints the report"));
    }
    Ok(code)
}

/// Prints the notes on standard error, so that they appear with every report format.
fn emit_notes(notes: &[String]) {
    for note in notes {
        emit_stderr(&format!("note: {}", printable(note)));
    }
}
