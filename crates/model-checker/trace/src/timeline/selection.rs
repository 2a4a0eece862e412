//! Decides which steps get a row, completes those rows, and summarises the others.
//!
//! A long counterexample shows only its *slice*, the steps on which the violation depends. The other steps are *folded*: one
//! sentence below the table counts them. A *mark* is the arrow that points to a violation, and a *poll* is a denied request for the
//! lock. A *restart* extends a timer that is still running when its client loses the lock. A *position* is the index of a step.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use fencepost_document::collections::{IntoTree, OrderBy};
use fencepost_language::program::{Instruction, ServiceId};
use fencepost_semantics::interpreter::Observation;
use fencepost_semantics::property::{CheckId, CheckSet, PropertyInfo};

use super::cell::{Cell, NBSP, TextStyle, assignment, non_breaking};
use super::row::Row;
use crate::losses::LossRuns;
use crate::narrate::{Narration, grouped};
use crate::slice::Slice;
use crate::timers::{self, Restart};
use crate::{Trace, changes, phrase, time, variables};

/// The summary of the folded steps names this many kinds.
const MAX_KINDS: usize = 3;

/// A trace with at most this many rows is shown whole.
const SHORT_TRACE: usize = 24;

pub(super) struct Selection<'a> {
    pub trace: &'a Trace,
    /// The properties whose violations are marked, each set with the replay of the path that monitors it.
    marked: Vec<(&'a Trace, CheckSet)>,
    pub slice: Option<Slice>,
    /// The slices of further violations, which only add their assignments.
    other_slices: Vec<(&'a Trace, Slice)>,
    /// `None` if all steps are shown.
    shown: Option<BTreeSet<usize>>,
    pub losses: LossRuns,
    restarts: Vec<Restart>,
}

impl<'a> Selection<'a> {
    pub(super) fn all(trace: &'a Trace, marked: CheckSet) -> Selection<'a> {
        Selection::of_replays(trace, vec![(trace, marked)])
    }

    /// All steps, with the marks and assignments of the violations in several replays of them.
    pub(super) fn of_replays(
        trace: &'a Trace,
        marked: Vec<(&'a Trace, CheckSet)>,
    ) -> Selection<'a> {
        let mut other_slices = Vec::new();
        for &(trace, properties) in &marked {
            let can_be_violated = |it: &CheckId| {
                trace.violation(*it).is_some()
                    || it.is_liveness()
                        && trace.loop_from.is_some()
                        && trace.model.asked.contains(*it)
            };
            let violated = properties.iter().filter(can_be_violated);
            other_slices.extend(violated.filter_map(|it| Some((trace, Slice::of(trace, it)?))));
        }
        Selection {
            trace,
            marked,
            slice: None,
            other_slices,
            shown: None,
            losses: LossRuns::of(trace),
            restarts: timers::outlasting_restarts(trace),
        }
    }

    /// Shows the variables on which the violation depends. If `folds` is true, a long trace shows only the steps of the slice.
    pub(super) fn of_violation(trace: &'a Trace, property: CheckId, folds: bool) -> Selection<'a> {
        let slice = Slice::of(trace, property);
        // The slice says nothing about the steps after the violation, so they are all shown.
        let later = trace.length_until(property)..trace.steps.len();
        let mut rows = (0..trace.steps.len())
            .map(|it| Narration::of(trace, it).row)
            .filter(|it| !it.is_empty());
        let shown = slice
            .as_ref()
            .filter(|_| folds && rows.nth(SHORT_TRACE).is_some());
        Selection {
            trace,
            marked: vec![(trace, [property].into_iter().collect())],
            other_slices: Vec::new(),
            shown: shown.map(|it| it.shown(trace).into_iter().chain(later).into_set()),
            slice,
            losses: LossRuns::of(trace),
            restarts: timers::outlasting_restarts(trace),
        }
    }

    /// Like [`Selection::of_violation`] without folding, but marks every violation.
    pub(super) fn unfolded(trace: &'a Trace, property: CheckId) -> Selection<'a> {
        Selection {
            marked: vec![(trace, trace.model.asked)],
            ..Selection::of_violation(trace, property, false)
        }
    }

    pub(super) fn shows(&self, position: usize) -> bool {
        let is_selected = (self.shown.as_ref()).is_none_or(|shown| shown.contains(&position));
        !self.losses.covers(position) && (is_selected || self.is_last_restart(position))
    }

    /// Whether the step sets the deadline that outlasts a lock. It is never folded.
    pub(super) fn is_last_restart(&self, position: usize) -> bool {
        (self.restarts.iter()).any(|restart| restart.is_last && restart.position == position)
    }

    /// The row of a step; empty if the step is folded.
    pub(super) fn row(&self, position: usize) -> Row {
        let trace = self.trace;
        if !self.shows(position) {
            return Row::at(trace, position);
        }
        let mut row = Narration::of(trace, position).row;
        if let Some(run) = self.losses.starting_at(position) {
            row.services[run.call.service] = Cell::new(run.text(trace), TextStyle::Refused);
            row.delivery = None;
        }
        let own = self.slice.iter().map(|it| (trace, it));
        let mut assignments = Vec::new();
        for (trace, slice) in own.chain(self.other_slices.iter().map(|it| (it.0, &it.1))) {
            for text in slice.assignments(trace, &row) {
                assignments.extend(Some(text).filter(|it| !assignments.contains(it)));
            }
        }
        assignments.retain(|text: &String| !crate::phrase::is_of_library(trace.program(), text));
        let client = trace.steps[position].client(trace.program());
        let restarts = self.restarts.iter();
        for restart in restarts.filter(|restart| restart.position == position) {
            let (name, _) = changes::part(trace.program(), &restart.timer);
            let length = time::duration(trace.program(), restart.length);
            let text = format!("restarts `{name}` for {length}");
            if let Some(client) = client {
                assignments.retain(|other| !other.starts_with(&assignment(&name, "")));
                row.act(client, &text, TextStyle::Plain);
                row.is_poll = false;
            }
        }
        if let Some(client) = client.filter(|_| !assignments.is_empty()) {
            let text = format!("sets {}", assignments.join(", "));
            row.act(client, &text, TextStyle::Plain);
            row.is_poll = false;
        }
        if !row.is_poll && trace.steps[position].violated.is_empty() {
            add_waits(trace, &mut row);
        }
        for (trace, marked) in &self.marked {
            for property in trace.steps[position].violated.iter() {
                if marked.contains(property) {
                    mark(trace, &mut row, property);
                }
            }
        }
        row
    }

    /// A sentence on the steps that would have had a row, the most frequent kinds first.
    pub(super) fn folded(&self) -> Option<String> {
        let trace = self.trace;
        let hidden =
            (0..trace.steps.len()).filter(|it| !self.shows(*it) && !self.losses.covers(*it));
        let gists = trace.similar(hidden).into_iter().filter_map(|class| {
            let narration = Narration::of(trace, class[0]);
            (!narration.row.is_empty()).then(|| (narration.gist(), trace.occurrences(&class)))
        });
        let mut kinds: Vec<(String, u64)> = grouped(gists)
            .into_iter()
            .map(|(gist, counts)| (gist, counts.iter().sum()))
            .collect();
        kinds.order_by(|it| Reverse(it.1));
        let text = |(gist, count): &(String, u64)| match count {
            1 => gist.clone(),
            _ => format!("{gist}{NBSP}×{count}"),
        };
        let mut texts: Vec<_> = kinds.iter().take(MAX_KINDS).map(text).collect();
        let others: u64 = kinds.iter().skip(MAX_KINDS).map(|it| it.1).sum();
        texts.extend((others > 0).then(|| format!("{others} more")));
        (!texts.is_empty()).then(|| format!("Folded (--verbose shows all): {}.", texts.join("; ")))
    }
}

/// Shows the `wait` at which a step ends, and the first `wait` of each thread that the step starts.
fn add_waits(trace: &Trace, row: &mut Row) {
    let (program, step) = (trace.program(), &trace.steps[row.position]);
    let started = step.seen.iter().filter_map(|seen| match *seen {
        Observation::Started(thread) => Some(thread),
        _ => None,
    });
    for thread in step.thread().into_iter().chain(started) {
        let Some(wait) = trace.wait_of(thread, row.position) else {
            continue;
        };
        let name =
            phrase::thread_of_several(program, thread).filter(|_| step.thread() != Some(thread));
        let subject = name.map(|it| it + " ").unwrap_or_default();
        let is_fixed = matches!(variables::line(program, &step.after, thread), Some(Instruction::Wait { least, most: Some(most) }) if least == most);
        let up_to = if is_fixed || program.timing.is_none() {
            ""
        } else {
            "up to "
        };
        let text = format!("{subject}waits {up_to}{}", time::duration(program, wait));
        row.act(program.client_of(thread), &text, TextStyle::Plain);
    }
}

/// Adds the arrow that names the violated property to a row.
pub(super) fn mark(trace: &Trace, row: &mut Row, property: CheckId) {
    let info = PropertyInfo::of(trace.program(), property);
    // A built-in property is named after its violation, and any other property is named after what should be true.
    let text = match info.id.built_in() {
        Some(_) => non_breaking(&info.name().replace('-', " ")),
        None if info.is_goal() => format!("reaches {}", info.name()),
        None => format!("violates {}", info.name()),
    };
    let style = if info.has_examples() {
        TextStyle::Note
    } else {
        TextStyle::Violation
    };
    (row.is_marked, row.is_poll) = (true, false);
    if let Some(cell) = row.services.get_mut(row.service.unwrap_or(ServiceId(0))) {
        cell.push(format!("<--{NBSP}{text}"), style);
    }
    if !info.has_examples() {
        row.actions.iter_mut().for_each(|it| it.2 = style);
    }
}
