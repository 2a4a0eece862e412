//! Finds what a word in a model's code refers to, and which names could be typed at a position. The language server uses only the
//! tokens around the position, so this also works in code that does not parse.
//!
//! A model is a TOML file whose strings contain code. Each such string is a *block*. The *outline* lists the blocks and the *symbols*
//! (declared names) of a file. A *table* is a service, a client or a node, whose name can stand before a dot. A *binder* introduces a
//! variable in a property, such as the `c` of `c in worker`. A *head* is the first line of a declaration, such as an `operation`.

use fencepost_language::syntax::tokens::{self, Line, Token};
use fencepost_loader::Storage;

use super::code::{is_head, top_level};
use super::{Block, Kind, Outline, Role, Symbol};
use crate::text::{line_at, touch};

pub(crate) enum Meaning<'a> {
    Keyword,
    /// A keyword that names a type.
    Type,
    Symbol(&'a Symbol),
    Unknown,
}

/// A token of a line of code, or the place where one would be typed.
pub(crate) struct Cursor<'a> {
    outline: &'a Outline,
    block: usize,
    line: Line<'a>,
    /// The index of the token in its line.
    index: usize,
    /// The byte offset in the block's code.
    offset: usize,
    /// Whether its line declares variables, fields or arguments.
    has_types: bool,
}

/// Which names the tokens before a word allow.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Context<'a> {
    /// After a dot, with the name before it.
    Member(&'a str),
    Only(Kind),
    Type,
    Value,
}

impl Outline {
    /// A cursor on each token of a block.
    pub(crate) fn tokens(&self, block: usize) -> Vec<Cursor<'_>> {
        let lines = tokens::lines(self.blocks[block].source.code());
        let typed = typed_spans(&lines);
        let mut cursors = Vec::new();
        for line in &lines {
            cursors.extend(line.tokens.iter().enumerate().map(|(index, token)| Cursor {
                outline: self,
                block,
                line: line.clone(),
                index,
                offset: token.span.start,
                has_types: typed.iter().any(|it| it.contains(&token.span.start)),
            }));
        }
        cursors
    }

    /// Whether code at this offset of a block can use the symbol without a qualifier.
    pub(super) fn is_in_scope(&self, symbol: &Symbol, block: Option<usize>, offset: usize) -> bool {
        let is_own = symbol.block == block;
        let declaring = symbol.block.map(|it| &self.blocks[it]);
        let using = block.map(|it| &self.blocks[it]);
        match symbol.kind {
            Kind::Argument if declaring.is_some_and(|it| it.role == Role::Binder) => using
                .is_some_and(|it| {
                    it.is_property() && Some(&it.owner) == declaring.map(|it| &it.owner)
                }),
            Kind::Argument | Kind::Local | Kind::Label => is_own && symbol.item.contains(&offset),
            Kind::Variable => is_own || declaring.is_some_and(|it| it.role == Role::Node),
            Kind::Procedure => is_own || declaring.is_some_and(|block| block.role == Role::Work),
            Kind::Thread | Kind::Operation => is_own,
            Kind::Client | Kind::Node => using.is_some_and(Block::is_property),
            Kind::Parameter | Kind::Record | Kind::Word | Kind::Service => true,
            Kind::Field
            | Kind::Notice
            | Kind::Rule
            | Kind::Action
            | Kind::Fault
            | Kind::Effect
            | Kind::Property => false,
        }
    }
}

impl Block {
    fn is_property(&self) -> bool {
        matches!(self.role, Role::Condition | Role::Binder)
    }
}

