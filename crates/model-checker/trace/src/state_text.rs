//! Describes one state in the model's terms, and what the last steps changed in it.
//!
//! A description has a section for each service, a section for the clients and a section for the messages in flight. A network is
//! *instant* if it delivers each message in the step that sends it, so that no message is ever in flight. An event can *violate* a
//! property or *reach* a goal. A *note* is a violation that is tolerated, and so does not fail the check.

use std::fmt;

use fencepost_language::program::{Machine, ServerId, ServiceId, ThreadId};
use fencepost_semantics::property::{PropertyId, PropertyInfo};
use serde::Serialize;

use super::narrate::grouped;
use super::timeline::cell::{self, padded};
use crate::details::StepDetails;
use crate::{Frame, Trace, phrase, state_messages, time, variables};

const VIOLATES: &str = "the last event violates";
const REACHES: &str = "the last event reaches";
const NOTE: &str = "the last event has a tolerated violation of";

/// A state: its services, clients and messages in flight. As text, `*` marks what has changed.
#[derive(Clone, Debug, Serialize)]
pub struct StateDescription {
    sections: Vec<Section>,
    /// What the last event violates or reaches, with the words for that.
    #[serde(skip)]
    verdicts: Vec<(PropertyId, &'static str)>,
}

#[derive(Clone, Debug, Serialize)]
struct Section {
    title: String,
    rows: Vec<Row>,
}

/// A thread, a message, or servers that are in the same state.
#[derive(Clone, Debug, Serialize)]
struct Row {
    name: String,
    cells: Vec<Cell>,
}

#[derive(Clone, Debug, Serialize)]
struct Cell {
    text: String,
    changed: bool,
}

impl Row {
    /// A cell has changed unless each of the rows `before` has it.
    fn new(name: String, cells: Vec<String>, before: &[Vec<String>]) -> Row {
        let cell = |text: String| Cell {
            changed: !before.iter().all(|it| it.contains(&text)),
            text,
        };
        Row {
            name,
            cells: cells.into_iter().map(cell).collect(),
        }
    }
}

impl StateDescription {
    /// Describes `now`, and marks where it differs from `before`.
    #[must_use]
    pub fn new(trace: &Trace, before: &Frame, now: &Frame) -> StateDescription {
        let program = trace.program();
        let services = program.services.keys();
        let mut sections: Vec<_> = services
            .map(|service| Section {
                title: phrase::service(program, service),
                rows: server_rows(trace, before, now, service),
            })
            .collect();
        sections.push(Section {
            title: "clients".to_string(),
            rows: client_rows(trace, before, now),
        });
        let messages = state_messages::describe(trace, before, now).into_iter();
        let messages = messages.map(|it| Row {
            name: it.route,
            cells: vec![Cell {
                text: it.contents,
                changed: it.is_new,
            }],
        });
        let rows: Vec<_> = messages.collect();
        if !program.network.is_instant() {
            let none = if rows.is_empty() { "no " } else { "" };
            let title = format!("{none}messages in flight");
            sections.push(Section { title, rows });
        }
        let verdict = |check| match PropertyInfo::of(program, check) {
            it if it.is_goal() => (it.id, REACHES),
            it if it.has_examples() => (it.id, NOTE),
            it => (it.id, VIOLATES),
        };
        StateDescription {
            sections,
            verdicts: now.node.violated.iter().map(verdict).collect(),
        }
    }

    /// Sections of named values. Each section has its title, and its values before and now.
    #[must_use]
    pub fn of_values<'a>(
        sections: impl IntoIterator<Item = (&'a str, [&'a [(String, String)]; 2])>,
    ) -> StateDescription {
        let section = |(title, [before, now]): (&str, [&[(String, String)]; 2])| {
            let row = |value @ (name, text): &(String, String)| Row {
                name: format!("{name}:"),
                cells: vec![Cell {
                    text: text.clone(),
                    changed: !before.contains(value),
                }],
            };
            Section {
                title: title.to_owned(),
                rows: now.iter().map(row).collect(),
            }
        };
        let sections = sections
            .into_iter()
            .map(section)
            .filter(|section| !section.rows.is_empty());
        StateDescription {
            sections: sections.collect(),
            verdicts: Vec::new(),
        }
    }

    /// Calls the violations of these properties tolerated.
    #[must_use]
    pub fn with_notes(mut self, notes: &[PropertyId]) -> StateDescription {
        for (id, words) in &mut self.verdicts {
            if *words == VIOLATES && notes.contains(id) {
                *words = NOTE;
            }
        }
        self
    }

    /// Puts the step that led to the state before it, unless there is nothing to say of that step.
    #[must_use]
    pub fn after(mut self, step: &StepDetails) -> StateDescription {
        let row = |(name, text)| Row::new(name, vec![text], &[]);
        let rows: Vec<_> = step.rows().into_iter().map(row).collect();
        if !rows.is_empty() {
            let title = "last step".to_string();
            self.sections.insert(0, Section { title, rows });
        }
        self
    }
}

