//! [`Reports`]: the results of all checks of a run, with a method that renders them in each output format.
//!
//! Every format is returned as `Sanitised` text, which is safe to print even if it quotes a model file. A *configuration* is a
//! model, or a set of jobs, with one choice of settings.

use std::error::Error;
use std::path::Path;

use fencepost_check::job::JobCheck;
use fencepost_check::{CheckResult, Conclusion};
use fencepost_output::sanitise::Sanitised;
use fencepost_report::formats::{github, json, junit, markdown, text};
use fencepost_report::{Invocation, ReportOptions, Results, html};

/// A rendered report. The error comes from serialisation, which fails only if there is a bug.
type Rendered = Result<Sanitised, Box<dyn Error>>;

/// The results of all checks.
#[derive(Debug)]
pub struct Reports {
    /// One result for each configuration of a model.
    pub checks: Vec<CheckResult>,
    /// One result for each configuration of jobs.
    pub jobs: Vec<JobCheck>,
    /// Notes for the user about what was left out of the run.
    pub notes: Vec<String>,
}

impl Reports {
    /// The results of the models and of the jobs, in the form that the renderers take.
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

    /// The report as one self-contained HTML page.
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

    /// Annotations for GitHub Actions, with file paths that are relative to `base`.
    pub fn github(&self, invocation: &Invocation, base: &Path) -> Sanitised {
        Sanitised::annotations(&github::report(self.results(), base, invocation))
    }
}
