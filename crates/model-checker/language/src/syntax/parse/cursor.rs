//! A cursor over the tokens of one line, with lookahead, depth limits and "expected …" errors.
//!
//! A *lexeme* is a token with its position. The `take` and `eat` methods consume tokens only if they match, and the `expect`
//! methods return an error if they do not. A *chain* is a sequence of operands between operators of the same precedence, such as
//! `a + b - c`.

use fencepost_document::help::{Change, Help};

use super::reserved::is_reserved;
use super::token::{Lexeme, Token};
use crate::syntax::ast::{Name, Span, Spanned, Stmt, at};
use crate::syntax::diagnostic::Diagnostic;
use crate::syntax::{hints, limits};

/// The maximum nesting of expressions and blocks.
pub(super) const MAX_DEPTH: usize = 64;

pub(super) type ParseResult<T> = Result<T, Diagnostic>;

pub(super) struct Cursor<'a> {
    lexemes: &'a [Lexeme],
    /// The index of the next token.
    at: usize,
    /// The current nesting of recursive calls of the parser.
    pub(super) depth: usize,
    /// The most levels of operators, indexes and fields in any operand of the current chain.
    pub(super) height: usize,
    /// Whether the operators of properties and assertions are keywords.
    pub(super) in_formula: bool,
    /// Whether a following `at`, `to`, `from` or `within` belongs to an enclosing construct. If so, `a.b` before such a word is a
    /// field, and not a call of a service with that clause.
    pub(super) before_clause: bool,
}

impl<'a> Cursor<'a> {
    pub(super) fn new(lexemes: &'a [Lexeme]) -> Cursor<'a> {
        Cursor {
            lexemes,
            at: 0,
            depth: 0,
            height: 0,
            in_formula: false,
            before_clause: false,
        }
    }

    /// The token that is `by` positions after the next token, so that 0 gives the next token.
    pub(super) fn ahead(&self, by: usize) -> Option<&'a Token> {
        self.lexemes.get(self.at + by).map(|lexeme| &lexeme.token)
    }

    pub(super) fn is_at_end(&self) -> bool {
        self.at >= self.lexemes.len()
    }

