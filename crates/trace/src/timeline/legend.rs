//! The timeline's legend, limited to the symbols that occur.

use fencepost_semantics::interpreter::Observation;

use super::rows::Line;
use crate::value::is_abridged;
use crate::{Trace, time, variables};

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
    let program = trace.program();
    let mut entries = vec![time::legend(program).to_string()];
    if let Some(lease) = trace.leases.first() {
        let interval = time::interval(program, lease.start, lease.at_first);
        entries.push(match lease.at_first {
            Some(end) => format!(
                "{interval}: a lease that has expired at {}",
                time::instant(program, end)
            ),
            None => format!("{interval}: a lease without a fixed expiry"),
        });
    }
    if seen(|seen| matches!(seen, Observation::Paused(_))) {
        entries.push("zzz: paused".to_string());
    }
    let is_down = |line: &Line| matches!(line, Line::Row(row) if !row.down.is_empty());
    if lines.iter().any(is_down) {
        entries.push("down: crashed".to_string());
    }
    let folds = |line: &Line| matches!(line, Line::Row(row) if row.folded.is_some());
    if lines.iter().any(folds) {
        entries.push("⋮: idle time".to_string());
    }
    if trace.grants().any(|grant| grant.token.is_some()) {
        entries.push("token: the number of a grant".to_string());
    }
    if variables::has_bar(trace.program()) {
        entries.push("bar: the highest token the resource has seen".to_string());
    }
    if trace
        .steps
        .iter()
        .flat_map(|step| &step.after.values)
        .any(|value| is_abridged(value))
    {
        entries.push("…: part of a long value".to_string());
    }
    entries
}
