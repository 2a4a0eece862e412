//! From the steps of a trace to the rows of its table.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_language::document::wording::counted;
use fencepost_language::program::{ClientId, Program};
use fencepost_semantics::interpreter::Event;
use fencepost_semantics::property::{Level, Property, PropertySet};

use super::cell::{Cell, Look, tied};
use super::fold::eventful_ticks;
use super::row::Row;
use super::thread_steps::Scribe;
use crate::describe::{add_passings, happening};
use crate::{Frame, Step, Trace, clocks, crash, initial_state, phrase};

/// A line of the table.
#[derive(Clone, Debug)]
pub(crate) enum Line {
    /// A row with its columns.
    Row(Row),
    /// A remark across all columns.
    Remark(String),
}

/// All rows of a trace, with a mark where it violates one of these properties.
pub(crate) fn rows(trace: &Trace, marked: PropertySet) -> Vec<Line> {
    let mut table = Table {
        trace,
        scribe: Scribe { trace },
        marked,
        eventful: eventful_ticks(trace, marked),
        stretch: None,
        lines: Vec::new(),
    };
    for position in 0..trace.steps.len() {
        table.add(position);
    }
    table.unfold();
    table.close_loop();
    table.lines
}

struct Table<'a> {
    trace: &'a Trace,
    scribe: Scribe<'a>,
    marked: PropertySet,
    eventful: BTreeSet<u64>,
    /// The stretch of ticks that will be folded into one row.
    stretch: Option<Stretch>,
    lines: Vec<Line>,
}

/// Ticks in which clients only wait or poll in vain.
struct Stretch {
    first: u64,
    last: u64,
    polls: BTreeMap<ClientId, u64>,
    /// A position among them: nothing but time moves, so any will do to see who is paused.
    position: usize,
}

impl Table<'_> {
    fn add(&mut self, position: usize) {
        if self.trace.loop_from == Some(position) {
            self.unfold();
            let remark = "what follows repeats for ever".to_string();
            self.lines.push(Line::Remark(remark));
        }
        let step = &self.trace.steps[position];
        if matches!(step.event, Event::Begin { .. })
            && clocks::are_right(&step.seen)
            && initial_state::begun(self.trace, position).is_empty()
        {
            return;
        }
        if step.event == Event::Tick {
            if !self.eventful.contains(&step.tick) {
                self.extend(position, None);
            }
            self.unfold_before(step.seen_at());
            self.passing(position);
        } else if is_silent(step) {
            // An answer arrives: what its thread does then shows it.
        } else if self.eventful.contains(&step.tick) {
            self.unfold();
            let row = self.row(position);
            if !self.arrives_as_well(&row) {
                self.lines.push(Line::Row(row));
            }
        } else {
            self.extend(position, step.client(self.trace.program()));
        }
    }

    /// Whether the row only says that the message before has arrived at one more server: then that says so.
    fn arrives_as_well(&mut self, row: &Row) -> bool {
        let (Some(Line::Row(last)), Some(arrival)) = (self.lines.last_mut(), &row.arrival) else {
            return false;
        };
        let is_marked = |row: &Row| {
            let mut looks = row.services.iter().flat_map(|cell| &cell.0);
            looks.any(|(_, look)| matches!(look, Look::Violation | Look::Note))
        };
        let (tick, has_mark) = (last.tick, is_marked(last) || is_marked(row));
        let Some(known) = last.arrival.as_mut().filter(|known| known.is_like(arrival)) else {
            return false;
        };
        if tick != row.tick || has_mark {
            return false;
        }
        known.servers.extend(&arrival.servers);
        known.servers.sort_unstable();
        let look = if known.is_fault {
            Look::Refused
        } else {
            Look::Plain
        };
        let text = known.text(self.trace.program());
        last.services[usize::from(arrival.service)] = Cell::new(text, look);
        true
    }

    /// A tick of the stretch, in which this client may have polled.
    fn extend(&mut self, position: usize, polled: Option<ClientId>) {
        let tick = self.trace.steps[position].tick;
        let stretch = self.stretch.get_or_insert_with(|| Stretch {
            first: tick,
            last: tick,
            polls: BTreeMap::new(),
            position,
        });
        stretch.last = tick;
        if let Some(client) = polled {
            *stretch.polls.entry(client).or_default() += 1;
        }
    }

    fn unfold_before(&mut self, tick: u64) {
        if self.eventful.contains(&tick) {
            self.unfold();
        }
    }

    fn unfold(&mut self) {
        let Some(stretch) = self.stretch.take() else {
            return;
        };
        let ticks = stretch.last - stretch.first + 1;
        let now = self.trace.before(stretch.position);
        let deeds = stretch.polls.iter().map(|(client, polls)| {
            let text = match polls {
                1 => "asks, denied".to_string(),
                _ => format!("asks, denied ×{polls}"),
            };
            (*client, text, Look::Refused)
        });
        let folded = (ticks > 1 || stretch.polls.is_empty()).then_some(ticks);
        let mut row = Row {
            position: stretch.position,
            tick: stretch.first,
            folded,
            deeds: deeds.collect(),
            asleep: asleep(self.trace.program(), now),
            down: crash::down(self.trace.program(), now),
            ..Row::of(self.trace.program())
        };
        self.fill_stretch(&mut row, now);
        self.lines.push(Line::Row(row));
    }

    /// Who holds the locks in the meantime, and how long it is.
    fn fill_stretch(&self, row: &mut Row, now: &Frame) {
        let program = self.trace.program();
        let mut has_said_how_long = false;
        for service in 0..program.services.len() {
            let held = self
                .scribe
                .held_at(u8::try_from(service).unwrap_or(u8::MAX), now);
            let held = held.0.into_iter().map(|(text, _)| text).collect::<Vec<_>>();
            if held.is_empty() {
                continue;
            }
            let held = held.join(", ");
            row.services[service] = match row.folded {
                Some(ticks) if !has_said_how_long => {
                    Cell::new(format!("{}, {held}", counted(ticks, "tick")), Look::Idle)
                }
                Some(_) => Cell::new(held, Look::Idle),
                None => Cell::plain(held),
            };
            has_said_how_long = true;
        }
        if let (Some(ticks), false, Some(first)) =
            (row.folded, has_said_how_long, row.services.first_mut())
        {
            *first = Cell::new(counted(ticks, "tick"), Look::Idle);
        }
    }

    fn close_loop(&mut self) {
        let Some(from) = self.trace.loop_from else {
            return;
        };
        let repeated = &self.trace.steps[from..];
        let ticks = repeated.iter().filter(|step| step.event == Event::Tick);
        let remark = match ticks.count() {
            0 => "and so on, for ever".to_string(),
            1 => "and so on in every tick, for ever".to_string(),
            ticks => format!("and so on every {ticks} ticks, for ever"),
        };
        self.lines.push(Line::Remark(remark));
    }

    /// What happens by itself when a tick begins.
    fn passing(&mut self, position: usize) {
        let step = &self.trace.steps[position];
        let program = self.trace.program();
        let mut row = Row {
            position,
            tick: step.seen_at(),
            asleep: asleep(program, &step.after),
            down: crash::down(program, &step.after),
            ..Row::of(program)
        };
        add_passings(&mut row, program, &step.seen);
        if !row.deeds.is_empty() || row.services.iter().any(|cell| !cell.0.is_empty()) {
            self.lines.push(Line::Row(row));
        }
    }

    fn row(&self, position: usize) -> Row {
        let step = &self.trace.steps[position];
        let program = self.trace.program();
        let mut row = match &step.event {
            Event::Pause(of) => deed_row(program, *of, "pauses"),
            Event::Resume(of) => deed_row(program, *of, "resumes"),
            Event::Act { thread, .. } => self.scribe.act(position, *thread),
            Event::Tick => Row::of(program),
            _ => happening(self.trace, position),
        };
        self.scribe.grants_to_others(position, &mut row);
        row.position = position;
        row.tick = step.tick;
        row.asleep = asleep(program, &step.after);
        row.down = crash::down(program, &step.after);
        for property in step.violated.iter() {
            if self.marked.contains(property) {
                mark(&mut row, program, property);
            }
        }
        row
    }
}

