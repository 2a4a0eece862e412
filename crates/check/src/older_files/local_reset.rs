//! The further search for a property that reads locals, in a format that resets them when their thread ends.

use std::sync::Arc;

use fencepost_language::program::properties::LocalReset;
use fencepost_search::meter::Purpose;
use fencepost_search::{Cause, Engine, Failure, Limits, Verdict};

use crate::search::SearchExt;
use crate::search::{Local, Query, QueryExt, Search};

impl Search {
    /// Finds out whether the verdict of such a property depends on the reset.
    pub(super) fn with_each_reset(
        mut self,
        query: &Query,
        engine: &dyn Engine,
        limits: &Limits,
    ) -> Result<Search, Failure> {
        let own = LocalReset::of(&query.model.program);
        let (LocalReset::AtStop, &[id]) = (own, &query.properties[..]) else {
            return Ok(self);
        };
        let verdict = self.verdict(id);
        if matches!(verdict, Verdict::Unknown(_)) {
            return Ok(self);
        }
        let mut query = query
            .clone()
            .metered(&query.hints.meter, Some(Purpose::KeptLocals));
        LocalReset::AtStart.apply(Arc::make_mut(&mut query.model.program));
        match query.search_as_written(&Local(engine), limits) {
            Ok(kept) => {
                let other = kept.verdict(id);
                self.depends_on_reset =
                    !matches!(other, Verdict::Unknown(_)) && other.is_proof() != verdict.is_proof();
                self.with_kept_locals = self.depends_on_reset.then(|| Arc::new(kept));
            }
            Err(failure) if failure.cause == Cause::Model => self.depends_on_reset = true,
            Err(failure) => return Err(failure),
        }
        Ok(self)
    }
}
