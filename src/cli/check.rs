//! `fencepost check`: plans the checks, runs them and writes the reports.

use std::collections::HashSet;
use std::sync::Arc;
use std::time::Instant;

use clap::Args;
use fencepost_loader::{ModelFile, Override, SpecError};
use fencepost_semantics::property::PropertyId;
use fencepost_trace::escape::printable;

use super::errors::{plan_failure, spec_error};
use super::invocation::invocation;
use super::model_args::ModelArgs;
use super::output::{emit, emit_stderr, painted, wants_color};
use super::outputs::Outputs;
use super::property_arg::PropertyName;
use super::search_args::SearchArgs;
use super::session::Session;
use super::trace_args::TraceArgs;
use super::watch::{self, Revision};
use super::{CliError, CliResult, named_properties, save_expect};
use crate::LoadError;
use crate::check::{CheckPlan, CheckResult, Conclusion, Request, RequestError};
use crate::report::ReportOptions;
use crate::report::formats::files::place;
use crate::report::formats::text;
use crate::resolve::{self, Input, Skipped};

/// Check a model's properties over all schedules
///
/// By default, checks every variant against the verdicts that its file expects. With --fencing, --clients,
/// --set or --variant, checks that one configuration and exits with 1 if a required property is violated.
///
/// --property or the model's `require` selects the required properties. Without either, every violation fails
/// except those that the report calls a note or tolerated.
#[derive(Args)]
#[command(mut_arg("hosts", |it| it.hide(false)), mut_arg("process", |it| it.hide(false)))]
#[command(after_help = "Examples:
  fencepost check --fencing off          the study-guide model without fencing
  fencepost check --fencing on           the same with fencing tokens
  fencepost check --fencing reads --clients any
  fencepost check --fencing reads --try-faults
  fencepost check                        every variant of the study guide
  fencepost check models/                every model file of a directory
  fencepost check models/ --recursive --deny-warnings
  fencepost check models/ --save-expect   record the verdicts in the files
  fencepost check my-lock.toml --watch   again after each save
  fencepost check no-expiry --variant unfenced
  fencepost check --variant unfenced --compare fenced-reads
  fencepost check --set lock.servers=51 --property stale-overwrite
  fencepost check models/ --format human --format junit --out junit.xml
  fencepost check models/ --format human --format github   in GitHub Actions
  fencepost check --fencing on --report report/
  fencepost check --fencing on --property lost-update --trace-format mermaid")]
pub(super) struct Check {
    /// Model files, directories or built-in model names [default: study-guide]
    #[arg(value_name = "MODEL")]
    models: Vec<String>,

    /// Also check the models in subdirectories, except hidden ones and symbolic links
    #[arg(long, short)]
    recursive: bool,

    #[command(flatten)]
    model_args: ModelArgs,

    /// Check only this property, predefined or declared by the model, and require it (repeatable)
    ///
    /// Of several models, those to which it does not apply are skipped.
    #[arg(long, value_name = "NAME", value_parser = PropertyName, value_delimiter = ',')]
    property: Vec<PropertyId>,

    /// Report a violation of this property without failing, in a check of one configuration (repeatable)
    #[arg(long, value_name = "NAME", value_parser = PropertyName, value_delimiter = ',', hide_possible_values = true, conflicts_with = "property")]
    accept: Vec<PropertyId>,

    /// Replay each counterexample's schedule in this variant, and say where its outcome first differs
    ///
    /// Without it, the schedule is replayed with the checked fix, if there is one. The variant is searched too, which
    /// does not change the exit code. --fencing, --clients and --set apply to both sides.
    #[arg(long, value_name = "VARIANT", conflicts_with_all = ["save_expect", "hosts"])]
    compare: Option<String>,

    /// After a pass, add one kind of fault at a time, and list those that break a required property
    ///
    /// Of a model's variants, the passing one with the fewest violations is tried. The exit code does not change.
    #[arg(long, conflicts_with = "save_expect")]
    try_faults: bool,

    /// Exit with 1 if there is a warning, such as a vacuous proof
    #[arg(long)]
    deny_warnings: bool,

