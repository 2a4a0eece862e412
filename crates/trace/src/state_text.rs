//! Describes one state as a text table.

use fencepost_language::program::ThreadId;
use fencepost_semantics::property::PropertyInfo;

use crate::{Frame, Trace, phrase, time, variables};

/// A state as a text table of services, clients and the last event's violations. Identical servers
/// share a line.
#[must_use]
pub fn describe_node(trace: &Trace, now: &Frame) -> String {
    let program = trace.program();
    let mut lines = Vec::new();
    for service in 0..program.services.len() {
        let id = u8::try_from(service).unwrap_or(u8::MAX);
        lines.push(phrase::service(program, id));
        lines.extend(table(variables::of_service(trace, now, id)));
    }
    lines.push("clients".to_string());
    lines.extend(table(client_rows(trace, now)));
    lines.extend(violations_line(
        trace,
        now,
        "the last event violates",
        |it| !it.has_examples(),
    ));
    lines.extend(violations_line(
        trace,
        now,
        "the last event reaches",
        |it| it.is_goal(),
    ));
    lines.extend(violations_line(
        trace,
        now,
        "a note on the last event:",
        |it| it.has_examples() && !it.is_goal(),
    ));
    lines.join("\n") + "\n"
}

/// The violated properties that match `kind`, prefixed by `words`.
fn violations_line(
    trace: &Trace,
    now: &Frame,
    words: &str,
    kind: impl Fn(&PropertyInfo) -> bool,
) -> Option<String> {
    let names: Vec<_> = now
        .node
        .violated
        .iter()
        .map(|it| PropertyInfo::of(trace.program(), it))
        .filter(kind)
        .map(PropertyInfo::name)
        .collect();
    (!names.is_empty()).then(|| format!("{words} {}", names.join(", ")))
}

fn client_rows(trace: &Trace, now: &Frame) -> Vec<Vec<String>> {
    let program = trace.program();
    let mut rows = Vec::new();
    for (id, client) in (0..).zip(&program.clients) {
        for thread in client.threads.clone() {
            let mut row = vec![
                phrase::thread(program, thread),
                thread_status(trace, now, thread),
            ];
            row.extend(variables::of_thread(trace, now, thread));
            rows.push(row);
        }
        let shared = variables::of_client(trace, now, id);
        if !shared.is_empty() {
            let mut row = vec![phrase::name(program, id), String::new()];
            row.extend(shared);
            rows.push(row);
        }
    }
    rows
}

fn thread_status(trace: &Trace, now: &Frame, thread: ThreadId) -> String {
    let mut text = variables::thread_status(trace.program(), now, thread);
    match variables::pause_left(trace.program(), now, thread) {
        Some(Some(ticks)) => {
            text += &format!(
                "; paused for {} more",
                time::duration(trace.program(), ticks)
            );
        }
        Some(None) => text += "; paused",
        None if variables::has_acted(now, thread) => text += "; has taken its step",
        None => {}
    }
    text
}

/// Aligns and indents rows.
fn table(rows: Vec<Vec<String>>) -> Vec<String> {
    let width = |column: usize| {
        let cells = rows.iter().filter(|row| column + 1 < row.len());
        cells
            .map(|row| textwrap::core::display_width(&row[column]))
            .max()
            .unwrap_or(0)
    };
    let columns = rows.iter().map(Vec::len).max().unwrap_or(0);
    let widths: Vec<_> = (0..columns).map(width).collect();
    let line = |row: &Vec<String>| {
        let cells = row.iter().zip(&widths).map(|(text, width)| {
            let missing = width.saturating_sub(textwrap::core::display_width(text));
            format!("{text}{}", " ".repeat(missing))
        });
        format!("  {}", cells.collect::<Vec<_>>().join("  "))
            .trim_end()
            .to_string()
    };
    rows.iter().map(line).collect()
}
