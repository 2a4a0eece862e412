//! Recursive-descent parser for blocks and the statements that contain a block, with error recovery at each line.
//!
//! A `Tree` is one line together with the more deeply indented lines below it. A statement can consist of several trees, as an `if`
//! with an `else` does, so its parser also returns the number of trees that it has consumed.

use fencepost_document::help::{Change, Help};

use super::block::{Tree, label_body_indent, trees};
use super::cursor::{Cursor, MAX_DEPTH, ParseResult};
use super::increment::{self, Increment};
use super::token::{Line, Token};
use crate::syntax::ast::{Binder, Block, Span, Spanned, Stmt, at};
use crate::syntax::diagnostic::Diagnostic;

#[derive(Default)]
pub(super) struct Parser {
    pub(super) errors: Vec<Diagnostic>,
    /// Increments, which the language does not have. They are reported later, because the help for them needs all declarations.
    pub(super) increments: Vec<Increment>,
    depth: usize,
    /// A `Stmt::Indefinitely` for each line of the statement just parsed that ends in `indefinitely`. These nodes are put before the
    /// statement.
    marked: Block,
}

impl Parser {
    pub(super) fn block(&mut self, lines: &[Line]) -> Block {
        let trees = trees(lines, &mut self.errors);
        self.statements(&trees)
    }

