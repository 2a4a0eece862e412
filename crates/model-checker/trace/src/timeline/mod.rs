//! Renders a trace as a text table: time runs down, with a column per client and service. The SVG
//! and Mermaid renderers reuse its rows.
//!
//! `selection` chooses the steps to show. A step that is left out, or summarised with others, is *folded*. `rows` arranges the rows
//! of a model in ticks, and `timed` those of a model with real durations. If the model has a storage (`--storage`), `outline` gives
//! a shorter timeline that does not mention the model's code. A *mark* is the arrow that points to a violation.

pub mod audit;
pub(super) mod cell;
mod layout;
mod legend;
mod listing;
mod outline;
pub(super) mod row;
pub(super) mod rows;
mod selection;
mod timed;

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use fencepost_document::collections::IntoTree;
use fencepost_loader::Source;
use fencepost_output::wrap::fill;
use fencepost_semantics::property::{CheckId, CheckSet};

use super::rounding::rounded;
use super::{Trace, time};
use layout::Layout;
use rows::Line;
use selection::Selection;

/// Smaller widths are raised to this.
const NARROWEST: usize = 60;

/// Timeline rendering options.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Style {
    /// Maximum line width, at least 60.
    pub width: usize,
    /// Whether to use ANSI colours. They never carry information alone.
    pub color: bool,
    /// Whether to append a legend.
    pub legend: bool,
}

impl Default for Style {
    fn default() -> Style {
        Style {
            width: 80,
            color: false,
            legend: true,
        }
    }
}

/// What a timeline shows of the model's own text.
#[derive(Clone, Copy, Debug, Default)]
pub struct View<'a> {
    /// The model's sources.
    pub sources: &'a [Source],
    /// The origin of the model file. The rows of steps in that file have their line number.
    pub file: &'a str,
    /// Whether to fold nothing, and to list the code and data of every step.
    pub verbose: bool,
}

/// Renders the steps on which the violation depends, followed by the lease table and optionally a legend.
#[must_use]
pub fn draw(trace: &Trace, property: impl Into<CheckId>, style: Style) -> String {
    View::default().draw(trace, property.into(), style)
}

/// Like [`draw`], with all steps, marking the violations of several properties.
#[must_use]
pub fn draw_marked(trace: &Trace, marked: CheckSet, style: Style) -> String {
    View::default().draw_marked(trace, marked, style)
}

impl View<'_> {
    /// [`draw`] in this view.
    #[must_use]
    pub fn draw(&self, trace: &Trace, property: CheckId, style: Style) -> String {
        let trace = &*self.shown(trace);
        let outline = (!self.verbose).then(|| outline::lines(trace, property));
        let Some(mut lines) = outline.flatten() else {
            return self.render(
                &Selection::of_violation(trace, property, !self.verbose),
                style,
            );
        };
        lines.extend(loop_end(trace));
        let width = style.width.max(NARROWEST);
        let layout = Layout::new(trace, &lines, width, style.color, BTreeMap::new());
        let table = layout.without_clocks().table(trace, &lines);
        self.with_appendices(table, trace, &lines, &layout, style)
    }

    /// [`draw_marked`] in this view.
    #[must_use]
    pub fn draw_marked(&self, trace: &Trace, marked: CheckSet, style: Style) -> String {
        self.render(&Selection::all(&self.shown(trace), marked), style)
    }

    /// [`View::draw_marked`], with the violations in `others`: replays of the same events with other monitors.
    #[must_use]
    pub fn draw_replays(
        &self,
        first: (&Trace, CheckSet),
        others: &[(&Trace, CheckSet)],
        style: Style,
    ) -> String {
        let (trace, _) = first;
        self.render(
            &Selection::of_replays(&self.shown(trace), [&[first], others].concat()),
            style,
        )
    }

    fn shown<'t>(&self, trace: &'t Trace) -> Cow<'t, Trace> {
        if self.verbose {
            Cow::Borrowed(trace)
        } else {
            rounded(trace)
        }
    }

    fn render(&self, selection: &Selection<'_>, style: Style) -> String {
        let (trace, width) = (selection.trace, style.width.max(NARROWEST));
        let lines = selected_lines(selection);
        let layout = Layout::new(
            trace,
            &lines,
            width,
            style.color,
            self.source_lines(trace, &lines),
        );
        let (layout, mut text) = layout.draw(trace, &lines);
        if let Some(folded) = selection.folded() {
            text += &(fill(
                &folded,
                textwrap::Options::new(width).subsequent_indent("  "),
            ) + "\n");
        }
        self.with_appendices(text, trace, &lines, &layout, style)
    }

    /// Adds the lease table, the legend and the listing to a table.
    fn with_appendices(
        &self,
        mut text: String,
        trace: &Trace,
        lines: &[Line],
        layout: &Layout,
        style: Style,
    ) -> String {
        let width = style.width.max(NARROWEST);
        if !trace.program().clients.is_empty() {
            text.push('\n');
            text.push_str(&audit::draw(trace, width));
        }
        if style.legend {
            text.push('\n');
            text.push_str(&legend::draw(trace, lines, layout, width));
        }
        if self.verbose {
            text.push('\n');
            text.push_str(&listing::draw(trace, self, width));
        }
        text
    }

    /// Maps the position of each row's step to its line number in the model file.
    fn source_lines(&self, trace: &Trace, lines: &[Line]) -> BTreeMap<usize, usize> {
        let of_row = |line: &Line| {
            let Line::Row(row) = line else { return None };
            let line = trace.main_line(row.position, self.sources)?;
            let is_in_file = self.sources[usize::from(line.source)].origin() == self.file;
            (row.is_step && is_in_file).then_some((row.position, line.line))
        };
        lines.iter().filter_map(of_row).into_map()
    }
}

/// The times of the rows, if the timeline is the outline of a storage, which has no row for most steps.
pub(crate) fn outline_times(trace: &Trace, property: CheckId) -> Option<BTreeSet<u64>> {
    let lines = outline::lines(trace, property)?.into_iter();
    let times = lines.filter_map(|line| match line {
        Line::Row(row) if row.is_step => Some(row.tick),
        _ => None,
    });
    Some(times.into_set())
}

/// The lines of the table of all steps, with the violations of `marked` marked.
pub(crate) fn lines(trace: &Trace, marked: CheckSet) -> Vec<Line> {
    selected_lines(&Selection::all(trace, marked))
}

/// Returns the lines of all steps with all violations marked, and the steps on which the violation of `property` depends.
pub(crate) fn lines_and_slice(
    trace: &Trace,
    property: CheckId,
) -> (Vec<Line>, Option<BTreeSet<usize>>) {
    let selection = Selection::unfolded(trace, property);
    (
        selected_lines(&selection),
        selection.slice.map(|it| it.steps),
    )
}

fn selected_lines(selection: &Selection<'_>) -> Vec<Line> {
    let trace = selection.trace;
    let mut lines = match &trace.program().timing {
        Some(timing) => timed::rows(selection, timing),
        None => rows::tick_rows(selection),
    };
    lines.extend(loop_end(trace));
    lines
}

/// Returns the closing remark of a trace that ends in a loop which repeats forever.
fn loop_end(trace: &Trace) -> Option<Line> {
    let every = match trace.last_tick() - trace.steps[trace.loop_from?].tick {
        0 => String::new(),
        period => format!(" {}", time::every(trace.program(), period)),
    };
    Some(Line::Remark(format!("and so on{every}, forever")))
}
