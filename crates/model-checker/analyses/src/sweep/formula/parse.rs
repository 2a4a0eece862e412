//! A recursive-descent parser, built on `winnow`, for the formulas that predict where a sweep finds violations, such as
//! `pause >= max(12, ttl)`.
//!
//! From the loosest to the tightest binding, the operators are `or`, `and`, `not`, comparisons, `+` and `-`, `*` and `/`, and unary
//! minus. Each level has one function. Every expression keeps its *span*, its range of bytes in the text, for error messages.

use std::cmp::Ordering;
use std::ops::Range;
use std::sync::Arc;

use fencepost_document::{SourceText, SpecError};
use winnow::ascii::{digit1, multispace0};
use winnow::combinator::{
    alt, cut_err, delimited, eof, fail, opt, preceded, repeat, separated, terminated,
};
use winnow::error::{ContextError, ErrMode, StrContext, StrContextValue};
use winnow::prelude::*;
use winnow::stream::LocatingSlice;
use winnow::token::{take_till, take_while};

use super::error::error_at;
use super::tree::{Arithmetic, Comparison, Expr, ExprKind, Extreme};

type Input<'a> = LocatingSlice<&'a str>;
type Error = ErrMode<ContextError>;

const RESERVED: [&str; 5] = ["and", "or", "not", "min", "max"];

/// Bounds the parser's recursion.
const MAX_DEPTH: usize = 50;

pub(super) fn parse(text: &Arc<SourceText>) -> Result<Expr, SpecError> {
    if let Some(at) = too_deep(&text.content) {
        let title = format!("parentheses are nested more than {MAX_DEPTH} deep");
        return Err(error_at(text, at..at + 1, &title, "one too many"));
    }
    let mut whole = delimited(
        multispace0,
        disjunction,
        eof.context(expected("an operator or the end")),
    );
    whole
        .parse(LocatingSlice::new(text.content.as_str()))
        .map_err(|error| {
            let start = error.offset();
            let end = text.content.trim_end().len().max(start);
            let label = label(error.inner());
            let title = "this is not a formula";
            let error = error_at(text, start..end, title, &label);
            if label.contains("`and`") {
                error.help(["write two comparisons: `1 < pause and pause < 5`"])
            } else {
                error.help(["for example `pause >= max(12, ttl)`"])
            }
        })
}

pub(super) fn is_plain_name(text: &str) -> bool {
    !RESERVED.contains(&text) && plain_name.parse(LocatingSlice::new(text)).is_ok()
}

fn too_deep(formula: &str) -> Option<usize> {
    let mut depth = 0_usize;
    for (at, character) in formula.char_indices() {
        match character {
            '(' => depth += 1,
            ')' => depth = depth.saturating_sub(1),
            _ => {}
        }
        if depth > MAX_DEPTH {
            return Some(at);
        }
    }
    None
}

fn expected(what: &'static str) -> StrContext {
    StrContext::Expected(StrContextValue::Description(what))
}

fn label(error: &ContextError) -> String {
    let expected = error.context().find_map(|context| match context {
        StrContext::Expected(what) => Some(what.to_string()),
        _ => None,
    });
    format!("expected {}", expected.as_deref().unwrap_or(OPERAND))
}

const OPERAND: &str = "a number, the name of an axis, `min(`, `max(`, `not` or `(`";

/// Adds the span and skips trailing whitespace.
fn token<'a, O>(
    parser: impl Parser<Input<'a>, O, Error>,
) -> impl Parser<Input<'a>, (O, Range<usize>), Error> {
    terminated(parser.with_span(), multispace0)
}

fn sign<'a>(sign: &'static str) -> impl Parser<Input<'a>, (&'a str, Range<usize>), Error> {
    token(sign)
}

fn keyword<'a>(word: &'static str) -> impl Parser<Input<'a>, (&'a str, Range<usize>), Error> {
    token(plain_name.verify(move |name: &str| name == word))
}

fn disjunction(input: &mut Input<'_>) -> Result<Expr, Error> {
    let mut left = conjunction(input)?;
    while opt(keyword("or")).parse_next(input)?.is_some() {
        let right = cut_err(conjunction).parse_next(input)?;
        left = Expr::binary(left, right, ExprKind::Or);
    }
    Ok(left)
}

fn conjunction(input: &mut Input<'_>) -> Result<Expr, Error> {
    let mut left = negation(input)?;
    while opt(keyword("and")).parse_next(input)?.is_some() {
        let right = cut_err(negation).parse_next(input)?;
        left = Expr::binary(left, right, ExprKind::And);
    }
    Ok(left)
}

fn negation(input: &mut Input<'_>) -> Result<Expr, Error> {
    let word = keyword("not").map(|(_, span)| span);
    let words: Vec<Range<usize>> = repeat(0.., word).parse_next(input)?;
    let inner = comparison(input)?;
    Ok(wrapped(words, inner, ExprKind::Not))
}

/// Applies a prefix operator once per span.
fn wrapped(places: Vec<Range<usize>>, inner: Expr, make: fn(Box<Expr>) -> ExprKind) -> Expr {
    places.into_iter().rev().fold(inner, |inner, place| Expr {
        span: place.start..inner.span.end,
        what: make(Box::new(inner)),
    })
}

