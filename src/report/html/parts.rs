//! What both parts of the page are made of.

use fencepost_language::document::Override;
use fencepost_trace::escape::markup;

use crate::check::Run;

/// What this world is called: the model, the variant, and what was set.
pub(super) fn world_name(run: &Run) -> String {
    let variant = run.job.variant.as_ref();
    let variant = variant.map(|name| format!("variant {name}"));
    let set = run.job.overrides.iter().map(Override::argument);
    let parts = std::iter::once(run.job.name.clone())
        .chain(variant)
        .chain(set);
    parts.collect::<Vec<_>>().join(", ")
}

/// A cell of a table, with a class if there is one.
pub(super) fn cell(text: &str, class: &str) -> String {
    let text = markup(text);
    match class {
        "" => format!("<td>{text}</td>"),
        class => format!("<td class=\"{class}\">{text}</td>"),
    }
}

/// A table that can be scrolled on a narrow screen.
pub(super) fn table(caption: &str, titles: &[&str], rows: &[String]) -> String {
    let titles: String = titles
        .iter()
        .map(|title| format!("<th scope=\"col\">{}</th>", markup(title)))
        .collect();
    format!(
        "<div class=\"scroll\"><table>{caption}<thead><tr>{titles}</tr></thead><tbody>{}</tbody></table></div>\n",
        rows.concat()
    )
}
