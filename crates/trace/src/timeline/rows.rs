//! Builds timeline rows from steps: folds idle ticks, merges identical deliveries, and marks
//! violations and the cycle.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_language::document::wording::counted;
use fencepost_language::program::{ClientId, Program};
use fencepost_semantics::interpreter::Event;
use fencepost_semantics::property::{Level, Property, PropertyInfo, PropertySet};

use super::cell::{Cell, TextStyle, non_breaking};
use super::fold::eventful_ticks;
use super::row::Row;
use super::thread_steps::RowBuilder;
use crate::describe::{add_time_effects, other_row};
use crate::{Frame, Step, Trace, clocks, crash, initial_state, phrase};

#[derive(Clone, Debug)]
pub(crate) enum Line {
    Row(Row),
    /// Spans all columns; marks the start or end of the cycle.
    Remark(String),
}

pub(crate) fn rows(trace: &Trace, marked: PropertySet) -> Vec<Line> {
    let mut table = Table {
        trace,
        builder: RowBuilder { trace },
        marked,
        eventful: eventful_ticks(trace, marked),
        span: None,
        lines: Vec::new(),
    };
    for position in 0..trace.steps.len() {
        table.add(position);
    }
    table.flush_span();
    table.close_loop();
    table.lines
}

struct Table<'a> {
    trace: &'a Trace,
    builder: RowBuilder<'a>,
    marked: PropertySet,
    eventful: BTreeSet<u64>,
    span: Option<IdleSpan>,
    lines: Vec<Line>,
}

/// Consecutive idle ticks, to be folded into one row.
struct IdleSpan {
    first: u64,
    last: u64,
    polls: BTreeMap<ClientId, u64>,
    /// Any step in the span; only time changes within it.
    position: usize,
}

