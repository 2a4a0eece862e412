//! Turns findings into verdicts, and decides whether the test passes.

mod application;
mod conclusion;
mod defects;
mod json;
mod observations;
pub(crate) mod rows;
pub(crate) mod rules;
mod scope;
#[cfg(test)]
mod tests;
mod text;
mod timeline;
mod wording;

use std::collections::BTreeSet;

use self::rules::Rules;
use self::wording::{count, joined};
use crate::expectations::{Expectations, Expected};
use crate::findings::{EarlyEnd, Example, Findings};
use crate::options::Options;
use crate::policy::Policy;
use crate::property::Property;
use crate::schedule::name_of;

/// Whether a property, or the whole test, passes. The worst comes last.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Status {
    /// Nothing that decides was found, or just what was expected.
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
    /// The property, or `defects` for that line of an expectations file.
    pub name: &'static str,
    /// Whether it passes.
    pub status: Status,
    /// `violated`, `not found`, `unknown` or `not asked`.
    pub verdict: &'static str,
    /// One line.
    pub summary: String,
    /// The timeline of its first finding, or nothing.
    pub details: String,
    /// The command that repeats that finding.
    pub command: Option<String>,
    /// The line of the expectations file that names the property. Without such a file, that of an application's check.
    pub line: Option<usize>,
}

enum Verdict {
    Violated,
    NotFound,
    Unknown(String),
    NotAsked(&'static str),
}

impl Verdict {
    fn name(&self) -> &'static str {
        match self {
            Verdict::Violated => "violated",
            Verdict::NotFound => "not found",
            Verdict::Unknown(_) => "unknown",
            Verdict::NotAsked(_) => "not asked",
        }
    }
}

fn kinds(examples: &[&Example]) -> BTreeSet<String> {
    examples.iter().map(|it| it.schedule.kinds()).collect()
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
    pub(crate) expectations: Expectations,
}

impl Report {
    /// Whether the test passes.
    pub fn status(&self) -> Status {
        let statuses = self.properties().map(|it| self.judge(it).0);
        let statuses = statuses.chain(self.case_of_defects().map(|it| it.status));
        statuses.max().unwrap_or(Status::Passed)
    }

    /// One case for each property, and one for the defects that an expectations file lists.
    pub fn cases(&self) -> Vec<Case> {
        let case = |property: Property| {
            let (status, summary) = self.judge(property);
            let example = self.rules().best_example(property);
            let line = match property {
                Property::Check(check) if self.options.expect.is_none() => Some(check.line),
                _ => self.expectations.properties.get(&property).map(|it| it.1),
            };
            Case {
                name: property.name(),
                status,
                verdict: self.verdict(property).name(),
                summary,
                details: example.map(text::details).unwrap_or_default(),
                command: example.map(|it| self.options.repeat_command(&it.schedule)),
                line,
            }
        };
        self.properties()
            .map(case)
            .chain(self.case_of_defects())
            .collect()
    }

