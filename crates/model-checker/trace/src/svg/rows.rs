//! The rows of a diagram: which steps each stands for, its text, and its y range in pixels.
//!
//! A `position` is an index into the steps of the trace, and an `index` or `row` is an index into the rows. A *folded* row stands for
//! several steps or for idle time. The *marks* of a row are its symbols on the lifelines, level with its first line of text. A *bar*
//! shows a period such as a lease. A *remark* is a line between two rows that shows the start or the end of a loop.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_document::collections::IntoTree;
use fencepost_language::program::{ClientId, LockId, ServiceId};
use fencepost_semantics::interpreter::Event;
use fencepost_semantics::property::{CheckId, Property, PropertyId, PropertyInfo};

use super::paint::{Canvas, Colour, LINE, MARGIN, lines_height};
use crate::losses::LossRuns;
use crate::timeline::cell::{Cell, TextStyle};
use crate::timeline::row::{Row, ThreadPrefix};
use crate::timeline::rows::Line;
use crate::witness::witness;
use crate::{Trace, clocks, phrase, time, timeline};

/// The space above and below a row's text.
const PADDING: f64 = 4.0;

/// A point in time: the marks of a row, or the gap above it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Moment {
    /// The index of the row. For the end of the trace, it is the number of rows.
    pub row: usize,
    pub is_at_marks: bool,
}

impl Moment {
    pub(super) fn at(row: usize) -> Moment {
        Moment {
            row,
            is_at_marks: true,
        }
    }

    pub(super) fn above(row: usize) -> Moment {
        Moment {
            row,
            is_at_marks: false,
        }
    }
}

/// The name and length of bars, as a paragraph of a row.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Label {
    pub row: usize,
    pub name: String,
    pub text: String,
}

/// What the diagram adds to the timeline's text.
pub(super) struct Additions<'a> {
    /// The text about a fencing token, for each row and service.
    pub tokens: &'a BTreeMap<(usize, ServiceId), String>,
    /// The labels of the bars, sorted by row.
    pub labels: &'a [Label],
}

/// The timeline's rows.
pub(super) struct Rows<'a> {
    pub trace: &'a Trace,
    /// The property to which the trace is a counterexample.
    pub violated: Option<CheckId>,
    /// The properties whose violation is tolerated, and so does not fail the check.
    notes: &'a [PropertyId],
    pub all: Vec<Row>,
    /// Each remark, with the index of the row that follows it.
    remarks: Vec<(usize, String)>,
    /// The steps on which a counterexample's violation depends.
    pub slice: Option<BTreeSet<usize>>,
    pub losses: LossRuns,
    /// For a replay, the position of each step in the original trace. A step that is not in the original trace gets no number.
    pub origins: Option<&'a [Option<usize>]>,
}

