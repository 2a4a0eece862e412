//! Turns each state of a trace into tables for display, with absolute times and with the changed cells marked.
//!
//! A pair `(u64, &Frame)` is a state together with its absolute time. Each table compares the state `now` with the state `before`. A
//! client's *memory* is the protected data that the client last read or wrote.

use fencepost_language::program::{ClientId, Machine, ServiceId, ThreadId};
use serde::Serialize;

use super::narrate::grouped;
use super::phrase::{self, capital};
use super::{Frame, Trace, state_messages, time, variables};

/// The tables of one state.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct StateTables {
    /// The absolute tick.
    pub tick: u64,
    /// One table per service. Identical servers share a row.
    pub services: Vec<Table>,
    /// One row per client: status, token, memory and other variables.
    pub clients: Vec<Row>,
    /// One row per message in flight: its route and its contents.
    pub messages: Vec<Row>,
}

/// The table of one service.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Table {
    /// The service's display name.
    pub name: String,
    /// Column titles, excluding the row names.
    pub titles: Vec<String>,
    /// The rows.
    pub rows: Vec<Row>,
}

/// A table row.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Row {
    /// The client or servers shown.
    pub name: String,
    /// The cell texts.
    pub cells: Vec<String>,
    /// Indices of the cells that the step changed.
    pub changed: Vec<usize>,
}

impl Trace {
    /// The tables of the initial state and of the state after each step.
    pub fn situations(&self) -> Vec<StateTables> {
        self.situations_after(0..self.steps.len())
    }

    /// The tables of the initial state and of the state after each of these steps.
    pub fn situations_after(&self, positions: impl Iterator<Item = usize>) -> Vec<StateTables> {
        let mut before = (0, &self.initial);
        let mut tables = vec![self.tables_at(before, before)];
        for step in positions.map(|it| &self.steps[it]) {
            let now = (step.seen_at(), &*step.after);
            fencepost_memory::checkpoint();
            tables.push(self.tables_at(before, now));
            before = now;
        }
        tables
    }

    fn tables_at(&self, before: (u64, &Frame), now: (u64, &Frame)) -> StateTables {
        let services = self.program().services.keys();
        StateTables {
            tick: now.0,
            services: services
                .map(|service| self.table(service, before, now))
                .collect(),
            clients: self
                .client_ids()
                .map(|id| self.client_row(id, before, now))
                .collect(),
            messages: state_messages::describe(self, before.1, now.1)
                .into_iter()
                .map(|it| Row {
                    name: it.route,
                    cells: vec![it.contents],
                    changed: it.is_new.then_some(0).into_iter().collect(),
                })
                .collect(),
        }
    }

    fn table(&self, service: ServiceId, before: (u64, &Frame), now: (u64, &Frame)) -> Table {
        let columns = variables::columns(self, service);
        let cells = |frame: (u64, &Frame), server: u8| -> Vec<String> {
            variables::cells(self, frame.1, service, server, frame.0)
        };
        let servers = self.program().services[service].servers;
        let is_up = |server: u8| now.1.node.state.is_up(Machine::Server(service, server));
        let rows = grouped((0..servers).map(|it| ((cells(now, it), is_up(it)), it)));
        let row = |((own, is_up), group): ((Vec<String>, bool), Vec<u8>)| {
            // Servers that share a row may have differed before, so compare with a server that has changed.
            let were = group.iter().map(|server| cells(before, *server));
            let were = were.into_iter().find(|were| *were != own);
            let mut name = capital(&variables::servers(self.program(), service, &group));
            if !is_up {
                name += ", down";
            }
            row(name, &were.unwrap_or_else(|| own.clone()), own)
        };
        Table {
            name: phrase::service(self.program(), service),
            titles: columns,
            rows: rows.into_iter().map(row).collect(),
        }
    }

    fn client_row(&self, id: ClientId, before: (u64, &Frame), now: (u64, &Frame)) -> Row {
        let name = phrase::name(self.program(), id);
        row(
            name,
            &self.client_cells(before, id),
            self.client_cells(now, id),
        )
    }

    fn client_cells(&self, (tick, now): (u64, &Frame), id: ClientId) -> Vec<String> {
        let program = self.program();
        let threads = program.clients[id].threads.clone();
        let mut does = Vec::new();
        let mut memory = Vec::new();
        let mut more = Vec::new();
        for thread in threads {
            let thread_status = self.does(tick, now, thread);
            does.push(match phrase::thread_of_several(program, thread) {
                Some(name) => format!("{name}: {thread_status}"),
                None => thread_status,
            });
            let values = now.memory[usize::from(thread)].iter().flatten();
            memory.extend(values.map(|value| self.show(value)));
            more.extend(variables::of_thread(self, now, thread));
        }
        more.extend(variables::of_client(self, now, id));
        let token = now.tokens[usize::from(id)].iter().find_map(|token| *token);
        vec![
            does.join("; "),
            token.map_or("–".to_string(), |token| token.to_string()),
            listed(&memory),
            listed(&more),
        ]
    }

    fn does(&self, tick: u64, now: &Frame, thread: ThreadId) -> String {
        let thread_status = variables::thread_status(self.program(), now, thread);
        // The outer option says whether the thread is paused, and the inner option has the time left, if that is known.
        match variables::pause_left(self.program(), now, thread) {
            Some(Some(ticks)) => {
                format!(
                    "PAUSED until {}; {thread_status}",
                    time::short(self.program(), tick + ticks)
                )
            }
            Some(None) => format!("PAUSED; {thread_status}"),
            None => thread_status,
        }
    }
}

fn listed(values: &[String]) -> String {
    match values {
        [] => "–".to_string(),
        _ => values.join(", "),
    }
}

fn row(name: String, before: &[String], cells: Vec<String>) -> Row {
    let is_changed = |position: &usize| before.get(*position) != cells.get(*position);
    Row {
        name,
        changed: (0..cells.len()).filter(is_changed).collect(),
        cells,
    }
}
