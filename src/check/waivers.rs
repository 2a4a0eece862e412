//! [`WAIVERS`]: every reason for which a verdict passes although its strict status does not.

use fencepost_loader::{ExpectedVerdict, Model};
use fencepost_search::{Undecided, Verdict, missing_background};
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::property::blind_writes::Unfenced;
use fencepost_semantics::property::{Property, PropertyId};

use super::annotations::may_lack_annotation;
use super::plan::CheckPlan;
use super::search::Search;
use super::status::Status;

/// Why a verdict does not fail the check.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Waiver {
    /// The format of the file does not require the property.
    NewerProperty,
    /// Likewise for a leak, beside a stuck lock that is reported anyway.
    LeakBesideStuckLock,
    /// The file expects `work-done` beside a stuck lock, as format 2 allowed.
    OlderWorkDone,
    /// The file only lacks an annotation that its format did not need.
    MissingAnnotation,
    /// The checker cannot follow some work, and a warning about the code says so.
    UnclearWork,
    /// The file expects *unknown* where the rule for threads at work gives a proof.
    NewProof,
    /// The file expects no belief without end, and the belief that was found ends in each round.
    BeliefWithGaps,
    /// The property is unknown, but only a note.
    UndecidedNote,
    /// The proof for any number of clients fails on a condition that came with format 5.
    OlderProofForAnyClients,
    /// The property passes in lockstep, which was enough before format 7. [`super::pace`] applies this one.
    Lockstep,
}

impl Waiver {
    /// Whether reports warn of it.
    pub(crate) fn is_warning(self) -> bool {
        !matches!(
            self,
            Waiver::LeakBesideStuckLock | Waiver::UndecidedNote | Waiver::UnclearWork
        )
    }
}

type Condition = fn(&Evidence<'_>) -> bool;

/// Each waiver, the last model format that gets it, and its condition. The first match applies.
const WAIVERS: [(Waiver, u16, Condition); 12] = [
    (Waiver::NewerProperty, 6, only_lacks_refusal),
    (Waiver::LeakBesideStuckLock, 4, is_leak_beside_stuck_lock),
    (Waiver::NewerProperty, 4, is_optional_leak),
    (Waiver::UnclearWork, u16::MAX, has_unclear_work),
    (Waiver::MissingAnnotation, 5, may_lack_background),
    (Waiver::NewProof, 5, expects_older_unknown),
    (Waiver::NewerProperty, 3, is_newer_property),
    (Waiver::OlderWorkDone, 2, expects_older_work_done),
    (Waiver::MissingAnnotation, 4, only_lacks_annotation),
    (Waiver::BeliefWithGaps, 4, expects_older_belief),
    (Waiver::UndecidedNote, u16::MAX, is_undecided_note),
    (Waiver::OlderProofForAnyClients, 4, |it| it.has_older_proof),
];

/// What the status of one property depends on.
#[derive(Clone, Copy)]
pub(super) struct Evidence<'a> {
    pub plan: &'a CheckPlan,
    pub search: &'a Search,
    pub id: PropertyId,
    pub verdict: &'a Verdict,
    /// The verdict with the annotations that an older file is assumed to mean, if it may differ.
    pub assumed: Option<&'a Verdict>,
    /// Whether the rules before format 5 accept it as proved for any number of clients.
    pub has_older_proof: bool,
}

impl<'a> Evidence<'a> {
    /// The verdict to report. A counterexample may show only a missing annotation, so it does not fail the check if a
    /// limit has stopped the search that would tell.
    pub(super) fn reported(&self) -> &'a Verdict {
        match self.assumed {
            Some(stopped @ Verdict::Unknown(why))
                if why.is_limit() && self.decide().0.is_failure() =>
            {
                stopped
            }
            _ => self.verdict,
        }
    }

    /// The status, and the waiver that it rests on.
    pub(super) fn decide(&self) -> (Status, Option<Waiver>) {
        let strict = self.strict();
        if strict.passes() {
            return (strict, None);
        }
        let format = self.plan.model.format.number;
        let mut waivers = WAIVERS.iter();
        match waivers.find(|(_, last, applies)| format <= *last && applies(self)) {
            Some((waiver, ..)) => (Status::Note, Some(*waiver)),
            None if strict == Status::Unknown
                && self
                    .as_assumed()
                    .is_some_and(|it| it.decide().0.is_failure()) =>
            {
                (Status::Violated, None)
            }
            None => (strict, None),
        }
    }

    fn strict(&self) -> Status {
        match self.unfenced() {
            Some(_) => Status::Violated,
            None => self.plan.strict_status(self.id, self.verdict),
        }
    }

    /// For two holders that the model tolerates because its data is checked, why that check is no evidence.
    pub(super) fn unfenced(&self) -> Option<Unfenced> {
        let (plan, model) = (self.plan, &self.plan.model);
        let rests_on_data = self.id == Property::BeliefOverlap.into()
            && plan.strict_status(self.id, self.verdict) == Status::Note
            && !plan.accepted.contains(&self.id)
            && model.listed_requirements().is_empty()
            && !model.format.predates_contenders()
            && self
                .search
                .verdict(Property::StaleOverwrite.into())
                .is_proof();
        let why = self.search.found.unfenced.filter(|_| rests_on_data)?;
        let mut others = Model::HARM
            .into_iter()
            .filter(|it| *it != Property::StaleOverwrite);
        (why == Unfenced::WithoutGrant || others.all(|it| model.not_asked(it).is_some()))
            .then_some(why)
    }

    fn is_violated(&self) -> bool {
        matches!(self.verdict, Verdict::Violated(_))
    }

    fn as_assumed(&self) -> Option<Evidence<'a>> {
        Some(Evidence {
            verdict: self.assumed?,
            assumed: None,
            ..*self
        })
    }
}

