//! Table and title helpers shared by the sections of the HTML report.

use fencepost_language::document::Override;
use fencepost_trace::escape::markup;

use crate::check::CheckResult;

/// "redlock, variant forgetful-restart, ttl=4".
pub(crate) fn configuration_name(check: &CheckResult) -> String {
    let variant = check.plan.variant.as_ref();
    let variant = variant.map(|name| format!("variant {name}"));
    let set = check.plan.overrides.iter().map(Override::argument);
    let parts = std::iter::once(check.plan.name.clone())
        .chain(variant)
        .chain(set);
    parts.collect::<Vec<_>>().join(", ")
}

pub(super) fn cell(text: &str, class: &str) -> String {
    let text = markup(text);
    match class {
        "" => format!("<td>{text}</td>"),
        class => format!("<td class=\"{class}\">{text}</td>"),
    }
}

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
