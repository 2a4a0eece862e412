//! Parses the statements that take no block. `docs/reference/language.md` gives the meaning of each statement.
//!
//! The cursor's methods for operands are named after precedence levels. `place` parses a variable with its fields and indexes, `sum`
//! parses arithmetic, `or` parses a condition, and `expr` parses any expression. A *grant* is an assignment that gives a lock to a
//! client, such as `owner = caller for ttl`.

use fencepost_document::help::Help;

use super::cursor::{Cursor, ParseResult};
use super::expr::into_call;
use super::lookahead::begins_with_keyword;
use super::reserved::STATEMENTS;
use super::token::Token;
use crate::syntax::ast::{
    Basis, Call, Expr, Formula, Guard, MaxWait, Spanned, SpannedExpr, Stmt, at,
};
use crate::syntax::diagnostic::Diagnostic;
use crate::syntax::hints;

impl Cursor<'_> {
    pub(super) fn simple(&mut self) -> ParseResult<Stmt> {
        if let Some(assertion) = self.assertion()? {
            return Ok(assertion);
        }
        if let Some(statement) = self.by_keyword()? {
            return Ok(statement);
        }
        self.assignment_or_call()
    }

    fn by_keyword(&mut self) -> ParseResult<Option<Stmt>> {
        if !begins_with_keyword(self.rest()) {
            return Ok(None);
        }
        if self.is_at(&["go"]) {
            self.expect(&["go", "to"])?;
            return Ok(Some(Stmt::GoTo(self.name("a label")?)));
        }
        let (before, span, keyword) = (self.mark(), self.here(), self.peek_word());
        self.advance();
        let statement = match keyword {
            Some("refuse") => Stmt::Refuse(self.guard()?),
            Some("no") if self.take(&["answer"]) => Stmt::NoAnswer(self.guard()?),
            Some("return") => Stmt::Return(self.list_to_end()?),
            Some("raise") => Stmt::Raise(self.place()?),
            Some("start") => self.start_()?,
            Some("stop") => Stmt::Stop(self.optional_place()?),
            Some("push") => self.push()?,
            Some("remove") => {
                let value = self.sum_without_call()?;
                self.expect(&["from"])?;
                Stmt::Remove {
                    value,
                    from: self.place()?,
                }
            }
            Some("read") => Stmt::Read(self.place()?),
            Some("write") => {
                let data = self.place()?;
                Stmt::Write {
                    data,
                    basis: self.basis()?,
                }
            }
            Some("revoke") => Stmt::Revoke(self.place()?),
            Some("send") => Stmt::Send(self.call()?),
            Some("retry") => self.retry()?,
            Some("notify") => self.notify()?,
            Some("await") => self.await_(Vec::new())?,
            Some("break") => Stmt::Break,
            Some("continue") => Stmt::Continue,
            Some("wait") => self.wait()?,
            Some("want") => Stmt::Want(self.optional_place()?),
            Some("drop") => Stmt::Drop(self.optional_place()?),
            Some("hold") => self.hold()?,
            // A procedure may have this name, so the resolver decides whether it is a call.
            Some("under") if !self.ends_after(0) => {
                let call = Call::new(None, at("under".into(), span.clone()), vec![self.place()?]);
                Stmt::Do(at(Expr::Call(Box::new(call)), self.since(span.start)))
            }
            Some("serve") => Stmt::Serve(self.place()?),
            Some("effect") => {
                let name = self.name("the name of the effect")?;
                let job = self.after("for", Cursor::or)?;
                Stmt::Effect { name, job }
            }
            _ => {
                self.rewind(before);
                return Ok(None);
            }
        };
        Ok(Some(statement))
    }

    fn guard(&mut self) -> ParseResult<Guard> {
        if self.is_at_end() {
            Ok(Guard::Always)
        } else if self.take(&["if"]) {
            Ok(Guard::If(self.or()?))
        } else if self.take(&["unless"]) {
            Ok(Guard::Unless(self.or()?))
        } else if self.take(&["while"]) {
            Ok(Guard::While(self.or()?))
        } else {
            Err(self.unexpected("`if`, `unless`, `while`, or the end of the line"))
        }
    }

    fn list_to_end(&mut self) -> ParseResult<Vec<SpannedExpr>> {
        let mut values = Vec::new();
        while !self.is_at_end() {
            values.push(self.expr()?);
            if !self.eat_symbol(",") {
                break;
            }
        }
        Ok(values)
    }

    fn start_(&mut self) -> ParseResult<Stmt> {
        let place = self.place()?;
        if self.take(&["for"]) {
            return Ok(Stmt::StartTimer {
                timer: place,
                length: self.sum()?,
            });
        }
        match place.node {
            Expr::Name(name) => Ok(Stmt::StartThread(at(name, place.span))),
            _ => Err(self.unexpected("`for` and the duration of the timer")),
        }
    }

    /// Parses an operand before `to` or `from`. These words belong to the statement here, and must not be parsed as clauses of a
    /// call.
    fn sum_without_call(&mut self) -> ParseResult<SpannedExpr> {
        self.with_before_clause(true, Cursor::place)
    }

    fn optional_place(&mut self) -> ParseResult<Option<SpannedExpr>> {
        if self.is_at_end() {
            Ok(None)
        } else {
            Ok(Some(self.place()?))
        }
    }

    fn basis(&mut self) -> ParseResult<Basis> {
        if self.take(&["blind"]) {
            Ok(Basis::Blind)
        } else if self.take(&["from"]) {
            Ok(Basis::Copy(self.place()?))
        } else {
            Ok(Basis::LastRead)
        }
    }

    fn retry(&mut self) -> ParseResult<Stmt> {
        let mut targets = Vec::new();
        if self.has_symbol("=") {
            targets = self.targets()?;
            self.expect_symbol("=")?;
        }
        let call = into_call(self.or()?)?;
        if self.take(&["every"]) {
            let interval = self.interval()?;
            return Ok(Stmt::RetryEvery {
                targets,
                call,
                interval,
            });
        }
        Ok(Stmt::Retry { targets, call })
    }

    /// `200ms`, or `1s doubling to 16s`.
    fn interval(&mut self) -> ParseResult<SpannedExpr> {
        let first = self.expr()?;
        if !self.take(&["doubling"]) {
            return Ok(first);
        }
        self.expect(&["to"])?;
        let cap = self.expr()?;
        let span = first.span.start..cap.span.end;
        let doubling = Formula::Doubling(first, cap);
        Ok(at(Expr::Formula(doubling.into()), span))
    }

    fn has_symbol(&self, symbol: &str) -> bool {
        self.rest()
            .iter()
            .any(|lexeme| matches!(&lexeme.token, Token::Symbol(it) if *it == symbol))
    }

    fn targets(&mut self) -> ParseResult<Vec<SpannedExpr>> {
        let mut targets = vec![self.place()?];
        while self.eat_symbol(",") {
            targets.push(self.place()?);
        }
        Ok(targets)
    }

    fn notify(&mut self) -> ParseResult<Stmt> {
        let client = self.place()?;
        self.expect(&["of"])?;
        let notice = self.name("the name of a notice")?;
        let value = if self.is_at_end() || self.is_at(&["within"]) {
            None
        } else {
            Some(self.with_before_clause(true, Cursor::sum)?)
        };
        let within = self.after("within", Cursor::sum)?;
        Ok(Stmt::Notify {
            client,
            notice,
            value,
            within,
        })
    }

    fn await_(&mut self, targets: Vec<SpannedExpr>) -> ParseResult<Stmt> {
        let notice = self.name("the name of a notice")?;
        let within = self.after("within", Cursor::sum)?;
        Ok(Stmt::Await {
            targets,
            notice,
            within,
        })
    }

    fn wait(&mut self) -> ParseResult<Stmt> {
        if self.take(&["until"]) {
            return Ok(Stmt::WaitUntil(self.or()?));
        }
        if self.is_at(&["any"]) && self.ends_after(1) {
            self.advance();
            return Ok(Stmt::WaitAny);
        }
        let least = self.sum()?;
        let most = match self.eat_symbol("..") {
            false => None,
            true if self.take(&["any"]) => Some(MaxWait::Any),
            true => Some(MaxWait::Ticks(self.sum()?)),
        };
        Ok(Stmt::Wait { least, most })
    }

    fn hold(&mut self) -> ParseResult<Stmt> {
        let is_clause = |line: &Self| line.is_at(&["while"]) || line.is_at(&["with"]);
        let lock = if self.is_at_end() || is_clause(self) {
            None
        } else {
            Some(self.place()?)
        };
        let (mut while_, mut with) = (None, None);
        loop {
            if while_.is_none() && self.take(&["while"]) {
                while_ = Some(self.place()?);
            } else if with.is_none() && self.take(&["with"]) {
                with = Some(self.sum()?);
            } else {
                return Ok(Stmt::Hold { lock, while_, with });
            }
        }
    }

    fn assignment_or_call(&mut self) -> ParseResult<Stmt> {
        let begin = self.here();
        let first_word = self.peek_word().map(str::to_string);
        if !self.has_symbol("=") {
            let value = self.or();
            return match value {
                Ok(value) if is_call(&value) && self.ends_after(0) => Ok(Stmt::Do(value)),
                Ok(value) if self.is_at_end() => Err(Diagnostic::new(
                    value.span.clone(),
                    "this does nothing",
                    "expected a statement",
                )),
                Ok(Spanned {
                    node: Expr::Call(_) | Expr::Field(..),
                    ..
                }) => Err(self.unexpected("the end of the line")),
                Ok(_) | Err(_) => Err(self.not_a_statement(begin, first_word.as_deref())),
            };
        }
        let targets = self.targets()?;
        self.expect_symbol("=")?;
        if self.take(&["await"]) {
            return self.await_(targets);
        }
        if self.take(&["copy", "of"]) {
            return self.grant(targets, true);
        }
        // Only a `for` or `promised` after the value shows that this is a grant, so the value is then parsed again.
        let before = self.mark();
        let value = self.expr()?;
        if self.is_at(&["for"]) || self.is_at(&["promised"]) {
            self.rewind(before);
            return self.grant(targets, false);
        }
        Ok(Stmt::Assign { targets, value })
    }

    /// Parses the rest of `owner = caller for ttl promised p`, after `=` or `copy of`. `joins` says that there was a `copy of`,
    /// which replicates an existing lease.
    fn grant(&mut self, targets: Vec<SpannedExpr>, joins: bool) -> ParseResult<Stmt> {
        let Ok([target]) = <[SpannedExpr; 1]>::try_from(targets) else {
            return Err(self.unexpected("a single variable for the lock that is granted"));
        };
        let to = self.or()?;
        let length = self.after("for", Cursor::sum)?;
        let promised = self.after("promised", Cursor::sum)?;
        Ok(Stmt::Grant {
            target,
            to,
            joins,
            length,
            promised,
        })
    }

    /// Parses `push x to q`. With `copy of`, `for` or `promised`, it grants a shared lock, and becomes a grant of the entry `q[x]`.
    fn push(&mut self) -> ParseResult<Stmt> {
        let joins = self.take(&["copy", "of"]);
        let value = self.sum_without_call()?;
        self.expect(&["to"])?;
        let target = self.place()?;
        let length = self.after("for", Cursor::sum)?;
        let promised = self.after("promised", Cursor::sum)?;
        Ok(if joins || length.is_some() || promised.is_some() {
            Stmt::Grant {
                target: Spanned {
                    span: target.span.clone(),
                    node: Expr::Index(Box::new(target), Box::new(value.clone())),
                },
                to: value,
                joins,
                length,
                promised,
            }
        } else {
            Stmt::Push { value, to: target }
        })
    }

    fn not_a_statement(&self, span: std::ops::Range<usize>, word: Option<&str>) -> Diagnostic {
        let title = match word {
            Some(word) => format!("invalid statement starting with `{word}`"),
            None => "invalid statement".to_string(),
        };
        let near = word.and_then(|word| nearest(word, &STATEMENTS));
        let near = near.map(|near| Help::replace("did you mean `{}`?", &[near]));
        let foreign = word.and_then(hints::instead_of);
        Diagnostic::new(span, title, "not understood")
            .note(
                "each line must be a statement (such as `refuse`, `return`, `write`, `wait` or \
                 `hold`), an assignment or a call",
            )
            .help(foreign.or(near))
    }
}

fn is_call(value: &SpannedExpr) -> bool {
    matches!(value.node, Expr::Call(_) | Expr::Name(_) | Expr::Field(..))
}

/// The word that is closest to `written`, if it is at most two edits away and `written` has at least three bytes.
fn nearest<'a>(written: &str, words: &[&'a str]) -> Option<&'a str> {
    let distance = |word: &&&str| strsim::damerau_levenshtein(written, word);
    let near = words.iter().min_by_key(distance)?;
    (distance(&near) <= 2 && written.len() > 2).then_some(*near)
}
