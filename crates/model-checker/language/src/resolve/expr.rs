//! Type-checks expressions and lowers them from the syntax tree to the program's own expressions.
//!
//! Constants are folded. A call is *hoisted*: it becomes an instruction before the expression that uses its result. Where that is
//! not possible, `no_calls` has the error to report. `dead` is set in code that constants make unreachable. An expression has the
//! type `Unknown` after an error, or while its type has not been inferred yet.
//!
//! A *timed* model has real durations instead of ticks, and represents a duration as an index into a sorted table. A *place* is a
//! variable or a part of a variable. A *choice* is an enumeration of words. A *counter* is an unbounded number without arithmetic,
//! such as a fencing token. An *instant* is a clock reading, and a *grant* is a variable that stores the holder of a lock.

use fencepost_document::help::Help;
use fencepost_document::wording::{listed, quoted};

use super::counters::NO_NUMERIC_VALUE;
use super::durations::Usage;
use super::lower::{Binding, Context, Lower, ResolvedPlace, Symbol, Typed, with_stack};
use super::number::to_id;
use super::types::{
    Ty, can_be_none, how_to_avoid_none, is_assignable, number, optional, type_name,
};
use super::{clocks, constant, type_exprs};
use crate::program::{Base, Domain, Expr, Literal, Place, ServerId, Type};
use crate::resolve::declaration::{Constant, Parameter};
use crate::syntax::ast::{self, BinaryOp, Spanned, SpannedExpr};

impl Lower<'_, '_> {
    /// Lowers an expression. `expected` is only a hint, for example for a word of a choice, and is not enforced.
    pub(super) fn expr(&mut self, expr: &SpannedExpr, expected: Option<&Type>) -> Typed {
        self.env.code_size += 1;
        let typed = with_stack(|| match self.context {
            Context::Property => self.property_expr(expr, expected),
            _ => self.expr_node(expr, expected),
        });
        if typed.ty == Ty::Unknown {
            self.omit(&expr.span);
        }
        self.as_server_if_expected(expr, typed, expected)
    }

    pub(super) fn expr_node(&mut self, expr: &SpannedExpr, expected: Option<&Type>) -> Typed {
        if let Some(folded) = self.fold(expr, expected, Usage::Value) {
            return folded;
        }
        let span = &expr.span;
        match &expr.node {
            ast::Expr::Number(value) => self.constant_number(*value, span),
            ast::Expr::Yes => Typed::yes_no(Expr::Value(Literal::YesNo(true))),
            ast::Expr::No => Typed::yes_no(Expr::Value(Literal::YesNo(false))),
            ast::Expr::None => Typed::none(),
            ast::Expr::Me => match self.context.service() {
                Some(service) => Typed::new(Expr::MeServer, Type::Server(to_id(service))),
                None => Typed::new(Expr::MeClient, Type::Client),
            },
            ast::Expr::Caller => self.caller(expr),
            ast::Expr::Now => Typed::new(Expr::Now, Type::Instant { past: 0, ahead: 0 }),
            ast::Expr::Name(name) => self.name(name, expr, expected),
            ast::Expr::Index(base, index) => match self.as_service(base) {
                Some(service) => self.numbered_server(service, index),
                None => self.loaded(expr),
            },
            ast::Expr::Field(..) => match self.as_call(expr) {
                Some(call) => self.call_in_expression(&call, expr, expected),
                None => self.loaded(expr),
            },
            ast::Expr::Not(inner) => negated(self.yes_no(inner)),
            ast::Expr::Minus(inner) => self.minus(inner, span),
            ast::Expr::Binary(left, operator, right) => self.binary(expr, left, operator, right),
            ast::Expr::IsState(of, word, not) => {
                let typed = self.is_state(of, word);
                if *not { negated(typed) } else { typed }
            }
            ast::Expr::In(member, of, not) => {
                let typed = self.is_in(member, of);
                if *not { negated(typed) } else { typed }
            }
            ast::Expr::LeftOf(of) if self.is_timed() => {
                // A timed model does not allow `left of` in this position. In unreachable code it is not an error, and counts as a
                // read.
                self.left_of(of);
                self.misplaced_remainder(span)
            }
            ast::Expr::LeftOf(of) => self.left_of(of),
            ast::Expr::VersionOf(of) => self.version_of(of),
            ast::Expr::LengthOf(of) => match self.collection(of) {
                Some((place, _, max)) => {
                    Typed::new(Expr::LengthOf(place), number(0, i32::from(max)))
                }
                None => Typed::unknown(),
            },
            ast::Expr::FreshId => Typed::new(Expr::FreshId, Type::Id),
            ast::Expr::Pick(pick) => match self.as_field_of_first(expr) {
                Some(field) => self.loaded(&field),
                None => self.pick(pick, expr),
            },
            ast::Expr::Call(call) => self.call_in_expression(call, expr, expected),
            ast::Expr::Record(name, fields) => self.record(name, fields, expected),
            ast::Expr::Choose(yes, condition, no) => self.choose(yes, condition, no, expected),
            ast::Expr::Formula(formula) => self.formula(formula, span),
            ast::Expr::Error => self.reported_elsewhere(),
        }
    }

