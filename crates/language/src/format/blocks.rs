//! Recovers the block structure of code and computes indentation and label alignment.

use std::collections::{HashMap, HashSet};

use super::rows::{Comment, Row};
use super::spacing::spaced;
use crate::parse::block::label_body_indent;
use crate::parse::token::{Line, Piece, Token};

const INDENT: usize = 2;

/// The kind of block that a line introduces.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Opens {
    /// Labels may align with those of the enclosing block.
    Block,
    /// Starts a new alignment group.
    Apart,
    Fields,
}

type Number = usize;

#[derive(Debug)]
struct Block {
    /// The original indentation.
    written: usize,
    below: Below,
    /// Blocks in one group may align their labels.
    neighbourhood: usize,
    /// The indentation relative to the group.
    deep: usize,
    has_fields: bool,
    names: Names,
}

#[derive(Clone, Copy, Debug)]
enum Below {
    Margin,
    Line(Number),
    /// The block starts on the line of a label in that block.
    Label(Number),
}

/// The names in front of the colons of a block: labels, or declared variables.
#[derive(Debug, Default)]
struct Names {
    /// The widest name, including its colon and a space.
    needed: usize,
    /// The original width, if it is the same for all names.
    agreed: Option<usize>,
    /// Whether any name was followed by several spaces.
    has_gap: bool,
}

impl Names {
    fn add(&mut self, pieces: &[Piece]) {
        let (name, colon, rest) = (&pieces[0].span, &pieces[1].span, &pieces[2].span);
        let written = rest.start - name.start;
        self.agreed = match self.needed {
            0 => Some(written),
            _ => self.agreed.filter(|agreed| *agreed == written),
        };
        self.needed = self.needed.max(name.len() + ": ".len());
        self.has_gap |= rest.start - colon.end > 1;
    }
}

/// A label or a statement of a line, with its block.
#[derive(Clone, Debug)]
struct Part {
    block: Number,
    pieces: std::ops::Range<usize>,
}

#[derive(Debug)]
struct Placed {
    parts: Vec<Part>,
    /// The enclosing blocks, outermost first.
    within: Vec<Number>,
    opens: Opens,
}

#[derive(Debug)]
pub(super) struct Layout {
    blocks: Vec<Block>,
    indents: Vec<usize>,
    /// The width of each block's name column.
    widths: Vec<usize>,
    placed: Vec<Placed>,
}

impl Layout {
    /// `heads` maps the start offset of each declaration to its block kind.
    pub(super) fn of(rows: &[Row<'_>], lines: &[Line], heads: &HashMap<usize, Opens>) -> Layout {
        let margin = lines.first().map(|line| line.indent);
        let mut builder = Builder {
            heads,
            blocks: Vec::new(),
            within: Vec::new(),
            opens: Opens::Block,
            neighbourhoods: 0,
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
            let pieces = &line.pieces[part.pieces.clone()];
            text = format!("{text:indent$}{}", self.part(code, part.block, pieces));
        }
        text
    }

    fn part(&self, code: &str, block: Number, pieces: &[Piece]) -> String {
        if !self.blocks[block].has_fields {
            return spaced(code, pieces);
        }
        let (name, ty) = pieces.split_at(pieces.len().min(2));
        let width = self.widths[block];
        format!("{:width$} {}", spaced(code, name), spaced(code, ty))
    }

    /// A standalone comment is indented like its enclosing block, or else like the next line.
    pub(super) fn of_comment(&self, comment: &Comment<'_>, lines_above: usize) -> usize {
        let above = lines_above.checked_sub(1).map(|last| &self.placed[last]);
        let next = self.placed.get(lines_above).map(|next| next.parts[0].block);
        let ends_at = next.map_or(0, |next| self.blocks[next].written);
        if let Some(indent) = above.and_then(|above| self.in_empty_block(above, comment, ends_at)) {
            return indent;
        }
        let within = above.map_or(&[][..], |above| &above.within);
        let is_in = |number: &&Number| {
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
        above: &Placed,
        comment: &Comment<'_>,
        ends_at: usize,
    ) -> Option<usize> {
        let innermost = *above.within.last()?;
        let written = self.blocks[innermost].written;
        let is_alone = above.opens != Opens::Block && ends_at <= written;
        (is_alone && written < comment.column).then(|| self.indents[innermost] + INDENT)
    }
}

struct Builder<'a> {
    heads: &'a HashMap<usize, Opens>,
    blocks: Vec<Block>,
    /// The enclosing blocks, outermost first.
    within: Vec<Number>,
    opens: Opens,
    neighbourhoods: usize,
}

impl Builder<'_> {
    fn line(&mut self, line: &Line, following: &[Line]) -> Placed {
        let mut parts = Vec::new();
        let mut from = 0;
        let mut depth = line.indent;
        let mut block = self.block_at(depth);
        loop {
            let pieces = &line.pieces[from..];
            self.opens = self.opens_of(pieces, block);
            let has_name = begins_with_name(pieces) && pieces.len() > 2;
            let is_label = has_name && !self.blocks[block].has_fields;
            if has_name {
                self.blocks[block].names.add(pieces);
            }
            let end = if is_label {
                from + 2
            } else {
                line.pieces.len()
            };
            parts.push(Part {
                block,
                pieces: from..end,
            });
            if !is_label {
                break;
            }
            from = end;
            let below = following
                .iter()
                .take_while(|next| next.indent > depth)
                .count();
            depth = label_body_indent(depth, pieces, &following[..below]);
            block = self.begin(depth, Below::Label(block), Opens::Apart);
        }
        Placed {
            parts,
            within: self.within.clone(),
            opens: self.opens,
        }
    }

