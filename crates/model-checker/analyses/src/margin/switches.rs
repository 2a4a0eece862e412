//! Lists the *switches* that `margin` tries as remedies for a violation. A switch is a change that
//! is not a duration: another value of a flag or of a choice between words.
//!
//! A *variant* is a named set of settings in the model file. The *key* is the setting whose value
//! `margin` varies.

use fencepost_language::resolve::declaration::{Constant, Parameter};
use fencepost_loader::{Change, Expectation, Model, Variant, VariantKind};
use fencepost_semantics::property::Property;
use indexmap::IndexSet;

use super::Plan;
use super::inequality::PAUSE_KEY;

impl Plan<'_> {
    /// Returns the switches, the shortest first. Each switch has one or two settings, as `--set`
    /// takes them. If the file describes a real system, the switches come only from `variants`,
    /// because only the variants show which parameters are options of that system.
    pub(super) fn switches(&self, model: &Model, variants: &[&Variant]) -> IndexSet<Vec<String>> {
        let mut all = IndexSet::new();
        // Only the variants of a real system have a `kind`, such as `as-shipped`.
        if self.file.variants.iter().all(|it| it.kind.is_none()) {
            all.extend(
                model
                    .parameters
                    .iter()
                    .flat_map(other_values)
                    .map(|it| vec![it]),
            );
        }
        // A variant contributes the values that neither the file's defaults nor `model` have.
        let base = self.file.model(None, &[]);
        let known = base.iter().chain([model]).flat_map(|it| &it.parameters);
        let known = Vec::from_iter(known.filter_map(setting));
        for variant in variants {
            let other = self.file.model(Some(&variant.name), &[]);
            let settings = other
                .iter()
                .flat_map(|it| &it.parameters)
                .filter_map(setting);
            all.insert(settings.filter(|it| !known.contains(it)).collect());
        }
        all.retain(|it| matches!(it.len(), 1 | 2));
        all.sort_by_key(Vec::len);
        all
    }

    /// Whether another variant has real durations and the same faults. The variant must differ from
    /// the checked configuration, and only in settings that a remedy may change.
    pub(super) fn is_comparable(&self, variant: &Variant) -> bool {
        let settings = |variant| self.file.settings(variant, self.overrides);
        let (Ok(own), Ok(other)) = (settings(self.variant), settings(Some(&variant.name))) else {
            return false;
        };
        let changes = own.changes_to(&other);
        let is_option = |it: &Change| self.is_setting(&it.key) && !it.key.contains(".copies");
        !changes.is_empty() && changes.iter().all(is_option)
    }

    /// If the key is the length of a pause, finds a variant that expects the data to be safe under
    /// pauses of any length. Returns the variant and the property that it expects to be proved.
    pub(super) fn variant_for_any_pause(&self) -> Option<(&Variant, Property)> {
        let has_any_pause = |variant: &Variant| {
            let settings = self.file.settings(Some(&variant.name), &[]);
            settings.is_ok_and(|it| it.faults().any(|it| it == ("adversary.pauses", "\"any\"")))
        };
        let properties = [Property::LostUpdate].into_iter().chain(Model::HARM);
        properties
            .filter(|_| self.tunable.key == PAUSE_KEY)
            .find_map(|property| {
                let variant = self.file.variants.iter().find(|it| {
                    let expected = it.expectations.get(&property.into());
                    expected.is_some_and(Expectation::holds)
                        && it.kind.is_none_or(VariantKind::is_available)
                        && has_any_pause(it)
                });
                Some((variant?, property))
            })
    }
}

/// Returns `name=value`, or `None` unless the parameter is a flag or a choice.
fn setting(parameter: &Parameter) -> Option<String> {
    match (&parameter.value, &parameter.one_of) {
        (Constant::YesNo(flag), _) => Some(format!("{}={flag}", parameter.name)),
        (Constant::Word(word), Some(_)) => Some(format!("{}={word}", parameter.name)),
        _ => None,
    }
}

/// Returns `name=value` for each value of a flag or a choice other than its current value.
fn other_values(parameter: &Parameter) -> Vec<String> {
    let name = &parameter.name;
    match &parameter.value {
        Constant::YesNo(flag) => vec![format!("{name}={}", !flag)],
        Constant::Word(word) => {
            let others = parameter.one_of.iter().flatten().filter(|it| *it != word);
            others.map(|it| format!("{name}={it}")).collect()
        }
        Constant::Number(_) => Vec::new(),
    }
}
