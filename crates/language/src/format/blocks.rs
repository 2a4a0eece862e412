//! Which line belongs to which block, and how far each is indented.

use std::collections::{HashMap, HashSet};

use super::rows::{Comment, Row};
use super::spacing::spaced;
use crate::parse::block::label_body_indent;
use crate::parse::token::{Line, Piece, Token};

/// How far a block is indented below what it belongs to.
const INDENT: usize = 2;

/// What a line opens if deeper ones stand below it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Opens {
    /// A block whose labels may be in line with those around it.
    Block,
    /// A block whose labels have nothing to do with those around it.
    Apart,
    /// Declarations of variables.
    Fields,
}

/// A number of a block, in the order in which blocks begin.
type Number = usize;

/// Lines that stand equally deep.
#[derive(Debug)]
struct Block {
    /// How deep they stand as the author has written them.
    written: usize,
    below: Below,
    /// Blocks of the same neighbourhood may have their labels in line.
    neighbourhood: usize,
    /// How deep it lies in its neighbourhood, in spaces.
    deep: usize,
    has_fields: bool,
    names: Names,
}

/// What a block stands below.
#[derive(Clone, Copy, Debug)]
enum Below {
    /// Nothing: it stands at the left margin.
    Margin,
    /// A line of that block.
    Line(Number),
    /// A label of that block, which its first line stands behind.
    Label(Number),
}

/// The names in front of the colons of a block: labels, or declared variables.
#[derive(Debug, Default)]
struct Names {
    /// How wide the widest is, with its colon and a space.
    needed: usize,
    /// How wide the author made them, if all are equally wide.
    agreed: Option<usize>,
    /// Whether the author left more than a space behind one of them.
    has_gap: bool,
}

impl Names {
    /// Adds the name that is followed by a colon and these pieces.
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

/// A part of a line, and the block that it stands in. A line is a single part, or a label and what stands
/// behind it.
#[derive(Clone, Debug)]
struct Part {
    block: Number,
    pieces: std::ops::Range<usize>,
}

/// Where a line stands.
#[derive(Debug)]
struct Placed {
    parts: Vec<Part>,
    /// The blocks that it is in, from the outermost on.
    within: Vec<Number>,
    opens: Opens,
}

/// How far everything is indented.
#[derive(Debug)]
pub(super) struct Layout {
    blocks: Vec<Block>,
    /// How far each block is indented.
    indents: Vec<usize>,
    /// How wide the names of each block are made.
    widths: Vec<usize>,
    /// Where each line with code stands.
    placed: Vec<Placed>,
}

impl Layout {
    /// The layout of a text; `heads` says which lines, by the position of their first token, are
    /// declarations, and what they open.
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

    /// The code of a line, indented; `number` says which of the lines with code it is.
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

    /// How far a comment on a line of its own is indented, of which so many lines with code stand above: as
    /// the block that it is in, of those that go on or end there; as the next line, if it is in none.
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

    /// How far a comment is indented that is all there is of the block of a declaration.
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

/// Finds the blocks, line by line.
struct Builder<'a> {
    heads: &'a HashMap<usize, Opens>,
    blocks: Vec<Block>,
    /// The blocks that the last line is in.
    within: Vec<Number>,
    /// What the last line opens.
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

    /// The block of a line that stands so deep.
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

/// How wide the names of each block are.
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

/// How far each block is indented. What a block stands below comes before it.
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
