//! Recursive-descent parser for expressions, with one function per precedence level.
//!
//! A *call clause* follows a call and says which servers it goes to, how many must answer, or when it times out: `at`, `to`, `from`
//! or `within`. These words also occur in statements, so the cursor's `before_clause` is set where they belong to an enclosing
//! construct. `in_formula` is set in properties and assertions, which have further operators and no calls.

use super::cursor::{Cursor, ParseResult};
use super::token::Token;
use crate::syntax::ast::{
    Aggregate, BinaryOp, Call, CallTarget, Domain, Expr, Formula, Name, Pick, Quorum, Span,
    Spanned, SpannedExpr, StateWord, TypeExpr, at,
};
use crate::syntax::diagnostic::Diagnostic;

const EXPECTED_VALUE: &str =
    "a value: a name, a number, a call, `yes`, `no`, `nobody`, `none`, `me`, …";

impl Cursor<'_> {
    /// The conditional `a if C else b` has the lowest precedence.
    pub(super) fn expr(&mut self) -> ParseResult<SpannedExpr> {
        self.nested(|line| {
            let start = line.start();
            let value = line.or()?;
            if line.in_formula && line.take(&["implies"]) {
                return line.implication(value);
            }
            if !line.is_at(&["if"]) {
                return Ok(value);
            }
            line.advance();
            let condition = line.or()?;
            line.expect(&["else"])?;
            let otherwise = line.expr()?;
            let choice = Expr::Choose(Box::new(value), Box::new(condition), Box::new(otherwise));
            Ok(at(choice, line.since(start)))
        })
    }

    /// An expression between brackets, which no clause of an enclosing construct can follow.
    fn bracketed(&mut self) -> ParseResult<SpannedExpr> {
        self.with_before_clause(false, Cursor::expr)
    }

    /// An expression without a top-level conditional.
    pub(super) fn or(&mut self) -> ParseResult<SpannedExpr> {
        self.chain(&[("or", BinaryOp::Or)], Cursor::and)
    }

    fn and(&mut self) -> ParseResult<SpannedExpr> {
        self.chain(&[("and", BinaryOp::And)], Cursor::not)
    }

    fn not(&mut self) -> ParseResult<SpannedExpr> {
        if !self.is_at(&["not"]) {
            return self.comparison();
        }
        self.nested(|line| {
            let start = line.start();
            line.advance();
            let inner = line.not()?;
            Ok(at(Expr::Not(Box::new(inner)), line.since(start)))
        })
    }

    fn comparison(&mut self) -> ParseResult<SpannedExpr> {
        let start = self.start();
        let one = self.sum()?;
        if let Some(predicate) = self.client_predicate(&one)? {
            return Ok(predicate);
        }
        let op_span = self.here();
        let has_is = self.take(&["is"]);
        let negated = (has_is || self.is_at(&["not", "in"])) && self.take(&["not"]);
        if self.take(&["in"]) {
            let within = Expr::In(Box::new(one), Box::new(self.sum()?), negated);
            return Ok(at(within, self.since(start)));
        }
        if has_is && let Some(word) = self.state_word() {
            let state = Expr::IsState(Box::new(one), word, negated);
            return Ok(at(state, self.since(start)));
        }
        let orders = [
            ("<=", BinaryOp::AtMost),
            (">=", BinaryOp::AtLeast),
            ("<", BinaryOp::Less),
            (">", BinaryOp::Greater),
        ];
        let op = match has_is {
            true if negated => BinaryOp::IsNot,
            true => BinaryOp::Is,
            false => match orders.into_iter().find(|it| self.eat_symbol(it.0)) {
                Some((_, op)) => op,
                None => return Ok(one),
            },
        };
        let binary = Expr::Binary(Box::new(one), at(op, op_span), Box::new(self.sum()?));
        Ok(at(binary, self.since(start)))
    }

    /// Parses `running`, `over`, `empty` or a similar word, unless a following `.`, `[` or `(` shows that the word is a name.
    fn state_word(&mut self) -> Option<Spanned<StateWord>> {
        let word = match self.peek_word()? {
            "running" => StateWord::Running,
            "over" => StateWord::Over,
            "stopped" => StateWord::Stopped,
            "up" => StateWord::Up,
            "down" => StateWord::Down,
            "empty" => StateWord::Empty,
            _ => return None,
        };
        if matches!(self.ahead(1), Some(Token::Symbol("." | "[" | "("))) {
            return None;
        }
        let span = self.here();
        self.advance();
        Some(at(word, span))
    }

    pub(super) fn sum(&mut self) -> ParseResult<SpannedExpr> {
        self.chain(
            &[("+", BinaryOp::Plus), ("-", BinaryOp::Minus)],
            Cursor::product,
        )
    }

    fn product(&mut self) -> ParseResult<SpannedExpr> {
        self.chain(
            &[("*", BinaryOp::Times), ("/", BinaryOp::Over)],
            Cursor::unary,
        )
    }

    fn unary(&mut self) -> ParseResult<SpannedExpr> {
        if !self.is_at_symbol("-") {
            return self.called();
        }
        self.nested(|line| {
            let start = line.start();
            line.advance();
            let inner = line.unary()?;
            Ok(at(Expr::Minus(Box::new(inner)), line.since(start)))
        })
    }

    /// A postfix expression with optional call clauses.
    fn called(&mut self) -> ParseResult<SpannedExpr> {
        let start = self.start();
        let value = self.place()?;
        let begins_suffix = ["at", "to", "from", "within"]
            .iter()
            .any(|word| self.is_at(&[word]));
        // A call without arguments looks like a field, so `lock.acquire` becomes a call here only if a clause follows it.
        let can_be_call = match &value.node {
            Expr::Field(base, _) => {
                !self.before_clause && matches!(base.node, Expr::Name(_) | Expr::Index(..))
            }
            node => matches!(node, Expr::Call(_)),
        };
        if !begins_suffix || !can_be_call || self.in_formula {
            return Ok(value);
        }
        let mut call = into_call(value)?;
        self.nested(|line| line.with_before_clause(true, |it| it.suffixes(&mut call)))?;
        Ok(at(Expr::Call(Box::new(call)), self.since(start)))
    }

    /// A primary expression with fields, indexes and arguments, but no call clauses.
    pub(super) fn place(&mut self) -> ParseResult<SpannedExpr> {
        let start = self.start();
        // Measure the height of this operand's syntax tree alone, and then keep the maximum with the earlier operands.
        let siblings = std::mem::take(&mut self.height);
        let mut value = self.primary()?;
        loop {
            if self.eat_symbol(".") {
                let name = self.field_name()?;
                value = at(Expr::Field(Box::new(value), name), self.since(start));
            } else if self.eat_symbol("[") {
                let index = self.bracketed()?;
                self.expect_symbol("]")?;
                value = at(
                    Expr::Index(Box::new(value), Box::new(index)),
                    self.since(start),
                );
            } else if self.is_at_symbol("(")
                && matches!(value.node, Expr::Name(_) | Expr::Field(..))
            {
                value = self.arguments(value, start)?;
            } else {
                self.height = self.height.max(siblings);
                return Ok(value);
            }
            self.add_height(1)?;
        }
    }

    /// Parses the name of a field or an operation. Unlike other names, it may be a reserved word.
    fn field_name(&mut self) -> ParseResult<Name> {
        match self.ahead(0) {
            Some(Token::Word(word)) => {
                let span = self.here();
                self.advance();
                Ok(at(word.clone(), span))
            }
            _ => Err(self.unexpected("the name of a field or an operation")),
        }
    }

    /// `(a, b)` of a call, or `(name: v, done: no)` of a record.
    fn arguments(&mut self, callee: SpannedExpr, start: usize) -> ParseResult<SpannedExpr> {
        self.expect_symbol("(")?;
        let is_record = matches!(self.ahead(0), Some(Token::Word(_)))
            && matches!(self.ahead(1), Some(Token::Symbol(":")));
        if is_record {
            return self.record(callee, start);
        }
        let args = self.until_closed(Cursor::bracketed)?;
        let mut call = into_call(callee)?;
        call.args = args;
        Ok(at(Expr::Call(Box::new(call)), self.since(start)))
    }

    fn record(&mut self, callee: SpannedExpr, start: usize) -> ParseResult<SpannedExpr> {
        let Expr::Name(name) = callee.node else {
            return Err(Diagnostic::new(
                callee.span,
                "only a record can have named fields",
                "expected the name of a record",
            ));
        };
        let fields = self.until_closed(|line| {
            let field = line.field_name()?;
            line.expect_symbol(":")?;
            Ok((field, line.bracketed()?))
        })?;
        let name = at(name, callee.span);
        Ok(at(Expr::Record(name, fields), self.since(start)))
    }

    fn primary(&mut self) -> ParseResult<SpannedExpr> {
        let start = self.start();
        match self.ahead(0) {
            Some(Token::Number(number)) => {
                self.advance();
                Ok(at(Expr::Number(*number), self.since(start)))
            }
            // The syntax tree keeps a duration or a fraction as a name that starts with a digit.
            Some(Token::Duration(text)) => {
                fencepost_document::duration::parse(text)
                    .map_err(|cause| Diagnostic::new(self.here(), cause, "invalid duration"))?;
                self.advance();
                Ok(at(Expr::Name(text.clone()), self.since(start)))
            }
            Some(Token::Fraction(text)) => {
                self.advance();
                Ok(at(Expr::Name(text.clone()), self.since(start)))
            }
            Some(Token::Symbol("(")) => {
                self.advance();
                let inner = self.bracketed()?;
                self.expect_symbol(")")?;
                Ok(at(inner.node, self.since(start)))
            }
            Some(Token::Word(word)) => self.word(word, start),
            _ => Err(self.unexpected(EXPECTED_VALUE)),
        }
    }

    fn word(&mut self, word: &str, start: usize) -> ParseResult<SpannedExpr> {
        let simple = match word {
            "yes" => Some(Expr::Yes),
            "no" => Some(Expr::No),
            "none" | "nobody" => Some(Expr::None),
            "me" => Some(Expr::Me),
            "caller" => Some(Expr::Caller),
            "now" => Some(Expr::Now),
            _ => None,
        };
        if let Some(simple) = simple {
            self.advance();
            return Ok(at(simple, self.since(start)));
        }
        if let Some(quantified) = self.quantified()? {
            return Ok(quantified);
        }
        if self.take(&["fresh", "id"]) {
            return Ok(at(Expr::FreshId, self.since(start)));
        }
        for (words, failure) in [
            (["call", "was", "refused"], Formula::CallWasRefused),
            (["call", "timed", "out"], Formula::CallTimedOut),
        ] {
            if self.take(&words) {
                return Ok(at(Expr::Formula(Box::new(failure)), self.since(start)));
            }
        }
        if let Some(found) = self.of_word(start)? {
            return Ok(found);
        }
        // `first` alone is a name like any other.
        let is_first = self.word_ahead(1) == Some("of") || self.word_ahead(2) == Some("in");
        if self.is_at(&["any"]) || is_first && self.is_at(&["first"]) {
            return self.nested(|line| line.pick(start));
        }
        // `record` can also be a variable name.
        if self.word_ahead(2) == Some("with") && self.take(&["record"]) {
            return self.nested(|line| line.record_with(start));
        }
        if super::reserved::is_reserved(word) {
            return Err(self.unexpected(EXPECTED_VALUE));
        }
        self.advance();
        Ok(at(Expr::Name(word.to_string()), self.since(start)))
    }

    /// `left of t`, `version of d`, `length of q`, `highest of CALL`, …
    fn of_word(&mut self, start: usize) -> ParseResult<Option<SpannedExpr>> {
        if self.word_ahead(1) != Some("of") {
            return Ok(None);
        }
        let gather = match self.peek_word() {
            Some("left" | "version" | "length") => None,
            Some("highest") => Some(Aggregate::Highest),
            Some("lowest") => Some(Aggregate::Lowest),
            Some("count") => Some(Aggregate::Count),
            Some("same") => Some(Aggregate::Same),
            Some("each") => Some(Aggregate::Each),
            _ => return Ok(None),
        };
        let word = self.peek_word();
        self.advance();
        self.advance();
        let gather_span = start..self.since(start).end;
        let Some(gather) = gather else {
            let inner = Box::new(self.nested(Cursor::place)?);
            let found = match word {
                Some("left") => Expr::LeftOf(inner),
                Some("version") => Expr::VersionOf(inner),
                _ => Expr::LengthOf(inner),
            };
            return Ok(Some(at(found, self.since(start))));
        };
        let inner = self.nested(Cursor::called)?;
        // `count of` is the length of a collection, unless its operand can be a call, whose positive answers it then counts.
        if gather == Aggregate::Count
            && (self.in_formula || matches!(inner.node, Expr::Name(_) | Expr::Index(..)))
        {
            return Ok(Some(at(Expr::LengthOf(Box::new(inner)), self.since(start))));
        }
        let mut call = into_call(inner)?;
        call.gather = Some(at(gather, gather_span));
        Ok(Some(at(Expr::Call(Box::new(call)), self.since(start))))
    }

    /// `first of line`, `first p in line where C`, `any p in s where C`, `any server [that is up]`.
    fn pick(&mut self, start: usize) -> ParseResult<SpannedExpr> {
        let first = self.take(&["first"]);
        if !first {
            self.advance();
        }
        let mut pick = Pick {
            first,
            binder: None,
            over: Domain::Members(at(Expr::Error, start..start)),
            condition: None,
        };
        if self.take(&["of"]) {
            pick.over = Domain::Members(self.place()?);
        } else if self.word_ahead(1) == Some("in") {
            pick.binder = Some(self.name("a name for the member")?);
            self.advance();
            pick.over = self.domain()?;
            pick.condition = self.after("where", Cursor::or)?;
        } else {
            pick.over = Domain::Type(self.simple_type()?);
            if self.take(&["that"]) {
                pick.binder = Some(at(THAT.to_string(), self.here()));
                pick.condition = Some(self.that_is()?);
            } else if self.peek_word().is_some() && self.word_ahead(1) == Some("where") {
                pick.binder = Some(self.name("a name for the chosen value")?);
                pick.condition = self.after("where", Cursor::or)?;
            }
        }
        Ok(at(Expr::Pick(Box::new(pick)), self.since(start)))
    }

    /// `that is up`.
    fn that_is(&mut self) -> ParseResult<SpannedExpr> {
        let start = self.start();
        self.expect(&["is"])?;
        let negated = self.take(&["not"]);
        let that = Box::new(at(Expr::Name(THAT.to_string()), start..start));
        match self.state_word() {
            Some(word) => Ok(at(Expr::IsState(that, word, negated), self.since(start))),
            None => Err(self.unexpected("`up` or `down`")),
        }
    }

    /// A range, a type or a collection.
    pub(super) fn domain(&mut self) -> ParseResult<Domain> {
        if self.is_type_word() {
            return Ok(Domain::Type(self.simple_type()?));
        }
        let start = self.start();
        let low = self.sum()?;
        if self.eat_symbol("..") {
            let high = self.sum()?;
            let range = TypeExpr::Range(Box::new(low), Box::new(high));
            return Ok(Domain::Type(at(range, self.since(start))));
        }
        Ok(Domain::Members(low))
    }

    /// `record job with name = v, done = no`.
    fn record_with(&mut self, start: usize) -> ParseResult<SpannedExpr> {
        let name = self.name("the name of a record")?;
        let mut fields = Vec::new();
        if self.take(&["with"]) {
            loop {
                let field = self.field_name()?;
                self.expect_symbol("=")?;
                fields.push((field, self.or()?));
                if !self.eat_symbol(",") {
                    break;
                }
            }
        }
        Ok(at(Expr::Record(name, fields), self.since(start)))
    }

    /// `at S`, `to all`, `from majority`, `within d`, in any order.
    pub(super) fn suffixes(&mut self, call: &mut Call) -> ParseResult<()> {
        loop {
            if self.take(&["at"]) {
                call.to = self.server()?;
            } else if self.take(&["to"]) {
                call.to = self.call_target()?;
            } else if self.take(&["from"]) {
                call.enough = Some(self.quorum()?);
            } else if self.take(&["within"]) {
                call.within = Some(Box::new(self.sum()?));
            } else {
                return Ok(());
            }
        }
    }

    fn server(&mut self) -> ParseResult<CallTarget> {
        if self.take(&["any", "server"]) {
            return Ok(CallTarget::AnyOne);
        }
        self.take(&["server"]);
        Ok(CallTarget::At(Box::new(self.sum()?)))
    }

    fn call_target(&mut self) -> ParseResult<CallTarget> {
        if self.take(&["all"]) {
            Ok(CallTarget::All)
        } else if self.take(&["others"]) {
            Ok(CallTarget::Others)
        } else if self.take(&["those", "where"]) {
            Ok(CallTarget::Those(Box::new(self.or()?)))
        } else if self.take(&["any", "server"]) {
            Ok(CallTarget::AnyOne)
        } else {
            self.take(&["server"]);
            Ok(CallTarget::To(Box::new(self.place()?)))
        }
    }

    fn quorum(&mut self) -> ParseResult<Quorum> {
        if self.take(&["majority"]) {
            Ok(Quorum::Majority)
        } else if self.take(&["all"]) {
            Ok(Quorum::All)
        } else if self.take(&["any"]) {
            Ok(Quorum::Any)
        } else {
            Ok(Quorum::Number(Box::new(self.sum()?)))
        }
    }

    pub(super) fn call(&mut self) -> ParseResult<Call> {
        let value = self.place()?;
        let mut call = into_call(value)?;
        self.suffixes(&mut call)?;
        Ok(call)
    }
}

/// The implicit bound variable of `any server that is up`.
const THAT: &str = "that";

/// Reinterprets an expression such as `lock.acquire` as a call.
pub(super) fn into_call(value: SpannedExpr) -> ParseResult<Call> {
    match value.node {
        Expr::Call(call) => Ok(*call),
        Expr::Name(name) => Ok(Call::new(None, at(name, value.span), Vec::new())),
        Expr::Field(base, operation) => match base.node {
            Expr::Name(name) => Ok(Call::new(Some(at(name, base.span)), operation, Vec::new())),
            _ => Err(not_a_call(value.span)),
        },
        _ => Err(not_a_call(value.span)),
    }
}

fn not_a_call(span: Span) -> Diagnostic {
    Diagnostic::new(
        span,
        "only service operations can be called",
        "expected `service.operation`",
    )
    .note("to call a specific server, name it after the call, as in `lock.get(key) at lock[1]`")
}
