//! `fencepost explore`: checks a model, then serves the Explorer and the timeline page.

use std::io::{self, ErrorKind};
use std::net::SocketAddr;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Instant;
use std::{path, slice, thread};

use anstream::adapter::strip_str;
use clap::Args;
use fencepost_check::{Conclusion, Mode, Options, Plans, Session};
use fencepost_explore::{Address, CheckRequest, Checker, Reloadable, Server, Stateright};
use fencepost_loader::ModelFile;
use fencepost_pipeline::Reports;
use fencepost_report::ReportOptions;
use fencepost_report::formats::links;
use fencepost_semantics::property::PropertyId;
use tempfile::TempDir;

use super::invocation::{default_address, invocation};
use super::job_args::JobArgs;
use super::model_args::{ModelArgs, one_model, print_omissions, print_problems};
use super::output::{emit_report, emit_stderr};
use super::property_arg::PropertyName;
use super::search_args::SearchArgs;
use super::watch::{Revision, Watch, is_on_disk};
use super::{CliError, CliResult};

/// Browse a model's states and counterexamples
///
/// Checks the model, then serves stateright's Explorer and a timeline page, and prints the address to
/// open. Loads the model again whenever it is saved. Runs until Ctrl-C.
#[derive(Args)]
#[command(after_help = "Examples:
  fencepost explore --fencing off
  fencepost explore --fencing on --open
  fencepost explore no-expiry --addr 127.0.0.1:8080")]
pub(super) struct Explore {
    /// Model file or built-in model name [default: study-guide, a lock on five servers with two clients]
    #[arg(value_name = "MODEL")]
    model: Option<String>,

    #[command(flatten)]
    jobs: JobArgs,

    #[command(flatten)]
    model_args: ModelArgs,

    /// Check only this property, predefined or declared by the model (repeatable)
    #[arg(long, value_name = "NAME", value_parser = PropertyName, value_delimiter = ',')]
    property: Vec<PropertyId>,

    /// Report a violation of this property, but not as a failure (repeatable)
    #[arg(long, value_name = "NAME", value_parser = PropertyName, value_delimiter = ',')]
    accept: Vec<PropertyId>,

    /// Replay each counterexample's schedule in this variant, and say where its outcome first differs
    ///
    /// Without it, the schedule is replayed with the checked fix, if there is one. The variant is searched too.
    /// --fencing, --clients and --set apply to both sides.
    #[arg(long, value_name = "VARIANT")]
    compare: Option<String>,

    /// Listen address, as NAME:PORT; port 0 picks a free port
    ///
    /// The server accepts only requests addressed to this name, its IP address or `localhost`.
    #[arg(long, value_name = "ADDRESS", default_value_t = default_address().into())]
    addr: Address,

    /// Open the page in a browser
    #[arg(long)]
    open: bool,

    /// Also print the links to each counterexample
    #[arg(short, long)]
    verbose: bool,

    #[command(flatten)]
    search: SearchArgs,
}

impl Explore {
    pub(super) fn run(&self) -> CliResult {
        let name = (self.model.clone()).unwrap_or_else(|| self.jobs.default_model().to_owned());
        let mut watch = Watch::start(slice::from_ref(&name), false, self.model_args.overrides()?);
        let (server, file, check) = loop {
            let Some(revision) = watch.next() else {
                return Ok(Conclusion::Unknown.exit_code());
            };
            revision.announce();
            let mut server = None;
            let file = one_model("explore", &name)?;
            let check = self.check(&file, &revision, || {
                Server::listen(&self.addr)
                    .map(|it| server = Some(it))
                    .map_err(CliError::invalid)
            })?;
            if let Some(server) = server.filter(|_| !revision.is_outdated()) {
                break (server, file, check);
            }
        };
        if check.results().was_interrupted() {
            // After Ctrl-C, report partial results and do not serve.
            emit_report(|| check.text(&invocation(), false))?;
            return Ok(Conclusion::Unknown.exit_code());
        }
        let path = path::absolute(&name).ok().filter(|it| is_on_disk(it));
        let path = path.map(|it| it.to_string_lossy().into_owned());
        let _directory = enter_empty_directory()?;
        let stateright = start_stateright(check)?;
        let addr = server.addr();
        if !addr.ip().is_loopback() {
            emit_stderr(&format!(
                "note: {addr} can be reached from other machines; anybody there can read this model"
            ));
        }
        print_links(&stateright, addr, self.verbose);
        if self.open {
            open_page(addr);
        }
        let model = Reloadable::with_checker(stateright, self.checker(path.clone(), file));
        let served = match path {
            Some(path) => self.serve_file(&path, server, &model, watch),
            None => server.serve(&model, &watch.quit),
        };
        served.map(|()| 0).map_err(CliError::internal)
    }

