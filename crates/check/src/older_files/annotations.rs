//! Outcomes that may only ask for an annotation, and what they would be with the annotations that an older file is
//! assumed to mean. That decides between a warning and a failure, and never gives a proof.

use std::sync::Arc;

use fencepost_language::pace::has_fast_steps;
use fencepost_loader::{Model, threads};
use fencepost_oracle::Witness;
use fencepost_search::meter::Purpose;
use fencepost_search::{Engine, Failure, Limits, Undecided, Verdict};
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::property::{CheckId, Property, PropertyId, belief_change};

use crate::search::QueryExt;
use crate::search::SearchExt;
use crate::search::{Local, Query, Search, is_progress};

/// Whether the verdict may be due to an annotation that the format of the model's file did not need.
pub(super) fn may_lack_annotation(model: &Model, id: PropertyId, verdict: &Verdict) -> bool {
    if id.is_leak(&model.program) || !model.format.predates_contenders() {
        return false;
    }
    let (annotations, is_older) = (
        model.program.annotations(),
        model.format.predates_annotations(),
    );
    match verdict {
        Verdict::Unknown(Undecided::Unconfirmed | Undecided::UnlistedRates) => {
            is_progress(id) && (is_older || !annotations.indefinitely.is_empty())
        }
        Verdict::Unknown(Undecided::Cutoff(Cutoff::MissingWant | Cutoff::MissingUnder))
            if is_older =>
        {
            true
        }
        Verdict::Unknown(Undecided::Cutoff(Cutoff::Nesting | Cutoff::Progress)) => true,
        Verdict::Unknown(Undecided::Cutoff(it)) => it.is_about_unseen_section(),
        Verdict::Violated(_) => {
            !annotations.contenders.is_empty()
                || is_progress(id)
                || is_older && id == Property::ForeignRelease.into()
                || id == Property::LostUpdate.into()
                    && model.program.data.iter().any(|it| it.server > Some(0))
        }
        _ => false,
    }
}

impl Query {
    /// For the progress of an older timed file, the query that does not spend minutes on confirming a missing mark.
    pub(super) fn expecting_missing_marks(&self) -> Option<Query> {
        let model = &self.model;
        let has_marks = |it: Model| {
            it.program.annotations().indefinitely != model.program.annotations().indefinitely
        };
        let applies = model.program.timing.is_some()
            && model.with_assumed_annotations().is_some_and(has_marks)
            && self.checks().iter().any(CheckId::is_progress);
        applies.then(|| {
            let mut query = self.clone();
            Arc::make_mut(&mut query.model.program)
                .properties
                .annotations
                .may_lack_marks = true;
            query
        })
    }
}

impl Search {
    /// Whether the assumed annotations prove every liveness property whose violation was left unconfirmed.
    pub(super) fn explains_unconfirmed_loops(&self) -> bool {
        let is_open = |id: &PropertyId| {
            self.query.check(*id).is_liveness()
                && !id.is_leak(&self.query.model.program)
                && matches!(
                    self.verdict(*id),
                    Verdict::Unknown(Undecided::Unconfirmed | Undecided::UnlistedRates)
                )
        };
        let mut open = self.properties().filter(is_open);
        open.all(|id| self.assumed_verdict(id).is_some_and(|it| it.is_proof()))
    }

