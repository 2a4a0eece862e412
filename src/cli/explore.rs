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
use fencepost_check::{CheckPlan, CheckResult, Conclusion, Mode, Options};
use fencepost_explore::{Address, Reloadable, Server, Stateright};
use fencepost_report::ReportOptions;
use fencepost_report::formats::{links, text};
use fencepost_semantics::property::PropertyId;
use tempfile::TempDir;

use super::invocation::{default_address, invocation};
use super::model_args::{ModelArgs, one_model, warn_about_limits};
use super::output::{emit, emit_stderr};
use super::property_arg::PropertyName;
use super::search_args::SearchArgs;
use super::watch::{Revision, Watch, is_on_disk};
use super::{CliError, CliResult};

/// Browse a model's states and counterexamples
///
/// Checks the model, then serves stateright's Explorer and a timeline page, and prints links to each
/// counterexample. Loads the model again whenever it is saved. Runs until Ctrl-C.
#[derive(Args)]
#[command(after_help = "Examples:
  fencepost explore --fencing off
  fencepost explore --fencing on --open
  fencepost explore no-expiry --addr 127.0.0.1:8080")]
pub(super) struct Explore {
    /// Model file or built-in model name
    #[arg(value_name = "MODEL", default_value = fencepost_loader::DEFAULT_MODEL)]
    model: String,

    #[command(flatten)]
    model_args: ModelArgs,

    /// Check only this property, predefined or declared by the model (repeatable)
    #[arg(long, value_name = "NAME", value_parser = PropertyName, value_delimiter = ',')]
    property: Vec<PropertyId>,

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

    #[command(flatten)]
    search: SearchArgs,
}

impl Explore {
    pub(super) fn run(&self) -> CliResult {
        let mut watch = Watch::start(
            slice::from_ref(&self.model),
            false,
            self.model_args.overrides()?,
        );
        let (server, check) = loop {
            let Some(revision) = watch.next() else {
                return Ok(Conclusion::Unknown.exit_code());
            };
            revision.announce();
            let mut server = None;
            let check = self.check(&self.model, &revision, || {
                Server::listen(&self.addr)
                    .map(|it| server = Some(it))
                    .map_err(CliError::invalid)
            })?;
            if let Some(server) = server.filter(|_| !revision.is_outdated()) {
                break (server, check);
            }
        };
        if check.was_interrupted() {
            // After Ctrl-C, report partial results and do not serve.
            let options = ReportOptions::plain(invocation());
            emit(&text::report(&[check], &options))?;
            return Ok(Conclusion::Unknown.exit_code());
        }
        let file = path::absolute(&self.model).ok().filter(|it| is_on_disk(it));
        let _directory = enter_empty_directory()?;
        let stateright = start_stateright(&check)?;
        let addr = server.addr();
        if !addr.ip().is_loopback() {
            emit_stderr(&format!(
                "note: {addr} can be reached from other machines; anybody there can read this model"
            ));
        }
        print_links(&stateright, addr);
        if self.open {
            open_page(addr);
        }
        let served = match file {
            Some(file) => self.serve_file(&file.to_string_lossy(), server, stateright, watch),
            None => server.serve_with(&stateright, &watch.quit),
        };
        served.map(|()| 0).map_err(CliError::internal)
    }

    /// Serves until Ctrl-C, and loads the file again after each save.
    fn serve_file(
        &self,
        file: &str,
        server: Server,
        stateright: Stateright,
        watch: Watch,
    ) -> io::Result<()> {
        let (addr, model) = (server.addr(), Reloadable::new(stateright));
        let (served, quit) = (model.clone(), Arc::clone(&watch.quit));
        let serving = thread::Builder::new().spawn(move || {
            let result = catch_unwind(AssertUnwindSafe(|| server.serve_reloadable(&served, &quit)));
            quit.store(true, Ordering::Relaxed);
            result.unwrap_or_else(|panic| resume_unwind(panic))
        })?;
        for revision in watch {
            revision.announce();
            model.begin_check();
            let check = self.check(file, &revision, || Ok(()));
            if revision.interrupt.load(Ordering::Relaxed) {
                continue;
            }
            match check.and_then(|it| start_stateright(&it)) {
                Ok(stateright) => {
                    model.replace(stateright.clone());
                    print_links(&stateright, addr);
                }
                Err(error) => {
                    model.show_error(&strip_str(error.message().as_str()).to_string());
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
        model: &str,
        revision: &Revision,
        prepare: impl FnOnce() -> Result<(), CliError>,
    ) -> Result<CheckResult, CliError> {
        let file = one_model("explore", model)?;
        let options = Options {
            mode: Mode::FixedClients,
            variant: self.model_args.variant.clone(),
            set: self.model_args.overrides()?,
            property: self.property.clone(),
            compare: self.compare.clone(),
            ..Options::default()
        };
        let start = |plans: &[Arc<CheckPlan>]| {
            prepare()?;
            self.search.reject_hosts("explore")?;
            let session = self.search.session(Instant::now(), Some(revision))?;
            self.search.check_plan(&plans[0])?;
            warn_about_limits(&plans[0].model);
            Ok(session)
        };
        let (mut reports, _) = fencepost_pipeline::check(&[&file], &options, start, |_, _| Ok(()))?;
        let check = reports.checks.remove(0);
        match check.model_error() {
            Some(error) => Err(CliError::InvalidInput(error.render(false))),
            None => Ok(check),
        }
    }
}

fn start_stateright(check: &CheckResult) -> Result<Stateright, CliError> {
    Stateright::serve(check).map_err(|error| match error.kind() {
        ErrorKind::InvalidInput => CliError::invalid(error),
        _ => CliError::internal(format!(
            "cannot start stateright's Explorer on 127.0.0.1: {error}"
        )),
    })
}

fn print_links(stateright: &Stateright, addr: SocketAddr) {
    let mut options = ReportOptions::plain(invocation());
    options.invocation.explorer = addr;
    // Keep serving even if standard output is closed.
    let _ = emit(&links::links(&stateright.paths(), &options));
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
        if let Err(error) = open::that(fencepost_report::address::stateright_start(addr)) {
            emit_stderr(&format!("note: no browser could be opened: {error}"));
        }
    });
}
