//! [`CheckPlan`]: one configuration of a model, the properties to check, and the condition for passing.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use fencepost_document::SpecError;
use fencepost_language::settings::Override;
use fencepost_loader::{
    Described, Expected, IgnoredOption, Model, ModelFile, PartialOption, Settings, SingleFault,
    VariantKind, accepted_by, described, storage_faults, storage_of,
};
use fencepost_search::driver::AFTER_FAILURE;
use fencepost_search::meter::{Meter, Purpose};
use fencepost_search::{Demand, Hints, Steps};
use fencepost_semantics::property::blind_writes::has_blind_write;
use fencepost_semantics::property::{Property, PropertyId};

use crate::clients::ClientFamily;
use crate::search::{Method, Query, QueryExt};

/// After the proof of a row without the lock, a search of this size shows whether the work ever runs.
const TO_SHOW_WORK: usize = 20_000;

/// What to check in one variant with its overrides.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct CheckPlan {
    /// The name of the model.
    pub name: String,
    /// The model's one-line summary.
    pub summary: String,
    /// Where the model was read from.
    pub origin: String,
    /// The command-line argument that selects the model.
    pub argument: String,
    /// The variant, if one was chosen.
    pub variant: Option<String>,
    pub(crate) variant_summary: Option<String>,
    /// The 1-based line of the variant in the model file, or 1 without a variant.
    pub line: usize,
    /// The 1-based column in that line.
    pub column: usize,
    /// Command-line overrides, in order.
    pub overrides: Vec<Override>,
    /// The variant's settings, for comparing variants. Empty unless expectations are checked, or a fix is tried.
    pub settings: Settings,
    /// The model with the variant and overrides applied.
    pub model: Model,
    /// The properties to check. If there is none, the check is reported as empty.
    pub properties: Vec<PropertyId>,
    /// Whether the properties were selected by name.
    pub asked_by_name: bool,
    /// Present if the check compares the verdicts with those that the variant expects.
    pub(crate) expectations: Option<BTreeMap<PropertyId, Expected>>,
    /// Without an expectation, a violation of these fails the check: the properties selected by name, otherwise those that
    /// the model requires.
    pub(crate) deciding: BTreeSet<PropertyId>,
    /// The properties for which the variant expects a verdict other than *unknown*; empty if anything is overridden.
    pub(crate) expected: BTreeSet<PropertyId>,
    /// Likewise, those whose proof it expects to be vacuous.
    pub(crate) expected_vacuous: BTreeSet<PropertyId>,
    /// The properties of `--accept`.
    pub(crate) accepted: Vec<PropertyId>,
    /// The options that affect no check of the command.
    pub(crate) ignored_options: Vec<IgnoredOption>,
    /// Whether a warning fails the check.
    pub(crate) denies_warnings: bool,
    /// Present if the proofs are to hold for any number of clients.
    pub(crate) any_clients: Option<Arc<ClientFamily>>,
    /// The file, if its variants may supply candidates for a fix.
    pub(crate) file: Option<Arc<ModelFile>>,
    /// The variant of `--compare`, which suggested commands repeat.
    pub(crate) compare: Option<String>,
    /// How the built-in properties are decided.
    pub(super) method: Method,
    pub(crate) steps: Steps,
    /// Present if one violation can be answer enough.
    pub(crate) early_end: Option<EarlyEnd>,
    /// Whether `belief-overlap` is checked only if a search shows that the data does not excuse it.
    pub(crate) omits_overlap: bool,
    /// Lists its searches, and those of the plans that are derived from it.
    pub(crate) meter: Meter,
}

/// After a violation of one of these properties, the others get only so many states.
#[derive(Clone, Debug)]
pub(crate) struct EarlyEnd {
    pub(crate) decisive: Vec<PropertyId>,
    pub(crate) states: usize,
}

impl CheckPlan {
    /// The searches that the check takes. There is at least one.
    #[must_use]
    pub fn queries(&self) -> Vec<Query> {
        let mut queries = Query::all(&self.model, &self.properties);
        for query in &mut queries {
            query.hints.meter = self.meter.part(None);
            (query.steps, query.hints.demand) = (self.steps, self.demand(query));
            let is_built_in = query.model.program.properties.selected.is_none();
            if is_built_in {
                query.method = self.method.clone();
            }
        }
        queries
    }

