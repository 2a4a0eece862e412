//! Turns [`Findings`] into a [`Verdict`]. No other code decides that a property is proved.
//!
//! Findings are the raw results of the searches. A *limit*, such as a time limit, stops a search early. A *cutoff* is a reason why
//! a search may have missed executions or violations, such as a full connection. A cutoff prevents only the proofs that it affects.
//! A *bound* restricts the executions that a proof covers, and is reported with the proof.

use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::property::{CheckId, Property};

use crate::counterexample::Counterexample;
use crate::findings::{Findings, Undecided};

/// The result for one property.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// Holds in every execution of any length.
    Proved,
    /// Holds in every execution within these bounds.
    ProvedWithin(Vec<String>),
    /// Does not hold. The counterexample is missing if a limit has stopped the search before it could rebuild the path.
    Violated(Option<Counterexample>),
    /// The situation that a note or a goal describes is reachable; this is a witness.
    Reached(Counterexample),
    /// Neither proved nor violated.
    Unknown(Undecided),
}

impl Verdict {
    /// The verdict's name in reports and model expectations.
    #[must_use]
    pub fn word(&self) -> &'static str {
        match self {
            Verdict::Proved => "proved",
            Verdict::ProvedWithin(_) => "proved within bounds",
            Verdict::Violated(_) => "violated",
            Verdict::Reached(_) => "reached",
            Verdict::Unknown(_) => "unknown",
        }
    }

    /// Whether it is a proof, with or without bounds.
    #[must_use]
    pub fn is_proof(&self) -> bool {
        matches!(self, Verdict::Proved | Verdict::ProvedWithin(_))
    }

    /// The counterexample or witness, if any.
    #[must_use]
    pub fn counterexample(&self) -> Option<&Counterexample> {
        match self {
            Verdict::Violated(counterexample) => counterexample.as_ref(),
            Verdict::Reached(witness) => Some(witness),
            Verdict::Proved | Verdict::ProvedWithin(_) | Verdict::Unknown(_) => None,
        }
    }
}

impl Findings {
    /// The verdict on a property of a model that has these bounds of its own.
    ///
    /// A proof needs a complete search without a violation, no limit, and no cutoff that affects the property.
    #[must_use]
    pub fn verdict(&self, property: impl Into<CheckId>, model_bounds: &[String]) -> Verdict {
        let property = property.into();
        if let Some(found) = self.violations.get(&property) {
            return if property.built_in().is_some_and(Property::is_note) {
                Verdict::Reached(found.clone())
            } else {
                Verdict::Violated(Some(found.clone()))
            };
        }
        let bounds = self.all_bounds(model_bounds);
        let limit = self.limit().filter(|_| !self.finished.contains(property));
        match (self.obstacle(property), limit) {
            (Some(Undecided::NotRebuilt), _) => Verdict::Unknown(Undecided::NotRebuilt),
            (_, Some(limit)) => Verdict::Unknown(Undecided::Limit(limit)),
            (Some(obstacle), None) => Verdict::Unknown(obstacle),
            _ if !self.unviolated.contains(property) => Verdict::Unknown(Undecided::NotSearched),
            _ if bounds.is_empty() => Verdict::Proved,
            _ => Verdict::ProvedWithin(bounds),
        }
    }

    /// The bounds within which the proofs hold: the model's, then the search's.
    #[must_use]
    pub fn all_bounds(&self, model_bounds: &[String]) -> Vec<String> {
        let own = self.bounds.iter().map(ToString::to_string);
        model_bounds.iter().cloned().chain(own).collect()
    }

    /// What prevents a proof of the property, whether or not a limit stopped the search.
    #[must_use]
    pub fn obstacle(&self, property: impl Into<CheckId>) -> Option<Undecided> {
        let property = property.into();
        let mut cutoffs = self.cutoffs.iter().copied();
        let cutoff = cutoffs.find(|it| self.affects(*it, property));
        let cutoff = cutoff.map(Undecided::Cutoff);
        match self.undecided.get(&property).copied() {
            own @ (None | Some(Undecided::MergedNotices)) => cutoff.or(own),
            own => own,
        }
    }

