//! [`Searched`]: the verdicts of one configuration, before the further checks that decide its exit code.
//!
//! A *verdict* is what a search has found out about one property. A *query* is the part of a check that one search answers. A *bound*
//! is a restriction under which a proof holds, such as "at most 1 crash", whereas a *limit* on time, states or memory stops a search.

use std::sync::Arc;

use fencepost_document::collections::OrderBy;

use fencepost_search::views::ViewFindings;
use fencepost_search::{Limit, Statistics};
use fencepost_semantics::property::{Property, PropertyId};
use indexmap::{IndexMap, IndexSet};

use crate::plan::check_plan::CheckPlan;
use crate::run::search::{Query, Search};
use crate::table::storage::answer::{EarlyTable, WithoutLock};
pub use crate::verdict::property_result::{PropertyResult, harm_first, is_harm};
use crate::verdict::runtime_error::RuntimeError;
use crate::verdict::status::Status;

/// The result of one query; a model error ends only the check that it belongs to.
pub type Answer = Result<Search, RuntimeError>;

/// The verdicts of a [`CheckPlan`]. They have no exit code, because a further check can still keep them from passing.
/// [`Session::decide`](crate::Session::decide) runs those checks.
#[derive(Debug)]
pub struct Searched {
    /// What was checked.
    pub plan: Arc<CheckPlan>,
    pub searches: Vec<Arc<Search>>,
    /// The result for each property, in the order of the report.
    pub properties: IndexMap<PropertyId, PropertyResult>,
    /// A model error. There are then no searches and no properties.
    pub(crate) error: Option<RuntimeError>,
    /// The further searches of a plan that asks for any number of clients.
    pub any_clients: Option<AnyClients>,
    /// Present if the storage is proved to protect the data whatever the lock does.
    pub without_lock: Option<WithoutLock>,
    /// The storage's table of single faults, if it was known before these verdicts.
    pub(crate) early_table: Option<Arc<EarlyTable>>,
}

/// The searches beyond the configured number of clients.
#[derive(Clone, Debug, Default)]
pub struct AnyClients {
    pub views: ViewFindings,
    /// The sum over the abstraction and the ordinary searches.
    pub statistics: Statistics,
    /// The user's limit, if it stopped one of these searches.
    pub limit: Option<Limit>,
    /// The bounds of the proofs, beyond those of the configured number.
    pub bounds: IndexSet<String>,
}

impl Searched {
    pub(crate) fn new(plan: &Arc<CheckPlan>, searches: Vec<Search>) -> Searched {
        let searches: Vec<_> = searches.into_iter().map(Arc::new).collect();
        let results = searches.iter().flat_map(|search| {
            search
                .properties()
                .map(move |id| (id, PropertyResult::new(plan, search, id)))
        });
        Searched {
            plan: Arc::clone(plan),
            properties: results.collect(),
            searches,
            error: None,
            any_clients: None,

            without_lock: None,
            early_table: None,
        }
    }

    /// Narrows the plan to the query that met the error.
    pub(crate) fn failed(plan: &CheckPlan, query: &Query, error: RuntimeError) -> Searched {
        let plan = CheckPlan {
            model: query.model.clone(),
            properties: query.properties.clone(),
            ..plan.clone()
        };
        Searched {
            error: Some(error),
            ..Searched::new(&Arc::new(plan), Vec::new())
        }
    }

    /// A copy of the verdicts of these properties.
    pub(crate) fn only(&self, properties: &[PropertyId]) -> Searched {
        let mut rows = self.properties.clone();
        rows.retain(|id, _| properties.contains(id));
        Searched {
            searches: self.searches.clone(),
            properties: rows,
            error: self.error.clone(),
            any_clients: self.any_clients.clone(),
            without_lock: self.without_lock,
            ..Searched::new(&self.plan, Vec::new())
        }
    }

    /// A copy of the verdicts, judged by another plan of the same model.
    pub(crate) fn judged_by(&self, plan: CheckPlan) -> Searched {
        let mut check = self.only(&plan.properties);
        check.plan = Arc::new(plan);
        for row in check.properties.values_mut() {
            row.plan = Arc::clone(&check.plan);
            row.status = row.decide();
        }
        check.tolerate_harmless();
        check
    }

    /// Attaches the result of [`table_before_verdicts`](crate::table_before_verdicts) to these verdicts.
    #[must_use]
    pub fn following(self, early_table: Option<Arc<EarlyTable>>) -> Searched {
        Searched {
            early_table,
            ..self
        }
    }

    /// Adds the results for other properties of the same configuration.
    pub(crate) fn extend(&mut self, other: Searched) {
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

    /// The limits that stopped searches.
    pub(crate) fn limits(&self) -> impl Iterator<Item = Limit> {
        let own = self.searches.iter().map(|it| it.found.limit());
        own.chain(self.any_clients.iter().map(|it| it.limit))
            .flatten()
    }

    /// The result of each property, in report order.
    pub fn properties(&self) -> impl Iterator<Item = &PropertyResult> + Clone {
        self.properties.values()
    }

    /// Failures first and notes last, each group in the order of [`harm_first`].
    ///
    /// `stale-overwrite` comes after a failing `stale-decision`, because its shortest counterexample may then be a harmless write.
    pub fn properties_by_weight(&self) -> impl Iterator<Item = &PropertyResult> {
        let decision = self
            .properties
            .get(&PropertyId::from(Property::StaleDecision));
        let has_stale_decision = decision.is_some_and(|row| row.status.is_failure());
        let mut rows: Vec<_> = self.properties().collect();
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

    /// The first limit that stopped a search.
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

    /// The bounds of all searches.
    pub fn bounds(&self) -> Vec<String> {
        let searched = self.searches.iter().flat_map(|it| it.bounds());
        let bounds = self.plan.model.bounds().into_iter().chain(searched);
        let bounds = bounds.chain(self.any_clients.iter().flat_map(|it| it.bounds.clone()));
        bounds.collect::<IndexSet<_>>().into_iter().collect()
    }
}
