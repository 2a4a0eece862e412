//! [`CheckResult`]: the verdicts of one configuration, by property.

use std::sync::Arc;

use fencepost_document::collections::OrderBy;
use fencepost_loader::{ExpectedVerdict, Model, vacuous_word};
use fencepost_search::views::ViewFindings;
use fencepost_search::{Limit, Statistics, Steps, Undecided, Verdict};
use fencepost_semantics::property::{CheckId, Property, PropertyId, PropertyInfo};
use fencepost_trace::Trace;
use indexmap::{IndexMap, IndexSet};

use crate::advice::job::answer::JobAnswer;
use crate::advice::results::{Advice, BlindWrite};
use crate::advice::storage::answer::{StorageAnswer, WithoutLock};
use crate::advice::try_faults::table::FaultTable;
use crate::plan::check_plan::CheckPlan;
use crate::plan::clients::ClientScope;
use crate::run::search::{Query, Search};
use crate::verdict::runtime_error::RuntimeError;
use crate::verdict::status::{Conclusion, Status};
use crate::verdict::verdict_words;

/// The result of one query; a model error ends only the check that it belongs to.
pub type Answer = Result<Search, RuntimeError>;

/// The result of a [`CheckPlan`].
#[derive(Debug)]
pub struct CheckResult {
    /// What was checked.
    pub plan: Arc<CheckPlan>,
    pub searches: Vec<Arc<Search>>,
    /// In report order.
    pub properties: IndexMap<PropertyId, PropertyResult>,
    /// A model error. There are then no searches and no properties.
    pub(crate) error: Option<RuntimeError>,
    /// The further searches of a plan that asks for any number of clients.
    pub any_clients: Option<AnyClients>,
    /// An accepted `false-rejection` that needs no rival and no fault. Its plan may have fewer clients.
    pub lone_refusal: Option<Box<PropertyResult>>,
    pub blind_writes: Vec<BlindWrite>,
    /// Empty unless a fix was searched for.
    pub advice: Advice,
    /// The check of the variant that `--compare` names, for the properties with a counterexample here.
    pub(crate) compared: Option<Box<CheckResult>>,
    /// Present if the harm of a storage is ruled out whatever the lock does.
    pub without_lock: Option<WithoutLock>,
    pub storage_answer: Option<StorageAnswer>,
    pub job_answer: Option<JobAnswer>,
    /// The result of `--try-faults`.
    pub fault_table: Option<FaultTable>,
}

/// The searches beyond the configured number of clients.
#[derive(Clone, Debug, Default)]
pub struct AnyClients {
    pub views: ViewFindings,
    /// The sum over the abstraction and the ordinary searches.
    pub statistics: Statistics,
    /// The user's limit, if it stopped one of them.
    pub limit: Option<Limit>,
    /// The bounds of the proofs, beyond those of the configured number.
    pub bounds: IndexSet<String>,
}

/// The result for one property.
#[derive(Clone, Debug)]
pub struct PropertyResult {
    pub id: PropertyId,
    pub verdict: Verdict,
    pub status: Status,
    pub plan: Arc<CheckPlan>,
    /// The search of the plan's own model. After a proof [without the lock](CheckResult::without_lock), that search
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

impl CheckResult {
    pub(crate) fn new(plan: &Arc<CheckPlan>, searches: Vec<Search>) -> CheckResult {
        let searches: Vec<_> = searches.into_iter().map(Arc::new).collect();
        let results = searches.iter().flat_map(|search| {
            search
                .properties()
                .map(move |id| (id, PropertyResult::new(plan, search, id)))
        });
        CheckResult {
            plan: Arc::clone(plan),
            properties: results.collect(),
            searches,
            error: None,
            any_clients: None,

            lone_refusal: None,
            blind_writes: Vec::new(),
            advice: Advice::default(),
            compared: None,
            fault_table: None,
            without_lock: None,
            storage_answer: None,
            job_answer: None,
        }
    }

    /// Narrows the plan to the query that met the error.
    pub(crate) fn failed(plan: &CheckPlan, query: &Query, error: RuntimeError) -> CheckResult {
        let plan = CheckPlan {
            model: query.model.clone(),
            properties: query.properties.clone(),
            ..plan.clone()
        };
        CheckResult {
            error: Some(error),
            ..CheckResult::new(&Arc::new(plan), Vec::new())
        }
    }

    /// A copy of the verdicts of these properties, without any advice.
    pub(crate) fn only(&self, properties: &[PropertyId]) -> CheckResult {
        let mut rows = self.properties.clone();
        rows.retain(|id, _| properties.contains(id));
        CheckResult {
            searches: self.searches.clone(),
            properties: rows,
            error: self.error.clone(),
            any_clients: self.any_clients.clone(),
            without_lock: self.without_lock,
            ..CheckResult::new(&self.plan, Vec::new())
        }
    }