    pub(super) fn yes_no(&mut self, expr: &SpannedExpr) -> Typed {
        let typed = self.expr(expr, Some(&Type::YesNo));
        match &typed.ty {
            Ty::Is(Type::YesNo) | Ty::Unknown => typed,
            Ty::None => self.wrong_type(expr, "none", "a `yes/no` value"),
            Ty::Is(ty) => {
                let maybe = can_be_none(ty);
                let words = type_name(ty);
                let error = self
                    .report
                    .error(&expr.span, format!("this is {words}, not a `yes/no` value"));
                if maybe {
                    error.help("to test whether there is a value, write `… is not none`");
                }
                Typed::unknown()
            }
        }
    }

    fn wrong_type(&mut self, expr: &SpannedExpr, is: &str, expected: &str) -> Typed {
        self.report
            .error(&expr.span, format!("this is {is}, not {expected}"))
            .label(format!("{expected} is expected here"));
        Typed::unknown()
    }

    /// Lowers an expression of a required type. `None` after an error, or if its type is unknown.
    pub(super) fn expected(&mut self, expr: &SpannedExpr, expected: &Type) -> Option<Typed> {
        let typed = self.expr(expr, Some(expected));
        self.check(expr, &typed, expected).then_some(typed)
    }

    /// Whether a lowered expression fits the expected type. A mismatch is reported, unless the expression's type is unknown.
    pub(super) fn check(&mut self, expr: &SpannedExpr, typed: &Typed, expected: &Type) -> bool {
        match &typed.ty {
            Ty::Unknown => false,
            Ty::None if can_be_none(expected) => true,
            Ty::None => {
                self.wrong_type(expr, "none", &type_name(expected));
                false
            }
            Ty::Is(ty) if !is_assignable(expected, ty) => {
                let (is, wanted) = (type_name(ty), type_name(expected));
                if is == wanted {
                    self.report.error(
                        &expr.span,
                        format!("this is {is}, but not of the expected type"),
                    );
                } else {
                    let help = match (ty, expected) {
                        (Type::Number { .. }, Type::Counter(_)) => Some(NO_NUMERIC_VALUE.into()),
                        (_, Type::Server(service)) => Some(self.how_to_name_a_server(*service)),
                        _ => None,
                    };
                    let error = self
                        .report
                        .error(&expr.span, format!("this is {is}, not {wanted}"))
                        .label(format!("{wanted} is expected here"));
                    if let Some(help) = help {
                        error.help(help);
                    }
                }
                false
            }
            Ty::Is(Type::Number { low, high, .. }) => {
                let Type::Number {
                    low: min,
                    high: max,
                    ..
                } = expected
                else {
                    return true;
                };
                if high < min || low > max {
                    let value = if low == high {
                        low.to_string()
                    } else {
                        format!("from {low} to {high}")
                    };
                    self.report.error(
                        &expr.span,
                        format!(
                            "this value is {value}, so it can never be in the range {min}..{max}"
                        ),
                    );
                    return false;
                }
                true
            }
            Ty::Is(_) => true,
        }
    }

    /// Lowers a number. Returns the expression, its lowest possible value and its highest possible value.
    pub(super) fn number(&mut self, expr: &SpannedExpr) -> Option<(Expr, i32, i32)> {
        let typed = self.expr(expr, None);
        self.as_number(expr, typed)
    }

    fn as_number(&mut self, expr: &SpannedExpr, typed: Typed) -> Option<(Expr, i32, i32)> {
        match typed.ty {
            Ty::Is(Type::Number { low, high, .. }) => Some((typed.expr, low, high)),
            Ty::Unknown => None,
            Ty::None => {
                self.wrong_type(expr, "none", "a number");
                None
            }
            Ty::Is(ty) => {
                self.wrong_type(expr, &type_name(&ty), "a number");
                None
            }
        }
    }