impl Table<'_> {
    fn add(&mut self, position: usize) {
        if self.trace.loop_from == Some(position) {
            self.flush_span();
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
            self.flush_span_before(step.seen_at());
            self.add_tick(position);
        } else if is_silent(step) {
            // A delivered reply shows in its thread's next step.
        } else if self.eventful.contains(&step.tick) {
            self.flush_span();
            let row = self.row(position);
            if !self.merge_delivery(&row) {
                self.lines.push(Line::Row(row));
            }
        } else {
            self.extend(position, step.client(self.trace.program()));
        }
    }

    /// Merges a delivery into the previous row if only the server differs. Returns whether it did.
    fn merge_delivery(&mut self, row: &Row) -> bool {
        let (Some(Line::Row(last)), Some(delivery)) = (self.lines.last_mut(), &row.delivery) else {
            return false;
        };
        let is_marked = |row: &Row| {
            let mut looks = row.services.iter().flat_map(|cell| &cell.0);
            looks.any(|(_, style)| matches!(style, TextStyle::Violation | TextStyle::Note))
        };
        let (tick, has_mark) = (last.tick, is_marked(last) || is_marked(row));
        let Some(known) = last
            .delivery
            .as_mut()
            .filter(|known| known.is_like(delivery))
        else {
            return false;
        };
        if tick != row.tick || has_mark {
            return false;
        }
        known.servers.extend(&delivery.servers);
        known.servers.sort_unstable();
        let style = if known.is_fault {
            TextStyle::Refused
        } else {
            TextStyle::Plain
        };
        let text = known.text(self.trace.program());
        last.services[usize::from(delivery.service)] = Cell::new(text, style);
        true
    }

    /// Adds a step to the idle span.
    fn extend(&mut self, position: usize, polled: Option<ClientId>) {
        let tick = self.trace.steps[position].tick;
        let span = self.span.get_or_insert_with(|| IdleSpan {
            first: tick,
            last: tick,
            polls: BTreeMap::new(),
            position,
        });
        span.last = tick;
        if let Some(client) = polled {
            *span.polls.entry(client).or_default() += 1;
        }
    }

    fn flush_span_before(&mut self, tick: u64) {
        if self.eventful.contains(&tick) {
            self.flush_span();
        }
    }

    fn flush_span(&mut self) {
        let Some(span) = self.span.take() else {
            return;
        };
        let ticks = span.last - span.first + 1;
        let now = self.trace.before(span.position);
        let actions = span.polls.iter().map(|(client, polls)| {
            let text = match polls {
                1 => "asks, denied".to_string(),
                _ => format!("asks, denied ×{polls}"),
            };
            (*client, text, TextStyle::Refused)
        });
        let folded = (ticks > 1 || span.polls.is_empty()).then_some(ticks);
        let mut row = Row {
            position: span.position,
            tick: span.first,
            folded,
            actions: actions.collect(),
            paused: paused(self.trace.program(), now),
            down: crash::down(self.trace.program(), now),
            ..Row::of(self.trace.program())
        };
        self.fill_span(&mut row, now);
        self.lines.push(Line::Row(row));
    }

    /// Shows the span's length and the lock holders.
    fn fill_span(&self, row: &mut Row, now: &Frame) {
        let program = self.trace.program();
        let mut has_said_how_long = false;
        for service in 0..program.services.len() {
            let held = self
                .builder
                .held_at(u8::try_from(service).unwrap_or(u8::MAX), now);
            let held = held.0.into_iter().map(|(text, _)| text).collect::<Vec<_>>();
            if held.is_empty() {
                continue;
            }
            let held = held.join(", ");
            row.services[service] = match row.folded {
                Some(ticks) if !has_said_how_long => Cell::new(
                    format!("{}, {held}", counted(ticks, "tick")),
                    TextStyle::Idle,
                ),
                Some(_) => Cell::new(held, TextStyle::Idle),
                None => Cell::plain(held),
            };
            has_said_how_long = true;
        }
        if let (Some(ticks), false, Some(first)) =
            (row.folded, has_said_how_long, row.services.first_mut())
        {
            *first = Cell::new(counted(ticks, "tick"), TextStyle::Idle);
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

    /// Adds a row for the effects of a tick, if it has any.
    fn add_tick(&mut self, position: usize) {
        let step = &self.trace.steps[position];
        let program = self.trace.program();
        let mut row = Row {
            position,
            tick: step.seen_at(),
            paused: paused(program, &step.after),
            down: crash::down(program, &step.after),
            ..Row::of(program)
        };
        add_time_effects(&mut row, program, &step.seen);
        if !row.actions.is_empty() || row.services.iter().any(|cell| !cell.0.is_empty()) {
            self.lines.push(Line::Row(row));
        }
    }

    fn row(&self, position: usize) -> Row {
        let step = &self.trace.steps[position];
        let program = self.trace.program();
        let mut row = match &step.event {
            Event::Pause(of) => action_row(program, *of, "pauses"),
            Event::Resume(of) => action_row(program, *of, "resumes"),
            Event::Act { thread, .. } => self.builder.act(position, *thread),
            Event::Tick => Row::of(program),
            _ => other_row(self.trace, position),
        };
        self.builder.grants_to_others(position, &mut row);
        row.position = position;
        row.tick = step.tick;
        row.paused = paused(program, &step.after);
        row.down = crash::down(program, &step.after);
        for property in step.violated.iter() {
            if self.marked.contains(property) {
                mark(&mut row, program, property);
            }
        }
        row
    }
}

/// Whether the step only delivers a reply.
fn is_silent(step: &Step) -> bool {
    matches!(step.event, Event::Deliver { .. }) && step.seen.is_empty()
}

fn action_row(program: &Program, of: fencepost_language::program::PauseTarget, text: &str) -> Row {
    let clients = crate::describe::clients_of(program, of).into_iter();
    let text = match phrase::part_of(program, of) {
        Some(thread) => format!("{thread} {text}"),
        None => text.to_string(),
    };
    Row {
        actions: clients
            .map(|client| (client, text.clone(), TextStyle::Plain))
            .collect(),
        ..Row::of(program)
    }
}

fn mark(row: &mut Row, program: &Program, property: Property) {
    let text = format!(
        "<-- {}",
        PropertyInfo::of(program, property).name().replace('-', " ")
    );
    let first = |place: Option<u8>| usize::from(place.unwrap_or(0));
    let place = match property.level() {
        Level::Grants | Level::Beliefs => first(program.locks.first().map(|lock| lock.service)),
        Level::Effects | Level::Progress => first(program.data.first().map(|data| data.service)),
    };
    let Some(cell) = row.services.get_mut(place) else {
        return;
    };
    if property.is_note() {
        cell.push(non_breaking(&text), TextStyle::Note);
        return;
    }
    cell.push(non_breaking(&text), TextStyle::Violation);
    for (_, _, style) in &mut row.actions {
        *style = TextStyle::Violation;
    }
}

/// Strips the arrow from a violation mark.
pub(crate) fn unmarked(text: &str) -> String {
    text.trim_start_matches("<--").trim_start().to_string()
}

fn paused(program: &Program, now: &Frame) -> Vec<ClientId> {
    (0..)
        .take(program.clients.len())
        .filter(|client| now.is_paused(program, *client))
        .collect()
}
