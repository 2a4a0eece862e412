//! Every system in one table: what can go wrong, what that does to it, and what helps.

use std::fmt::Write as _;

use fencepost_loader::{ModelFile, Settings, Variant};
use fencepost_semantics::property::Property;

use super::cell::{cell, violated};
use crate::check::VariantVerdicts;
use crate::report::remedies::{in_words, price};

/// The columns: what people ask first.
const ASKED: [(Property, &str); 4] = [
    (Property::DoubleGrant, "granted twice"),
    (Property::BeliefOverlap, "two believe that they hold it"),
    (Property::StaleOverwrite, "stale overwrite"),
    (Property::LostUpdate, "lost update"),
];

/// A variant, what it sets, and what is expected of it.
struct Tried<'a> {
    variant: &'a Variant,
    settings: Settings,
}

impl Tried<'_> {
    fn known(&self) -> VariantVerdicts<'_> {
        VariantVerdicts::expected(self.variant, &self.settings)
    }
}

/// A row for each system and each set of faults that it was tried with.
pub(super) fn table(models: &[&ModelFile]) -> String {
    let mut text = String::from(
        "\nEach verdict is the worst that a variant shows with these faults, and leads to it. Where one setting \
         closes that violation, and a variant shows it, the setting stands beside it.\n\n\
         | system | what can go wrong |",
    );
    ASKED
        .iter()
        .for_each(|(_, heading)| text.push_str(&format!(" {heading} |")));
    let _ = writeln!(text, "\n|---|---|{}", "---|".repeat(ASKED.len()));
    models.iter().for_each(|model| text.push_str(&rows(model)));
    text
}

fn rows(model: &ModelFile) -> String {
    let tried = model.variants.iter().filter_map(|variant| {
        let settings = model.settings(Some(&variant.name), &[]).ok()?;
        Some(Tried { variant, settings })
    });
    let mut by_faults: Vec<(String, Vec<Tried>)> = Vec::new();
    for tried in tried {
        let faults = faults(&tried.settings);
        match by_faults.iter_mut().find(|(known, _)| *known == faults) {
            Some((_, others)) => others.push(tried),
            None => by_faults.push((faults, vec![tried])),
        }
    }
    let mut text = String::new();
    for (faults, tried) in by_faults {
        let verdicts: Vec<_> = ASKED
            .iter()
            .map(|(it, _)| verdict(model, &tried, *it))
            .collect();
        let _ = writeln!(
            text,
            "| [{0}](#{0}) | {1} | {2} |",
            model.name,
            cell(&faults),
            verdicts.join(" | ")
        );
    }
    text
}

/// Values that allow nothing: no fault, or a clock that runs true.
const HARMLESS: [&str; 4] = ["0", "false", "\"none\"", "[\"1\"]"];

/// `pauses = "any"`, `loss = "any"`: the settings that allow something.
fn faults(settings: &Settings) -> String {
    let allowed = settings.faults();
    let allowed = allowed.filter(|(_, value)| !HARMLESS.contains(value));
    let named = allowed.map(|(key, value)| {
        let key = key.trim_start_matches("adversary.");
        format!("`{key} = {value}`")
    });
    let named: Vec<_> = named.collect();
    match named.is_empty() {
        true => "nothing".to_string(),
        false => named.join(", "),
    }
}

/// The worst of the verdicts with these faults, and what helps.
fn verdict(model: &ModelFile, tried: &[Tried], property: Property) -> String {
    let known: Vec<_> = tried.iter().map(Tried::known).collect();
    let broken = known.iter().position(|it| it.violated.contains(property));
    let Some(broken) = broken else {
        return match known.iter().any(|it| it.holds.contains(property)) {
            true => "proved".to_string(),
            false => "–".to_string(),
        };
    };
    let violated = violated(model, tried[broken].variant, property);
    let ways = known[broken].remedies(property, &known);
    match ways.is_empty() {
        true => violated,
        false => format!(
            "{violated}, not with `{}`{}",
            cell(&in_words(&ways)),
            price(&ways)
        ),
    }
}
