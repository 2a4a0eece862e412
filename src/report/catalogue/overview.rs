//! Summary table of one model: its worst verdicts under each set of faults, with known fixes.

use std::fmt::Write as _;

use fencepost_loader::{ModelFile, Settings, Variant};
use fencepost_semantics::property::{Property, PropertyId};

use super::cell::{cell, violated};
use crate::check::Verdicts;
use crate::report::remedies::{in_words, price};

/// The properties in the summary, with their column headings.
const COLUMNS: [(Property, &str); 4] = [
    (Property::DoubleGrant, "Double grant"),
    (Property::BeliefOverlap, "Two act as holder"),
    (Property::StaleOverwrite, "Stale overwrite"),
    (Property::LostUpdate, "Lost update"),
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

/// Renders one row for each set of faults among the variants.
pub(super) fn table(model: &ModelFile) -> String {
    let configurations = model.variants.iter().filter_map(|variant| {
        let settings = model.settings(Some(&variant.name), &[]).ok()?;
        Some(Configuration { variant, settings })
    });
    let mut by_faults: Vec<(String, Vec<Configuration>)> = Vec::new();
    for configuration in configurations {
        let faults = faults(&configuration.settings);
        match by_faults.iter_mut().find(|(known, _)| *known == faults) {
            Some((_, others)) => others.push(configuration),
            None => by_faults.push((faults, vec![configuration])),
        }
    }
    let headings = COLUMNS.map(|(_, heading)| heading).join(" | ");
    let mut text = format!(
        "| Faults | {headings} |\n|---|{}\n",
        "---|".repeat(COLUMNS.len())
    );
    for (faults, group) in by_faults {
        let verdicts: Vec<_> = COLUMNS
            .iter()
            .map(|(it, _)| verdict(model, &group, (*it).into()))
            .collect();
        let _ = writeln!(text, "| {} | {} |", cell(&faults), verdicts.join(" | "));
    }
    text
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
    match named.is_empty() {
        true => "none".to_string(),
        false => named.join(", "),
    }
}

/// The worst verdict among these variants, and the settings that prevent it.
fn verdict(model: &ModelFile, group: &[Configuration], property: PropertyId) -> String {
    let known: Vec<_> = group.iter().map(Configuration::known).collect();
    let broken = known
        .iter()
        .position(|it| it.holds(property) == Some(false));
    let Some(broken) = broken else {
        return match known.iter().any(|it| it.holds(property) == Some(true)) {
            true => "proved".to_string(),
            false => "–".to_string(),
        };
    };
    let violated = violated(model, group[broken].variant, property);
    let fixes = known[broken].fixes(property, &known);
    match fixes.is_empty() {
        true => violated,
        false => format!(
            "{violated}; prevented by `{}`{}",
            cell(&in_words(&fixes)),
            price(&fixes)
        ),
    }
}