    /// The constant `within` of a notification or a `when` rule. It is 0 if there is no such clause, or after an error.
    pub(super) fn max_delay(&mut self, within: Option<&SpannedExpr>) -> u16 {
        if self.is_timed() {
            return within.and_then(|it| self.fixed_duration(it)).unwrap_or(0);
        }
        let Some((ticks, span)) = within.and_then(|it| Some((self.constant(it)?, &it.span))) else {
            return 0;
        };
        u16::try_from(ticks).unwrap_or_else(|_| {
            if !self.dead {
                self.report
                    .error(span, format!("a duration cannot be negative: {ticks}"))
                    .help(Help::replace("write `{}` for no delay", &["within 0"]));
            }
            0
        })
    }

    /// Lowers a length of time. Returns the expression and its largest possible value.
    pub(super) fn ticks(&mut self, expr: &SpannedExpr) -> Option<(Expr, u16)> {
        if self.is_timed() {
            return self.duration(expr);
        }
        let (value, low, high) = self.number(expr)?;
        if high < 0 || (low < 0 && low == high) {
            self.report
                .error(&expr.span, format!("a duration cannot be negative: {low}"));
            return None;
        }
        Some((value, u16::try_from(high).unwrap_or(u16::MAX)))
    }

    fn caller(&mut self, expr: &SpannedExpr) -> Typed {
        if let Context::Operation(..) = self.context {
            return Typed::new(Expr::Caller, Type::Client);
        }
        let error = self
            .report
            .error(&expr.span, "`caller` is not available here")
            .note("only an operation has a caller");
        match self.context {
            Context::Action(_) => {
                error.help("to refer to a client in a rule, write `for any client c, when …`")
            }
            _ => error.help("to refer to the current client, write `me`"),
        };
        Typed::unknown()
    }

    fn name(&mut self, name: &str, expr: &SpannedExpr, expected: Option<&Type>) -> Typed {
        match self.lookup(name) {
            Some(Symbol::Parameter(parameter)) => self.parameter(parameter, &expr.span),
            Some(Symbol::Constant(value, ty)) => Typed::new(Expr::Value(value), ty),
            Some(Symbol::Variable(base)) if self.is_always_none(base) => {
                self.reads(&self.found(base));
                Typed::none()
            }
            Some(Symbol::Variable(_) | Symbol::Member(_)) => self.loaded(expr),
            None => {
                if let Some(Type::Choice { words, .. }) = expected
                    && let Some(position) = words.iter().position(|word| word == name)
                {
                    let ty = Type::Choice {
                        words: words.clone(),
                        optional: false,
                    };
                    return Typed::new(Expr::Value(Literal::Choice(to_id(position))), ty);
                }
                self.unknown_name(name, expr, expected);
                Typed::unknown()
            }
        }
    }

    fn loaded(&mut self, expr: &SpannedExpr) -> Typed {
        match self.place_to_read(expr) {
            Some(found) => self.load(expr, found),
            None => Typed::unknown(),
        }
    }

    fn minus(&mut self, inner: &SpannedExpr, span: &ast::Span) -> Typed {
        let Some((value, low, high)) = self.number(inner) else {
            return Typed::unknown();
        };
        if low == high {
            return self.constant_number(-i64::from(low), span);
        }
        let zero = Expr::Value(Literal::Number(0));
        Typed::new(
            Expr::Minus(Box::new(zero), Box::new(value)),
            number(-high, -low),
        )
    }

    fn binary(
        &mut self,
        expr: &SpannedExpr,
        left: &SpannedExpr,
        operator: &Spanned<BinaryOp>,
        right: &SpannedExpr,
    ) -> Typed {
        match operator.node {
            BinaryOp::And => self.logical(left, right, false),
            BinaryOp::Or => self.logical(left, right, true),
            BinaryOp::Is => self.is(left, right),
            BinaryOp::IsNot => negated(self.is(left, right)),
            BinaryOp::Less => self.less(left, right, false),
            BinaryOp::Greater => self.less(left, right, true),
            BinaryOp::AtMost => negated(self.less(left, right, true)),
            BinaryOp::AtLeast => negated(self.less(left, right, false)),
            BinaryOp::Plus => self.sum(left, right, true),
            BinaryOp::Minus => self.sum(left, right, false),
            BinaryOp::Times | BinaryOp::Over => {
                let parameters = self.text().parameters.clone();
                match constant::number(expr, &parameters, &mut self.env.used) {
                    Ok(value) => self.constant_number(value, &expr.span),
                    Err(error) => {
                        match [left, right].into_iter().find(|it| self.is_counter(it)) {
                            Some(counter) => self.reject_counter_arithmetic(counter, false),
                            None => error.report(self.report),
                        }
                        Typed::unknown()
                    }
                }
            }
        }
    }

