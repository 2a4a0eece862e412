//! Summary of one model: the worst verdicts of the released system under each set of faults, with known fixes.
//!
//! The summary uses the verdicts that the model's *variants*, its named sets of settings, expect.
//! It does not run a search. The *kind* of a variant says whether it describes the system as
//! shipped, with other options, or in a form that is not released. The *price* of a fix is the list
//! of properties that the fix breaks.

use std::collections::BTreeSet;

use fencepost_check::advice::fix::{Fix, Verdicts};
use fencepost_check::harm_first;
use fencepost_document::collections::{IntoTree, OrderBy};
use fencepost_loader::{ExpectedVerdict, ModelFile, Settings, Variant, VariantKind};
use fencepost_semantics::property::{Property, PropertyId};
use indexmap::IndexMap;

use super::cell::item;

/// The properties in the summary, the most harmful first.
const PROPERTIES: [Property; 4] = [
    Property::LostUpdate,
    Property::StaleOverwrite,
    Property::BeliefOverlap,
    Property::DoubleGrant,
];

/// A variant with its resolved settings.
struct Configuration<'a> {
    variant: &'a Variant,
    settings: Settings,
}

impl Configuration<'_> {
    fn known(&self) -> Verdicts<'_> {
        Verdicts::expected(self.variant, &self.settings)
    }
}

/// Renders one item for each set of faults and kind of variant. Historical and hypothetical variants are left out.
pub(super) fn list(model: &ModelFile) -> String {
    let variants = model.variants.iter();
    let available = variants.filter(|it| it.kind.is_none_or(VariantKind::is_available));
    let configurations = available.filter_map(|variant| {
        let settings = model.settings(Some(&variant.name), &[]).ok()?;
        Some(Configuration { variant, settings })
    });
    let mut by_faults = IndexMap::<_, Vec<_>>::new();
    for configuration in configurations {
        let faults = faults(&configuration.settings);
        by_faults.entry(faults).or_default().push(configuration);
    }
    let mut text = String::new();
    for (faults, group) in by_faults {
        let kinds = group.iter().map(|it| it.variant.kind).into_set();
        for kind in kinds {
            let label = kind.map_or_else(String::new, |it| format!(" ({})", it.word()));
            text += &item(0, &format!("With {faults}{label}:"));
            text += &verdicts(&group, kind);
        }
    }
    text
}

/// One nested item for each distinct verdict, with its properties.
fn verdicts(group: &[Configuration], kind: Option<VariantKind>) -> String {
    let mut by_verdict = IndexMap::<_, Vec<_>>::new();
    for property in PROPERTIES {
        if let Some(verdict) = verdict(group, kind, property.into()) {
            by_verdict.entry(verdict).or_default().push(property.name());
        }
    }
    by_verdict
        .iter()
        .map(|(verdict, names)| item(1, &format!("{}: {verdict}", names.join(", "))))
        .collect()
}

/// Values that turn a fault off.
const DISABLED: [&str; 4] = ["0", "false", "\"none\"", "[\"1\"]"];

/// Lists the settings that enable faults, such as `pauses = "any"`.
fn faults(settings: &Settings) -> String {
    let allowed = settings.faults();
    let allowed = allowed.filter(|(_, value)| !DISABLED.contains(value));
    let named = allowed.map(|(key, value)| {
        let key = key.trim_start_matches("adversary.");
        format!("`{key} = {value}`")
    });
    let named: Vec<_> = named.collect();
    if named.is_empty() {
        "no faults".to_string()
    } else {
        named.join(", ")
    }
}

/// Returns the worst verdict among the variants of one kind. For a violation, adds the settings
/// with which another variant of the group prevents it.
fn verdict(
    group: &[Configuration],
    kind: Option<VariantKind>,
    property: PropertyId,
) -> Option<String> {
    let of_kind = || group.iter().filter(|it| it.variant.kind == kind);
    let with = |holds| of_kind().filter(move |it| it.known().holds(property) == Some(holds));
    let Some(broken) = with(false).next() else {
        let proofs = with(true).map(|it| it.variant.expectations[&property].expected);
        let weakest = proofs.max_by_key(|it| it.verdict == ExpectedVerdict::ProvedWithinBounds);
        return weakest.map(|it| it.verdict.word().to_string());
    };
    let violated = format!("**violated** in `{}`", broken.variant.name);
    let known: Vec<_> = group.iter().map(Configuration::known).collect();
    let fixes = broken.known().fixes(property, &known);
    Some(if fixes.is_empty() {
        violated
    } else {
        format!(
            "{violated}; prevented by `{}`{}",
            in_words(&fixes),
            price(&fixes)
        )
    })
}

/// Names the properties that the fixes break, as in `, but then work-done is violated`. All these
/// fixes have the same price.
fn price(fixes: &[Fix]) -> String {
    match fixes.first().map(|fix| &fix.price[..]) {
        None | Some([]) => String::new(),
        Some([only]) => format!(", but then {} is violated", only.name()),
        Some(several) => {
            let mut several = several.to_vec();
            several.order_by(|id| harm_first(*id));
            let names = Vec::from_iter(several.iter().map(|it| it.name()));
            format!(", but then {} are violated", names.join(", "))
        }
    }
}

/// Groups values by key: `fence = "reads" or "owner", or drift = 1`.
fn in_words(fixes: &[Fix]) -> String {
    let changes = fixes.iter().map(|fix| &fix.change);
    let keys = changes.clone().map(|change| change.key.as_str());
    let keys: BTreeSet<&str> = keys.into_set();
    let of_key = |key: &str| {
        let values = changes.clone().filter(|change| change.key == key);
        let values: Option<Vec<_>> = values.map(|change| change.value.as_deref()).collect();
        match values {
            Some(values) => format!("{key} = {}", values.join(" or ")),
            None => format!("no {key}"),
        }
    };
    let fixes: Vec<_> = keys.into_iter().map(of_key).collect();
    fixes.join(", or ")
}
