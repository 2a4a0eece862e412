//! Constructs that have no variant of their own, because [`Stmt`] and [`Expr`] are released and cannot grow.
//!
//! An annotation is stored as a [`Stmt::Do`] of a [`Formula`], and a doubling interval as a call with a name that no
//! operation can have. The parser and the resolver use only these functions to build and recognise them.

use super::ast::{Call, Expr, Formula, Spanned, SpannedExpr, Stmt};

const DOUBLING: &str = "doubling to";

/// `indefinitely`, which precedes the statement that it marks, or `background`, which begins the body of its thread.
pub(crate) fn annotation(Spanned { node, span }: Spanned<Formula>) -> Spanned<Stmt> {
    let node = Stmt::Do(Spanned {
        node: Expr::Formula(node.into()),
        span: span.clone(),
    });
    Spanned { node, span }
}

/// The locks that follow `indefinitely`, if the statement is that annotation.
pub(crate) fn as_indefinitely(statement: &Stmt) -> Option<&[SpannedExpr]> {
    let Stmt::Do(Spanned {
        node: Expr::Formula(formula),
        ..
    }) = statement
    else {
        return None;
    };
    match &**formula {
        Formula::Indefinitely => Some(&[]),
        Formula::IndefinitelyFor(locks) => Some(locks),
        _ => None,
    }
}

pub(crate) fn is_background(statement: &Stmt) -> bool {
    matches!(statement, Stmt::Do(it) if it.node == Expr::Formula(Formula::Background.into()))
}

/// The interval `first doubling to cap`.
pub(crate) fn doubling(first: SpannedExpr, cap: SpannedExpr) -> SpannedExpr {
    let span = first.span.start..cap.span.end;
    let name = Spanned {
        node: DOUBLING.to_owned(),
        span: span.clone(),
    };
    let node = Expr::Call(Call::new(None, name, vec![first, cap]).into());
    Spanned { node, span }
}

/// The first interval and the cap, if the interval doubles.
pub(crate) fn as_doubling(interval: &Expr) -> Option<&[SpannedExpr; 2]> {
    match interval {
        Expr::Call(call) if call.operation.node == DOUBLING => call.args.first_chunk(),
        _ => None,
    }
}
