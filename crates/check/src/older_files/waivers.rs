//! [`WAIVERS`]: the failures that an older file is forgiven.

use fencepost_loader::ExpectedVerdict;
use fencepost_search::{Undecided, Verdict};
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::property::Property;
use fencepost_semantics::property::blind_writes::Unfenced;

use super::annotations::may_lack_annotation;
use crate::evidence::Evidence;
use crate::plan::CheckPlanExt;
use crate::search::SearchExt;
use crate::status::{Status, Waiver};

type Condition = fn(&Evidence<'_>) -> bool;

/// Each waiver, the last model format that gets it, and its condition. The first match applies.
const WAIVERS: [(Waiver, u16, Condition); 10] = [
    (Waiver::NewerProperty, 6, only_lacks_refusal),
    (Waiver::LeakBesideStuckLock, 4, is_leak_beside_stuck_lock),
    (Waiver::NewerProperty, 4, is_optional_leak),
    (Waiver::MissingAnnotation, 5, |it| it.may_lack_background()),
    (Waiver::NewProof, 5, expects_older_unknown),
    (Waiver::NewerProperty, 3, is_newer_property),
    (Waiver::OlderWorkDone, 2, expects_older_work_done),
    (Waiver::MissingAnnotation, 4, only_lacks_annotation),
    (Waiver::BeliefWithGaps, 4, expects_older_belief),
    (Waiver::OlderProofForAnyClients, 4, |it| {
        it.has_older_proof && !it.is_undecided_note()
    }),
];

/// The waiver that the format of the file allows, for a verdict that does not pass.
pub(crate) fn waiver(evidence: &Evidence<'_>) -> Option<Waiver> {
    let format = evidence.plan.model.format.number;
    let found = WAIVERS
        .iter()
        .find(|(_, last, applies)| format <= *last && applies(evidence));
    found.map(|(waiver, ..)| *waiver)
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
    may_lack_annotation(model, it.id, it.verdict) && (it.is_undecided_note() || passes_as_assumed())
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

#[cfg(test)]
mod tests {
    use fencepost_loader::ModelFile;
    use fencepost_search::{Limit, Limits, Reference};

    use super::*;
    use crate::Request;

    #[test]
    fn a_violation_is_unknown_if_a_limit_stops_the_search_with_assumed_annotations() {
        let text = include_str!("../../../../tests/soundness/callback-tells-the-holder-under.toml");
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
            let unknown = Verdict::Unknown(why);
            let evidence = Evidence {
                plan: &plan,
                search: &search,
                id,
                verdict: &search.verdict(id),
                assumed: Some(&unknown),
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