/// Every write was judged, so the file may be correct.
fn only_lacks_refusal(it: &Evidence<'_>) -> bool {
    it.unfenced() == Some(Unfenced::NeverRefused)
}

fn is_optional_leak(it: &Evidence<'_>) -> bool {
    it.is_violated()
        && it.plan.is_optional_leak(it.id)
        && it.plan.model.listed_requirements().is_empty()
}

fn is_leak_beside_stuck_lock(it: &Evidence<'_>) -> bool {
    is_optional_leak(it)
        && matches!(
            it.search.verdict(Property::StuckLock.into()),
            Verdict::Violated(_)
        )
}

fn is_newer_property(it: &Evidence<'_>) -> bool {
    let (plan, model) = (it.plan, &it.plan.model);
    let is_requested = match it.strict() {
        Status::NoExpectation => false,
        Status::Unexpected(_) => true,
        _ => plan.asked_by_name || plan.expected.contains(&it.id),
    };
    // Since format 3 every violation counts, and so has a foreign release since format 2.
    let counts_since = match it.id.built_in() {
        Some(Property::ForeignRelease) => 2,
        _ => 3,
    };
    let is_failure = match it.verdict {
        Verdict::Unknown(Undecided::Cutoff(Cutoff::MissingWant)) => model.has_unclear_request(),
        _ => it.is_violated(),
    };
    let counts = is_failure && model.format.number >= counts_since;
    it.id.built_in().is_some_and(|it| !model.format_asks(it))
        && !is_requested
        && !counts
        && !plan.expected_unknown.contains(&it.id)
}

/// In format 2, `work-done` ignores an attempt that stays open.
fn expects_older_work_done(it: &Evidence<'_>) -> bool {
    let stuck = it.plan.expectation(Property::StuckLock.into());
    it.plan.model.format.number == 2
        && it.id == Property::WorkDone.into()
        && it.is_violated()
        && matches!(it.strict(), Status::Unexpected(_))
        && stuck.is_some_and(|it| it.verdict == ExpectedVerdict::Violated)
}

fn only_lacks_annotation(it: &Evidence<'_>) -> bool {
    let model = &it.plan.model;
    let passes_as_assumed = || match it.assumed.unwrap_or(it.verdict) {
        Verdict::Unknown(Undecided::Cutoff(Cutoff::MissingWant)) => !model.has_unclear_request(),
        Verdict::Unknown(Undecided::Cutoff(Cutoff::MissingUnder)) => true,
        Verdict::Unknown(Undecided::Cutoff(cutoff)) if cutoff.is_about_unseen_section() => true,
        _ => it
            .as_assumed()
            .is_some_and(|it| it.verdict.is_proof() || it.decide().0.passes()),
    };
    may_lack_annotation(model, it.id, it.verdict) && (is_undecided_note(it) || passes_as_assumed())
}

/// A correct watchdog cannot be told from a job by the annotations that format 5 requires.
fn may_lack_background(it: &Evidence<'_>) -> bool {
    let expected = it.plan.expectation(it.id);
    missing_background(it.verdict).is_some()
        && expected.is_none_or(|it| it.verdict != ExpectedVerdict::Violated)
}

fn has_unclear_work(it: &Evidence<'_>) -> bool {
    missing_background(it.verdict) == Some(Cutoff::UnclearWork) && may_lack_background(it)
}

fn expects_older_unknown(it: &Evidence<'_>) -> bool {
    it.verdict.is_proof()
        && it.plan.expected_unknown.contains(&it.id)
        && matches!(
            it.id.built_in(),
            Some(Property::BeliefOverlap | Property::ForeignRelease)
        )
        && !it.plan.model.program.annotations().work.workers.is_empty()
}

fn expects_older_belief(it: &Evidence<'_>) -> bool {
    it.id == Property::BeliefWithoutEnd.into()
        && matches!(it.strict(), Status::Unexpected(_))
        && it.search.has_belief_with_gaps()
}

/// Before format 4, every property but `leaked-lock` needs a verdict.
fn is_undecided_note(it: &Evidence<'_>) -> bool {
    let (plan, Verdict::Unknown(why)) = (it.plan, it.verdict) else {
        return false;
    };
    let needs_verdict =
        plan.checks_expectations() || plan.asked_by_name || plan.model.format.predates_require();
    plan.is_optional_leak(it.id) || plan.model.is_note(it.id) && !needs_verdict && !why.is_limit()
}

#[cfg(test)]
mod tests {
    use fencepost_loader::ModelFile;
    use fencepost_search::{Limit, Limits, Reference};

    use super::*;
    use crate::check::Request;

    #[test]
    fn a_violation_is_unknown_if_a_limit_stops_the_search_with_assumed_annotations() {
        let text = include_str!("../../tests/soundness/callback-tells-the-holder-under.toml");
        let file = ModelFile::parse("model.toml", text).unwrap();
        let plan = Request::new(&file, &[], &[]).plan(None).unwrap();
        let search = plan.queries()[0]
            .search(&Reference, &Limits::default())
            .unwrap();
        let id = Property::ForeignRelease.into();
        for (why, is_unknown) in [
            (Undecided::Limit(Limit::Interrupted), true),
            (Undecided::NotRebuilt, true),
            (Undecided::Unconfirmed, false),
        ] {
            let evidence = Evidence {
                plan: &plan,
                search: &search,
                id,
                verdict: &search.verdict(id),
                assumed: Some(&Verdict::Unknown(why)),
                has_older_proof: false,
            };
            assert!(evidence.is_violated());
            assert_eq!(
                matches!(evidence.reported(), Verdict::Unknown(_)),
                is_unknown
            );
        }
    }
}
