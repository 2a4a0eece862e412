//! A [`CheckPlan`] has one configuration of a model, the properties to check, and the condition for passing.
//!
//! - A *configuration* is a model with a *variant* (a named set of settings in its file) and *overrides* from the command line.
//! - A check passes in one of two ways. A check of all variants compares each verdict with the variant's *expectations*. A check of one
//!   configuration passes if no *required* property is violated.
//! - A *tolerated* or *accepted* violation is reported, but does not fail the check. A *harm* is a violation that damages data or
//!   repeats an effect.
//! - A *query* is one search, for the properties that can be searched together.
//! - A *storage* is a database that `--storage` puts in place of the model's own store. Its *table* has one *row* for each single
//!   fault, and the setting `only-fault` selects among the rows.
//! - A *blind write* is a write that is not based on a read.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use fencepost_document::SpecError;
use fencepost_language::program::mode::UnlockedWrites;
use fencepost_language::settings::Override;
use fencepost_loader::{
    Described, Expected, HARMS, IgnoredOption, Model, ModelFile, PartialOption, Settings,
    SingleFault, VariantKind, jobs,
};
use fencepost_search::AFTER_FAILURE;
use fencepost_search::meter::{Meter, Purpose};
use fencepost_search::{Demand, Hints, Steps};
use fencepost_semantics::property::{Property, PropertyId, has_blind_write};

use crate::plan::clients::ClientFamily;
use crate::run::search::{Method, Query};

/// What to check in one variant with its overrides.
#[derive(Clone, Debug)]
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
    pub variant_summary: Option<String>,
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
    /// The properties whose violation fails the check if there is no expectation. They are the properties selected by name, and
    /// otherwise the properties that the model requires.
    pub(crate) deciding: BTreeSet<PropertyId>,
    /// The properties for which the variant expects a verdict other than *unknown*; empty if anything is overridden.
    pub expected: BTreeSet<PropertyId>,
    /// The properties whose proof the variant expects to be vacuous, whatever is overridden.
    pub(crate) expected_vacuous: BTreeSet<PropertyId>,
    /// The properties of `--accept`.
    pub accepted: Vec<PropertyId>,
    /// The options that affect no check of the command.
    pub ignored_options: Vec<IgnoredOption>,
    /// Whether a warning fails the check.
    pub denies_warnings: bool,
    /// Present if the proofs are to hold for any number of clients.
    pub(crate) any_clients: Option<Arc<ClientFamily>>,
    /// The file, if its variants may supply candidates for a fix.
    pub file: Option<Arc<ModelFile>>,
    /// The variant of `--compare`, which suggested commands repeat.
    pub compare: Option<String>,
    /// How the built-in properties are decided.
    pub(crate) method: Method,
    /// Whether the searches also allow steps that take less than a tick.
    pub(crate) steps: Steps,
    /// Present if the check may end soon after one violation.
    pub(crate) early_end: Option<EarlyEnd>,
    pub(crate) extent: Extent,
    /// Records the work of this plan's searches, and of the searches of the plans that are derived from it.
    pub meter: Meter,
}

/// How much a caller needs to know about a configuration. Each level includes the levels before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Extent {
    /// The verdicts of this one model. They can explain a violation, but are not enough to call the configuration safe.
    Verdicts,
    /// The caller needs to know whether the check passes with the faults that the user has configured, or has named in `only-fault`.
    ChosenFaults,
    /// The exit code of `check`, which without `only-fault` also depends on every row of a table.
    ExitCode,
    /// The warnings and the rows that a report shows, even if they decide nothing.
    Report,
}

