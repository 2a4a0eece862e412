//! Validates the arguments of `margin` and plans the check for each value.
//!
//! `margin` varies one setting, the *key*, to find where the verdict changes. A `Tunable` describes that key, and gives the *overrides*
//! (as with `--set`) for each of its values. A *timed* model has real durations, and any other model counts time in *ticks*. A *remedy*
//! is a change of another setting that removes a violation.

use fencepost_check::{CheckPlan, Request, RequestError};
use fencepost_document::SpecError;
use fencepost_document::duration;
use fencepost_document::fraction::Fraction;
use fencepost_language::program::timing::STEP_KEY;
use fencepost_loader::{IgnoredOption, Model, ModelFile, Override, SingleFault, Tunable};
use fencepost_semantics::property::PropertyId;

use super::bisect::Range;

/// A value of the margin's key that should be safe, with its check.
#[derive(Debug)]
pub struct Target {
    pub(super) value: i64,
    pub(super) check: CheckPlan,
}

/// A configuration, the key to vary and the properties to require.
#[derive(Debug)]
pub struct Plan<'a> {
    pub(super) file: &'a ModelFile,
    pub(super) variant: Option<&'a str>,
    pub(super) overrides: &'a [Override],
    pub(super) tunable: Tunable,
    /// Whether a violation persists at all larger values, by construction.
    pub(super) is_monotone: bool,
    /// The properties that the user has named with `--property`. If this is empty, the model's required properties are checked.
    pub(super) by_name: Vec<PropertyId>,
    /// What the model, as it is configured, must still state before it can pass.
    pub omissions: Vec<SpecError>,
}

