//! The result of a check: verdicts, assertions and report formats.

use std::{fmt, slice};

use fencepost_search::Verdict as SearchVerdict;

use crate::check::{Conclusion, Row, Run};
use crate::report::human::{self, ReportOptions};
use crate::report::sanitise::Sanitised;
use crate::report::{Case, Invocation, html, json, junit};
use crate::{Counterexample, Error, Property, Verdict};

/// The result of checking one model or variant. `Display` prints the command line's report.
///
/// The `assert_` methods panic with that report, counterexamples included. None of them accepts an unknown verdict
/// or a property that was not checked.
#[derive(Debug)]
#[must_use = "a violation is not an error; assert on the report"]
#[non_exhaustive]
pub struct Report {
    run: Run,
    invocation: Invocation,
}

impl Report {
    pub(super) fn new(run: Run) -> Report {
        let invocation = Invocation {
            program: "fencepost".to_owned(),
            explorer: ([127, 0, 0, 1], 3000).into(),
        };
        Report { run, invocation }
    }

    /// Panics unless the verdict is [`Verdict::Proved`].
    #[track_caller]
    pub fn assert_proved(&self, property: Property) {
        self.expect(property, "be proved", |it| *it == Verdict::Proved);
    }

    /// Panics unless the property is proved, with or without bounds. A vacuous proof does not count.
    #[track_caller]
    pub fn assert_holds(&self, property: Property) {
        self.expect(property, "hold", Verdict::holds);
    }

    /// Panics unless the property is violated. Returns the counterexample.
    #[track_caller]
    pub fn assert_violated(&self, property: Property) -> Counterexample<'_> {
        self.expect(property, "be violated", |it| *it == Verdict::Violated);
        self.counterexample(property)
            .expect("a violation has a counterexample")
    }

    /// Panics unless the check [`passed`](Report::passed).
    #[track_caller]
    pub fn assert_passed(&self) {
        assert!(
            self.passed(),
            "the check failed or has an unknown verdict\n\n{self}"
        );
    }

    /// Whether `fencepost check` would exit with 0, and no verdict is unknown, not even an expected one.
    ///
    /// A check can pass with violations: notes, those that the variant expects, and those outside the guarantees
    /// of the fencing rule. Use [`assert_holds`](Report::assert_holds) to require a particular property.
    #[must_use]
    pub fn passed(&self) -> bool {
        self.run.conclusion() == Conclusion::Holds
            && !self
                .verdicts()
                .any(|(_, it)| matches!(it, Verdict::Unknown(_)))
    }

    /// The verdict on a property.
    #[must_use]
    pub fn verdict(&self, property: Property) -> Verdict {
        let Some(row) = self.row(property) else {
            let reason = self.run.job.model.not_asked(property);
            return Verdict::NotChecked(reason.unwrap_or_else(|| "not requested".to_owned()));
        };
        if let Some(reason) = self.run.vacuity(row) {
            return Verdict::Vacuous(reason);
        }
        let outcome = &self.run.outcome;
        match &row.verdict {
            SearchVerdict::Proved => Verdict::Proved,
            SearchVerdict::ProvedWithin(bounds) => Verdict::ProvedWithin(bounds.clone()),
            SearchVerdict::Violated(_) | SearchVerdict::Reached(_) => Verdict::Violated,
            SearchVerdict::Unknown(limit) => Verdict::Unknown(match outcome.undecided(property) {
                Some(reason) if outcome.cut_off.is_none() => reason.to_owned(),
                _ => format!("{limit} stopped the search"),
            }),
        }
    }

    /// Every property that was checked, with its verdict.
    pub fn verdicts(&self) -> impl Iterator<Item = (Property, Verdict)> {
        self.run
            .rows
            .iter()
            .map(|row| (row.property, self.verdict(row.property)))
    }

    /// The counterexample to a property, if one was found.
    #[must_use]
    pub fn counterexample(&self, property: Property) -> Option<Counterexample<'_>> {
        let case = Case::of(&self.run, self.row(property)?)?;
        Some(Counterexample {
            case,
            invocation: &self.invocation,
        })
    }

    /// The name of the variant that was checked, if any.
    #[must_use]
    pub fn variant(&self) -> Option<&str> {
        self.run.job.variant.as_deref()
    }

    /// The number of distinct states explored.
    #[must_use]
    pub fn states(&self) -> usize {
        self.run.outcome.states
    }

    /// The number of transitions explored.
    #[must_use]
    pub fn transitions(&self) -> usize {
        self.run.outcome.transitions
    }

    /// The report in the format of `--format json`.
    ///
    /// # Errors
    /// If serialisation fails, which is a bug.
    pub fn to_json(&self) -> Result<String, Error> {
        json::report(
            slice::from_ref(&self.run),
            self.run.conclusion(),
            &self.invocation,
        )
        .map_err(Error::serialisation)
    }

    /// The report as JUnit XML.
    ///
    /// # Errors
    /// If serialisation fails, which is a bug.
    pub fn to_junit(&self) -> Result<String, Error> {
        junit::report(slice::from_ref(&self.run), &self.invocation).map_err(Error::serialisation)
    }

    /// The report as a self-contained HTML page.
    ///
    /// # Errors
    /// If serialisation fails, which is a bug.
    pub fn to_html(&self) -> Result<String, Error> {
        html::page(slice::from_ref(&self.run), &self.invocation).map_err(Error::serialisation)
    }

    fn row(&self, property: Property) -> Option<&Row> {
        self.run.rows.iter().find(|row| row.property == property)
    }

    #[track_caller]
    fn expect(&self, property: Property, expected: &str, accepts: fn(&Verdict) -> bool) {
        let verdict = self.verdict(property);
        assert!(
            accepts(&verdict),
            "expected {} to {expected}, but it is {}\n\n{self}",
            property.name(),
            Sanitised::plain(&verdict.to_string()).as_str()
        );
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let options = ReportOptions::plain(self.invocation.clone());
        let text = human::report(slice::from_ref(&self.run), &options);
        f.write_str(Sanitised::plain(&text).as_str())
    }
}
