//! Writes the legend below the *timeline*, the table that shows a counterexample with a column for each client and service. The
//! legend explains only the symbols that occur in this timeline.

use fencepost_output::wrap::fill;

use super::cell::assignment;
use super::layout::Layout;
use super::row::Row;
use super::rows::Line;
use crate::rounding::{Precision, precision};
use crate::value::is_abridged;
use crate::{LeaseEnd, Trace, time, variables};

/// Returns the legend as one paragraph, wrapped to `width` columns.
pub(super) fn draw(trace: &Trace, lines: &[Line], layout: &Layout, width: usize) -> String {
    let mut entries = entries(trace, lines, layout);
    entries.extend(
        layout
            .has_source()
            .then(|| "line: the line number in the model file".to_string()),
    );
    entries.extend(
        precision(trace.program())
            .is_some_and(Precision::changes_instants)
            .then(|| "times are rounded (--verbose is exact)".to_string()),
    );
    let text = entries.join("; ");
    let options = textwrap::Options::new(width)
        .initial_indent("Legend: ")
        .subsequent_indent("        ");
    fill(&format!("{text}."), options) + "\n"
}

/// The explanations of the symbols that occur in the trace and in the timeline's `lines`.
fn entries(trace: &Trace, lines: &[Line], layout: &Layout) -> Vec<String> {
    let program = trace.program();
    let mut entries = vec![time::legend(program)];
    // The first lease is the example of the notation for intervals. `at_first` is the end that was promised when it was granted.
    if let Some(lease) = trace.leases.first() {
        let interval = time::interval(program, lease.start, lease.at_first);
        entries.push(match lease.at_first {
            Some(end) => {
                let is_early = matches!(lease.ended, Some(LeaseEnd::TooEarly(_)));
                let end = time::instant(program, end);
                if is_early || trace.late_expiry(lease).is_some() {
                    format!("{interval}: a lease that is promised until {end}")
                } else {
                    format!("{interval}: a lease that expires at {end}")
                }
            }
            None => format!("{interval}: a lease without a fixed expiry"),
        });
    }

    let has_row = |is_it: &dyn Fn(&Row) -> bool| {
        lines
            .iter()
            .any(|it| matches!(it, Line::Row(row) if is_it(row)))
    };
    if has_row(&|row| layout.has_pause_sign(row)) {
        entries.push("zzz: paused".to_string());
    }
    if has_row(&|row| !row.down.is_empty()) {
        entries.push("down: crashed".to_string());
    }
    if has_row(&|row| row.folded.is_some() && !row.is_repetition) {
        entries.push("⋮: time passes".to_string());
    }
    if has_row(&|row| row.is_repetition) {
        entries.push("×N: N similar steps, shown with the values of the last step".to_string());
    }
    if trace.grants().any(|grant| grant.token.is_some()) {
        entries.push("token: the fencing token, which numbers the holders".to_string());
    }
    if variables::has_bar(trace.program()) {
        entries.push("bar: the highest token the resource has seen".to_string());
    }
    // Whether `part` occurs in a paragraph of a service's cell, or in the text of a client's action.
    let has_text = |part: &str| {
        has_row(&|row| {
            let cells = row.services.iter().flat_map(|it| &it.0).map(|it| &it.0);
            let mut texts = cells.chain(row.actions.iter().map(|it| &it.1));
            texts.any(|it| it.contains(part))
        })
    };
    if has_text("''") {
        entries.push("'': the initial value, to which each writer appends its name".to_string());
    }
    if has_text(&assignment("", "now")) {
        entries.push("now: the true time of the row".to_string());
    }
    if trace
        .steps
        .iter()
        .flat_map(|step| &step.after.values)
        .any(|value| is_abridged(program, value))
    {
        entries.push("…: part of a long value".to_string());
    }
    entries
}
