//! The released report functions, which take [`Run`]s, as adapters around [`formats`].

use std::path::Path;

use fencepost_check::Conclusion;
use fencepost_check::released::{Job, JobExt, Row, Run, RunExt, checks_of};
use fencepost_search::Counterexample;
use fencepost_semantics::property::{Property, carrier};
use fencepost_trace::{Metadata, Trace};

use crate::case::metadata;
use crate::command::{Invocation, InvocationExt};
use crate::explanation::explain;
use crate::formats;
use crate::trace_format::TraceFormat as Form;

/// The path of [`sanitise`](super::sanitise) in release 0.1.
pub mod door {
    pub use crate::sanitise::Sanitised as Shown;
}

/// The text report.
pub mod human {
    use fencepost_check::prelude::*;
    use fencepost_trace::escape::printable;

    use super::{Run, checks_of};
    use crate::address;
    use crate::formats::links::link_list;
    pub use crate::formats::links::links;
    use crate::formats::text;
    pub use crate::formats::text::failure;
    use crate::options::wrapped;
    pub use crate::options::{ReportOptions, ReportOptions as Look};
    use fencepost_check::released::{PassCriterion, check_of};

    /// Renders one run. A run checked against expectations shows only unexpected counterexamples.
    #[must_use]
    pub fn run(run: &Run, options: &ReportOptions) -> String {
        let check = check_of(run, &[]);
        let mut text = text::configuration(&check, options, true);
        if check.plan().checks_expectations() {
            text += &crate::warning::about_code(&[&check], options);
        }
        text
    }

    /// Renders all runs and the summary.
    #[must_use]
    pub fn report(runs: &[Run], options: &ReportOptions) -> String {
        text::report(&checks_of(runs), options)
    }

    /// Renders the runs model by model, without the summary.
    #[must_use]
    pub fn models(runs: &[Run], options: &ReportOptions, verbose: bool) -> String {
        text::models(&checks_of(runs), options, verbose)
    }

    /// The closing summary of a check.
    #[must_use]
    pub fn summary(runs: &[Run], options: &ReportOptions) -> String {
        text::summary(&checks_of(runs), options)
    }

    /// Renders a run for streaming, with a heading if its model differs from that of `before`.
    #[must_use]
    pub fn next_run(run: &Run, before: Option<&Run>, options: &ReportOptions) -> String {
        let same_model = before.is_some_and(|before| before.job.origin == run.job.origin);
        if same_model {
            return self::run(run, options);
        }
        let gap = if before.is_some() { "\n" } else { "" };
        gap.to_owned() + &model_heading(run, options) + &self::run(run, options)
    }

    /// The heading above a model's variants. Empty unless expectations are checked.
    #[must_use]
    pub fn model_heading(run: &Run, options: &ReportOptions) -> String {
        if matches!(run.job.judge, PassCriterion::Properties { .. }) {
            return String::new();
        }
        let paint = options.paint();
        let summary = Some(&run.job.summary).filter(|summary| !summary.is_empty());
        let summary = summary.map(|summary| format!(": {summary}"));
        let heading = format!("{}{}", run.job.name, summary.unwrap_or_default());
        let heading = printable(&heading);
        format!("{}\n", paint.strong(&wrapped(&heading, "", "  ")))
    }

    /// The links that `explore` prints once it is serving.
    #[must_use]
    pub fn exploring(run: &Run, options: &ReportOptions) -> String {
        let (check, addr) = (check_of(run, &[]), options.invocation.explorer);
        let paths = check.rows().filter_map(|row| {
            Some((
                row.name(),
                address::links(addr, &check, row, row.verdict.counterexample()?),
            ))
        });
        link_list(&paths.collect::<Vec<_>>(), options)
    }
}

/// The JSON report.
pub mod json {
    use super::{Conclusion, Invocation, Run, checks_of, formats};
    pub use crate::formats::json::FORMAT;

    /// Renders the report as indented JSON with a trailing newline.
    ///
    /// # Errors
    /// If serialisation fails.
    pub fn report(
        runs: &[Run],
        conclusion: Conclusion,
        invocation: &Invocation,
    ) -> serde_json::Result<String> {
        formats::json::report(&checks_of(runs), conclusion, invocation)
    }
}