impl<'a> Rows<'a> {
    pub(super) fn of(
        trace: &'a Trace,
        violated: Option<CheckId>,
        notes: &'a [PropertyId],
    ) -> Rows<'a> {
        let (lines, slice) = match violated {
            Some(property) => timeline::lines_and_slice(trace, property),
            None => (timeline::lines(trace, trace.model.asked), None),
        };
        let (mut all, mut remarks) = (Vec::new(), Vec::new());
        for line in lines {
            match line {
                Line::Row(row) => all.push(row),
                Line::Remark(text) => remarks.push((all.len(), text)),
            }
        }
        Rows {
            trace,
            violated,
            notes,
            all,
            remarks,
            slice,
            losses: LossRuns::of(trace),
            origins: None,
        }
    }

    /// The last row that starts at or before a step.
    pub(super) fn index(&self, position: usize) -> Option<usize> {
        let after = self.all.partition_point(|row| row.position <= position);
        after.checked_sub(1)
    }

    /// Whether a row stands for several steps that are not drawn one by one.
    pub(super) fn is_folded(&self, row: usize) -> bool {
        self.all[row].folded.is_some() || self.all[row].is_repetition
    }

    /// The moment at which a step is drawn. A step that does not have its own row is placed above the next row.
    pub(super) fn moment(&self, position: usize) -> Moment {
        let Some(index) = self.index(position) else {
            return Moment::above(0);
        };
        let (row, step) = (&self.all[index], &self.trace.steps[position]);
        // One row can show several deliveries that happen in the same tick.
        let is_merged = row.delivery.is_some()
            && row.tick == step.tick
            && matches!(step.event, Event::Deliver { .. });
        if !self.is_folded(index) && (row.position == position || is_merged) {
            Moment::at(index)
        } else {
            Moment::above(index + 1)
        }
    }

    /// Whether a row has only steps on which the violation does not depend.
    pub(super) fn is_unrelated(&self, index: usize) -> bool {
        let (row, Some(slice)) = (&self.all[index], &self.slice) else {
            return false;
        };
        let own = slice.range(row.position..);
        let mut own = own.take_while(|it| self.index(**it) == Some(index));
        (row.is_step || row.is_repetition)
            && !row.is_marked
            && !own.any(|it| row.is_repetition || self.moment(*it).is_at_marks)
    }

    pub(super) fn end(&self) -> Moment {
        Moment::above(self.all.len())
    }

    /// The text for a step that violates or reaches a property, such as "violates lost-update" or "tolerated: belief-overlap".
    pub(super) fn verdict(&self, property: CheckId) -> Text {
        let property = PropertyInfo::of(self.trace.program(), property);
        let (verb, style) = match property {
            it if it.is_goal() => ("reaches", TextStyle::Note),
            it if it.has_examples() || self.notes.contains(&it.id) => {
                ("tolerated:", TextStyle::Note)
            }
            _ => ("violates", TextStyle::Violation),
        };
        Text::new(format!("{verb} {}", property.name()), style)
    }

    /// The first property that a step violates and that is not tolerated.
    pub(super) fn failure(&self, position: usize) -> Option<CheckId> {
        let mut violated = self.trace.steps[position].violated.iter();
        violated.find(|it| self.verdict(*it).style == TextStyle::Violation)
    }

    pub(super) fn loop_style(&self) -> TextStyle {
        self.violated
            .map_or(TextStyle::Violation, |it| self.verdict(it).style)
    }

    /// Returns a function that says whether the client believes that it holds the lock after the step at a position.
    pub(super) fn acts_as_holder(
        &self,
        client: ClientId,
        lock: LockId,
    ) -> impl Fn(usize) -> bool + use<'a> {
        // A thread that is still in its critical section makes its client count as a holder, even after the end of the `hold`.
        let (trace, overlap) = (self.trace, Property::BeliefOverlap);
        let has_workers = !trace.program().annotations.work.workers.is_empty();
        let work = trace
            .violation(overlap)
            .filter(|_| has_workers)
            .and_then(|last| {
                let mut claims = witness(trace, overlap.into()).ok()?.claims().into_iter();
                let own = claims
                    .find(|it| (it.client, it.lock) == (client, lock) && it.at_work.is_some());
                Some(own?.step..=last)
            });
        move |position| {
            trace.steps[position].after.believes[usize::from(client)][usize::from(lock)]
                || work.as_ref().is_some_and(|it| it.contains(&position))
        }
    }

    /// The numbers of a row's steps, "7" or "7–9", in lines. A folded row has none.
    pub(super) fn numbers(&self, index: usize, is_compact: bool) -> Vec<String> {
        let end = self
            .all
            .get(index + 1)
            .map_or(self.trace.steps.len(), |it| it.position);
        let own =
            (self.all[index].position..end).filter(|it| self.moment(*it) == Moment::at(index));
        let origin = |position: usize| match self.origins {
            Some(origins) => *origins.get(position)?,
            None => Some(position),
        };
        let numbers = own.filter_map(origin).map(|it| it + 1).into_set();
        match Vec::from_iter(numbers)[..] {
            [] => Vec::new(),
            [only] => vec![only.to_string()],
            [first, .., last] if is_compact => vec![first.to_string(), format!("–{last}")],
            [first, .., last] => vec![format!("{first}–{last}")],
        }
    }

    /// The time of a row, unless the previous row has the same time.
    pub(super) fn time_label(&self, index: usize) -> Option<String> {
        let tick = self.all[index].tick;
        let is_new = self.all[..index].last().is_none_or(|it| it.tick != tick);
        let time = time::short(self.trace.program(), tick);
        is_new.then(|| format!("t={time}"))
    }

    /// What the clients and services do in a row.
    fn actions(&self, index: usize, additions: &Additions<'_>) -> Vec<Text> {
        let (program, row) = (self.trace.program(), &self.all[index]);
        let mut texts = Vec::new();
        for (client, text, _) in &row.actions {
            let prefix = row.threads.get(client).filter(|_| !self.is_folded(index));
            texts.push(match prefix {
                Some(&ThreadPrefix { thread, len }) => {
                    Text::about(&phrase::thread(program, thread), &text[len..])
                }
                None => Text::about(&phrase::name(program, *client), text),
            });
        }
        for (service, Cell(cell)) in row.services.iter_enumerated() {
            let is_action = |style: TextStyle| !style.is_mark() && style != TextStyle::Idle;
            let parts = cell.iter().filter(|it| is_action(it.1)).map(|it| &it.0);
            let parts = parts.chain(additions.tokens.get(&(index, service)));
            let parts: Vec<_> = parts.map(String::as_str).collect();
            if !parts.is_empty() {
                let name = phrase::service(program, service);
                texts.push(Text::about(&name, &parts.join("; ")));
            }
        }
        if self.is_unrelated(index) {
            texts.iter_mut().for_each(|it| it.style = TextStyle::Idle);
        }
        texts
    }

    /// The time that passes in a row: "⋮ 7 ticks until t=10, held by A".
    fn elapsed(&self, index: usize) -> Option<Text> {
        let (program, row) = (self.trace.program(), &self.all[index]);
        let length = time::duration(program, row.folded?);
        let mut text = format!("⋮ {length} until {}", self.instant(row.tick + row.folded?));
        for holders in &row.holders {
            text += &phrase::prefixed(", ", holders);
        }
        Some(Text::new(text, TextStyle::Plain))
    }

    /// "t=10".
    pub(super) fn instant(&self, tick: u64) -> String {
        timeline::cell::non_breaking(&format!("t={}", time::short(self.trace.program(), tick)))
    }

    /// A row's paragraphs: actions, elapsed time, the labels of bars, violations, and skewed clocks.
    fn paragraphs(&self, index: usize, skewed: &[usize], additions: &Additions<'_>) -> Vec<Text> {
        let (program, row) = (self.trace.program(), &self.all[index]);
        let mut texts = self.actions(index, additions);
        texts.extend(self.elapsed(index));
        let first = additions.labels.partition_point(|it| it.row < index);
        let labels = additions.labels.iter().enumerate().skip(first);
        texts.extend(
            labels
                .take_while(|it| it.1.row == index)
                .map(|(number, it)| Text {
                    label: Some(number),
                    ..Text::about(&it.name, &it.text)
                }),
        );
        if row.is_marked {
            let violated = self.trace.steps[row.position].violated.iter();
            texts.extend(violated.map(|it| self.verdict(it)));
        }
        if !skewed.is_empty() && !self.is_folded(index) && self.time_label(index).is_some() {
            let shown = clocks::shown(program, &self.trace.steps[row.position].after);
            let reading = |clock: &usize| {
                let (name, reading) = &shown[*clock];
                format!("{name} shows {}", timeline::cell::non_breaking(reading))
            };
            let readings: Vec<_> = skewed.iter().map(reading).collect();
            texts.push(Text::new(readings.join(", "), TextStyle::Plain));
        }
        texts
    }
}

