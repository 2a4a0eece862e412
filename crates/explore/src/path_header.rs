//! The header above a path: what it violates, and why.

use fencepost_report::html::parts::prose;
use fencepost_trace::escape::markup;

/// A property that a path violates or reaches.
pub(super) struct Heading {
    /// The CSS class and the label.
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

/// Like the header of the entry page, but with the cause of this path. The causes of further violations are folded.
pub(super) fn html(name: &str, headings: &[Heading]) -> String {
    let name = markup(name);
    let Some((first, others)) = headings.split_first() else {
        return format!("<header class=\"answer\"><h1>{name}</h1></header>");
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
        "<header class=\"answer\"><h1>{name}</h1><dl class=\"cause closing {class}\">\
         <dt>{label}</dt><dd>{}</dd><dt>Cause</dt><dd>{}</dd>{others}</dl></header>",
        first.title(),
        prose(&first.cause)
    )
}

/// Why a path of the user's own has no second drawing, although the counterexample at this address has one.
pub(super) fn without_comparison(options: &str, address: &str) -> String {
    format!(
        "<p class=\"hint\">The drawing with <code>{}</code> replays only the check's counterexample, and this is \
         another path. <a class=\"return\" href=\"{}\">Back to the counterexample</a></p>",
        markup(options),
        markup(address),
    )
}
