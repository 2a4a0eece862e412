//! Parses a *chain*: a sequence of operands between binary operators of the same precedence, such as `a + b - c`.
//!
//! A chain normally becomes a tree that leans to the left, with one level for each operator. The *height* of an expression is its
//! number of levels, and is limited because later passes recurse over the tree.

use super::cursor::{Cursor, ParseResult};
use crate::syntax::ast::{BinaryOp, Expr, Spanned, SpannedExpr};
use crate::syntax::limits;

/// A chain with this many operators or more becomes a balanced tree, so that later passes do not recurse too deeply.
const MAX_UNBALANCED: usize = 64;

/// An operator and its right operand.
type Link = (Spanned<BinaryOp>, SpannedExpr);

impl Cursor<'_> {
    /// Parses operands separated by these left-associative operators.
    pub(super) fn chain(
        &mut self,
        operators: &[(&str, BinaryOp)],
        operand: fn(&mut Self) -> ParseResult<SpannedExpr>,
    ) -> ParseResult<SpannedExpr> {
        // Set aside the height of the earlier operands of the enclosing chain, so that this chain is measured alone.
        let siblings = std::mem::take(&mut self.height);
        let first = operand(self)?;
        let mut links: Vec<Link> = Vec::new();
        while let Some(&(_, node)) = operators
            .iter()
            .find(|(text, _)| self.is_at_symbol(text) || self.is_at(&[text]))
        {
            let span = self.here();
            limits::OPERANDS.check(links.len() + 2, &span)?;
            self.advance();
            links.push((Spanned { node, span }, operand(self)?));
        }
        // Integer division is not associative, so a chain that contains it cannot be regrouped.
        let balances = links.len() >= MAX_UNBALANCED
            && links
                .iter()
                .all(|(operator, _)| operator.node != BinaryOp::Over);
        self.add_height(if balances {
            links.len().ilog2() as usize + 1
        } else {
            links.len()
        })?;
        self.height = self.height.max(siblings);
        Ok(if balances {
            balanced(first, links)
        } else {
            links.into_iter().fold(first, join)
        })
    }
}

fn join(left: SpannedExpr, (operator, right): Link) -> SpannedExpr {
    Spanned {
        span: left.span.start..right.span.end,
        node: Expr::Binary(Box::new(left), operator, Box::new(right)),
    }
}

/// Groups the chain by halves, keeping its value and evaluation order.
fn balanced(first: SpannedExpr, mut links: Vec<Link>) -> SpannedExpr {
    let mut right = links.split_off(links.len().div_ceil(2));
    let Some((middle, first_right)) = links.pop() else {
        return first;
    };
    if middle.node == BinaryOp::Minus {
        // `a - b + c` is `a - (b - c)`.
        for (operator, _) in &mut right {
            operator.node = match operator.node {
                BinaryOp::Plus => BinaryOp::Minus,
                _ => BinaryOp::Plus,
            };
        }
    }
    join(
        balanced(first, links),
        (middle, balanced(first_right, right)),
    )
}
