//! `fencepost explain`: describes a property, a defect, a fault, a step of a job, a storage rule or a term.

use clap::Args;

use super::output::{emit_report, for_stdout};
use super::result::{CliError, CliResult};
use crate::explain;

/// Describe a property, a defect, a fault, a step of a job, a storage rule or a term
#[derive(Args)]
#[command(after_help = "Examples:
  fencepost explain                list all names
  fencepost explain lost-update    a property
  fencepost explain late-grant     a defect
  fencepost explain ensure         the SQL statements of a step
  fencepost explain cas            the recipe of a storage rule
  fencepost explain fencing        a term")]
pub(super) struct Explain {
    /// A name or a term from a report. Without one, all names are listed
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
