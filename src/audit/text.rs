//! The text report of an audit.

use fencepost_audit::{
    Finding, Nanos, NearMiss, NearMissKind, Outcome, Property, PropertyResult, Verdict,
    show_duration,
};
use fencepost_language::document::wording::counted;
use fencepost_trace::escape::printable;

use super::{Audit, conclusion};
use crate::check::Conclusion;
use crate::report::{Paint, ruled, wrapped};

/// The verdicts, the findings, and what both rest on.
#[must_use]
pub fn report(audit: &Audit, color: bool) -> String {
    let paint = Paint { color };
    let mut text = heading(audit, paint) + "\n\n";
    if let Some(message) = audit.empty_check() {
        text += &(wrapped(message, "  ", "  ") + "\n");
    } else {
        text.extend(
            audit
                .report
                .properties
                .iter()
                .map(|it| row(audit, it, paint)),
        );
    }
    for result in audit.asked().filter(|it| !it.findings.is_empty()) {
        text += &format!("\n{}\n\n", ruled(&title(result)));
        text += &findings(audit, result);
    }
    text + "\n" + &footer(audit)
}

fn heading(audit: &Audit, paint: Paint) -> String {
    let names = |conclusion_of_it| {
        let results = audit
            .asked()
            .filter(|it| conclusion(it) == conclusion_of_it);
        let names: Vec<_> = results.map(|it| it.property.name()).collect();
        names.join(", ")
    };
    let (word, details) = match audit.conclusion() {
        _ if audit.empty_check().is_some() => ("FAILED", "nothing was checked".to_owned()),
        Conclusion::Holds => ("ok", "no violation seen".to_owned()),
        Conclusion::Unknown => (
            "UNKNOWN",
            format!("possible: {}", names(Conclusion::Unknown)),
        ),
        failed => ("FAILED", format!("violated: {}", names(failed))),
    };
    let (name, word) = (audit.name(), paint.by_result(audit.conclusion(), word));
    format!("{}: {word} ({details})", paint.strong(&printable(&name)))
}

fn row(audit: &Audit, result: &PropertyResult, paint: Paint) -> String {
    let word = format!("{:9}", result.verdict.name());
    let (word, remark) = match result.verdict {
        Verdict::NotAsked => (word, format!("needs {}", result.property.needs())),
        Verdict::NotSeen => (paint.good(&word), legal_order(audit, result).to_owned()),
        _ if result.property.is_note() => (paint.note(&word), counts(result) + " (note)"),
        _ => (paint.by_result(conclusion(result), &word), counts(result)),
    };
    let line = format!("  {:21}  {word}  {remark}", result.property);
    format!("{}\n", line.trim_end())
}

fn legal_order(audit: &Audit, result: &PropertyResult) -> &'static str {
    match (result.property, audit.report.has_legal_order) {
        (Property::GrantOverlap, true) => "a legal order of the leases exists",
        (Property::GrantOverlap, false) => "in any pair, but no legal order was found",
        _ => "",
    }
}

pub(super) fn counts(result: &PropertyResult) -> String {
    match (result.violations, result.possible) {
        (0, count) | (count, 0) => counted(count, "time"),
        (certain, possible) => {
            format!("{}, and possibly {possible} more", counted(certain, "time"))
        }
    }
}

pub(super) fn title(result: &PropertyResult) -> String {
    let total = match result.verdict {
        Verdict::Violated => result.violations,
        _ => result.possible,
    };
    let title = format!("{}: {}", result.property, result.verdict.name());
    match result.findings.len() {
        shown if shown < total => format!("{title}; the first {shown} of {total}"),
        _ => title,
    }
}

pub(super) fn findings(audit: &Audit, result: &PropertyResult) -> String {
    let findings: Vec<_> = result
        .findings
        .iter()
        .map(|it| finding(audit, it))
        .collect();
    findings.join("\n")
}

pub(super) fn summary(finding: &Finding) -> String {
    let mut summary = format!("{}.", printable(&finding.message));
    if let Some(skew) = finding.skew {
        summary += &format!(" A skew of {} would explain it.", show_duration(skew));
    }
    summary
}

