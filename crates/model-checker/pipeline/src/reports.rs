//! [`Reports`]: renders each format on request, so that it is safe to print.

use std::error::Error;
use std::path::Path;

use fencepost_check::job::JobCheck;
use fencepost_check::{CheckResult, Conclusion};
use fencepost_output::sanitise::Sanitised;
use fencepost_report::formats::{github, json, junit, markdown, text};
use fencepost_report::{Invocation, ReportOptions, Results, html};

/// Serialisation fails only through a bug.
type Rendered = Result<Sanitised, Box<dyn Error>>;

/// The results of all checks.
#[derive(Debug)]
pub struct Reports {
    /// One for each configuration of a model.
    pub checks: Vec<CheckResult>,
    /// One for each configuration of jobs.
    pub jobs: Vec<JobCheck>,
    /// What was left out.
    pub notes: Vec<String>,
}

impl Reports {
    /// The checks of both kinds.
    pub fn results(&self) -> Results<'_> {
        Results {
            models: &self.checks,
            jobs: &self.jobs,
            early_table: None,
        }
    }

    /// See [`Results::conclusion`].
    pub fn conclusion(&self) -> Conclusion {
        self.results().conclusion()
    }

    /// The text report, without colour.
    pub fn text(&self, invocation: &Invocation, verbose: bool) -> Sanitised {
        let options = ReportOptions::plain(invocation.clone());
        Sanitised::plain(&text::report(self.results(), &options, verbose))
    }

    /// One self-contained page.
    pub fn html(&self, invocation: &Invocation) -> Rendered {
        Ok(Sanitised::plain(&html::render(self.results(), invocation)?))
    }

    /// The versioned JSON format.
    pub fn json(&self, invocation: &Invocation) -> Rendered {
        let report = json::report(self.results(), invocation)?;
        Ok(Sanitised::json(&report))
    }

    /// JUnit XML.
    pub fn junit(&self, invocation: &Invocation) -> Rendered {
        Ok(Sanitised::plain(&junit::report(
            self.results(),
            invocation,
        )?))
    }

    /// A summary for a CI job.
    pub fn markdown(&self, invocation: &Invocation) -> Sanitised {
        let options = ReportOptions::plain(invocation.clone());
        Sanitised::plain(&markdown::report(self.results(), &options))
    }

    /// Annotations for GitHub Actions, with paths from `base`.
    pub fn github(&self, invocation: &Invocation, base: &Path) -> Sanitised {
        Sanitised::annotations(&github::report(self.results(), base, invocation))
    }
}