    fn case_of_defects(&self) -> Option<Case> {
        let (_, line) = self.expectations.defects.as_ref()?;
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
            details: String::new(),
            command: None,
            line: Some(*line),
        })
    }

    /// The history of a run of `--schedule`, in the JSON Lines format of `fencepost audit`.
    pub fn history(&self) -> Option<String> {
        let events = self.findings.single_run.as_ref()?.history.iter();
        events
            .map(|it| Some(serde_json::to_string(it).ok()? + "\n"))
            .collect()
    }

    /// An expectations file that lists the findings, unless the search was stopped.
    pub fn expectations(&self) -> Option<String> {
        let mut header = "# The findings that `fencepost test --expect` accepts, by property and kind of fault.\n".to_owned();
        let policy = self.options.policy;
        if policy != Policy::OLDEST {
            header += &(policy.format_line() + "\n");
        }
        let rules = self.rules();
        if policy.knows_defects() && self.options.application.is_none() {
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
        (!self.findings.was_stopped).then(|| std::iter::once(header).chain(lines).collect())
    }

    fn properties(&self) -> impl Iterator<Item = Property> {
        self.options.properties().into_iter()
    }

    fn rules(&self) -> Rules<'_> {
        Rules {
            options: &self.options,
            expectations: &self.expectations,
            findings: &self.findings,
        }
    }

    fn examples_of(&self, property: Property) -> Vec<&Example> {
        self.rules().examples(|it| it.property == property)
    }

    /// The schedules that are evidence for a pass.
    fn contested_schedules(&self) -> String {
        count(self.schedules() - self.findings.gave_up.len(), "schedule")
    }

    fn schedules(&self) -> usize {
        self.findings.schedules.iter().sum()
    }

    /// Why the search may have missed a violation within its bounds.
    fn doubt(&self, property: Property) -> Option<String> {
        let findings = &self.findings;
        if findings.was_stopped {
            return Some(format!(
                "the search was stopped after {}",
                count(self.schedules(), "schedule")
            ));
        }
        let mut untested = self.untested().into_iter();
        if let Some((kind, reason)) = untested.find(|it| {
            self.options.names_kind(it.0)
                && (it.0.must_happen_if_named() || self.options.application.is_some())
        }) {
            return Some(format!("--kinds names {}, but {reason}", name_of(&kind)));
        }
        let unconfirmed = findings.unconfirmed.iter().find_map(|(class, schedule)| {
            let matters = self.rules().decides(class) || self.examples_of(property).is_empty();
            let is_known = findings
                .examples
                .keys()
                .any(|it| self.options.policy.is_same(it, class));
            (class.property == property && matters && !is_known).then_some(schedule)
        });
        let unconfirmed =
            unconfirmed.map(|it| format!("violated once in {it}, but not when that ran again"));
        unconfirmed
            .or_else(|| self.early_end())
            .or_else(|| self.divergence())
    }

    fn is_complete(&self) -> bool {
        !self.findings.was_stopped && self.findings.cut_short.is_empty()
    }

    /// Why the first run that ended before its horizon did.
    fn early_end(&self) -> Option<String> {
        self.findings.cut_short.first().map(|(why, it)| match why {
            EarlyEnd::BusyWait => format!(
                "a worker loops without sleeping in {it}, so the rest of that kind of fault was skipped"
            ),
            EarlyEnd::StepLimit => format!("{it} reached the limit of steps before its horizon"),
        })
    }

    fn verdict(&self, property: Property) -> Verdict {
        let is_calibrated = self.schedules() > 0;
        match self.findings.traits.obstacle(property) {
            _ if !self.examples_of(property).is_empty() => Verdict::Violated,
            Some(reason) if is_calibrated => Verdict::NotAsked(reason),
            _ => self
                .doubt(property)
                .map_or(Verdict::NotFound, Verdict::Unknown),
        }
    }

    /// The kinds of fault with which a property fails, and the defects behind that.
    fn unexpected(&self, property: Property) -> Option<String> {
        let mut examples = self.examples_of(property);
        examples.retain(|it| self.rules().fails(it));
        let defects: BTreeSet<_> = examples
            .iter()
            .flat_map(|it| it.violation.defects())
            .collect();
        let kinds = joined(kinds(&examples), ", ");
        (!examples.is_empty()).then(|| match defects.is_empty() {
            true => kinds,
            false => format!("{kinds} ({})", joined(defects, ", ")),
        })
    }

    /// The kinds of fault with which a property is expected to be violated, and is not.
    fn missing(&self, property: Property) -> Option<String> {
        let found = kinds(&self.examples_of(property));
        match &self.expectations.properties.get(&property)?.0 {
            Expected::ViolatedBy(kinds) => {
                Some(joined(kinds - &found, ", ")).filter(|it| !it.is_empty())
            }
            Expected::Violated => found.is_empty().then(|| "any fault".to_owned()),
            Expected::NotFound => None,
        }
    }

    /// The status of a property, and the reason in one line.
    fn judge(&self, property: Property) -> (Status, String) {
        if let Some(kinds) = self.unexpected(property) {
            let remark = if self.options.expect.is_some() {
                ", which is not expected"
            } else {
                ""
            };
            return (Status::Failed, format!("violated with {kinds}{remark}"));
        }
        let expected = self.expectations.properties.get(&property);
        let is_note = expected.is_none() && !self.rules().enforces(property);
        let (missing, schedules) = (self.missing(property), self.contested_schedules());
        match (self.verdict(property), self.doubt(property), missing) {
            (Verdict::NotAsked(reason), ..) if expected.is_some() => (
                Status::Failed,
                format!("has an expectation, but is not asked: {reason}"),
            ),
            (Verdict::NotAsked(reason), ..) => (Status::Passed, format!("not asked: {reason}")),
            // A note that did not recur cannot decide more than one that did.
            (Verdict::Unknown(reason), ..) if is_note && self.is_complete() => (
                Status::Passed,
                format!("unknown, which does not fail the test: {reason}"),
            ),
            (Verdict::Unknown(reason), ..) | (_, Some(reason), _) => {
                (Status::Unknown, format!("unknown: {reason}"))
            }
            (_, _, Some(kinds)) => (
                Status::Failed,
                format!("expected with {kinds}, but not found so in {schedules}"),
            ),
            (Verdict::NotFound, ..) => (Status::Passed, format!("not found in {schedules}")),
            (Verdict::Violated, ..) if expected.is_some() => {
                (Status::Passed, "violated, as expected".to_owned())
            }
            (Verdict::Violated, ..) => (
                Status::Passed,
                "violated, which does not fail the test".to_owned(),
            ),
        }
    }
}
