//! Table and text helpers shared by the sections of the HTML report.

use fencepost_trace::escape::markup;

/// Escapes a sentence of a report, and shows what it has in backquotes as code.
pub fn prose(text: &str) -> String {
    let text = markup(text);
    let (mut html, mut rest) = (String::new(), &*text);
    while let [before, code, after] = Vec::from_iter(rest.splitn(3, '`'))[..] {
        html += &format!("{before}<code>{code}</code>");
        rest = after;
    }
    html + rest
}

pub(crate) fn cell(text: &str, class: &str) -> String {
    let text = markup(text);
    match class {
        "" => format!("<td>{text}</td>"),
        class => format!("<td class=\"{class}\">{text}</td>"),
    }
}

/// Renders a table. On a narrow page, the style sheet shows each row as a list, and takes the
/// labels from the CSS variables `--title-N`. The titles must therefore not contain quotes.
pub(crate) fn table(titles: &[&str], rows: &[String]) -> String {
    let labels = (1..)
        .zip(titles)
        .map(|(column, title)| format!("--title-{column}:'{title}: ';"));
    let labels = String::from_iter(labels);
    let titles: String = titles
        .iter()
        .map(|title| format!("<th scope=\"col\">{}</th>", markup(title)))
        .collect();
    format!(
        "<div class=\"scroll\"><table class=\"stacks\" style=\"{labels}\"><thead><tr>{titles}</tr></thead><tbody>{}</tbody></table></div>\n",
        rows.concat()
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quoted_code_is_escaped_and_a_single_backquote_stays() {
        assert_eq!(prose("`a<b` or `c"), "<code>a&lt;b</code> or `c");
    }
}
