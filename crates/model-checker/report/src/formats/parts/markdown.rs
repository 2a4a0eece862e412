//! The tables, blocks and escapes of the Markdown report.
//!
//! A *block* is the result of a check or a property, with fields such as `Cause` and `Fix`. A
//! *problem* is a property that does not pass.

use std::fmt::Write as _;

use fencepost_loader::origin::is_built_in;
use fencepost_output::block::{Block, Field, Item};
use fencepost_trace::escape::printable;

use crate::tables::harm_table::HarmTable;

/// Formats text as an indented code block. Text can end a fenced block early, but it cannot end an indented block.
pub fn code_block(text: &str) -> String {
    let lines = text.lines().map(|it| format!("    {}", printable(it)));
    lines.map(|it| it.trim_end().to_owned() + "\n").collect()
}

/// The heading of a file and the table of its variants. Each row has the cells for the first three
/// columns, and the lines of the column `Verdicts`.
pub(crate) fn variants(
    name: &str,
    origin: &str,
    rows: impl Iterator<Item = ([String; 3], Vec<String>)>,
) -> String {
    let title = if is_built_in(origin) {
        name.to_owned()
    } else {
        format!("{name} ({origin})")
    };
    let mut table = format!(
        "\n### {}\n\n| Variant | Answer | Result | Verdicts |\n|---|---|---|---|\n",
        escaped(&title)
    );
    for (cells, groups) in rows {
        let groups = Vec::from_iter(groups.iter().map(|group| escaped(group))).join("<br>");
        let _ = writeln!(
            table,
            "| {} | {groups} |",
            cells.map(|cell| escaped(&cell)).join(" | ")
        );
    }
    table
}

/// The table of what each fault does to the data, between its assumptions and its hint.
pub(crate) fn harm_table(harms: &HarmTable) -> String {
    let paragraph = |text: &Option<String>| {
        String::from_iter(text.iter().map(|text| format!("\n{}\n", prose(text))))
    };
    paragraph(&harms.assumptions) + &table(&harms.lines()) + &paragraph(&harms.hint)
}

/// Formats a table. The first line has the headings.
pub(crate) fn table(lines: &[Vec<impl AsRef<str>>]) -> String {
    let mut rows = Vec::from_iter(lines.iter().map(|line| {
        let cells = Vec::from_iter(line.iter().map(|cell| escaped(cell.as_ref())));
        format!("| {} |\n", cells.join(" | "))
    }));
    rows.insert(1, "|---".repeat(lines[0].len()) + "|\n");
    format!("\n{}", rows.concat())
}

/// The block of one property, and perhaps its Mermaid diagram.
pub(crate) fn problem(block: &Block, diagram: Option<String>) -> String {
    let mut text = String::new();
    if !block.result.is_empty() {
        let _ = write!(text, "\n**{}**\n", prose(&block.result));
    }
    for (field, items) in block
        .detail_fields()
        .filter(|(field, _)| *field != Field::Scope)
    {
        let _ = write!(text, "\n{}:", field.label());
        let groups = items.chunk_by(|one, next| one.is_code() && next.is_code());
        for (index, group) in groups.enumerate() {
            let lines = Vec::from_iter(group.iter().map(Item::text)).join("\n");
            // The spacing depends on whether the group is code, and on whether it directly follows the field's label (index 0).
            text += &match (group[0].is_code(), index) {
                (true, 0) => format!("\n\n{}", code_block(&lines)),
                (true, _) => format!("\n{}", code_block(&lines)),
                (false, 0) if field == Field::Needs => format!("\n\n{}\n", prose(&lines)),
                (false, 0) => format!(" {}\n", prose(&lines)),
                (false, _) => format!("\n{}\n", prose(&lines)),
            };
        }
    }
    if !block.next.is_empty() {
        let _ = write!(text, "\nNext:\n\n{}", code_block(&block.next.join("\n")));
    }
    text.extend(diagram.map(|diagram| format!("\n```mermaid\n{diagram}```\n")));
    text
}

/// The problems of a configuration under its name, or nothing if it has none.
pub(crate) fn with_heading(name: &str, problems: String) -> String {
    if problems.is_empty() {
        problems
    } else {
        format!("\n#### {}\n{problems}", escaped(name))
    }
}

/// Escapes text like [`escaped`], but keeps quoted code as code if its backticks come in simple pairs. Do not use it in a table.
pub(crate) fn prose(text: &str) -> String {
    if text.contains("``") || text.matches('`').count() % 2 == 1 {
        return escaped(text);
    }
    // Splitting at backticks gives prose and code in turn. Markdown is escaped only in the prose.
    let parts = text
        .split('`')
        .zip([escaped, printable].into_iter().cycle());
    Vec::from_iter(parts.map(|(part, escape)| escape(part))).join("`")
}

/// Escapes the characters that Markdown treats as markup in the middle of a line.
pub(crate) fn escaped(text: &str) -> String {
    let mut escaped = String::new();
    for character in printable(text).chars() {
        if r"\`*_[]<>&|~$#".contains(character) {
            escaped.push('\\');
        }
        escaped.push(character);
    }
    escaped
}

#[cfg(test)]
mod tests {
    use super::prose;

    #[test]
    fn only_paired_backticks_stay_markup() {
        assert_eq!(prose("a < `b < c`"), r"a \< `b < c`");
        assert_eq!(prose("`<b>"), r"\`\<b\>");
        assert_eq!(prose("`<b>```"), r"\`\<b\>\`\`\`");
    }
}
