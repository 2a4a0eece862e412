//! Recovers the block structure of code for the formatter, and computes indentation and label alignment.
//!
//! A *block* is a run of lines at the same indentation. A *label*, such as `save:` in `save: store.write`, opens a block that starts
//! on the label's own line. The *name column* of a block has its labels, or the names of its declared variables. Blocks of
//! one *group* keep a name column that is wider than necessary if the author has aligned it with another block of the group.

use std::collections::{HashMap, HashSet};

use super::rows::{Comment, Row};
use super::spacing::spaced;
use crate::syntax::parse::block::label_body_indent;
use crate::syntax::parse::token::{Lexeme, Line, Token};

const INDENT: usize = 2;

/// The kind of block that a line introduces.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum BlockKind {
    /// Labels may align with those of the enclosing block.
    Block,
    /// Starts a new alignment group.
    NewGroup,
    /// The block declares variables or record fields, so a name before a colon is not a label.
    Fields,
}

type BlockId = usize;

#[derive(Debug)]
struct Block {
    /// The original indentation.
    written: usize,
    below: Parent,
    /// Blocks in one group may align their labels.
    group: usize,
    /// The indentation relative to the group.
    relative_indent: usize,
    has_fields: bool,
    names: Names,
}

/// What a block is nested in.
#[derive(Clone, Copy, Debug)]
enum Parent {
    /// The block is at the top level.
    Margin,
    /// The block is indented below a line of this other block.
    Line(BlockId),
    /// The block starts on the line of a label in that block.
    Label(BlockId),
}

/// The names in front of the colons of a block: labels, or declared variables.
#[derive(Debug, Default)]
struct Names {
    /// The widest name, including its colon and a space.
    needed: usize,
    /// The original width, if it is the same for all names.
    original_width: Option<usize>,
    /// Whether any name was followed by several spaces.
    has_gap: bool,
}

impl Names {
    /// Records a line that begins with a name, a colon and at least one more token.
    fn add(&mut self, lexemes: &[Lexeme]) {
        let (name, colon, rest) = (&lexemes[0], &lexemes[1], &lexemes[2]);
        let written = rest.column - name.column;
        self.original_width = match self.needed {
            0 => Some(written),
            _ => self
                .original_width
                .filter(|original_width| *original_width == written),
        };
        self.needed = self.needed.max(name.span.len() + ": ".len());
        self.has_gap |= rest.column - colon.column > ": ".len();
    }
}

/// A label or a statement of a line, with its block.
#[derive(Clone, Debug)]
struct Part {
    block: BlockId,
    lexemes: std::ops::Range<usize>,
}

#[derive(Debug)]
struct LineLayout {
    parts: Vec<Part>,
    /// The enclosing blocks, outermost first.
    within: Vec<BlockId>,
    /// The kind of block that an indented line below this line would begin.
    opens: BlockKind,
}

#[derive(Debug)]
pub(super) struct Layout {
    blocks: Vec<Block>,
    /// The formatted indentation of each block.
    indents: Vec<usize>,
    /// The width of each block's name column.
    widths: Vec<usize>,
    /// The layout of each line of code.
    placed: Vec<LineLayout>,
}

impl Layout {
    /// `heads` maps the start offset of each declaration to its block kind.
    pub(super) fn of(
        rows: &[Row<'_>],
        lines: &[Line],
        heads: &HashMap<usize, BlockKind>,
    ) -> Layout {
        let margin = lines.first().map(|line| line.indent);
        let mut builder = Builder {
            heads,
            blocks: Vec::new(),
            within: Vec::new(),
            opens: BlockKind::Block,
            groups: 0,
        };
        let mut placed = Vec::new();
        for row in rows {
            match row {
                Row::Code { line, .. } => {
                    placed.push(builder.line(line, &lines[placed.len() + 1..]));
                }
                Row::Comment(comment) if comment.is_heading() => {
                    let next = lines.get(placed.len()).map(|line| line.indent);
                    if next == margin {
                        builder.within.clear();
                    }
                }
                _ => {}
            }
        }
        let widths = widths(&builder.blocks);
        Layout {
            indents: indents(&builder.blocks, &widths),
            blocks: builder.blocks,
            widths,
            placed,
        }
    }

    /// The formatted text of code line `number`.
    pub(super) fn written(&self, code: &str, line: &Line, number: usize) -> String {
        let mut text = String::new();
        for part in &self.placed[number].parts {
            let indent = self.indents[part.block];
            let lexemes = &line.lexemes[part.lexemes.clone()];
            text = format!("{text:indent$}{}", self.part(code, part.block, lexemes));
        }
        text
    }

    fn part(&self, code: &str, block: BlockId, lexemes: &[Lexeme]) -> String {
        if !self.blocks[block].has_fields {
            return spaced(code, lexemes);
        }
        let (name, ty) = lexemes.split_at(lexemes.len().min(2));
        let width = self.widths[block];
        format!("{:width$} {}", spaced(code, name), spaced(code, ty))
    }

    /// The indentation of a comment on its own line, which follows `lines_above` lines of code. The comment is indented like its
    /// enclosing block, or else like the next line.
    pub(super) fn of_comment(&self, comment: &Comment<'_>, lines_above: usize) -> usize {
        let above = lines_above.checked_sub(1).map(|last| &self.placed[last]);
        let next = self.placed.get(lines_above).map(|next| next.parts[0].block);
        let ends_at = next.map_or(0, |next| self.blocks[next].written);
        if let Some(indent) = above.and_then(|above| self.in_empty_block(above, comment, ends_at)) {
            return indent;
        }
        let within = above.map_or(&[][..], |above| &above.within);
        let is_in = |number: &&BlockId| {
            let written = self.blocks[**number].written;
            ends_at <= written && written <= comment.column
        };
        let block = match next {
            Some(next) if self.blocks[next].written == comment.column => Some(next),
            _ => within.iter().rev().find(is_in).copied().or(next),
        };
        block.map_or(0, |block| self.indents[block])
    }

    /// The indentation of a comment that is a declaration's only content.
    fn in_empty_block(
        &self,
        above: &LineLayout,
        comment: &Comment<'_>,
        ends_at: usize,
    ) -> Option<usize> {
        let innermost = *above.within.last()?;
        let written = self.blocks[innermost].written;
        let is_alone = above.opens != BlockKind::Block && ends_at <= written;
        (is_alone && written < comment.column).then(|| self.indents[innermost] + INDENT)
    }
}

struct Builder<'a> {
    heads: &'a HashMap<usize, BlockKind>,
    blocks: Vec<Block>,
    /// The enclosing blocks, outermost first.
    within: Vec<BlockId>,
    opens: BlockKind,
    groups: usize,
}

