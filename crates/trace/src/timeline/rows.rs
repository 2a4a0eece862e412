//! Arranges the rows of a trace's steps: folds idle time, merges identical deliveries, and marks violations and the
//! cycle.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_language::program::Program;
use fencepost_semantics::interpreter::Event;
use fencepost_semantics::property::{Property, PropertyInfo, PropertySet};

use super::cell::{Cell, TextStyle, non_breaking};
use super::row::Row;
use crate::narrate::Narration;
use crate::{Trace, phrase, queries, time};

#[derive(Clone, Debug)]
pub(crate) enum Line {
    Row(Row),
    /// Spans all columns; marks the start or end of the cycle.
    Remark(String),
}

pub(super) const LOOP_START: &str = "what follows repeats for ever";

pub(super) fn marked_row(trace: &Trace, position: usize, marked: PropertySet) -> Row {
    let mut row = Narration::of(trace, position).row;
    for property in trace.steps[position]
        .violated
        .iter()
        .filter(|it| marked.contains(*it))
    {
        mark(trace, &mut row, property);
    }
    row
}

pub(super) fn tick_rows(trace: &Trace, marked: PropertySet) -> Vec<Line> {
    let rows: Vec<Row> = (0..trace.steps.len())
        .map(|it| marked_row(trace, it, marked))
        .collect();
    let active_ticks: BTreeSet<u64> = rows
        .iter()
        .filter(|it| !it.is_empty() && !it.is_poll)
        .map(|it| it.tick)
        .collect();
    let (mut lines, mut idle) = (Vec::new(), Vec::new());
    for (row, step) in rows.iter().zip(&trace.steps) {
        if trace.loop_from == Some(row.position) {
            lines.extend(fold(trace, &mut idle));
            lines.push(Line::Remark(LOOP_START.to_string()));
        }
        if !active_ticks.contains(&step.tick) && (row.is_poll || step.event == Event::Tick) {
            idle.push(row);
        }
        if active_ticks.contains(&row.tick) && !row.is_empty() {
            lines.extend(fold(trace, &mut idle));
            if !merge(trace.program(), lines.last_mut(), row) {
                lines.push(Line::Row(row.clone()));
            }
        }
    }
    lines.extend(fold(trace, &mut idle));
    lines
}

/// Takes a run of waiting and denied requests, and makes one row of it.
fn fold(trace: &Trace, idle: &mut Vec<&Row>) -> Option<Line> {
    let (program, idle) = (trace.program(), std::mem::take(idle));
    let (position, last) = (idle.first()?.position, idle.last()?);
    let (start, now) = (trace.steps[position].tick, trace.before(position));
    let mut row = Row::new(program, position, start, now);
    let mut polls = BTreeMap::<_, usize>::new();
    for (client, text, _) in idle
        .iter()
        .filter(|it| it.is_poll)
        .flat_map(|it| &it.actions)
    {
        *polls.entry((*client, text)).or_default() += 1;
    }
    let length = last.tick + u64::from(last.is_poll) - start;
    row.folded = (length > 1 || polls.is_empty()).then_some(length);
    for ((client, text), count) in polls {
        let times = if count > 1 {
            format!(" ×{count}")
        } else {
            String::new()
        };
        row.act(client, &format!("{text}{times}"), TextStyle::Refused);
    }
    Some(idle_line(trace, row))
}

/// Adds the length of an idle row and the holders of the locks.
pub(super) fn idle_line(trace: &Trace, mut row: Row) -> Line {
    let (program, now) = (trace.program(), trace.before(row.position));
    let style = row.folded.map_or(TextStyle::Plain, |_| TextStyle::Idle);
    let first = program.locks.first().map_or(0, |lock| lock.service);
    for (service, cell) in (0..).zip(&mut row.services) {
        let length = row
            .folded
            .filter(|_| service == first)
            .map(|it| time::duration(program, it));
        let held = queries::locks_of(program, service).map(|lock| phrase::held(program, now, lock));
        *cell = Cell::new(
            length
                .into_iter()
                .chain(held)
                .collect::<Vec<_>>()
                .join(", "),
            style,
        );
    }
    Line::Row(row)
}

/// Merges a delivery into the previous row if only the server differs. Returns whether it did.
pub(super) fn merge(program: &Program, last: Option<&mut Line>, row: &Row) -> bool {
    let (Some(Line::Row(last)), Some(new)) = (last, &row.delivery) else {
        return false;
    };
    let can_merge =
        last.tick == row.tick && !last.is_marked && !row.is_marked && row.actions.is_empty();
    let Some(old) = last.delivery.as_mut().filter(|old| {
        can_merge
            && (old.service, &old.what, &old.outcome) == (new.service, &new.what, &new.outcome)
            && !old.servers.contains(&new.servers[0])
    }) else {
        return false;
    };
    old.servers.extend(&new.servers);
    old.servers.sort_unstable();
    let service = usize::from(new.service);
    let Cell(paragraphs) = &mut last.services[service];
    paragraphs[0].0 = old.text(program);
    paragraphs.extend_from_slice(&row.services[service].0[1..]);
    true
}

fn mark(trace: &Trace, row: &mut Row, property: Property) {
    let text = non_breaking(&format!(
        "<-- {}",
        trace.property_name(property).replace('-', " ")
    ));
    let is_example = PropertyInfo::of(trace.program(), property).has_examples();
    let style = if is_example {
        TextStyle::Note
    } else {
        TextStyle::Violation
    };
    (row.is_marked, row.is_poll) = (true, false);
    if let Some(cell) = row.services.get_mut(usize::from(row.service.unwrap_or(0))) {
        cell.push(text, style);
    }
    if !is_example {
        row.actions.iter_mut().for_each(|it| it.2 = style);
    }
}

/// Strips the arrow from a violation mark.
pub(crate) fn unmarked(text: &str) -> String {
    text.trim_start_matches("<--").trim_start().to_string()
}
