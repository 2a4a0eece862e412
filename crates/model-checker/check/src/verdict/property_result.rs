//! [`PropertyResult`]: the verdict on one property, with its search.
//!
//! A *verdict* is what the search has found out, and the *status* is what that verdict means for the check. A result is also called a
//! *row*, after its place in the report's table. A proof is *vacuous* if the situation in which the property could fail never occurs.
//! A *goal* is a situation that should be reachable, so its "counterexample" is an example. A *tick* is the model's unit of time.

use std::sync::Arc;

use fencepost_loader::{ExpectedVerdict, Model, vacuous_word};
use fencepost_search::{Steps, Undecided, Verdict};
use fencepost_semantics::property::{CheckId, Property, PropertyId, PropertyInfo};
use fencepost_trace::Trace;

use crate::plan::check_plan::CheckPlan;
use crate::plan::clients::ClientScope;
use crate::run::search::Search;
use crate::verdict::status::Status;
use crate::verdict::verdict_words;

/// The result for one property.
#[derive(Clone, Debug)]
pub struct PropertyResult {
    pub id: PropertyId,
    pub verdict: Verdict,
    pub status: Status,
    /// Whether the verdict is a violation that is tolerated because the data is proved safe.
    pub is_harmless: bool,
    pub plan: Arc<CheckPlan>,
    /// The search of the plan's own model. After a proof [without the lock](crate::Searched::without_lock), that search
    /// only shows whether the property is exercised.
    pub search: Arc<Search>,
    /// Present if the plan asks for any number of clients.
    pub clients: Option<ClientScope>,
}

/// Whether a violation damages data or repeats an effect.
pub fn is_harm(id: PropertyId) -> bool {
    id.built_in()
        .is_some_and(|property| Model::HARM.contains(&property))
}

/// A sort key that puts damaged data and repeated effects before the violations that lead to them.
pub fn harm_first(id: PropertyId) -> impl Ord {
    !is_harm(id)
}

impl PropertyResult {
    pub(super) fn new(
        plan: &Arc<CheckPlan>,
        search: &Arc<Search>,
        id: PropertyId,
    ) -> PropertyResult {
        let mut row = PropertyResult {
            id,
            verdict: search.verdict(id),
            status: Status::Unknown,
            is_harmless: false,
            plan: Arc::clone(plan),
            search: Arc::clone(search.earlier_with(id).unwrap_or(search)),
            clients: None,
        };
        if row.needs_fast_steps() {
            Arc::make_mut(&mut row.plan).model.program = Steps::Faster.of(&plan.model.program);
        }
        if row.verdict == Verdict::Unknown(Undecided::NotRebuilt) && row.fails_by_any_violation() {
            row.verdict = Verdict::Violated(None);
        }
        row.status = row.decide();
        row
    }

    pub fn info(&self) -> PropertyInfo<'_> {
        self.search.info(self.id)
    }

    pub fn name(&self) -> &'static str {
        self.id.name()
    }

    /// The verdict, as model files and the formats for programs spell it.
    pub fn word(&self) -> &'static str {
        self.info().word(self.verdict.word())
    }

    /// The verdict in a table for people: "never".
    pub fn label(&self) -> &'static str {
        if self.is_tolerated() {
            return verdict_words::TOLERATED;
        }
        verdict_words::label(self.id, &self.model().program, self.word())
    }

    /// Whether the property is violated, and the violation does not fail the check.
    pub fn is_tolerated(&self) -> bool {
        matches!(self.status, Status::Finding | Status::Note)
            && self.verdict.counterexample().is_some()
            && !self.info().is_goal()
    }

    /// Whether the user accepts a violation, or it is harmless.
    pub fn is_accepted(&self) -> bool {
        self.is_harmless || self.plan.accepts(self.id)
    }

    /// Whether the check is of one configuration, and a violation in this row fails it.
    pub fn is_required(&self) -> bool {
        !self.is_harmless && self.plan.requires(self.id)
    }

    /// The verdict after "is": "proved impossible".
    pub fn predicate(&self) -> &'static str {
        verdict_words::predicate(self.id, &self.model().program, self.word())
    }

    /// The value of `expect` that the verdict meets, or `None` if the verdict is unknown.
    pub fn word_to_expect(&self) -> Option<&'static str> {
        // A search without coverage cannot tell that a proof has ceased to be vacuous.
        let stays_vacuous =
            self.search.found.coverage.is_none() && self.plan.expected_vacuous.contains(&self.id);
        let is_vacuous = stays_vacuous || self.vacuity().is_some();
        match self.verdict {
            Verdict::Unknown(_) => None,
            Verdict::Proved if is_vacuous => vacuous_word(ExpectedVerdict::Proved),
            Verdict::ProvedWithin(_) if is_vacuous => {
                vacuous_word(ExpectedVerdict::ProvedWithinBounds)
            }
            Verdict::Violated(_) if self.id == Property::UnlockedWrite.into() => {
                Some(ExpectedVerdict::Reached.word())
            }
            _ => Some(self.word()),
        }
    }

    /// The model in which the counterexample replays.
    pub fn model(&self) -> &Model {
        &self.search.query.model
    }

    /// Whether its counterexample or example has steps that take less than a tick.
    pub fn needs_fast_steps(&self) -> bool {
        self.verdict.counterexample().is_some() && self.model().program.mode.has_fast_steps
    }

    /// Whether the property is violated, but a limit has stopped the search before it could build the counterexample.
    pub fn lacks_counterexample(&self) -> bool {
        self.verdict == Verdict::Violated(None)
    }

    /// Whether the verdict is unknown only because the check had failed already.
    pub fn is_skipped(&self) -> bool {
        self.verdict == Verdict::Unknown(Undecided::Skipped)
    }

    /// Returns the id under which searches and traces know this property.
    pub fn check(&self) -> CheckId {
        self.search.query.check(self.id)
    }

    /// The replayed counterexample or example, if there is one.
    pub fn trace(&self) -> Option<Trace> {
        Some(self.search.trace(self.verdict.counterexample()?))
    }

    /// The configured number of clients, if the property is proved only for that number although the user has asked for any number.
    pub fn only_proved_for(&self) -> Option<usize> {
        match self.clients {
            Some(ClientScope::Exactly(count)) if self.verdict.is_proof() => Some(count),
            _ => None,
        }
    }

    /// Whether the verdict is a proof that is not vacuous.
    pub fn is_evidence(&self) -> bool {
        self.verdict.is_proof() && self.vacuity().is_none()
    }

    /// If the verdict is a vacuous proof, returns the reason.
    pub fn vacuity(&self) -> Option<String> {
        if !self.verdict.is_proof() || self.info().is_goal() {
            return None;
        }
        match self.search.vacuity(self.id) {
            Some(never) => Some(format!("{never} in this model")),
            None if self.lacks_second_client() => Some("the lock has only one client".to_owned()),
            None => self.search.unrun_write(self.id),
        }
    }

    /// Whether the property is about damage that the lock should prevent, but nobody competes for the lock.
    fn lacks_second_client(&self) -> bool {
        let program = &self.model().program;
        is_harm(self.id)
            && program.clients.len() == 1
            && program.annotations.contenders.is_empty()
            && Property::GrantOverlap.not_asked(program).is_none()
            && self.search.query.properties.contains(&self.id)
            && self.clients != Some(ClientScope::Any)
    }

    /// What prevents a proof, apart from a limit.
    pub fn obstacle(&self) -> Option<&'static str> {
        self.search.obstacle(self.id)?.reason()
    }
}
