//! Turns the findings of a search into verdicts.

use std::fmt;

use fencepost_escape::printable;

use crate::error::Error;
use crate::output::assumptions;
use crate::output::timeline::Timeline;
use crate::output::wording::count;
use crate::plan::{PANIC, Plan, Property};
use crate::search::{Findings, Path, search};
use crate::semantics::handlers::Failure;
use crate::semantics::property::Evidence;

/// The result for one property.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum Verdict {
    /// It holds in every execution of any length, within the bounds and assumptions that the report prints.
    Proved,
    /// There is a counterexample.
    Violated,
    /// Its events never occur, so it says nothing about the system. This fails a check.
    Vacuous,
    /// Something prevented a proof, such as a limit. The report names it.
    Unknown,
}

impl fmt::Display for Verdict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(match self {
            Verdict::Proved => "proved within bounds",
            Verdict::Violated => "violated",
            Verdict::Vacuous => "vacuous",
            Verdict::Unknown => "unknown",
        })
    }
}

/// The verdicts of [`System::check`](crate::System::check).
///
/// It prints with its counterexamples, bounds and assumptions, and so does a failed assertion. That text is for people,
/// and can change in any release. A panic in an actor is a violation of the further property `panic`.
#[derive(Clone, Debug)]
#[must_use = "a violation fails a test only through an assertion, such as `assert_passed`"]
pub struct Report {
    pub(crate) entries: Vec<Entry>,
    pub(crate) assumptions: String,
    states: usize,
}

#[derive(Clone, Debug)]
pub(crate) struct Entry {
    pub(crate) name: String,
    pub(crate) verdict: Verdict,
    /// The verdict with its reason.
    pub(crate) summary: String,
    /// The counterexample, or the execution that prevents a proof, with its timeline.
    pub(crate) execution: Option<(Path, String)>,
}

impl Report {
    pub(crate) fn check(plan: &Plan) -> Result<Self, Error> {
        if let Err(Failure::Invalid(message)) = plan.machine.settings.validate() {
            return Err(Error(message));
        }
        plan.validate()?;
        let findings = search(plan);
        let entry = |name: &str, (verdict, reason, path): Decision<'_>| Entry {
            name: name.to_owned(),
            verdict,
            summary: reason.map_or(verdict.to_string(), |it| {
                format!("{verdict}: {}", printable(it))
            }),
            execution: path.map(|it| (it.clone(), Timeline::replay(plan, it).to_string())),
        };
        let mut entries = Vec::new();
        match &findings.failure {
            Some((Failure::Invalid(message), path)) => {
                return Err(Error(format!(
                    "{message}\n\n{}",
                    Timeline::replay(plan, path)
                )));
            }
            Some((Failure::Panic(message), path)) => {
                entries.push(entry(PANIC, (Verdict::Violated, Some(message), Some(path))));
            }
            None => {}
        }
        for (index, property) in plan.checked().enumerate() {
            entries.push(entry(property.name(), decide(&findings, index, property)));
        }
        Ok(Report {
            entries,
            assumptions: assumptions::describe(plan),
            states: findings.states,
        })
    }

    /// The verdict on a property, or `None` if it was not checked.
    pub fn verdict(&self, property: &str) -> Option<Verdict> {
        self.verdicts().find(|it| it.0 == property).map(|it| it.1)
    }

    /// Each checked property with its verdict.
    pub fn verdicts(&self) -> impl Iterator<Item = (&str, Verdict)> {
        self.entries.iter().map(|it| (it.name.as_str(), it.verdict))
    }

    /// The number of distinct states that the search visited.
    pub fn states(&self) -> usize {
        self.states
    }

    /// 1 if a property is violated or vacuous, or else 3 if one is unknown, or else 0.
    pub fn exit_code(&self) -> u8 {
        if self.has(Verdict::Violated) || self.has(Verdict::Vacuous) {
            1
        } else if self.has(Verdict::Unknown) {
            3
        } else {
            0
        }
    }

    /// Panics unless every checked property is proved.
    #[track_caller]
    pub fn assert_passed(&self) {
        assert!(
            self.exit_code() == 0,
            "not every property is proved\n\n{self}"
        );
    }

    /// Panics unless the property is proved.
    #[track_caller]
    pub fn assert_proved(&self, property: &str) {
        self.assert_verdict(property, Verdict::Proved);
    }

    /// Panics unless the property is violated.
    #[track_caller]
    pub fn assert_violated(&self, property: &str) {
        self.assert_verdict(property, Verdict::Violated);
    }

    #[track_caller]
    fn assert_verdict(&self, property: &str, expected: Verdict) {
        let Some(found) = self.verdict(property) else {
            panic!("{property:?} was not checked\n\n{self}");
        };
        assert!(
            found == expected,
            "{property:?} is {found}, but should be {expected}\n\n{self}"
        );
    }

    fn has(&self, verdict: Verdict) -> bool {
        self.entries.iter().any(|it| it.verdict == verdict)
    }
}

/// A verdict, its reason, and the execution that shows it.
type Decision<'a> = (Verdict, Option<&'a str>, Option<&'a Path>);

/// No other code decides that a property is proved.
fn decide<'a>(findings: &'a Findings, index: usize, property: &Property) -> Decision<'a> {
    let (violation, vacuity) = match property {
        Property::BuiltIn(it) => (Some(it.violation()), Some(it.vacuity())),
        Property::Invariant(..) => (None, None),
    };
    match (&findings.evidence[index], &findings.cutoff) {
        (Some((Evidence::Violated, path)), _) => (Verdict::Violated, violation, Some(path)),
        (Some((Evidence::Unclear(reason), path)), _) => {
            (Verdict::Unknown, Some(reason), Some(path))
        }
        (_, Some((reason, path))) => (Verdict::Unknown, Some(reason), path.as_ref()),
        _ if !findings.is_complete => (Verdict::Unknown, Some("a panic stopped the search"), None),
        (Some((Evidence::Held, _)), None) => (Verdict::Proved, Some("never violated"), None),
        (None, None) => (Verdict::Vacuous, vacuity, None),
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (index, entry) in self.entries.iter().enumerate() {
            let is_same =
                |it: &Entry| (it.verdict, &it.execution) == (entry.verdict, &entry.execution);
            if let Some((path, timeline)) = &entry.execution
                && !self.entries[..index].iter().any(is_same)
            {
                let names: Vec<_> = self
                    .entries
                    .iter()
                    .filter(|it| is_same(it))
                    .map(|it| printable(&it.name))
                    .collect();
                let heading = match entry.verdict {
                    Verdict::Violated => "A shortest counterexample to",
                    _ => "What prevents a proof of",
                };
                writeln!(
                    f,
                    "{heading} {} ({}):\n{timeline}",
                    names.join(", "),
                    count(path.len(), "step")
                )?;
            }
        }
        let status = match self.exit_code() {
            0 => "Passed",
            1 => "FAILED",
            _ => "UNKNOWN",
        };
        writeln!(f, "{status} after {}", count(self.states, "state"))?;
        let width = self
            .entries
            .iter()
            .map(|it| it.name.chars().count())
            .max()
            .unwrap_or(0);
        for entry in &self.entries {
            writeln!(f, "  {:width$}  {}", printable(&entry.name), entry.summary)?;
        }
        if self.has(Verdict::Vacuous) {
            writeln!(
                f,
                "Map the events of a vacuous property, or `skip` it if it does not apply."
            )?;
        }
        write!(f, "\n{}", self.assumptions)
    }
}
