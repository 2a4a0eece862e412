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
///
/// `jobs` is the line of the jobs, and `counterexample` is the property whose counterexample the path is.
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

/// Why a path of the user's own has no second drawing, although a counterexample has a drawing with these options.
///
/// Each of the `counterexamples` is a property and an address. Only one link is shown, which `return.js` chooses.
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
