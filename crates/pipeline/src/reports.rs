//! [`Reports`]: renders each format on request, so that it is safe to print.

use std::error::Error;
use std::path::Path;

use fencepost_check::{CheckResult, Conclusion};
use fencepost_report::formats::{github, json, junit, markdown, text};
use fencepost_report::output::sanitise::Sanitised;
use fencepost_report::{Invocation, ReportOptions, html};

/// Serialisation fails only through a bug.
type Rendered = Result<Sanitised, Box<dyn Error>>;

/// The results of all checks.
#[derive(Debug)]
pub struct Reports {
    /// One for each configuration.
    pub checks: Vec<CheckResult>,
    /// What was left out.
    pub notes: Vec<String>,
}

impl Reports {
    /// The worst result of any check. A worker of a cluster has no checks, which is no pass.
    pub fn conclusion(&self) -> Conclusion {
        let conclusions = self.checks.iter().map(CheckResult::conclusion);
        conclusions.max().unwrap_or(Conclusion::Unknown)
    }

    /// The text report, without colour.
    pub fn text(&self, invocation: &Invocation, verbose: bool) -> Sanitised {
        let options = ReportOptions::plain(invocation.clone());
        let models = text::models(&self.checks, &options, verbose);
        Sanitised::plain(&(models + &text::summary(&self.checks, &options, verbose)))
    }

    /// One self-contained page.
    pub fn html(&self, invocation: &Invocation) -> Rendered {
        Ok(Sanitised::plain(&html::render(&self.checks, invocation)?))
    }

    /// The versioned JSON format.
    pub fn json(&self, invocation: &Invocation) -> Rendered {
        let report = json::report(&self.checks, self.conclusion(), invocation)?;
        Ok(Sanitised::json(&report))
    }

    /// JUnit XML.
    pub fn junit(&self, invocation: &Invocation) -> Rendered {
        Ok(Sanitised::plain(&junit::report(&self.checks, invocation)?))
    }

    /// A summary for a CI job.
    pub fn markdown(&self, invocation: &Invocation) -> Sanitised {
        let options = ReportOptions::plain(invocation.clone());
        Sanitised::plain(&markdown::report(&self.checks, &options))
    }

    /// Annotations for GitHub Actions, with paths from `base`.
    pub fn github(&self, invocation: &Invocation, base: &Path) -> Sanitised {
        Sanitised::annotations(&github::report(&self.checks, base, invocation))
    }
}
