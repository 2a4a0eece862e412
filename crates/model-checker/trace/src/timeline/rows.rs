//! Arranges the rows of a trace's steps: folds idle time, merges identical deliveries, and marks the cycle.
//!
//! A *tick* is the model's unit of time. A *poll* is a request for the lock that is denied. A tick is idle if it has only polls or
//! no rows at all, and to *fold* a run of idle ticks is to show it as one row. A *delivery* is the arrival or loss of a message. The
//! *cycle* is the final part of a liveness counterexample, which repeats forever.

use std::collections::{BTreeMap, HashSet};

use fencepost_language::program::{LockId, Program, ServiceId};

use super::cell::{Cell, TextStyle};
use super::row::Row;
use super::selection::Selection;
use crate::{Trace, phrase, queries, time};

#[derive(Clone, Debug)]
#[expect(clippy::large_enum_variant, reason = "nearly every line is a row")]
pub(crate) enum Line {
    Row(Row),
    /// Spans all columns; marks the start or end of the cycle.
    Remark(String),
}

pub(super) const LOOP_START: &str = "what follows repeats forever";

pub(super) fn tick_rows(selection: &Selection<'_>) -> Vec<Line> {
    let trace = selection.trace;
    let rows: Vec<Row> = (0..trace.steps.len()).map(|it| selection.row(it)).collect();
    let active_ticks: HashSet<u64> = rows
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
        if !active_ticks.contains(&step.tick) && (row.is_poll || step.event.duration() > 0) {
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

/// Empties `idle`, a run of waiting and denied requests, and returns one row that stands for the whole run.
fn fold(trace: &Trace, idle: &mut Vec<&Row>) -> Option<Line> {
    let (program, idle) = (trace.program(), std::mem::take(idle));
    let (position, last) = (idle.first()?.position, idle.last()?);
    let (start, now) = (trace.steps[position].tick, trace.before(position));
    let mut row = Row::new(program, position, start, now);
    let mut polls = BTreeMap::<_, usize>::new();
    for poll in idle.iter().filter(|row| row.is_poll) {
        for (client, text, _) in &poll.actions {
            *polls
                .entry((*client, text, poll.threads.get(client)))
                .or_default() += 1;
        }
    }
    // A poll takes place in its tick, so that tick counts too. The row of a delay already has the time at which the delay ends.
    let length = last.tick + u64::from(last.is_poll) - start;
    row.folded = (length > 1 || polls.is_empty()).then_some(length);
    row.is_step = row.folded.is_none();
    for ((client, text, prefix), count) in polls {
        if let Some(prefix) = prefix
            && row.actions.iter().all(|(other, ..)| *other != client)
        {
            row.threads.insert(client, *prefix);
        }
        let times = if count > 1 {
            format!(" ×{count}")
        } else {
            String::new()
        };
        row.act(client, &format!("{text}{times}"), TextStyle::Refused);
    }
    Some(idle_line(trace, row))
}

/// Adds the length of an idle row and the holders of the locks, unless a folded step changes them.
pub(super) fn idle_line(trace: &Trace, mut row: Row) -> Line {
    let (program, now) = (trace.program(), trace.before(row.position));
    let style = row.folded.map_or(TextStyle::Plain, |_| TextStyle::Idle);
    let first = program
        .locks
        .first()
        .map_or(ServiceId(0), |lock| lock.service);
    let end = row.tick + row.folded.unwrap_or(0);
    let is_constant = |lock: &LockId| {
        let mut during = trace.steps[row.position..]
            .iter()
            .take_while(|it| it.seen_at() < end);
        let holders = queries::holders(program, now, *lock);
        during.all(|it| queries::holders(program, &it.after, *lock) == holders)
    };
    for (service, cell) in row.services.iter_mut_enumerated() {
        let length = row
            .folded
            .filter(|_| service == first)
            .map(|it| time::duration(program, it));
        let held = queries::locks_of(program, service)
            .filter(is_constant)
            .map(|lock| phrase::held(program, lock, &queries::holders(program, now, lock)));
        let held = Vec::from_iter(held);
        row.holders.extend_from_slice(&held);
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
    let service = new.service;
    let Cell(paragraphs) = &mut last.services[service];
    paragraphs[0].0 = old.text(program);
    paragraphs.extend_from_slice(&row.services[service].0[1..]);
    true
}

/// Strips the arrow from a violation mark.
pub(crate) fn unmarked(text: &str) -> String {
    text.trim_start_matches("<--").trim_start().to_string()
}
