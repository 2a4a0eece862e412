//! The code formatter.
//!
//! Formatting is idempotent and preserves the syntax tree. It changes only whitespace, and `==` and
//! `!=` to `is` and `is not`.
//!
//! - Blocks are indented by two spaces; a labelled block aligns with its first statement.
//! - Labelled statements of a block share a column. Existing alignment with enclosing or nested
//!   blocks is kept.
//! - Declarations align their types if any has extra space after its colon.
//! - Operators and commas get single spaces.
//! - Consecutive trailing comments share a column; standalone comments follow their block.
//! - Repeated, leading and trailing blank lines are removed.
//! - A `##` comment before a top-level line starts a separately aligned section.

mod blocks;
mod comments;
mod rows;
mod spacing;
#[cfg(test)]
mod tests;

use std::collections::HashMap;

use self::blocks::{Layout, Opens};
use self::comments::Draft;
use self::rows::Row;
use super::ast::{Code, Item};
use super::diagnostic::Diagnostic;
use super::parse::{parse, token};

/// Formats code.
///
/// # Errors
/// All syntax errors, in source order.
pub fn format(code: &str) -> Result<String, Vec<Diagnostic>> {
    let (tree, mistakes) = parse(code);
    if !mistakes.is_empty() {
        return Err(mistakes);
    }
    let (lines, _) = token::lines(code);
    let rows = rows::rows(code, &lines);
    let layout = Layout::of(&rows, &lines, &heads(&tree));
    let drafts = drafts(code, &rows, &layout);
    let line_end = if code.contains("\r\n") { "\r\n" } else { "\n" };
    let lines = comments::put_behind(&drafts).into_iter();
    Ok(lines.map(|line| line + line_end).collect())
}

/// The block kind of each declaration, by start offset.
fn heads(tree: &Code) -> HashMap<usize, Opens> {
    let items = tree.items.iter();
    let opening = items.filter_map(|item| match &item.node {
        Item::Thread { name: None, .. } => None,
        Item::State { .. } | Item::Record { .. } => Some((item.span.start, Opens::Fields)),
        _ => Some((item.span.start, Opens::Apart)),
    });
    opening.collect()
}

fn drafts<'a>(code: &str, rows: &[Row<'a>], layout: &Layout) -> Vec<Draft<'a>> {
    let mut drafts = Vec::new();
    let mut lines = 0;
    for row in rows {
        drafts.push(match row {
            Row::Blank if matches!(drafts.last(), None | Some(Draft::Blank)) => continue,
            Row::Blank => Draft::Blank,
            Row::Comment(comment) => {
                Draft::Comment(indented(layout.of_comment(comment, lines), comment.text))
            }
            Row::Continued(comment) => Draft::Continued(comment.text),
            Row::Code { line, comment } => {
                lines += 1;
                Draft::Code {
                    text: layout.written(code, line, lines - 1),
                    comment: comment.map(|comment| comment.text),
                }
            }
        });
    }
    if matches!(drafts.last(), Some(Draft::Blank)) {
        drafts.pop();
    }
    drafts
}

fn indented(by: usize, text: &str) -> String {
    format!("{:by$}{text}", "")
}
