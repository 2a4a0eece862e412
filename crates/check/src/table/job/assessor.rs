//! [`Assessor`]: whether some design has some harm. It searches the steps, and each question once.

use std::collections::HashMap;

use fencepost_job::{Decision, Design, Harm, Search};
use fencepost_search::meter::Purpose;
use fencepost_semantics::property::PropertyId;

use crate::run::budget::limited;
use crate::run::jobs::Searches;
use crate::run::session::Session;
use crate::verdict::assessment::Assessment;
use crate::verdict::result::CheckResult;

/// The states of all searches for one part of the report, such as the table or the fix. They take a second or two.
const MAX_STATES: usize = 3_000_000;

pub(crate) struct Assessor<'a> {
    pub check: &'a CheckResult,
    pub session: &'a mut Session,
    known: HashMap<Design, Known>,
    searches: Searches,
}

struct Known {
    search: Search,
    decisions: HashMap<Harm, Decision>,
}

impl Known {
    fn new(design: &Design) -> Known {
        Known {
            search: Search::new(design),
            decisions: HashMap::new(),
        }
    }
}

impl<'a> Assessor<'a> {
    /// It knows the verdicts of the check, which is of this design.
    pub(crate) fn new(
        check: &'a CheckResult,
        design: &Design,
        session: &'a mut Session,
    ) -> Assessor<'a> {
        let mut own = Known::new(design);
        own.decisions.extend(check.rows().filter_map(|row| {
            let decision = match Assessment::of(row, false) {
                Assessment::Holds => Decision::Absent,
                Assessment::Violated => Decision::Present {
                    fewest_workers: design.workers,
                },
                _ => return None,
            };
            Some((Harm::named(row.name())?, decision))
        }));
        Assessor {
            check,
            known: HashMap::from([(design.clone(), own)]),
            searches: Assessor::searches(design, session),
            session,
        }
    }

    fn searches(design: &Design, session: &Session) -> Searches {
        Searches::new(limited(
            session.budget.limits(),
            MAX_STATES / design.workers,
        ))
    }

    /// Lists the searches so far, and gives the next ones a limit of their own.
    pub(crate) fn end_part(&mut self, design: &Design, purpose: Purpose) {
        let ended = std::mem::replace(&mut self.searches, Assessor::searches(design, self.session));
        let harms = design.harms().map(|harm| PropertyId::Named(harm.name()));
        if ended.visited.states > 0 {
            ended.list(&self.check.plan.meter.part(Some(purpose)), harms.collect());
        }
    }

    /// `None` if a limit has stopped the search.
    pub(crate) fn decide(&mut self, design: &Design, harm: Harm) -> Option<Decision> {
        if !self.known.contains_key(design) {
            self.known.insert(design.clone(), Known::new(design));
        }
        let Known { search, decisions } = self.known.get_mut(design)?;
        // Like a derived check, it takes nothing that a later verdict may need.
        if !decisions.contains_key(&harm) && !self.session.budget.is_reserved() {
            let decision = self.searches.decide(search, harm, self.session.cluster());
            decisions.insert(harm, decision.ok()?.ok()?);
        }
        decisions.get(&harm).copied()
    }

    /// `None` if a limit has stopped the search.
    pub(crate) fn has(&mut self, design: &Design, harm: Harm) -> Option<bool> {
        Some(self.decide(design, harm)? != Decision::Absent)
    }
}
