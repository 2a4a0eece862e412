//! The variants of a model in words: what each does to the data, and under which conditions the others do no harm.

use fencepost_check::CheckResult;
use fencepost_check::prelude::*;
use fencepost_search::Verdict;
use fencepost_trace::escape::printable;

use crate::colour::Paint;
use crate::options::wrapped;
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
    let margin = margin(&Vec::from_iter(names.chain(["variant".to_owned()])));
    if !has_clients(variants) {
        let indent = " ".repeat(margin);
        let row = |it: &&CheckResult| {
            let verdicts = Some(other_verdicts(it)).filter(|it| !it.is_empty());
            let verdicts = wrapped(verdicts.as_deref().unwrap_or("none"), &indent, &indent);
            row_heading(&name(it), margin) + verdicts.trim_start() + "\n"
        };
        return row_heading("variant", margin)
            + "violations\n"
            + &String::from_iter(variants.iter().map(row));
    }
    let width = 2 + variants
        .iter()
        .map(|it| harm::in_words(it).len())
        .fold(0, usize::max);
    let indent = " ".repeat(margin + width);
    let mut text = format!(
        "{}{:width$}other violations\n",
        row_heading("variant", margin),
        "data"
    );
    for variant in variants {
        let mut data = harm::in_words(variant);
        let padding = " ".repeat(width - data.len());
        if harm::found(variant).next().is_some() {
            data = paint.bad(&data);
        }
        let others = wrapped(&other_verdicts(variant), &indent, &indent);
        let row = row_heading(&name(variant), margin) + &data + &padding + others.trim_start();
        text += &format!("{}\n", row.trim_end());
    }
    text
}

/// The violations but the worst harm, and then the verdicts that are no evidence.
fn other_verdicts(variant: &CheckResult) -> String {
    let worst = harm::found(variant).next().map(|(id, _)| id);
    let violated = variant
        .rows_by_weight()
        .filter(|it| matches!(it.verdict, Verdict::Violated(_)) && Some(it.id) != worst);
    let mut parts = vec![Vec::from_iter(violated.map(|it| it.id.name())).join(", ")];
    parts.extend(variant.model_error().map(|_| "model error".to_owned()));
    parts.extend(names_by(variant, |row| match row.verdict {
        Verdict::Unknown(_) => Some(row.word()),
        _ if row.verdict.is_proof() && row.info().is_goal() => Some(row.word()),
        _ => row.vacuity().map(|_| "vacuous"),
    }));
    parts.retain(|it| !it.is_empty());
    parts.join("; ")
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