    fn demand(&self, query: &Query) -> Demand {
        let checks = |is_meant: &dyn Fn(PropertyId) -> bool| {
            query
                .checks()
                .filter(|check| is_meant(check.id(&query.model.program)))
        };
        let end = self.early_end.as_ref();
        let shows_only_work =
            self.properties.is_empty() && storage_faults(&self.model).only.is_some();
        Demand {
            decisive: checks(&|id| end.is_some_and(|end| end.decisive.contains(&id))),
            states_after_failure: end.map_or(0, |end| end.states),
            states_left: shows_only_work.then_some(TO_SHOW_WORK),
            optional: checks(&|id| !self.asked_by_name && !self.expected.contains(&id)),
            ..Demand::default()
        }
    }

    /// Lets the check end soon after it has failed.
    pub(crate) fn end_after_failure(&mut self) {
        let mut decisive = self.properties.clone();
        decisive.retain(|id| self.requires(*id) && !id.is_goal(&self.model.program));
        let mut states = AFTER_FAILURE;
        // That report shows no other property.
        if storage_of(&self.model).is_some() && !self.checks_expectations() && !self.asked_by_name {
            let all = std::mem::take(&mut self.properties).into_iter();
            (self.properties, states) = (all.filter(|id| !self.model.is_note(*id)).collect(), 0);
            // A repeated write comes first there, but the row's cell names a lost update if it can.
            if storage_faults(&self.model).only == Some(SingleFault::LateRequest) {
                states = 2 * AFTER_FAILURE;
            }
        }
        self.early_end = (!self.asked_by_name).then_some(EarlyEnd { decisive, states });
    }

    /// The number of [`queries`](CheckPlan::queries), without specialising the model for each. Any number of
    /// clients counts as one more.
    pub(super) fn search_count(&self) -> usize {
        let others = self
            .properties
            .iter()
            .filter(|it| !Query::is_in_first(&self.model, &self.properties, **it));
        let others = others.count();
        others
            + usize::from(others == 0 || others < self.properties.len())
            + usize::from(self.any_clients.is_some())
    }

    /// Tolerates violations of these properties, unless expectations are checked.
    pub(crate) fn accept(&mut self, accepted: &[PropertyId]) {
        if self.expectations.is_none() {
            self.deciding.retain(|id| !accepted.contains(id));
            self.accepted.extend(accepted);
        }
    }

    /// Whether the property is `belief-overlap`, and only the checks of the data can excuse it.
    pub(super) fn excuses_by_data(&self, id: PropertyId) -> bool {
        id == Property::BeliefOverlap.into()
            && !self.accepts(id)
            && self.model.listed_requirements().is_empty()
    }

    /// The same check with this many clients.
    pub(super) fn with_clients(
        &self,
        family: &ClientFamily,
        count: usize,
    ) -> Result<CheckPlan, SpecError> {
        let (model, overrides) = family.member(count)?;
        Ok(CheckPlan {
            model,
            overrides,
            any_clients: None,
            ..self.clone()
        })
    }

    /// The model, with this many clients if the plan asks for any number.
    pub(crate) fn model_for(&self, clients: usize) -> Model {
        let member = self.any_clients.as_ref().map(|it| it.member(clients));
        let member = member.and_then(Result::ok);
        member.map_or_else(|| self.model.clone(), |it| it.0)
    }
}

#[easy_ext::ext(CheckPlanExt)]
pub impl CheckPlan {
    fn meter(&self) -> &Meter {
        &self.meter
    }

    /// The same check, whose searches this meter lists too.
    fn metered(self, meter: &Meter, purpose: Option<Purpose>) -> CheckPlan {
        CheckPlan {
            meter: meter.part(purpose),
            ..self
        }
    }

    fn accepted(&self) -> &[PropertyId] {
        &self.accepted
    }

    /// Whether `--accept` or the model accepts a violation.
    fn accepts(&self, id: PropertyId) -> bool {
        self.accepted.contains(&id) || !self.requires(id) && accepted_by(&self.model).contains(&id)
    }

    fn ignored_options(&self) -> &[IgnoredOption] {
        &self.ignored_options
    }

