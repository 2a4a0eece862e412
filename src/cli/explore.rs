//! `fencepost explore`: checks a model, and gives each result to the [`Site`], the web server, as
//! soon as it is known.
//!
//! The model is checked again after each save. A `Revision` is the state of the model's files
//! between two saves, and becomes *outdated* at the next save. A *preview* is a first result that
//! has only one counterexample. `Pending` tells the pages which part of the result is still
//! missing.

use std::cell::OnceCell;
use std::io::ErrorKind;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::{path, slice};

use anstream::adapter::strip_str;
use clap::Args;
use fencepost_check::job::LostLock;
use fencepost_check::{Conclusion, Mode, Options, Plans, Session, preview};
use fencepost_explore::{Address, CheckRequest, Checker, Pending, Stateright};
use fencepost_loader::ModelFile;
use fencepost_pipeline::{Reports, Stage};
use fencepost_report::Results;
use fencepost_semantics::property::PropertyId;

use super::invocation::{default_address, invocation};
use super::job_args::JobArgs;
use super::model_args::{ModelArgs, one_model, print_omissions, print_problems};
use super::output::{emit_report, emit_stderr};
use super::property_arg::PropertyName;
use super::search_args::SearchArgs;
use super::site::{Announcement, Site};
use super::watch::{Revision, Watch, is_on_disk};
use super::{CliError, CliResult};

/// Step through a model's states and counterexamples in a browser
///
/// `explore` checks the model, starts a web server, and prints the address to open. The server has a page with timelines,
/// and the Explorer of the stateright library, in which you choose each next step yourself. Each result appears as soon as
/// it is known.
///
/// The model is loaded again whenever you save it. Press Ctrl-C to stop the server.
#[derive(Args)]
#[command(after_help = "Examples:
  fencepost explore --fencing off
  fencepost explore --fencing on --open
  fencepost explore no-expiry --addr 127.0.0.1:8080")]
pub(super) struct Explore {
    /// The model file, or the name of a built-in model [default: study-guide, a lock on five servers with two clients]
    #[arg(value_name = "MODEL")]
    model: Option<String>,

    #[command(flatten)]
    jobs: JobArgs,

    #[command(flatten)]
    model_args: ModelArgs,

    /// Check only this property, which can be built in or declared by the model (repeatable)
    #[arg(long, value_name = "NAME", value_parser = PropertyName, value_delimiter = ',')]
    property: Vec<PropertyId>,

    /// Report a violation of this property, but do not count it as a failure (repeatable)
    #[arg(long, value_name = "NAME", value_parser = PropertyName, value_delimiter = ',')]
    accept: Vec<PropertyId>,

    /// Replay each counterexample in this variant, and show the first step that has a different outcome
    ///
    /// The variant is also checked in full. --fencing, --clients and --set apply to both configurations. Without this
    /// option, each counterexample is replayed with the suggested fix, if Fencepost has found and verified a fix.
    #[arg(long, value_name = "VARIANT")]
    compare: Option<String>,

    /// The address on which the server listens, as NAME:PORT; port 0 picks a free port
    ///
    /// The server accepts only requests that are addressed to this name, to its IP address or to `localhost`.
    #[arg(long, value_name = "ADDRESS", default_value_t = default_address().into())]
    addr: Address,

    /// Open the page in a browser
    #[arg(long)]
    open: bool,

    /// Print the links to each counterexample too
    #[arg(short, long)]
    verbose: bool,

    #[command(flatten)]
    search: SearchArgs,
}

impl Explore {
    pub(super) fn run(&self) -> CliResult {
        let name = (self.model.clone()).unwrap_or_else(|| self.jobs.default_model().to_owned());
        let path = path::absolute(&name).ok().filter(|it| is_on_disk(it));
        let path = path.map(|it| it.to_string_lossy().into_owned());
        // `false` means that subdirectories are not watched.
        let watch = Watch::start(slice::from_ref(&name), false, self.model_args.overrides()?);
        let (quit, site) = (Arc::clone(&watch.quit), OnceCell::<Site>::new());
        // This loop waits for each save, and ends at Ctrl-C. The site is started during the first
        // check, once the model and the options are known to be valid.
        for (index, revision) in watch.enumerate() {
            revision.announce();
            let name = match site.get() {
                Some(site) => {
                    site.begin_check();
                    // Starting the site has changed the working directory, so the absolute path is
                    // needed.
                    path.as_ref().unwrap_or(&name)
                }
                None => &name,
            };
            let file = one_model("explore", name).map_err(CliError::from);
            let checked = file.and_then(|file| {
                self.check(&file, &revision, |plans| match site.get() {
                    Some(site) => Ok(site),
                    None => {
                        let new = self.start_site(plans, path.clone(), file.clone(), &quit)?;
                        Ok(site.get_or_init(|| new))
                    }
                })
            });
            match (checked, site.get().filter(|site| site.model.has_result())) {
                // The model was saved again, so the next iteration checks it.
                _ if revision.is_outdated() => {}
                (Ok(_), Some(_)) => {}
                (Ok(reports), None) => {
                    // Ctrl-C has come before the first result.
                    emit_report(|| reports.text(&invocation(), false))?;
                }
                // After an edit, an error does not stop the server.
                (Err(error), Some(site)) if index > 0 => {
                    site.model.show_error(&plain_text(&error));
                    emit_stderr(error.message());
                    emit_stderr("The page still shows the previous version of the model.");
                }
                (Err(error), _) => return Err(error),
            }
        }
        let has_result = site.get().is_some_and(|site| site.model.has_result());
        site.into_inner().map_or(Ok(()), Site::finish)?;
        Ok(if has_result {
            0
        } else {
            Conclusion::Unknown.exit_code()
        })
    }

