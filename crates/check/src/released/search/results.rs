//! [`Outcome`] and [`Verdict`], the released forms of the search's [`Findings`] and verdicts.
//!
//! An outcome has no fields for cutoffs, so it lists their reasons among its bounds. Only this file reads them back.

use std::collections::BTreeMap;
use std::time::Duration;

use fencepost_language::program::{ClassId, Program};
use fencepost_loader::Model;
use fencepost_search::{
    self as inner, Bound, Counterexample, Coverage, Findings, Limit, Statistics, Stop, Undecided,
};
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::property::{CheckId, Property, PropertySet, carrier};

/// The violations and statistics of a search.
#[derive(Clone, Debug, Default)]
pub struct Outcome {
    /// The properties checked.
    pub asked: PropertySet,
    /// Distinct states.
    pub states: usize,
    /// Transitions taken, including those to visited states.
    pub transitions: usize,
    /// Length of the longest cheapest path.
    pub depth: usize,
    /// The limit that stopped the search, if any. Counterexamples are then real but may not be
    /// minimal.
    pub cut_off: Option<Limit>,
    /// A counterexample for each violated property.
    pub violations: BTreeMap<Property, Counterexample>,
    /// Whether the counterexamples are minimal: fewest faults, then fewest steps.
    pub cheapest: bool,
    /// Whether symmetry reduction was on.
    pub reduced: bool,
    /// Descriptions of the bounds that the search imposed on counters, and the reasons behind
    /// [`Outcome::undecided`].
    pub bounds: Vec<String>,
    /// Code coverage, if the search was complete.
    pub coverage: Option<Coverage>,
    /// A counter class whose rank abstraction was inexact. The outcome is then invalid, and the
    /// search must be repeated with that class bounded.
    pub lagged: Option<ClassId>,
    /// How long the search took.
    pub time: Duration,
}

/// The result for one property.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// Holds in every execution of any length.
    Proved,
    /// Holds in every execution within these bounds.
    ProvedWithin(Vec<String>),
    /// Does not hold.
    Violated(Counterexample),
    /// The situation that a note describes is reachable; this is a witness.
    Reached(Counterexample),
    /// The search was cut off. If [`Outcome::undecided`] gives the reason, the limit is the number
    /// of reachable states.
    Unknown(Limit),
}

/// The verdict that a released one stands for.
pub fn inner_verdict(verdict: &Verdict) -> inner::Verdict {
    match verdict.clone() {
        Verdict::Proved => inner::Verdict::Proved,
        Verdict::ProvedWithin(bounds) => inner::Verdict::ProvedWithin(bounds),
        Verdict::Violated(found) => inner::Verdict::Violated(found),
        Verdict::Reached(found) => inner::Verdict::Reached(found),
        Verdict::Unknown(limit) => inner::Verdict::Unknown(Undecided::Limit(limit)),
    }
}

impl Verdict {
    /// The verdict's name in reports and model expectations.
    #[must_use]
    pub fn word(&self) -> &'static str {
        inner_verdict(self).word()
    }

    /// The counterexample or witness, if any.
    #[must_use]
    pub fn counterexample(&self) -> Option<&Counterexample> {
        match self {
            Verdict::Violated(counterexample) | Verdict::Reached(counterexample) => {
                Some(counterexample)
            }
            Verdict::Proved | Verdict::ProvedWithin(_) | Verdict::Unknown(_) => None,
        }
    }

    pub(crate) fn of(verdict: inner::Verdict, findings: &Findings) -> Verdict {
        match verdict {
            inner::Verdict::Proved => Verdict::Proved,
            inner::Verdict::ProvedWithin(bounds) => Verdict::ProvedWithin(bounds),
            inner::Verdict::Violated(found) => Verdict::Violated(found),
            inner::Verdict::Reached(found) => Verdict::Reached(found),
            inner::Verdict::Unknown(_) => {
                let reachable = Limit::States(findings.statistics.states);
                Verdict::Unknown(findings.limit().unwrap_or(reachable))
            }
        }
    }
}

impl Outcome {
    /// Whether no limit stopped the search, and its rank abstraction was exact.
    #[must_use]
    pub fn is_whole(&self) -> bool {
        self.cut_off.is_none() && self.lagged.is_none()
    }

    /// The bounds within which the verdicts hold: the model's and the search's.
    #[must_use]
    pub fn bounds(&self, model: &Model) -> Vec<String> {
        self.to_findings().all_bounds(&model.bounds())
    }

    /// Whether the search hit this cutoff.
    pub fn has_met(&self, cutoff: Cutoff) -> bool {
        self.to_findings().cutoffs.contains(&cutoff)
    }

