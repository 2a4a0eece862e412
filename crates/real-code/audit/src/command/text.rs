//! Renders the text report of an audit.
//!
//! A *finding* is one certain or possible violation of a property. A property is *not asked* if the history does not have the fields
//! to check it. A *term* is one period in which a client held a lock, and a *near miss* measures how close the history came to a
//! violation.

use fencepost_escape::printable;
use fencepost_output::Conclusion;
use fencepost_output::colour::Paint;
use fencepost_output::terminal::{ruled, wrapped};

use super::findings::{self, counts, duration, place, with_spaced_units};
use super::{Audit, answer, terms};
use crate::{NearMiss, NearMissKind, Property, PropertyResult, Verdict};

/// The verdicts, the findings, and the closing block, with every detail if `verbose`.
#[must_use]
pub fn report(audit: &Audit, color: bool, verbose: bool) -> String {
    let paint = Paint { color };
    let mut text = heading(audit, paint) + "\n";
    if audit.empty_check().is_none() {
        // A report with terms comes from the log of a library or server, to which the user cannot add the missing fields. It
        // therefore leaves out the properties that were not asked.
        let is_shown = |it: &&PropertyResult| {
            verbose || audit.report.terms.is_empty() || it.verdict != Verdict::NotAsked
        };
        text += "\n";
        text.extend(
            audit
                .report
                .properties
                .iter()
                .filter(is_shown)
                .map(|it| row(audit, it, paint)),
        );
    }
    text += &terms::tables(audit, verbose);
    let cause = answer::cause(audit).map(|(_, finding)| finding);
    for result in audit.asked().filter(|it| !it.findings.is_empty()) {
        text += &format!("\n{}\n\n", ruled(&findings::title(result)));
        text += &findings::all(audit, result, cause);
    }
    text + "\n" + &remarks(audit) + &answer::of_audit(audit, verbose).text(color, verbose)
}

fn heading(audit: &Audit, paint: Paint) -> String {
    let names = answer::names(audit.deciding());
    let (word, details) = match audit.conclusion() {
        _ if audit.empty_check().is_some() => ("FAILED", "nothing was checked".to_owned()),
        Conclusion::Holds if audit.excused().next().is_some() => (
            "ok",
            format!("accepted: {}", answer::names(audit.excused())),
        ),
        Conclusion::Holds if audit.fenced().next().is_some() => (
            "ok",
            format!("tolerated: {}", answer::names(audit.fenced())),
        ),
        Conclusion::Holds => ("ok", "no violation seen".to_owned()),
        Conclusion::Unknown => ("UNKNOWN", format!("possible: {names}")),
        _ => ("FAILED", format!("violated: {names}")),
    };
    let (name, word) = (audit.name(), paint.by_result(audit.conclusion(), word));
    format!("{}: {word} ({details})", paint.strong(&printable(&name)))
}

fn row(audit: &Audit, result: &PropertyResult, paint: Paint) -> String {
    let word = format!("{:9}", result.verdict.name());
    let (word, remark) = match result.verdict {
        Verdict::NotAsked => (
            word,
            format!("to check this, log {}", result.property.needs()),
        ),
        Verdict::NotSeen => (paint.good(&word), legal_order(audit, result).to_owned()),
        _ if result.is_note || audit.accepted.contains(&result.property) => {
            (paint.note(&word), counts(result) + " (tolerated)")
        }
        _ => (
            paint.by_result(audit.conclusion_of(result), &word),
            counts(result),
        ),
    };
    let line = format!("  {:21}  {word}  {remark}", result.property);
    format!("{}\n", line.trim_end())
}

fn legal_order(audit: &Audit, result: &PropertyResult) -> &'static str {
    match (result.property, audit.report.has_legal_order) {
        (Property::GrantOverlap, true) => {
            "the logged times allow an order in which no leases overlap"
        }
        (Property::GrantOverlap, false) => {
            "in any pair of leases, but no overlap-free order was found"
        }
        _ => "",
    }
}

fn near_miss(audit: &Audit, miss: &NearMiss) -> String {
    let what = match miss.kind {
        NearMissKind::LeaseLeftAtWrite => "shortest remaining lease after a write",
        NearMissKind::RenewalSlack => "shortest remaining lease after a renewal",
        NearMissKind::LongestGap => "longest gap between a holder's calls",
    };
    let (value, place) = (duration(miss.value), place(audit, miss.event));
    format!("  {what}: {value}, at {place}\n")
}

/// The near misses and the warnings.
fn remarks(audit: &Audit) -> String {
    let report = &audit.report;
    let mut text: String = report
        .near_misses
        .iter()
        .map(|it| near_miss(audit, it))
        .collect();
    if report.refused_writes > 0 {
        text += &format!(
            "  writes that the store rejected: {}\n",
            report.refused_writes
        );
    }
    if !text.is_empty() {
        text = format!("Near misses:\n{text}\n");
    }
    for warning in &report.warnings {
        text += &(wrapped(&with_spaced_units(&printable(warning)), "warning: ", "  ") + "\n");
    }
    if !report.warnings.is_empty() {
        text += "\n";
    }
    text
}
