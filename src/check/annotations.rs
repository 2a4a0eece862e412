//! Outcomes that may only ask for an annotation, and what they would be with the annotations that an older file is
//! assumed to mean. That decides between a warning and a failure, and never changes a verdict.

use std::sync::Arc;

use fencepost_loader::Model;
use fencepost_search::{Abort, Engine, Failure, Findings, Limits, Pass, Undecided, Verdict};
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::property::{Level, Property, PropertyId};

use super::search::{Query, Search};

/// Runs the passes of an engine in this process alone. Other processes of a cluster do not know the counterexamples.
pub(super) struct Local<'a>(pub &'a dyn Engine);

impl Engine for Local<'_> {
    fn search(&self, pass: &Pass, limits: &Limits) -> Result<Findings, Abort> {
        self.0.search(
            &Pass {
                is_local: true,
                ..pass.clone()
            },
            limits,
        )
    }
}

/// Whether the property is about getting the lock or getting work done.
pub(crate) fn is_progress(id: PropertyId) -> bool {
    id == PropertyId::Starvation
        || id
            .built_in()
            .is_some_and(|it| it.level() == Level::Progress)
}

/// Whether the verdict may be due to an annotation that the format of the model's file did not need.
pub(super) fn may_lack_annotation(model: &Model, id: PropertyId, verdict: &Verdict) -> bool {
    model.format.predates_annotations()
        && match verdict {
            Verdict::Unknown(Undecided::Unconfirmed | Undecided::UnlistedRates) => is_progress(id),
            Verdict::Unknown(Undecided::Cutoff(Cutoff::MissingWant | Cutoff::MissingUnder)) => true,
            Verdict::Violated(_) => is_progress(id) || id == Property::ForeignRelease.into(),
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
            && self.properties.iter().copied().any(is_progress);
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
            self.query.carrier(*id).is_about_loops()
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
        let assumed = properties
            .first()
            .and_then(|_| written.with_assumed_annotations());
        let Some(model) = assumed else {
            return Ok(None);
        };
        let stands = |id, verdict: &Verdict| match verdict {
            Verdict::Violated(found) => {
                let events = self.trace(found).steps.into_iter().map(|it| it.event);
                let property = self.query.carrier(id);
                fencepost_oracle::witness(
                    &model.program,
                    property,
                    events.collect(),
                    found.loop_from,
                )
                .is_ok()
            }
            // The first search has assumed every `want` already.
            _ => matches!(
                verdict,
                Verdict::Unknown(Undecided::Cutoff(Cutoff::MissingWant))
            ),
        };
        properties.retain(|id| !stands(*id, &self.verdict(*id)));
        if properties.is_empty() {
            return Ok(None);
        }
        Query::new(model, properties)
            .search_as_written(&Local(engine), limits)
            .map(Some)
    }

    /// The verdict with the assumed annotations, if the property needed them.
    pub(crate) fn assumed_verdict(&self, id: PropertyId) -> Option<Verdict> {
        let assumed = self
            .assumed
            .as_ref()
            .filter(|it| it.query.properties.contains(&id))?;
        Some(assumed.verdict(id))
    }
}