/// Whether an answer arrives, and nothing else happens.
fn is_silent(step: &Step) -> bool {
    matches!(step.event, Event::Deliver { .. }) && step.seen.is_empty()
}

fn deed_row(program: &Program, of: fencepost_language::program::PauseTarget, text: &str) -> Row {
    let clients = crate::describe::clients_of(program, of).into_iter();
    let text = match phrase::part_of(program, of) {
        Some(thread) => format!("{thread} {text}"),
        None => text.to_string(),
    };
    Row {
        deeds: clients
            .map(|client| (client, text.clone(), Look::Plain))
            .collect(),
        ..Row::of(program)
    }
}

/// Marks the row as the one that violates the property.
fn mark(row: &mut Row, program: &Program, property: Property) {
    let text = format!("<-- {}", property.name().replace('-', " "));
    let first = |place: Option<u8>| usize::from(place.unwrap_or(0));
    let place = match property.level() {
        Level::Grants | Level::Beliefs => first(program.locks.first().map(|lock| lock.service)),
        Level::Effects | Level::Progress => first(program.data.first().map(|data| data.service)),
    };
    let Some(cell) = row.services.get_mut(place) else {
        return;
    };
    if property.is_note() {
        cell.push(tied(&text), Look::Note);
        return;
    }
    cell.push(tied(&text), Look::Violation);
    for (_, _, look) in &mut row.deeds {
        *look = Look::Violation;
    }
}

/// A mark without its arrow.
pub(crate) fn unmarked(text: &str) -> String {
    text.trim_start_matches("<--").trim_start().to_string()
}

fn asleep(program: &Program, now: &Frame) -> Vec<ClientId> {
    (0..)
        .take(program.clients.len())
        .filter(|client| now.is_paused(program, *client))
        .collect()
}
