//! Keeps the exit codes of correct files in older model formats.
//!
//! Further searches guess what such a file means, and [`waivers`] forgives what its format did not ask for. That can turn a
//! failure into a warning, but never gives a proof. A file of the current format gets neither.

mod annotations;
pub(crate) mod changed_rules;
pub(crate) mod harmless;
mod local_reset;
pub(crate) mod lockstep;
pub(crate) mod waivers;

use std::sync::Arc;

use fencepost_search::{Engine, Failure, Limits};
use fencepost_semantics::property::Property;

use crate::search::{Query, Search};

impl Query {
    /// Searches the model as it is written, and again with each guess that could change whether it passes.
    pub(crate) fn search_with_guesses(
        &self,
        engine: &dyn Engine,
        limits: &Limits,
    ) -> Result<Search, Failure> {
        if let Some(query) = self.expecting_missing_marks() {
            let search = query.search_both_ways(engine, limits)?;
            if search.explains_unconfirmed_loops() {
                return Ok(search);
            }
        }
        self.search_both_ways(engine, limits)?
            .with_each_reset(self, engine, limits)
    }

    fn search_both_ways(&self, engine: &dyn Engine, limits: &Limits) -> Result<Search, Failure> {
        let search = self.search_as_written(engine, limits)?;
        let assumed = search
            .with_assumed_annotations(engine, limits)?
            .map(Arc::new);
        let enforced = search.with_enforced_work(engine, limits)?.map(Arc::new);
        let mut found = search.found;
        if let Some(why) = enforced.as_deref().and_then(Search::endless_work) {
            found
                .undecided
                .insert(Property::BeliefWithoutEnd.into(), why);
        }
        Ok(Search {
            earlier: search.earlier,
            assumed,
            enforced,
            ..Search::new(search.query, found)
        })
    }
}
