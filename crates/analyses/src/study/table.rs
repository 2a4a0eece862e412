//! Text tables, paragraphs and cell formatting shared by the study-guide sections.

use comfy_table::{CellAlignment, Table, presets};
use fencepost_language::program::ClientId;
use fencepost_trace::timeline;

use fencepost_report::wrapped;
use fencepost_schedule::Execution;

/// Numeric columns are right-aligned.
pub(super) fn table(titles: &[&str], rows: Vec<Vec<String>>) -> String {
    let mut table = Table::new();
    table.load_preset(presets::NOTHING);
    table.set_header(titles.iter().map(ToString::to_string));
    let rule = titles.iter().enumerate().map(|(column, title)| {
        let cells = rows.iter().map(|row| row[column].chars().count());
        "-".repeat(cells.chain([title.chars().count()]).max().unwrap_or(0))
    });
    table.add_row(rule);
    for (place, column) in table.column_iter_mut().enumerate() {
        column.set_padding((0, 2));
        if rows.iter().all(|row| is_number(&row[place])) {
            column.set_cell_alignment(CellAlignment::Right);
        }
    }
    table.add_rows(rows);
    let lines = table.lines();
    lines.fold(String::new(), |text, line| text + line.trim_end() + "\n")
}

fn is_number(cell: &str) -> bool {
    cell == NONE || cell.parse::<u64>().is_ok()
}

pub(super) const NONE: &str = "-";

pub(super) fn or_none(number: Option<u64>) -> String {
    number.map_or(NONE.to_string(), |number| number.to_string())
}

pub(super) fn yes(is_so: bool) -> String {
    if is_so { "yes" } else { "no" }.to_string()
}

pub(super) fn paragraph(text: &str) -> String {
    format!("{}\n", wrapped(text, "", ""))
}

pub(super) fn write_of(execution: &Execution, client: ClientId) -> String {
    match execution.wrote_at(client) {
        Some((tick, true)) => tick.to_string(),
        Some((tick, false)) => format!("{tick} refused"),
        None => NONE.to_string(),
    }
}

pub(super) fn lease_of(execution: &Execution, client: ClientId) -> String {
    execution
        .lease(client)
        .map_or(NONE.to_string(), |lease| match lease.end {
            Some(end) => format!("[{}, {end})", lease.start),
            None => format!("[{}, no end)", lease.start),
        })
}

pub(super) fn timeline_of(execution: &Execution, color: bool, legend: bool) -> String {
    let style = timeline::Style {
        width: fencepost_report::WIDTH,
        color,
        legend,
    };
    timeline::draw_marked(&execution.trace, execution.violations(), style)
}
