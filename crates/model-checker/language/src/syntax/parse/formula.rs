//! Parses quantifiers, `assert` and the conditions of properties. Their keywords, such as `holds` and `implies`, are ordinary names
//! everywhere else, and `Cursor::in_formula` says whether they count as keywords. A *binder* is the `c in client` of a quantifier.

use super::cursor::{Cursor, ParseResult};
use super::expr::into_call;
use super::reserved::is_reserved;
use super::token::{self, Lexeme, Token};
use crate::syntax::ast::{Binder, Domain, Expr, Formula, Quantifier, SpannedExpr, Stmt, at};
use crate::syntax::diagnostic::Diagnostic;

/// Parses the condition of a property, which may span several lines.
///
/// # Errors
/// The first syntax error.
pub fn parse_condition(text: &str) -> Result<SpannedExpr, Diagnostic> {
    whole(&lexemes(text)?, Cursor::expr)
}

/// Parses the value of `for-each`, such as `c in worker`.
///
/// # Errors
/// The first syntax error.
pub fn parse_binder(text: &str) -> Result<Binder, Diagnostic> {
    whole(&lexemes(text)?, Cursor::quantifier_binder)
}

fn lexemes(text: &str) -> ParseResult<Vec<Lexeme>> {
    let (lines, errors) = token::lines(text);
    if let Some(error) = errors.into_iter().next() {
        return Err(error);
    }
    Ok(lines.into_iter().flat_map(|it| it.lexemes).collect())
}

fn whole<'a, T>(
    lexemes: &'a [Lexeme],
    parse: fn(&mut Cursor<'a>) -> ParseResult<T>,
) -> ParseResult<T> {
    let mut line = Cursor::new(lexemes);
    line.in_formula = true;
    let parsed = parse(&mut line)?;
    line.end()?;
    Ok(parsed)
}

impl Cursor<'_> {
    /// Whether the rest of the line is `assert C`, as opposed to a use of a name `assert`. The resolver
    /// decides what the call `assert(x)` means.
    pub(super) fn is_at_assertion(&self) -> bool {
        self.is_at(&["assert"])
            && match self.ahead(1) {
                None | Some(Token::Symbol("=" | "," | "." | "[")) => false,
                Some(Token::Symbol("(")) => {
                    let mut call = Cursor::new(self.rest());
                    call.place().is_err() || !call.is_at_end()
                }
                Some(_) => true,
            }
    }

    pub(super) fn assertion(&mut self) -> ParseResult<Option<Stmt>> {
        if !self.is_at_assertion() {
            return Ok(None);
        }
        let start = self.start();
        let mut call = into_call(at(Expr::Name("assert".into()), self.here()))?;
        self.advance();
        self.in_formula = true;
        call.args.push(self.expr()?);
        Ok(Some(Stmt::Do(at(
            Expr::Call(Box::new(call)),
            self.since(start),
        ))))
    }

    /// The rest of `P implies Q`, which associates to the right.
    pub(super) fn implication(&mut self, premise: SpannedExpr) -> ParseResult<SpannedExpr> {
        let start = premise.span.start;
        let conclusion = self.expr()?;
        Ok(self.formula(Formula::Implies(premise, conclusion), start))
    }

    /// The rest of `c holds LOCK` or `c at LABEL`.
    pub(super) fn client_predicate(
        &mut self,
        client: &SpannedExpr,
    ) -> ParseResult<Option<SpannedExpr>> {
        let formula = if self.in_formula && self.take(&["holds"]) {
            let has_lock = self
                .peek_word()
                .is_some_and(|it| !is_reserved(it) && it != "implies");
            Formula::Holds(client.clone(), has_lock.then(|| self.place()).transpose()?)
        } else if self.in_formula && self.take(&["at"]) {
            Formula::At(client.clone(), self.name("a label")?)
        } else {
            return Ok(None);
        };
        Ok(Some(self.formula(formula, client.span.start)))
    }

    /// `all x in D: P`. The body extends as far to the right as possible.
    pub(super) fn quantified(&mut self) -> ParseResult<Option<SpannedExpr>> {
        let has_binder = self.word_ahead(1).is_some_and(|it| !is_reserved(it))
            && self.word_ahead(2) == Some("in");
        let quantifier = match self.peek_word() {
            Some("all") if has_binder || self.in_formula => Quantifier::All,
            Some("some") if has_binder => Quantifier::Some,
            Some("count") if has_binder => Quantifier::Count,
            _ => return Ok(None),
        };
        let start = self.start();
        self.advance();
        let outer = std::mem::replace(&mut self.in_formula, true);
        let binder = self.nested(Cursor::quantifier_binder)?;
        self.expect_symbol(":")?;
        let body = self.expr()?;
        self.in_formula = outer;
        if ["<", "<=", ">", ">="]
            .iter()
            .any(|it| self.is_at_symbol(it))
            || self.is_at(&["is"])
        {
            let help = "put the quantifier in parentheses: `(count c in client: c holds) <= 1`";
            return Err(self
                .unexpected("the end of the quantifier")
                .help([help.into()]));
        }
        Ok(Some(self.formula(
            Formula::Quantified(quantifier, binder, body),
            start,
        )))
    }

    fn quantifier_binder(&mut self) -> ParseResult<Binder> {
        let name = self.name("a variable, as in `c in client`")?;
        self.expect(&["in"])?;
        // A service or a client kind can have the name of a type.
        let is_name = matches!(self.ahead(1), None | Some(Token::Symbol(":" | "." | "[")));
        let over = if is_name && !self.is_at(&["client"]) {
            Domain::Members(self.place()?)
        } else {
            self.domain()?
        };
        Ok(Binder { name, over })
    }

    fn formula(&self, formula: Formula, start: usize) -> SpannedExpr {
        at(Expr::Formula(Box::new(formula)), self.since(start))
    }
}
