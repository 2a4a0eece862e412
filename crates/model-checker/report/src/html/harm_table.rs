//! Renders the table that shows what each fault does to a storage or to jobs as HTML.

use fencepost_trace::escape::markup;

use super::parts::{cell, prose};
use super::severity::class_of_tone;
use crate::tables::harm_table::{HarmRow, HarmTable};

/// Renders the table. Its cells are short enough for a narrow page, so its rows never become lists.
pub(super) fn html(table: &HarmTable) -> String {
    let heading = |text: &String| format!("<th scope=\"col\">{}</th>", markup(text));
    let row = |row: &HarmRow| {
        let cells = (row.cells.iter()).map(|result| cell(&result.text, class_of_tone(result.tone)));
        let (fault, cells) = (markup(&row.fault), String::from_iter(cells));
        format!("<tr><th scope=\"row\">{fault}</th>{cells}</tr>")
    };
    let paragraph = |text: &Option<String>| {
        String::from_iter(text.iter().map(|text| format!("<p>{}</p>", prose(text))))
    };
    format!(
        "<div class=\"harms\"><table aria-label=\"What each fault does\"><thead><tr><td></td>{}</tr></thead><tbody>{}</tbody></table>{}{}</div>",
        String::from_iter(table.headings.iter().map(heading)),
        String::from_iter(table.rows.iter().map(row)),
        paragraph(&table.assumptions),
        paragraph(&table.hint),
    )
}
