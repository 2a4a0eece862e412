//! `fencepost lsp`: the language server, on standard input and output.

use std::io::{self, BufReader};
use std::time::Duration;

use clap::Args;
use fencepost_check::{Backend, PlanError, Request, Session};
use fencepost_loader::ModelFile;
use fencepost_lsp::{Ending, Host, Verdicts, serve};
use fencepost_report::counterexample::explanation::explain_row;
use fencepost_search::{Fast, Limits, Verdict};

use super::{CliError, CliResult};
use crate::PropertyId;

/// The pages of the manual that the language server uses.
const MANUAL: &[&str] = &[
    include_str!("../../docs/reference/language.md"),
    include_str!("../../docs/reference/properties.md"),
    include_str!("../../docs/guides/user-properties.md"),
];

/// The limits of a check that an editor starts.
const TIMEOUT: Duration = Duration::from_mins(1);
const MAX_MEMORY: usize = 2 << 30;

/// Run the language server, which gives editors support for model files
///
/// The server uses the Language Server Protocol on standard input and output. For model files (.toml) and code files
/// (.lock), it provides diagnostics, highlighting, hover, go to definition, completion, formatting and quick fixes. It
/// ignores the .toml and .lock files of other tools.
#[derive(Args)]
#[command(after_help = "Examples:
  fencepost lsp    the command to configure in an editor

Exit codes:
  0  The editor shut the server down.
  1  The editor disconnected without shutting the server down.
  2  The output cannot be written.")]
pub(super) struct Lsp {
    /// This option has no effect, and exists because some editors always pass it
    #[arg(long, hide = true)]
    stdio: bool,
}

impl Lsp {
    pub(super) fn run(&self) -> CliResult {
        let host = Host {
            manual: MANUAL,
            check,
        };
        #[allow(
            clippy::disallowed_methods,
            reason = "the protocol needs its bytes unchanged"
        )]
        let output = io::stdout().lock();
        match serve(BufReader::new(io::stdin()), output, host) {
            Ok(Ending::Orderly) => Ok(0),
            Ok(Ending::Abrupt) => Ok(1),
            Err(error) => Err(CliError::invalid(format!(
                "cannot write the output: {error}"
            ))),
        }
    }
}

/// Checks one variant for the editor. Returns the verdicts as the words that `expect` uses, and an
/// explanation of the most important violation.
fn check(file: &ModelFile, variant: &str, properties: &[PropertyId]) -> Result<Verdicts, String> {
    let plan = Request::new(file, &[], properties).plan(Some(variant));
    let plan = plan.map_err(|error| PlanError::from(error).render(false))?;
    let limits = Limits {
        time: Some(TIMEOUT),
        memory: Some(MAX_MEMORY),
        ..Limits::default()
    };
    let mut session = Session::new(Backend::Fast(Fast::default()), &limits);
    let check = session.check_one(plan, None).map_err(|error| {
        let (failure, _) = *error;
        failure.to_string()
    })?;
    if let Some(error) = check.model_error() {
        let title = error.error.title();
        return Err(format!(
            "{title}; `fencepost check` shows the steps that lead to this error"
        ));
    }
    let violated = check
        .properties_by_weight()
        .find(|it| matches!(it.verdict, Verdict::Violated(_)));
    Ok(Verdicts {
        words: check.recordable()?,
        violation: violated.and_then(|row| Some((row.id, explain_row(row, &row.trace()?)))),
    })
}
