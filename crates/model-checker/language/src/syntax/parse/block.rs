//! Groups lines into blocks by indentation (the off-side rule).
//!
//! A *lexeme* is a token with its position. A *label*, such as `save:`, names a step of the code, and its block can start on the
//! label's own line, as in `save: store.write`.

use super::cursor::Cursor;
use super::token::{Lexeme, Line, Token};
use crate::syntax::diagnostic::Diagnostic;

/// A line and the lines indented under it.
#[derive(Clone, Debug)]
pub(super) struct Tree<'a> {
    pub(super) indent: usize,
    pub(super) lexemes: &'a [Lexeme],
    pub(super) below: &'a [Line],
}

/// Splits a block into its top-level lines, each with the lines that are indented under it. An inconsistently indented line is
/// reported and skipped.
pub(super) fn trees<'a>(lines: &'a [Line], errors: &mut Vec<Diagnostic>) -> Vec<Tree<'a>> {
    let mut trees: Vec<Tree<'a>> = Vec::new();
    let Some(indent) = lines.first().map(|line| line.indent) else {
        return trees;
    };
    let mut at = 0;
    while at < lines.len() {
        let line = &lines[at];
        let end = lines[at + 1..]
            .iter()
            .position(|other| other.indent <= line.indent)
            .map_or(lines.len(), |offset| at + 1 + offset);
        if line.indent == indent {
            trees.push(Tree {
                indent,
                lexemes: &line.lexemes,
                below: &lines[at + 1..end],
            });
            at = end;
        } else {
            errors.push(inconsistent_indent(line, indent));
            at += 1;
        }
    }
    trees
}

/// The indentation of the block that starts on the line of a label.
///
/// `lexemes` are the label, its colon and the first statement. `indent` is the label's indentation, and `below` are the more deeply
/// indented lines that follow. These lines do not have to be aligned with the first statement.
pub(crate) fn label_body_indent(indent: usize, lexemes: &[Lexeme], below: &[Line]) -> usize {
    // This is the column at which the first statement begins, after the label and its colon.
    let column = indent + (lexemes[2].column - lexemes[0].column);
    let Some(next) = below.first() else {
        return column;
    };
    let min = below
        .iter()
        .map(|line| line.indent)
        .fold(next.indent, usize::min);
    let statement = Cursor::new(&lexemes[2..]);
    if statement.ahead(1) == Some(&Token::Symbol(":")) {
        return column.min(min); // A second label, whose own block may follow.
    }
    let opens_block = matches!(
        statement.peek_word(),
        Some("if" | "loop" | "repeat" | "either")
    ) || statement.is_at(&["for", "each"]);
    // A simple statement does not have a block of its own, so the next line continues the label's block.
    if !opens_block {
        return next.indent;
    }
    // The next line starts the statement's own block. Where the alignment suggests something else, returning `column` makes the
    // parser report it.
    //
    // If a later line is indented less than the next line, that later line is back in the label's block. Its indentation is
    // accepted if it is halfway between the label and the next line, if tabs are used, or if it is not to the right of `column`.
    if min < next.indent {
        let has_even_steps = min - indent == next.indent - min;
        if has_even_steps || next.has_tabs {
            min
        } else {
            column.min(min)
        }
    } else if next.indent == column && !next.has_tabs {
        column
    } else {
        // All lines below belong to the statement's own block, so the label's block must be indented less than they are.
        column.min(next.indent - 1)
    }
}

fn inconsistent_indent(line: &Line, indent: usize) -> Diagnostic {
    let span = line
        .lexemes
        .first()
        .map_or(0..0, |lexeme| lexeme.span.clone());
    Diagnostic::new(
        span,
        format!(
            "the indentation of this line does not match any block: it has {} spaces before it",
            line.indent
        ),
        format!("expected {indent}"),
    )
    .note("all lines of a block must have the same indentation")
}