    /// The options that a narrower key replaces for some targets, but not for all.
    fn partial_options(&self) -> Vec<PartialOption> {
        let of_file = |file| PartialOption::all(file, self.variant.as_deref(), &self.overrides);
        let mut all = self.file().map(of_file).unwrap_or_default();
        all.retain(|option| {
            self.ignored_options
                .iter()
                .all(|ignored| ignored.key != option.key)
        });
        all
    }

    fn compare(&self) -> Option<&str> {
        self.compare.as_deref()
    }

    fn denies_warnings(&self) -> bool {
        self.denies_warnings
    }

    fn expected(&self) -> &BTreeSet<PropertyId> {
        &self.expected
    }

    fn variant_summary(&self) -> Option<&str> {
        self.variant_summary.as_deref()
    }

    fn variant_kind(&self) -> Option<VariantKind> {
        self.file()?.variant(self.variant.as_ref()?).ok()?.kind
    }

    /// The parameters with their descriptions; empty without the file.
    fn described(&self) -> Vec<Described> {
        let of_file = |file| described(file, self.variant.as_deref(), &self.overrides);
        self.file().map(of_file).unwrap_or_default()
    }

    /// Whether it has clients that hold a lock, are never paused, and have a bounded pace.
    fn lacks_pauses(&self) -> bool {
        let program = &self.model.program;
        !self.model.has_pauses()
            && !program.locks.is_empty()
            && program.kinds.iter().any(|kind| !kind.any_pace)
    }

    fn file(&self) -> Option<&ModelFile> {
        self.file.as_deref()
    }

    /// Whether a violation can fail the check. With blind writes, only the search tells whether two
    /// holders do.
    fn can_fail_on(&self, id: PropertyId) -> bool {
        self.requires(id) || self.excuses_by_data(id) && has_blind_write(&self.model.program)
    }

    /// Checks only these properties, unless a pass turns out to need `belief-overlap`.
    fn narrow_to(&mut self, properties: Vec<PropertyId>) {
        let overlap = Property::BeliefOverlap.into();
        self.omits_overlap = self.excuses_by_data(overlap)
            && self.properties.contains(&overlap)
            && !properties.contains(&overlap);
        self.properties = properties;
    }

    /// The same check, which also fails on these properties.
    fn also_requiring(mut self, ids: &[PropertyId]) -> CheckPlan {
        self.properties.retain(|id| !ids.contains(id));
        self.properties.extend(ids);
        self.asked_by_name |= !ids.is_empty();
        self.deciding.extend(ids);
        self
    }

    /// The properties that are enough to tell whether the check fails.
    fn deciding_properties(&self) -> Vec<PropertyId> {
        let decides = |id| self.can_fail_on(id) && self.properties.contains(&id);

        // Even if `stale-overwrite` is accepted, its search tells whether blind writes excuse two holders.
        let overlap = Property::BeliefOverlap.into();
        let judges_overlap = |id| {
            id == Property::StaleOverwrite.into() && decides(overlap) && !self.requires(overlap)
        };
        let all = self.properties.iter().copied();
        all.filter(|id| decides(*id) || judges_overlap(*id))
            .collect()
    }

    /// The same check, for a caller to whom one violation is answer enough.
    fn refuting(self, hints: Hints) -> CheckPlan {
        CheckPlan {
            method: Method::Refuting(hints),
            ..self
        }
    }

    fn checks_expectations(&self) -> bool {
        self.expectations.is_some()
    }

    /// Whether the check is of one configuration, and fails if the property is violated.
    fn requires(&self, id: PropertyId) -> bool {
        !self.checks_expectations() && self.deciding.contains(&id)
    }

    /// The properties, if they were selected by name.
    fn named_properties(&self) -> &[PropertyId] {
        if self.asked_by_name {
            &self.properties
        } else {
            &[]
        }
    }

    /// The verdict that a property must have, if expectations are checked and there is one.
    fn expectation(&self, id: PropertyId) -> Option<Expected> {
        self.expectations.as_ref()?.get(&id).copied()
    }

    /// "redlock, variant forgetful-restart, ttl=4".
    fn configuration_name(&self) -> String {
        let variant = self.variant.as_ref();
        let variant = variant.map(|name| format!("variant {name}"));
        let set = self.overrides.iter().map(Override::argument);
        let parts = std::iter::once(self.name.clone()).chain(variant).chain(set);
        parts.collect::<Vec<_>>().join(", ")
    }

    fn has_any_clients(&self) -> bool {
        self.any_clients.is_some()
    }
}
