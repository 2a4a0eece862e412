//! Renders a trace as a text table: time runs down, with a column per client and service. The SVG
//! and Mermaid renderers reuse its rows.

pub mod audit;
pub(super) mod cell;
mod layout;
mod legend;
pub(super) mod row;
pub(super) mod rows;
mod timed;

use fencepost_semantics::property::{Property, PropertySet};

use super::{Trace, time};
use layout::Layout;
use rows::Line;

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

/// Renders the timeline with the violation marked, followed by the lease table and optionally a
/// legend.
#[must_use]
pub fn draw(trace: &Trace, property: Property, style: Style) -> String {
    draw_marked(trace, [property].into_iter().collect(), style)
}

/// Like [`draw`], marking the violations of several properties.
#[must_use]
pub fn draw_marked(trace: &Trace, marked: PropertySet, style: Style) -> String {
    let width = style.width.max(NARROWEST);
    let lines = lines(trace, marked);
    let layout = Layout::new(trace, width, style.color);
    let mut text = layout.draw(trace, &lines);
    text.push('\n');
    text.push_str(&audit::draw(trace, width));
    if style.legend {
        text.push('\n');
        text.push_str(&legend::draw(trace, &lines, width));
    }
    text
}

/// The lines of the table, with the violations of `marked` marked.
pub(crate) fn lines(trace: &Trace, marked: PropertySet) -> Vec<Line> {
    let mut lines = match &trace.program().timing {
        Some(timing) => timed::rows(trace, timing, marked),
        None => rows::tick_rows(trace, marked),
    };
    if let Some(from) = trace.loop_from {
        lines.push(Line::Remark(
            match trace.last_tick() - trace.steps[from].tick {
                0 => "and so on, for ever".to_string(),
                period => format!(
                    "and so on {}, for ever",
                    time::every(trace.program(), period)
                ),
            },
        ));
    }
    lines
}
