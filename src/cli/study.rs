//! `fencepost study`: checks the claims of the study guide, and prints the results.
//!
//! The *study guide* is the essay about distributed locks on which the default model is based. Each
//! `GuideSection` runs the searches for one section of that essay.

use clap::Args;
use fencepost_analyses::study::{GuideSection, SearchOptions, StudyError, Summary, work};
use fencepost_check::Conclusion;
use fencepost_output::sanitise::Sanitised;
use fencepost_search::Limit;

use super::invocation::report_options;
use super::output::{emit, emit_report, for_stdout, painted, wants_color};
use super::progress::Progress;
use super::search_args::SearchArgs;
use super::{CliError, CliResult};

/// Check common claims about leases and fencing tokens against the default model
///
/// The claims come from an essay that is called the study guide. You do not need the essay, because `study -v` prints the
/// evidence for each claim. Without SECTION, `study` prints a table that confirms or corrects each claim.
#[derive(Args)]
#[command(after_help = "Examples:
  fencepost study          print the table of claims
  fencepost study -v       print the evidence for every claim
  fencepost study 6.5      check the section on the lengths of leases and pauses
  fencepost study 6.5 --timeout 10

Exit codes:
  0  The claims were checked.
  2  The arguments are invalid.
  3  A limit or Ctrl-C stopped the search.")]
pub(super) struct Study {
    /// The section of the study guide to check: 5.1, 5.2, 6.1, 6.2, 6.3, 6.4, 6.5, 6.6, 7.2, 7.3, 7.5, 8 or 9
    #[arg(value_name = "SECTION")]
    section: Option<String>,

    /// Print every section before the table, and the total work of all searches after it
    #[arg(short, long)]
    verbose: bool,

    #[command(flatten)]
    search: SearchArgs,
}

impl Study {
    pub(super) fn run(&self) -> CliResult {
        let options = report_options(wants_color());
        let sections = self.sections()?;
        let (engine, limits) = self.search.study()?;
        let searches = SearchOptions::new(&*engine, limits.clone());
        let mut code = Conclusion::Holds.exit_code();
        let mut summary = Summary::default();
        let prints_sections = self.verbose || self.section.is_some();
        let mut separator = "";
        for section in sections {
            let progress = Progress::show(&limits);
            let body = for_stdout(|| section.compute(&options, &searches));
            drop(progress);
            // A `Defect` is a bug in Fencepost. Any other error is printed under the heading of its
            // section.
            if let Err(defect @ StudyError::Defect(_)) = &body {
                return Err(CliError::Internal(defect.to_string()));
            }
            if prints_sections || body.is_err() {
                emit(std::mem::replace(&mut separator, "\n\n"))?;
                emit_report(|| painted(|options| section.heading(options)))?;
            }
            match body {
                Ok(body) => {
                    if prints_sections {
                        emit_report(|| Sanitised::ours(&body.text))?;
                    }
                    summary.add(section, body);
                }
                Err(error) => {
                    emit_report(|| Sanitised::plain(&format!("{error}.\n")))?;
                    code = Conclusion::Unknown.exit_code();
                    if stops_all_sections(&error) {
                        break;
                    }
                }
            }
        }
        if self.section.is_none() {
            emit(separator)?;
            emit_report(|| painted(|options| summary.render(options)))?;
        }
        if !prints_sections {
            emit("\nAdd a section's number to see its evidence, or --verbose for all sections.\n")?;
        }
        if self.verbose {
            let total = fencepost_report::scope::searches::total(work(&searches));
            emit_report(|| Sanitised::plain(&format!("\n{total}")))?;
        }
        Ok(code)
    }

    fn sections(&self) -> Result<&'static [GuideSection], CliError> {
        match &self.section {
            None => Ok(GuideSection::ALL),
            Some(number) => GuideSection::find(number)
                .map(std::slice::from_ref)
                .map_err(|unknown| CliError::InvalidInput(unknown.to_string())),
        }
    }
}

/// Whether the error is a timeout or Ctrl-C, which applies to the whole command.
fn stops_all_sections(error: &StudyError) -> bool {
    matches!(
        error,
        StudyError::CutOff(Limit::Time(_) | Limit::Interrupted)
    )
}
