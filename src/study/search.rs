//! Runs the study guide's exhaustive searches on built-in models, under shared limits.

use std::cell::Cell;
use std::time::Instant;

use fencepost_language::document::Override;
use fencepost_loader::{Model, first};
use fencepost_search::{Engine, Limits, Outcome};
use fencepost_semantics::property::Property;

use super::StudyError;
use crate::catalogue;

#[derive(Clone, Debug)]
pub(super) struct Query {
    model: &'static str,
    variant: Option<&'static str>,
    overrides: Vec<Override>,
}

impl Query {
    pub(super) fn variant(model: &'static str, variant: &'static str) -> Query {
        Query {
            model,
            variant: Some(variant),
            overrides: Vec::new(),
        }
    }

    pub(super) fn with(mut self, key: &str, value: impl ToString) -> Query {
        self.overrides
            .extend(Override::parse(&format!("{key}={}", value.to_string())));
        self
    }

    pub(super) fn model(&self) -> Result<Model, StudyError> {
        let missing = || StudyError::defect(format!("there is no model {}", self.model));
        let file = catalogue::get(self.model).ok_or_else(missing)?;
        Ok(file.model(self.variant, &self.overrides).map_err(first)?)
    }
}

/// The engine and limits for the study guide's searches.
pub struct SearchOptions<'a> {
    engine: &'a dyn Engine,
    limits: Limits,
    /// States counted by finished searches.
    found: Cell<usize>,
}

impl<'a> SearchOptions<'a> {
    /// The limits cover all searches together. The timeout starts now unless it is already running.
    #[must_use]
    pub fn new(engine: &'a dyn Engine, limits: Limits) -> SearchOptions<'a> {
        SearchOptions {
            engine,
            limits: limits.begun(),
            found: Cell::new(0),
        }
    }

    pub(super) fn explore(&self, query: &Query, asked: &[Property]) -> Result<Outcome, StudyError> {
        let asked = asked.iter().copied().collect();
        let mut limits = self.limits.clone();
        limits.spent.states = self.found.get();
        if let Some(limit) = limits.is_over(Instant::now()) {
            return Err(StudyError::CutOff(limit));
        }
        let outcome = fencepost_search::explore(self.engine, &query.model()?, asked, &limits)?;
        self.found.set(self.found.get() + outcome.states);
        match outcome.cut_off {
            Some(limit) => Err(StudyError::CutOff(limit)),
            None => Ok(outcome),
        }
    }

    pub(super) fn verdicts(
        &self,
        query: &Query,
        asked: &[Property],
    ) -> Result<Vec<&'static str>, StudyError> {
        let outcome = self.explore(query, asked)?;
        let bounds = query.model()?.bounds();
        let word = |property: &Property| outcome.verdict(*property, &bounds).word();
        Ok(asked.iter().map(word).collect())
    }
}
