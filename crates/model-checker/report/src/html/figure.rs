//! Builds the figure of an execution for an HTML page: a sequence diagram, and optionally an overview (the *strip*) above it.
//!
//! Each row of the diagram links to its step, and the diagram can be saved. A *position* is the index of a step in the trace. The page
//! can show several positions as one step.
//!
//! Text in SVG does not wrap, so a figure has a wide and a narrow layout, and the style sheet shows the layout that fits.

use std::fmt::Write as _;
use std::ops::Range;

use fencepost_trace::escape::markup;
use fencepost_trace::svg::Diagram;

use super::parts::prose;

/// Taller drawings do not fit on a sheet of paper.
const TALLEST_ON_PAPER: f64 = 800.0;
/// The width of the narrow layout, which fits a phone.
const NARROW: f64 = 380.0;
/// A diagram that would have to shrink more scrolls sideways instead.
const MIN_SCALE: f64 = 0.87;

/// How a page moves along a trace.
pub struct Steps<'a> {
    /// The positions in the trace that the page shows as one step.
    pub ranges: &'a [Range<usize>],
    /// Returns the address of the state after the given number of these steps.
    pub link: &'a dyn Fn(usize) -> String,
}

impl Steps<'_> {
    /// The attributes of a link to the step at this position. `panels.js` finds the selected step by `data-step`.
    pub(super) fn attributes(&self, position: usize) -> String {
        let taken = self.ranges.partition_point(|it| it.start <= position);
        // In the Explorer, each link holds the whole path, so the links can use much memory.
        fencepost_memory::checkpoint();
        let link = markup(&(self.link)(taken));
        format!("href=\"{link}\" data-step=\"{taken}\"")
    }
}

/// The steps that get a dashed frame, because a replay differs there.
#[derive(Default)]
pub(super) struct Frames {
    pub positions: Vec<usize>,
    /// A sentence about the frames.
    pub key: &'static str,
}

pub struct Figure<'a> {
    layouts: [Layout; 2],
    name: &'a str,
    /// The name that a screen reader announces for the figure.
    label: &'static str,
    steps: Option<&'a Steps<'a>>,
    frames: Frames,
    /// A text that explains the notation in the drawing.
    notation: Option<&'static str>,
}

struct Layout {
    class: &'static str,
    /// The width that the diagram should have.
    width: f64,
    strip: Option<String>,
    diagram: Diagram,
}

impl<'a> Figure<'a> {
    /// `draw` makes the strip and the diagram with an id and a width. `name` is the stem of the saved file. Without `steps`,
    /// the rows are not links.
    pub(super) fn new(
        draw: impl Fn(&str, f64) -> (Option<String>, Diagram),
        name: &'a str,
        width: f64,
        steps: Option<&'a Steps<'a>>,
        frames: Frames,
    ) -> Figure<'a> {
        let layouts = [("wide", width), ("narrow", NARROW)].map(|(class, width)| {
            let (strip, diagram) = draw(&format!("-{name}.{class}"), width);
            Layout {
                class,
                width,
                strip,
                diagram,
            }
        });
        Figure {
            layouts,
            name,
            label: "Timeline",
            steps,
            frames,
            notation: None,
        }
    }

    pub(super) fn with_label(self, label: &'static str) -> Figure<'a> {
        Figure { label, ..self }
    }

    pub(super) fn with_notation(self, notation: Option<&'static str>) -> Figure<'a> {
        Figure { notation, ..self }
    }

    pub fn html(&self) -> String {
        let layouts = self
            .layouts
            .iter()
            .map(|it| it.html(self.steps, &self.frames.positions));
        let tall = if self.is_tall() { " tall" } else { "" };
        let key = (!self.frames.positions.is_empty())
            .then(|| format!("<span class=\"key\">{}</span>", self.frames.key));
        let notation =
            (self.notation).map(|it| format!("<span class=\"notation\">{}</span>", prose(it)));
        format!(
            "<div class=\"drawing{tall}\" role=\"region\" aria-label=\"{}\">{}\
             </div><p class=\"tools\">{}<a class=\"save\" href=\"#\" download=\"{}.svg\">Save the drawing</a></p>",
            self.label,
            String::from_iter(layouts),
            String::from_iter(notation.into_iter().chain(key)),
            markup(self.name),
        )
    }

    /// The wide sequence diagram.
    pub fn diagram(&self) -> &Diagram {
        &self.layouts[0].diagram
    }

    pub(super) fn is_tall(&self) -> bool {
        self.diagram().height > TALLEST_ON_PAPER
    }
}

impl Layout {
    fn html(&self, steps: Option<&Steps<'_>>, framed: &[usize]) -> String {
        let pointer = String::from_iter(framed.iter().filter_map(|it| self.pointer(*it)));
        let rows = steps.map(|it| self.rows(it)).unwrap_or_default();
        let mut diagram = self
            .diagram
            .html(&format!("<div class=\"overlay\">{pointer}{rows}</div>"));
        let least = MIN_SCALE * self.diagram.width;
        if least > self.width {
            diagram =
                format!("<div class=\"scroll\" style=\"--least:{least:.0}px\">{diagram}</div>");
        }
        let strip = self
            .strip
            .as_ref()
            .map(|it| format!("<div class=\"strip\">{it}</div>"));
        format!(
            "<div class=\"{}\" style=\"--width:{}px\">{}{diagram}</div>",
            self.class,
            self.width,
            strip.unwrap_or_default()
        )
    }

    /// Steps that share a row share a link, which leads to the last of them.
    fn rows(&self, steps: &Steps<'_>) -> String {
        // Each place has the step's number on the page, the end of its range of positions, and the top and bottom of its row.
        let places = (1..).zip(steps.ranges);
        let places = places
            .filter_map(|(taken, it)| Some((taken, it.end, self.diagram.y_range(it.clone())?)));
        let mut rows = String::new();
        for row in Vec::from_iter(places).chunk_by(|one, next| one.2 == next.2) {
            let (first, (_, number, place)) = (row[0].0, row[row.len() - 1]);
            let _ = write!(
                rows,
                "<a {} data-from=\"{first}\" aria-label=\"Go to step {number}\" tabindex=\"-1\" {}></a>",
                steps.attributes(number - 1),
                self.style(place)
            );
        }
        rows
    }

    fn pointer(&self, position: usize) -> Option<String> {
        let place = self.style(self.diagram.y_range(position..position + 1)?);
        Some(format!("<div class=\"pointer\" {place}></div>"))
    }

    /// Returns the style that places a row. The values are in percent, because a narrow page scales the drawing.
    fn style(&self, (top, bottom): (f64, f64)) -> String {
        let [top, height] = [top, bottom - top].map(|it| 100.0 * it / self.diagram.height);
        format!("style=\"top:{top:.3}%;height:{height:.3}%\"")
    }
}
