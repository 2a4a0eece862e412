//! Arranges the rows of a *timed* trace, which has real durations instead of ticks.
//!
//! Each visible episode gets a row, and so does each long wait. An *episode* is a single step, or a range of repeated steps (such as
//! heartbeats) that are counted instead of listed. A *position* is the index of a step.

use std::ops::Range;

use fencepost_language::program::timing::Timing;

use super::cell::NBSP;
use super::row::Row;
use super::rows::{LOOP_START, Line, idle_line, merge};
use super::selection::Selection;
use crate::losses::MIN_REPEATS;
use crate::narrate::Narration;

/// A wait gets a row if it is longer than a step and than the trace's duration divided by this.
const MAX_WAITS: u64 = 20;

pub(super) fn rows(selection: &Selection<'_>, timing: &Timing) -> Vec<Line> {
    let trace = selection.trace;
    let long = timing
        .step
        .unsigned_abs()
        .max(trace.last_tick() / MAX_WAITS);
    let wait = |position: usize, until: u64, longer_than: u64| {
        let start = trace.time_before(position);
        (until - start > longer_than).then(|| {
            let mut row = Row::new(trace.program(), position, start, trace.before(position));
            row.folded = Some(until - start);
            idle_line(trace, row)
        })
    };
    // `shown` is the position after the last row.
    let (mut lines, mut shown) = (Vec::new(), 0);
    for episode in trace
        .episodes()
        .into_iter()
        .flat_map(|it| parts(selection, it))
    {
        if trace.loop_from == Some(episode.start) {
            lines.extend(wait(shown, trace.time_before(episode.start), long));
            lines.push(Line::Remark(LOOP_START.to_string()));
            shown = episode.start;
        }
        let row = match episode.len() {
            1 => selection.row(episode.start),
            _ => repetition(selection, episode.clone()),
        };
        if row.is_empty() {
            continue;
        }
        lines.extend(wait(shown, row.tick, long));
        shown = episode.end;
        if !merge(trace.program(), lines.last_mut(), &row) {
            lines.push(Line::Row(row));
        }
    }
    lines.extend(wait(shown, trace.last_tick(), 0));
    lines
}

/// Splits an episode so that the start of a run of lost requests and the last restart of a timer each stand alone. A part is split
/// into single steps if too few of its steps are shown to be worth counting.
fn parts(selection: &Selection<'_>, episode: Range<usize>) -> Vec<Range<usize>> {
    let positions: Vec<_> = episode.collect();
    let is_ordinary = |position: &usize| {
        selection.losses.starting_at(*position).is_none() && !selection.is_last_restart(*position)
    };
    let is_visible =
        |it: &&usize| selection.shows(**it) && !selection.trace.steps[**it].is_silent();
    let mut parts = Vec::new();
    for part in positions.chunk_by(|one, next| is_ordinary(one) && is_ordinary(next)) {
        let size = match part.iter().filter(is_visible).count() {
            1..MIN_REPEATS => 1,
            _ => part.len(),
        };
        parts.extend(part.chunks(size).map(|it| it[0]..it[0] + it.len()));
    }
    parts
}

/// Returns the row of an episode of several steps, which gives each kind of step with its count.
fn repetition(selection: &Selection<'_>, episode: Range<usize>) -> Row {
    let trace = selection.trace;
    let start = trace.time_before(episode.start);
    let mut row = Row::new(
        trace.program(),
        episode.start,
        start,
        trace.before(episode.start),
    );
    row.is_repetition = true;
    row.folded = Some(trace.time_before(episode.end) - start).filter(|it| *it > 0);
    // A count covers the whole span, although only some of those steps may lead to the violation.
    let mut classes = trace.similar(episode.filter(|position| !selection.losses.covers(*position)));
    classes.retain(|class| class.iter().any(|position| selection.shows(*position)));
    for (last, count) in trace.repeated(classes) {
        let one = Narration::of(trace, last).row;
        let counted = |text: &str| format!("{}{NBSP}×{count}", text.replace("; ", ", "));
        for (client, text, style) in &one.actions {
            let add = if one.pausing.contains(client) {
                Row::announce_pause
            } else {
                Row::act
            };
            add(&mut row, *client, &counted(text), *style);
        }
        if one.actions.is_empty() || trace.steps[last].faults > 0 {
            for (all, cell) in row.services.iter_mut().zip(&one.services) {
                all.0
                    .extend(cell.0.iter().map(|(text, style)| (counted(text), *style)));
            }
        }
    }
    row
}