/// A paragraph, or one of its lines.
pub(super) struct Text {
    /// The start of the line that names a client or service.
    pub subject: String,
    pub rest: String,
    pub style: TextStyle,
    /// The index of the [`Label`] that starts with it.
    pub label: Option<usize>,
}

impl Text {
    pub(super) fn new(rest: String, style: TextStyle) -> Text {
        Text {
            subject: String::new(),
            rest,
            style,
            label: None,
        }
    }

    pub(super) fn about(name: &str, text: &str) -> Text {
        Text {
            subject: format!("{name}:"),
            ..Text::new(format!(" {text}"), TextStyle::Plain)
        }
    }

    fn wrapped(&self, columns: usize) -> impl Iterator<Item = Text> {
        let whole = Cell::new(self.subject.clone() + &self.rest, self.style);
        let lines = whole.lines(columns).into_iter().enumerate();
        lines.map(|(index, (line, style))| {
            let text = match line.strip_prefix(&self.subject).filter(|_| index == 0) {
                Some(rest) => Text {
                    subject: self.subject.clone(),
                    ..Text::new(rest.to_string(), style)
                },
                None => Text::new(line, style),
            };
            let label = self.label.filter(|_| index == 0);
            Text { label, ..text }
        })
    }
}

/// A row or remark with its lines of text.
pub(super) struct Band {
    pub top: f64,
    pub bottom: f64,
    pub lines: Vec<Text>,
    /// The height of the line above the text, if the time has a line of its own. Otherwise it is zero.
    heading: f64,
}