/// The parts of code in which a colon precedes a type.
fn typed_spans(lines: &[Line<'_>]) -> Vec<std::ops::Range<usize>> {
    let items = top_level(lines).into_iter();
    let typed = items.filter_map(|item| match item.lines[0].span() {
        _ if item.members().is_some() => Some(item.span),
        // In any other head, a colon belongs to a quantifier.
        head if is_head(&item.lines[0])
            && matches!(item.lines[0].text(0), "operation" | "procedure") =>
        {
            Some(head.start..head.end + 2)
        }
        _ => None,
    });
    typed.collect()
}

impl<'a> Cursor<'a> {
    /// Creates a cursor on the word that the offset touches, or else on the token that would begin there.
    pub(super) fn new(outline: &'a Outline, block: usize, offset: usize) -> Cursor<'a> {
        let code = outline.blocks[block].source.code();
        let lines = tokens::lines(code);
        let has_types = typed_spans(&lines).iter().any(|it| it.contains(&offset));
        let row = line_at(code, offset);
        let line = lines.into_iter().find(|it| row.contains(&it.span().start));
        let line = line.unwrap_or(Line {
            indent: 0,
            tokens: Vec::new(),
        });
        let is_touched = |it: &Token<'_>| it.is_word() && touch(&it.span, &(offset..offset));
        let index = line.tokens.iter().position(is_touched);
        let index = index.unwrap_or(line.tokens.partition_point(|it| it.span.start < offset));
        Cursor {
            outline,
            block,
            line,
            index,
            offset,
            has_types,
        }
    }

    pub(crate) fn block(&self) -> &'a Block {
        &self.outline.blocks[self.block]
    }

    pub(crate) fn token(&self) -> Option<&Token<'a>> {
        let token = self.line.tokens.get(self.index);
        token.filter(|it| it.span.start <= self.offset)
    }

    /// The token with its neighbours.
    pub(crate) fn phrase(&self) -> [&str; 3] {
        [
            self.before(1),
            self.line.text(self.index),
            self.line.text(self.index + 1),
        ]
    }

    /// Returns the text of the token `by` places before the cursor, or an empty string if the line has no such token.
    fn before(&self, by: usize) -> &'a str {
        let token = self.index.checked_sub(by).map(|at| &self.line.tokens[at]);
        token.map_or("", |it| it.text)
    }

    pub(crate) fn is_in_comment(&self) -> bool {
        let code = self.block().source.code();
        code[line_at(code, self.offset).start..self.offset].contains('#')
    }

    fn context(&self) -> Context<'a> {
        let statement = self.line.text(self.line.statement_start());
        match [self.before(2), self.before(1)] {
            [_, "."] => Context::Member(self.qualifier()),
            ["go", "to"] => Context::Only(Kind::Label),
            [_, "at"] if self.block().is_property() => Context::Only(Kind::Label),
            [_, "await"] | ["on", "notice"] => Context::Only(Kind::Notice),
            [other, "of"] if statement == "notify" && other != "first" => {
                Context::Only(Kind::Notice)
            }
            ["server", "of"] => Context::Only(Kind::Service),
            [_, ":" | "per"] | ["queue" | "set", "of"] if self.has_types => Context::Type,
            [_, "(" | ","] if self.line.text(self.index + 1) == ":" && !self.has_types => {
                Context::Only(Kind::Field)
            }
            _ => Context::Value,
        }
    }

    /// The name before the dot, and before any indexes.
    fn qualifier(&self) -> &'a str {
        let mut depth = 0;
        let mut earlier = self.line.tokens[..self.index - 1].iter().rev();
        let name = earlier.find(|token| {
            depth += i32::from(token.text == "]") - i32::from(token.text == "[");
            depth == 0 && token.text != "["
        });
        name.map_or("", |it| it.text)
    }

    /// The services, clients or nodes that a name stands for, which in a property may be the `c` of `c in worker`.
    fn tables(&self, name: &str) -> Vec<&'a Symbol> {
        let symbols = self.outline.symbols.iter();
        let visible =
            symbols.filter(|it| self.outline.is_in_scope(it, Some(self.block), self.offset));
        let here = self
            .block()
            .source
            .place(&(self.offset..self.offset))
            .span()
            .start;
        let binders = visible
            .clone()
            .filter(|it| it.kind == Kind::Argument && it.name == name);
        let binder = binders
            .filter(|it| it.block != Some(self.block) || it.place.span().start < here)
            .max_by_key(|it| (it.block == Some(self.block), it.place.span().start));
        let name = match binder.filter(|_| self.block().is_property()) {
            Some(binder) => binder.domain(),
            None => Some(name),
        };
        let is_named = |it: &&Symbol| {
            it.kind.is_table() && name == Some(&it.name)
                || it.kind == Kind::Client && name == Some("client")
        };
        visible.filter(is_named).collect()
    }

    /// The symbols that can stand here.
    pub(crate) fn candidates(&self) -> Vec<&'a Symbol> {
        let (outline, context) = (self.outline, self.context());
        let is_in_scope = |it: &Symbol| outline.is_in_scope(it, Some(self.block), self.offset);
        let is_property = self.block().is_property();
        let tables = match context {
            Context::Member(name) => self.tables(name),
            _ => Vec::new(),
        };
        let is_member = |symbol: &Symbol| tables.iter().any(|it| it.block == symbol.block);
        let fits = |symbol: &&Symbol| match (context, symbol.kind) {
            (Context::Member(_), Kind::Field) => tables.is_empty(),
            (Context::Member(_), Kind::Variable | Kind::Local) if is_property => {
                tables.is_empty() || is_member(symbol)
            }
            (Context::Member(_), Kind::Variable | Kind::Operation) => {
                !is_property && is_member(symbol)
            }
            (Context::Member(_), _) => false,
            (Context::Only(Kind::Label), Kind::Label) => is_property || is_in_scope(symbol),
            (Context::Only(only), kind) => kind == only,
            (Context::Type, kind) => matches!(kind, Kind::Record | Kind::Parameter | Kind::Word),
            (Context::Value, Kind::Label) => false,
            (Context::Value, Kind::Operation) => self.before(1) == "send" && is_in_scope(symbol),
            (Context::Value, _) => is_in_scope(symbol),
        };
        outline.symbols.iter().filter(fits).collect()
    }

    /// The keywords that can stand here.
    pub(crate) fn keywords(&self) -> impl Iterator<Item = &'static str> {
        let context = self.context();
        tokens::keywords().filter(move |word| match context {
            Context::Type => tokens::is_type(word) || *word == "shared",
            context => context == Context::Value,
        })
    }

    /// Whether the name at the cursor can be a variable. After `service.` it usually names an operation, and it can be a variable only
    /// in a declaration, in a property, or in one of the listed statements.
    pub(crate) fn takes_variable(&self) -> bool {
        let statement = self.line.text(self.line.statement_start());
        !matches!(self.context(), Context::Member(_))
            || self.has_types
            || self.block().is_property()
            || matches!(statement, "want" | "hold" | "drop" | "under" | "serve")
    }

    pub(crate) fn meaning(&self) -> Meaning<'a> {
        let Some(token) = self.token().filter(|it| it.is_word()) else {
            return Meaning::Unknown;
        };
        let place = self.block().source.place(&token.span);
        let mut symbols = self.outline.symbols.iter();
        if let Some(declared) = symbols.find(|it| it.name == token.text && it.place == place) {
            return Meaning::Symbol(declared);
        }
        if self.is_in_static_condition() {
            return Meaning::Keyword;
        }
        let is_keyword = self.keywords().any(|it| it == token.text);
        if !(is_keyword && self.excludes_name(token))
            && let Some(symbol) = self.symbol(token.text)
        {
            return Meaning::Symbol(symbol);
        }
        match token.text {
            _ if !is_keyword => Meaning::Unknown,
            "yes" if self.context() == Context::Type => Meaning::Type,
            "no" if self.before(1) == "/" => Meaning::Type,
            word if tokens::is_type(word) && token.can_be_name() => Meaning::Type,
            _ => Meaning::Keyword,
        }
    }

    /// Whether it is in `if storage is …` or `if work is unbounded`, which the loader decides.
    fn is_in_static_condition(&self) -> bool {
        let words = Vec::from_iter(self.line.tokens.iter().map(|token| token.text));
        let Some(start) = words[..self.index].iter().position(|word| *word == "if") else {
            return false;
        };
        let ([name, "is", word] | [name, "is", "not", word]) = words[start + 1..] else {
            return false;
        };
        let is_storage = word == "own" || Storage::ALL.map(Storage::name).contains(&word);
        name == "storage" && is_storage || [name, word] == ["work", "unbounded"]
    }

    /// Whether the parser treats this word as a keyword here even if a symbol has the same name.
    fn excludes_name(&self, token: &Token<'_>) -> bool {
        let next = self.line.text(self.index + 1);
        let begins_statement = self.index == self.line.statement_start()
            && (tokens::is_statement(token.text) || is_head(&self.line))
            && !matches!(next, "=" | "," | "." | "[" | "(");
        begins_statement
            || next == "of" && self.before(1) != "notify"
            || self.context() == Context::Type
            || self.before(1) == "fresh"
    }

    /// Returns the symbol with this name that the word at the cursor most likely refers to.
    fn symbol(&self, name: &str) -> Option<&'a Symbol> {
        let here = self.block().source.place(&(self.offset..self.offset));
        let is_qualifier = self.line.text(self.index + 1) == ".";
        let rank = |symbol: &&Symbol| {
            let start = symbol.place.span().start;
            let is_unlikely = match symbol.kind {
                Kind::Variable => !self.takes_variable(),
                kind => is_qualifier && kind > Kind::Local && !kind.is_table(),
            };
            let role = symbol.block.map(|block| self.outline.blocks[block].role);
            let is_elsewhere = symbol.block != Some(self.block);
            let is_later = start > here.span().start;
            // The smallest tuple wins, and `false` is smaller than `true`. So the criteria are in the order of their importance, and
            // the distance from the cursor only breaks ties.
            (
                is_unlikely,
                role == Some(Role::Storage),
                symbol.kind,
                is_elsewhere,
                is_later,
                start.abs_diff(here.span().start),
            )
        };
        let named = self.candidates().into_iter().filter(|it| it.name == name);
        // A procedure is inlined, so it shares labels and locals with its callers.
        let is_shared = |it: &&Symbol| {
            let kind = match self.context() {
                Context::Only(Kind::Label) => Some(Kind::Label),
                context => (context == Context::Value).then_some(Kind::Local),
            };
            let is_inlined =
                |block: usize| block == self.block || self.outline.blocks[block].role == Role::Work;
            it.name == name && it.block.is_some_and(is_inlined) && Some(it.kind) == kind
        };
        named
            .min_by_key(rank)
            .or_else(|| self.outline.symbols.iter().find(is_shared))
    }
}