impl StepDetails {
    /// The line and its file, each call and the changes, as pairs of a label and a text.
    #[must_use]
    pub fn rows(&self) -> Vec<(String, String)> {
        let line = self.line.iter();
        let line = line.flat_map(|it| {
            [
                (format!("line {}", it.line), it.text.clone()),
                ("in".into(), it.file.clone()),
            ]
        });
        let calls = self.calls.iter().map(|it| ("call".into(), it.to_string()));
        let changes: Vec<_> = self.changes.iter().map(ToString::to_string).collect();
        let changes = (!changes.is_empty()).then(|| ("sets".into(), changes.join("; ")));
        line.chain(calls).chain(changes).collect()
    }
}

impl fmt::Display for StateDescription {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let text = |cell: &Cell| {
            if cell.changed {
                format!("*{}", cell.text)
            } else {
                cell.text.clone()
            }
        };
        let texts = |row: &Row| {
            let cells = row.cells.iter().map(text);
            [row.name.clone()].into_iter().chain(cells).collect()
        };
        for section in &self.sections {
            writeln!(f, "{}", section.title)?;
            for line in table(section.rows.iter().map(texts).collect()) {
                writeln!(f, "{line}")?;
            }
        }
        let rows = self.sections.iter().flat_map(|it| &it.rows);
        if rows.flat_map(|it| &it.cells).any(|it| it.changed) {
            writeln!(f, "* changed by the last action")?;
        }
        for words in [VIOLATES, REACHES, NOTE] {
            let verdicts = self.verdicts.iter().filter(|it| it.1 == words);
            let names = Vec::from_iter(verdicts.map(|it| it.0.name()));
            if !names.is_empty() {
                writeln!(f, "{words} {}", names.join(", "))?;
            }
        }
        Ok(())
    }
}

/// A state as a text table of services, clients, messages in flight and the last event's
/// violations. Identical servers share a line.
#[must_use]
pub fn describe_node(trace: &Trace, now: &Frame) -> String {
    StateDescription::new(trace, now, now).to_string()
}

fn server_rows(trace: &Trace, before: &Frame, now: &Frame, service: ServiceId) -> Vec<Row> {
    let program = trace.program();
    let cells = |frame: &Frame, server: ServerId| -> Vec<String> {
        let is_up = frame.node.state.is_up(Machine::Server(service, server));
        let own = variables::of_server(trace, frame, service, server).into_iter();
        own.map(|(name, value)| format!("{name} = {value}"))
            .chain((!is_up).then(|| "is down".to_string()))
            .collect()
    };
    let servers = 0..program.services[service].servers;
    let groups = grouped(servers.map(|it| (cells(now, it), it)));
    let row = |(own, group): (Vec<String>, Vec<ServerId>)| {
        let name = phrase::capital(&variables::servers(program, service, &group));
        let before: Vec<_> = group.iter().map(|it| cells(before, *it)).collect();
        Row::new(name, own, &before)
    };
    groups.into_iter().map(row).collect()
}

fn client_rows(trace: &Trace, before: &Frame, now: &Frame) -> Vec<Row> {
    let program = trace.program();
    let mut rows = Vec::new();
    for (id, client) in program.clients.iter_enumerated() {
        let has_threads = client.threads.len() > 1;
        for thread in client.threads.clone() {
            let cells = |frame| {
                let mut cells = vec![thread_status(trace, frame, thread)];
                cells.extend(variables::of_thread(trace, frame, thread));
                if !has_threads {
                    cells.extend(variables::of_client(trace, frame, id));
                }
                cells
            };
            let name = phrase::thread(program, thread);
            rows.push(Row::new(name, cells(now), &[cells(before)]));
        }
        if has_threads && !variables::of_client(trace, now, id).is_empty() {
            // The first column is that of the threads' status.
            let cells =
                |frame| [vec![String::new()], variables::of_client(trace, frame, id)].concat();
            let name = phrase::name(program, id);
            rows.push(Row::new(name, cells(now), &[cells(before)]));
        }
    }
    rows
}

fn thread_status(trace: &Trace, now: &Frame, thread: ThreadId) -> String {
    let mut text = variables::thread_status(trace.program(), now, thread);
    // `Some(None)` is a pause without a limit, and `None` means that the thread is not paused.
    match variables::pause_left(trace.program(), now, thread) {
        Some(Some(ticks)) => {
            text += &format!(
                "; paused for {} more",
                time::duration(trace.program(), ticks)
            );
        }
        Some(None) => text += "; paused",
        None if variables::has_acted(now, thread) => text += "; has already run in this tick",
        None => {}
    }
    text
}

/// Aligns and indents rows. The last cell of a row does not count towards the width of its column.
fn table(rows: Vec<Vec<String>>) -> Vec<String> {
    let width = |column: usize| {
        let cells = rows.iter().filter(|row| column + 1 < row.len());
        cells
            .map(|row| cell::width(&row[column]))
            .max()
            .unwrap_or(0)
    };
    let columns = rows.iter().map(Vec::len).max().unwrap_or(0);
    let widths = Vec::from_fn(columns, width);
    let line = |row: &Vec<String>| {
        let cells = row.iter().zip(&widths);
        let cells = cells.map(|(text, width)| padded(text, *width));
        format!("  {}", cells.collect::<Vec<_>>().join("  "))
            .trim_end()
            .to_string()
    };
    rows.iter().map(line).collect()
}