    fn statements(&mut self, trees: &[Tree<'_>]) -> Block {
        let mut block = Block::new();
        let mut next = 0;
        while next < trees.len() {
            let (statement, used) = self.statement(&trees[next..]);
            block.append(&mut self.marked);
            block.extend(statement);
            next += used;
        }
        block
    }

    /// Parses one statement. Also returns the trees consumed, including `else`, `or` and
    /// `otherwise`.
    fn statement(&mut self, trees: &[Tree<'_>]) -> (Option<Spanned<Stmt>>, usize) {
        let tree = &trees[0];
        if self.depth >= MAX_DEPTH {
            let span = tree.lexemes[0].span.clone();
            let title = format!("blocks are nested more than {MAX_DEPTH} levels deep");
            self.errors.push(
                Diagnostic::new(span, title, "too deep")
                    .help(["move part of the code into a procedure".into()]),
            );
            return (None, 1);
        }
        self.depth += 1;
        let found = self.statement_here(trees);
        self.depth -= 1;
        found
    }

    fn statement_here(&mut self, trees: &[Tree<'_>]) -> (Option<Spanned<Stmt>>, usize) {
        let tree = &trees[0];
        if let Some(label) = self.label(tree) {
            return (Some(label), 1);
        }
        let mut line = Cursor::new(tree.lexemes);
        let start = line.start();
        match self.compound(&mut line, trees) {
            Ok(Some((statement, used))) => {
                let span = line.since(start);
                return (Some(at(statement, span)), used);
            }
            Ok(None) => {}
            Err(error) => {
                self.errors.push(error);
                return self.invalid(start..start, trees);
            }
        }
        if let Some(increment) = increment::find(tree.lexemes) {
            self.increments.push(increment);
            return self.invalid(line.since(start), trees);
        }
        let statement = line.simple().and_then(|statement| {
            self.marked.extend(line.take_indefinitely()?);
            line.end()?;
            Ok(statement)
        });
        let span = line.since(start);
        match statement {
            Ok(statement) => {
                self.reject_block(tree);
                (Some(at(statement, span)), 1)
            }
            Err(error) => {
                self.errors.push(error);
                self.invalid(span, trees)
            }
        }
    }

    /// Returns a placeholder for an invalid statement. The statement's block is still checked for errors, and so are the branches
    /// that follow it, which probably belong to it.
    fn invalid(&mut self, span: Span, trees: &[Tree<'_>]) -> (Option<Spanned<Stmt>>, usize) {
        self.block(trees[0].below);
        let branches = trees[1..].iter().take_while(|tree| {
            let word = Cursor::new(tree.lexemes).peek_word();
            matches!(word, Some("else" | "or" | "otherwise"))
        });
        let used = 1 + branches.map(|tree| self.block(tree.below)).count();
        (Some(at(Stmt::Error, span)), used)
    }

    /// Reports a block under a statement that takes none.
    fn reject_block(&mut self, tree: &Tree<'_>) {
        if let Some(line) = tree.below.first() {
            let span = line.lexemes[0].span.clone();
            self.errors
                .push(Diagnostic::new(span, "unexpected indentation", "").note(
                    "only labels and statements such as `if`, `loop`, `repeat`, `either` \
                         and `for each` can be followed by an indented block",
                ));
            self.block(tree.below);
        }
    }

    /// Parses `name: statement`, or `name:` above a block. Returns `None` if the line does not begin with a label.
    fn label(&mut self, tree: &Tree<'_>) -> Option<Spanned<Stmt>> {
        let mut line = Cursor::new(tree.lexemes);
        let (Some(Token::Word(_)), Some(Token::Symbol(":"))) = (line.ahead(0), line.ahead(1))
        else {
            return None;
        };
        let start = line.start();
        let name = match line.name("a label") {
            Ok(name) => name,
            Err(mut error) => {
                if matches!(
                    line.peek_word(),
                    Some("loop" | "either" | "or" | "else" | "otherwise")
                ) {
                    error.help = vec![Help::new(Change::Remove, "leave out the colon", &[":"])];
                }
                self.errors.push(error);
                at(String::new(), line.here())
            }
        };
        // A statement on the label's own line becomes the first line of the label's block.
        let rest = &tree.lexemes[2..];
        let lines: Vec<Line> = match rest.first() {
            Some(_) => {
                let head = Line {
                    indent: label_body_indent(tree.indent, tree.lexemes, tree.below),
                    has_tabs: false,
                    lexemes: rest.to_vec(),
                };
                std::iter::once(head)
                    .chain(tree.below.iter().cloned())
                    .collect()
            }
            None => tree.below.to_vec(),
        };
        if lines.is_empty() {
            self.errors.push(
                Diagnostic::new(
                    name.span.clone(),
                    "this label is not followed by a statement",
                    "nothing follows",
                )
                .help(["write a statement after the label, or an indented block below it".into()]),
            );
        }
        let body = self.block(&lines);
        let span = start..tree.lexemes.last().map_or(start, |lexeme| lexeme.span.end);
        Some(at(Stmt::Label { name, body }, span))
    }

    /// Parses a statement with a block; also returns the trees consumed.
    fn compound(
        &mut self,
        line: &mut Cursor<'_>,
        trees: &[Tree<'_>],
    ) -> ParseResult<Option<(Stmt, usize)>> {
        if line.take(&["if"]) {
            return self.if_(line, trees).map(Some);
        }
        if line.is_at(&["loop"]) && line.ends_after(1) {
            line.advance();
            let mark = line.take_indefinitely()?;
            let body = self.required_block(line, &trees[0], "`loop`");
            self.marked.extend(mark);
            return Ok(Some((Stmt::Loop(body), 1)));
        }
        if line.is_at(&["repeat"]) && !matches!(line.ahead(1), Some(Token::Symbol("="))) {
            line.advance();
            return self.repeat(line, trees).map(Some);
        }
        if line.is_at(&["either"]) && line.ahead(1).is_none() {
            line.advance();
            return Ok(Some(self.either(line, trees)));
        }
        if line.take(&["for", "each"]) {
            let name = line.name("a loop variable")?;
            line.expect(&["in"])?;
            let over = line.domain()?;
            line.end()?;
            let body = self.required_block(line, &trees[0], "`for each`");
            let binder = Binder { name, over };
            return Ok(Some((Stmt::ForEach { binder, body }, 1)));
        }
        for (word, of) in [
            ("else", "`if`"),
            ("or", "`either`"),
            ("otherwise", "`repeat`"),
        ] {
            if line.is_at(&[word]) {
                let title = format!("`{word}` without {of}");
                let label = format!("no preceding {of} at this indentation");
                return Err(Diagnostic::new(line.here(), title, label));
            }
        }
        Ok(None)
    }

    fn required_block(&mut self, line: &Cursor<'_>, tree: &Tree<'_>, of: &str) -> Block {
        if tree.below.is_empty() {
            let title = format!("{of} without a block");
            self.errors.push(
                Diagnostic::new(line.here(), title, "expected an indented block")
                    .help(["indent its body by two spaces".into()]),
            );
        }
        self.block(tree.below)
    }

    /// The block of a further branch, if the line begins with its keyword.
    fn branch(&mut self, tree: &Tree<'_>, keyword: &str) -> Option<Block> {
        let mut line = Cursor::new(tree.lexemes);
        line.take(&[keyword]).then(|| {
            self.errors.extend(line.end().err());
            self.required_block(&line, tree, &format!("`{keyword}`"))
        })
    }

    fn if_(&mut self, line: &mut Cursor<'_>, trees: &[Tree<'_>]) -> ParseResult<(Stmt, usize)> {
        let condition = line.or()?;
        let mut marked = Vec::from_iter(line.take_indefinitely()?);
        line.end()?;
        let mut arms = vec![(condition, self.required_block(line, &trees[0], "`if`"))];
        let mut otherwise = None;
        let mut used = 1;
        while let Some(tree) = trees.get(used) {
            let mut next = Cursor::new(tree.lexemes);
            if otherwise.is_some() || !next.take(&["else"]) {
                break;
            }
            used += 1;
            if next.take(&["if"]) {
                let condition = next.or().and_then(|condition| {
                    marked.extend(next.take_indefinitely()?);
                    next.end()?;
                    Ok(condition)
                });
                match condition {
                    Ok(condition) => {
                        arms.push((condition, self.required_block(&next, tree, "`else if`")));
                    }
                    Err(error) => {
                        self.errors.push(error);
                        self.block(tree.below);
                    }
                }
            } else {
                self.errors.extend(next.end().err());
                otherwise = Some(self.required_block(&next, tree, "`else`"));
            }
        }
        self.marked.extend(marked);
        Ok((Stmt::If { arms, otherwise }, used))
    }

    fn repeat(&mut self, line: &mut Cursor<'_>, trees: &[Tree<'_>]) -> ParseResult<(Stmt, usize)> {
        let times = line.sum()?;
        line.end()?;
        let body = self.required_block(line, &trees[0], "`repeat`");
        let otherwise = trees.get(1).and_then(|it| self.branch(it, "otherwise"));
        let used = 1 + usize::from(otherwise.is_some());
        Ok((
            Stmt::Repeat {
                times,
                body,
                otherwise,
            },
            used,
        ))
    }

    fn either(&mut self, line: &Cursor<'_>, trees: &[Tree<'_>]) -> (Stmt, usize) {
        let mut branches = vec![self.required_block(line, &trees[0], "`either`")];
        branches.extend(trees[1..].iter().map_while(|it| self.branch(it, "or")));
        let used = branches.len();
        if branches.len() == 1 {
            let title = "`either` without `or`";
            self.errors.push(Diagnostic::new(
                line.here(),
                title,
                "add an `or` block as the alternative",
            ));
        }
        (Stmt::Either(branches), used)
    }
}