    /// Whether this cutoff prevents a proof of the property.
    fn affects(&self, cutoff: Cutoff, property: CheckId) -> bool {
        let is_in = |list: &[Property]| property.built_in().is_some_and(|it| list.contains(&it));
        match cutoff {
            Cutoff::CounterBound | Cutoff::Progress => property.is_liveness(),
            Cutoff::InFlightBound => {
                property.is_liveness() || self.unreached_trigger(property).is_some()
            }
            Cutoff::MissingWant | Cutoff::UnnamedMark => property.is_progress(),
            Cutoff::InstantSection => is_in(&[Property::BeliefOverlap]),
            Cutoff::UndeclaredThread | Cutoff::UnclearWork => is_in(&[
                Property::BeliefOverlap,
                Property::ForeignRelease,
                Property::BeliefWithoutEnd,
            ]),
            Cutoff::UnclearHolder => property.is_progress() || is_in(&[Property::BeliefOverlap]),
            Cutoff::MissingUnder | Cutoff::UnderWithoutGrant => {
                is_in(&[Property::StaleOverwrite, Property::FalseRejection])
            }
            Cutoff::ForgottenGrant => is_in(&[
                Property::StaleOverwrite,
                Property::FalseRejection,
                Property::TokenOrder,
            ]),
            Cutoff::Jobs => is_in(&[Property::DuplicateEffect]),
            Cutoff::ReplicaSnapshot | Cutoff::ReplicaRead => {
                is_in(&[Property::LostUpdate, Property::StaleRead])
            }
            // A new cutoff affects every property until it is listed above.
            _ => true,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::findings::{Bound, Stop};
    use crate::limits::Limit;

    const SAFETY: Property = Property::GrantOverlap;
    const LIVENESS: Property = Property::StuckLock;

    fn complete() -> Findings {
        let mut findings = Findings {
            asked: [SAFETY, LIVENESS].into_iter().collect(),
            ..Findings::default()
        };
        findings.complete(Default::default());
        findings
    }

    #[test]
    fn only_a_property_that_a_complete_search_checked_is_proved() {
        let unknown = Verdict::Unknown(Undecided::NotSearched);
        assert_eq!(Findings::default().verdict(SAFETY, &[]), unknown);
        assert_eq!(complete().verdict(Property::LostUpdate, &[]), unknown);
        assert_eq!(complete().verdict(SAFETY, &[]), Verdict::Proved);
    }

    #[test]
    fn every_cutoff_but_a_bound_on_safety_prevents_some_proof() {
        for cutoff in Cutoff::ALL {
            let mut findings = complete();
            findings.unviolated = Property::ALL.into_iter().collect();
            findings.cutoffs.insert(cutoff);
            let unknown = Verdict::Unknown(Undecided::Cutoff(cutoff));
            let mut verdicts = Property::ALL.iter().map(|it| findings.verdict(*it, &[]));
            assert!(verdicts.any(|it| it == unknown), "{cutoff:?}");
        }
    }

    #[test]
    fn merging_keeps_limits_cutoffs_bounds_and_counterexamples_in_either_order() {
        let path = Counterexample {
            choices: vec![0],
            loop_from: None,
        };
        let other = Findings {
            violations: [(Property::LostUpdate.into(), path.clone())].into(),
            cutoffs: [Cutoff::CounterBound].into(),
            bounds: vec![Bound::Counters(vec!["n".into()], 15)],
            ..Findings::default()
        };
        let stopped = Findings::stopped(Default::default(), Limit::Interrupted);
        for (mut all, next) in [(complete(), other.clone()), (other, complete())] {
            all.merge(next);
            assert_eq!(all.stop, Stop::Complete);
            let within = Verdict::ProvedWithin(vec!["n counts up to 15".into()]);
            assert_eq!(all.verdict(SAFETY, &[]), within);
            let cut = Verdict::Unknown(Undecided::Cutoff(Cutoff::CounterBound));
            assert_eq!(all.verdict(LIVENESS, &[]), cut);

            all.merge(stopped.clone());
            all.merge(complete());
            let limit = Verdict::Unknown(Undecided::Limit(Limit::Interrupted));
            assert_eq!(all.verdict(SAFETY, &[]), limit);
            let violated = Verdict::Violated(Some(path.clone()));
            assert_eq!(all.verdict(Property::LostUpdate, &[]), violated);
        }
    }
}
