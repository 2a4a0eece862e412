//! The HTML report of `audit` and `test`: a sequence diagram for each finding, and then the text report. It has no script.

use fencepost_trace::escape::markup;
use fencepost_trace::svg::recorded::{Step, diagram};

use super::page::fill;

const STYLE: &str = concat!(include_str!("base.css"), include_str!("diagram.css"));

const HINT: &str = "<p class=\"hint\">In each drawing, time runs downwards. The <a href=\"#report\">report</a> \
     has all verdicts and what they assume.</p>";

/// A finding with its heading and diagram.
pub fn section(title: &str, steps: &[Step]) -> String {
    format!("<h2>{}</h2>\n{}\n", markup(title), diagram(steps).html(""))
}

/// The page with these [`section`]s. Its title is the first line of the text report.
pub fn page(report: &str, sections: &str) -> String {
    let lines: Vec<_> = report.lines().map(markup).collect();
    let parts = [
        ("title", lines.first().map_or("", String::as_str)),
        ("style", STYLE),
        ("hint", if sections.is_empty() { "" } else { HINT }),
        ("findings", sections),
        ("report", &lines.join("\n")),
    ];
    fill(include_str!("findings.html"), &parts)
}

/// The page for a command that has failed, so that an older report does not stay in its place.
#[must_use]
pub fn of_error(message: &str) -> String {
    page(message, "")
}
