//! Expands a model file and command-line options into one [`CheckPlan`] per configuration.
//!
//! A *variant* is a named set of settings in the file, with the verdicts that it *expects*. An *override* is a setting from the command
//! line, such as `--set ttl=4`. A *configuration* is the model with at most one variant and any overrides. `by_name` has the properties
//! that the user has named with `--property`. An *omission* is a mistake that does not prevent the search, but keeps the model from
//! passing.

use std::collections::BTreeSet;

use fencepost_document::SpecError;
use fencepost_document::collections::IntoTree;
use fencepost_language::settings::Override;
use fencepost_loader::{
    Expectation, ExpectedVerdict, IgnoredOption, Model, ModelFile, Settings, Variant,
};
use fencepost_semantics::property::{Property, PropertyId};

use crate::plan::check_plan::{CheckPlan, Extent};
use crate::plan::clients::ClientFamily;
use crate::plan::error::RequestError;
use crate::run::search::Method;

/// What to check in one model file.
#[derive(Debug)]
pub struct Request<'a> {
    file: &'a ModelFile,
    overrides: &'a [Override],
    by_name: &'a [PropertyId],
}

impl<'a> Request<'a> {
    /// Without `by_name`, every applicable property is checked, but `starvation` only where it is expected or required.
    #[must_use]
    pub fn new(
        file: &'a ModelFile,
        overrides: &'a [Override],
        by_name: &'a [PropertyId],
    ) -> Request<'a> {
        Request {
            file,
            overrides,
            by_name,
        }
    }

    /// Plans the check of every variant against its expectations, skipping those to which no named property
    /// applies. With a variant or overrides, or if the file has no variants, plans one
    /// [configuration](Request::plan).
    ///
    /// # Errors
    /// If an override is invalid, the variant does not exist, or a named property is unknown or applies nowhere.
    pub fn plans(&self, variant: Option<&str>) -> Result<Vec<CheckPlan>, RequestError> {
        if variant.is_some() || !self.overrides.is_empty() || self.file.variants.is_empty() {
            return Ok(vec![self.with_any_clients(self.plan(variant)?)]);
        }
        let variants = self.file.variants.iter();
        let models: Vec<_> = variants
            .clone()
            .map(|it| self.file.model(Some(&it.name), &[]))
            .collect::<Result<_, _>>()?;
        for id in self.by_name {
            if models
                .iter()
                .all(|model| id.declaration(&model.program).is_none())
            {
                self.check_name(&models[0], *id)?;
            }
        }
        let mut plans = Vec::new();
        for (variant, model) in variants.zip(&models) {
            let expectations = variant.expectations.iter();
            let expectations = expectations.map(|(id, expectation)| (*id, expectation.expected));
            let mut model = model.clone();
            model
                .omissions
                .extend_from_slice(&variant.impossible_expectations);
            plans.push(self.with_any_clients(CheckPlan {
                settings: self.file.settings(Some(&variant.name), &[])?,
                expectations: Some(expectations.collect()),
                ..self.plan_for(Some(variant), model)
            }));
        }
        plans.extend(self.own_settings(&plans)?);
        plans.retain(|it| !(it.asked_by_name && it.properties.is_empty()));
        if plans.is_empty() {
            models
                .iter()
                .rev()
                .try_for_each(|model| self.check_applicable(model))?;
        }
        Ok(plans)
    }

    /// Plans a check of the file's own settings, if no variant has these settings and no variant is expected to be safe. Otherwise a
    /// pass would only say that the known bugs are still found.
    fn own_settings(&self, variants: &[CheckPlan]) -> Result<Option<CheckPlan>, RequestError> {
        let is_safe = |(variant, plan): (&Variant, &CheckPlan)| {
            let mut expectations = variant.expectations.iter();
            expectations.all(|(id, expectation)| {
                expectation.holds() && !expectation.is_vacuous || !plan.model.requires(*id)
            })
        };
        let settings = self.file.settings(None, &[])?;
        if self.file.variants.iter().zip(variants).any(is_safe)
            || variants.iter().any(|plan| plan.settings == settings)
        {
            return Ok(None);
        }
        Ok(Some(self.with_any_clients(CheckPlan {
            settings,
            expectations: Some(Default::default()),
            ..self.plan_for(None, self.file.model(None, &[])?)
        })))
    }

    /// Plans the check of one variant against its expectations.
    pub(crate) fn expectations_of(&self, variant: &str) -> Result<Vec<CheckPlan>, RequestError> {
        self.check_applicable(&self.file.model(Some(variant), &[])?)?;
        let mut plans = self.plans(None)?;
        plans.retain(|it| it.variant.as_deref() == Some(variant));
        Ok(plans)
    }

    /// Plans a single configuration, which passes if no required property is violated. It has the configured number of
    /// clients, also if its variant asks for any number.
    ///
    /// # Errors
    /// As [`Request::plans`]. Every named property must apply.
    pub fn plan(&self, variant: Option<&str>) -> Result<CheckPlan, RequestError> {
        let model = self.file.model(variant, self.overrides)?;
        self.check_applicable(&model)?;
        let variant = variant.map(|name| self.file.variant(name)).transpose()?;
        Ok(self.plan_for(variant, model))
    }

    /// Extends the plan to any number of clients, if its variant or overrides ask for that.
    pub(crate) fn with_any_clients(&self, plan: CheckPlan) -> CheckPlan {
        CheckPlan {
            any_clients: ClientFamily::of(self.file, plan.variant.as_deref(), &plan.overrides),
            ..plan
        }
    }

    fn check_name(&self, model: &Model, id: PropertyId) -> Result<(), SpecError> {
        model.check_name(id, |title| SpecError::new(title).in_file(&self.file.origin))
    }

    fn check_applicable(&self, model: &Model) -> Result<(), RequestError> {
        for id in self.by_name {
            self.check_name(model, *id)?;
            if let Some(reason) = model.why_inapplicable(*id) {
                return Err(RequestError::NotApplicable(self.name(), *id, reason));
            }
        }
        Ok(())
    }

    /// Returns the properties to check: first the built-in properties, and then the others.
    fn properties(&self, variant: Option<&Variant>, model: &Model) -> Vec<PropertyId> {
        let is_expected =
            |id: &PropertyId| variant.is_some_and(|it| it.expectations.contains_key(id));
        let is_wanted = |id: &PropertyId| match self.by_name {
            [] => {
                *id != PropertyId::Starvation
                    || is_expected(id)
                    || model.listed_requirements().contains(id)
            }
            named => named.iter().any(|own| own.name() == id.name()),
        };
        let mut all: Vec<_> = match self.by_name {
            [] => Property::ALL.map(PropertyId::from).into(),
            named => named
                .iter()
                .copied()
                .filter(|it| it.built_in().is_some())
                .collect(),
        };
        all.retain(|id| id.declaration(&model.program).is_none());
        all.extend(Some(PropertyId::LEAKED_LOCK).filter(|it| it.is_leak(&model.program)));
        all.push(PropertyId::Starvation);
        all.extend(PropertyId::stated_in(&model.program));
        let checked = all
            .iter()
            .filter(|id| is_wanted(id) && model.why_inapplicable(**id).is_none());
        checked.copied().collect()
    }

    fn name(&self) -> String {
        overridden_text(self.overrides, "name", &self.file.name)
    }

    pub(crate) fn plan_for(&self, variant: Option<&Variant>, mut model: Model) -> CheckPlan {
        if let Some(variant) = variant {
            let overruled = IgnoredOption::of_variant(self.file, variant);
            model.omissions.extend(overruled);
        }
        let (properties, asked_by_name) =
            (self.properties(variant, &model), !self.by_name.is_empty());
        let decides = |id: &PropertyId| asked_by_name || model.requires(*id);
        let expecting = |is_wanted: &dyn Fn(&Expectation) -> bool| -> BTreeSet<PropertyId> {
            let all = variant
                .into_iter()
                .flat_map(|variant| &variant.expectations);
            let those = all.filter(|(_, expectation)| is_wanted(expectation));
            those.map(|(id, _)| *id).into_set()
        };
        let (line, column) = variant.map_or((1, 1), |variant| (variant.line, variant.column));
        CheckPlan {
            name: self.name(),
            summary: overridden_text(self.overrides, "summary", &self.file.summary),
            origin: self.file.origin.clone(),
            argument: self.file.argument().to_string(),
            variant: variant.map(|it| it.name.clone()),
            variant_summary: variant.and_then(|it| it.summary.clone()),
            line,
            column,
            overrides: self.overrides.to_vec(),
            settings: Settings::default(),
            expectations: None,
            deciding: properties.iter().copied().filter(decides).collect(),
            expected: expecting(&|expectation| {
                self.overrides.is_empty()
                    && expectation.expected.verdict != ExpectedVerdict::Unknown
            }),
            expected_vacuous: expecting(&|expectation| expectation.is_vacuous),
            accepted: Vec::new(),
            denies_warnings: false,
            any_clients: None,
            file: None,
            compare: None,
            steps: fencepost_search::Steps::Faster,
            early_end: None,
            extent: Extent::Report,
            ignored_options: Vec::new(),
            method: Method::Ordinary,
            meter: Default::default(),
            model,
            properties,
            asked_by_name,
        }
    }
}

/// The text of a top-level key after the overrides.
pub(crate) fn overridden_text(overrides: &[Override], key: &str, in_file: &str) -> String {
    let last = overrides
        .iter()
        .map(Override::entry)
        .rfind(|entry| entry.key == key);
    last.and_then(|entry| entry.node.text())
        .unwrap_or(in_file)
        .to_owned()
}
