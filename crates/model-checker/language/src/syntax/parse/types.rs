//! Parser for types, variable declarations and parameter lists.
//!
//! A *choice* is an enumeration of words, such as `waiting or done`. In a declaration, `per` makes the variable a table with an
//! entry for each value of a type, and `guarded by` names the lock that protects the variable.

use super::cursor::{Cursor, ParseResult};
use super::reserved::TYPE_WORDS;
use super::token::Token;
use crate::syntax::ast::{Declaration, Param, Spanned, SpannedExpr, TypeExpr, at};
use crate::syntax::limits;

impl Cursor<'_> {
    pub(super) fn is_type_word(&self) -> bool {
        self.peek_word()
            .is_some_and(|word| TYPE_WORDS.contains(&word))
    }

    pub(super) fn type_(&mut self) -> ParseResult<Spanned<TypeExpr>> {
        if self.is_type_word() {
            return self.simple_type();
        }
        let start = self.start();
        let is_choice =
            matches!(self.ahead(0), Some(Token::Word(_))) && self.word_ahead(1) == Some("or");
        if is_choice {
            let mut words = vec![self.name("a word as a value of the choice")?];
            while self.take(&["or"]) {
                limits::WORDS.check(words.len() + 1, &self.here())?;
                words.push(self.name("a word as a value of the choice")?);
            }
            return Ok(at(TypeExpr::Choice(words), self.since(start)));
        }
        self.simple_type()
    }

    /// A type that is not a choice of words.
    pub(super) fn simple_type(&mut self) -> ParseResult<Spanned<TypeExpr>> {
        self.nested(|line| {
            let start = line.start();
            let ty = line.type_by_word()?;
            Ok(at(ty, line.since(start)))
        })
    }

    fn type_by_word(&mut self) -> ParseResult<TypeExpr> {
        if self.take(&["yes"]) {
            self.expect_symbol("/")?;
            self.expect(&["no"])?;
            return Ok(TypeExpr::YesNo);
        }
        if self.take(&["copy"]) {
            self.expect(&["of"])?;
            return Ok(TypeExpr::Copy(Box::new(self.place()?)));
        }
        if self.take(&["server"]) {
            let of = self.after("of", |it| it.name("the name of a service"))?;
            return Ok(TypeExpr::Server(of));
        }
        if self.take(&["queue", "of"]) {
            return Ok(TypeExpr::Queue(self.simple_type()?.into(), self.at_most()?));
        }
        if self.take(&["set", "of"]) {
            return Ok(TypeExpr::Set(self.simple_type()?.into(), self.at_most()?));
        }
        if self.take(&["shared", "grant"]) {
            let permits = self.at_most()?;
            let excluding = self.after("excluding", |it| it.name("the name of a grant"))?;
            return Ok(TypeExpr::SharedGrant { permits, excluding });
        }
        let plain = [
            ("client", TypeExpr::Client),
            ("id", TypeExpr::Id),
            ("counter", TypeExpr::Counter),
            ("timer", TypeExpr::Timer),
            ("instant", TypeExpr::Instant),
            ("grant", TypeExpr::Grant),
            ("data", TypeExpr::Data),
        ];
        for (word, ty) in plain {
            if self.take(&[word]) {
                return Ok(ty);
            }
        }
        self.range_or_name()
    }

    /// Parses an optional capacity, `at most N`.
    fn at_most(&mut self) -> ParseResult<Option<Box<SpannedExpr>>> {
        let bound = self.take(&["at", "most"]).then(|| self.sum());
        Ok(bound.transpose()?.map(Box::new))
    }

    /// Parses a range such as `0..ttl`, or the name of a type that the model declares.
    fn range_or_name(&mut self) -> ParseResult<TypeExpr> {
        // A word is the name of a type unless the next symbol makes it the start of a range's lower bound.
        let is_lone_word = matches!(self.ahead(0), Some(Token::Word(_)))
            && !matches!(
                self.ahead(1),
                Some(Token::Symbol(".." | "+" | "-" | "*" | "/" | "(" | "."))
            );
        if is_lone_word && !self.is_at(&["now"]) {
            let name = self.name("a type")?;
            return Ok(TypeExpr::Named(name.node));
        }
        if self.is_at_end() {
            return Err(self.unexpected("a type").note(ALLOWED));
        }
        let low = self.sum().map_err(|error| error.note(ALLOWED))?;
        if !self.eat_symbol("..") {
            return Err(self.unexpected("`..` and the highest number").note(ALLOWED));
        }
        let high = self.sum()?;
        Ok(TypeExpr::Range(Box::new(low), Box::new(high)))
    }

    /// Parses `name: type [per client] [guarded by lock] [= initial]`.
    pub(super) fn declaration(&mut self) -> ParseResult<Declaration> {
        let name = self.name("the name of a variable")?;
        self.expect_symbol(":")?;
        let ty = self.type_()?;
        let mut per = Vec::new();
        while self.take(&["per"]) {
            limits::DIMENSIONS.check(per.len() + 1, &self.here())?;
            per.push(self.type_()?);
        }
        let guarded_by = if self.take(&["guarded", "by"]) {
            Some(self.place()?)
        } else {
            None
        };
        let initial = match self.eat_symbol("=") {
            // `= any` lets the variable start with any value of its type.
            true if self.is_at(&["any"]) && self.ahead(1).is_none() => {
                let span = self.here();
                self.advance();
                Some(at(crate::syntax::ast::Expr::Name("any".to_string()), span))
            }
            true => Some(self.expr()?),
            false => None,
        };
        self.end()?;
        Ok(Declaration {
            name,
            ty,
            per,
            guarded_by,
            initial,
        })
    }

    /// Parses a list of parameters such as `(v: id, rest-of: 0..ttl)`. The list may be left out.
    pub(super) fn params(&mut self) -> ParseResult<Vec<Param>> {
        if !self.eat_symbol("(") {
            return Ok(Vec::new());
        }
        self.until_closed(|line| {
            let name = line.name("the name of an argument")?;
            line.expect_symbol(":")?;
            let ty = line.type_()?;
            Ok(Param { name, ty })
        })
    }
}

const ALLOWED: &str = "the types are yes/no, ranges such as 0..9, choices such as `waiting or done`, client, \
     server, id, counter, timer, instant, grant, data, `copy of store.value`, \
     `queue of T at most n`, `set of T at most n`, and records";
