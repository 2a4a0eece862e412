//! Code as lines of tokens, for tools that must also work on code with syntax errors.

use super::ast::Span;
use super::parse::{reserved, token};

/// A word, number or operator.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Token<'a> {
    /// The token as it is written.
    pub text: &'a str,
    /// The token's byte range in the code.
    pub span: Span,
    /// The number of characters before it in its line.
    pub column: usize,
}

impl Token<'_> {
    /// Whether it is a name or a keyword.
    #[must_use]
    pub fn is_word(&self) -> bool {
        self.text
            .starts_with(|first: char| first.is_alphabetic() || first == '_')
    }

    /// Whether it is a word that is not reserved.
    #[must_use]
    pub fn can_be_name(&self) -> bool {
        self.is_word() && !reserved::is_reserved(self.text)
    }
}

/// A line that is neither blank nor only a comment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Line<'a> {
    /// The column of its first token, with tabs expanded.
    pub indent: usize,
    /// The tokens of the line. There is always at least one token.
    pub tokens: Vec<Token<'a>>,
}

impl Line<'_> {
    /// The text of a token; empty past the end of the line.
    #[must_use]
    pub fn text(&self, index: usize) -> &str {
        self.tokens.get(index).map_or("", |token| token.text)
    }

    /// The index of the first token after the line's labels. A label, such as `save:`, consists of two tokens: a name and a colon.
    #[must_use]
    pub fn statement_start(&self) -> usize {
        let labels = (0..).step_by(2).take_while(|at| self.text(at + 1) == ":");
        2 * labels.count()
    }

    /// From the first token to the last.
    #[must_use]
    pub fn span(&self) -> Span {
        self.tokens[0].span.start..self.tokens[self.tokens.len() - 1].span.end
    }
}

/// Splits code into lines, without comments and invalid characters.
#[must_use]
pub fn lines(code: &str) -> Vec<Line<'_>> {
    let line = |line: token::Line| {
        let tokens = line.lexemes.into_iter().map(|lexeme| Token {
            text: &code[lexeme.span.clone()],
            span: lexeme.span,
            column: lexeme.column,
        });
        let mut tokens: Vec<_> = tokens.collect();
        // The lexer reads `!=` as the two words `is not`, which have the same span. Keep only one token for them.
        tokens.dedup();
        Line {
            indent: line.indent,
            tokens,
        }
    };
    token::lines(code).0.into_iter().map(line).collect()
}

pub use reserved::{is_statement, is_type, keywords};
