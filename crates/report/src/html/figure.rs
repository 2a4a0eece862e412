//! A sequence diagram for a page: each row links to its step, and the drawing can be saved.

use std::fmt::Write as _;
use std::ops::Range;

use fencepost_trace::escape::markup;
use fencepost_trace::svg::Diagram;

/// Taller drawings do not fit on a sheet of paper.
const TALLEST_ON_PAPER: f64 = 950.0;

/// How a page moves along a trace.
pub struct Steps<'a> {
    /// The positions in the trace that the page shows as one step.
    pub ranges: &'a [Range<usize>],
    /// The address of the state after so many of them.
    pub link: &'a dyn Fn(usize) -> String,
}

impl Steps<'_> {
    /// The attributes of a link to the step at this position. `panels.js` finds the selected step by `data-step`.
    pub(super) fn attributes(&self, position: usize) -> String {
        let taken = self.ranges.partition_point(|it| it.start <= position);
        let link = markup(&(self.link)(taken));
        format!("href=\"{link}\" data-step=\"{taken}\"")
    }
}

pub struct Figure<'a> {
    pub diagram: &'a Diagram,
    /// The stem of the saved file.
    pub name: &'a str,
    /// `None` if the page cannot go to its steps.
    pub steps: Option<&'a Steps<'a>>,
    /// The position of a step to frame, and what the frame means.
    pub pointer: Option<(usize, &'a str)>,
}

impl Figure<'_> {
    pub fn html(&self) -> String {
        let pointer = self.pointer().unwrap_or_default();
        let rows = self.steps.map(|it| self.rows(it)).unwrap_or_default();
        let overlay = format!("<div class=\"overlay\">{pointer}{rows}</div>");
        let tall = if self.is_tall() { " tall" } else { "" };
        let key = self
            .pointer
            .map(|it| format!("<span class=\"key\">{}</span>", it.1));
        format!(
            "<div class=\"drawing scrolls{tall}\" tabindex=\"0\" role=\"region\" aria-label=\"Timeline\">{}\
             </div><p class=\"tools\">{}<a class=\"save\" href=\"#\" download=\"{}.svg\">Save the drawing</a></p>",
            self.diagram.html(&overlay),
            key.unwrap_or_default(),
            markup(self.name),
        )
    }

    pub(super) fn is_tall(&self) -> bool {
        self.diagram.height > TALLEST_ON_PAPER
    }

    /// Steps that share a row share a link, which leads to the last of them.
    fn rows(&self, steps: &Steps<'_>) -> String {
        let places = (1..).zip(steps.ranges);
        let places = places
            .filter_map(|(taken, it)| Some((taken, it.start, self.diagram.y_range(it.clone())?)));
        let mut rows = String::new();
        for row in Vec::from_iter(places).chunk_by(|one, next| one.2 == next.2) {
            let (first, (last, position, place)) = (row[0].0, row[row.len() - 1]);
            let _ = write!(
                rows,
                "<a {} data-from=\"{first}\" aria-label=\"Go to step {last}\" tabindex=\"-1\" {}></a>",
                steps.attributes(position),
                self.style(place)
            );
        }
        rows
    }

    fn pointer(&self) -> Option<String> {
        let (position, _) = self.pointer?;
        let place = self.style(self.diagram.y_range(position..position + 1)?);
        Some(format!("<div class=\"pointer\" {place}></div>"))
    }

    /// In percent, because a narrow page scales the drawing.
    fn style(&self, (top, bottom): (f64, f64)) -> String {
        let [top, height] = [top, bottom - top].map(|it| 100.0 * it / self.diagram.height);
        format!("style=\"top:{top:.3}%;height:{height:.3}%\"")
    }
}