    /// Lowers a short-circuit `and` or `or`. `decided_by` is the value of the left operand that decides the result, which is `false`
    /// for `and` and `true` for `or`.
    fn logical(&mut self, left: &SpannedExpr, right: &SpannedExpr, decided_by: bool) -> Typed {
        let one = self.yes_no(left);
        let decided = one.constant() == Some(decided_by);
        let dead = self.dead;
        self.dead = dead || decided;
        let saved = self
            .no_calls
            .replace("a call cannot follow `and` or `or` here; put the call in a separate `if`");
        let other = self.yes_no(right);
        self.no_calls = saved;
        self.dead = dead;
        match (one.constant(), other.constant()) {
            (Some(value), _) if value == decided_by => one,
            (Some(_), _) => other,
            (None, Some(value)) if value != decided_by => one,
            _ => {
                let (one, other) = (Box::new(one.expr), Box::new(other.expr));
                Typed::yes_no(if decided_by {
                    Expr::Or(one, other)
                } else {
                    Expr::And(one, other)
                })
            }
        }
    }

    /// Lowers both operands of a comparison. A bare word of a choice takes its type from the other operand.
    fn sides(&mut self, left: &SpannedExpr, right: &SpannedExpr) -> (Typed, Typed) {
        if self.lacks_words(left) || self.lacks_words(right) {
            return (self.reported_elsewhere(), Typed::unknown());
        }
        if let Some(sides) = self.remainder_sides(left, right) {
            return sides;
        }
        // A literal is a number of steps if the other side is a duration.
        let is_literal = self.is_timed() && matches!(left.node, ast::Expr::Number(_));
        if is_literal || self.is_bare_word(left) && !self.is_bare_word(right) {
            let other = self.expr(right, None);
            let one = self.expr(left, other.ty.known());
            return (one, other);
        }
        let one = self.expr(left, None);
        if self.context == Context::Property && one.ty == Ty::Unknown && self.is_bare_word(right) {
            return (one, Typed::unknown()); // It may be a word of the choice that failed to resolve.
        }
        let other = self.expr(right, one.ty.known());
        (
            self.as_server_if_expected(left, one, other.ty.known()),
            other,
        )
    }

    /// Whether the expression names a choice parameter whose list of words is invalid. Further errors about it are suppressed.
    fn lacks_words(&self, expr: &SpannedExpr) -> bool {
        let lacks = |one: &&Parameter| {
            matches!(one.value, Constant::Word(_))
                && one.value.amount().is_none()
                && one.one_of.is_none()
        };
        match &expr.node {
            ast::Expr::Name(name) => {
                let mut parameters = self.text().parameters.iter().copied();
                parameters.any(|one| one.name == *name && lacks(&one))
            }
            _ => false,
        }
    }

    /// Whether the expression is a name that is not a variable or a parameter, so that it can only be a word of a choice.
    fn is_bare_word(&mut self, expr: &SpannedExpr) -> bool {
        match &expr.node {
            ast::Expr::Name(name) => self.lookup(name).is_none(),
            _ => false,
        }
    }