/// What happened, and the lines that show it.
pub(super) fn finding(audit: &Audit, finding: &Finding) -> String {
    let cells = |index: &usize| {
        [
            place(audit, *index),
            interval(audit, *index),
            format!(
                "{}: {}",
                printable(&audit.history.event(*index).client),
                call(audit, *index)
            ),
        ]
    };
    let rows: Vec<_> = finding.events.iter().map(cells).collect();
    let width = |column: usize| rows.iter().map(|it| it[column].chars().count()).max();
    let [places, intervals] = [0, 1].map(|it| width(it).unwrap_or(0));
    let lines = rows.iter().map(|[place, interval, call]| {
        format!("  {place:places$}  {interval:intervals$}  {call}\n")
    });
    wrapped(&summary(finding), "", "") + "\n" + &lines.collect::<String>()
}

pub(super) fn place(audit: &Audit, index: usize) -> String {
    printable(&audit.history.place(index).to_string())
}

pub(super) fn interval(audit: &Audit, index: usize) -> String {
    let (event, Some(origin)) = (audit.history.event(index), audit.origin) else {
        return String::new();
    };
    let show = |time: Nanos| {
        let date = audit.history.calendar_time(time);
        date.unwrap_or_else(|| show_duration(time.saturating_sub(origin)))
    };
    match event.end {
        Some(end) if end == event.start => show(end),
        Some(end) => format!("{} to {}", show(event.start), show(end)),
        None => format!("from {}", show(event.start)),
    }
}

pub(super) fn call(audit: &Audit, index: usize) -> String {
    let event = audit.history.event(index);
    let mut text = event.op.name().to_owned();
    if event.result != Outcome::Ok {
        text += &format!(" ({})", event.result.name());
    }
    let fields = [
        ("lock", event.lock.map(String::from)),
        ("data", event.data.map(String::from)),
        ("ttl", event.ttl.map(show_duration)),
        ("token", event.token.map(|it| it.to_string())),
        ("version", event.version.map(String::from)),
        ("based-on", event.based_on.map(String::from)),
        ("owner", event.owner.map(String::from)),
        ("seq", event.seq.map(|it| it.to_string())),
    ];
    for (name, value) in fields {
        text.extend(value.map(|value| format!(", {name} {value}")));
    }
    printable(&text)
}

fn near_miss(audit: &Audit, miss: &NearMiss) -> String {
    let what = match miss.kind {
        NearMissKind::LeaseLeftAtWrite => "least lease left after a write",
        NearMissKind::RenewalSlack => "least lease left after a renewal",
        NearMissKind::LongestGap => "longest gap between a holder's calls",
    };
    let (value, place) = (show_duration(miss.value), place(audit, miss.event));
    format!("  {what}: {value}, at {place}\n")
}

/// What was understood, so that a wrong field or unit shows.
fn contents(audit: &Audit) -> String {
    let summary = &audit.summary;
    let counts = [
        (audit.history.len(), "event"),
        (audit.report.grants, "grant"),
        (summary.locks, "lock"),
        (summary.clients, "client"),
    ];
    let mut text = counts.map(|(count, noun)| counted(count, noun)).join(", ");
    for (label, time) in [
        (", over", summary.span),
        ("; typical lease", summary.typical_lease),
    ] {
        text.extend(time.map(|it| format!("{label} {}", show_duration(it))));
    }
    text + "."
}

fn footer(audit: &Audit) -> String {
    let report = &audit.report;
    let mut text: String = report
        .near_misses
        .iter()
        .map(|it| near_miss(audit, it))
        .collect();
    if report.refused_writes > 0 {
        text += &format!(
            "  writes that the store refused: {}\n",
            report.refused_writes
        );
    }
    if !text.is_empty() {
        text = format!("Near misses:\n{text}\n");
    }
    let mut scope = "The verdicts cover this history only.".to_owned();
    if audit
        .origin
        .is_some_and(|it| it != 0 && audit.history.calendar_time(it).is_none())
    {
        scope += " Times are shown from its first event.";
    }
    let assumptions = format!("Assumptions: {}.", report.assumptions.join("; "));
    let warnings = report.warnings.iter().map(|it| format!("warning: {it}"));
    for paragraph in [contents(audit), scope, assumptions]
        .into_iter()
        .chain(warnings)
    {
        text += &(wrapped(&printable(&paragraph), "", "  ") + "\n");
    }
    text
}