impl Builder<'_> {
    /// Splits a line into its labels and its statement, and assigns each of these parts to a block.
    fn line(&mut self, line: &Line, following: &[Line]) -> LineLayout {
        let mut parts = Vec::new();
        let mut from = 0;
        let mut depth = line.indent;
        let mut block = self.block_at(depth);
        loop {
            let lexemes = &line.lexemes[from..];
            self.opens = self.opens_of(lexemes, block);
            let has_name = begins_with_name(lexemes) && lexemes.len() > 2;
            let is_label = has_name && !self.blocks[block].has_fields;
            if has_name {
                self.blocks[block].names.add(lexemes);
            }
            let end = if is_label {
                from + 2
            } else {
                line.lexemes.len()
            };
            parts.push(Part {
                block,
                lexemes: from..end,
            });
            if !is_label {
                break;
            }
            from = end;
            let below = following
                .iter()
                .take_while(|next| next.indent > depth)
                .count();
            depth = label_body_indent(depth, lexemes, &following[..below]);
            block = self.begin(depth, Parent::Label(block), BlockKind::NewGroup);
        }
        LineLayout {
            parts,
            within: self.within.clone(),
            opens: self.opens,
        }
    }

    /// The block of a line with the original indentation `depth`. It closes deeper blocks, and begins a new block if necessary.
    fn block_at(&mut self, depth: usize) -> BlockId {
        while let Some(&last) = self.within.last() {
            let written = self.blocks[last].written;
            let ends_label = matches!(self.blocks[last].below, Parent::Label(label) if depth <= self.blocks[label].written);
            if written == depth && !ends_label {
                return last;
            }
            if written < depth {
                return self.begin(depth, Parent::Line(last), self.opens);
            }
            self.within.pop();
            self.opens = BlockKind::Block;
        }
        self.begin(depth, Parent::Margin, BlockKind::NewGroup)
    }

    fn begin(&mut self, written: usize, below: Parent, opens: BlockKind) -> BlockId {
        let (group, relative_indent) = match below {
            Parent::Line(above) if opens == BlockKind::Block => {
                let above = &self.blocks[above];
                (above.group, above.relative_indent + INDENT)
            }
            _ => {
                self.groups += 1;
                (self.groups, 0)
            }
        };
        self.blocks.push(Block {
            written,
            below,
            group,
            relative_indent,
            has_fields: opens == BlockKind::Fields,
            names: Names::default(),
        });
        let number = self.blocks.len() - 1;
        self.within.push(number);
        number
    }

    fn opens_of(&self, lexemes: &[Lexeme], block: BlockId) -> BlockKind {
        let is_label = begins_with_name(lexemes) && !self.blocks[block].has_fields;
        if is_label {
            return BlockKind::NewGroup;
        }
        let head = self.heads.get(&lexemes[0].span.start);
        head.copied().unwrap_or(BlockKind::Block)
    }
}

fn begins_with_name(lexemes: &[Lexeme]) -> bool {
    let mut tokens = lexemes.iter().map(|lexeme| &lexeme.token);
    matches!(
        (tokens.next(), tokens.next()),
        (Some(Token::Word(_)), Some(Token::Symbol(":")))
    )
}

/// The width of each block's name column.
fn widths(blocks: &[Block]) -> Vec<usize> {
    let with_labels = || {
        let blocks = blocks.iter();
        blocks.filter(|block| !block.has_fields && block.names.needed > 0)
    };
    // The author's width is kept if another block of the group needs the same width, or ends its labels in the same column.
    let in_width: HashSet<_> = with_labels()
        .map(|block| (block.group, block.names.needed))
        .collect();
    let in_column: HashSet<_> = with_labels()
        .map(|block| (block.group, block.relative_indent + block.names.needed))
        .collect();
    let width = |block: &Block| {
        let needed = block.names.needed;
        // Declarations are aligned only if the author has padded at least one name. The space after the name is added separately.
        if block.has_fields {
            return if block.names.has_gap { needed - 1 } else { 0 };
        }
        let in_line = |width: &usize| {
            let group = block.group;
            *width > needed
                && (in_width.contains(&(group, *width))
                    || in_column.contains(&(group, block.relative_indent + width)))
        };
        block.names.original_width.filter(in_line).unwrap_or(needed)
    };
    blocks.iter().map(width).collect()
}

/// The formatted indentation of each block. Every parent must precede its children in `blocks`.
fn indents(blocks: &[Block], widths: &[usize]) -> Vec<usize> {
    let mut indents: Vec<usize> = Vec::new();
    for block in blocks {
        indents.push(match block.below {
            Parent::Margin => 0,
            Parent::Line(above) => indents[above] + INDENT,
            Parent::Label(above) => indents[above] + widths[above],
        });
    }
    indents
}
