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
pub(super) mod spacing;
#[cfg(test)]
mod tests;

use std::collections::HashMap;

use self::blocks::{BlockKind, Layout};
use self::comments::OutputLine;
use self::rows::Row;
use crate::syntax::ast::{Code, Item};
use crate::syntax::diagnostic::Diagnostic;
use crate::syntax::parse::{parse, token};

/// Formats code.
///
/// # Errors
/// All syntax errors, in source order.
pub fn format(code: &str) -> Result<String, Vec<Diagnostic>> {
    let (tree, errors) = parse(code);
    if !errors.is_empty() {
        return Err(errors);
    }
    let (lines, _) = token::lines(code);
    let rows = rows::rows(code, &lines);
    let layout = Layout::of(&rows, &lines, &heads(&tree));
    let drafts = drafts(code, &rows, &layout);
    let line_end = if code.contains("\r\n") { "\r\n" } else { "\n" };
    let lines = comments::align(&drafts).into_iter();
    Ok(lines.map(|line| line + line_end).collect())
}

/// The block kind of each declaration, by start offset.
fn heads(tree: &Code) -> HashMap<usize, BlockKind> {
    let items = tree.items.iter();
    let opening = items.filter_map(|item| match &item.node {
        Item::Thread { name: None, .. } => None,
        Item::State { .. } | Item::Record { .. } => Some((item.span.start, BlockKind::Fields)),
        _ => Some((item.span.start, BlockKind::NewGroup)),
    });
    opening.collect()
}

fn drafts<'a>(code: &str, rows: &[Row<'a>], layout: &Layout) -> Vec<OutputLine<'a>> {
    let mut drafts = Vec::new();
    let mut lines = 0;
    for row in rows {
        drafts.push(match row {
            Row::Blank if matches!(drafts.last(), None | Some(OutputLine::Blank)) => continue,
            Row::Blank => OutputLine::Blank,
            Row::Comment(comment) => {
                OutputLine::Comment(indented(layout.of_comment(comment, lines), comment.text))
            }
            Row::Continued(comment) => OutputLine::Continued(comment.text),
            Row::Code { line, comment } => {
                lines += 1;
                OutputLine::Code {
                    text: layout.written(code, line, lines - 1),
                    comment: comment.map(|comment| comment.text),
                }
            }
        });
    }
    if matches!(drafts.last(), Some(OutputLine::Blank)) {
        drafts.pop();
    }
    drafts
}

fn indented(by: usize, text: &str) -> String {
    format!("{:by$}{text}", "")
}