impl Band {
    /// Creates a band that starts at `bottom`, and moves `bottom` down to the end of the new band.
    pub(super) fn stacked(bottom: &mut f64, paragraphs: &[Text], columns: usize) -> Band {
        let lines: Vec<_> = paragraphs
            .iter()
            .flat_map(|it| it.wrapped(columns))
            .collect();
        let top = *bottom;
        *bottom += lines_height(lines.len().max(1)) + 2.0 * PADDING;
        Band {
            top,
            bottom: *bottom,
            lines,
            heading: 0.0,
        }
    }

    /// Tints the band if it shows a violation. If `time` is given, also draws a line above the band, and the time at `x`.
    pub(super) fn draw_background(
        &self,
        canvas: &mut Canvas,
        width: f64,
        time: Option<&str>,
        x: f64,
    ) {
        if self.is_violation() {
            canvas.tint(
                (0.0, self.top),
                (width, self.bottom - self.top),
                Colour::VIOLATION,
                0.1,
            );
        }
        if let Some(time) = time {
            canvas.line((0.0, self.top), (width, self.top), Colour::GRID, 1.0);
            canvas.text((x, self.marks() - self.heading), "", time, TextStyle::Plain);
        }
    }

    /// Draws the band's text to the right of the lanes, which end at `left`.
    pub(super) fn draw_text(&self, canvas: &mut Canvas, left: f64) {
        for (index, line) in self.lines.iter().enumerate() {
            let at = (left + MARGIN, self.marks() + lines_height(index));
            canvas.text(at, &line.subject, &line.rest, line.style);
        }
    }

    /// The y at which the row's marks are drawn, which is the middle of its first line of text.
    pub(super) fn marks(&self) -> f64 {
        self.top + self.heading + PADDING + LINE / 2.0
    }

    pub(super) fn is_violation(&self) -> bool {
        self.lines.iter().any(|it| it.style == TextStyle::Violation)
    }
}

/// The vertical layout.
pub(super) struct Layout {
    /// One per row.
    pub bands: Vec<Band>,
    /// The bands for the start and the end of a loop, or a single band that says that nothing has happened yet.
    pub remarks: Vec<Band>,
    pub bottom: f64,
}

impl Layout {
    /// Stacks the rows from `top`, with their text wrapped at `columns`. In a compact layout, a time stands above the text.
    pub(super) fn new(
        rows: &Rows<'_>,
        additions: &Additions<'_>,
        top: f64,
        columns: usize,
        is_compact: bool,
    ) -> Layout {
        let skewed = clocks::skewed(rows.trace);
        let mut bottom = top;
        let (mut bands, mut remarks) = (Vec::new(), Vec::new());
        for index in 0..=rows.all.len() {
            for (_, text) in rows.remarks.iter().filter(|it| it.0 == index) {
                let text = Text::new(text.clone(), rows.loop_style());
                remarks.push(Band::stacked(&mut bottom, &[text], columns));
            }
            if index < rows.all.len() {
                let paragraphs = rows.paragraphs(index, &skewed, additions);
                let mut band = Band::stacked(&mut bottom, &paragraphs, columns);
                if is_compact && rows.time_label(index).is_some() {
                    band.heading = LINE;
                }
                let numbers = rows.numbers(index, is_compact).len();
                bottom += band.heading + lines_height(numbers.saturating_sub(band.lines.len()));
                bands.push(Band { bottom, ..band });
            }
        }
        if bands.is_empty() && remarks.is_empty() {
            let text = "nothing has happened yet".to_string();
            remarks.push(Band::stacked(
                &mut bottom,
                &[Text::new(text, TextStyle::Idle)],
                columns,
            ));
        }
        Layout {
            bands,
            remarks,
            bottom: bottom + 2.0 * PADDING,
        }
    }

    pub(super) fn y(&self, moment: Moment) -> f64 {
        match self.bands.get(moment.row) {
            Some(band) if moment.is_at_marks => band.marks(),
            Some(band) => band.top,
            None => self.bottom,
        }
    }
}