    fn is(&mut self, left: &SpannedExpr, right: &SpannedExpr) -> Typed {
        let (one, other) = self.sides(left, right);
        match (&one.ty, &other.ty) {
            (Ty::Unknown, _) | (_, Ty::Unknown) => return Typed::unknown(),
            (Ty::None, Ty::None) => return Typed::yes_no(Expr::Value(Literal::YesNo(true))),
            (Ty::None, Ty::Is(ty)) | (Ty::Is(ty), Ty::None) => {
                if !can_be_none(ty) {
                    let span = left.span.start..right.span.end;
                    let error = self.report.error(
                        &span,
                        format!(
                            "{} is never `none`, so this comparison always has the same result",
                            type_name(ty)
                        ),
                    );
                    if self.context != Context::Property
                        && let Some(help) = how_to_avoid_none(ty)
                    {
                        error.help(help);
                    }
                    return Typed::unknown();
                }
            }
            (Ty::Is(ty), Ty::Is(given)) => {
                if !is_assignable(ty, given) && !is_assignable(given, ty) {
                    return self.incomparable(&(left.span.start..right.span.end), ty, given);
                }
                if let Type::Copy(_) | Type::Timer(_) | Type::Table(..) = ty {
                    let words = type_name(ty);
                    let span = left.span.start..right.span.end;
                    self.report
                        .error(&span, format!("{words} cannot be compared"))
                        .note(
                            "instead of snapshots, compare versions (`version of …`); test a \
                             timer with `is running` or `is over`; compare tables entry by entry",
                        );
                    return Typed::unknown();
                }
                let (ty, given) = (ty.clone(), given.clone());
                if !matches!(ty, Type::Instant { .. }) {
                    self.check_comparable(&ty, &(left.span.start..right.span.end));
                }

                self.unify_counters(&ty, &given);
            }
        }
        if let (Expr::Value(one), Expr::Value(other)) = (&one.expr, &other.expr) {
            return Typed::yes_no(Expr::Value(Literal::YesNo(one == other)));
        }
        Typed::yes_no(Expr::Is(Box::new(one.expr), Box::new(other.expr)))
    }

    fn incomparable(&mut self, span: &ast::Span, one: &Type, other: &Type) -> Typed {
        let error = self
            .report
            .error(span, "cannot compare values of different types")
            .label(format!("{} and {}", type_name(one), type_name(other)));
        if let (Type::Counter(_), Type::Number { .. }) | (Type::Number { .. }, Type::Counter(_)) =
            (one, other)
        {
            error.help(NO_NUMERIC_VALUE);
        }
        Typed::unknown()
    }

    /// Lowers `left < right`, or `right < left` if `swapped` is set.
    fn less(&mut self, left: &SpannedExpr, right: &SpannedExpr, swapped: bool) -> Typed {
        let (one, other) = if self.is_timed() {
            self.sides(left, right)
        } else {
            (self.expr(left, None), self.expr(right, None))
        };
        for (side, typed) in [(left, &one), (right, &other)] {
            match &typed.ty {
                Ty::None => {
                    self.report
                        .error(
                            &side.span,
                            "`none` cannot be compared with `<`, `<=`, `>` or `>=`",
                        )
                        .help("to test for `none`, write `is none`");
                    return Typed::unknown();
                }
                Ty::Is(Type::Number { .. } | Type::Counter(_) | Type::Instant { .. })
                | Ty::Unknown => {}
                // The table of durations is sorted, so indexes compare as their durations do.
                _ if typed.is_duration() => {}
                Ty::Is(ty) => {
                    let words = type_name(ty);
                    self.report
                        .error(
                            &side.span,
                            format!("{words} cannot be compared with `<`, `<=`, `>` or `>=`"),
                        )
                        .note("only numbers, counters and instants are ordered");
                    return Typed::unknown();
                }
            }
        }
        let (Ty::Is(ty), Ty::Is(given)) = (one.ty, other.ty) else {
            return Typed::unknown();
        };
        if !is_assignable(&ty, &given) {
            return self.incomparable(&(left.span.start..right.span.end), &ty, &given);
        }

        self.unify_counters(&ty, &given);
        let (one, other) = if swapped {
            (other.expr, one.expr)
        } else {
            (one.expr, other.expr)
        };
        if let (Expr::Value(Literal::Number(one)), Expr::Value(Literal::Number(other))) =
            (&one, &other)
        {
            return Typed::yes_no(Expr::Value(Literal::YesNo(one < other)));
        }
        Typed::yes_no(Expr::Less(Box::new(one), Box::new(other)))
    }

