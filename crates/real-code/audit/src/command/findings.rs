//! Puts the findings of an audit, and their events, into words.
//!
//! A *finding* is one certain or possible violation of a property, with the events that show it. An event is identified by its index
//! in the history. The audit's `origin` is the time that is shown as zero.

use fencepost_document::wording::counted;
use fencepost_escape::printable;
use fencepost_output::terminal::wrapped;

use super::Audit;
use crate::{FOREVER, Finding, Nanos, Outcome, PropertyResult, Unit, Verdict, show_duration};

pub(super) fn duration(nanos: Nanos) -> String {
    match nanos {
        FOREVER => show_duration(nanos),
        _ => fencepost_document::duration::format(nanos),
    }
}

/// Formats a length that no verdict depends on. A length of a second or more is rounded to whole milliseconds.
pub(super) fn rounded(nanos: Nanos) -> String {
    const MILLISECOND: Nanos = 1_000_000;
    if (1000 * MILLISECOND..FOREVER).contains(&nanos) {
        duration(nanos.saturating_add(MILLISECOND / 2) / MILLISECOND * MILLISECOND)
    } else {
        duration(nanos)
    }
}

/// The checker's messages have `1.5s`, which the JSON report keeps. Text reports write `1.5 s`.
pub(super) fn with_spaced_units(message: &str) -> String {
    let words = message.split(' ').map(|word| {
        let bare = word.trim_end_matches([',', ';', '.']);
        match Unit::default().duration(bare) {
            Ok(nanos) if show_duration(nanos) == bare => duration(nanos) + &word[bare.len()..],
            _ => word.to_owned(),
        }
    });
    Vec::from_iter(words).join(" ")
}

pub(super) fn time(audit: &Audit, time: Nanos) -> String {
    let date = audit.history.calendar_time(time);
    date.unwrap_or_else(|| duration(time.saturating_sub(audit.origin.unwrap_or(0))))
}

pub(super) fn counts(result: &PropertyResult) -> String {
    match (result.violations, result.possible) {
        (0, count) | (count, 0) => counted(count, "time"),
        (certain, possible) => {
            format!("{}, and possibly {possible} more", counted(certain, "time"))
        }
    }
}

/// The heading of the findings about one property.
pub fn title(result: &PropertyResult) -> String {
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

/// Describes each finding and lists its events. For `cause`, only the events are listed, because the closing block describes it.
pub(super) fn all(audit: &Audit, result: &PropertyResult, cause: Option<&Finding>) -> String {
    let findings = result.findings.iter().map(|it| {
        if Some(it) == cause {
            lines(audit, it)
        } else {
            wrapped(&summary(it), "", "") + "\n" + &lines(audit, it)
        }
    });
    Vec::from_iter(findings).join("\n")
}

/// The sentences that describe a finding.
pub fn summary(finding: &Finding) -> String {
    let mut summary = format!("{}.", with_spaced_units(&printable(&finding.message)));
    if let Some(skew) = finding.skew {
        summary += &format!(" A clock skew of {} would explain it.", duration(skew));
    }
    summary
}

pub(super) fn lines(audit: &Audit, finding: &Finding) -> String {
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
    lines.collect()
}

/// The file and the line of the event with this index.
pub fn place(audit: &Audit, index: usize) -> String {
    printable(&audit.history.place(index).to_string())
}

/// When the event with this index has happened. The text is empty in a history without times.
pub fn interval(audit: &Audit, index: usize) -> String {
    let (event, show) = (audit.history.event(index), |it| time(audit, it));
    match event.end {
        _ if audit.origin.is_none() => String::new(),
        Some(end) if end == event.start => show(end),
        Some(end) => format!("{} to {}", show(event.start), show(end)),
        None => format!("from {}", show(event.start)),
    }
}

/// What the event with this index does.
pub fn call(audit: &Audit, index: usize) -> String {
    let event = audit.history.event(index);
    let mut text = event.op.name().to_owned();
    if event.result != Outcome::Ok {
        text += &format!(" ({})", event.result.name());
    }
    let fields = [
        ("lock", event.lock.map(String::from)),
        ("data", event.data.map(String::from)),
        ("ttl", event.ttl.map(duration)),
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
