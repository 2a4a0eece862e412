//! `fencepost explore`: checks a model, then serves the Explorer and the timeline page.

use std::io::ErrorKind;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use clap::Args;
use fencepost::check::{CheckPlan, Conclusion, Request};
use fencepost::explore::{self, Address, Server, Stateright};
use fencepost::report::ReportOptions;
use fencepost::report::formats::{links, text};
use fencepost_semantics::property::PropertyId;
use tempfile::TempDir;

use super::errors::plan_error;
use super::invocation::{default_address, invocation};
use super::model_args::{ModelArgs, one_model};
use super::output::{emit, emit_stderr};
use super::property_arg::PropertyName;
use super::search_args::SearchArgs;
use super::{CliError, CliResult, ctrl_c};

/// Browse a model's states and counterexamples
///
/// Checks the model, then serves stateright's Explorer and a timeline page, and prints links to each
/// counterexample. Runs until Ctrl-C.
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
    #[arg(long, value_name = "NAME", value_parser = PropertyName)]
    property: Vec<PropertyId>,

    #[command(flatten)]
    search: SearchArgs,

    /// Listen address, as NAME:PORT; port 0 picks a free port
    ///
    /// The server accepts only requests addressed to this name, its IP address or `localhost`.
    #[arg(long, value_name = "ADDRESS", default_value_t = default_address().into())]
    addr: Address,

    /// Open the page in a browser
    #[arg(long)]
    open: bool,
}

impl Explore {
    pub(super) fn run(&self) -> CliResult {
        let plan = self.plan()?;
        let server = Server::listen(&self.addr)
            .map_err(|error| CliError::InvalidInput(format!("error: {error}")))?;
        let addr = server.addr();
        let mut session = self.search.local_session("explore")?;
        self.search.check_plan(&plan)?;
        let check = session.check_one(plan)?;
        if let Some(error) = check.model_error() {
            return Err(CliError::InvalidInput(error.render(false)));
        }
        if check.was_interrupted() {
            // After Ctrl-C, report partial results and do not serve.
            let options = ReportOptions::plain(invocation());
            emit(&text::report(&[check], &options))?;
            return Ok(Conclusion::Unknown.exit_code());
        }
        let _directory = enter_empty_directory()?;
        let stateright = Stateright::serve(&check).map_err(|error| match error.kind() {
            ErrorKind::InvalidInput => CliError::InvalidInput(format!("error: {error}")),
            _ => CliError::Internal(format!(
                "error: cannot start stateright's Explorer on 127.0.0.1: {error}"
            )),
        })?;
        if !addr.ip().is_loopback() {
            emit_stderr(&format!(
                "note: {addr} can be reached from other machines; anybody there can read this model"
            ));
        }
        // From here on, Ctrl-C stops the server.
        let stop = Arc::new(AtomicBool::new(false));
        ctrl_c::register(Arc::clone(&stop), None);
        let mut options = ReportOptions::plain(invocation());
        options.invocation.explorer = addr;
        // Keep serving even if standard output is closed.
        let _ = emit(&links::links(&stateright.paths(), &options));
        if self.open {
            open_page(addr);
        }
        let served = server.serve_with(&stateright, &stop);
        served
            .map(|()| 0)
            .map_err(|error| CliError::Internal(format!("error: {error}")))
    }

    fn plan(&self) -> Result<CheckPlan, CliError> {
        let file = one_model("explore", &self.model)?;
        let overrides = self.model_args.overrides()?;
        Request::new(&file, &overrides, &self.property)
            .plan(self.model_args.variant.as_deref())
            .map_err(plan_error)
    }
}

/// Leaves the user's directory, where stateright would serve files from `./ui` in place of its page.
fn enter_empty_directory() -> Result<TempDir, CliError> {
    tempfile::tempdir()
        .and_then(|directory| std::env::set_current_dir(&directory).map(|()| directory))
        .map_err(|error| {
            CliError::InvalidInput(format!(
                "error: cannot create a temporary directory: {error}; set TMPDIR to a writable one"
            ))
        })
}

/// Uses a thread because some browsers block the caller. Failure is not fatal: the URL is already printed.
fn open_page(addr: SocketAddr) {
    std::thread::spawn(move || {
        if let Err(error) = open::that(explore::start(addr)) {
            emit_stderr(&format!("note: no browser could be opened: {error}"));
        }
    });
}
