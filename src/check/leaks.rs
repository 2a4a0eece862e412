//! Decides `leaked-lock` in the search for the other built-in properties.
//!
//! The engines have no bit for it, so there a leak counts as a stuck lock. A proof then holds for both properties.
//! Otherwise each gets a search of its own.

use std::sync::Arc;

use fencepost_search::{
    Counterexample, Engine, Failure, Findings, Limits, Stop, Undecided, Verdict,
};
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::property::{Monitors, Property, PropertyId};

use super::search::{Local, Query, Search};

const STUCK: PropertyId = PropertyId::BuiltIn(Property::StuckLock);
const LEAKED: PropertyId = PropertyId::LEAKED_LOCK;

impl Query {
    /// Whether it has `leaked-lock` beside other properties.
    pub(super) fn includes_leaks(&self) -> bool {
        self.model.program.properties.selected.is_none() && self.properties.contains(&LEAKED)
    }

    fn count_leaks_as_stuck(&mut self, counts: bool) {
        Arc::make_mut(&mut self.model.program)
            .properties
            .annotations
            .includes_leaks = counts;
    }

    fn only(&self, id: PropertyId) -> Query {
        Query::all(&self.model, &[id]).remove(0)
    }

    pub(super) fn search_with_leaks(
        &self,
        engine: &dyn Engine,
        limits: &Limits,
    ) -> Result<Search, Failure> {
        let mut joint = self.clone();
        joint.properties.retain(|it| *it != LEAKED);
        joint.count_leaks_as_stuck(true);
        let is_joint = !Monitors::new(&joint.model.program, joint.task().asked).lacks_loops()
            && self.expecting_missing_marks().is_none();
        joint.count_leaks_as_stuck(is_joint);
        let mut search = joint.search(engine, limits)?;
        search.query.count_leaks_as_stuck(false);
        if !search.query.properties.contains(&STUCK) {
            return Ok(search);
        }
        search.query.properties.push(LEAKED);
        let open: &[PropertyId] = match search.verdict(STUCK) {
            _ if !is_joint => &[LEAKED],
            Verdict::Unknown(Undecided::Limit(_)) => &[],
            // Only one process of a cluster has the verdicts.
            Verdict::Unknown(Undecided::NotSearched) if engine.is_distributed() => &[],
            Verdict::Violated(_) => &[STUCK, LEAKED],
            _ if search.findings.unviolated.contains(Property::StuckLock)
                && !search.findings.cutoffs.contains(&Cutoff::Nesting) =>
            {
                &[]
            }
            _ => &[STUCK, LEAKED],
        };
        for id in open {
            let part = match search.with_known_lasso(*id) {
                Some(part) => part.with_assumed_search(&Local(engine), limits)?,
                None => self.only(*id).search(&Local(engine), limits)?,
            };
            if let (None, Some(limit)) = (search.findings.limit(), part.findings.limit()) {
                (search.findings.finished, search.findings.stop) =
                    (search.findings.asked, Stop::Limit(limit));
            }
            search.parts.push(Arc::new(part));
        }
        Ok(search)
    }
}

impl Search {
    /// The answer for one of the two properties, if the joint counterexample violates it and would be hard to find again.
    fn with_known_lasso(&self, id: PropertyId) -> Option<Search> {
        let is_dear = self.query.model.program.timing.is_some() || self.findings.limit().is_some();
        let found @ Counterexample { choices, loop_from } = self
            .findings
            .violations
            .get(&Property::StuckLock)
            .filter(|_| is_dear)?;
        let query = self.query.only(id);
        fencepost_oracle::confirm(
            &query.model.program,
            Property::StuckLock,
            choices,
            *loop_from,
        )
        .ok()?;
        let findings = Findings {
            asked: query.task().asked,
            violations: [(Property::StuckLock, found.clone())].into(),
            may_be_suboptimal: self.findings.may_be_suboptimal,
            ..Findings::default()
        };
        Some(Search::new(query, findings))
    }
}