    /// Lowers `left + right`, or `left - right` if `plus` is false.
    fn sum(&mut self, left: &SpannedExpr, right: &SpannedExpr, plus: bool) -> Typed {
        let one = self.expr(left, None);
        if one.is_duration() {
            return self.duration_sum(&one, right, plus, &(left.span.start..right.span.end));
        }
        let Ty::Is(ty) = &one.ty else {
            self.expr(right, None);
            if one.ty == Ty::None {
                self.wrong_type(left, "none", "a number");
            }
            return Typed::unknown();
        };
        if self.is_timed() && matches!(ty, Type::Instant { .. }) {
            return self.instant_sum(one, right, plus);
        }
        if let Type::Counter(_) = ty {
            self.reject_counter_arithmetic(left, plus);
            return Typed::unknown();
        }
        let other = self.expr(right, None);
        if let Ty::Is(Type::Counter(_)) = other.ty {
            self.reject_counter_arithmetic(right, plus);
            return Typed::unknown();
        }
        let Some((other, low, high)) = self.as_number(right, other) else {
            return Typed::unknown();
        };
        match ty {
            Type::Instant { .. } => {
                let by = u16::try_from(low.abs().max(high.abs())).unwrap_or(u16::MAX);
                if by > self.env.shift {
                    self.env.shift = by;
                    self.env.changed = true;
                }
                let ty = ty.clone();
                Typed::new(added(one.expr, other, plus), ty)
            }
            Type::Number {
                low: min,
                high: max,
                ..
            } => {
                let (low, high) = if plus { (low, high) } else { (-high, -low) };
                let (min, max) = (
                    i64::from(*min) + i64::from(low),
                    i64::from(*max) + i64::from(high),
                );
                if let (Expr::Value(Literal::Number(a)), Expr::Value(Literal::Number(b))) =
                    (&one.expr, &other)
                {
                    let span = left.span.start..right.span.end;
                    return self
                        .constant_number(i64::from(if plus { a + b } else { a - b }), &span);
                }
                // The numbers of the language go from -30,000 to 30,000.
                let within = |value: i64| i32::try_from(value.clamp(-30_000, 30_000)).unwrap_or(0);
                Typed::new(
                    added(one.expr, other, plus),
                    number(within(min), within(max)),
                )
            }
            ty => {
                let words = type_name(ty);
                self.wrong_type(left, &words, "a number")
            }
        }
    }

    pub(super) fn timer(&mut self, of: &SpannedExpr) -> Option<Place> {
        let found = self.timer_to_set(of)?;
        self.reads(&found);
        Some(found.place)
    }

    /// Resolves a timer without marking it as read.
    pub(super) fn timer_to_set(&mut self, of: &SpannedExpr) -> Option<ResolvedPlace> {
        let found = self.place(of);
        self.as_timer(found, of)
    }

    pub(super) fn as_timer(
        &mut self,
        found: Option<ResolvedPlace>,
        of: &SpannedExpr,
    ) -> Option<ResolvedPlace> {
        let found = found?;
        match found.ty {
            Ty::Is(Type::Timer(_)) => Some(found),
            Ty::Is(ty) => {
                self.wrong_type(of, &type_name(&ty), "a timer");
                None
            }
            Ty::Unknown | Ty::None => None,
        }
    }

    /// Resolves a collection to its place, element type and capacity.
    pub(super) fn collection(&mut self, of: &SpannedExpr) -> Option<(Place, Type, u8)> {
        let found = self.place_to_read(of)?;
        self.reads(&found);
        match found.ty {
            Ty::Is(Type::Queue(member, max) | Type::Set(member, max)) => {
                Some((found.place, *member, max))
            }
            Ty::Is(ty) if self.env.sharing.holders_of(&ty).is_some() => {
                Some((found.place, Type::Client, to_id(self.env.clients.len())))
            }
            Ty::Is(ty) => {
                self.wrong_type(of, &type_name(&ty), "a queue or a set");
                None
            }
            Ty::Unknown | Ty::None => None,
        }
    }

    fn is_in(&mut self, member: &SpannedExpr, of: &SpannedExpr) -> Typed {
        let Some((place, ty, _)) = self.collection(of) else {
            self.expr(member, None);
            return Typed::unknown();
        };
        self.check_comparable(&ty, &of.span);
        match self.expected(member, &ty) {
            Some(typed) => {
                if let Ty::Is(given) = &typed.ty {
                    self.unify_counters(&ty, &given.clone());
                }
                Typed::yes_no(Expr::In(Box::new(typed.expr), place))
            }
            None => Typed::unknown(),
        }
    }

    /// Lowers `left of`, the remaining time of a timer or a lease. The result is optional if the lease may never expire.
    pub(super) fn left_of(&mut self, of: &SpannedExpr) -> Typed {
        let Some(found) = self.place_to_read(of) else {
            return Typed::unknown();
        };
        self.reads(&found);
        let (max, endless) = match &found.ty {
            Ty::Is(Type::Timer(max)) => (*max, false),
            Ty::Is(Type::Grant(lock)) => {
                let known = self.env.lengths.get(usize::from(*lock));
                known.copied().unwrap_or_default()
            }
            Ty::Unknown | Ty::None => return Typed::unknown(),
            Ty::Is(ty) => return self.wrong_type(of, &type_name(ty), "a timer or a grant"),
        };
        let max = max.saturating_add(clocks::max_backward_jump(self.env.decl));
        let ty = number(0, i32::from(max));
        let ty = if endless { optional(&ty) } else { ty };
        Typed::new(Expr::LeftOf(found.place), ty)
    }