/// The JUnit XML report.
pub mod junit {
    use quick_junit::SerializeError;

    use super::{Invocation, Run, checks_of, formats};

    /// Renders the report, with a trailing newline.
    ///
    /// # Errors
    /// If serialisation fails.
    pub fn report(runs: &[Run], invocation: &Invocation) -> Result<String, SerializeError> {
        formats::junit::report(&checks_of(runs), invocation)
    }
}

/// GitHub Actions annotations.
pub mod github {
    use super::{Invocation, Path, Run, checks_of, formats};

    /// See [`formats::github::report`].
    #[must_use]
    pub fn report(runs: &[Run], base: &Path, invocation: &Invocation) -> String {
        formats::github::report(&checks_of(runs), base, invocation)
    }
}

/// Reports and counterexamples as named in-memory files.
pub mod files {
    use super::{Conclusion, Form, Invocation, Run, checks_of, formats};
    pub use crate::formats::files::{File, PAGE, REPORT, place};

    /// The HTML and JSON reports, and every counterexample in every format.
    ///
    /// # Errors
    /// If serialisation fails.
    pub fn everything(
        runs: &[Run],
        conclusion: Conclusion,
        invocation: &Invocation,
    ) -> serde_json::Result<Vec<File>> {
        formats::files::everything(&checks_of(runs), conclusion, invocation)
    }

    /// One file per counterexample, named after its property. HTML gives a single file.
    ///
    /// # Errors
    /// If serialisation fails.
    pub fn in_form(
        format: Form,
        runs: &[Run],
        invocation: &Invocation,
    ) -> serde_json::Result<Vec<File>> {
        formats::files::in_form(format, &checks_of(runs), invocation)
    }
}

impl Invocation {
    /// The command that rechecks one property of the job.
    #[must_use]
    pub fn check(&self, job: &Job, property: Property) -> String {
        self.recheck(&job.plan(), job.id(property))
    }

    /// The command that opens the job in the Explorer.
    #[must_use]
    pub fn explore(&self, job: &Job) -> String {
        let plan = job.plan();
        self.repeat("explore", &plan, &plan.properties)
    }
}

/// A counterexample, or the example of a note, in the run that found it.
#[derive(Debug)]
pub struct Case<'a> {
    /// The run.
    pub run: &'a Run,
    /// The property and its verdict.
    pub row: &'a Row,
    /// The path that the search found.
    pub found: &'a Counterexample,
    /// The replayed path.
    pub trace: Trace,
}

impl<'a> Case<'a> {
    /// Replays the row's counterexample, if it has one.
    #[must_use]
    pub fn of(run: &'a Run, row: &'a Row) -> Option<Case<'a>> {
        let found = row.verdict.counterexample()?;
        let trace = run.trace(found);
        Some(Case {
            run,
            row,
            found,
            trace,
        })
    }

    /// All cases in report order, with each run's notes last.
    pub fn all(runs: &'a [Run]) -> impl Iterator<Item = Case<'a>> {
        let rows = runs
            .iter()
            .flat_map(|run| run.rows_by_weight().map(move |(_, row)| (run, row)));
        rows.filter_map(|(run, row)| Case::of(run, row))
    }

    /// A prose explanation of the violation.
    #[must_use]
    pub fn explanation(&self) -> String {
        explain(
            &self.run.job.model,
            &self.run.job.origin,
            &self.trace,
            carrier::resolve(self.trace.program(), self.row.property),
        )
    }

    /// Metadata for exported traces.
    #[must_use]
    pub fn about(&self, invocation: &Invocation) -> Metadata {
        metadata(&self.run.result(self.row), &self.trace, invocation)
    }
}

/// Renders the HTML report.
///
/// # Errors
/// If JSON serialisation fails.
pub fn page(runs: &[Run], invocation: &Invocation) -> serde_json::Result<String> {
    crate::html::render(&checks_of(runs), invocation)
}
