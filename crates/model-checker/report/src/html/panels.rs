//! An execution as every page shows it: its drawing, and beside that the same schedule with a fix, or the code.
//!
//! A page needs [`STYLE`], [`BASE_STYLE`], and [`SCRIPT`] to mark a step and to save a drawing.
//!
//! A *schedule* is the order of the steps and faults of an execution. A *comparison* replays that schedule with the fix or in another
//! variant. The `own` figure is the drawing of the original execution, and a dashed *frame* marks the step at which the replay differs.

use std::fmt::Write as _;

use fencepost_check::advice::compare::Comparison;
use fencepost_loader::Source;
use fencepost_semantics::property::{CheckId, PropertyId, PropertyInfo};
use fencepost_trace::Trace;
use fencepost_trace::code_listing::CodeListing;
use fencepost_trace::escape::markup;
use fencepost_trace::rounding::rounded;
use fencepost_trace::svg::Drawing;

use super::code;
use super::figure::{Figure, Frames, Steps};
use super::parts::prose;

/// The colours and fonts of all pages.
pub const BASE_STYLE: &str = include_str!("base.css");
pub const STYLE: &str = concat!(
    include_str!("diagram.css"),
    include_str!("panels.css"),
    include_str!("harm_table.css")
);
pub const SCRIPT: &str = include_str!("panels.js");

pub struct Panels<'a> {
    /// Unique on its page, and safe in markup and file names.
    pub id: &'a str,
    pub trace: &'a Trace,
    /// The width of a drawing in pixels, where the page is not narrow.
    pub width: f64,
    /// See [`super::notes`].
    pub notes: &'a [PropertyId],
    /// The property to which the trace is a counterexample.
    pub violated: Option<CheckId>,
    pub sources: &'a [Source],
    pub steps: Steps<'a>,
    pub comparison: Option<&'a Comparison>,
}

/// A panel that can be chosen to stand beside the drawing.
pub(super) struct Tab {
    /// The CSS class of the panel, which is also the end of its id.
    pub name: &'static str,
    pub title: String,
    pub html: String,
}

impl Panels<'_> {
    pub fn html(&self) -> String {
        self.with(&self.own(true), None)
    }

    /// Lays out the drawing `own` beside the tabs for the replay, the code and `further`.
    pub(super) fn with(&self, own: &Figure<'_>, further: Option<Tab>) -> String {
        let code = (!self.sources.is_empty()).then(|| Tab::of_code(self.code()));
        let title = match self.violated {
            Some(it) if PropertyInfo::of(self.trace.program(), it).has_examples() => "The example",
            Some(_) => "The counterexample",
            None => "The path so far",
        };
        let is_fix = self.comparison.is_some_and(|comparison| comparison.is_fix);
        layout(
            self.id,
            title,
            own,
            [self.comparison.map(|it| self.compared(it)), code, further],
            is_fix,
        )
    }

    /// Returns the drawing without a frame, for a page that does not show the replay.
    pub fn figure(&self) -> Figure<'_> {
        self.own(false)
    }

    /// Draws the original execution. With `is_compared`, the step at which the replay differs gets a frame.
    pub(super) fn own(&self, is_compared: bool) -> Figure<'_> {
        let comparison = self.comparison.filter(|_| is_compared);
        let frames = comparison.map(|it| frames(it, it.original_step));
        let trace = rounded(self.trace);
        let drawing = Drawing::new(&trace, self.violated, self.notes);
        let draw = |id: &str, width| (drawing.strip(id, width), drawing.diagram(id, width));
        Figure::new(
            draw,
            self.id,
            self.width,
            Some(&self.steps),
            frames.unwrap_or_default(),
        )
    }

    pub fn code(&self) -> String {
        let listing = CodeListing::of(self.trace, self.violated, self.sources);
        code::html(&listing, &self.steps)
    }

    fn compared(&self, comparison: &Comparison) -> Tab {
        let name = format!("{}.compared", self.id);
        let frames = frames(comparison, comparison.step);
        let trace = rounded(&comparison.trace);
        let drawing = Drawing::new(&trace, None, self.notes).numbered_as(&comparison.origins);
        let draw = |id: &str, width| (drawing.strip(id, width), drawing.diagram(id, width));
        let figure = Figure::new(draw, &name, self.width, None, frames);
        Tab::of_replay(
            figure,
            comparison.is_fix,
            &comparison.options,
            &comparison.sentence,
            &comparison.verdict,
        )
    }
}

impl Tab {
    pub(super) fn of_code(html: String) -> Tab {
        Tab {
            name: "source",
            title: "Code".to_owned(),
            html,
        }
    }

    /// Builds the tab that replays the schedule with other options. `sentence` says where the replay differs, and `verdict` says
    /// what a search proves.
    pub(super) fn of_replay(
        figure: Figure<'_>,
        is_fix: bool,
        options: &str,
        sentence: &str,
        verdict: &str,
    ) -> Tab {
        let kind = if is_fix { "the fix, " } else { "" };
        Tab {
            name: "compared",
            title: format!("With {kind}<code>{}</code>", markup(options)),
            html: format!(
                "{}<p class=\"difference\"><b>Replay:</b> {} <small>{}</small></p>",
                figure.with_label("Timeline of the replay").html(),
                prose(sentence),
                prose(verdict)
            ),
        }
    }
}

/// The drawing under its title, and the tabs beside it. Radio buttons select a tab, so that this needs no script.
pub(super) fn layout(
    id: &str,
    title: &str,
    own: &Figure<'_>,
    all: [Option<Tab>; 3],
    has_fix: bool,
) -> String {
    let mut tabs = String::new();
    for Tab { name, title, html } in all.into_iter().flatten() {
        let checked = if tabs.is_empty() { " checked" } else { "" };
        let _ = write!(
            tabs,
            "<input type=\"radio\" name=\"tabs.{id}\" id=\"{id}.{name}\"{checked}>\
             <label for=\"{id}.{name}\">{title}</label><div class=\"panel {name}\">{html}</div>"
        );
    }
    let kind = if has_fix { " with-fix" } else { "" };
    format!(
        "<div class=\"panels{kind}\"><div class=\"own\"><p class=\"title\">{title}</p><div class=\"panel\">{}</div></div>\
         <div class=\"tabs\">{tabs}</div></div>\n",
        own.html()
    )
}

/// The frame around the step at this position, in either drawing of the comparison.
fn frames(comparison: &Comparison, position: Option<usize>) -> Frames {
    Frames {
        positions: Vec::from_iter(position),
        key: match comparison.step {
            Some(_) => "The dashed frame marks the first step with a different outcome.",
            None => "The step in the dashed frame can no longer happen.",
        },
    }
}
