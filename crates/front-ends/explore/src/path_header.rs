//! The HTML header of the page that shows one path. The header says which properties the path
//! violates, and why.
//!
//! A *path* is a sequence of steps through the model. It is either a counterexample that the check
//! has found, or a sequence that the user has chosen.

use fencepost_report::html::parts::prose;
use fencepost_trace::escape::markup;

/// A property that a path violates or reaches.
pub(super) struct Heading {
    /// The CSS class and the label. The value is `REACHED`, `TOLERATED` or `VIOLATED`.
    pub kind: (&'static str, &'static str),
    pub property: &'static str,
    pub meaning: String,
    pub cause: String,
}

impl Heading {
    pub(super) const REACHED: (&str, &str) = ("holds", "Reached");
    pub(super) const TOLERATED: (&str, &str) = ("", "Tolerated");
    pub(super) const VIOLATED: (&str, &str) = ("fails", "Violated");

    fn title(&self) -> String {
        format!("<b>{}</b>: {}", self.property, prose(&self.meaning))
    }
}

/// Renders a header like the header of the entry page, but with the cause of this path's violation.
/// The causes of further violations are collapsed.
///
/// `jobs` is the text of the jobs, if jobs are checked. If the path is a counterexample,
/// `counterexample` is the name of its property.
pub(super) fn html(
    name: &str,
    jobs: Option<&str>,
    counterexample: Option<&str>,
    headings: &[Heading],
) -> String {
    let jobs = jobs.map(|line| format!("<p><code>{}</code></p>", markup(line)));
    let start = format!(
        "<header class=\"answer\" data-counterexample=\"{}\"><h1>{}</h1>{}",
        markup(counterexample.unwrap_or_default()),
        markup(name),
        jobs.unwrap_or_default()
    );
    let Some((first, others)) = headings.split_first() else {
        return start + "</header>";
    };
    let others = String::from_iter(others.iter().map(|other| {
        format!(
            "<dt>{}</dt><dd><details><summary>{}</summary>{}</details></dd>",
            other.kind.1,
            other.title(),
            prose(&other.cause)
        )
    }));
    let (class, label) = first.kind;
    format!(
        "{start}<dl class=\"cause closing {class}\">\
         <dt>{label}</dt><dd>{}</dd><dt>Cause</dt><dd>{}</dd>{others}</dl></header>",
        first.title(),
        prose(&first.cause)
    )
}

/// Explains why a path that the user has chosen does not have a second drawing. A counterexample
/// has a second drawing, which replays it with `options`.
///
/// Each item of `counterexamples` is the name of a property and the URL of its counterexample. Only
/// one link is visible, and `return.js` chooses that link.
pub(super) fn without_comparison<'a>(
    options: &str,
    counterexamples: impl Iterator<Item = (&'a str, String)>,
) -> String {
    let link = |(index, (property, address)): (usize, (&str, String))| {
        let (property, hidden) = (markup(property), if index == 0 { "" } else { " hidden" });
        format!(
            "<a class=\"return\" href=\"{}\" data-property=\"{property}\"{hidden}>Back to the counterexample: {property}</a>",
            markup(&address)
        )
    };
    format!(
        "<p class=\"hint\">The drawing with <code>{}</code> replays only the check's counterexample, and this is \
         another path. {}</p>",
        markup(options),
        String::from_iter(counterexamples.enumerate().map(link)),
    )
}