    pub(super) fn rest(&self) -> &'a [Lexeme] {
        &self.lexemes[self.at..]
    }

    /// The span of the next token, or the end of the line.
    pub(super) fn here(&self) -> Span {
        match self.lexemes.get(self.at) {
            Some(lexeme) => lexeme.span.clone(),
            None => {
                let end = self.lexemes.last().map_or(0, |lexeme| lexeme.span.end);
                end..end
            }
        }
    }

    pub(super) fn start(&self) -> usize {
        self.here().start
    }

    /// The span from `start` to the last consumed token.
    pub(super) fn since(&self, start: usize) -> Span {
        let end = self
            .at
            .checked_sub(1)
            .map_or(start, |last| self.lexemes[last].span.end);
        start..end.max(start)
    }

    pub(super) fn peek_word(&self) -> Option<&'a str> {
        self.word_ahead(0)
    }

    pub(super) fn word_ahead(&self, by: usize) -> Option<&'a str> {
        match self.ahead(by) {
            Some(Token::Word(word)) => Some(word),
            _ => None,
        }
    }

    /// Whether these words come next, in this order.
    pub(super) fn is_at(&self, words: &[&str]) -> bool {
        (0..)
            .zip(words)
            .all(|(by, word)| self.word_ahead(by) == Some(word))
    }

    /// Takes these words if they are next.
    pub(super) fn take(&mut self, words: &[&str]) -> bool {
        let is = self.is_at(words);
        if is {
            self.at += words.len();
        }
        is
    }

    /// Parses an optional clause, which begins with this word.
    pub(super) fn after<T>(
        &mut self,
        word: &str,
        parse: impl FnOnce(&mut Self) -> ParseResult<T>,
    ) -> ParseResult<Option<T>> {
        self.take(&[word]).then(|| parse(self)).transpose()
    }

    /// Parses items between commas, up to and including the closing parenthesis.
    pub(super) fn until_closed<T>(
        &mut self,
        item: fn(&mut Self) -> ParseResult<T>,
    ) -> ParseResult<Vec<T>> {
        let mut items = Vec::new();
        while !self.is_at_symbol(")") {
            items.push(item(self)?);
            if !self.eat_symbol(",") {
                break;
            }
        }
        self.expect_symbol(")")?;
        Ok(items)
    }

    pub(super) fn is_at_symbol(&self, symbol: &str) -> bool {
        matches!(self.ahead(0), Some(Token::Symbol(next)) if *next == symbol)
    }

    pub(super) fn eat_symbol(&mut self, symbol: &str) -> bool {
        let is = self.is_at_symbol(symbol);
        if is {
            self.at += 1;
        }
        is
    }

    pub(super) fn advance(&mut self) {
        self.at += 1;
    }

    pub(super) fn expect(&mut self, words: &[&str]) -> ParseResult<()> {
        if self.take(words) {
            return Ok(());
        }
        Err(self.unexpected(&format!("`{}`", words.join(" "))))
    }

    pub(super) fn expect_symbol(&mut self, symbol: &'static str) -> ParseResult<()> {
        if self.eat_symbol(symbol) {
            return Ok(());
        }
        Err(self.unexpected(&format!("`{symbol}`")))
    }

    /// Parses an identifier; `what` describes it in errors.
    pub(super) fn name(&mut self, what: &str) -> ParseResult<Name> {
        match self.ahead(0) {
            Some(Token::Word(word)) => {
                let span = self.here();
                if is_reserved(word) {
                    return Err(Diagnostic::new(
                        span,
                        format!("`{word}` is a reserved word"),
                        format!("expected {what}"),
                    )
                    .help([format!("choose another name, for example `the-{word}`").into()]));
                }
                self.at += 1;
                Ok(at(word.clone(), span))
            }
            _ => Err(self.unexpected(what)),
        }
    }

    /// Whether the line ends after this many further tokens, apart from a final `indefinitely` and the locks that it names.
    pub(super) fn ends_after(&self, tokens: usize) -> bool {
        self.ahead(tokens).is_none()
            || self.word_ahead(tokens) == Some("indefinitely")
                && (self.ahead(tokens + 1).is_none()
                    || self
                        .word_ahead(tokens + 1)
                        .is_some_and(|it| !is_reserved(it)))
    }

    /// Takes `indefinitely` and its locks if they are all that is left. That word lets a holder stay at the statement forever.
    ///
    /// The span covers the line up to the word. The word is not reserved: where a name can stand, it has already been taken as a
    /// name.
    pub(super) fn take_indefinitely(&mut self) -> ParseResult<Option<Spanned<Stmt>>> {
        if !self.take(&["indefinitely"]) {
            return Ok(None);
        }
        let span = self.since(self.lexemes[0].span.start);
        let mut locks = Vec::new();
        while !self.is_at_end() && (locks.is_empty() || self.eat_symbol(",")) {
            locks.push(self.place()?);
        }
        self.end()?;
        let node = Stmt::Indefinitely(locks);
        Ok(Some(Spanned { node, span }))
    }

    /// Expects the end of the line.
    pub(super) fn end(&self) -> ParseResult<()> {
        if self.is_at_end() {
            return Ok(());
        }
        Err(self.unexpected("the end of the line"))
    }

    pub(super) fn unexpected(&self, expected: &str) -> Diagnostic {
        let found = match self.ahead(0) {
            Some(token) => format!("`{token}`"),
            None => "the end of the line".to_string(),
        };
        let title = format!("expected {expected}, found {found}");
        Diagnostic::new(self.here(), title, "unexpected").help(self.hint())
    }

    /// A hint for a commonly misplaced token.
    fn hint(&self) -> Option<Help> {
        let hint = match self.ahead(0)? {
            Token::Symbol("=") if self.at > 0 => Help::replace(
                "`=` is an assignment; to compare two values, write `{}`",
                &["is"],
            ),
            Token::Symbol(":") if self.ahead(1).is_none() => Help::new(
                Change::Remove,
                "leave out the colon: blocks are marked by indentation",
                &[":"],
            ),
            // These words suggest a misspelled `call was refused` or `call timed out`.
            Token::Word(word) if ["out", "was", "timed"].contains(&word.as_str()) => {
                hints::FAILED_CALL.into()
            }
            Token::Word(word) => hints::instead_of(word)?,
            _ => return None,
        };
        Some(hint)
    }

    /// Counts the levels that a loop of the parser adds to the syntax tree above the operands parsed so far, and enforces the limit.
    pub(super) fn add_height(&mut self, levels: usize) -> ParseResult<()> {
        self.height += levels;
        limits::EXPRESSION_DEPTH.check(self.height, &self.here())
    }

    /// Runs `read` with this value of `before_clause`.
    pub(super) fn with_before_clause<T>(
        &mut self,
        is: bool,
        read: impl FnOnce(&mut Self) -> T,
    ) -> T {
        let outer = std::mem::replace(&mut self.before_clause, is);
        let result = read(self);
        self.before_clause = outer;
        result
    }

    /// Runs `read` one nesting level deeper, enforcing the limit.
    pub(super) fn nested<T>(
        &mut self,
        read: impl FnOnce(&mut Cursor<'a>) -> ParseResult<T>,
    ) -> ParseResult<T> {
        if self.depth >= MAX_DEPTH {
            return Err(Diagnostic::new(
                self.here(),
                format!("this expression is nested more than {MAX_DEPTH} levels deep"),
                "too deep",
            )
            .help(["assign part of it to a variable".into()]));
        }
        self.depth += 1;
        // If less than 256 KiB of stack are left, continue on a new segment of 4 MiB.
        let result = stacker::maybe_grow(256 << 10, 4 << 20, || read(self));
        self.depth -= 1;
        result
    }
}

impl Cursor<'_> {
    /// The current position, to which `rewind` can return.
    pub(super) fn mark(&self) -> usize {
        self.at
    }

    pub(super) fn rewind(&mut self, mark: usize) {
        self.at = mark;
    }
}