    /// Write the verdicts into each variant's `expect`, and print what changed instead of a report
    ///
    /// Comments and layout are kept. A file without variants gets one. An unknown verdict is never recorded.
    #[arg(long, conflicts_with_all = [
        "fencing", "clients", "set", "accept", "deny_warnings", "watch", "verbose",
        "format", "out", "trace_format", "trace_out", "report",
    ])]
    save_expect: bool,

    /// Show every verdict, counterexample and assumption, the legend, why properties are not asked, and the code that never runs
    #[arg(long, short)]
    verbose: bool,

    /// Check again whenever a model or one of its code files is saved, until Ctrl-C; a save cancels a running search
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
        match self.watch {
            false if self.save_expect => self.save(),
            true => watch::repeat(
                &self.models,
                self.recursive,
                self.model_args.overrides()?,
                |it| self.check(Some(it)),
            ),
            false => self.check(None),
        }
    }

    fn check(&self, revision: Option<&Revision>) -> CliResult {
        let begin = Instant::now();
        let overrides = self.model_args.overrides_with_any_clients()?;
        let (files, skipped) = self.load(Input::load, |it| it)?;
        let (plans, notes) = self.plans(&Vec::from_iter(&files), &overrides, &skipped)?;
        let mut compared = self.compared(&files, &plans)?;
        let is_one = plans.len() == 1 && self.property.len() == 1;
        let destinations = self.trace.destinations(is_one)?;
        let outputs = match destinations.take_standard_output() {
            true => self.outputs.without_stdout()?,
            false => self.outputs.clone(),
        };
        outputs.check_files(files.iter().map(|it| &it.origin))?;
        let mut session = self.session(&plans, begin, revision)?;
        let options = report_options();
        let stream = |model: &[CheckResult], is_first: bool| {
            if !outputs.streams_text() {
                return Ok(());
            }
            let gap = if is_first { "" } else { "\n" };
            emit(painted(&options, |options| {
                gap.to_owned() + &text::models(model, options, self.verbose)
            }))
        };
        let mut checks = Vec::new();
        for model in plans.chunk_by(|plan, next| plan.origin == next.origin) {
            let start = checks.len();
            checks.extend(session.check(model)?);
            let wanted = outputs.wanted_fixes(model.len() == plans.len(), destinations.has_page());
            session.advise(&mut checks[start..], wanted);
            if let Some(other) = compared.take() {
                session.compare(&mut checks[start], other)?;
            }
            if revision.is_some_and(Revision::is_outdated) {
                return Ok(Conclusion::Unknown.exit_code());
            }
            if !self.try_faults && !session.is_worker() {
                stream(&checks[start..], start == 0)?;
            }
        }
        if session.is_worker() {
            return session.wait_for_report();
        }
        // After all checks, so that it takes nothing of the limits that a verdict needs.
        if self.try_faults {
            let models = checks.chunk_by_mut(|one, next| one.plan.origin == next.plan.origin);
            for (index, model) in models.enumerate() {
                session.try_faults(model);
                if revision.is_some_and(Revision::is_outdated) {
                    return Ok(Conclusion::Unknown.exit_code());
                }
                stream(model, index == 0)?;
            }
        }
        let conclusions = checks.iter().map(CheckResult::conclusion);
        let conclusion = conclusions.max().unwrap_or(Conclusion::Holds);
        outputs.write(&checks, conclusion, &options, self.verbose)?;
        destinations.write(&checks, conclusion, &options.invocation)?;
        // The first search that was cut off had the largest share of the limits.
        let stopped = checks
            .iter()
            .find_map(|it| Some((it.plan(), it.stopped_search()?)));
        if let Some((plan, search)) = stopped
            && let Some(file) = files.iter().find(|file| file.origin == plan.origin)
            && let Some(note) = super::shrink::note(file, plan, search)
        {
            emit_stderr(&note);
        }
        emit_notes(&notes);
        session.finish(conclusion.exit_code())
    }

    fn save(&self) -> CliResult {
        let begin = Instant::now();
        let (mut recordings, skipped) = self.load(save_expect::open, |it| &it.file)?;
        let mut seen = HashSet::new();
        recordings.retain(|it| seen.insert(place(&it.path)));
        let files = Vec::from_iter(recordings.iter().map(|it| &it.file));
        let (plans, notes) = self.plans(&files, &[], &skipped)?;
        let mut session = self.session(&plans, begin, None)?;
        let checks = session.check(&plans)?;
        if session.is_worker() {
            return session.wait_for_report();
        }
        let conclusion = save_expect::save(&recordings, &checks, &report_options())?;
        emit_notes(&notes);
        session.finish(conclusion.exit_code())
    }

    fn session(
        &self,
        plans: &[Arc<CheckPlan>],
        begin: Instant,
        revision: Option<&Revision>,
    ) -> Result<Session, CliError> {
        // Beside variants in ticks, to which the options apply, timed variants use the zone engine.
        if plans.iter().all(|it| it.model.program.timing.is_some()) {
            plans.iter().try_for_each(|it| self.search.check_plan(it))?;
        }
        let mut session = self.search.session(begin, revision)?;
        session.reserve_for(plans);
        Ok(session)
    }

    /// Opens every model, or reports all that do not load.
    fn load<T>(
        &self,
        open: fn(Input) -> Result<T, LoadError>,
        file: fn(&T) -> &ModelFile,
    ) -> Result<(Vec<T>, Skipped), CliError> {
        let default = [fencepost_loader::DEFAULT_MODEL.to_string()];
        let models = if self.models.is_empty() {
            &default[..]
        } else {
            &self.models
        };
        let (mut files, mut failures, mut skipped) = (Vec::new(), Vec::new(), Skipped::default());
        for input in models
            .iter()
            .flat_map(|it| resolve::inputs(it, self.recursive, &mut skipped))
        {
            match input.and_then(open) {
                Ok(file) => files.push(file),
                Err(failure) => failures.push(failure),
            }
        }
        if !failures.is_empty() {
            let loaded = Vec::from_iter(files.iter().map(|it| file(it).origin.as_str()));
            return Err(self.outputs.load_errors(&failures, &loaded));
        }
        Ok((files, skipped))
    }

    /// The plans, and notes on all that they leave out.
    fn plans(
        &self,
        files: &[&ModelFile],
        overrides: &[Override],
        skipped: &Skipped,
    ) -> Result<(Vec<Arc<CheckPlan>>, Vec<String>), CliError> {
        let loaded: Vec<_> = files.iter().map(|it| it.origin.as_str()).collect();
        let failed = |file, error: RequestError| {
            self.outputs
                .load_errors(&[plan_failure(file, error)], &loaded)
        };
        let plan = |file, named: &[PropertyId]| {
            let variant = self.model_args.variant.as_deref();
            let request = Request::new(file, overrides, named);
            let planned = match variant.filter(|_| self.save_expect) {
                Some(name) => request.expectations_of(name),
                None => request.plans(variant),
            };
            planned.map_err(|error| failed(file, error))
        };
        let mut notes = skipped.notes(&loaded);
        let mut named = vec![self.property.clone(); files.len()];
        if files.len() > 1 && !self.property.is_empty() {
            let models: Vec<_> = files
                .iter()
                .map(|it| plan(it, &[]))
                .collect::<Result<_, _>>()?;
            named = named_properties::by_model(&models, &self.property, &mut notes)
                .map_err(|error| failed(files[0], error.into()))?;
        }
        let mut plans = Vec::new();
        for (file, named) in files.iter().zip(named) {
            if named.is_empty() && !self.property.is_empty() {
                continue;
            }
            for mut plan in plan(file, &named)? {
                plan.denies_warnings = self.deny_warnings;
                plan.compare.clone_from(&self.compare);
                plans.push(Arc::new(self.accepting(plan)?));
            }
        }
        Ok((plans, notes))
    }

    /// The plan of the variant that `--compare` names.
    fn compared(
        &self,
        files: &[ModelFile],
        plans: &[Arc<CheckPlan>],
    ) -> Result<Option<CheckPlan>, CliError> {
        let Some(variant) = &self.compare else {
            return Ok(None);
        };
        let ([file], [plan, ..]) = (files, plans) else {
            return Err(CliError::InvalidInput(format!(
                "error: --compare takes one model at a time, and there are {}; name one file",
                files.len()
            )));
        };
        let failed = |error| self.outputs.load_errors(&[plan_failure(file, error)], &[]);
        plan.compared(file, variant).map(Some).map_err(failed)
    }

    fn accepting(&self, mut plan: CheckPlan) -> Result<CheckPlan, CliError> {
        let error = |title: String| SpecError::new(title).in_file(&plan.origin);
        for id in &self.accept {
            if plan.checks_expectations() {
                let error = error("--accept does not apply to a check of all variants".to_owned());
                return Err(spec_error(
                    error.help(["choose one with --variant, or change its `expect`"]),
                ));
            }
            plan.model.check_name(*id, error).map_err(spec_error)?;
        }
        plan.accept(&self.accept);
        Ok(plan)
    }
}

fn report_options() -> ReportOptions {
    ReportOptions {
        color: wants_color(),
        invocation: invocation(),
    }
}

/// On standard error, so that they accompany every format.
fn emit_notes(notes: &[String]) {
    for note in notes {
        emit_stderr(&format!("note: {}", printable(note)));
    }
}