impl<'a> Plan<'a> {
    /// Plans a margin. If `by_name` is empty, the properties that the model requires are checked.
    ///
    /// # Errors
    /// If the configuration, the key or a property is invalid.
    pub fn new(
        file: &'a ModelFile,
        variant: Option<&'a str>,
        overrides: &'a [Override],
        key: &str,
        by_name: &'a [PropertyId],
    ) -> Result<Plan<'a>, RequestError> {
        let model = file.model(variant, overrides)?;
        for id in by_name {
            model.check_name(*id, SpecError::new)?;
        }
        let tunable = Tunable::new(file, variant, overrides, key)?;
        let mut plan = Plan {
            file,
            variant,
            overrides,
            is_monotone: tunable.is_upper_bound(),
            tunable,
            by_name: by_name.to_vec(),
            omissions: model.omissions,
        };
        // A goal is a state that some execution must reach. A larger bound adds executions, which can turn a failed goal into a
        // reached goal, so the key is then not monotone.
        let mut checked = plan
            .check_as_configured()?
            .into_iter()
            .flat_map(|it| it.properties);
        plan.is_monotone &= !checked.any(|id| id.is_goal(&model.program));
        Ok(plan)
    }

    pub(super) fn of_properties(&self, by_name: Vec<PropertyId>) -> Plan<'a> {
        Plan {
            by_name,
            tunable: self.tunable.clone(),
            omissions: self.omissions.clone(),
            ..*self
        }
    }

    pub(super) fn of_variant(&self, variant: Option<&'a str>) -> Plan<'a> {
        Plan {
            variant,
            ..self.of_properties(self.by_name.clone())
        }
    }

    /// Whether a remedy may change a key.
    pub(super) fn is_setting(&self, key: &str) -> bool {
        is_of_system(key) && key != self.tunable.key
    }

    /// Parses `--from`, `--to` and `--resolution`.
    ///
    /// # Errors
    /// If one does not suit the key, the range is empty, or the key has no effect.
    pub fn range(
        &self,
        from: Option<&str>,
        to: Option<&str>,
        resolution: Option<&str>,
    ) -> Result<Range, SpecError> {
        let key = &self.tunable;
        let (min, max) = (*key.range.start(), *key.range.end());
        let resolution = self
            .value("--resolution", resolution, 1)?
            .unwrap_or(key.resolution);
        let from = match self.value("--from", from, min)?.unwrap_or(min) {
            0 if self.zero_means_any_pause() => resolution,
            from => from,
        };
        let start = key.configured.unwrap_or(from);
        // By default, the range ends at four times the key's typical size or its configured value, whichever is larger.
        let scale = key.scale.max(start).max(from).max(4 * resolution);
        let to = self.value("--to", to, from)?.unwrap_or(max.min(4 * scale));
        let ends = [from, to].map(|value| key.overrides(value));
        IgnoredOption::refuse(self.file, self.variant, &[ends])?;
        // Longer durations cost no more to check, but more ticks do.
        let stride = if key.is_duration || key.is_fraction {
            resolution.max(to / 16)
        } else {
            resolution
        };
        Ok(Range {
            from,
            to,
            start: start.clamp(from, to),
            resolution,
            stride,
            // A long fault costs no more to check than a short one, and its counterexample leads to the edge.
            tries_ends: self.is_monotone && key.is_duration && key.is_fault_length(),
        })
    }

    /// Whether the value 0 would be checked with unlimited pauses. That happens if `only-fault` names the fault `pause`, and 0 leaves
    /// the model itself without pauses. The check of the storage then adds a pause of any length, so a violation at 0 says nothing
    /// about larger values.
    fn zero_means_any_pause(&self) -> bool {
        let model = |value| {
            self.file
                .model(self.variant, &self.tunable.overrides(value))
        };
        let lacks_pauses = |model: Model| {
            model.storage_faults.named.contains(&SingleFault::Pause) && !model.has_pauses()
        };
        self.tunable.is_fault_length() && model(0).is_ok_and(lacks_pauses)
    }

    /// Parses `--tolerate`.
    ///
    /// # Errors
    /// If the value does not suit the key, or the model is not timed.
    pub fn target(&self, text: Option<&str>) -> Result<Option<Target>, RequestError> {
        if text.is_some()
            && self
                .file
                .model(self.variant, self.overrides)?
                .program
                .timing
                .is_none()
        {
            let error = SpecError::new("--tolerate needs a model with real durations");
            return Err(error.help([self.way_to_durations()]).into());
        }
        let Some(value) = self.value("--tolerate", text, *self.tunable.range.start())? else {
            return Ok(None);
        };
        let check = self.check_of_all(&self.tunable.overrides(value))?;
        Ok(Some(Target { value, check }))
    }

    fn way_to_durations(&self) -> &'static str {
        match self.file.model(Some("defaults"), &[]) {
            Ok(model) if model.program.timing.is_some() => "pass `--variant defaults`",
            _ => "set `time.step` and give durations a unit",
        }
    }

    fn value(&self, option: &str, text: Option<&str>, min: i64) -> Result<Option<i64>, SpecError> {
        let (Some(text), key) = (text, &self.tunable) else {
            return Ok(None);
        };
        let max = *key.range.end();
        let parsed =
            match key.is_duration {
                true => duration::parse(text),
                false if key.is_fraction => Fraction::parse(text)
                    .and_then(Fraction::ppm)
                    .ok_or_else(|| {
                        format!(
                            "`{}` takes values such as `1.5%` or `100ppm`, in whole ppm",
                            key.key
                        )
                    }),
                false => text
                    .parse()
                    .map_err(|_| format!("`{}` takes whole numbers without a unit", key.key)),
            };
        let cause = match parsed {
            Ok(value) if (min..=max).contains(&value) => return Ok(Some(value)),
            Ok(_) => format!(
                "it must be from {} to {}",
                key.describe(min),
                key.describe(max)
            ),
            Err(cause) => cause,
        };
        let model = self.file.model(self.variant, self.overrides);
        let needs_timing =
            duration::has_unit(text) && model.is_ok_and(|it| it.program.timing.is_none());
        let error = SpecError::new(format!("invalid {option}: {cause}"));
        Err(error.help(needs_timing.then(|| self.way_to_durations())))
    }

    /// Checks that the search has a valid start and something to require.
    ///
    /// # Errors
    /// If the model is invalid at and around the start, or if it has no property to check.
    pub fn validate(&self, range: Range) -> Result<(), RequestError> {
        // A length of 0 turns the fault off, so it is valid even in a model that cannot have the fault.
        if self.tunable.is_fault_length() && range.start == 0 {
            self.check_at(range.to)
                .or_else(|_| self.check_at(range.resolution))?;
        }
        let mut near = range.around(range.start, range.from - 1, range.to + 1);
        let (start, check) = match near.find_map(|it| Some((it, self.check_at(it).ok()?))) {
            Some(valid) => valid,
            None => (range.start, self.check_at(range.start)?),
        };
        // A property may apply only once the fault is allowed.
        self.validate_properties(start, check).or_else(|error| {
            let last = self.check_at(range.to);
            last.and_then(|it| self.validate_properties(range.to, it))
                .map_err(|_| error)
        })
    }

    /// The check of a value must have a property, and all the named ones.
    fn validate_properties(
        &self,
        value: i64,
        check: Option<CheckPlan>,
    ) -> Result<(), RequestError> {
        if !self.by_name.is_empty() {
            Request::new(self.file, &self.tunable.overrides(value), &self.by_name)
                .plan(self.variant)?;
        }
        if check.is_none() {
            let error = SpecError::new("the model has no required property to check");
            return Err(error.help(["name one with --property"]).into());
        }
        Ok(())
    }

    /// Plans the check of one value. A property that nothing could violate at this value is left out. Returns `None` if no property is
    /// left.
    pub(super) fn check_at(&self, value: i64) -> Result<Option<CheckPlan>, RequestError> {
        self.check_with(&self.tunable.overrides(value))
    }

    /// Plans the same check as `check_at`, but leaves the key at its configured value.
    pub(super) fn check_as_configured(&self) -> Result<Option<CheckPlan>, RequestError> {
        self.check_with(self.overrides)
    }

    /// The check of the properties that the model requires, and of the named ones too.
    pub(super) fn check_of_all(&self, overrides: &[Override]) -> Result<CheckPlan, RequestError> {
        let whole = self.plan(overrides, &[])?.narrowed();
        let mut named = self.by_name.to_vec();
        named.retain(|id| whole.model.why_inapplicable(*id).is_none());
        Ok(whole.also_requiring(&named))
    }

    fn plan(&self, overrides: &[Override], ids: &[PropertyId]) -> Result<CheckPlan, RequestError> {
        let plan = Request::new(self.file, overrides, ids).plan(self.variant)?;
        Ok(plan.for_chosen_faults(self.file))
    }

    /// The check of the margin's properties.
    pub(super) fn check_with(
        &self,
        overrides: &[Override],
    ) -> Result<Option<CheckPlan>, RequestError> {
        self.check_of(overrides, &self.by_name)
    }

    /// Plans a check that only serves to explain a violation of these properties. It gives the verdicts of this one model, without
    /// further checks of derived models.
    pub(super) fn check_for(
        &self,
        overrides: &[Override],
        by_name: &[PropertyId],
    ) -> Result<Option<CheckPlan>, RequestError> {
        Ok(self
            .check_of(overrides, by_name)?
            .map(CheckPlan::for_verdicts))
    }

    fn check_of(
        &self,
        overrides: &[Override],
        by_name: &[PropertyId],
    ) -> Result<Option<CheckPlan>, RequestError> {
        let plan = |ids: &[PropertyId]| self.plan(overrides, ids);
        let whole = plan(&[])?.narrowed();
        if by_name.is_empty() {
            return Ok((!whole.properties.is_empty()).then_some(whole));
        }
        let mut ids = by_name.to_vec();
        ids.retain(|id| whole.model.why_inapplicable(*id).is_none());
        (!ids.is_empty()).then(|| plan(&ids)).transpose()
    }
}

/// Whether a key belongs to the system, and not to its environment.
pub(super) fn is_of_system(key: &str) -> bool {
    let is_fault = matches!(
        key.split_once('.'),
        Some(("adversary" | "network" | "clock", _))
    );
    !is_fault && key != STEP_KEY
}

/// Returns the overrides with `setting` added, in place of any earlier override of the same key.
pub(super) fn with_setting(overrides: &[Override], setting: Override) -> Vec<Override> {
    let mut all = overrides.to_vec();
    all.retain(|it| it.key() != setting.key());
    all.push(setting);
    all
}