    /// Serves until Ctrl-C, and loads the file again after each save.
    fn serve_file(
        &self,
        file: &str,
        server: Server,
        model: &Reloadable,
        watch: Watch,
    ) -> io::Result<()> {
        let addr = server.addr();
        let (served, quit) = (model.clone(), Arc::clone(&watch.quit));
        let serving = thread::Builder::new().spawn(move || {
            let result = catch_unwind(AssertUnwindSafe(|| server.serve(&served, &quit)));
            quit.store(true, Ordering::Relaxed);
            result.unwrap_or_else(|panic| resume_unwind(panic))
        })?;
        for revision in watch {
            revision.announce();
            model.begin_check();
            let check = one_model("explore", file)
                .map_err(CliError::from)
                .and_then(|it| self.check(&it, &revision, || Ok(())));
            if revision.interrupt.load(Ordering::Relaxed) {
                continue;
            }
            match check.and_then(start_stateright) {
                Ok(stateright) => {
                    model.replace(stateright.clone());
                    print_links(&stateright, addr, self.verbose);
                }
                Err(error) => {
                    model.show_error(&plain_text(&error));
                    emit_stderr(error.message());
                    emit_stderr("The previous version is still served.");
                }
            }
        }
        serving.join().unwrap_or_else(|panic| resume_unwind(panic))
    }

    /// `prepare` runs if the model is valid, before the search.
    fn check(
        &self,
        file: &ModelFile,
        revision: &Revision,
        prepare: impl FnOnce() -> Result<(), CliError>,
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
        check_one(file, &options, |plans| {
            prepare()?;
            self.search.reject_hosts("explore")?;
            let session =
                self.search
                    .session(self.search.validate()?, Instant::now(), Some(revision))?;
            for plan in &plans.all {
                self.search.check_plan(plan)?;
                print_problems(&plan.model);
            }
            plans
                .jobs
                .iter()
                .for_each(|plan| print_omissions(&plan.jobs.omissions));
            Ok(session)
        })
    }

    /// Checks the variants and fixes that pages open. A model that has a `path` is read again.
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
            let check = check_one(saved.as_ref().unwrap_or(&file), &options, |plans| {
                plans
                    .all
                    .iter()
                    .try_for_each(|plan| search.check_plan(plan))?;
                search.session_for(request)
            })?;
            match check.results().was_interrupted() {
                true => Err(CliError::invalid("the check was stopped")),
                false => start_stateright(check),
            }
        };
        Arc::new(move |request| serve(request).map_err(|it| plain_text(&it)))
    }
}

fn check_one(
    file: &ModelFile,
    options: &Options,
    start: impl FnOnce(&Plans) -> Result<Session, CliError>,
) -> Result<Reports, CliError> {
    let (reports, _) = fencepost_pipeline::check(&[file], options, start, |_, _| Ok(()))?;
    match reports.checks.iter().find_map(|check| check.model_error()) {
        Some(error) => Err(CliError::InvalidInput(error.render(false))),
        None => Ok(reports),
    }
}

fn plain_text(error: &CliError) -> String {
    strip_str(error.message().as_str()).to_string()
}

/// `reports` has one check.
fn start_stateright(mut reports: Reports) -> Result<Stateright, CliError> {
    let served = match reports.jobs.pop() {
        Some(check) => Stateright::serve_jobs(check),
        None => Stateright::serve(&reports.checks[0]),
    };
    served.map_err(|error| match error.kind() {
        ErrorKind::InvalidInput => CliError::invalid(error),
        _ => CliError::internal(format!(
            "cannot start stateright's Explorer on 127.0.0.1: {error}"
        )),
    })
}

fn print_links(stateright: &Stateright, addr: SocketAddr, verbose: bool) {
    let mut options = ReportOptions::plain(invocation());
    options.invocation.explorer = addr;
    let text = if verbose {
        links::links(&stateright.paths(), &options)
    } else {
        links::start(&options)
    };
    // Keep serving even if standard output is closed.
    let _ = emit_report(|| text.as_str().into());
}

/// Leaves the user's directory, where stateright would serve files from `./ui` in place of its page.
fn enter_empty_directory() -> Result<TempDir, CliError> {
    tempfile::tempdir()
        .and_then(|directory| std::env::set_current_dir(&directory).map(|()| directory))
        .map_err(|error| {
            CliError::invalid(format!(
                "cannot create a temporary directory: {error}; set TMPDIR to a writable one"
            ))
        })
}

/// Uses a thread because some browsers block the caller. Failure is not fatal: the URL is already printed.
fn open_page(addr: SocketAddr) {
    thread::spawn(move || {
        if let Err(error) = open::that(fencepost_report::counterexample::address::stateright_start(
            addr,
        )) {
            emit_stderr(&format!("note: no browser could be opened: {error}"));
        }
    });
}
