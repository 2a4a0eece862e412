//! Renders a trace as a text table: time runs down, with a column per client and service. The SVG
//! and Mermaid renderers reuse its rows.

pub mod audit;
pub(super) mod cell;
mod layout;
mod legend;
pub(super) mod row;
pub(super) mod rows;

use fencepost_semantics::property::{Property, PropertySet};

use super::Trace;
use layout::Layout;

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
    let lines = rows::rows(trace, marked);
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