    /// Why a proof of the property would be vacuous: the event that a violation needs never happens.
    pub fn vacuity(&self, property: Property) -> Option<&'static str> {
        self.to_findings().vacuity(property)
    }

    /// As [`Outcome::vacuity`], for the property that a program is specialised for.
    pub fn selected_vacuity(&self, program: &Program) -> Option<&'static str> {
        self.to_findings().selected_vacuity(program)
    }

    /// Why a search that ran to its end cannot prove a property, if so: a limit of the checker, or a bound that
    /// cuts off the executions that matter. The verdict is then [`Verdict::Unknown`], unless there is a counterexample.
    #[must_use]
    pub fn undecided(&self, property: Property) -> Option<&'static str> {
        self.to_findings().obstacle(property)?.reason()
    }

    /// The verdict on a checked property. A proof holds only within `bounds`.
    #[must_use]
    pub fn verdict(&self, property: Property, bounds: &[String]) -> Verdict {
        let mut findings = self.to_findings();
        findings.bounds.clear();
        Verdict::of(findings.verdict(property, bounds), &findings)
    }

    pub(crate) fn of(findings: &Findings) -> Outcome {
        let mut bounds = findings.all_bounds(&[]);
        bounds.extend(findings.cutoffs.iter().map(|it| it.reason().to_owned()));
        let undecided = carrier::table(&findings.undecided).into_iter();
        bounds.extend(undecided.map(|(property, why)| entry(property, why)));
        Outcome {
            asked: findings.asked.iter().filter_map(carrier::of).collect(),
            states: findings.statistics.states,
            transitions: findings.statistics.transitions,
            depth: findings.statistics.depth,
            cut_off: findings.limit(),
            violations: carrier::table(&findings.violations),
            cheapest: !findings.may_be_suboptimal,
            reduced: findings.statistics.is_reduced,
            bounds,
            coverage: findings.coverage.clone(),
            lagged: None,
            time: findings.statistics.time,
        }
    }

    /// The findings under the keys that the carriers stand for in a program.
    pub(crate) fn findings_in(&self, program: &Program) -> Findings {
        self.to_findings()
            .renamed(|it| Some(carrier::resolve(program, it)))
    }

    pub(crate) fn to_findings(&self) -> Findings {
        let violations = self.violations.iter();
        let mut findings = Findings {
            asked: self.asked.iter().collect(),
            violations: violations
                .map(|(&key, it)| (key.into(), it.clone()))
                .collect(),
            may_be_suboptimal: !self.cheapest,
            coverage: self.coverage.clone(),
            statistics: Statistics {
                states: self.states,
                transitions: self.transitions,
                depth: self.depth,
                is_reduced: self.reduced,
                time: self.time,
            },
            ..Findings::default()
        };
        for text in &self.bounds {
            if let Some(cutoff) = Cutoff::ALL.into_iter().find(|it| it.reason() == text) {
                findings.cutoffs.insert(cutoff);
            } else if let Some((property, why)) = parse_entry(text) {
                findings.undecided.insert(property.into(), why);
            } else {
                findings.bounds.push(Bound::Other(text.clone()));
            }
        }
        let is_unviolated = |it: &CheckId| {
            let why = findings.undecided.get(it);
            !findings.violations.contains_key(it)
                && matches!(why, None | Some(Undecided::MergedNotices))
        };
        if self.is_whole() {
            findings.unviolated = findings.asked.iter().filter(is_unviolated).collect();
        }
        let is_answered = self.coverage.is_none()
            && !self.asked.is_empty()
            && self
                .asked
                .iter()
                .all(|it| self.violations.contains_key(&it));
        findings.stop = match self.cut_off {
            Some(limit) => Stop::Limit(limit),
            None if is_answered => Stop::Answered,
            None => Stop::Complete,
        };
        findings
    }
}

/// The entry of [`Outcome::bounds`] that makes one property unknown.
fn entry(property: Property, why: Undecided) -> String {
    format!("{why} ({})", property.name())
}

fn parse_entry(text: &str) -> Option<(Property, Undecided)> {
    let (reason, name) = text.strip_suffix(')')?.rsplit_once(" (")?;
    let property = Property::from_name(name)?;
    let all = [
        Undecided::Unconfirmed,
        Undecided::ClockRanges,
        Undecided::PartialJumps,
        Undecided::NoTimes,
        Undecided::UnlistedRates,
        Undecided::Confirming,
        Undecided::NotRebuilt,
        Undecided::MergedNotices,
    ];
    let why = all.into_iter().find(|it| it.reason() == Some(reason))?;
    Some((property, why))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_outcome_gives_the_verdicts_of_its_findings() {
        let asked: PropertySet = Property::ALL.into_iter().collect();
        let complete = Findings {
            asked: asked.checks(),
            unviolated: asked.checks(),
            bounds: vec![Bound::Counters(vec!["n".into()], 15)],
            stop: Stop::Complete,
            ..Findings::default()
        };
        let with_cutoff = Cutoff::ALL.map(|it| Findings {
            cutoffs: [it].into(),
            ..complete.clone()
        });
        let reasons = [
            Undecided::Unconfirmed,
            Undecided::PartialJumps,
            Undecided::NoTimes,
            Undecided::UnlistedRates,
            Undecided::NotRebuilt,
            Undecided::MergedNotices,
        ];
        let with_reason = reasons.map(|it| Findings {
            undecided: [(Property::LostUpdate.into(), it)].into(),
            ..complete.clone()
        });
        for findings in with_cutoff.iter().chain(&with_reason).chain([&complete]) {
            let again = Outcome::of(findings).to_findings();
            for property in Property::ALL {
                let verdict = findings.verdict(property, &[]);
                assert_eq!(again.verdict(property, &[]), verdict);
            }
        }
    }
}
