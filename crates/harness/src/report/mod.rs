//! Turns findings into verdicts, and decides whether the test passes.

mod json;
pub(crate) mod rows;
mod scope;
mod text;
mod timeline;
mod wording;

use std::collections::BTreeSet;

use fencepost_audit::Property as Audited;

use crate::expectations::{Expectations, Expected};
use crate::findings::{Example, Findings};
use crate::options::Options;
use crate::property::{Cause, Property};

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
    /// The property.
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
    /// The line of the expectations file that names the property.
    pub line: Option<usize>,
}

/// The violations of one property that have one cause.
struct Group<'a> {
    property: Property,
    cause: Cause,
    /// Whether it fails a test that does not expect it.
    decides: bool,
    /// One for each kind of fault, the shortest first. Never empty.
    examples: Vec<&'a Example>,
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
        let statuses = Property::all().map(|it| self.judge(it).0);
        statuses.max().unwrap_or(Status::Passed)
    }

    /// One case for each property.
    pub fn cases(&self) -> Vec<Case> {
        let case = |property: Property| {
            let (status, summary) = self.judge(property);
            let groups = self.groups_of(property);
            let group = groups.iter().find(|it| it.decides).or(groups.first());
            Case {
                name: property.name(),
                status,
                verdict: self.verdict(property).name(),
                summary,
                details: group.map(|it| text::example(&[it])).unwrap_or_default(),
                command: group.map(|it| self.options.repeat_command(&it.examples[0].schedule)),
                line: self.expectations.get(&property).map(|it| it.1),
            }
        };
        Property::all().map(case).collect()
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
        if !self.options.expects_format_1() {
            header += &format!("format = {}\n", self.options.expectations_format);
        }
        let lines = Property::all().filter_map(|property| {
            let kinds = self.kinds(property, |it| it.decides);
            let kinds = if kinds.is_empty() {
                kinds
            } else {
                self.kinds(property, |_| true)
            };
            let kinds: Vec<_> = kinds.iter().map(|it| format!("\"{it}\"")).collect();
            (!kinds.is_empty()).then(|| format!("{} = [{}]\n", property.name(), kinds.join(", ")))
        });
        (!self.findings.was_stopped).then(|| std::iter::once(header).chain(lines).collect())
    }

    fn groups(&self) -> Vec<Group<'_>> {
        let groups = self
            .findings
            .examples
            .iter()
            .map(|(&(property, cause), examples)| {
                let mut examples: Vec<_> = examples.values().collect();
                examples.sort_by_key(|it| it.schedule.complexity());
                Group {
                    property,
                    cause,
                    decides: self.decides(property, cause),
                    examples,
                }
            });
        groups.collect()
    }

    fn groups_of(&self, property: Property) -> Vec<Group<'_>> {
        let groups = self.groups().into_iter();
        groups.filter(|it| it.property == property).collect()
    }

    fn decides(&self, property: Property, cause: Cause) -> bool {
        let (traits, is_old) = (&self.findings.traits, self.options.expects_format_1());
        match (property, cause) {
            (_, Cause::Lease) => property.is_effect() && self.options.accept.is_none(),
            // A worker with a token relies on its fence, which is there for just this case, and which its writes test.
            (Property::Audited(Audited::HoldAfterExpiry), _) => {
                !traits.has_tokens || traits.writers.is_empty()
            }
            // Such a file lists only what failed a test in its time.
            (Property::Audited(Audited::UnlockedWrite), _) if is_old => false,
            (_, Cause::Server) if is_old && self.options.nodes == 1 => property.is_effect(),
            _ => !is_old || property.is_in_format_1(),
        }
    }

    fn kinds(
        &self,
        property: Property,
        is_wanted: impl Fn(&Group<'_>) -> bool,
    ) -> BTreeSet<String> {
        let groups = self.groups_of(property);
        let examples = groups
            .iter()
            .filter(|it| is_wanted(it))
            .flat_map(|it| &it.examples);
        examples.map(|it| it.schedule.kinds()).collect()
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
                wording::count(self.schedules(), "schedule")
            ));
        }
        let unconfirmed = findings.unconfirmed.iter().find_map(|(group, schedule)| {
            let matters = self.decides(property, group.1) || self.groups_of(property).is_empty();
            (group.0 == property && matters && !findings.examples.contains_key(group))
                .then_some(schedule)
        });
        let unconfirmed =
            unconfirmed.map(|it| format!("violated once in {it}, but not when that ran again"));
        let cut_short = findings.cut_short.first();
        unconfirmed
            .or(cut_short.map(|it| format!("{it} reached the limit of steps before its horizon")))
    }

    fn verdict(&self, property: Property) -> Verdict {
        let is_calibrated = self.schedules() > 0;
        match self.findings.traits.obstacle(property) {
            _ if !self.groups_of(property).is_empty() => Verdict::Violated,
            Some(reason) if is_calibrated => Verdict::NotAsked(reason),
            _ => self
                .doubt(property)
                .map_or(Verdict::NotFound, Verdict::Unknown),
        }
    }

    /// The status of a property, and the reason in one line.
    fn judge(&self, property: Property) -> (Status, String) {
        let expected = self.expectations.get(&property).map(|it| &it.0);
        let found = self.kinds(property, |it| it.decides || expected.is_some());
        let list = |kinds: Vec<&String>| kinds.into_iter().cloned().collect::<Vec<_>>().join(", ");
        let (unexpected, missing) = match expected {
            Some(Expected::ViolatedBy(kinds)) => (
                found.difference(kinds).collect(),
                Some(list(kinds.difference(&found).collect())).filter(|it| !it.is_empty()),
            ),
            Some(Expected::Violated) => {
                (Vec::new(), found.is_empty().then(|| "any fault".to_owned()))
            }
            Some(Expected::NotFound) | None => (found.iter().collect(), None),
        };
        if !unexpected.is_empty() {
            let remark = if self.options.expect.is_some() {
                ", which is not expected"
            } else {
                ""
            };
            return (
                Status::Failed,
                format!("violated with {}{remark}", list(unexpected)),
            );
        }
        let schedules = wording::count(self.schedules(), "schedule");
        match (self.verdict(property), self.doubt(property), missing) {
            (Verdict::NotAsked(reason), ..) if expected.is_some() => (
                Status::Failed,
                format!("has an expectation, but is not asked: {reason}"),
            ),
            (Verdict::NotAsked(reason), ..) => (Status::Passed, format!("not asked: {reason}")),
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