    fn version_of(&mut self, of: &SpannedExpr) -> Typed {
        if self.context.service().is_none() {
            self.report
                .error(
                    &of.span,
                    "a client cannot read a service's variables directly",
                )
                .help("add an operation to the service that returns `version of …`");
            return Typed::unknown();
        }
        match self.data_place(of) {
            Some(data) => {
                let ty = Type::Version(data.first);
                Typed::new(Expr::VersionOf(data), ty)
            }
            None => Typed::unknown(),
        }
    }

    fn pick(&mut self, pick: &ast::Pick, expr: &SpannedExpr) -> Typed {
        match &pick.over {
            ast::Domain::Members(of) => {
                let Some((place, member, _)) = self.collection(of) else {
                    return Typed::unknown();
                };
                let is_set = matches!(self.type_of(place.base), Some(Type::Set(..)))
                    || self.env.sharing.holders_of(&place.ty).is_some();
                if pick.first && is_set {
                    self.report
                        .error(&expr.span, "a set does not have a first member")
                        .help("to pick an arbitrary member, write `any p in s`");
                    return Typed::unknown();
                }
                let condition = self.picked(pick, &member);
                let select = if pick.first { Expr::First } else { Expr::Pick };
                Typed::new(select(place, condition), optional(&member))
            }
            ast::Domain::Type(ty) => {
                let owner = self.context.owner();
                let Some((domain, member)) = type_exprs::domain(self.env, &owner, ty, self.report)
                else {
                    return Typed::unknown();
                };
                if pick.first {
                    self.report
                        .error(&expr.span, "only a queue has a first member")
                        .help("to pick an arbitrary value, write `any` instead of `first`");
                    return Typed::unknown();
                }
                let condition = self.picked(pick, &member);
                Typed::new(Expr::AnyOf(domain, condition), optional(&member))
            }
        }
    }

    /// Lowers the `where` filter of `first` or `any`. Returns the local that stands for the member, and the condition.
    fn picked(&mut self, pick: &ast::Pick, member: &Type) -> Option<(u16, Box<Expr>)> {
        let condition = pick.condition.as_ref()?;
        let name = pick.binder.as_ref();
        if let Some(name) = name {
            self.may_declare(name);
        }
        let text = name.map_or("it", |name| &name.node);
        let local = self.temporary(text, Some(member.clone()));
        self.scope.push((text.to_string(), Binding::Local(local)));
        let saved = self
            .no_calls
            .replace("calls are not allowed in this condition");
        let typed = self.yes_no(condition);
        self.no_calls = saved;
        self.scope.pop();
        Some((local, Box::new(typed.expr)))
    }

    fn record(
        &mut self,
        name: &ast::Name,
        given: &[(ast::Name, SpannedExpr)],
        expected: Option<&Type>,
    ) -> Typed {
        let Some(fields) = self.text().records.get(name.node.as_str()).copied() else {
            let known: Vec<&str> = self.text().records.keys().copied().collect();
            self.report
                .error(
                    &name.span,
                    format!("there is no record {}", quoted(&name.node)),
                )
                .nearest(&name.node, &known);
            return Typed::unknown();
        };
        let declared: Vec<&str> = fields
            .iter()
            .map(|field| field.name.node.as_str())
            .collect();
        let mut types = match expected {
            Some(Type::Record(types))
                if types
                    .iter()
                    .map(|(name, _)| name.as_str())
                    .eq(declared.iter().copied()) =>
            {
                types.clone()
            }
            _ => match self.record_type(name, fields) {
                Some(types) => types,
                None => return Typed::unknown(),
            },
        };
        for (field, _) in given {
            if !declared.contains(&field.node.as_str()) {
                self.report
                    .error(
                        &field.span,
                        format!("the record does not have a field {}", quoted(&field.node)),
                    )
                    .nearest(&field.node, &declared)
                    .note(format!("available fields: {}", listed(&declared, "and")));
            }
        }
        let mut values = Vec::new();
        for (field, ty) in &mut types {
            let Some((_, value)) = given.iter().find(|(name, _)| name.node == *field) else {
                self.report.error(
                    &name.span,
                    format!("this record needs a value for the field {}", quoted(field)),
                );
                continue;
            };
            if let Some(typed) = self.expected(value, ty) {
                if let Ty::Is(given) = &typed.ty {
                    self.unify_counters(ty, &given.clone());
                    if let (Type::Timer(max), Type::Timer(given)) = (ty, given) {
                        *max = (*max).max(*given);
                    }
                }
                values.push(typed.expr);
            }
        }
        if values.len() == types.len() {
            Typed::new(Expr::Record(values), Type::Record(types))
        } else {
            Typed::unknown()
        }
    }

