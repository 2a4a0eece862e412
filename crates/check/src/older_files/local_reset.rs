//! The further searches for a property that reads locals, in a format that resets them when their thread ends.

use std::sync::Arc;

use fencepost_language::program::properties::LocalReset;
use fencepost_search::{Cause, Engine, Failure, Limits, Verdict};

use crate::search::SearchExt;
use crate::search::{Local, Query, Search};

impl Search {
    /// Completes the search of such a property, and finds out whether its verdict depends on the reset.
    pub(super) fn with_each_reset(
        mut self,
        query: &Query,
        engine: &dyn Engine,
        limits: &Limits,
    ) -> Result<Search, Failure> {
        let own = LocalReset::of(&query.model.program);
        let (LocalReset::AtStop | LocalReset::AfterLastStep, &[id]) = (own, &query.properties[..])
        else {
            return Ok(self);
        };
        let search = |reset: LocalReset| {
            let mut query = query.clone();
            reset.apply(Arc::make_mut(&mut query.model.program));
            query.search_as_written(&Local(engine), limits)
        };
        // The state after a last step counts both with the thread's values and without them.
        if own == LocalReset::AfterLastStep && self.verdict(id).counterexample().is_none() {
            let without = search(LocalReset::AtStop)?;
            if !without.verdict(id).is_proof() {
                self = without;
            }
        }
        let verdict = self.verdict(id);
        if !matches!(verdict, Verdict::Unknown(_)) {
            self.depends_on_reset = match search(LocalReset::AtStart).map(|it| it.verdict(id)) {
                Ok(Verdict::Unknown(_)) => false,
                Ok(kept) => kept.is_proof() != verdict.is_proof(),
                Err(failure) if failure.cause == Cause::Model => true,
                Err(failure) => return Err(failure),
            };
        }
        Ok(self)
    }
}
