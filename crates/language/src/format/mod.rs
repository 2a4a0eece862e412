//! Code as it should be laid out.
//!
//! Only whitespace changes, and `==` and `!=` become `is` and `is not`. So the formatted
//! text has the same syntax tree, and what is formatted once stays as it is.
//!
//! - Blocks are indented by two spaces. What stands below the first statement of a step stays below it.
//! - The statements behind the labels of a block stand in one column: as near as the longest label lets
//!   them, or in line with those of a block around or inside theirs, if the author has put them there.
//! - Declarations that have extra space behind a colon are a table: their types stand in one column.
//! - There is one space around operators and behind commas, and none inside parentheses.
//! - Comments at the ends of lines that follow each other stand in one column; comments on lines of their
//!   own are indented as the block that they are in.
//! - There is at most one blank line between others, and none at the beginning and the end.
//! - A comment that begins with `##` heads a section if a line at the left margin follows, as in
//!   `models/library/steps.lock`: what follows has columns of its own.
//!
//! `rows` cuts the text into lines, `blocks` says how far each is indented, `spacing` writes what stands on
//! it, `comments` puts the comments behind.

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

/// The code text, laid out anew.
///
/// # Errors
/// If it cannot be parsed: all that is wrong with it, in the order of the text.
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

/// Where declarations begin, and what kind of block each opens.
fn heads(tree: &Code) -> HashMap<usize, Opens> {
    let items = tree.items.iter();
    let opening = items.filter_map(|item| match &item.node {
        Item::Thread { name: None, .. } => None,
        Item::State { .. } | Item::Record { .. } => Some((item.span.start, Opens::Fields)),
        _ => Some((item.span.start, Opens::Apart)),
    });
    opening.collect()
}

/// The lines of the new text, with at most one blank line between others.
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
