//! Outcomes that may only ask for an annotation, and what they would be with the annotations that an older file is
//! assumed to mean. That decides between a warning and a failure, and never changes a verdict.

use std::sync::Arc;

use fencepost_loader::Model;
use fencepost_search::{Abort, Engine, Failure, Findings, Limits, Pass, Undecided, Verdict};
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::property::{Level, Property, PropertyId};

use super::search::{Query, Search};

/// Runs the passes of an engine in this process alone. Other processes of a cluster do not know the counterexamples.
struct Local<'a>(&'a dyn Engine);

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

impl Query {
    /// For the progress of an older timed file, the query that does not spend minutes on confirming a missing mark.
    pub(super) fn expecting_missing_marks(&self) -> Option<Query> {
        let model = &self.model;
        let has_marks = |it: Model| {
            it.program.annotations().indefinitely != model.program.annotations().indefinitely
        };
        let applies = model.program.timing.is_some()
            && model.with_assumed_annotations().is_some_and(has_marks)
            && self
                .properties
                .iter()
                .any(|it| self.carrier(*it).level() == Level::Progress);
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
                && matches!(self.verdict(*id), Verdict::Unknown(Undecided::Unconfirmed))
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
        let Some(model) = self.query.model.with_assumed_annotations() else {
            return Ok(None);
        };
        let may_change = |id: &PropertyId| match self.verdict(*id) {
            Verdict::Unknown(Undecided::Unconfirmed) => {
                self.query.carrier(*id).level() == Level::Progress
            }
            Verdict::Unknown(why) => why == Undecided::Cutoff(Cutoff::MissingUnder),
            Verdict::Violated(found)
                if self.query.carrier(*id).level() == Level::Progress
                    || *id == Property::ForeignRelease.into() =>
            {
                let events = self
                    .trace(&found)
                    .steps
                    .into_iter()
                    .map(|it| it.event)
                    .collect();
                fencepost_oracle::witness(
                    &model.program,
                    self.query.carrier(*id),
                    events,
                    found.loop_from,
                )
                .is_err()
            }
            _ => false,
        };
        let properties: Vec<PropertyId> = self.properties().filter(may_change).collect();
        if properties.is_empty() {
            return Ok(None);
        }
        Query { model, properties }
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