    fn block_at(&mut self, depth: usize) -> Number {
        while let Some(&last) = self.within.last() {
            let written = self.blocks[last].written;
            let ends_label = matches!(self.blocks[last].below, Below::Label(label) if depth <= self.blocks[label].written);
            if written == depth && !ends_label {
                return last;
            }
            if written < depth {
                return self.begin(depth, Below::Line(last), self.opens);
            }
            self.within.pop();
            self.opens = Opens::Block;
        }
        self.begin(depth, Below::Margin, Opens::Apart)
    }

    fn begin(&mut self, written: usize, below: Below, opens: Opens) -> Number {
        let (neighbourhood, deep) = match below {
            Below::Line(above) if opens == Opens::Block => {
                let above = &self.blocks[above];
                (above.neighbourhood, above.deep + INDENT)
            }
            _ => {
                self.neighbourhoods += 1;
                (self.neighbourhoods, 0)
            }
        };
        self.blocks.push(Block {
            written,
            below,
            neighbourhood,
            deep,
            has_fields: opens == Opens::Fields,
            names: Names::default(),
        });
        let number = self.blocks.len() - 1;
        self.within.push(number);
        number
    }

    fn opens_of(&self, pieces: &[Piece], block: Number) -> Opens {
        let is_label = begins_with_name(pieces) && !self.blocks[block].has_fields;
        if is_label {
            return Opens::Apart;
        }
        let head = self.heads.get(&pieces[0].span.start);
        head.copied().unwrap_or(Opens::Block)
    }
}

fn begins_with_name(pieces: &[Piece]) -> bool {
    let mut tokens = pieces.iter().map(|piece| &piece.token);
    matches!(
        (tokens.next(), tokens.next()),
        (Some(Token::Word(_)), Some(Token::Sign(":")))
    )
}

/// The width of each block's name column.
fn widths(blocks: &[Block]) -> Vec<usize> {
    let with_labels = || {
        let blocks = blocks.iter();
        blocks.filter(|block| !block.has_fields && block.names.needed > 0)
    };
    let in_width: HashSet<_> = with_labels()
        .map(|block| (block.neighbourhood, block.names.needed))
        .collect();
    let in_column: HashSet<_> = with_labels()
        .map(|block| (block.neighbourhood, block.deep + block.names.needed))
        .collect();
    let width = |block: &Block| {
        let needed = block.names.needed;
        if block.has_fields {
            return if block.names.has_gap { needed - 1 } else { 0 };
        }
        let in_line = |width: &usize| {
            let neighbourhood = block.neighbourhood;
            *width > needed
                && (in_width.contains(&(neighbourhood, *width))
                    || in_column.contains(&(neighbourhood, block.deep + width)))
        };
        block.names.agreed.filter(in_line).unwrap_or(needed)
    };
    blocks.iter().map(width).collect()
}

/// Relies on parents preceding their children.
fn indents(blocks: &[Block], widths: &[usize]) -> Vec<usize> {
    let mut indents: Vec<usize> = Vec::new();
    for block in blocks {
        indents.push(match block.below {
            Below::Margin => 0,
            Below::Line(above) => indents[above] + INDENT,
            Below::Label(above) => indents[above] + widths[above],
        });
    }
    indents
}
