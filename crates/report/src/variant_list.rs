//! The variants of a model in words: what each does to the data, and under which conditions the others do no harm.

use fencepost_check::CheckResult;
use fencepost_check::prelude::*;
use fencepost_trace::escape::printable;

use crate::colour::Paint;
use crate::options::wrapped;
use crate::outcome::VariantOutcome;
use crate::symbol_table::{margin, row_heading};
use crate::variant_table::{grouped, name};
use crate::verdict::names_by;
use crate::{assumptions, clients, harm};

pub(super) fn render(variants: &[&CheckResult], paint: Paint) -> String {
    table(variants, paint) + &conditions(variants)
}

/// Without clients, there is no protected data.
fn has_clients(variants: &[&CheckResult]) -> bool {
    variants
        .iter()
        .any(|it| !it.plan().model.program.clients.is_empty())
}

fn table(variants: &[&CheckResult], paint: Paint) -> String {
    let names = variants.iter().map(|it| name(it));
    let margin = margin(&Vec::from_iter(names));
    let indent = " ".repeat(margin);
    let further = format!("{indent}  ");
    let mut text = String::new();
    for variant in variants {
        let outcome = VariantOutcome::of(variant);
        let separator = if outcome.others.is_empty() { "" } else { "; " };
        let verdicts = printable(&format!("{}{separator}{}", outcome.text, outcome.others));
        let verdicts = wrapped(&verdicts, &indent, &further);
        let verdicts = verdicts.trim_start();
        let (first, others) = verdicts.split_at(verdicts.find(';').unwrap_or(verdicts.len()));
        text += &row_heading(&name(variant), margin);
        text += &format!("{}{others}\n", paint.by_result(outcome.tone, first));
        if let Some(summary) = outcome.summary {
            text += &(wrapped(&printable(&format!("({summary})")), &indent, &further) + "\n");
        }
    }
    text
}

fn conditions(variants: &[&CheckResult]) -> String {
    let groups = grouped(variants, assumed);
    if groups.is_empty() {
        return String::new();
    }
    let lines = groups.iter().map(|(conditions, names)| {
        wrapped(
            &printable(&format!("{}: {conditions}", names.join(", "))),
            "  ",
            "    ",
        ) + "\n"
    });
    let heading = match has_clients(variants) {
        true => "Where no corrupt data was found, the proofs assume",
        false => "The proofs assume",
    };
    format!("\n{heading}:\n{}", lines.collect::<String>())
}

/// What the proofs of a variant assume, unless it corrupts data or has no proof.
fn assumed(variant: &CheckResult) -> Option<String> {
    if harm::found(variant).next().is_some() || !variant.rows().any(|it| it.verdict.is_proof()) {
        return None;
    }
    let mut phrases = vec![assumptions::in_brief(variant)];
    phrases.extend(super::pace::assumed(variant));
    phrases.extend(variant.bounds());
    phrases.extend(super::work_assumptions::of(&variant.plan().model));
    if let Some(any) = variant.any_clients() {
        phrases.extend_from_slice(&any.views.assumptions);
    }
    phrases.extend(names_by(variant, |row| {
        Some(format!("for {}", clients::scope(row)?))
    }));
    Some(phrases.join("; "))
}
