//! The layout of a table with a row per variant, a column per property, and a symbol in each cell.
//!
//! A *variant* is a named set of a model's settings. A column is only two characters wide, so the
//! headings are *staggered*: each property's name has a line of its own and starts above its
//! column.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use fencepost_output::terminal::{width, wrapped};
use fencepost_semantics::property::PropertyId;
use textwrap::core::display_width;

use crate::closing::verdict::VERDICTS;

/// A longer variant name gets a line of its own.
const MAX_NAME_WIDTH: usize = 32;

/// Renders the table. `cell` gets the index of a name and a property, and must return text that is
/// two characters wide.
pub(crate) fn render(
    names: &[String],
    columns: BTreeSet<PropertyId>,
    mut cell: impl FnMut(usize, PropertyId) -> String,
) -> String {
    let margin = margin(names);
    let mut text = String::new();
    for block in blocks(columns, width() - margin) {
        for (index, id) in block.iter().enumerate() {
            let _ = writeln!(text, "{:margin$}{}{id}", "", "│ ".repeat(index));
        }
        for (row, name) in names.iter().enumerate() {
            let mut line = row_heading(name, margin);
            line.extend(block.iter().map(|id| cell(row, *id)));
            let _ = writeln!(text, "{}", line.trim_end());
        }
        text.push('\n');
    }
    text
}

/// The column at which the text beside the names starts. A name has two spaces on each side.
pub(crate) fn margin(names: &[String]) -> usize {
    let widths = names.iter().map(|it| display_width(it));
    4 + widths
        .filter(|it| *it <= MAX_NAME_WIDTH)
        .fold(0, usize::max)
}

/// The name, padded to the margin.
pub(crate) fn row_heading(name: &str, margin: usize) -> String {
    match margin.checked_sub(display_width(name) + 4) {
        Some(padding) => format!("  {name}  {:padding$}", ""),
        None => format!("  {name}\n{:margin$}", ""),
    }
}

/// Splits the columns into tables whose staggered headings fit the width.
fn blocks(columns: BTreeSet<PropertyId>, width: usize) -> Vec<Vec<PropertyId>> {
    let mut blocks: Vec<Vec<PropertyId>> = Vec::new();
    for id in columns {
        match blocks.last_mut() {
            Some(block) if 2 * block.len() + id.name().len().max(2) <= width => block.push(id),
            _ => blocks.push(vec![id]),
        }
    }
    blocks
}

/// The symbol of a verdict, as `expect` spells it.
pub(crate) fn symbol(verdict: &str) -> String {
    let matching = VERDICTS.iter().filter(|(word, _)| *word == verdict);
    matching.map(|(_, symbol)| symbol).collect()
}

/// Explains the symbols that occur in `used`. `others` has the meaning and the symbol of each entry
/// that is not a verdict.
pub(crate) fn legend(used: &str, others: &[(&str, char)]) -> String {
    const NO_BREAK: &str = "\u{a0}";
    let entries: Vec<_> = VERDICTS
        .iter()
        .chain(others)
        .filter(|(_, symbol)| used.contains(*symbol))
        .map(|(meaning, symbol)| format!("{symbol} {meaning}").replace(' ', NO_BREAK))
        .collect();
    wrapped(&entries.join("   "), "  ", "  ").replace(NO_BREAK, " ")
}
