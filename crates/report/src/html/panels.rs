//! An execution as every page shows it: its drawing, and beside that the same schedule with a fix, or the code.
//!
//! A page needs [`STYLE`], [`BASE_STYLE`], and [`SCRIPT`] to mark a step and to save a drawing.

use std::fmt::Write as _;

use fencepost_check::advice::compare::Comparison;
use fencepost_check::verdict::story::playback;
use fencepost_job::Translation;
use fencepost_loader::Source;
use fencepost_semantics::property::{CheckId, PropertyId, PropertyInfo};
use fencepost_trace::Trace;
use fencepost_trace::code_listing::CodeListing;
use fencepost_trace::escape::markup;
use fencepost_trace::rounding::rounded;
use fencepost_trace::svg::{Diagram, Drawing};

use super::code;
use super::figure::{Figure, Steps};
use super::parts::prose;
use crate::job::drawing;
use crate::job::timeline::Timeline;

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
    /// If the model has jobs, their steps are drawn and listed in place of the model's.
    pub jobs: Option<&'a Translation>,
    pub steps: Steps<'a>,
    pub comparison: Option<&'a Comparison>,
}

/// A panel that can be chosen to stand beside the drawing.
pub(super) struct Tab {
    /// Its class, and the end of its id.
    pub name: &'static str,
    pub title: String,
    pub html: String,
}

impl Panels<'_> {
    pub fn html(&self) -> String {
        self.with(&self.own(true), None)
    }

    /// Radio buttons select the panel, so that this needs no script.
    pub(super) fn with(&self, own: &Figure<'_>, further: Option<Tab>) -> String {
        let id = self.id;
        let code = (!self.sources.is_empty()).then(|| Tab {
            name: "source",
            title: "Code".to_owned(),
            html: self.code(),
        });
        let fix = self.comparison.map(|it| self.compared(it));
        let mut tabs = String::new();
        for Tab { name, title, html } in [fix, code, further].into_iter().flatten() {
            let checked = if tabs.is_empty() { " checked" } else { "" };
            let _ = write!(
                tabs,
                "<input type=\"radio\" name=\"tabs.{id}\" id=\"{id}.{name}\"{checked}>\
                 <label for=\"{id}.{name}\">{title}</label><div class=\"panel {name}\">{html}</div>"
            );
        }
        let kind = if self.comparison.is_some_and(|comparison| comparison.is_fix) {
            " with-fix"
        } else {
            ""
        };
        let title = match self.violated {
            Some(it) if PropertyInfo::of(self.trace.program(), it).has_examples() => "The example",
            Some(_) => "The counterexample",
            None => "The path so far",
        };
        format!(
            "<div class=\"panels{kind}\"><div class=\"own\"><p class=\"title\">{title}</p><div class=\"panel\">{}</div></div>\
             <div class=\"tabs\">{tabs}</div></div>\n",
            own.html()
        )
    }

    /// The drawing, for a page that shows no second one.
    pub fn figure(&self) -> Figure<'_> {
        self.own(false)
    }

    pub(super) fn own(&self, is_compared: bool) -> Figure<'_> {
        let comparison = self.comparison.filter(|_| is_compared);
        let pointer = comparison.and_then(|it| Some((it.original_step?, pointer_label(it))));
        self.with_drawing((self.trace, self.jobs), self.violated, |draw| {
            Figure::new(draw, self.id, self.width, Some(&self.steps), pointer)
        })
    }

    /// Passes on the function that draws a trace, in the user's steps if it is one of these jobs.
    fn with_drawing<'f>(
        &self,
        (trace, jobs): (&Trace, Option<&Translation>),
        violated: Option<CheckId>,
        figure: impl FnOnce(&dyn Fn(&str, f64) -> (Option<String>, Diagram)) -> Figure<'f>,
    ) -> Figure<'f> {
        let Some(jobs) = jobs else {
            let trace = rounded(trace);
            let drawing = Drawing::new(&trace, violated, self.notes);
            return figure(&|id, width| (drawing.strip(id, width), drawing.diagram(id, width)));
        };
        let ending = violated.and_then(|check| {
            let id = check.id(trace.program());
            Some(Timeline::of_path(jobs, trace, id.name())?.ending(self.notes.contains(&id)))
        });
        let (playback, ending) = (playback(jobs, trace), ending.unwrap_or_default());
        figure(&|_, width| (None, drawing::diagram(&playback, &ending, width)))
    }

    pub fn code(&self) -> String {
        if let Some(jobs) = self.jobs {
            return code::of_jobs(&jobs.design.jobs);
        }
        let listing = CodeListing::of(self.trace, self.violated, self.sources);
        code::html(&listing, &self.steps)
    }

    fn compared(&self, comparison: &Comparison) -> Tab {
        let name = format!("{}.compared", self.id);
        let pointer = comparison.step.map(|it| (it, pointer_label(comparison)));
        let figure = self
            .with_drawing(
                (&comparison.trace, comparison.jobs.as_deref()),
                None,
                |draw| Figure::new(draw, &name, self.width, None, pointer),
            )
            .with_label("Timeline of the replay");
        let kind = if comparison.is_fix { "the fix, " } else { "" };
        Tab {
            name: "compared",
            title: format!("With {kind}<code>{}</code>", markup(&comparison.options)),
            html: format!(
                "{}<p class=\"difference\"><b>Replay:</b> {} <small>{}</small></p>",
                figure.html(),
                prose(&comparison.sentence),
                prose(&comparison.verdict)
            ),
        }
    }
}

fn pointer_label(comparison: &Comparison) -> &'static str {
    match comparison.step {
        Some(_) => "The dashed frame marks the first difference.",
        None => "The step in the dashed frame can no longer happen.",
    }
}
