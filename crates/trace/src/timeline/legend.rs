//! The timeline's legend, limited to the symbols that occur.

use fencepost_language::document::wording::counted;
use fencepost_semantics::interpreter::Observation;

use super::rows::Line;
use crate::value::is_abridged;
use crate::{Trace, variables};

pub(super) fn draw(trace: &Trace, lines: &[Line], width: usize) -> String {
    let text = entries(trace, lines).join("; ");
    let options = textwrap::Options::new(width)
        .initial_indent("Legend: ")
        .subsequent_indent("        ");
    textwrap::fill(&format!("{text}."), options) + "\n"
}

fn entries(trace: &Trace, lines: &[Line]) -> Vec<String> {
    let seen = |wanted: fn(&Observation) -> bool| {
        trace.steps.iter().any(|step| step.seen.iter().any(wanted))
    };
    let mut entries = vec!["time is in ticks, a running client takes one step in each".to_string()];
    if let Some(lease) = trace.leases.first() {
        entries.push(match lease.at_first {
            Some(end) => format!(
                "[{}, {end}) is a lease that covers {}: at {end} the lock service says no",
                lease.start,
                counted(end - lease.start, "tick"),
            ),
            None => "[0, no end) is a lease that only a release ends".to_string(),
        });
    }
    if seen(|seen| matches!(seen, Observation::Paused(_))) {
        entries.push("zzz paused, without noticing it".to_string());
    }
    let is_down = |line: &Line| matches!(line, Line::Row(row) if !row.down.is_empty());
    if lines.iter().any(is_down) {
        entries.push("down crashed, and not back yet".to_string());
    }
    let folds = |line: &Line| matches!(line, Line::Row(row) if row.folded.is_some());
    if lines.iter().any(folds) {
        entries.push("⋮ ticks in which nothing else happens".to_string());
    }
    if trace.grants().any(|grant| grant.token.is_some()) {
        entries.push("token: the number of a grant".to_string());
    }
    if variables::has_bar(trace.program()) {
        entries.push("bar: the highest token the resource has taken note of".to_string());
    }
    if trace
        .steps
        .iter()
        .flat_map(|step| &step.after.values)
        .any(|value| is_abridged(value))
    {
        entries.push("… the middle of a long value is left out".to_string());
    }
    entries
}