    /// Searches again for the properties whose outcome the assumed annotations may change, if there are any.
    pub(super) fn with_assumed_annotations(
        &self,
        engine: &dyn Engine,
        limits: &Limits,
    ) -> Result<Option<Search>, Failure> {
        let written = &self.query.model;
        let mut properties: Vec<PropertyId> = self.properties().collect();
        properties.retain(|id| may_lack_annotation(written, *id, &self.verdict(*id)));
        // The rule for lockstep forgives these.
        let is_faster = |other: &Arc<Search>| has_fast_steps(&other.query.model.program);
        properties.retain(|id| !self.earlier_with(*id).is_some_and(is_faster));
        let assumed = properties
            .first()
            .and_then(|_| written.with_assumed_annotations());
        let Some(model) = assumed else {
            return Ok(None);
        };
        let stands = |id, verdict: &Verdict| match verdict {
            Verdict::Violated(found) => {
                let events = self
                    .earlier_with(id)
                    .map_or(self, Arc::as_ref)
                    .trace(found)
                    .steps
                    .into_iter()
                    .map(|it| it.event);
                let property = self.query.check(id);
                fencepost_oracle::witness(
                    &model.program,
                    property,
                    events.collect(),
                    found.loop_from,
                )
                .is_ok()
            }
            // No further annotation is assumed for these.
            Verdict::Unknown(Undecided::Cutoff(it)) => {
                *it == Cutoff::MissingWant || it.is_about_unseen_section()
            }
            _ => false,
        };
        properties.retain(|id| !stands(*id, &self.verdict(*id)));
        if properties.is_empty() {
            return Ok(None);
        }
        Query::new(model, properties)
            .metered(&self.query.hints.meter, Some(Purpose::AssumedAnnotations))
            .search_as_written(&Local(engine), limits)
            .map(Some)
    }

    /// Searches for the counterexamples that format 6 would give where a thread at work has prevented a proof. In an
    /// older file, only this search follows work for `belief-without-end`.
    pub(super) fn with_enforced_work(
        &self,
        engine: &dyn Engine,
        limits: &Limits,
    ) -> Result<Option<Search>, Failure> {
        let all = [
            (Property::ForeignRelease, Cutoff::ReleaseDuringWork),
            (Property::BeliefOverlap, Cutoff::OverlappingWork),
        ];
        let met = all
            .into_iter()
            .filter(|(_, cutoff)| self.found.cutoffs.contains(cutoff));
        let mut properties: Vec<PropertyId> = met.map(|(it, _)| it.into()).collect();
        properties.retain(|id| {
            self.query.properties.contains(id)
                && matches!(self.verdict(*id), Verdict::Unknown(Undecided::Cutoff(_)))
        });
        let (work, endless) = (
            &self.query.model.program.annotations().work,
            Property::BeliefWithoutEnd.into(),
        );
        if !work.is_enforced
            && !work.workers.is_empty()
            && self.query.properties.contains(&endless)
            && self.verdict(endless).is_proof()
        {
            properties.push(endless);
        }
        if properties.is_empty() {
            return Ok(None);
        }
        let mut query = Query::new(threads::enforced(&self.query.model), properties);
        query.steps = self.query.steps;
        query
            .metered(&self.query.hints.meter, Some(Purpose::ThreadAtWork))
            .search_as_written(&Local(engine), limits)
            .map(Some)
    }

    /// For the result of [`Search::with_enforced_work`], why it does not prove `belief-without-end`.
    pub(super) fn endless_work(&self) -> Option<Undecided> {
        let id = Property::BeliefWithoutEnd.into();
        self.query.properties.contains(&id).then_some(())?;
        match self.verdict(id) {
            Verdict::Unknown(why) if why.is_limit() => Some(why),
            verdict => (!verdict.is_proof()).then_some(Undecided::Cutoff(Cutoff::EndlessWork)),
        }
    }

    /// Whether the counterexample to `belief-without-end` has a belief that ends in each round.
    pub(super) fn has_belief_with_gaps(&self) -> bool {
        let Some(found) = self
            .found
            .violations
            .get(&Property::BeliefWithoutEnd.into())
        else {
            return false;
        };
        let witness = self.witness(Property::BeliefWithoutEnd.into());
        let Some(Witness::BeliefWithoutEnd(belief)) = witness else {
            return false;
        };
        let trace = self.trace(found);
        let mut repeated = found
            .loop_from
            .iter()
            .flat_map(|it| &trace.steps[*it..])
            .flat_map(|it| &it.seen);
        repeated.any(|it| belief_change(it) == Some((belief.client, belief.lock, false)))
    }
}
