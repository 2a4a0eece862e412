//! [`CheckResult`]: the verdicts of one configuration, by property.

use std::sync::Arc;

use fencepost_document::collections::OrderBy;
use fencepost_language::program::DataId;
use fencepost_search::views::ViewFindings;
use fencepost_search::{Limit, Statistics};
use fencepost_semantics::property::{Property, PropertyId};
use indexmap::{IndexMap, IndexSet};

use crate::advice::results::Advice;
use crate::advice::try_faults::table::FaultTable;
use crate::plan::check_plan::CheckPlan;
use crate::run::search::{Query, Search};
use crate::table::storage::answer::{StorageAnswer, WithoutLock};
pub use crate::verdict::property_result::{PropertyResult, harm_first, is_harm};
use crate::verdict::runtime_error::RuntimeError;
use crate::verdict::status::{Conclusion, Status};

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
    /// A `false-rejection` that needs no rival and no fault, if it is accepted or has seemed harmless. Its plan may have fewer clients.
    pub lone_refusal: Option<Box<PropertyResult>>,
    pub blind_writes: Vec<BlindWrite>,
    /// Empty unless a fix was searched for.
    pub advice: Advice,
    /// The check of the variant that `--compare` names, for the properties with a counterexample here.
    pub(crate) compared: Option<Box<CheckResult>>,
    /// Present if the harm of a storage is ruled out whatever the lock does.
    pub without_lock: Option<WithoutLock>,
    pub storage_answer: Option<StorageAnswer>,
    /// See [`CheckResult::early_table`].
    early_table: Option<Arc<CheckResult>>,
    /// The result of the check that was asked for, if its verdicts pass and this one stands in for it: that of progress without
    /// faults, or of a row that `only-fault` names.
    replaced: Option<Box<CheckResult>>,
    /// The result of `--try-faults`.
    pub fault_table: Option<FaultTable>,
}

/// A field that is written blind, and that an accepted `stale-overwrite` can hit.
#[derive(Debug)]
pub struct BlindWrite {
    /// All values of the field.
    pub values: Vec<DataId>,
    /// Whether some call writes it without any condition.
    pub is_unconditional: bool,
    /// Whether a search has found the stale write. Otherwise none could rule it out.
    pub is_certain: bool,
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
            early_table: None,
            replaced: None,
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

    /// A copy of the verdicts, judged by another plan of the same model.
    pub(crate) fn judged_by(&self, plan: CheckPlan) -> CheckResult {
        let mut check = self.only(&plan.properties);
        check.plan = Arc::new(plan);
        for row in check.properties.values_mut() {
            row.plan = Arc::clone(&check.plan);
            row.status = row.decide();
        }
        check.tolerate_harmless();
        check
    }

    /// Lets a further check, which keeps this one from passing, stand in for it.
    pub(crate) fn replace_by(&mut self, further: CheckResult) {
        let own = std::mem::replace(self, further);
        self.replaced = Some(Box::new(own));
    }

    /// The result for the options that the user has given. It is this one, unless a further check stands in for it.
    pub fn as_asked(&self) -> &CheckResult {
        self.replaced.as_deref().map_or(self, CheckResult::as_asked)
    }

    /// The result of [`table_before_verdicts`](crate::table_before_verdicts), with which the text report begins.
    pub fn early_table(&self) -> Option<&CheckResult> {
        self.as_asked().early_table.as_deref()
    }

    /// Records the table that was known before these verdicts.
    pub fn follow(&mut self, early_table: Option<Arc<CheckResult>>) {
        self.early_table = early_table;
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
    ///
    /// A stale write follows a stale decision, because its cheapest counterexample may then be a harmless write.
    pub fn rows_by_weight(&self) -> impl Iterator<Item = &PropertyResult> {
        let decision = self
            .properties
            .get(&PropertyId::from(Property::StaleDecision));
        let has_stale_decision = decision.is_some_and(|row| row.status.is_failure());
        let mut rows: Vec<_> = self.rows().collect();
        rows.order_by(|it| {
            let status = it.status;
            (
                !status.is_failure(),
                status == Status::Note,
                harm_first(it.id),
                has_stale_decision && it.id == Property::StaleOverwrite.into(),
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
