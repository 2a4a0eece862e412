//! Text tables, paragraphs and cell formatting shared by the study-guide sections.

use fencepost_language::program::ClientId;
use fencepost_output::colour::Paint;
use fencepost_output::terminal::{ruled, wrapped};
use fencepost_report::ReportOptions;
use fencepost_schedule::Execution;
use fencepost_trace::timeline;

/// Formats a heading, with an empty line below it.
pub(super) fn heading(title: &str, options: &ReportOptions) -> String {
    let paint = Paint {
        color: options.color,
    };
    format!("{}\n\n", paint.strong(&ruled(title)))
}

/// Formats a table with a line of dashes below its titles. Numeric columns are right-aligned.
pub(super) fn table(titles: &[&str], rows: Vec<Vec<String>>) -> String {
    let mut lines = vec![String::new(); rows.len() + 2];
    for (column, title) in titles.iter().enumerate() {
        let cells = || rows.iter().map(|row| row[column].as_str());
        let width = cells()
            .chain([*title])
            .fold(1, |width, it| it.chars().count().max(width));
        let (rule, is_numeric) = ("-".repeat(width), cells().all(is_number));
        for (line, cell) in lines
            .iter_mut()
            .zip([*title, &rule].into_iter().chain(cells()))
        {
            *line += &if is_numeric {
                format!("{cell:>width$}  ")
            } else {
                format!("{cell:width$}  ")
            };
        }
    }
    lines
        .iter()
        .fold(String::new(), |text, line| text + line.trim_end() + "\n")
}

fn is_number(cell: &str) -> bool {
    cell == NONE || cell.parse::<u64>().is_ok()
}

/// The text of a cell that does not have a value.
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

/// The cell for a client's first write: its tick, and whether the storage rejected it.
pub(super) fn write_of(execution: &Execution, client: ClientId) -> String {
    match execution.wrote_at(client) {
        Some((tick, true)) => tick.to_string(),
        Some((tick, false)) => format!("{tick} rejected"),
        None => NONE.to_string(),
    }
}

/// The cell for a client's lease, as a half-open interval of ticks.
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
        width: fencepost_output::terminal::width(),
        color,
        legend,
    };
    timeline::draw_marked(&execution.trace, execution.violations(), style)
}
