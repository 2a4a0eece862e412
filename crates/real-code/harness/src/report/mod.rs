//! The result of a test, and its reports. The module `verdict` decides whether the test passes.
//!
//! A finding *decides* if it fails a test that does not expect it. The *expectations file* lists the findings that the user expects. A
//! *defect* is a known kind of bug, which has a name. A *schedule* says which work and which faults one run has. An *example* is a
//! violation together with the schedule that shows it.

mod aborted;
mod application;
pub(crate) mod closing;
mod conclusion;
mod defects;
mod json;
mod observations;
mod omitted;
mod repair;
pub(crate) mod rows;
pub(crate) mod rules;
mod scope;
#[cfg(test)]
mod tests;
mod text;
mod timeline;
mod undecided;
mod verdict;
mod wording;

use std::collections::BTreeSet;

use self::rules::Rules;
use self::verdict::{Verdict, kinds};
use self::wording::{count, joined};
use crate::expectations::FORMAT;
use crate::findings::{Example, Findings};
use crate::options::Options;
use crate::property::Property;

/// Whether a property, or the whole test, passes. The variants are ordered from best to worst, so `max` combines them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Status {
    /// Nothing was found that fails the test, or exactly the expected findings were found.
    Passed,
    /// The search was stopped, or could not decide.
    Unknown,
    /// There is a finding that decides, or an expectation is not met.
    Failed,
}

impl Status {
    /// The exit code, as for `fencepost check`.
    pub fn exit_code(self) -> u8 {
        match self {
            Status::Passed => 0,
            Status::Failed => 1,
            Status::Unknown => 3,
        }
    }
}

/// The result for one property, worded for a CI system.
#[derive(Clone, Debug)]
pub struct Case {
    /// The property, `defects` for that line of an expectations file, or `warnings`.
    pub name: &'static str,
    /// Whether it passes.
    pub status: Status,
    /// `violated`, `not found`, `unknown` or `not asked`.
    pub verdict: &'static str,
    /// One line.
    pub summary: String,
    /// The line of the expectations file that names the property. Without that file, it is the line of the check in the application
    /// file.
    pub line: Option<usize>,
}

fn toml_list(names: BTreeSet<impl std::fmt::Display>) -> String {
    format!(
        "[{}]",
        joined(names.into_iter().map(|it| format!("\"{it}\"")), ", ")
    )
}

/// The result of a test.
#[derive(Clone, Debug)]
pub struct Report {
    pub(crate) options: Options,
    pub(crate) findings: Findings,
}

impl Report {
    /// Whether the test passes.
    pub fn status(&self) -> Status {
        let denied = self.case_of_warnings().map(|it| it.status);
        denied.into_iter().fold(self.status_of_findings(), Ord::max)
    }

    fn status_of_findings(&self) -> Status {
        let statuses = self.properties().map(|it| self.judge(it).0);
        let statuses = statuses.chain(self.case_of_defects().map(|it| it.status));
        statuses.max().unwrap_or(Status::Passed)
    }

    /// One case for each property, one for the defects that an expectations file lists, and one for denied warnings.
    pub fn cases(&self) -> Vec<Case> {
        let case = |property: Property| {
            let (status, summary) = self.judge(property);
            let line = match property {
                Property::Check(check) if self.options.expect.is_none() => Some(check.line),
                _ => self
                    .options
                    .expectations
                    .properties
                    .get(&property)
                    .map(|it| it.1),
            };
            Case {
                name: property.name(),
                status,
                verdict: self.verdict(property).name(),
                summary,
                line,
            }
        };
        self.properties()
            .map(case)
            .chain(self.case_of_defects())
            .chain(self.case_of_warnings())
            .collect()
    }

    /// Returns a failed case if there are warnings and `--deny-warnings` was given.
    fn case_of_warnings(&self) -> Option<Case> {
        let warnings = self.options.deny_warnings.then(|| self.warnings());
        Some(Case {
            name: "warnings",
            status: Status::Failed,
            verdict: Verdict::Violated.name(),
            summary: warnings.filter(|it| !it.is_empty())?.join(" "),
            line: None,
        })
    }

    fn case_of_defects(&self) -> Option<Case> {
        let (_, line) = self.options.expectations.defects.as_ref()?;
        let changes = self.changed_defects();
        let (status, summary) = match changes.trim() {
            "" => (Status::Passed, "no defect is new or gone"),
            changes => (Status::Failed, changes),
        };
        let verdict = if self.rules().defects().is_empty() {
            Verdict::NotFound
        } else {
            Verdict::Violated
        };
        Some(Case {
            name: "defects",
            status,
            verdict: verdict.name(),
            summary: summary.to_owned(),
            line: Some(*line),
        })
    }

    /// The history of a run of `--schedule`, in the JSON Lines format of `fencepost audit`.
    ///
    /// Each line also has the field `"fencepost":"test"`, which distinguishes the file from a history of a real system.
    pub fn history(&self) -> Option<String> {
        let events = self.findings.single_run.as_ref()?.history.iter();
        events
            .map(|event| {
                let object = serde_json::to_string(event).ok()?;
                let fields = object.strip_suffix('}')?;
                Some(format!("{fields},\"fencepost\":\"test\"}}\n"))
            })
            .collect()
    }

    /// An expectations file that lists the findings. Returns `None` if the search was stopped, or has run only one part of the
    /// schedules.
    pub fn expectations(&self) -> Option<String> {
        let mut header = format!(
            "# The findings that `fencepost test --expect` accepts, by property and kind of fault.\nformat = {FORMAT}\n"
        );
        let rules = self.rules();
        if self.options.application.is_none() {
            header += &format!("defects = {}\n", toml_list(rules.deciding_defects()));
        }
        let decides = |property: &Property| {
            self.findings
                .examples
                .keys()
                .any(|it| it.property == *property && rules.decides(it))
        };
        let lines = self.properties().filter(decides).map(|it| {
            format!(
                "{} = {}\n",
                it.name(),
                toml_list(kinds(&self.examples_of(it)))
            )
        });
        (!self.findings.was_stopped && !self.options.is_part())
            .then(|| std::iter::once(header).chain(lines).collect())
    }

    fn properties(&self) -> impl Iterator<Item = Property> {
        self.options.properties().into_iter()
    }

    fn rules(&self) -> Rules<'_> {
        Rules::new(&self.options, &self.findings)
    }

    fn shown_example(&self, property: Property) -> Option<&Example> {
        self.rules()
            .best_example(property)
            .or_else(|| self.undecided(property))
    }

    fn examples_of(&self, property: Property) -> Vec<&Example> {
        self.rules().examples(|it| it.property == property)
    }

    /// Counts the schedules that are evidence for a pass, which leaves out the schedules in which a rival gave up waiting for the lock.
    fn contested_schedules(&self) -> String {
        count(self.schedules() - self.findings.gave_up.len(), "schedule")
    }

    /// How many runs have left out a part that an earlier run had already shown. No report prints this number, because it
    /// depends on the number of threads.
    pub fn shortened_runs(&self) -> usize {
        self.findings.shortened_runs
    }

    fn schedules(&self) -> usize {
        self.findings.schedules.iter().sum()
    }
}
