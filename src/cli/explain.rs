//! `fencepost explain`: describes a property, a defect, a fault, a step of a job, a storage rule or a term.

use clap::Args;

use super::output::{emit_report, for_stdout};
use super::result::{CliError, CliResult};
use crate::explain;

/// Explain a term, a property, a defect, a fault, a step of a job or a storage rule
#[derive(Args)]
#[command(after_help = "Examples:
  fencepost explain                list all names
  fencepost explain write skew     explain a term
  fencepost explain lost-update    explain a property
  fencepost explain late-grant     explain a defect that `test` reports
  fencepost explain ensure         show the SQL statements for a step of a job
  fencepost explain cas            show how to implement a storage rule")]
pub(super) struct Explain {
    /// The name or term to explain, which can have several words; leave it out to list all names
    name: Vec<String>,
}

impl Explain {
    pub(super) fn run(&self) -> CliResult {
        let text = match self.name.as_slice() {
            [] => for_stdout(explain::list),
            words => for_stdout(|| explain::describe(&words.join(" ")))
                .map_err(CliError::InvalidInput)?,
        };
        emit_report(|| text.as_str().into()).map(|()| 0)
    }
}
