//! Builds the *outline*: the timeline of a model with a storage, in terms that its user knows. Its rows are about the `lock`, the
//! `storage`, the `faults` and long `waits`. Threads, labels and variables do not get rows.
//!
//! Each of those modules adds *notes*. A note is one text in the column of a client or service, and the notes of one step form a
//! row. A *position* is the index of a step in the trace, and a *mark* is the arrow that points to the violation.

mod faults;
mod lock;
mod roles;
mod storage;
mod waits;

use std::collections::BTreeMap;

use fencepost_document::collections::OrderBy;
use fencepost_language::program::{ClientId, Program, ServiceId};
use fencepost_semantics::property::{CheckId, Property};

use super::cell::TextStyle;
use super::row::Row;
use super::rows::{LOOP_START, Line};
use super::selection::mark;
use crate::calls::{self, Stage, Tracked};
use crate::{Trace, phrase};

/// Where a text stands.
#[derive(Clone, Copy, PartialEq)]
enum Column {
    Client(ClientId),
    Service(ServiceId),
}

/// An observation: the position of its step, and its index there.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Moment {
    position: usize,
    index: usize,
}

impl Moment {
    fn of(request: &Tracked) -> Moment {
        Moment {
            position: request.position,
            index: request.call.at,
        }
    }

    fn start(position: usize) -> Moment {
        Moment { position, index: 0 }
    }
}

struct Note {
    at: Moment,
    column: Column,
    text: String,
    style: TextStyle,
    /// Whether it happens beside a client's work or wait, as a renewal does.
    is_background: bool,
    /// Whether it announces a pause of the whole client.
    is_pause: bool,
    /// What the text calls the request that takes effect here, as in "its write arrives".
    request: Option<&'static str>,
}

struct Outline<'a> {
    trace: &'a Trace,
    program: &'a Program,
    property: Property,
    store: ServiceId,
    calls: Vec<Tracked>,
    notes: Vec<Note>,
}

/// Returns the lines of the outline. Returns `None` if the model does not have a storage, or if the user wrote the property, because
/// such a property is about the model's variables.
pub(super) fn lines(trace: &Trace, property: CheckId) -> Option<Vec<Line>> {
    let program = trace.program();
    let mut outline = Outline {
        store: program.storage?,
        property: property.built_in()?,
        calls: calls::tracked(trace),
        notes: Vec::new(),
        trace,
        program,
    };
    outline.add_faults();
    outline.add_changes_of_role();
    outline.add_accesses();
    outline.add_losses_of_locks();
    outline.add_early_expiries();
    outline.add_beliefs();
    outline.fold_jobs();
    outline.add_renewals();
    outline.add_failed_attempts();
    outline.add_lost_messages();
    // A grant or a send gets its own row only if something happens between it and its consequence.
    outline.add_grants();
    outline.add_sends();
    let mut rows = outline.rows();
    if let Some(position) = trace.violation(property) {
        let row = rows
            .entry(position)
            .or_insert_with(|| Row::at(trace, position));
        add_mark(trace, row, property, outline.store);
    }
    let mut waits = outline.waits();
    let mut lines = Vec::new();
    for position in 0..trace.steps.len() {
        let starts_loop = trace.loop_from == Some(position);
        lines.extend(starts_loop.then(|| Line::Remark(LOOP_START.to_owned())));
        lines.extend(waits.remove(&position).map(Line::Row));
        lines.extend(rows.remove(&position).map(Line::Row));
    }
    Some(lines)
}

/// Puts the mark beside what the storage shows, or else beside the lock.
fn add_mark(trace: &Trace, row: &mut Row, property: CheckId, store: ServiceId) {
    let calls = calls::of_step(trace, row.position);
    let service = match trace.program().locks.first() {
        Some(lock) if calls.iter().all(|call| call.service != store) => lock.service,
        _ => store,
    };
    row.service = Some(service);
    mark(trace, row, property);
    let paragraphs = &mut row.services[service].0;
    if let [.., (text, _), (mark, style)] = &paragraphs[..] {
        let joined = (format!("{text} {mark}"), *style);
        paragraphs.splice(paragraphs.len() - 2.., [joined]);
    }
}

impl Outline<'_> {
    fn add(&mut self, at: Moment, column: Column, text: impl Into<String>) -> &mut Note {
        self.notes.push(Note {
            at,
            column,
            text: text.into(),
            style: TextStyle::Plain,
            is_background: false,
            is_pause: false,
            request: None,
        });
        self.notes.last_mut().expect("it has just been added")
    }

    fn name(&self, client: ClientId) -> String {
        phrase::name(self.program, client)
    }

    fn time(&self, position: usize) -> u64 {
        self.trace.steps[position].seen_at()
    }

    /// Whether one row can stand for two steps: no other row and no long wait is between them.
    fn is_one_row(&self, first: usize, last: usize) -> bool {
        let is_between = |position: usize| first < position && position < last;
        !self.trace.is_long_wait(self.time(last) - self.time(first))
            && !self.notes.iter().any(|note| is_between(note.at.position))
            && !self
                .trace
                .loop_from
                .is_some_and(|from| is_between(from) || from == last && first < last)
    }

    /// The step in which a request was made.
    fn issued(&self, request: &Tracked) -> usize {
        let first = self.calls.iter().find(|call| call.id == request.id);
        first.unwrap_or(request).position
    }

    /// The requests that a server executes.
    fn executed(&self) -> Vec<Tracked> {
        let is_executed = |request: &&Tracked| {
            matches!(request.call.stage, Stage::Executed(_)) && !self.is_lost(request)
        };
        self.calls.iter().filter(is_executed).cloned().collect()
    }

    fn is_lost(&self, request: &Tracked) -> bool {
        let before = self.trace.before(request.position);
        request.call.is_lost(self.program, before)
    }

    /// Splits the row of a request that is on its way for some time into its sending and its arrival.
    fn add_sends(&mut self) {
        let (executed, mut sends) = (self.executed(), Vec::new());
        for (index, note) in self.notes.iter().enumerate() {
            let request = executed
                .iter()
                .find(|call| call.position == note.at.position);
            if let Some((noun, request)) = note.request.zip(request)
                && !self.is_one_row(self.issued(request), request.position)
            {
                sends.push((index, self.issued(request), noun));
            }
        }
        for (index, position, noun) in sends {
            self.notes[index].text = format!("its {noun} arrives");
            let (column, text) = (self.notes[index].column, format!("sends its {noun}"));
            // The highest index puts this note after the other notes of the step.
            let at = Moment {
                position,
                index: usize::MAX,
            };
            // A duplicated request arrives twice.
            if !(self.notes.iter()).any(|note| note.at == at && note.text == text) {
                self.add(at, column, text);
            }
        }
    }

    fn rows(&mut self) -> BTreeMap<usize, Row> {
        self.notes.order_by(|note| note.at);
        let mut rows = BTreeMap::new();
        for note in &self.notes {
            let position = note.at.position;
            let row = rows
                .entry(position)
                .or_insert_with(|| Row::at(self.trace, position));
            match note.column {
                Column::Client(client) if note.is_pause => {
                    row.announce_pause(client, &note.text, note.style);
                }
                Column::Client(client) => row.act(client, &note.text, note.style),
                Column::Service(service) => {
                    row.services[service].push(&note.text, note.style);
                }
            }
        }
        rows
    }
}
