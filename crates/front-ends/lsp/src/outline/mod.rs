//! The outline of a model: its blocks of code and the names (*symbols*) that they declare.
//!
//! The outline is read from tokens instead of a syntax tree, so it is available even while the code has syntax errors.

mod code;
mod lookup;
mod tables;

use std::ops::Range;
use std::sync::Arc;

use fencepost_document::collections::OrderBy;
use fencepost_document::{Location, SourceText};
use fencepost_loader::Source;

pub(crate) use code::top_level;
pub(crate) use lookup::{Cursor, Meaning};

use crate::text::{is_name_character, line_at, touch};

#[derive(Default)]
pub(crate) struct Outline {
    pub(crate) blocks: Vec<Block>,
    pub(crate) symbols: Vec<Symbol>,
    /// The keys and strings outside code that can name a parameter, a table or a property.
    pub(crate) mentions: Vec<Location>,
}

/// The code of one table, or one condition of a property.
pub(crate) struct Block {
    pub(crate) source: Source,
    pub(crate) role: Role,
    /// The name of its table; empty for a code file that no model uses.
    pub(crate) owner: String,
    /// The value of the `file` or `use` key that includes it, or the table `[storage]`.
    pub(crate) included_at: Option<Location>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Role {
    Program,
    /// A service that may replace the model's own store.
    Storage,
    /// The procedure `work-on-storage`, which the loader appends to the code that calls it.
    Work,
    Node,
    Condition,
    /// The `for-each` of a property.
    Binder,
}

pub(crate) struct Symbol {
    pub(crate) name: String,
    pub(crate) kind: Kind,
    pub(crate) place: Location,
    /// The index of the block that declares the symbol. If a TOML table declares the symbol, this is the block in that table.
    pub(crate) block: Option<usize>,
    /// The part of the block's code that declares the symbol, such as an operation.
    pub(crate) item: Range<usize>,
}

/// The kind of a symbol. If two visible symbols have the same name, the symbol whose kind is listed first hides the other.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Kind {
    /// An argument, a loop variable, or any other variable that a construct binds.
    Argument,
    Variable,
    Local,
    Parameter,
    Procedure,
    Thread,
    Record,
    /// A value of a choice.
    Word,
    Service,
    Client,
    Node,
    Operation,
    Field,
    Label,
    Notice,
    Rule,
    Action,
    Fault,
    Effect,
    Property,
}

impl Kind {
    pub(crate) fn is_table(self) -> bool {
        matches!(self, Kind::Service | Kind::Client | Kind::Node)
    }
}

impl Outline {
    /// A code file on its own.
    pub(crate) fn of_code(text: &Arc<SourceText>) -> Outline {
        let mut outline = Outline::default();
        outline.blocks.push(Block {
            source: Source::whole(text),
            role: Role::Program,
            owner: String::new(),
            included_at: None,
        });
        outline.read_code();
        outline
    }

    /// The blocks in a file, with their indexes. A file that several tables include counts once.
    pub(crate) fn blocks_in(&self, origin: &str) -> Vec<(usize, &Block)> {
        let blocks = self.blocks.iter().enumerate();
        let mut blocks: Vec<_> = blocks.filter(|it| it.1.source.origin() == origin).collect();
        blocks.order_by(|(_, block)| block.span().start);
        blocks.dedup_by_key(|(_, block)| block.span().start);
        blocks
    }

    /// The cursor at an offset of a file, if that is in code.
    pub(crate) fn cursor(&self, origin: &str, offset: usize) -> Option<Cursor<'_>> {
        let mut blocks = self.blocks_in(origin).into_iter();
        let (index, block) = blocks.find(|(_, it)| touch(&it.span(), &(offset..offset)))?;
        Some(Cursor::new(self, index, block.code_offset(offset)))
    }
}

impl Block {
    /// Where it is in its file.
    pub(crate) fn span(&self) -> Range<usize> {
        self.source.place(&(0..self.source.code().len())).span()
    }

    /// The inverse of [`Source::place`].
    fn code_offset(&self, in_file: usize) -> usize {
        let code = self.source.code();
        let starts: Vec<usize> = code.char_indices().map(|(at, _)| at).collect();
        let is_before = |at: &usize| self.source.place(&(*at..at + 1)).span().start < in_file;
        let first = starts.get(starts.partition_point(is_before));
        first.copied().unwrap_or(code.len())
    }
}

impl Symbol {
    /// The `worker` of `c in worker`, if a bound variable ranges over a plain name.
    fn domain(&self) -> Option<&str> {
        let after = self.place.text().content[self.place.span().end..].trim_start();
        let domain = after.strip_prefix("in")?.trim_start();
        let rest = domain.trim_start_matches(is_name_character);
        (!rest.starts_with(['.', '['])).then(|| &domain[..domain.len() - rest.len()])
    }

    /// The line that declares it.
    pub(crate) fn declaration(&self) -> &str {
        let text = &self.place.text().content;
        text[line_at(text, self.place.span().start)].trim()
    }
}
