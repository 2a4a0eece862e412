//! The result of a check: verdicts, assertions and report formats.
//!
//! A *verdict* is the result for one property. A *goal* is a property that asks whether a situation
//! can be reached. A proof is *vacuous* if the event that the property is about never happens.

use std::fmt;

use fencepost_check::job::JobCheck;
use fencepost_check::{CheckResult, Conclusion};
use fencepost_output::sanitise::Sanitised;
use fencepost_pipeline::Reports;
use fencepost_report::Invocation;

use crate::subject::Subject;
use crate::{Clients, Counterexample, Error, ErrorKind, PropertyId, Verdict};

/// The result of checking one model or variant. `Display` prints the command line's report.
///
/// The `assert_` methods panic with the verbose report, which has every counterexample. None of
/// them accepts an unknown verdict or a property that was not checked. A property is given as a
/// [`Property`](crate::Property) or by its name.
#[derive(Debug)]
#[must_use = "a violation is not an error; assert on the report"]
#[non_exhaustive]
pub struct Report {
    /// The reports of the single check that this value describes.
    reports: Reports,
    /// The program name and the Explorer's address, for the commands and links that reports
    /// suggest.
    invocation: Invocation,
}

impl Report {
    pub(crate) fn of_model(check: CheckResult) -> Result<Report, Error> {
        if let Some(error) = check.model_error() {
            return Err(Error::new(ErrorKind::Runtime, &error.render(false)));
        }
        Ok(Report::new(vec![check], Vec::new()))
    }

    pub(crate) fn of_jobs(check: JobCheck) -> Report {
        Report::new(Vec::new(), vec![check])
    }

    fn new(checks: Vec<CheckResult>, jobs: Vec<JobCheck>) -> Report {
        Report {
            reports: Reports {
                checks,
                jobs,
                notes: Vec::new(),
            },
            invocation: Invocation {
                program: "fencepost".to_owned(),
                explorer: ([127, 0, 0, 1], 3000).into(),
            },
        }
    }

    /// Panics unless the verdict is [`Verdict::Proved`].
    #[track_caller]
    pub fn assert_proved(&self, property: impl Into<PropertyId>) {
        self.expect(property.into(), "be proved", |it| *it == Verdict::Proved);
    }

    /// Panics unless the property is proved, with or without bounds, or is a goal that is reached. A
    /// vacuous proof does not count.
    #[track_caller]
    pub fn assert_holds(&self, property: impl Into<PropertyId>) {
        self.expect(property.into(), "hold", Verdict::holds);
    }

    /// Panics unless the property is violated. Returns the counterexample.
    #[track_caller]
    pub fn assert_violated(&self, property: impl Into<PropertyId>) -> Counterexample<'_> {
        let id = property.into();
        self.expect(id, "be violated", |it| *it == Verdict::Violated);
        self.counterexample(id)
            .expect("a violation has a counterexample")
    }

    /// Panics unless the check [`passed`](Report::passed).
    #[track_caller]
    pub fn assert_passed(&self) {
        assert!(
            self.passed(),
            "the check failed or has an unknown verdict\n\n{}",
            self.reports.text(&self.invocation, true).as_str()
        );
    }

    /// Whether `fencepost check` would exit with 0, and no verdict is unknown, not even an expected one.
    ///
    /// A check can pass although a property is violated: if the property is only informational
    /// (a *note*), if the variant expects the violation, or if the model does not require the
    /// property. Use [`assert_holds`](Report::assert_holds) to require a particular property.
    #[must_use]
    pub fn passed(&self) -> bool {
        self.reports.conclusion() == Conclusion::Holds
            && !self
                .verdicts()
                .any(|(_, it)| matches!(it, Verdict::Unknown(_)))
    }

    /// The verdict on a property.
    #[must_use]
    pub fn verdict(&self, property: impl Into<PropertyId>) -> Verdict {
        self.check().verdict_on(property.into())
    }

    /// The number of clients that the verdict on a property is about, if it was checked.
    #[must_use]
    pub fn clients(&self, property: impl Into<PropertyId>) -> Option<Clients> {
        self.check().clients(property.into())
    }

    /// Every property that was checked, with its verdict.
    pub fn verdicts(&self) -> impl Iterator<Item = (PropertyId, Verdict)> {
        self.check()
            .checked()
            .into_iter()
            .map(|id| (id, self.verdict(id)))
    }

    /// The counterexample to a property, or the path to a goal, if one was found.
    #[must_use]
    pub fn counterexample(&self, property: impl Into<PropertyId>) -> Option<Counterexample<'_>> {
        let case = self.check().case(property.into())?;
        Some(Counterexample {
            case,
            invocation: &self.invocation,
        })
    }

    /// The name of the variant that was checked, if any.
    #[must_use]
    pub fn variant(&self) -> Option<&str> {
        self.check().variant()
    }

    /// The number of distinct states explored, summed over the searches.
    #[must_use]
    pub fn states(&self) -> usize {
        self.check().size().0
    }

    /// The number of transitions explored, summed over the searches.
    #[must_use]
    pub fn transitions(&self) -> usize {
        self.check().size().1
    }

    /// The report in the format of `--format json`.
    ///
    /// # Errors
    /// If serialisation fails, which is a bug.
    pub fn to_json(&self) -> Result<String, Error> {
        rendered(self.reports.json(&self.invocation))
    }

    /// The report as JUnit XML.
    ///
    /// # Errors
    /// If serialisation fails, which is a bug.
    pub fn to_junit(&self) -> Result<String, Error> {
        rendered(self.reports.junit(&self.invocation))
    }

    /// The report as a self-contained HTML page.
    ///
    /// # Errors
    /// If serialisation fails, which is a bug.
    pub fn to_html(&self) -> Result<String, Error> {
        rendered(self.reports.html(&self.invocation))
    }

    /// The single check of this report. The constructors put it in either `jobs` or `checks`.
    fn check(&self) -> &dyn Subject {
        match self.reports.jobs.first() {
            Some(check) => check,
            None => &self.reports.checks[0],
        }
    }

    /// Panics with the verbose report unless `accepts` is true for the verdict. `expected`
    /// completes the phrase "expected PROPERTY to".
    #[track_caller]
    fn expect(&self, property: PropertyId, expected: &str, accepts: fn(&Verdict) -> bool) {
        let verdict = self.verdict(property);
        assert!(
            accepts(&verdict),
            "expected {} to {expected}, but it is {}\n\n{}",
            property.name(),
            Sanitised::plain(&verdict.to_string()).as_str(),
            self.reports.text(&self.invocation, true).as_str()
        );
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // `false` selects the short report instead of the verbose report.
        f.write_str(self.reports.text(&self.invocation, false).as_str())
    }
}

fn rendered(text: Result<Sanitised, impl fmt::Display>) -> Result<String, Error> {
    Ok(text.map_err(Error::serialisation)?.as_str().to_owned())
}