/// After a violation of a `decisive` property, the search for the other properties gets only `states` further states.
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
            if self.deciding.contains(&Property::UnlockedWrite.into())
                && query.model.program.mode.unlocked_writes == UnlockedWrites::Tolerated
            {
                Arc::make_mut(&mut query.model.program).mode.unlocked_writes =
                    UnlockedWrites::Forbidden;
            }
        }
        queries
    }

    /// Tells the search which violations may end it early, and which properties are optional.
    fn demand(&self, query: &Query) -> Demand {
        let checks = |is_meant: &dyn Fn(PropertyId) -> bool| {
            query
                .checks()
                .filter(|check| is_meant(check.id(&query.model.program)))
        };
        let end = self.early_end.as_ref();
        // After a proof without the lock, a search without properties shows whether the work ever runs.
        let shows_only_work = self.properties.is_empty() && self.model.storage.is_some();
        let is_proved = |harm: &Property| self.model.why_inapplicable((*harm).into()).is_none();
        Demand {
            decisive: checks(&|id| end.is_some_and(|end| end.decisive.contains(&id))),
            states_after_failure: end.map_or(0, |end| end.states),
            to_exercise: (HARMS.into_iter())
                .filter(|harm| shows_only_work && is_proved(harm))
                .collect(),
            optional: checks(&|id| !self.asked_by_name && !self.expected.contains(&id)),
            ..Demand::default()
        }
    }

    /// Whether a counterexample to the property fails the check, whatever the other verdicts are.
    pub(crate) fn fails_by_violation(&self, id: PropertyId) -> bool {
        self.requires(id) && !self.may_tolerate(id) && !id.is_goal(&self.model.program)
    }

    /// Lets the check end soon after it has failed.
    pub(crate) fn end_after_failure(&mut self) {
        let mut decisive = self.properties.clone();
        decisive.retain(|id| self.fails_by_violation(*id));
        let mut states = AFTER_FAILURE;
        // The report on a storage does not show the properties that are only notes, so they are not checked.
        if self.model.storage.is_some() && !self.checks_expectations() && !self.asked_by_name {
            let all = std::mem::take(&mut self.properties).into_iter();
            (self.properties, states) = (all.filter(|id| !self.model.is_note(*id)).collect(), 0);
            // That report also says whether the data is safe, which a lock that gets stuck leaves open. So a violation of liveness
            // must not end the search.
            decisive.retain(|id| !id.is_liveness(&self.model.program));
            // With late requests, the search finds a repeated write first, but the table should name a lost update if one is possible.
            if self.model.storage_faults.only == Some(SingleFault::LateRequest) {
                states = 2 * AFTER_FAILURE;
            }
        }
        self.early_end = (!self.asked_by_name).then_some(EarlyEnd { decisive, states });
    }

    /// The number of [`queries`](CheckPlan::queries), without specialising the model for each. Any number of
    /// clients counts as one more.
    pub(crate) fn search_count(&self) -> usize {
        let others = self
            .properties
            .iter()
            .filter(|it| !Query::is_in_first(&self.model, &self.properties, **it));
        let others = others.count();
        others
            + usize::from(others == 0 || others < self.properties.len())
            + usize::from(self.any_clients.is_some())
    }

    /// Tolerates violations of these properties, unless they were selected by name or expectations are checked.
    pub(crate) fn accept(&mut self, accepted: &[PropertyId]) {
        let mut accepted =
            Vec::from_iter(accepted.iter().map(|id| id.in_program(&self.model.program)));
        accepted.retain(|id| self.expectations.is_none() && !self.named_properties().contains(id));
        self.deciding.retain(|id| !accepted.contains(id));
        self.accepted.extend(accepted);
    }

    /// Whether `unlocked-write` is tolerated only by default, which does not extend to a blind write without any grant.
    pub(crate) fn forbids_writes_without_grant(&self) -> bool {
        let id = Property::UnlockedWrite.into();
        !self.deciding.contains(&id)
            && !self.accepts(id)
            && self.model.forbids_writes_without_grant()
    }

    /// Returns a copy of this plan with `count` clients.
    pub(crate) fn with_clients(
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

    /// Returns this plan with `meter` as the meter that also lists its searches.
    pub fn metered(self, meter: &Meter, purpose: Option<Purpose>) -> CheckPlan {
        CheckPlan {
            meter: meter.part(purpose),
            ..self
        }
    }

    /// Whether `--accept` or the model accepts a violation.
    pub fn accepts(&self, id: PropertyId) -> bool {
        self.accepted.contains(&id) || !self.requires(id) && self.model.accepted.contains(&id)
    }

    /// Whether a violation is harmless if the data is proved safe. It never is if the user names or lists the property.
    pub(crate) fn may_tolerate(&self, id: PropertyId) -> bool {
        let model = &self.model;
        let applies = |harm: Property| model.why_inapplicable(harm.into()).is_none();
        let is_candidate = match id.built_in() {
            // `lost-update` does not check a blind write.
            Some(Property::StaleOverwrite) => {
                applies(Property::LostUpdate) && !has_blind_write(&model.program)
            }
            Some(Property::FalseRejection) => applies(Property::LostUpdate),
            Some(Property::BeliefWithoutEnd) => Model::HARM.into_iter().any(applies),
            _ => false,
        };
        is_candidate
            && self.deciding.contains(&id)
            && !self.asked_by_name
            && model.listed_requirements().is_empty()
    }

    /// The options that a narrower key replaces for some targets, but not for all.
    pub fn partial_options(&self) -> Vec<PartialOption> {
        let of_file = |file| PartialOption::all(file, self.variant.as_deref(), &self.overrides);
        let mut all = self.file.as_deref().map(of_file).unwrap_or_default();
        all.retain(|option| {
            self.ignored_options
                .iter()
                .all(|ignored| ignored.key != option.key)
        });
        all
    }

    pub fn variant_kind(&self) -> Option<VariantKind> {
        self.file
            .as_deref()?
            .variant(self.variant.as_ref()?)
            .ok()?
            .kind
    }

    /// The parameters with their descriptions; empty without the file.
    pub fn described(&self) -> Vec<Described> {
        let of_file = |file: &ModelFile| file.described(self.variant.as_deref(), &self.overrides);
        self.file.as_deref().map(of_file).unwrap_or_default()
    }

    /// Whether the model has clients that hold a lock, are never paused, and have a bounded pace.
    pub fn lacks_pauses(&self) -> bool {
        let program = &self.model.program;
        !self.model.has_pauses()
            && !program.locks.is_empty()
            && program.kinds.iter().any(|kind| !kind.any_pace)
    }

    /// Whether a violation can fail the check.
    pub fn can_fail_on(&self, id: PropertyId) -> bool {
        self.requires(id)
            || id == Property::UnlockedWrite.into() && self.forbids_writes_without_grant()
    }

    /// Returns this plan, extended so that a violation of any of `ids` also fails the check.
    pub fn also_requiring(mut self, ids: &[PropertyId]) -> CheckPlan {
        self.properties.retain(|id| !ids.contains(id));
        self.properties.extend(ids);
        self.asked_by_name |= !ids.is_empty();
        self.deciding.extend(ids);
        self
    }

    /// Returns this plan with only the properties that can fail the check.
    #[must_use]
    pub fn narrowed(mut self) -> CheckPlan {
        let all = self.properties.iter().copied();
        self.properties = all.filter(|id| self.can_fail_on(*id)).collect();
        self
    }

    /// Adapts this plan for a caller that varies the faults itself. The rows of a storage's table then count only if
    /// `only-fault` names them. Those rows are loaded from `file`.
    #[must_use]
    pub fn for_chosen_faults(self, file: &ModelFile) -> CheckPlan {
        CheckPlan {
            extent: Extent::ChosenFaults,
            file: (self.model.storage_faults.only).map(|_| Arc::new(file.clone())),
            ..self
        }
    }

    /// Adapts this plan for a caller that explains a violation in this one model, and so needs only the verdicts.
    #[must_use]
    pub fn for_verdicts(self) -> CheckPlan {
        CheckPlan {
            extent: Extent::Verdicts,
            ..self
        }
    }

    /// Whether the table of a storage helps to decide the check.
    pub(crate) fn has_storage_table(&self) -> bool {
        let needed =
            (self.model.storage_faults.only).map_or(Extent::ExitCode, |_| Extent::ChosenFaults);
        self.model.storage.is_some() && !self.checks_expectations() && self.extent >= needed
    }

    /// Adapts this plan for a caller that needs only one violation, so that a large search may stop at the first.
    pub fn refuting(self, hints: Hints) -> CheckPlan {
        CheckPlan {
            method: Method::Refuting(hints),
            ..self
        }
    }

    pub fn checks_expectations(&self) -> bool {
        self.expectations.is_some()
    }

    /// Whether both plans are variants of the same file, and so share a report.
    pub fn is_variant_beside(&self, other: &CheckPlan) -> bool {
        self.checks_expectations() && other.checks_expectations() && self.origin == other.origin
    }

    /// Whether the plan has the file's own settings, and is checked in addition to the variants. No line of the file can record its
    /// verdicts.
    pub fn is_beside_variants(&self) -> bool {
        self.checks_expectations() && self.variant.is_none()
    }

    /// Whether the check is of one configuration, and fails if the property is violated.
    pub fn requires(&self, id: PropertyId) -> bool {
        !self.checks_expectations() && self.deciding.contains(&id)
    }

    /// The properties, if they were selected by name.
    pub fn named_properties(&self) -> &[PropertyId] {
        if self.asked_by_name {
            &self.properties
        } else {
            &[]
        }
    }

    /// The verdict that a property must have, if expectations are checked and there is one.
    pub fn expectation(&self, id: PropertyId) -> Option<Expected> {
        self.expectations.as_ref()?.get(&id).copied()
    }

    /// "redlock, variant forgetful-restart, ttl=4".
    pub fn configuration_name(&self) -> String {
        configuration_name(&self.name, self.variant.as_deref(), &self.overrides)
    }

    pub fn has_any_clients(&self) -> bool {
        self.any_clients.is_some()
    }
}

/// The name of a model or of jobs, then the variant, and then the overrides apart from the lines of jobs.
pub(crate) fn configuration_name(
    name: &str,
    variant: Option<&str>,
    overrides: &[Override],
) -> String {
    let variant = variant.map(|name| format!("variant {name}"));
    let set = overrides
        .iter()
        .filter(|set| set.key() != jobs::JOBS)
        .map(Override::argument);
    Vec::from_iter(std::iter::once(name.to_owned()).chain(variant).chain(set)).join(", ")
}
