//! Table and title helpers shared by the sections of the HTML report.

use fencepost_trace::escape::markup;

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