    /// Adds the results for other properties of the same configuration.
    pub(crate) fn extend(&mut self, other: CheckResult) {
        self.searches.extend(other.searches);
        self.properties.extend(other.properties);
    }

    /// The model error that ended the check, if any.
    #[must_use]
    pub fn model_error(&self) -> Option<&RuntimeError> {
        self.error.as_ref()
    }

    /// The first search that a limit stopped.
    #[must_use]
    pub fn stopped_search(&self) -> Option<&Search> {
        let mut searches = self.searches.iter().map(Arc::as_ref);
        searches.find(|it| it.found.limit().is_some())
    }

    /// Whether Ctrl-C stopped a search.
    #[must_use]
    pub fn was_interrupted(&self) -> bool {
        let of_table = self.storage_answer.iter().filter_map(|table| table.cut_off);
        (self.limits().chain(of_table)).any(|limit| limit == Limit::Interrupted)
    }

    /// The limits that stopped searches.
    fn limits(&self) -> impl Iterator<Item = Limit> {
        let own = self.searches.iter().map(|it| it.found.limit());
        own.chain(self.any_clients.iter().map(|it| it.limit))
            .flatten()
    }

    pub fn rows(&self) -> impl Iterator<Item = &PropertyResult> + Clone {
        self.properties.values()
    }

    /// Failures first and notes last, each group in the order of [`harm_first`].
    pub fn rows_by_weight(&self) -> impl Iterator<Item = &PropertyResult> {
        let mut rows: Vec<_> = self.rows().collect();
        rows.order_by(|it| {
            let status = it.status;
            (
                !status.is_failure(),
                status == Status::Note,
                harm_first(it.id),
            )
        });
        rows.into_iter()
    }

    pub fn cut_off(&self) -> Option<Limit> {
        self.limits().next()
    }

    /// The sum over all searches.
    pub fn statistics(&self) -> Statistics {
        let each = self.searches.iter().map(|it| it.found.statistics);
        let further = self.any_clients.iter().map(|it| it.statistics);
        each.chain(further)
            .fold(Statistics::default(), Statistics::plus)
    }

    /// Whether it passes, and its model allows none of the faults that it could have.
    pub fn passes_without_faults(&self) -> bool {
        let program = &self.plan.model.program;
        self.conclusion() == Conclusion::Holds
            && crate::plan::faults::are_off(program)
            && crate::plan::faults::are_relevant(program)
    }

    /// The bounds of all searches.
    pub fn bounds(&self) -> Vec<String> {
        let searched = self.searches.iter().flat_map(|it| it.bounds());
        let bounds = self.plan.model.bounds().into_iter().chain(searched);
        let bounds = bounds.chain(self.any_clients.iter().flat_map(|it| it.bounds.clone()));
        bounds.collect::<IndexSet<_>>().into_iter().collect()
    }
}

impl PropertyResult {
    fn new(plan: &Arc<CheckPlan>, search: &Arc<Search>, id: PropertyId) -> PropertyResult {
        let mut row = PropertyResult {
            id,
            verdict: search.verdict(id),
            status: Status::Unknown,

            plan: Arc::clone(plan),
            search: Arc::clone(search.earlier_with(id).unwrap_or(search)),
            clients: None,
        };
        if row.needs_fast_steps() {
            Arc::make_mut(&mut row.plan).model.program = Steps::Faster.of(&plan.model.program);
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

    /// Whether it is violated, and that does not fail the check.
    pub fn is_tolerated(&self) -> bool {
        matches!(self.status, Status::Finding | Status::Note)
            && self.verdict.counterexample().is_some()
            && !self.info().is_goal()
    }

    /// The verdict after "is": "proved impossible".
    pub fn predicate(&self) -> &'static str {
        verdict_words::predicate(self.id, &self.model().program, self.word())
    }

    /// The value of `expect` that it meets; `None` if it is unknown.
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

    /// Whether it is unknown only because the check had failed already.
    pub fn is_skipped(&self) -> bool {
        self.verdict == Verdict::Unknown(Undecided::Skipped)
    }

    /// Its key in searches and traces.
    pub fn check(&self) -> CheckId {
        self.search.query.check(self.id)
    }

    /// The replayed counterexample or example, if there is one.
    pub fn trace(&self) -> Option<Trace> {
        Some(self.search.trace(self.verdict.counterexample()?))
    }

    /// The number of clients, if it is proved for that alone although any number was asked for.
    pub fn only_proved_for(&self) -> Option<usize> {
        match self.clients {
            Some(ClientScope::Exactly(count)) if self.verdict.is_proof() => Some(count),
            _ => None,
        }
    }

    /// Why it is a vacuous proof, if it is one.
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

    /// Whether it is about a harm that the lock is there to prevent, and nobody competes for the lock.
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