    /// Starts the server. `plans` has exactly one configuration.
    fn start_site(
        &self,
        plans: &Plans,
        path: Option<String>,
        file: ModelFile,
        quit: &Arc<AtomicBool>,
    ) -> Result<Site, CliError> {
        let name = match plans.jobs.first() {
            Some(plan) => plan.configuration_name(),
            None => plans.all[0].configuration_name(),
        };
        let announcement = Announcement {
            opens_browser: self.open,
            has_links: self.verbose,
        };
        Site::start(
            &self.addr,
            name,
            self.checker(path, file),
            announcement,
            quit,
        )
    }

    /// Checks one revision, and shows each result. `site` is called if the model and the options are valid, before the search.
    fn check<'a>(
        &self,
        file: &ModelFile,
        revision: &Revision,
        site: impl FnOnce(&Plans) -> Result<&'a Site, CliError>,
    ) -> Result<Reports, CliError> {
        let options = Options {
            mode: Mode::FixedClients,
            variant: self.model_args.variant.clone(),
            set: self.jobs.before(self.model_args.overrides()?),
            property: self.property.clone(),
            accept: self.accept.clone(),
            compare: self.compare.clone(),
            ..Options::default()
        };
        let started = OnceCell::<&Site>::new();
        let show = |results: Results<'_>, pending| {
            // The result of an interrupted check does not replace the previous result. But if the
            // pages already show a part of this check, they get the result, so that they stop
            // waiting for it.
            let is_interrupted = revision.interrupt.load(Ordering::Relaxed);
            if let Some(site) = started
                .get()
                .filter(|site| site.has_shown() || !is_interrupted)
            {
                site.show(start_stateright(results)?, pending);
            }
            Ok(())
        };
        let start = |plans: &Plans| {
            self.search.reject_hosts("explore")?;
            self.search.validate()?;
            for plan in &plans.all {
                self.search.check_plan(plan)?;
                print_problems(&plan.model);
            }
            for plan in &plans.jobs {
                print_omissions(&plan.jobs.omissions);
            }
            let site = site(plans)?;
            started.get_or_init(|| site);
            // The preview has a session of its own, so that it takes nothing from the limits of the check.
            let session = || (self.search).session_for_page(&revision.interrupt, &site.progress);
            if let Some(plan) = plans.all.first()
                && let Some(first) = preview(plan, &mut session()?)
            {
                show(Results::of_model(&first.into()), Some(Pending::Verdicts))?;
            }
            session()
        };
        check_one(file, &options, start, |stage, results| {
            // Each stage tells the pages what is still missing. For jobs with a named lock,
            // `awaits_rows` means that the faults which lose the lock have not been searched yet.
            match (stage, results.jobs.first()) {
                (Stage::BeforeJobFix, _) | (Stage::Verdicts, None) => {
                    show(results, Some(Pending::Advice))
                }
                (Stage::Verdicts, Some(jobs))
                    if jobs.lock.as_ref().is_some_and(LostLock::awaits_rows) =>
                {
                    show(results, Some(Pending::Lock))
                }
                (Stage::Table | Stage::Verdicts, _) => Ok(()),
                (Stage::Advice, _) => show(results, None),
            }
        })
    }

    /// Returns the function with which the server checks a variant or a fix when a page opens it. A
    /// model that has a `path` is read from disk again.
    fn checker(&self, path: Option<String>, file: ModelFile) -> Checker {
        let (search, property) = (self.search.clone(), self.property.clone());
        let serve = move |request: &CheckRequest| {
            let saved = path
                .as_ref()
                .map(|it| one_model("explore", it))
                .transpose()?;
            let options = Options {
                mode: Mode::FixedClients,
                variant: request.selection.variant.clone(),
                set: request.selection.overrides.clone(),
                property: property.clone(),
                accept: request.selection.accept.clone(),
                ..Options::default()
            };
            let start = |plans: &Plans| {
                for plan in &plans.all {
                    search.check_plan(plan)?;
                }
                search.session_for_page(&request.interrupt, &request.progress)
            };
            let file = saved.as_ref().unwrap_or(&file);
            let reports = check_one(file, &options, start, |_, _| Ok(()))?;
            if reports.results().was_interrupted() {
                Err(CliError::invalid("the check was stopped"))
            } else {
                start_stateright(reports.results())
            }
        };
        Arc::new(move |request| serve(request).map_err(|it| plain_text(&it)))
    }
}

/// Runs the pipeline on one file. An error in the model ends the check, and the results with that
/// error are not passed to `show`.
fn check_one(
    file: &ModelFile,
    options: &Options,
    start: impl FnOnce(&Plans) -> Result<Session, CliError>,
    show: impl Fn(Stage, Results<'_>) -> Result<(), CliError>,
) -> Result<Reports, CliError> {
    let show = |stage, results: Results<'_>| match results
        .models
        .iter()
        .find_map(|check| check.model_error())
    {
        Some(error) => Err(CliError::InvalidInput(error.render(false))),
        None => show(stage, results),
    };
    Ok(fencepost_pipeline::check(&[file], options, start, show)?.0)
}

fn plain_text(error: &CliError) -> String {
    strip_str(error.message().as_str()).to_string()
}

/// Starts stateright's Explorer for the results, which have exactly one check.
fn start_stateright(results: Results<'_>) -> Result<Stateright, CliError> {
    let served = match results.jobs.first() {
        Some(check) => Stateright::serve_jobs(check.clone()),
        None => Stateright::serve(&results.models[0]),
    };
    served.map_err(|error| match error.kind() {
        ErrorKind::InvalidInput => CliError::invalid(error),
        _ => CliError::internal(format!(
            "cannot start stateright's Explorer on 127.0.0.1: {error}"
        )),
    })
}