    fn record_type(
        &mut self,
        name: &ast::Name,
        fields: &[ast::Declaration],
    ) -> Option<Vec<(String, Type)>> {
        let owner = self.context.owner();
        let key = (format!("{owner:?}"), name.node.clone());
        if let Some(known) = self.env.records.get(&key) {
            return Some(known.clone());
        }
        let mut types = Vec::new();
        for field in fields {
            let nested = format!("{}.{}", name.node, field.name.node);
            let ty = type_exprs::type_of(self.env, &owner, &field.ty, &nested, self.report)?;
            types.push((field.name.node.clone(), ty));
        }
        self.env.records.insert(key, types.clone());
        Some(types)
    }

    /// Lowers `yes if condition else no`.
    fn choose(
        &mut self,
        yes: &SpannedExpr,
        condition: &SpannedExpr,
        no: &SpannedExpr,
        expected: Option<&Type>,
    ) -> Typed {
        let condition = self.yes_no(condition);
        let saved = self
            .no_calls
            .replace("a call is not allowed in `… if … else …`; use an `if` statement instead");
        let was_dead = self.dead;
        self.dead = was_dead || condition.constant() == Some(false);
        let one = self.expr(yes, expected);
        self.dead = was_dead || condition.constant() == Some(true);
        let words = one
            .ty
            .known()
            .filter(|it| matches!(it, Type::Choice { .. } | Type::Duration { .. }));
        let other = self.expr(no, words.or(expected).or(one.ty.known()));
        self.dead = was_dead;
        self.no_calls = saved;
        match condition.constant() {
            Some(true) => return one,
            Some(false) => return other,
            None => {}
        }
        let ty = match (&one.ty, &other.ty) {
            (Ty::Unknown, _) | (_, Ty::Unknown) => return Typed::unknown(),
            (Ty::None, Ty::None) => Ty::None,
            (Ty::None, Ty::Is(ty)) | (Ty::Is(ty), Ty::None) => Ty::Is(optional(ty)),
            (Ty::Is(ty), Ty::Is(given)) if is_assignable(ty, given) => {
                // The result has no declared type (`false`), so its range widens to cover both branches.
                Ty::Is(self.env.counters.merged(ty, given, false))
            }
            (Ty::Is(ty), Ty::Is(given)) => {
                let span = yes.span.start..no.span.end;
                let label = format!("{} or {}", type_name(ty), type_name(given));
                self.report
                    .error(&span, "the two branches have different types")
                    .label(label);
                return Typed::unknown();
            }
        };
        let parts = (condition.expr, one.expr, other.expr);
        Typed {
            expr: Expr::Choose(Box::new(parts.0), Box::new(parts.1), Box::new(parts.2)),
            ty,
        }
    }

    pub(super) fn local_place(&self, local: u16, ty: Type) -> Place {
        Place {
            base: Base::Local(local),
            path: Vec::new(),
            ty,
        }
    }

    pub(super) fn only_server() -> Expr {
        Expr::Value(Literal::Server(ServerId::default()))
    }

    pub(super) fn members(&self, domain: &Domain) -> usize {
        super::env::members(self.env, domain)
    }
}

pub(super) fn negated(typed: Typed) -> Typed {
    if typed.ty == Ty::Unknown {
        return typed;
    }
    let expr = match typed.expr {
        Expr::Value(Literal::YesNo(value)) => Expr::Value(Literal::YesNo(!value)),
        Expr::Not(inner) => *inner,
        other => Expr::Not(Box::new(other)),
    };
    Typed::yes_no(expr)
}

pub(super) fn added(one: Expr, other: Expr, plus: bool) -> Expr {
    let sum = if plus { Expr::Plus } else { Expr::Minus };
    sum(Box::new(one), Box::new(other))
}
