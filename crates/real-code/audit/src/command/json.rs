//! The JSON report of an audit.
//!
//! A *finding* is one certain or possible violation of a property. A *term* is one period in which a client held a lock. A *near
//! miss* is a measure of how close the history came to a violation, such as the shortest lease that was left at a write.

use fencepost_document::collections::IntoTree;
use serde::{Serialize, Serializer};
use serde_json::{Value, json};

use super::Audit;
use crate::{Finding, NearMiss, NearMissKind, PropertyResult, Term, Verdict};

/// Increases when a field is removed or changes meaning.
const FORMAT: u32 = 1;
const TERMS: &str = "terms";

/// The report, with a trailing newline.
#[must_use]
pub fn report(audit: &Audit) -> String {
    let report = &audit.report;
    let properties = report.properties.iter().map(|it| property(audit, it));
    let near_misses = report.near_misses.iter().map(|it| near_miss(audit, it));
    let value = json!({
        "format": FORMAT,
        "fencepost": env!("CARGO_PKG_VERSION"),
        "exit_code": audit.conclusion().exit_code(),
        "files": audit.files,
        "events": audit.history.len(),
        "grants": report.grants,
        "locks": audit.summary.locks,
        "clients": audit.summary.clients,
        "span_ns": audit.summary.span,
        "typical_lease_ns": audit.summary.typical_lease,
        "empty_check": audit.empty_check(),
        "properties": properties.collect::<Value>(),
        TERMS: null,
        "legal_order": report.has_legal_order,
        "near_misses": near_misses.collect::<Value>(),
        "refused_writes": report.refused_writes,
        "assumptions": report.assumptions,
        "warnings": report.warnings,
    });
    let fields = value.as_object().into_iter().flatten();
    let fields = fields.map(|(name, value)| match name.as_str() {
        TERMS => (name, Field::Terms(audit)),
        _ => (name, Field::Other(value)),
    });
    let text = serde_json::to_string_pretty(&fields.into_map());
    text.expect("all keys are strings") + "\n"
}

/// A top-level field of the report. A log can have millions of terms, so each term is converted only while it is written.
enum Field<'a> {
    Terms(&'a Audit),
    Other(&'a Value),
}

impl Serialize for Field<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Field::Terms(audit) => {
                serializer.collect_seq(audit.report.terms.iter().map(|it| term(audit, it)))
            }
            Field::Other(value) => value.serialize(serializer),
        }
    }
}

fn property(audit: &Audit, result: &PropertyResult) -> Value {
    json!({
        "name": result.property.name(),
        "verdict": result.verdict.name(),
        "note": result.is_note,
        "accepted": audit.accepted.contains(&result.property),
        "needs": (result.verdict == Verdict::NotAsked).then(|| result.property.needs()),
        "violations": result.violations,
        "possible": result.possible,
        "findings": result.findings.iter().map(|it| finding(audit, it)).collect::<Value>(),
    })
}

fn finding(audit: &Audit, finding: &Finding) -> Value {
    json!({
        "message": finding.message,
        "skew_ns": finding.skew,
        "at": line(audit, finding.culprit),
        "lines": finding.events.iter().map(|it| line(audit, *it)).collect::<Value>(),
    })
}

fn term(audit: &Audit, term: &Term) -> Value {
    let event = audit.history.event(term.event);
    json!({
        "lock": event.lock,
        "client": event.client,
        "certain_ns": [term.from, term.until],
        "possible_ns": [term.possibly_from, term.possibly_until],
        "ended": term.has_end,
    })
}

fn near_miss(audit: &Audit, miss: &NearMiss) -> Value {
    let name = match miss.kind {
        NearMissKind::LeaseLeftAtWrite => "lease-left-at-write",
        NearMissKind::RenewalSlack => "renewal-slack",
        NearMissKind::LongestGap => "longest-gap",
    };
    json!({"name": name, "value_ns": miss.value, "at": line(audit, miss.event)})
}

fn line(audit: &Audit, index: usize) -> Value {
    let place = audit.history.place(index);
    json!({"file": place.file, "line": place.line, "event": audit.history.event(index)})
}
