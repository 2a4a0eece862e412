//! Builds the closing block of an audit, and the block of each property in a CI report.
//!
//! The closing block is the end of a report, with the result and the fields `Cause`, `Scope` and `Next`. A *finding* is one certain
//! or possible violation of a property. The *deciding* properties are the properties that fail the audit or leave it undecided.

use fencepost_document::wording::counted;
use fencepost_output::Conclusion;
use fencepost_output::block::{Block, Field};

use super::Audit;
use super::findings::{counts, place, rounded, summary, with_spaced_units};
use crate::{Finding, PropertyResult};

/// An assumption with more bytes than this is shown only if the audit passes, or with `--verbose`.
const SHORT_ASSUMPTION: usize = 60;

/// The first finding of the deciding property that is closest to the data.
pub(super) fn cause(audit: &Audit) -> Option<(&PropertyResult, &Finding)> {
    let result = audit.deciding().last()?;
    Some((result, result.findings.first()?))
}

pub(super) fn of_audit(audit: &Audit, verbose: bool) -> Block {
    let conclusion = audit.conclusion();
    let result = match (audit.empty_check(), conclusion) {
        (Some(message), _) => message.to_owned(),
        (_, Conclusion::Holds) => pass(audit),
        (_, Conclusion::Unknown) => format!("Possible: {}", names(audit.deciding())),
        _ => names(audit.deciding()),
    };
    let mut block = Block::new(conclusion, result);
    block.add(
        Field::Scope,
        [
            contents(audit),
            assumptions(audit, verbose || conclusion == Conclusion::Holds),
        ],
    );
    if let Some((result, finding)) = cause(audit) {
        block.add(Field::Cause, [described(audit, finding)]);
        block.next = vec![format!("fencepost explain {}", result.property)];
    }
    block
}

fn pass(audit: &Audit) -> String {
    let (accepted, fenced) = (names(audit.excused()), names(audit.fenced()));
    let mut exceptions = Vec::new();
    if !accepted.is_empty() {
        exceptions.push(format!("the accepted {accepted}"));
    }
    if !fenced.is_empty() {
        exceptions.push(format!(
            "{fenced}, which did no harm to the data because the store rejected the late write"
        ));
    }
    if exceptions.is_empty() {
        "No violation seen".to_owned()
    } else {
        format!("No violation seen, apart from {}", exceptions.join(" and "))
    }
}

pub(super) fn of_property(
    audit: &Audit,
    result: &PropertyResult,
    finding: Option<&Finding>,
) -> Block {
    let mut block = Block::new(audit.conclusion_of(result), result.verdict.name());
    if let Some(finding) = finding {
        block.result = format!(
            "{} is {}: {}",
            result.property,
            block.result,
            counts(result)
        );
        block.add(Field::Cause, [described(audit, finding)]);
    }
    block.add(Field::Scope, [contents(audit), assumptions(audit, true)]);
    block
}

pub(super) fn names<'a>(results: impl Iterator<Item = &'a PropertyResult>) -> String {
    Vec::from_iter(results.map(|it| it.property.name())).join(", ")
}

fn described(audit: &Audit, finding: &Finding) -> String {
    format!(
        "{} See {}.",
        summary(finding),
        place(audit, finding.culprit)
    )
}

fn assumptions(audit: &Audit, shows_all: bool) -> String {
    let all = audit.report.assumptions.iter().map(String::as_str);
    let (shown, long): (Vec<_>, Vec<_>) =
        all.partition(|it| shows_all || it.len() <= SHORT_ASSUMPTION);
    let mut text = format!("Assumptions: {}", with_spaced_units(&shown.join("; ")));
    if !long.is_empty() {
        text += &format!("; {} more (-v)", long.len());
    }
    text + "."
}

/// Summarises what was read from the logs, so that the user can notice a wrong field or unit.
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
        text.extend(time.map(|it| format!("{label} {}", rounded(it))));
    }
    if audit
        .origin
        .is_some_and(|it| it != 0 && audit.history.calendar_time(it).is_none())
    {
        text += ". Times are shown from its first event";
    }
    format!("This history only: {text}.")
}
