//! Renders a trace as an SVG sequence diagram, with time running down, and as a `strip`, with time running right.
//!
//! A *lane* is the vertical line of one client, thread or server. The lanes hold only marks (single events), arrows (messages) and
//! bars (periods, such as a lease). Each row's text stands to their right, with the labels of its bars, so no label can overlap
//! another, and the width does not depend on the length of the trace.
//!
//! `figures` and `spans` decide what is drawn, with the help of `tokens`. `lanes` and `rows`
//! give it its x and y, and `scene` paints it.
//!
//! The SVG is self-contained and embeddable: no style sheet, script or class names. Colours are
//! based on the colour-blind-safe Okabe-Ito palette, and never carry information alone.

mod elements;
mod figures;
mod lanes;
mod legend;
mod paint;
pub mod recorded;
mod rows;
mod scene;
mod spans;
mod strip;
mod tokens;

use std::ops::Range;

use fencepost_semantics::property::{CheckId, PropertyId};

use super::Trace;
use crate::rounding::rounded;
use figures::Figures;
use lanes::{Lanes, Owners};
use rows::Rows;
use scene::Scene;

/// The usual width of a diagram, in pixels.
pub const WIDTH: f64 = 720.0;

/// What is drawn of a trace, at any width. A step's number is its position in the trace, counted from 1.
pub struct Drawing<'a> {
    rows: Rows<'a>,
    figures: Figures,
    owners: Owners,
}

impl<'a> Drawing<'a> {
    /// If the trace is a counterexample to `violated`, the steps on which the violation does not depend are grey. A violation is
    /// red, unless its property is among the `notes`. Times are exact, unless the trace is [`rounded`].
    #[must_use]
    pub fn new(
        trace: &'a Trace,
        violated: Option<CheckId>,
        notes: &'a [PropertyId],
    ) -> Drawing<'a> {
        let rows = Rows::of(trace, violated, notes);
        let figures = Figures::of(&rows);
        let owners = Lanes::owners(&rows, &figures);
        Drawing {
            rows,
            figures,
            owners,
        }
    }

    /// Gives the steps of a replay the numbers of their counterparts. `origins` has the position of each in the original trace.
    #[must_use]
    pub fn numbered_as(mut self, origins: &'a [Option<usize>]) -> Drawing<'a> {
        self.rows.origins = Some(origins);
        self
    }

    /// The sequence diagram, this many pixels wide if its lanes allow. `id` must be unique on its page.
    #[must_use]
    pub fn diagram(&self, id: &str, width: f64) -> Diagram {
        let scene = self.scene(width);
        Diagram {
            svg: scene.paint(id),
            header: scene.lanes.header(scene.width),
            width: scene.width,
            height: scene.height(),
            rows: (0..self.rows.trace.steps.len())
                .map(|position| scene.y_range(position))
                .collect(),
        }
    }

    /// The leases, faults, reads and writes on a time axis, as SVG; `None` if there are none.
    #[must_use]
    pub fn strip(&self, id: &str, width: f64) -> Option<String> {
        strip::draw(&self.rows, &format!("{id}.strip"), width)
    }

    fn scene(&self, width: f64) -> Scene<'_> {
        Scene::new(&self.rows, &self.figures, &self.owners, width)
    }
}

/// A sequence diagram, for a page that keeps its lane names in view and marks its steps.
#[derive(Clone, Debug)]
pub struct Diagram {
    /// The whole diagram as SVG.
    pub svg: String,
    /// The top of the diagram with the lane names, as an SVG of the same width.
    pub header: String,
    /// Width in pixels.
    pub width: f64,
    /// Height in pixels.
    pub height: f64,
    /// The top and bottom y of each step's row, by the step's position.
    rows: Vec<(f64, f64)>,
}

impl Diagram {
    /// The [`Drawing::diagram`] of the usual width, without notes.
    #[must_use]
    pub fn of(trace: &Trace, violated: Option<CheckId>, id: &str) -> Diagram {
        Drawing::new(&rounded(trace), violated, &[]).diagram(id, WIDTH)
    }

    /// The y range of the rows of these steps, or `None` if there are no steps. Folded steps share a row, and a step without a row
    /// has an empty range.
    #[must_use]
    pub fn y_range(&self, steps: Range<usize>) -> Option<(f64, f64)> {
        let rows = self.rows.get(steps)?.iter().copied();
        rows.reduce(|all, it| (all.0.min(it.0), all.1.max(it.1)))
    }

    /// As HTML: the diagram, and a copy of its header that a style sheet can keep in view. The markup
    /// `overlay` stands between them.
    #[must_use]
    pub fn html(&self, overlay: &str) -> String {
        format!(
            "<div class=\"diagram\">{}{overlay}<div class=\"lanes\" aria-hidden=\"true\">{}</div></div>",
            self.svg, self.header
        )
    }
}

/// A rendered SVG and the geometry of its steps.
#[derive(Clone, Debug)]
pub struct Picture {
    /// The picture as SVG.
    pub svg: String,
    /// Width in pixels.
    pub width: f64,
    /// The x range of each step: the lanes that it concerns. [`Diagram::y_range`] has its y range.
    pub places: Vec<(f64, f64)>,
    /// The y range of the lanes.
    pub lanes: (f64, f64),
}

/// Renders the trace's steps, messages, leases, pauses and violations.
#[must_use]
pub fn draw(trace: &Trace) -> String {
    Diagram::of(trace, None, "").svg
}

/// Like [`draw`], with geometry. `id` must be unique among the pictures on a page.
#[must_use]
pub fn picture(trace: &Trace, id: &str) -> Picture {
    let trace = &*rounded(trace);
    let drawing = Drawing::new(trace, None, &[]);
    let scene = drawing.scene(WIDTH);
    Picture {
        svg: scene.paint(id),
        width: scene.width,
        places: (0..trace.steps.len())
            .map(|position| scene.x_range(position))
            .collect(),
        lanes: (scene.lanes.header_height, scene.layout.bottom),
    }
}
