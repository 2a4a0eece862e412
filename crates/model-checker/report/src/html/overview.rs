//! The table in the HTML report that gives an overview of several configurations.
//!
//! `Stems` and `JobStems` give the HTML id of each property's counterexample.

use fencepost_check::{CheckResult, PropertyResult};
use fencepost_trace::escape::markup;

use super::parts::{cell, prose, table};
use super::{header, jobs, severity, verdicts};
use crate::Results;
use crate::closing::headline;
use crate::closing::outcome::{VariantOutcome, tone_of_result, worst_row};
use crate::counterexample::file_names::{JobStems, Stems};
use crate::tables::variant_table;

/// A row for each configuration, with links to its verdicts and its counterexamples.
pub(super) fn configurations(results: Results<'_>, job_ids: &[JobStems], ids: &[Stems]) -> String {
    let checks = results.models;
    let are_variants = results.jobs.is_empty() && header::are_variants(checks);
    let row = |(index, (check, ids)): (usize, (&CheckResult, &Stems))| {
        let name = if are_variants {
            variant_table::name(check)
        } else {
            check.plan.configuration_name()
        };
        let outcome = VariantOutcome::of(check);
        // Turn each word of the text that is the name of a property into a link.
        let others = outcome.others.split_inclusive([' ', ',', ';']).map(|part| {
            let (word, rest) = part.split_at(part.trim_end_matches([' ', ',', ';']).len());
            linked(word, check.properties().find(|it| it.name() == word), ids) + rest
        });
        format!(
            "<tr><th scope=\"row\"><a href=\"#{}\">{}</a> <small>{}</small></th><td><b class=\"{}\">{}</b> <small>{}</small></td>{}</tr>",
            verdicts::anchor(results.jobs.len() + index),
            markup(&name),
            prose(outcome.summary.unwrap_or("")),
            severity::class_of_tone(outcome.tone),
            linked(&outcome.text, worst_row(check), ids),
            String::from_iter(others),
            cell(
                headline::result_word(check),
                severity::class_of_tone(tone_of_result(check))
            ),
        )
    };
    let of_jobs = results
        .jobs
        .iter()
        .zip(job_ids)
        .enumerate()
        .map(|(index, (check, ids))| jobs::overview_row(index, check, ids));
    let rows = Vec::from_iter(of_jobs.chain(checks.iter().zip(ids).enumerate().map(row)));
    let name = if are_variants {
        "Variant"
    } else {
        "Configuration"
    };
    let titles = [name, "Result", "Check"];
    format!(
        "<section class=\"overview\">{}</section>\n",
        table(&titles, &rows)
    )
}

/// The text, as a link if the row has a counterexample.
fn linked(text: &str, row: Option<&PropertyResult>, ids: &Stems) -> String {
    match row.filter(|it| it.verdict.counterexample().is_some()) {
        Some(row) => format!("<a href=\"#{}\">{}</a>", ids[&row.id], markup(text)),
        None => markup(text),
    }
}