fn comparison(input: &mut Input<'_>) -> Result<Expr, Error> {
    let left = sum(input)?;
    let Some(sign) = opt(comparison_sign).parse_next(input)? else {
        return Ok(left);
    };
    let right = cut_err(sum).parse_next(input)?;
    let before = *input;
    if opt(comparison_sign).parse_next(input)?.is_some() {
        *input = before;
        let chained = expected("`and`: comparisons do not chain");
        return cut_err(fail.context(chained)).parse_next(input);
    }
    Ok(Expr::binary(left, right, |left, right| {
        ExprKind::Comparison(left, sign, right)
    }))
}

fn comparison_sign(input: &mut Input<'_>) -> Result<Comparison, Error> {
    let operator = |text, comparison: Comparison| sign(text).value(comparison);
    alt((
        operator("<=", Ordering::is_le),
        operator(">=", Ordering::is_ge),
        operator("!=", Ordering::is_ne),
        operator("==", Ordering::is_eq),
        operator("<", Ordering::is_lt),
        operator(">", Ordering::is_gt),
        operator("=", Ordering::is_eq),
    ))
    .parse_next(input)
}

fn sum(input: &mut Input<'_>) -> Result<Expr, Error> {
    let plus = sign("+").value(Arithmetic::Plus);
    let minus = sign("-").value(Arithmetic::Minus);
    left_to_right(product, alt((plus, minus)), input)
}

fn product(input: &mut Input<'_>) -> Result<Expr, Error> {
    let times = sign("*").value(Arithmetic::Times);
    let divide = sign("/").value(Arithmetic::Divide);
    left_to_right(negative, alt((times, divide)), input)
}

fn left_to_right<'a>(
    operand: fn(&mut Input<'a>) -> Result<Expr, Error>,
    mut operator: impl Parser<Input<'a>, Arithmetic, Error>,
    input: &mut Input<'a>,
) -> Result<Expr, Error> {
    let mut left = operand(input)?;
    while let Some(operation) = opt(operator.by_ref()).parse_next(input)? {
        let right = cut_err(operand).parse_next(input)?;
        left = Expr::binary(left, right, |left, right| {
            ExprKind::Arithmetic(left, operation, right)
        });
    }
    Ok(left)
}

fn negative(input: &mut Input<'_>) -> Result<Expr, Error> {
    let minus = sign("-").map(|(_, span)| span);
    let signs: Vec<Range<usize>> = repeat(0.., minus).parse_next(input)?;
    let inner = operand(input)?;
    Ok(wrapped(signs, inner, ExprKind::Negative))
}

fn operand(input: &mut Input<'_>) -> Result<Expr, Error> {
    alt((number, extreme, name, parentheses))
        .context(expected(OPERAND))
        .parse_next(input)
}

fn number(input: &mut Input<'_>) -> Result<Expr, Error> {
    let number = digit1.try_map(|digits: &str| digits.parse().map(ExprKind::Literal));
    token(number)
        .map(|(what, span)| Expr { span, what })
        .parse_next(input)
}

fn name(input: &mut Input<'_>) -> Result<Expr, Error> {
    let plain = plain_name.verify(|name: &str| !RESERVED.contains(&name));
    let quoted = delimited('"', take_till(1.., '"'), '"');
    token(alt((plain, quoted)))
        .map(|(name, span)| Expr {
            span,
            what: ExprKind::Name(name.to_string()),
        })
        .parse_next(input)
}

fn plain_name<'a>(input: &mut Input<'a>) -> Result<&'a str, Error> {
    let is_letter = |c: char| c.is_ascii_alphanumeric() || c == '_';
    let first = take_while(1.., is_letter)
        .verify(|word: &str| !word.starts_with(|c: char| c.is_ascii_digit()));
    let rest = repeat::<_, _, (), _, _>(0.., ('.', take_while(1.., is_letter)));
    (first, rest).take().parse_next(input)
}

fn extreme(input: &mut Input<'_>) -> Result<Expr, Error> {
    let mut word = alt((
        keyword("min").map(|(_, span)| (Extreme::Min, span)),
        keyword("max").map(|(_, span)| (Extreme::Max, span)),
    ));
    let (extreme, span) = word.parse_next(input)?;
    cut_err(sign("("))
        .context(expected("`(`"))
        .parse_next(input)?;
    let operands: Vec<Expr> = cut_err(separated(1.., sum, sign(","))).parse_next(input)?;
    let (_, close) = cut_err(sign(")"))
        .context(expected("`,` or `)`"))
        .parse_next(input)?;
    Ok(Expr {
        span: span.start..close.end,
        what: ExprKind::Extreme(extreme, operands),
    })
}

fn parentheses(input: &mut Input<'_>) -> Result<Expr, Error> {
    let close = cut_err(sign(")")).context(expected("an operator or `)`"));
    let inner = (sign("("), cut_err(disjunction), close);
    let whole = preceded(multispace0, inner);
    whole
        .map(|((_, open), expr, (_, close))| Expr {
            span: open.start..close.end,
            what: expr.what,
        })
        .parse_next(input)
}
