//! The variant-by-property table of `--verbose`, followed by the bounds and assumptions of its verdicts.
//!
//! A *variant* is a named set of settings in a model file, together with the verdicts that the file expects. A *bound* is a limit on
//! what was searched, such as "at most 1 crash". A proof is *vacuous* if the situation that its property is about never occurs.

use std::fmt::Write as _;

use fencepost_check::{CheckResult, Status};
use fencepost_document::collections::IntoTree;
use fencepost_output::colour::Paint;
use fencepost_output::terminal::wrapped;
use fencepost_semantics::property::PropertyId;
use fencepost_trace::escape::printable;
use indexmap::IndexMap;

use crate::closing::outcome::confirmed_summary;
use crate::closing::verdict::{names_by, qualified};
use crate::scope::assumptions::Assumptions;
use crate::scope::clients;
use crate::tables::symbol_table::{self, legend, margin, row_heading, symbol};

// Each pair is an entry of the legend: the meaning, and its symbol in the table.
const VACUOUS: (&str, char) = ("vacuous proof", 'v');
const NOT_ASKED: (&str, char) = ("not applicable", '·');
const ERROR: (&str, char) = ("model error", 'E');
const UNEXPECTED: (&str, char) = ("not as expected", '!');

/// `variants` must not be empty.
pub(crate) fn render(variants: &[&CheckResult], paint: Paint) -> String {
    table(variants, paint) + &summaries(variants) + &qualifications(variants)
}

/// Lists the summary of each variant that has a summary which this check has confirmed.
fn summaries(variants: &[&CheckResult]) -> String {
    let indent = " ".repeat(margin(&names(variants)));
    let mut text = String::new();
    for variant in variants {
        if let Some(summary) = confirmed_summary(variant) {
            let summary = wrapped(&printable(summary), &indent, &indent);
            let _ = writeln!(
                text,
                "{}{}",
                row_heading(&name(variant), indent.len()),
                summary.trim_start()
            );
        }
    }
    if !text.is_empty() {
        text.push('\n');
    }
    text
}

fn names(variants: &[&CheckResult]) -> Vec<String> {
    variants.iter().map(|it| name(it)).collect()
}

pub(crate) fn name(variant: &CheckResult) -> String {
    printable(variant.plan.variant.as_deref().unwrap_or("as written"))
}

fn table(variants: &[&CheckResult], paint: Paint) -> String {
    let rows = variants.iter().flat_map(|it| it.properties());
    let columns = rows.map(|row| row.id).into_set();
    if columns.is_empty() {
        return String::new();
    }
    let mut symbols = String::new();
    let text = symbol_table::render(&names(variants), columns, |row, id| {
        symbols += &cell(variants[row], id, Paint { color: false });
        cell(variants[row], id, paint)
    });
    text + &legend(&symbols, &[VACUOUS, NOT_ASKED, ERROR, UNEXPECTED])
        + "\n  (\"proved\" means that the failure cannot happen)\n\n"
}

/// Returns the cell for one variant and one property, which is two characters wide.
fn cell(variant: &CheckResult, id: PropertyId, paint: Paint) -> String {
    let Some(row) = variant.properties.get(&id) else {
        return format!(
            "{} ",
            variant.model_error().map_or(NOT_ASKED.1, |_| ERROR.1)
        );
    };
    let symbol: String = match row.vacuity() {
        Some(_) => VACUOUS.1.into(),
        None => symbol(row.word()),
    };
    match row.status {
        status if status.is_failure() => paint.bad(&format!("{symbol}{}", UNEXPECTED.1)),
        Status::Good => symbol + " ",
        _ => paint.note(&symbol) + " ",
    }
}

/// One assumption or bound, with the heading of the list that it belongs to, if any.
type Qualification = (Option<&'static str>, String);

/// States once what all variants share, and then the rest for each group of variants.
fn qualifications(variants: &[&CheckResult]) -> String {
    let all: Vec<_> = variants.iter().map(|it| qualifications_of(it)).collect();
    let mut shared: Vec<_> = all[0].iter().collect();
    shared.retain(|item| all.iter().all(|items| items.contains(item)));
    let is_common = |item: &&Qualification| shared.contains(item);
    let common = format!("Assumptions: {}.", joined(shared.iter().copied()));
    let mut text = wrapped(&common, "", "  ") + "\n";
    let groups = grouped(variants, |variant| {
        let own = joined(
            qualifications_of(variant)
                .iter()
                .filter(|it| !is_common(it)),
        );
        let scopes = names_by(variant, |row| Some(format!("for {}", clients::scope(row)?)));
        let notes = [vec![own], names_by(variant, qualified), scopes].concat();
        notes.into_iter().filter(|it| !it.is_empty())
    });
    if !groups.is_empty() {
        text += "In addition, by variant:\n";
    }
    for (note, names) in groups {
        let _ = writeln!(
            text,
            "{}\n{}",
            wrapped(&names.join(", "), "  ", "  "),
            wrapped(&note, "    ", "      ")
        );
    }
    text
}

fn qualifications_of(variant: &CheckResult) -> Vec<Qualification> {
    let mut assumptions = Assumptions::of_configuration(variant);
    let faults_off = std::mem::take(&mut assumptions.faults_off);
    let phrases = assumptions.to_string();
    phrases
        .split("; ")
        .map(|it| (None, it.to_owned()))
        .chain(faults_off.into_iter().map(|it| (Some("faults off"), it)))
        .chain(variant.bounds().into_iter().map(|it| (Some("bounds"), it)))
        .collect()
}

fn joined<'a>(items: impl Iterator<Item = &'a Qualification>) -> String {
    let mut lists = IndexMap::<_, Vec<&str>>::new();
    for (heading, item) in items {
        lists.entry(heading).or_default().push(item);
    }
    let lists = lists.iter().map(|(heading, items)| match heading {
        // A bound can contain commas.
        Some("bounds") => format!("bounds: {}", items.join("; ")),
        Some(heading) => format!("{heading}: {}", items.join(", ")),
        None => items.join("; "),
    });
    printable(&lists.collect::<Vec<_>>().join("; "))
}

/// The names of the variants under each of their labels, in order of first appearance.
pub(crate) fn grouped<L: IntoIterator<Item = String>>(
    variants: &[&CheckResult],
    labels: impl Fn(&CheckResult) -> L,
) -> IndexMap<String, Vec<String>> {
    let mut groups = IndexMap::<_, Vec<_>>::new();
    for variant in variants {
        for label in labels(variant) {
            groups.entry(label).or_default().push(name(variant));
        }
    }
    groups
}
