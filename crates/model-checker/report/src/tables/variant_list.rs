//! Lists the results of a model's variants in words, with one line for each variant, and says what
//! all their proofs assume. A *variant* is a named set of settings in the model file.

use fencepost_check::CheckResult;
use fencepost_output::colour::Paint;
use fencepost_output::terminal::wrapped;
use fencepost_trace::escape::printable;

use crate::closing::harm;
use crate::closing::outcome::{VariantOutcome, remarks};
use crate::closing::verdict::names_by;
use crate::scope::{assumptions, clients};
use crate::tables::symbol_table::{margin, row_heading};
use crate::tables::variant_table::name;

pub(crate) fn render(variants: &[&CheckResult], paint: Paint) -> String {
    let names = variants.iter().map(|variant| name(variant));
    let margin = margin(&Vec::from_iter(names));
    let indent = " ".repeat(margin);
    let further = format!("{indent}  ");
    let mut text = String::new();
    for variant in variants {
        let outcome = VariantOutcome::of(variant);
        let verdicts = [vec![outcome.text], remarks(variant)].concat().join("; ");
        let verdicts = wrapped(&printable(&verdicts), &indent, &further);
        text += &row_heading(&name(variant), margin);
        text += &(paint.by_result(outcome.tone, verdicts.trim_start()) + "\n");
    }
    text
}

/// The assumptions that the proofs of all variants share, leaving out the variants in which data is
/// corrupted.
pub(crate) fn shared_assumptions(variants: &[&CheckResult]) -> Option<String> {
    let mut each = variants.iter().filter_map(|variant| assumed(variant));
    let mut shared = each.next()?;
    for phrases in each {
        shared.retain(|phrase| phrases.contains(phrase));
    }
    (!shared.is_empty()).then(|| format!("The proofs assume: {}.", shared.join("; ")))
}

/// What the proofs of a variant assume, unless it corrupts data or has no proof.
fn assumed(variant: &CheckResult) -> Option<Vec<String>> {
    if harm::unwanted(variant).next().is_some()
        || !variant.properties().any(|it| it.verdict.is_proof())
    {
        return None;
    }
    let mut phrases = assumptions::main_phrases(variant);
    phrases.extend(crate::scope::pace::assumed(variant));
    phrases.extend(variant.bounds());
    phrases.extend(crate::scope::work_assumptions::of(&variant.plan.model));
    if let Some(any) = variant.any_clients.as_ref() {
        phrases.extend_from_slice(&any.views.assumptions);
    }
    phrases.extend(names_by(variant, |row| {
        Some(format!("for {}", clients::scope(row)?))
    }));
    Some(phrases)
}
